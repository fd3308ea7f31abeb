#!/usr/bin/env python3
"""The pictures of the dashboards in docs/operations.md: tests/browser/dashboards.py FOLDER

Nine daemons in two halls move two files for five minutes, a real Prometheus watches them, packaging/grafana/draw.py asks it. One disk is
too small, one hook fails, and one host is switched off on the way. Needs root, for network namespaces."""

import json
import os
import pathlib
import sys
import tempfile
import time

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "tests" / "support"))
from chromium import Chromium  # noqa: E402
from shoal_testing.clients import make_torrent  # noqa: E402
from shoal_testing.content import large_file  # noqa: E402
from shoal_testing.network import Network  # noqa: E402
from shoal_testing.processes import Background, run  # noqa: E402
from shoal_testing.programs import Daemon, Tracker  # noqa: E402
from shoal_testing.tools import program, tool  # noqa: E402
from shoal_testing.web import bearer  # noqa: E402

TOKEN = "token-of-the-pictures"
LINK = {"hall-1": "tbf rate 24mbit burst 64kb latency 100ms", "hall-2": "tbf rate 12mbit burst 64kb latency 100ms"}
MIB = 1 << 20


class Fleet:
    def __init__(self, folder, hosts):
        self.folder = folder
        self.head, *self.hosts = hosts
        self.announce = f"http://{self.head.address}:6969/announce"
        self.running = []

    def start_all(self):
        self.tracker = Tracker("--interval", "5s", "--admin-token", TOKEN, "--site", "hall-1=10.77.0.0/29", "--site", "hall-2=10.77.0.8/29",
                               db=self.folder / "swarms.db", host=self.head)
        self.running.append(self.tracker)
        for number, host in enumerate(self.hosts):
            self.running.append(Daemon(self.folder / f"state-{number}", self.folder / f"content-{number}", "--no-dht", "--metrics-listen",
                                       "0.0.0.0:9190", "--on-done", "false" if number == 4 else "true", host=host))
        addresses = json.dumps({f"node{number + 1}": f"{host.address}:9190" for number, host in enumerate(self.hosts)})
        config = self.folder / "prometheus.yml"
        # Names instead of addresses, as an operator's targets have them.
        jobs = [{"job_name": "shoal-tracker", "static_configs": [{"targets": [f"{self.head.address}:6969"], "labels": {"instance": "tracker"}}]},
                {"job_name": "shoal", "static_configs": [{"targets": [address], "labels": {"instance": name}}
                                                         for name, address in json.loads(addresses).items()]}]
        config.write_text(json.dumps({"global": {"scrape_interval": "2s"}, "scrape_configs": jobs}))
        self.running.append(Background([tool("prometheus"), f"--config.file={config}", f"--storage.tsdb.path={self.folder / 'tsdb'}",
                                        "--web.listen-address=127.0.0.1:9090"], self.folder / "prometheus.log", self.head))
        self.running[-1].wait_for("Server is ready")

    def publish(self, origin, name, size, label, followers):
        """A file of the host `origin` for the others."""
        content = large_file(self.folder / f"content-{origin}" / name, size)
        torrent = self.folder / f"{name}.torrent"
        make_torrent(content, torrent, "--announce", self.announce, "--piece-size", "512KiB")
        self.tracker.fetch("/api/v1/torrents", "POST", torrent.read_bytes(), bearer(TOKEN))
        for number in (origin, *followers):
            run([program("shoal"), "add", torrent, "--label", label], self.hosts[number]).check_returncode()

    def draw(self, dashboard, *options):
        page = self.folder / f"{dashboard}.html"
        done = run([ROOT / "packaging" / "grafana" / "draw.py", ROOT / f"packaging/helm/shoal/files/grafana/shoal-{dashboard}.json", "--last", "5m",
                    *options], self.head)
        done.check_returncode()
        page.write_text(done.stdout)
        return page

    def stop(self):
        for each in reversed(self.running):
            each.stop()


def main(target):
    with tempfile.TemporaryDirectory(prefix="shoal-dashboards-") as folder, Network(10) as network, Chromium() as browser:
        folder = pathlib.Path(folder)
        for host in network.hosts:
            link = LINK["hall-1" if host.number < 7 else "hall-2"]
            network.shape(host, link, link)
        small = folder / "content-5"
        small.mkdir()
        run(["mount", "-t", "tmpfs", "-o", "size=60m", "tmpfs", small]).check_returncode()
        fleet = Fleet(folder, network.hosts)
        try:
            fleet.start_all()
            began = time.monotonic()
            time.sleep(20)
            fleet.publish(0, "model.safetensors", 400 * MIB, "nightly", range(1, 9))
            time.sleep(60)
            fleet.publish(2, "camera-07.tar", 500 * MIB, "video", (1, 3, 4, 7))
            time.sleep(60)
            fleet.running[-3].stop()  # the last but one host
            time.sleep(max(0, began + 295 - time.monotonic()))
            for dashboard, options in (("fleet", ()), ("host", ("--set", "instance=node4")), ("tracker", ())):
                page = fleet.draw(dashboard, *options)
                browser.open(page.as_uri(), 1500, 900, "light")
                browser.wait_for("document.querySelector('main section:last-child') !== null")
                browser.screenshot(os.path.join(target, f"dashboard-{dashboard}.png"))
        finally:
            fleet.stop()
            run(["umount", "--lazy", small])


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    main(sys.argv[1])
