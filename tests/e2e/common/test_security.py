"""What listens and what is written at the programs' defaults, beside the tables of docs/security.md."""

import http.client
import json
import os
import pathlib
import re
import resource
import tempfile
import unittest

from channel_support import ChannelCase, Machine
from shoal_testing.clients import announce_url
from shoal_testing.content import large_file, slow_to_hash
from shoal_testing.network import Network
from shoal_testing.processes import PATIENCE, Background, run, wait_until
from shoal_testing.tools import program

DOCUMENT = pathlib.Path(__file__).parents[3] / "docs" / "security.md"
LISTENS = "0A"  # of TCP, in /proc/net
ROOT_FOLDER = pathlib.Path("/var/lib")


def table(title):
    """The rows below a heading of the document, as lists of cells without backquotes."""
    part = DOCUMENT.read_text().split(f"## {title}\n")[1].split("\n## ")[0]
    rows = [line for line in part.splitlines() if line.startswith("|")]
    return [[cell.strip().replace("`", "") for cell in row.strip("|").split("|")] for row in rows[2:]]


def sockets(pid):
    """What a process accepts connections or datagrams on: two cells of the document's table."""
    own = set()
    for descriptor in os.listdir(f"/proc/{pid}/fd"):
        found = re.match(r"socket:\[(\d+)\]", os.readlink(f"/proc/{pid}/fd/{descriptor}"))
        if found:
            own.add(found.group(1))
    cells = []
    for protocol in ("tcp", "udp"):
        ports = {}
        for version in ("", "6"):
            for line in pathlib.Path(f"/proc/{pid}/net/{protocol}{version}").read_text().splitlines()[1:]:
                fields = line.split()
                if fields[9] not in own or (protocol == "tcp" and fields[3] != LISTENS):
                    continue
                address, port = fields[1].split(":")
                loopback = address.endswith("7F") if version == "" else address == "0" * 24 + "01000000"
                ports.setdefault(int(port, 16), set()).add(loopback)
        words = [f"{port}, {'all addresses' if False in where else 'this machine'}" for port, where in sorted(ports.items())]
        cells.append("; ".join(words) or "none")
    return cells


def written(root, name):
    """(path, mode) of all below, as the document has them."""
    return [[f"{name}/{path.relative_to(root)}", f"{path.stat().st_mode & 0o7777:04o}"] for path in sorted(root.rglob("*"))]


_UNITS = {"KiB": 1 << 10, "MiB": 1 << 20, "GiB": 1 << 30}


def amount(text):
    """`16 KiB`, `16KiB` or `16384` as a number."""
    number, unit = re.fullmatch(r"(\d+) ?(\w*)", text).groups()
    return int(number) * _UNITS.get(unit, 1)


def limit(resource_name):
    return next(amount(row[2]) for row in table("Resource limits") if row[1] == resource_name)


class Limits(ChannelCase):
    def connect(self, address):
        connection = http.client.HTTPConnection(address, timeout=PATIENCE)
        self.addCleanup(connection.close)
        return connection

    def test_the_figures_of_options_are_their_defaults(self):
        rows = [(row[0], row[2], option[0]) for row in table("Resource limits") if (option := re.search(r"--[\w-]+", row[3]))]
        self.assertTrue(rows)
        for name, most, option in rows:
            with self.subTest(f"{name} {option}"):
                command = [program(name)] if name == "shoal-tracker" else [program("shoal"), "daemon"]
                text = " ".join(run([*command, "--help-all"]).stdout.split()).split(f" {option} ")[1]
                self.assertEqual(amount(most), amount(re.search(r"\[(\w+)\]|default: (\d+)", text)[0].strip("[]").removeprefix("default: ")))

    def test_bodies_without_credentials(self):
        daemon = Machine(self, "host", "--rpc-auth", "user:password")
        for address, path, what, refusal in ((f"127.0.0.1:{self.port}", "/api/v1/channels/a/b", "body of a request without a token", 413),
                                             (daemon.rpc, "/transmission/rpc", "body of an unauthenticated request", 401)):
            for size, status in ((limit(what), 100), (limit(what) + 1, refusal)):
                with self.subTest(what, size=size):
                    connection = self.connect(address)
                    connection.request("POST", path, headers={"Content-Length": str(size), "Expect": "100-continue"})
                    with connection.sock.makefile("rb") as answer:
                        self.assertEqual(int(answer.readline().split()[1]), status)

    def test_connections_to_the_control_port(self):
        hard = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
        resource.setrlimit(resource.RLIMIT_NOFILE, (hard, hard))
        address = Machine(self, "host").rpc

        def open_one_more():
            connection = self.connect(address)
            connection.request("GET", "/healthz")
            connection.getresponse().read()

        for _ in range(limit("connections to the control port")):
            open_one_more()
        self.assertRaises(ConnectionError, open_one_more)

    def test_a_value_in_the_log(self):
        machine = Machine(self, "host")
        connection = self.connect(machine.rpc)
        connection.request("POST", "/transmission/rpc")
        answer = connection.getresponse()
        answer.read()
        session = {"X-Transmission-Session-Id": answer.getheader("X-Transmission-Session-Id")}
        most = limit("characters of a value in the log")
        for size, ending in ((most, " "), (most + 1, "... ")):
            connection.request("POST", "/transmission/rpc", json.dumps({"method": "x" * size}), session)
            connection.getresponse().read()
            machine.daemon.wait_for(f"method=x{{{most}}}{re.escape(ending)}")


