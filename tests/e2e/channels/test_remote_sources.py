"""`shoal publish` and `shoal share` of a repository on a mock hub, and of files on nginx."""

import os
import unittest
import unittest.mock

from channel_support import QUICK, ChannelCase, Machine, enter_own_network, start_local_daemon
from shoal_testing.hub import Fault, Hub
from shoal_testing.nginx import Nginx

PUBLISH = ["publish", "camera/latest", "--key", "camera.key"]


def setUpModule():
    enter_own_network()


class RemoteSources(ChannelCase):
    def setUp(self):
        super().setUp()
        self.hub = Hub()
        self.addCleanup(self.hub.close)
        self.enterContext(unittest.mock.patch.dict(os.environ, self.hub.environment(token=True), XDG_CACHE_HOME=str(self.folder / "cache")))
        self.weights = self.content.read_bytes()
        self.hub.commit("org/model", {"a/weights": self.weights, "config": b"1"}, private=True)
        self.content = "hf://org/model"

    def output_of(self, command):
        done = self.run_program("shoal", *command, self.content, *QUICK, cwd=self.folder)
        return done.stdout + done.stderr

    def test_a_release_is_served_whatever_happens_to_the_download(self):
        self.channel()
        start_local_daemon(self)

        def publish(code=0):
            return self.shoal("publish", "camera/latest", self.content, "--key", "camera.key", "--no-dht", "--no-lsd", code=code)
        publish()
        publish()
        self.hub.commit("org/model", {"a/weights": self.weights, "config": b"2"})
        self.hub.faults.append(Fault("config", wrong_at=0))
        self.assertIn("but the server lists", publish(code=6))
        self.hub.commit("org/empty", {"nothing": b""})
        self.assertIn("nothing in it", self.shoal("publish", "camera/latest", "hf://org/empty", "--key", "camera.key", "--cache-size", "1", code=5))
        host = Machine(self, "host")
        host.follow()
        host.wait("healthy", 1)
        self.assertEqual(next((host.to / "current").rglob("config")).read_bytes(), b"1")
        publish()
        host.wait("healthy", 2)
        self.assertEqual(next((host.to / "current").rglob("config")).read_bytes(), b"2")
        self.assertEqual(self.hub.body_bytes, len(self.weights) + 3)

    def test_a_key_in_the_repository_and_watching_are_refused(self):
        self.channel()
        self.hub.commit("org/model", {"key": (self.folder / "other.key").read_bytes()})
        self.assertIn("contains a secret key", self.publish(code=2))
        self.assertIn("needs a local directory", self.shoal("publish", "camera/latest", self.content, "--watch", code=2))

    def test_share_stores_a_directory_and_never_replaces_one(self):
        before = set(os.listdir(self.folder))
        self.shoal("share", self.content, "--exclude", "config", *QUICK)
        self.assertEqual({name for name in os.listdir(self.folder) if not name.startswith("db")} - before, {"model", "model.torrent"})
        self.assertNotIn(b"http", (self.folder / "model.torrent").read_bytes())
        self.assertIn("already exists", self.shoal("share", self.content, "--force", *QUICK, code=5))
        self.assertEqual((self.folder / "model/a/weights").read_bytes(), self.weights)
        self.assertEqual(self.hub.body_bytes, len(self.weights))

    def test_a_browser_address_and_a_pause(self):
        self.channel()
        self.content = f"{self.hub.endpoint}/org/model/tree/main"
        for command in (["share"], PUBLISH):
            self.hub.faults.append(Fault("weights", status=429, retry_after=1))
            self.assertIn("asks for a pause of 1", self.output_of(command))
        self.assertEqual((self.folder / "model/a/weights").read_bytes(), self.weights)
        self.assertEqual(self.hub.body_bytes, 2 * (len(self.weights) + 1))

    def test_servers_that_cannot_be_web_seeds(self):
        self.channel()
        served = self.folder / "served"
        served.mkdir()
        (served / "users").write_text("ops:{PLAIN}s3cret\n")
        nginx = Nginx(self.folder, served, f"location /whole {{ max_ranges 0; }} location /private {{ auth_basic x; auth_basic_user_file {served}/users; }}")
        self.addCleanup(nginx.close)
        for name, user, query in (("whole", "", ""), ("private", "ops:s3cret@", ""), ("signed", "", "?token=s3cret")):
            (served / name).write_bytes(self.weights)
            self.content = f"{nginx.url.replace('//', '//' + user)}/{name}{query}"
            said = self.output_of(["share"])
            self.assertIn("not used as a web seed", said)
            self.assertNotIn("s3cret", said)
            self.assertEqual((self.folder / name).read_bytes(), self.weights)
            self.assertNotIn(b"http", (self.folder / f"{name}.torrent").read_bytes())
            self.assertNotIn("s3cret", self.output_of(PUBLISH))
            self.assertEqual(next((self.folder / "cache").glob(f"shoal/downloads/*/files/{name}")).read_bytes(), self.weights)


if __name__ == "__main__":
    unittest.main()
