"""Runs the programs of any commit in the same surroundings, so that old ones can record what today's are tested against."""

import contextlib
import ctypes
import hashlib
import json
import os
import pathlib
import socket
import tempfile
import time
import urllib.parse

from shoal_testing.bittorrent import bdecode, peer_id
from shoal_testing.content import read_files
from shoal_testing.processes import Background, run, wait_until
from shoal_testing.programs import Daemon, Tracker
from shoal_testing.tools import program, tool
from shoal_testing.web import RpcClient, WebClient

RELEASED = pathlib.Path(__file__).resolve().parent
# Stored state holds absolute paths. A temporary directory is mounted over this one, which every Debian has.
ROOT = pathlib.Path("/var/local")
BOOT_ID = "/proc/sys/kernel/random/boot_id"
# Peers, heads and roots expire. The clock shows this time when a fixture with those is made.
MADE_AT = 1_700_000_000
MAKING_SECONDS = 300
TRACKER_PORT, RPC_PORT = 6969, 9091
ANNOUNCE = f"http://127.0.0.1:{TRACKER_PORT}/announce"
TOKEN = "token-of-the-fixtures"
ADMIN = {"Authorization": f"Bearer {TOKEN}"}
LOCAL = ("--no-dht", "--no-lsd")
PIECE = 16384
CHANNEL = "camera/latest"
# Of the unfinished downloads in the fixtures.
PIECES, PIECES_DONE = 8, 5
# `publish` keeps hashes only for content that is larger than its piece size.
HASHED_SIZE = 6 << 20
FLEET = {"SHOAL_FLEET": str(ROOT / "fleet/fleet.toml")}


