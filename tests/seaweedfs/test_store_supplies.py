"""A release that no host has comes from SeaweedFS. What the AWS CLI has uploaded is the oracle."""

import os
import pathlib
import socket
import tempfile
import unittest

from channel_support import QUICK, ChannelCase, Machine
from client_support import MIB, random_file, tree
from shoal_testing.processes import run, wait_until
from shoal_testing.seaweed import KEY, PORT, Seaweed
from shoal_testing.tools import tool

VARIABLES = {**KEY, "AWS_ENDPOINT_URL": f"http://127.0.0.1:{PORT}", "AWS_REGION": "us-east-1", "AWS_EC2_METADATA_DISABLED": "true"}
SIZES = {".hidden": 1, "empty": 0, "sub/a b+ü=%.txt": 100, "weights": 21 * MIB + 5}  # aws uploads the last one in parts


class StoreSupplies(ChannelCase):
    @classmethod
    def setUpClass(cls):
        assert [name for _, name in socket.if_nameindex()] == ["lo"], "start this with run.sh"
        cls.enterClassContext(Seaweed(pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory(prefix="shoal-seaweedfs-")))))

    def setUp(self):
        super().setUp()
        self.environment = {**VARIABLES, "PATH": os.environ["PATH"], "HOME": str(self.folder), "LANG": "C.UTF-8", "SHOAL_FLEET": "none"}
        self.source, self.prefix = self.folder / "llm", f"s3://private/{self._testMethodName}/llm/"
        for seed, (name, size) in enumerate(SIZES.items()):
            random_file(self.source / name, size, seed)
        self.aws("sync", self.source, self.prefix)

    def aws(self, *words):
        run([tool("aws"), "s3", *words], env=self.environment, check=True)

    def with_key(self, *words, code=0):
        done = self.run_program("shoal", *words, code=code, cwd=self.folder, env=self.environment)
        return done.stdout + done.stderr

    def publish_and_leave(self):
        self.channel()
        self.with_key("publish", "camera/latest", self.prefix, "--key", "camera.key", *QUICK)

    def follower(self, name):
        host = Machine(self, name, environment=VARIABLES)
        host.follow()
        return host

    def assert_gets(self, host):
        host.wait("healthy", 1)
        self.assertEqual(tree(host.to / "current"), tree(self.source))

    def test_a_follower_reads_the_store_and_then_supplies_the_next(self):
        self.publish_and_leave()
        self.assert_gets(self.follower("first"))
        self.aws("rm", "--recursive", self.prefix)
        self.assert_gets(self.follower("second"))

    def test_get_reads_a_release(self):
        self.publish_and_leave()
        self.with_key("get", "camera/latest@1", "-o", "got", *QUICK)
        self.assertEqual(tree(self.folder / "got/llm"), tree(self.source))

    def test_an_overwritten_object_is_named_and_never_delivered(self):
        self.publish_and_leave()
        self.aws("cp", random_file(self.folder / "other", SIZES["weights"], 9), self.prefix + "weights")
        host = self.follower("host")
        wait_until(lambda: "weights: has been overwritten in the store" in str(host.view()), "the host names the object")
        self.assertFalse((host.to / "current").exists())
        self.aws("cp", self.source / "weights", self.prefix + "weights")
        self.assert_gets(host)

    def test_get_reads_a_prefix_and_its_next_version(self):
        self.with_key("get", self.prefix, "-o", "got")
        self.assertEqual(tree(self.folder / "got/llm"), tree(self.source))
        self.assertIn('"already_complete":true', self.with_key("get", self.prefix, "-o", "got", "--json"))
        random_file(self.source / "weights", SIZES["weights"], 9)
        (self.source / "empty").unlink()
        self.aws("cp", self.source / "weights", self.prefix + "weights")
        self.aws("rm", self.prefix + "empty")
        self.assertIn("--force", self.with_key("get", self.prefix, "-o", "got", code=6))
        self.with_key("get", self.prefix, "-o", "got", "--force")
        self.assertEqual(tree(self.folder / "got/llm"), tree(self.source))

    def test_get_reads_one_object(self):
        self.with_key("get", self.prefix + "weights", "-o", "got")
        self.assertEqual(tree(self.folder / "got")["weights"], tree(self.source)["weights"])


if __name__ == "__main__":
    unittest.main()
