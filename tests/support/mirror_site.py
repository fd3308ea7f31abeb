"""Daemons with mirrors on loopback, their tracker, and a mock hub as the upstream."""

import http.client
import json
import os
import pathlib
import random
import re
import tempfile
import unittest
import urllib.request

from shoal_testing.hub import Fault, Hub
from shoal_testing.processes import PATIENCE, Background, free_port, run, wait_until
from shoal_testing.tools import program

MIB = 1 << 20
WEIGHTS = random.Random(1).randbytes(3 * MIB + 17)
FILE = "/org/model/resolve/main/weights"


class MirrorHost:
    def __init__(self, case, name, options):
        self.case, self.options = case, options
        self.state = case.folder / name
        self.port, self.control, self.peer = free_port(), free_port(), free_port()
        self.start()

    def start(self):
        self.daemon = self.case.start(self.state.name, "shoal", "daemon", "--state-dir", self.state, "--no-dht", "--no-lsd",
                                      "--listen", f"127.0.0.1:{self.peer}", "--rpc-listen", f"127.0.0.1:{self.control}",
                                      "--mirror-listen", f"127.0.0.1:{self.port}", "--mirror-tracker", self.case.tracker_url,
                                      "--mirror-upstream", f"hub={self.case.hub.endpoint}", *self.options)
        self.daemon.wait_for("listening for peers")

    def open(self, path=FILE, method="GET", body=None, **headers):
        connection = http.client.HTTPConnection("127.0.0.1", self.port, timeout=PATIENCE)
        self.case.addCleanup(connection.close)
        connection.request(method, path, body, {name.replace("_", "-"): value for name, value in headers.items()})
        return self.case.enterContext(connection.getresponse())

    def metric(self, name):
        with urllib.request.urlopen(f"http://127.0.0.1:{self.control}/metrics", timeout=PATIENCE) as page:
            return int(re.search(rf"^shoal_mirror_{re.escape(name)} (\d+)", page.read().decode(), re.M)[1])

    def traffic(self):
        """Bytes from the upstream, from peers and from the cache."""
        return tuple(self.metric(f'bytes_total{{source="{source}"}}') for source in ("upstream", "peer", "cache"))

    def files(self):
        return list(self.state.glob("mirror/*/sha256-*"))


class MirrorSite(unittest.TestCase):
    closed = True

    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="shoal-mirror-")))
        self.hub = Hub(xet=True, page_size=2)
        self.addCleanup(self.hub.close)
        self.commit = self.hub.commit("org/model", {"config.json": b"{}", "empty": b"", "weights": WEIGHTS})
        port = free_port()
        self.tracker_url = f"http://127.0.0.1:{port}/announce"
        self.fleet = self.folder / "fleet/fleet.toml" if self.closed else "none"
        if self.closed:
            run([program("shoal"), "init", "--tracker", self.tracker_url, "-o", self.fleet.parent], check=True)
        self.tracker = self.start("tracker", "shoal-tracker", "--db", ":memory:", "--threads", "1", "--listen", f"127.0.0.1:{port}")
        self.tracker.wait_for("listening")

    def start(self, log, name, *words):
        return self.enterContext(Background([program(name), *words], self.folder / f"{log}.log", env={**os.environ, "SHOAL_FLEET": str(self.fleet)}))

    def host(self, name="a", *options):
        return MirrorHost(self, name, options)

    def wait_for_seed(self):
        token = (self.fleet.parent / "operator/read.token").read_text().strip()
        request = urllib.request.Request(self.tracker_url.replace("announce", "api/v1/torrents"), headers={"Authorization": f"Bearer {token}"})

        def has_seed():
            with urllib.request.urlopen(request, timeout=PATIENCE) as page:
                return any(torrent["seeds"] for torrent in json.load(page)["torrents"])
        wait_until(has_seed, "a seed has announced")

    def fault(self, **what):
        self.hub.faults.append(Fault(**what))
        return self.hub.faults[-1]

    def assert_body(self, response, content=WEIGHTS, status=200):
        body = response.read()
        self.assertEqual((response.status, len(body), body == content), (status, len(content), True), body[:300])

    def begin(self, host):
        """A response whose first MiB has been read."""
        response = host.open()
        self.assertEqual((response.status, len(response.read(MIB))), (200, MIB))
        return response

    def assert_fails(self, response):
        """The failure is a status if the mirror knew it in time, and otherwise a short body."""
        if response.status < 400:
            self.assertRaises(http.client.IncompleteRead, response.read)
