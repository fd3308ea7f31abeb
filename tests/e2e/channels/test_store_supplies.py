"""A release that was published from S3 or a hub reaches new hosts although no host has it."""

import os
import random
import unittest

from channel_support import QUICK, ChannelCase, Machine, enter_own_network
from shoal_testing.content import read_files
from shoal_testing.hub import Hub
from shoal_testing.processes import wait_until
from shoal_testing.s3 import ObjectStore

MIB = 1 << 20
PREFIX = "s3://models/llm/"


def setUpModule():
    enter_own_network()


class StoreCase(ChannelCase):
    def setUp(self):
        super().setUp()
        self.hub, self.store = Hub(), ObjectStore()
        self.addCleanup(self.hub.close)
        self.addCleanup(self.store.close)
        self.credentials = {**self.hub.environment(token=True), **self.store.environment()}
        self.files = {".hidden": b"1", "empty": b"", "sub/a b+ü": b"text", "weights": random.Random(1).randbytes(9 * MIB + 5)}
        self.store.objects = {f"/models/llm/{path}": data for path, data in self.files.items()}
        self.hub.commit("org/llm", self.files, private=True)
        self.channel()

    def with_credentials(self, *words, code=0):
        done = self.run_program("shoal", *words, code=code, cwd=self.folder, env={**os.environ, **self.credentials, "XDG_CACHE_HOME": self.folder})
        return done.stdout + done.stderr

    def publish_and_leave(self, url, *options):
        return self.with_credentials("publish", "camera/latest", url, "--key", "camera.key", *QUICK, *options)

    def follower(self, name, **changes):
        host = Machine(self, name, environment={**self.credentials, **changes})
        host.follow()
        return host

    def assert_gets(self, host, release=1):
        host.wait("healthy", release)
        self.assertTrue(read_files(host.to / "current") == self.files, "the files differ")


class Supply(StoreCase):
    def test_a_host_reads_the_store_only_if_no_host_has_the_release(self):
        self.publish_and_leave(PREFIX)
        size = self.store.body_bytes
        self.assert_gets(self.follower("first"))
        self.assertEqual(self.store.body_bytes, 2 * size)
        self.store.asked.clear()
        self.assert_gets(self.follower("second"))
        self.assertEqual(self.store.asked, [])

    def test_the_hub_supplies_the_published_commit(self):
        self.publish_and_leave("hf://org/llm", "--exclude", "README")
        self.hub.commit("org/llm", {**self.files, "README": b"new"}, private=True)
        self.publish_and_leave("hf://org/llm", "--exclude", "README")
        self.assertEqual(self.latest()["release"], 1)
        self.hub.commit("org/llm", {"weights": b"newer"}, private=True)
        self.assert_gets(self.follower("host"))

    def test_get_reads_a_part_and_the_store_can_move(self):
        self.publish_and_leave("hf://org/llm")
        self.publish_and_leave(PREFIX)
        before = self.store.body_bytes
        self.with_credentials("get", "camera/latest@2", "-o", "got", "--files", "sub/*", *QUICK)
        self.assertEqual((self.folder / "got/llm/sub/a b+ü").read_bytes(), b"text")
        self.assertIn(self.store.body_bytes - before, range(1, MIB))

    def test_one_object(self):
        self.publish_and_leave(PREFIX + "weights")
        self.with_credentials("get", "camera/latest@1", "-o", "got", *QUICK)
        self.assertTrue((self.folder / "got/weights").read_bytes() == self.files["weights"])


class Refusals(StoreCase):
    def test_an_overwritten_object_is_named_and_never_delivered(self):
        self.publish_and_leave(PREFIX)
        self.store.objects["/models/llm/weights"] = self.files["weights"][:-1] + b"?"
        host = self.follower("host")
        wait_until(lambda: "weights: has been overwritten in the store" in str(host.view()), "the host names the object")
        self.assertFalse((host.to / "current").exists())
        self.store.objects["/models/llm/weights"] = self.files["weights"]
        self.assert_gets(host)

    def test_a_manifest_has_no_secret_and_directs_no_credentials(self):
        self.publish_and_leave(PREFIX)
        _, package = self.call("GET")
        self.assertIn(PREFIX.encode(), package)
        for private in (self.store.endpoint.removeprefix("http://"), self.store.key, self.store.secret):
            self.assertNotIn(private.encode(), package)
        self.store.asked.clear()
        host = self.follower("host", AWS_ENDPOINT_URL="")
        self.run_program("torrentgen", "create", self.write("llm/.hidden", b"1").parent, "--hidden", "--source", "custom+" + PREFIX, "-o", "t.torrent",
                         cwd=self.folder)
        self.with_credentials("get", "t.torrent", "-o", "got", "--tracker", f"{self.url}/announce", "--timeout", "8s", *QUICK, code=4)
        wait_until(lambda: "set AWS_ENDPOINT_URL" in str(host.view()), "the host names the variable")
        self.assertEqual(self.store.asked, [])


if __name__ == "__main__":
    unittest.main()