class Channels(ChannelCase):
    def setUp(self):
        super().setUp()
        self.channel()

    def test_a_report_is_no_larger_than_told(self):
        report = {"host": "1", "name": "", "state": "waiting", "why": "", "labels": [], "current": 0, "newest": 0, "sequence": 0}
        for what, field, one in (("bytes of a host's id", "host", "x"), ("bytes of a host's name", "name", "x"),
                                 ("bytes of a host's reason", "why", "x"), ("labels of a host", "labels", ["x"])):
            with self.subTest(what):
                answers = [self.call("PUT", "?host", json.dumps({**report, field: one * count}).encode())[0]
                           for count in (limit(what), limit(what) + 1)]
                self.assertEqual(answers, [200, 400])

    def test_a_stranger_adds_nothing_to_the_log(self):
        def read_log():
            status, body = self.call("GET", "?log")
            self.assertEqual(status, 200)
            return json.loads(body) | {"now": None}

        self.publish()
        log = read_log()
        self.assertEqual(self.call("PUT", "", self.call("GET")[1])[0], 200, "what was published, once more")
        self.assertEqual(self.call("PUT", "?head", self.call("GET", "?part=head")[1])[0], 200)
        for query in ("", "?head", "?release", "?host"):
            self.assertIn(self.call("PUT", query, b"de")[0], (400, 403))
        self.assertEqual(read_log(), log)

    def dumpable(self, *words, wait_for):
        """Whether the kernel would write a core of this command, wherever the machine puts them. It gives the files in /proc/PID of a process
        that refuses it to root's group, so the command runs in another one."""
        group = 65534
        with Background([program("shoal"), *words, "--seed-for", "1h", "--no-dht", "--no-lsd", "--listen", "127.0.0.1:0"],
                        self.folder / f"{words[0]}.log", cwd=self.folder, group=group) as process:
            process.wait_for(wait_for)
            return os.stat(f"/proc/{process.process.pid}/status").st_gid == group

    def test_who_holds_a_secret_key_leaves_no_core(self):
        self.assertTrue(self.dumpable("share", self.content, wait_for="listening on"))
        self.assertFalse(self.dumpable("publish", "camera/latest", self.content, "--key", "camera.key", wait_for="published: "))


