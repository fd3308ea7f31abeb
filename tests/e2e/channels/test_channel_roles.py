"""Who may do what with channels at a tracker that asks for tokens."""

import base64
import json
import unittest

from channel_support import ChannelCase, Machine
from client_support import random_file
from shoal_testing.processes import wait_until
from shoal_testing.programs import Tracker

READ, PUBLISH, OPERATE = "read-abcd", "publish-abcd", "operate-abcd"


class Roles(ChannelCase):
    def setUp(self):
        super().setUp()
        self.tracker.stop()
        self.tokens = self.folder / "tokens"
        self.tokens.write_text(f"read {READ} wall\npublish {PUBLISH} camera\noperate {OPERATE} me\n")
        self.tracker = self.enterContext(Tracker("--token-file", self.tokens, listen=(f"127.0.0.1:{self.port}",), db=self.folder / "db"))
        for name, token in (("reader", READ), ("publisher", PUBLISH), ("operator", OPERATE)):
            self.write(name, token, 0o600)
        self.create()

    def register_as(self, who, code=0):
        return self.shoal("channel", "register", "camera/latest", "--token-file", who, code=code)

    def status(self, query, authorization=None):
        return self.call("GET", query, headers={"Authorization": authorization} if authorization else {})[0]

    def test_each_role_includes_those_before_it(self):
        for who in ("reader", "publisher"):
            self.assertIn("--token-file", self.register_as(who, code=2))
        self.register_as("operator")
        self.assertIn("this needs a token that may", self.publish(code=2))
        self.assertIn("this needs a token that may publish", self.publish("--token-file", "reader", code=2))
        self.publish("--token-file", "publisher")
        random_file(self.content, 300_000, seed=2)
        self.publish("--token-file", "operator")
        for what in ("status", "hosts", "log"):
            self.assertIn("this needs a token that may read", self.shoal("channel", what, "camera/latest", code=2))
            for who in ("reader", "publisher", "operator"):
                self.shoal("channel", what, "camera/latest", "--token-file", who)

    def test_followers_need_none(self):
        self.register_as("operator")
        self.publish("--token-file", "publisher")
        self.assertEqual(self.latest()["release"], 1)
        machine = Machine(self, "one")
        machine.follow()
        machine.wait("fetching", 1)
        wait_until(lambda: [host["newest"] for host in json.loads(self.shoal("channel", "hosts", "camera/latest", "--token-file", "reader", "--json"))]
                   == [1], "the machine's own word")

    def test_a_browser_gives_the_token_as_a_password_and_only_looks(self):
        self.register_as("operator")
        basic = "Basic " + base64.b64encode(f"me:{OPERATE}".encode()).decode()
        self.assertEqual(self.status("?hosts"), 401)
        self.assertEqual(self.status("?hosts", basic), 200)
        self.assertEqual(self.status("?hosts", f"Bearer {READ}x"), 401)
        self.assertEqual(self.call("DELETE", headers={"Authorization": basic})[0], 401)
        self.assertEqual(self.call("DELETE", headers={"Authorization": f"Bearer {OPERATE}"})[0], 200)

    def test_a_token_is_revoked_by_a_reload(self):
        self.register_as("operator")
        self.assertEqual(self.status("?log", f"Bearer {READ}"), 200)
        self.tokens.write_text(f"operate {OPERATE} me\n")
        self.tracker.reload()
        wait_until(lambda: self.status("?log", f"Bearer {READ}") == 401, "the token is not valid any more")


if __name__ == "__main__":
    unittest.main()
