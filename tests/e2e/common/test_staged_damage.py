"""Another program damages an unfinished download, while its receiver runs or is stopped. Each receiver must still deliver the right bytes."""

import concurrent.futures
import contextlib
import http.client
import os
import shutil
import signal

from channel_support import Machine
from client_support import MIB, random_file
from shoal_testing.hub import Fault, Hub
from shoal_testing.processes import PATIENCE, free_port, wait_until
from shoal_testing.tools import program
from shoal_testing.web import WebClient
from shoal_testing.withholding import withheld_data
from tree_support import LOCAL, TreeCase

SIZE = 12 * MIB
BLOCK = 16384


def delete_directory(file):
    """Deletes the staging directory with its lock. The rename keeps the receiver from adding files meanwhile."""
    staging = next(path for path in file.parents if path.name.startswith((".shoal-", "shoal-blob-")))
    shutil.rmtree(staging.rename(staging.with_name("deleted")))


def replace(file):
    other = file.with_name("other")
    other.write_bytes(b"x" * SIZE)
    shutil.copystat(file, other)
    other.rename(file)


def edit(file):
    """Changes every block, including those of unfinished pieces, and restores the time of modification."""
    before = file.stat()
    with file.open("r+b", buffering=0) as opened:
        for offset in range(0, SIZE, BLOCK):
            os.pwrite(opened.fileno(), b"edited", offset)
    os.utime(file, ns=(before.st_atime_ns, before.st_mtime_ns))


DAMAGE = {
    "delete": os.unlink,
    "delete the directory": delete_directory,
    "truncate": lambda file: os.truncate(file, 100_000),
    "extend": lambda file: os.truncate(file, SIZE + 1),
    "replace": replace,
    "edit": edit,
}


class Receiver:
    """`begin(source)` starts a download below `root`. The source is a directory with the file `weights`, and has a new name each time."""

    def withheld(self):
        return withheld_data(None, after=4 * MIB)


class Command(Receiver):
    """A receiver that is one process."""

    def __init__(self, case):
        self.case, self.root = case, case.folder / "out"

    def begin(self, source):
        self.source, self.words = source, self.command(source)
        self.start()

    def start(self):
        self.process = self.case.start_program("shoal", *self.words)

    def stop(self, how):
        self.process.stop(how)

    def delivered(self):
        self.case.assertEqual(self.process.process.wait(PATIENCE), 0, self.process.output())
        return (self.root / self.source.name / "weights").read_bytes()


class Get(Command):
    def __init__(self, case, *options, form="v1", magnet=False):
        super().__init__(case)
        self.options, self.form, self.magnet = options, form, magnet

    def command(self, source):
        torrent = self.case.seed(source, self.form)
        link = self.case.torrentgen("magnet", torrent).strip() if self.magnet else torrent
        return ["get", link, "-o", self.root, "--seed-for", "0", *LOCAL, *self.options]


class Push(Command):
    def command(self, source):
        launcher = self.case.script("launch", 'exec sh -c "$2"')
        return ["push", source, "--to", self.root, "--hosts", "host", "--launcher", launcher, "--remote-program", program("shoal"),
                "--network-threads", "1"]


class Daemon(Receiver):
    def __init__(self, case, *options, form="v1"):
        self.case, self.machine, self.form = case, Machine(case, "host", *options), form
        self.root = self.machine.home

    def begin(self, source):
        self.source, self.torrent = source, self.case.seed(source, self.form)
        self.case.shoal("add", self.torrent, "--rpc", self.machine.rpc)

    def start(self):
        self.machine.start()

    def stop(self, how):
        self.machine.daemon.stop(how)

    def delivered(self):
        self.case.shoal("wait", self.torrent, "--rpc", self.machine.rpc)
        return (self.root / "downloads" / self.source.name / "weights").read_bytes()


class PausedDaemon(Daemon):
    def start(self):
        self.case.shoal("resume", self.source.name, "--rpc", self.machine.rpc)

    def stop(self, how):
        self.case.shoal("pause", self.source.name, "--rpc", self.machine.rpc)


class Follower(Daemon):
    def __init__(self, case):
        case.start_publisher()
        super().__init__(case)
        self.machine.follow()
        self.releases = 0

    def begin(self, source):
        self.releases += 1
        self.case.publish_tree(source)

    def delivered(self):
        self.machine.wait("healthy", self.releases)
        return self.machine.current()["weights"]