class Defaults(unittest.TestCase):
    """Every program on a host of its own, in a folder of its own, as root; /var/lib is one for this test."""

    @classmethod
    def setUpClass(cls):
        temporary = tempfile.TemporaryDirectory(prefix="shoal-security-")
        cls.addClassCleanup(temporary.cleanup)
        cls.folder = pathlib.Path(temporary.name)
        network = Network(6, prefix="shoalsec").__enter__()
        cls.addClassCleanup(network.__exit__)
        cls.hub, *cls.hosts = network.hosts
        before = os.umask(0o022)
        cls.addClassCleanup(os.umask, before)

    def start(self, host, name, *args):
        folder = self.folder / name
        folder.mkdir()
        environment = {**{k: v for k, v in os.environ.items() if not k.startswith(("XDG_", "SHOAL_")) and k != "STATE_DIRECTORY"},
                       "HOME": str(self.folder / "home")}
        # Mounts in a network namespace of `ip netns exec` are seen there alone.
        command = ["sh", "-c", f'mount -t tmpfs -o mode=755 shoal {ROOT_FOLDER} && exec "$@"', "sh", *args]
        process = Background(command, self.folder / f"{name}.log", host, cwd=folder, env=environment)
        self.addCleanup(process.stop)
        return process, folder

    def check_sockets(self, name, process):
        rows = {row[0]: row[1:] for row in table("Listening ports")}
        self.assertEqual(sockets(process.process.pid), rows[name], name)

    def check_files(self, found):
        told = [row[1:] for row in table("Files written") if row[1] != "nothing"]
        self.assertEqual(sorted(told), sorted(found))

    def test_sockets_and_files(self):
        (self.folder / "home").mkdir()
        tracker, of_tracker = self.start(self.hub, "tracker", program("shoal-tracker"))
        tracker.wait_for("listening")
        made = self.folder / "made"
        made.mkdir()
        source = self.folder / "source"
        source.mkdir()
        content = large_file(source / "m.bin", 3 << 20)
        done = run([program("torrentgen"), "create", content, "-a", announce_url(self.hub)], cwd=made)
        self.assertEqual(done.returncode, 0, done.stderr)
        torrent = made / "m.bin.torrent"

        seed, of_seed = self.start(self.hosts[0], "seed", program("shoal"), "seed", torrent, content)
        seed.wait_for("listening on")
        get, of_get = self.start(self.hosts[1], "get", program("shoal"), "get", torrent, "--seed-for", "10m")
        daemon, of_daemon = self.start(self.hosts[2], "daemon", program("shoal"), "daemon")
        daemon.wait_for("control port address=")
        node, _ = self.start(self.hosts[3], "dht-node", program("shoal"), "dht-node")
        node.wait_for("listening on")
        shared = self.folder / "shared"
        shared.mkdir()
        share, of_share = self.start(self.hosts[4], "share", program("shoal"), "share", large_file(shared / "m.bin", 1 << 20))
        share.wait_for("listening on")
        added = run([program("shoal"), "add", torrent], host=self.hosts[2])
        self.assertEqual(added.returncode, 0, added.stderr)
        state = pathlib.Path(f"/proc/{daemon.process.pid}/root{ROOT_FOLDER}/shoal")
        wait_until(lambda: (state / "downloads" / "m.bin").exists() and (state / "state.db-wal").exists(), "the daemon's download")
        wait_until((of_get / "m.bin").exists, "the download of get")
        wait_until(lambda: not list((state / "downloads").glob(".shoal-*")), "the daemon's hidden folder gone")
        wait_until(lambda: (of_tracker / "shoal-tracker.db-wal").exists(), "the tracker's file")

        for name, process in [("shoal-tracker", tracker), ("shoal seed", seed), ("shoal get", get), ("shoal daemon", daemon),
                              ("shoal dht-node", node), ("shoal share", share)]:
            self.check_sockets(name, process)
        get.stop()
        mode = f"{state.stat().st_mode & 0o7777:04o}"
        self.check_files([["/var/lib/shoal", mode], *written(state, "/var/lib/shoal"), *written(of_tracker, "."), *written(made, "."),
                          *written(of_get, "."), *written(of_share, ".")])
        for empty in (of_seed, of_daemon, self.folder / "home"):
            self.assertEqual(list(empty.iterdir()), [])
        for folder in (source, shared):
            self.assertEqual([path.name for path in folder.iterdir()], ["m.bin"])

    def test_torrentgen_while_it_hashes(self):
        endless = slow_to_hash(self.folder / "endless")
        process, folder = self.start(self.hub, "torrentgen", program("torrentgen"), "create", endless, "-a", announce_url(self.hub))
        wait_until(lambda: len(os.listdir(f"/proc/{process.process.pid}/task")) > 1 or process.process.poll() is not None, "it hashes")
        process.freeze()  # its descriptors stay as they are while they are read
        try:
            self.assertIsNone(process.process.poll(), process.output())
            self.check_sockets("torrentgen", process)
        finally:
            process.thaw()
        process.stop()
        self.assertEqual(list(folder.iterdir()), [])
