"""What the tests of shoal share: content, a small tracker that tells what it heard, and runs of the programs."""

import hashlib
import json
import os
import random
import socket
import urllib.parse

from shoal_testing.bittorrent import bencode
from shoal_testing.case import ProgramTest
from shoal_testing.mock_http import MockHandler, MockServer
from shoal_testing.processes import run
from shoal_testing.programs import Daemon
from shoal_testing.tools import program
from shoal_testing.withholding import WithholdingSeed

MIB = 1024 * 1024
# Of a `get` that nobody serves, which waits for its end: it has the time to learn why also on a busy machine.
IN_VAIN = ("--timeout", "8s")


def random_file(path, size, seed=1):
    """`size` bytes that no compression and no sparse file could fake, the same for the same seed."""
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_bytes(random.Random(seed).randbytes(size))
    return path


def digest(path):
    return hashlib.sha256(path.read_bytes()).hexdigest()


def tree(folder):
    """Relative path -> content digest of every file below `folder`."""
    return {str(p.relative_to(folder)): digest(p) for p in sorted(folder.rglob("*")) if p.is_file()}


class Tracker(MockServer):
    """Keeps every announce in `heard`. What it claims to count can be set by the test.

    @param peers_for_seeds  without, only leechers can find the others, as where they are behind a NAT
    @param min_interval  seconds; without it, libtorrent leaves 30 between regular announces
    """

    def __init__(self, failure=None, interval=5, peers_for_seeds=True, min_interval=None):
        self.heard = []
        self.peers_for_seeds = peers_for_seeds
        self.interval = interval
        self.min_interval = min_interval
        self.swarm = {}
        self.claimed_seeds = self.claimed_leechers = None
        tracker = self

        class Handler(MockHandler):
            def do_GET(self):
                query = dict(urllib.parse.parse_qsl(urllib.parse.urlsplit(self.path).query, encoding="latin-1"))
                body = bencode({"failure reason": failure}) if failure else tracker.answer(query)
                self.reply(200, body)

        super().__init__(Handler)
        self.url = f"{self.url}/announce"

    def answer(self, query):
        self.heard.append(query)
        port, left = int(query["port"]), int(query.get("left", 1))
        if query.get("event") == "stopped":
            self.swarm.pop(port, None)
        else:
            self.swarm[port] = left
        leechers = sum(1 for left in self.swarm.values() if left)
        found = [p for p in self.swarm if p != port and (left or self.peers_for_seeds)]
        peers = b"".join(socket.inet_aton("127.0.0.1") + p.to_bytes(2, "big") for p in found)
        return bencode({
            "interval": self.interval, **({"min interval": self.min_interval} if self.min_interval else {}), "peers": peers,
            "complete": len(self.swarm) - leechers if self.claimed_seeds is None else self.claimed_seeds,
            "incomplete": leechers if self.claimed_leechers is None else self.claimed_leechers,
        })

    def events(self):
        return [query.get("event") for query in self.heard]


class FileServer(MockServer):
    """Serves what is in `pages`: path -> body, or path -> ("redirect", location)."""

    def __init__(self, pages):
        class Handler(MockHandler):
            def do_GET(self):
                page = pages.get(self.path)
                if isinstance(page, tuple):
                    self.reply(302, Location=page[1])
                elif page is None:
                    self.reply(404, b"no such page")
                else:
                    self.reply(200, page)

            def do_POST(self):
                self.read_body()
                self.do_GET()

        super().__init__(Handler)


class Redirector(MockServer):
    """Sends every request to what `where` makes of its path."""

    def __init__(self, where):
        class Handler(MockHandler):
            def do_GET(self):
                self.reply(302, Location=where(self.path))

        super().__init__(Handler)


class ClientTest(ProgramTest):
    def start(self, *args, **options):
        return self.start_program("shoal", *args, **options)

    def serve(self, server):
        self.addCleanup(server.close)
        return server

    def make_torrent(self, content, *options, name="content.torrent"):
        torrent = self.folder / name
        self.run_program("torrentgen", "create", content, "-o", torrent, *options)
        return torrent

    def seed(self, torrent, content, *options):
        """A running `shoal seed` and the HOST:PORT where it is."""
        process = self.start("seed", torrent, content, "--listen", "127.0.0.1:0", "--no-dht", "--no-lsd", *options)
        return process, process.wait_for(r"listening on (127\.0\.0\.1:\d+)").group(1)

    def withholding_seed(self, torrent, content, *options, **allowed):
        return self.enterContext(WithholdingSeed(torrent, content, self.folder, *options, **allowed))

    def daemon(self, *options):
        return self.enterContext(Daemon(self.folder / "state", self.folder / "downloads", *options))

    def get_args(self, torrent, target, *options):
        return ["get", torrent, "-o", target, "--listen", "127.0.0.1:0", "--no-dht", "--no-lsd", "--json", *options]

    def get(self, torrent, target, *options, env=None):
        """A finished `shoal get`: exit code, JSON events, standard error."""
        done = run([program("shoal"), *self.get_args(torrent, target, *options)],
                   env={**os.environ, **(env or {})})
        return done.returncode, [json.loads(line) for line in done.stdout.splitlines()], done.stderr

    def get_in_vain(self, torrent, target, *options, reason):
        """A `get` that times out with `reason` in its message. A short timeout suffices unless the machine is busy."""
        result = self.get(torrent, target, "--timeout", "1s", *options)
        if reason not in result[2]:
            result = self.get(torrent, target, *IN_VAIN, *options)
        self.assertIn(reason, result[2])
        return result

    def assert_got(self, result):
        """It ended well; its `done` event."""
        code, events, errors = result
        self.assertEqual(code, 0, (events, errors))
        done = [event for event in events if event["event"] == "done"]
        self.assertEqual(len(done), 1, events)
        return done[0]

    def assert_failed(self, result, code, *words):
        """It failed with this code, on one line that holds these words, as the program's last word."""
        actual, events, errors = result
        self.assertEqual(actual, code, (events, errors))
        self.assertEqual(len(errors.splitlines()), 1, errors)
        for word in words:
            self.assertIn(word, errors)
        self.assertEqual(events[-1]["event"], "error", events)
        self.assertEqual(events[-1]["code"], code)

    def hidden(self, target):
        return sorted(p.name for p in target.iterdir() if p.name.startswith("."))
