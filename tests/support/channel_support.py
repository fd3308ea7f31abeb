"""What the tests of channels share: keys, a tracker, content to publish, and machines that follow."""

import contextlib
import copy
import ctypes
import json
import os
import shutil
import time

from client_support import random_file
from shoal_testing.case import ProgramTest
from shoal_testing.processes import free_port, run, wait_until
from shoal_testing.programs import LOOPBACK, NO_DISCOVERY, Daemon, Tracker
from shoal_testing.tools import program, tool

TOKEN = "a-long-admin-token"
REFUSED = 9
DAY = 24 * 3600
QUICK = ("--seed-for", "0s", "--no-dht", "--no-lsd", "--listen", "127.0.0.1:0")


def clock(ahead):
    """The environment of a program whose clock shows `ahead` seconds more, and goes at half the pace from now on."""
    return {"LD_PRELOAD": program("libtime_scale.so"), "TIME_SCALE": "2", "TIME_SCALE_ORIGIN": str(int(time.time()) + 2 * ahead)}


class ChannelCase(ProgramTest):
    tracker_options = ()
    publisher_bin = tracker_bin = None  # the directories of their programs; None: SHOAL_BIN

    def setUp(self):
        super().setUp()
        self.write("token", TOKEN, 0o600)
        self.port = free_port()
        self.url = f"http://127.0.0.1:{self.port}"
        self.tracker = self.enterContext(Tracker("--admin-token", TOKEN, *self.tracker_options, listen=(f"127.0.0.1:{self.port}",),
                                                 db=self.folder / "db", programs=self.tracker_bin))
        for name in ("root", "camera", "other"):
            self.shoal("key", "new", name)
        self.content = random_file(self.folder / "today", 300_000)

    def shoal(self, *words, code=0, programs=None):
        done = self.run_program("shoal", *words, code=code, programs=programs or self.publisher_bin, cwd=self.folder)
        return done.stderr if code else done.stdout

    def create(self, *words, publisher="camera"):
        self.shoal("channel", "create", "camera/latest", "--root", "root.key", "--publisher", f"{publisher}.pub",
                   "--tracker", f"{self.url}/announce", *words)

    def register(self, code=0):
        return self.shoal("channel", "register", "camera/latest", "--admin-token-file", "token", code=code)

    def publish(self, *words, key="camera", code=0):
        return self.shoal("publish", "camera/latest", self.content, "--key", f"{key}.key", *QUICK, *words, code=code)

    def latest(self, *words, code=0):
        told = self.shoal("channel", "latest", "camera/latest", "--json", *words, code=code)
        return told if code else json.loads(told)

    @contextlib.contextmanager
    def days_ago(self, days):
        """What is started in the block, and the tracker until its end, has a clock that is so many days behind."""
        from unittest import mock  # it loads asyncio, which would slow the start of every test

        with mock.patch.dict(os.environ, clock(-days * DAY)):
            self.tracker.restart()
            yield
        self.tracker.restart()

    def channel(self):
        self.create()
        self.register()

    def call(self, method, query="", body=None, headers=None):
        """(status, body) of the channel's path."""
        response = self.tracker.request(f"/api/v1/channels/camera/latest{query}", method, body, headers)
        return response.status, response.body


def enter_own_network():
    """For a test whose publishers look for the daemon of their machine at its usual port. Before anything is started."""
    new_network = 0x40000000
    if ctypes.CDLL(None).unshare(new_network) != 0:
        raise AssertionError("no network of its own: run the tests as root")
    run([tool("ip"), "link", "set", "lo", "up"])


def start_local_daemon(case):
    """That daemon."""
    return case.enterContext(Daemon(case.folder / "state", case.folder / "downloads", network=("--listen", "127.0.0.1:0", *NO_DISCOVERY),
                                    programs=case.publisher_bin))


class FollowingCase(ChannelCase):
    """A channel that is there, and publishers that serve what they have published until the test ends."""

    def setUp(self):
        super().setUp()
        self.channel()
        self.publishers = 0
        self.running = []

    def release(self, seed, *words, key="camera", size=300_000):
        """Publishes other content, and goes on serving it. The content."""
        self.publishers += 1
        kept = random_file(self.folder / f"content{self.publishers}" / "today", size, seed=seed)
        publisher = self.start_program("shoal", "publish", "camera-latest.channel", kept, "--key", f"{key}.key", "--seed-for", "1h",
                                       "--no-dht", "--no-lsd", "--listen", "127.0.0.1:0", *words, programs=self.publisher_bin, cwd=self.folder)
        self.running.append(publisher)
        publisher.wait_for("published: ")
        return kept.read_bytes()


class Machine:
    """A daemon of its own that may follow channels; `to` is the folder for their releases.

    @param options   of the daemon; with one for the DHT it uses that
    @param programs  the directory of its `shoal`; None: SHOAL_BIN
    """

    def __init__(self, case, name, *options, environment=None, programs=None):
        self.case = case
        self.programs = programs
        self.options = options
        self.network = [word for word in LOOPBACK if word != "--no-dht" or "--dht-bootstrap" not in options]
        self.folder = self.home = case.folder / name
        self.folder.mkdir()
        self.to = self.folder / "to"
        self.box = ()
        self.start(environment)

    def clone(self, name):
        """The same disk in another machine of that name, on which everything is where it is here."""
        other = copy.copy(self)
        other.folder = self.case.folder / name
        other.to = other.folder / "to"
        shutil.copytree(self.folder, other.folder, symlinks=True)
        other.box = (tool("unshare"), "--mount", "--uts", "sh", "-c", f"""echo {name} >/proc/sys/kernel/hostname
            mount --bind {other.folder} {self.home} && exec "$@\"""", "sh")
        other.start()
        return other

    def start(self, environment=None):
        self.daemon = self.case.enterContext(Daemon(self.home / "state", self.home / "downloads", *self.options, network=self.network,
                                                    prefix=self.box, programs=self.programs, environment=environment))
        self.rpc = self.daemon.rpc_address

    def follow(self, *words, code=0):
        return self.case.shoal("follow", "camera/latest", "--to", self.to, "--rpc", self.rpc, *words, code=code, programs=self.programs)

    def view(self):
        return json.loads(self.case.shoal("follow", "--rpc", self.rpc, "--json", programs=self.programs))[0]

    def wait(self, state, release):
        """Until the daemon says that it is in this state with this release as the newest."""
        def there():
            view = self.view()
            return (view["state"], view["newest"]) == (state, release) and view
        return wait_until(there, f"{state} {release}")

    def current(self):
        """The files of the current release, by name. Where it is mended, a hidden folder is beside them."""
        return {path.name: path.read_bytes() for path in (self.to / "current").iterdir() if path.is_file()}