class Mirror(Daemon):
    """The first client asks only for the last byte, so the second gets the whole blob after the damage."""

    def __init__(self, case):
        self.hub, self.port = Hub(), free_port()
        case.addCleanup(self.hub.close)
        self.clients = case.enterContext(concurrent.futures.ThreadPoolExecutor())
        super().__init__(case, "--mirror-listen", f"127.0.0.1:{self.port}", "--mirror-upstream", f"hub={self.hub.endpoint}")

    @contextlib.contextmanager
    def withheld(self):
        self.hub.faults.append(fault := Fault(hold_at=4 * MIB))
        try:
            yield
        finally:
            fault.released.set()

    def pull(self, first=0):
        return WebClient(self.port).request(f"/org/{self.source.name}/resolve/main/weights", "GET", None, {"Range": f"bytes={first}-"}).body

    def begin(self, source):
        self.source = source
        self.hub.commit(f"org/{source.name}", {"weights": (source / "weights").read_bytes()})
        self.client = self.clients.submit(self.pull, SIZE - 1)

    def start(self):
        super().start()
        self.client = self.clients.submit(self.pull, SIZE - 1)

    def delivered(self):
        try:
            self.case.assertEqual(self.client.result(PATIENCE), (self.source / "weights").read_bytes()[-1:])
        except http.client.IncompleteRead:
            # An edit during one of the mirror's own writes may show only in the digest, which aborts the responses that have begun.
            self.case.assertGreater(self.machine.daemon.metric("shoal_mirror_digest_failures_total"), 0, self.machine.daemon.output())
        return self.pull()


class StagedDamage(TreeCase):
    def seed(self, source, form):
        torrent = source.with_suffix(".torrent")
        self.torrentgen("create", source, "--format", form, "--piece-size", "256KiB", "--announce", self.announce, "-o", torrent)
        self.start_program("shoal", "seed", torrent, source, *LOCAL).wait_for("listening")
        return torrent

    @staticmethod
    def partial_copy(root, content):
        """Returns the staged file once it has several pieces."""
        for directory, _, names in os.walk(root):
            for file in (root / directory / name for name in names if name.startswith(("weights", "sha256-")) and "shoal-" in directory[len(str(root)):]):
                try:
                    found = file.read_bytes()
                except FileNotFoundError:  # an earlier download has just ended
                    continue
                if sum(found[at:at + BLOCK] == content[at:at + BLOCK] for at in range(0, SIZE, BLOCK)) * BLOCK >= 2 * MIB:
                    return file

    def check(self, receiver, stop=None, kinds=DAMAGE):
        for number, kind in enumerate(kinds):
            source = self.folder / f"model{number}"
            content = random_file(source / "weights", SIZE, seed=number + 1).read_bytes()
            random_file(source / "config", 1000)
            with receiver.withheld():
                receiver.begin(source)
                file = wait_until(lambda: self.partial_copy(receiver.root, content), f"a partial copy before '{kind}'")
                if stop:
                    receiver.stop(stop)
                DAMAGE[kind](file)
            if stop:
                receiver.start()
            self.assertTrue(receiver.delivered() == content, f"wrong bytes after '{kind}'")

    def test_get_while_it_runs(self):
        self.check(Get(self))

    def test_get_while_it_is_stopped(self):
        self.check(Get(self), signal.SIGINT)

    def test_get_of_a_magnet_link(self):
        self.check(Get(self, magnet=True), kinds=("delete", "edit"))

    def test_get_of_selected_files(self):
        self.check(Get(self, "--files", "weights"), kinds=("delete", "edit"))

    def test_get_of_a_v2_torrent(self):
        self.check(Get(self, form="v2"), kinds=("truncate", "edit"))

    def test_push_while_it_runs(self):
        self.check(Push(self))

    def test_push_while_it_is_stopped(self):
        self.check(Push(self), signal.SIGINT)

    def test_daemon_while_it_runs(self):
        self.check(Daemon(self))

    def test_daemon_while_it_is_stopped(self):
        self.check(Daemon(self), signal.SIGTERM)

    def test_daemon_while_the_torrent_is_paused(self):
        self.check(PausedDaemon(self), stop=True)

    def test_daemon_with_a_hybrid_torrent(self):
        self.check(Daemon(self, form="hybrid"), signal.SIGTERM, kinds=("truncate", "edit"))

    def test_follower_while_it_runs(self):
        self.check(Follower(self))

    def test_follower_while_it_is_stopped(self):
        self.check(Follower(self), signal.SIGTERM)

    def test_mirror_while_it_runs(self):
        self.check(Mirror(self))

    def test_mirror_while_it_is_stopped(self):
        self.check(Mirror(self), signal.SIGKILL)
