"""What the crash points of every program share: a scenario, what it starts with, and how a promise is broken."""

import contextlib
import os
import pathlib
import shutil
import signal
import subprocess
import tempfile
import threading

from shoal_testing.clients import make_torrent
from shoal_testing.content import digest, large_file
from shoal_testing.processes import PATIENCE, Background, free_port
from shoal_testing.programs import Tracker
from shoal_testing.tools import program

from .power_loss import Disk

LIBRARY = pathlib.Path(program("shoal")).with_name("libcrash_point.so")
KIB = 1 << 10
PIECE = 64 * KIB
_thread = threading.local()


class Broken(AssertionError):
    """A promise that a crash broke."""


def require(holds, what):
    if not holds:
        raise Broken(what)


def reserved_address():
    """The address for the servers that this thread kills. A scenario still sends requests after the kill, and the kernel could by then have
    given a port of its own choice to another program."""
    if not hasattr(_thread, "port"):
        _thread.port = free_port()
    return f"127.0.0.1:{_thread.port}"


def ready(server):
    """Waits until a tracker or daemon listens. Returns False if it was killed before."""
    try:
        server.wait_until_ready()
    except AssertionError:
        if server.process.poll() != -signal.SIGKILL:
            raise
        return False
    return True


def crashing(folders, at=0, tear=False, log=None, record=None, begin=None):
    """The environment in which a program is killed at its change number `at` below these folders. Changes count once the file `begin`
    is there; None: from the start."""
    plan = {"LD_PRELOAD": str(LIBRARY), "CRASH_UNDER": ":".join(map(str, folders)), "CRASH_AT": str(at), "CRASH_TEAR": "1" if tear else "0"}
    if log:
        plan["CRASH_LOG"] = str(log)
    if record:
        plan["CRASH_RECORD"] = str(record)
    if begin:
        plan["CRASH_BEGIN"] = str(begin)
    return {**os.environ, **plan}


def tree(folder):
    """Digest by path, of files."""
    return {str(p.relative_to(folder)): digest(p) for p in sorted(folder.rglob("*")) if p.is_file() and not p.is_symlink()}


class Scenario:
    """One program doing one thing. A subclass prepares `folder`, works until the program ends or is killed, and checks what is
    there after that and after a second run that nothing disturbs."""

    BEGUN = "begun"  # made by step_begins()
    begin = None  # changes count once this is there, below `folder`
    CUT_AFTER_END = False  # one moment more, when it has ended well: only there does a missing last sync show

    def __init__(self, shared):
        self.shared = shared  # seeds and content that no run changes

    def attempt(self, at, tear=False, log=None, loss=None):
        """One run. Whether the program was killed. With a `loss` the power went then, see power_loss.py."""
        with tempfile.TemporaryDirectory(prefix="shoal-crash-") as name:
            self.folder = pathlib.Path(name)
            self.power_cut = loss is not None
            self.prepare()
            record = self.folder / "record" if loss else None
            disk = Disk(self.watched())
            with self.with_evidence():
                killed = self.work(crashing(self.watched(), at, tear, log, record, self.begin and self.folder / self.begin))
            if loss and record.exists():
                disk.replay(record)
                disk.put(loss, seed=at)
            self.check_at_once()
            try:
                with self.with_evidence():
                    self.go_on()
                    self.check()
            finally:
                self.close()
            return killed

    @contextlib.contextmanager
    def with_evidence(self):
        try:
            yield
        except Exception as failure:
            failure.add_note(self.evidence())
            raise

    def evidence(self):
        """The files and the ends of the logs: threads race, so the same moment may not break again."""
        files = [f"{path.relative_to(self.folder)} {path.lstat().st_size}" for path in sorted(self.folder.rglob("*"))]
        logs = [f"--- {log.name}\n{log.read_text(errors='replace')[-4000:]}" for log in sorted(self.folder.glob("*.log"))]
        return "\n".join(files + logs)

    def prepare(self):
        pass

    def step_begins(self):
        """The step that the scenario is for."""
        (self.folder / self.BEGUN).touch()

    def watched(self):
        return [self.folder / "target"]

    def check_at_once(self):
        pass

    def close(self):
        """Ends what go_on() has started."""

    @staticmethod
    def once(args, environment, folder=None):
        """Runs it to its end. Whether it was killed by us; any other end but a good one is a defect."""
        done = subprocess.run([str(a) for a in args], env=environment, stdin=subprocess.DEVNULL, capture_output=True, text=True,
                              cwd=folder, timeout=PATIENCE, check=False)
        if done.returncode == -signal.SIGKILL:
            return True
        require(done.returncode == 0, f"exit code {done.returncode}: {done.stderr}")
        return False


class Shared:
    """Two versions of a folder, their torrents, and a seed of the new one. With several network threads the folder is large enough for
    three stripes."""

    def __init__(self, folder, network_threads=1, seed_options=()):
        self.folder = pathlib.Path(folder)
        self.thread_options = ("--network-threads", str(network_threads))
        self.file_size = 100 * KIB if network_threads == 1 else 4200 * KIB
        if network_threads > 1:  # otherwise the ordinary connection could finish before the stripes have connected
            seed_options = ("--limit-up", "12MB/s", *seed_options)
        self.content = self._version("new", 1)
        self.old_content = self._version("old", 2)
        shutil.copy(self.content / "a.bin", self.old_content)  # an update leaves this one in place
        self.new, self.old = tree(self.content), tree(self.old_content)
        self.torrent, self.old_torrent = self.folder / "new.torrent", self.folder / "old.torrent"
        self.tracker = Tracker("--interval", "5s")
        options = ["--piece-size", "64KiB", "--announce", self.tracker.announce_url]
        make_torrent(self.content, self.torrent, *options)
        make_torrent(self.old_content, self.old_torrent, *options)
        self.seed = Background([program("shoal"), "seed", self.torrent, self.content, "--listen", "127.0.0.1:0", "--no-dht", "--no-lsd",
                                *self.thread_options, *seed_options], self.folder / "seed.log")
        self.address = self.seed.wait_for(r"(127\.0\.0\.1:\d+)").group(1)

    def _version(self, name, number):
        root = self.folder / name / "set"
        (root / "sub").mkdir(parents=True)
        for at, path in enumerate(("a.bin", "b.bin", "sub/c.bin")):  # pieces cross the ends of files
            large_file(root / path, self.file_size + 100 * at + number)
        return root

    def close(self):
        for name in ("channel", "publishing", "commanded"):  # made by the first scenario that needs it
            if hasattr(self, name):
                getattr(self, name).close()
        self.seed.stop()
        self.tracker.stop()


@contextlib.contextmanager
def shared(network_threads=1, seed_options=()):
    with tempfile.TemporaryDirectory(prefix="shoal-crash-shared-") as folder:
        both = Shared(folder, network_threads, seed_options)
        try:
            yield both
        finally:
            both.close()
