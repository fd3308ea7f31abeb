"""What the tests of `shoal push` share."""

import json
import os
import pathlib
import tempfile
import unittest

from client_support import MIB, random_file, tree
from shoal_testing.processes import Background, run, wait_until
from shoal_testing.tools import program


def events(output, kind):
    """The JSON objects of one kind, among other lines and an unfinished last one."""
    found = [json.loads(line) for line in output.splitlines(True) if line.startswith("{") and line.endswith("\n")]
    return [event for event in found if event["event"] == kind]


def by_host(result, kind, field):
    return {event["host"]: event[field] for event in events(result.stdout, kind)}


class PushCase(unittest.TestCase):
    """`origin` is the test host on which push runs, and `common` are options for every push."""

    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="shoal-push-")))
        self.source = self.folder / "source" / "model"
        random_file(self.source / "weights.bin", 3 * MIB)
        random_file(self.source / "sub" / ".config", 1000, seed=2)
        self.size = 3 * MIB + 1000
        self.environment = {name: value for name, value in os.environ.items() if not name.startswith(("SLURM_", "SSH_"))}
        self.environment["PATH"] = os.path.dirname(os.path.abspath(program("shoal"))) + ":" + os.environ["PATH"]
        self.origin = None
        self.common = []

    def command(self, hosts, to, options):
        return [program("shoal"), "push", self.source, "--to", to, "--hosts", hosts, *self.common, *options]

    def push(self, hosts, *options, to="out", code=0):
        result = run(self.command(hosts, to, options), self.origin, env=self.environment)
        self.assertEqual(result.returncode, code, result.stdout + result.stderr)
        return result

    def start_slow_push(self, hosts, *options, to="out"):
        """Returns a push that takes minutes, once its hosts have a verified piece."""
        random_file(self.source / "large.bin", 24 * MIB, seed=3)
        self.size += 24 * MIB
        push = self.enterContext(Background(self.command(hosts, to, ["--json", "--limit-up", "200kB/s", *options]),
                                            self.folder / "push.log", self.origin, env=self.environment))
        wait_until(lambda: push.process.poll() is not None or any(
            event["slowest"] and all(host["bytes_done"] > 400_000 for host in event["slowest"])
            for event in events(push.output(), "progress")), "the hosts receive data")
        self.assertIsNone(push.process.poll(), push.output())
        return push

    def assert_delivered(self, directory, name="model"):
        self.assertEqual(tree(directory / name), tree(self.source))
        self.assertEqual(os.listdir(directory), [name])
