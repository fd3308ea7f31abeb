"""Which requests go through a proxy, and what errors say about it."""

import http.client
import json
import os
import unittest
import urllib.parse

from channel_support import TOKEN, FollowingCase, Machine
from shoal_testing.mock_http import MockHandler, MockServer
from shoal_testing.processes import free_port, wait_until

NO_PEER = 4
CLEAN = dict.fromkeys(("http_proxy", "https_proxy", "HTTPS_PROXY", "all_proxy", "ALL_PROXY", "no_proxy", "NO_PROXY", "SHOAL_PROXY"), "")


class ProxyHandler(MockHandler):
    """Forwards requests for the server's `allowed` address, and refuses all others."""

    def do_GET(self):
        self.server.seen.append((self.path, self.headers.get("Authorization")))
        body = self.read_body()
        url = urllib.parse.urlsplit(self.path)
        if url.netloc != self.server.allowed:
            return self.send_error(403)
        connection = http.client.HTTPConnection(url.netloc)
        connection.request(self.command, self.path.split(url.netloc, 1)[1], body or None, dict(self.headers))
        with connection.getresponse() as answer:
            self.send_response(answer.status)
            self.send_header("Shoal-Version", answer.getheader("Shoal-Version"))
            self.end_headers()
            self.wfile.write(answer.read())
        connection.close()

    do_PUT = do_POST = do_GET


class Proxies(FollowingCase):
    def setUp(self):
        super().setUp()
        self.proxy = self.enterContext(MockServer(ProxyHandler))
        self.proxy.seen, self.proxy.allowed = [], None
        self.address = self.proxy.url
        self.through = f"(through the proxy {self.address})"

    def said(self, *words, code=0, tool="shoal", **variables):
        done = self.run_program(tool, *words, code=code, cwd=self.folder, env={**os.environ, **CLEAN, **variables})
        return done.stdout + done.stderr

    def test_channels_ignore_the_standard_variables(self):
        variables = {"http_proxy": self.address, "all_proxy": self.address}
        self.said("channel", "register", "camera/latest", "--admin-token-file", "token", **variables)
        machine = Machine(self, "one", environment={**CLEAN, **variables})
        machine.follow()
        self.release(1)
        machine.wait("healthy", 1)
        wait_until(lambda: "1 of 1 host healthy" in self.said("channel", "status", "camera/latest", **variables), "the report")
        self.tracker.stop()
        self.assertIn(f"the proxy {self.address} is used for this only if SHOAL_PROXY names it",
                      self.said("channel", "status", "camera/latest", code=NO_PEER, **variables))
        self.assertEqual(self.proxy.seen, [])

    def test_channels_work_through_the_proxy_that_is_named_for_them(self):
        self.proxy.allowed = f"127.0.0.1:{self.port}"
        self.said("channel", "register", "camera/latest", "--admin-token-file", "token", SHOAL_PROXY=self.address)
        self.assertIn((f"{self.url}/api/v1/channels", f"Bearer {TOKEN}"), self.proxy.seen)
        self.assertIn(f"reaches the API of {self.url}", self.doctor(0, SHOAL_PROXY=self.address)[f"proxy {self.address}"])

    def doctor(self, code, *words, **variables):
        """What each check found, by its name."""
        said = self.said("doctor", *words, "--tracker", f"{self.url}/announce", "--listen", "127.0.0.1:0", "--json",
                         "--rpc", f"127.0.0.1:{free_port()}", code=code, **variables)
        return {check["check"]: check["found"] for check in json.JSONDecoder().raw_decode(said)[0]["checks"]}

    def test_a_proxy_that_refuses_is_named_without_its_password(self):
        with_password = self.address.replace("//", "//me:hunter2@")
        said = self.said("channel", "status", "camera/latest", code=NO_PEER, SHOAL_PROXY=with_password)
        self.assertIn(f"403 Forbidden {self.through}", said)
        said += self.said("channel", "status", "camera/latest", code=NO_PEER, SHOAL_PROXY="http://me:hunter2@127.0.0.1:no-port")
        self.assertNotIn("hunter2", said)
        self.assertIn(self.through, self.doctor(1, SHOAL_PROXY=with_password)[f"proxy {self.address}"])
        machine = Machine(self, "one", environment={**CLEAN, "SHOAL_PROXY": with_password})
        machine.follow()
        wait_until(lambda: self.through in self.shoal("follow", "--rpc", machine.rpc), "the follower names the proxy")
        self.said("channel", "status", "camera/latest", SHOAL_PROXY=self.address, no_proxy="127.0.0.1")

    def test_files_are_fetched_through_the_standard_proxy_unless_it_could_read_a_password(self):
        url = f"{self.url}/none"
        self.assertIn(self.through, self.said("get", url, code=1, http_proxy=self.address))
        self.assertIn(self.through, self.said("create", url, tool="torrentgen", code=1, http_proxy=self.address))
        self.assertEqual([path for path, _ in self.proxy.seen], [url, url])
        for exempt in ("127.0.0.1", "example.org, 127.0.0.0/8", "*"):
            self.assertNotIn("proxy", self.said("get", url, code=1, http_proxy=self.address, no_proxy=exempt))
        self.assertIn("only if SHOAL_PROXY names it", self.said("get", url.replace("//", "//me:secret@"), code=1, http_proxy=self.address))
        self.assertEqual(len(self.proxy.seen), 2)

    def test_a_web_seed_that_cannot_be_reached_names_the_unused_proxy(self):
        seed = f"http://127.0.0.1:{free_port()}/today"
        self.said("create", self.content, "-w", seed, "-o", "today.torrent", tool="torrentgen")
        found = self.doctor(1, "today.torrent", http_proxy=self.address)
        self.assertIn(f"the proxy {self.address} is never used for this", found[f"web seed {seed}"])
        self.assertEqual(self.proxy.seen, [])


if __name__ == "__main__":
    unittest.main()
