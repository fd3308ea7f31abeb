"""What the tests of `shoal push` share."""

import contextlib
import hashlib
import json
import os
import pathlib
import shlex
import sys

from client_support import MIB, random_file, tree
from shoal_testing import namespaces
from shoal_testing.case import ProgramTest
from shoal_testing.network import Network
from shoal_testing.processes import Background, run, wait_until
from shoal_testing.tools import program
from shoal_testing.withholding import withheld_data

# The launcher's code for a host that gets no hashes until the file "release" exists.
WITHOUT_HASHES = shlex.join([sys.executable, str(pathlib.Path(__file__).with_name("hold_hashes.py"))]) + ' | sh -c "$2"; exit'


def events(output, kind):
    """The JSON objects of one kind, among other lines and an unfinished last one."""
    found = [json.loads(line) for line in output.splitlines(True) if line.startswith("{") and line.endswith("\n")]
    return [event for event in found if event["event"] == kind]


def by_host(result, kind, field):
    return {event["host"]: event[field] for event in events(result.stdout, kind)}


def record_name(name):
    """The file beside a pushed directory that lists what pushes created."""
    return ".shoal-push-" + hashlib.sha256(os.fsencode(name)).hexdigest()[:16]


class PushCase(ProgramTest):
    """`origin` is the test host on which push runs, and `common` are options for every push."""

    def setUp(self):
        super().setUp()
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

    def start_slow_push(self, hosts, *options, to="out", rate="200kB/s"):
        """Returns a push that takes minutes at the default rate, once its hosts have a verified piece."""
        return self.start_large_push(hosts, to, ["--limit-up", rate, *options])

    def start_large_push(self, hosts, to, options):
        random_file(self.source / "large.bin", 24 * MIB, seed=3)
        self.size += 24 * MIB
        push = self.enterContext(Background(self.command(hosts, to, ["--json", *options]),
                                            self.folder / "push.log", self.origin, env=self.environment))
        wait_until(lambda: push.process.poll() is not None or any(
            event["slowest"] and all(host["bytes_done"] > 400_000 for host in event["slowest"])
            for event in events(push.output(), "progress")), "the hosts receive data")
        self.assertIsNone(push.process.poll(), push.output())
        return push

    def assert_delivered(self, directory, name="model"):
        self.assertEqual(tree(directory / name), tree(self.source))
        self.assertCountEqual(os.listdir(directory), [name, record_name(name)] if self.source.is_dir() else [name])


class LauncherCase(PushCase):
    def setUp(self):
        super().setUp()
        self.network = self.enterContext(Network(2))
        self.origin, self.other = self.network.hosts
        self.common = ["--launcher", self.folder / "launch"]
        self.launcher()

    def launcher(self, **special):
        """`special` has shell code for some hosts, which runs before the command "$2"."""
        cases = "".join(f"{host}) {code};;\n" for host, code in special.items())
        self.script("launch", f'mkdir -p {self.folder}/hosts/$1 && cd {self.folder}/hosts/$1\ncase $1 in\n{cases}esac\nexec sh -c "$2"')

    @contextlib.contextmanager
    def withheld_push(self, hosts, *options):
        """Yields a push whose hosts have a verified piece. It cannot finish before the end of the block."""
        with withheld_data(self.origin, after=2 * MIB):
            yield self.start_large_push(hosts, "out", ["--network-threads", "1", *options])

    def out(self, host):
        return self.folder / "hosts" / host / "out"

    def processes(self):
        return namespaces.processes([host.namespace for host in self.network.hosts])
