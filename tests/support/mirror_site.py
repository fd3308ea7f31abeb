"""Daemons with mirrors on loopback, their tracker, and a mock hub as the upstream."""

import http.client
import random

from shoal_testing.case import ProgramTest
from shoal_testing.hub import Fault, Hub
from shoal_testing.processes import free_port, run, wait_until
from shoal_testing.programs import NO_DISCOVERY, Daemon, Tracker
from shoal_testing.tools import program
from shoal_testing.web import WebClient, bearer, with_hyphens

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
        network = (*NO_DISCOVERY, "--listen", f"127.0.0.1:{self.peer}", "--rpc-listen", f"127.0.0.1:{self.control}")
        self.daemon = self.case.enterContext(Daemon(
            self.state, None, "--mirror-listen", f"127.0.0.1:{self.port}", "--mirror-tracker", self.case.tracker_url,
            "--mirror-upstream", f"hub={self.case.hub.endpoint}", *self.options, network=network, **self.case.server_options(self.state.name)))
        self.daemon.wait_for("listening for peers")

    def open(self, path=FILE, method="GET", body=None, **headers):
        return self.case.enterContext(WebClient(self.port).open(path, method, body, with_hyphens(headers)))

    def metric(self, name):
        return self.daemon.metric(f"shoal_mirror_{name}")

    def traffic(self):
        """Bytes from the upstream, from peers and from the cache."""
        return tuple(self.metric(f'bytes_total{{source="{source}"}}') for source in ("upstream", "peer", "cache"))

    def files(self):
        return list(self.state.glob("mirror/*/sha256-*"))


class MirrorSite(ProgramTest):
    closed = True

    def setUp(self):
        super().setUp()
        self.hub = Hub(xet=True, page_size=2)
        self.addCleanup(self.hub.close)
        self.commit = self.hub.commit("org/model", {"config.json": b"{}", "empty": b"", "weights": WEIGHTS})
        port = free_port()
        self.tracker_url = f"http://127.0.0.1:{port}/announce"
        self.fleet = self.folder / "fleet/fleet.toml" if self.closed else "none"
        if self.closed:
            run([program("shoal"), "init", "--tracker", self.tracker_url, "-o", self.fleet.parent], check=True)
        self.tracker = self.enterContext(Tracker("--threads", "1", listen=[f"127.0.0.1:{port}"], **self.server_options("tracker")))

    def server_options(self, name):
        return {"log": self.folder / f"{name}.log", "environment": {"SHOAL_FLEET": str(self.fleet)}}

    def host(self, name="a", *options):
        return MirrorHost(self, name, options)

    def wait_for_seed(self):
        token = (self.fleet.parent / "operator/read.token").read_text().strip()

        def has_seed():
            return any(torrent["seeds"] for torrent in self.tracker.fetch("/api/v1/torrents", headers=bearer(token)).json()["torrents"])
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