def content(name, size=PIECES * PIECE):
    """Differs from piece to piece, and compresses to almost nothing."""
    return b"".join(f"{name} {piece}\n".encode().ljust(PIECE, b".") for piece in range(size // PIECE + 1))[:size]


# The third file is not wanted, and shares a piece with each of its neighbours.
TREE = {name: content(name, size) for name, size in (("a", 20_000), ("b/c", 20_000), ("b/unwanted", 20_000), ("d", 71_072))}
NOISE = hashlib.shake_128(b"noise").digest(1 << 20)


def write(path, data):
    """A file, or a directory of the files that a dictionary names."""
    path = ROOT / path
    if isinstance(data, dict):
        for name, inner in data.items():
            write(path / name, inner)
    else:
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(data)
    return path


def read(path):
    """The reverse of write()."""
    path = ROOT / path
    return read_files(path) if path.is_dir() else path.read_bytes()


def fetch(port, path, body=None, headers=None):
    return WebClient(port).fetch(path, "POST" if body else "GET", body, headers).body


def api(path):
    return json.loads(fetch(TRACKER_PORT, f"/api/v1/{path}"))


def announce(info_hash, number, left, event=""):
    """Peer `number` has the port 7000 + `number`."""
    query = {"info_hash": info_hash, "peer_id": peer_id(number), "port": 7000 + number, "left": left, "uploaded": 0, "downloaded": 0,
             "key": f"{number:08x}", "event": event}
    return bdecode(fetch(TRACKER_PORT, "/announce?" + urllib.parse.urlencode(query, quote_via=urllib.parse.quote)))


def scrape(info_hash):
    answer = fetch(TRACKER_PORT, "/scrape?info_hash=" + urllib.parse.quote(info_hash, safe=""))
    return bdecode(answer.replace(b"20:" + info_hash, b"4:hash"))["files"].get("hash")  # bdecode takes only text as keys


def rpc(method, arguments=None):
    return RpcClient(RPC_PORT).rpc(method, arguments)


def torrents(*fields):
    """The daemon's torrents by name."""
    return {one["name"]: one for one in rpc("torrent-get", {"fields": ["name", *fields]})["torrents"]}


def events(process, kind=None):
    """The complete JSON lines of a running program."""
    lines = [json.loads(line) for line in process.output().split("\n")[:-1] if line.startswith("{")]
    return [line for line in lines if kind in (None, line.get("event"))]


class Sandbox(contextlib.ExitStack):
    """Moves this process into namespaces with an empty ROOT, a neutral host name and only a loopback interface. Needs root.

    @param programs  the directory of each program, by name; today's where none is given
    @param now       what the programs' clock shows at first; None: the real time
    """

    def __init__(self, programs=None, now=None):
        super().__init__()
        self.programs = programs or {}
        self.now = now

    def __enter__(self):
        mount, host_name, network = 0x20000, 0x4000000, 0x40000000
        if ctypes.CDLL(None).unshare(mount | host_name | network) != 0:
            raise AssertionError("no namespaces of its own: run the tests as root")
        socket.sethostname("host")
        self.scratch = pathlib.Path(self.enter_context(tempfile.TemporaryDirectory(prefix="shoal-released-")))
        (self.scratch / "root").mkdir()
        run([tool("ip"), "link", "set", "lo", "up"], check=True)
        run([tool("mount"), "--make-rprivate", "/"], check=True)
        run([tool("mount"), "--bind", self.scratch / "root", ROOT], check=True)
        self.callback(run, [tool("umount"), "--lazy", ROOT], check=True)
        self.environment = {"PATH": os.environ["PATH"], "HOME": str(self.scratch),
                            **{name: value for name, value in os.environ.items() if name.endswith("SAN_OPTIONS")}}
        if self.now is not None:
            (self.scratch / "shift").write_text(str(self.now - int(time.time())))
            self.environment.update(LD_PRELOAD=program("libshifted_clock.so"), CLOCK_SHIFT=str(self.scratch / "shift"))
        self.started = []
        return self

    def replace_boot_id(self):
        """Programs store and send the boot's identifier, and the tests must meet another one, as on any other machine."""
        (self.scratch / "boot").write_text("00000000-0000-4000-8000-000000000000\n")
        run([tool("mount"), "--bind", self.scratch / "boot", BOOT_ID], check=True)
        self.callback(run, [tool("umount"), BOOT_ID], check=True)

    def path(self, name):
        return pathlib.Path(self.programs[name]) / name if name in self.programs else program(name)

    def run(self, name, *words, code=0, environment=None):
        """@param code  the expected exit code; None: any"""
        done = run([self.path(name), *words], cwd=ROOT, env={**self.environment, **(environment or {})})
        assert code in (None, done.returncode), f"{name} {words} ended with {done.returncode}: {done.stdout}{done.stderr}"
        return done

    def json(self, name, *words):
        return json.loads(self.run(name, *words, "--json").stdout)

    def start(self, name, *words, environment=None):
        return self._keep(Background([self.path(name), *words], self.scratch / f"{len(self.started)}-{name}.log", cwd=ROOT,
                                     env={**self.environment, **(environment or {})}))

    def _keep(self, process):
        self.started.append(process)
        return self.enter_context(process)

    def wait(self, condition, what):
        """Like wait_until, with the output of all programs in the failure."""
        try:
            return wait_until(condition, what)
        except AssertionError as failure:
            raise AssertionError("\n".join([str(failure), *(one.output()[-2000:] for one in self.started)])) from None

    def tracker(self, *words):
        return self._keep(Tracker(*words, listen=[f"127.0.0.1:{TRACKER_PORT}"], db=None, programs=self.programs.get("shoal-tracker"),
                                  cwd=ROOT, env=self.environment))

    def daemon(self, *words, **more):
        network = ("--listen", "127.0.0.1:7100", "--rpc-listen", f"127.0.0.1:{RPC_PORT}", *LOCAL)
        return self._keep(Daemon(ROOT / "state", ROOT / "downloads", *words, network=network, programs=self.programs.get("shoal"),
                                 cwd=ROOT, env=self.environment, **more))

    def publish(self, number, *words):
        """Publishes release `number`, and serves it until the sandbox ends."""
        source = write(f"origin/{number}/today", content(f"release {number}", 2 * PIECE))
        publisher = self.start("shoal", "publish", CHANNEL, source, "--key", "camera.key", "--note", f"note {number}", "--seed-for", "1h",
                               "--listen", "127.0.0.1:0", *LOCAL, *words)
        publisher.wait_for(f"published.*release {number}|\"published\"")
        return publisher

    def publish_in_fleet(self, source):
        """Publishes with the operator's key, and returns the manifest of the latest release."""
        self.run("shoal", "publish", CHANNEL, source, "--seed-for", "0", "--listen", "127.0.0.1:0", *LOCAL)
        manifest = self.scratch / "latest.torrent"
        manifest.unlink(missing_ok=True)
        self.run("shoal", "channel", "latest", CHANNEL, "-o", manifest)
        return manifest.read_bytes()

    def new_fleet(self):
        """Creates a fleet, starts its tracker, and makes all later programs its members."""
        self.run("shoal", "init", "--tracker", ANNOUNCE, "-o", "fleet")
        self.environment.update(FLEET)
        return self.tracker("--db", "tracker.db")

    def wait_for_release(self, number):
        def healthy():
            view = self.json("shoal", "follow")[0]
            return (view["state"], view["current"]) == ("healthy", number)
        self.wait(healthy, f"release {number} is current")
