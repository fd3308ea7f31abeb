"""A channel with hosts that nobody has, for tests of the page."""

import json
import pathlib
import subprocess

from shoal_testing.tools import program


class ChannelFleet:
    """`camera/latest` at a tracker, release 42 of it (or so) everywhere, and the next one on its way in waves."""

    def __init__(self, tracker, folder, token):
        self.tracker, self.folder = tracker, pathlib.Path(folder)
        secret = self.folder / "token"
        secret.write_text(token)
        secret.chmod(0o600)
        for name in ("root", "camera", "operator"):
            self.shoal("key", "new", name)
        self.shoal("channel", "create", "camera/latest", "--root", "root.key", "--publisher", "camera.pub", "--head", "operator.pub",
                   "--tracker", f"{tracker.url}/announce")
        self.shoal("channel", "register", "camera/latest", "--admin-token-file", "token")

    def shoal(self, *words, codes=(0,)):
        done = subprocess.run([program("shoal"), *words], cwd=self.folder, capture_output=True, text=True, timeout=60, check=False)
        assert done.returncode in codes, done.stderr
        return done.stdout

    def publish(self, size, *words, keys=("camera", "operator")):
        """With `camera` alone it waits for a rollout."""
        with open(self.folder / "today", "wb") as file:
            file.truncate(size)
        signers = [word for key in keys for word in ("--key", f"{key}.key")]
        self.shoal("publish", "camera/latest", "today", *signers, "--seed-for", "0s", "--no-dht", "--no-lsd", "--listen",
                   "127.0.0.1:0", *words)

    def report(self, number, state, newest, sequence, current, why="", labels=(), **figures):
        body = {"host": f"{number:016x}", "name": f"node{number:03}", "labels": list(labels), "state": state, "why": why, "current": current,
                "newest": newest, "sequence": sequence, "interval": 300, **figures}
        assert self.tracker.request("/api/v1/channels/camera/latest?host", "PUT", json.dumps(body), {"Content-Type": "application/json"}).status == 200

    def machine(self, number, zone, **fields):
        body = {"host": f"{number:016x}", "name": f"node{number:03}", "zone": zone, "version": "0.7.0", **fields}
        assert self.tracker.request("/api/v1/hosts", "POST", json.dumps(body)).status == 200

    def add_channels(self, names):
        for name in names:
            self.shoal("channel", "create", name, "--root", "root.key", "--publisher", "camera.pub", "--tracker", f"{self.tracker.url}/announce")
            self.shoal("channel", "register", name, "--admin-token-file", "token")

    def download(self, hosts=1000, with_faults=False):
        """A release is on its way to four zones. The faults are a host that has failed and one that is slow."""
        self.publish(500 << 20, "--note", "new lens")
        for number in range(hosts):
            zone = 4 * number // hosts
            self.machine(number, f"hall-{zone + 1}")
            percent = 88 - 12 * zone + number * number % 23
            if percent >= 100:
                self.report(number, "healthy", 1, 1, 1)
            else:
                self.report(number, "fetching", 1, 1, 0, percent=percent, bytes_per_second=112_000_000)
        if with_faults:
            self.report(317, "failed", 1, 1, 0, "/srv/shoal: Read-only file system")
            self.report(642, "fetching", 1, 1, 0, percent=7, bytes_per_second=11_000_000)

    def roll_out(self, hosts=300):
        """Release 2 has reached its first wave, where two hosts could not use it. Every fifth of the others is
        downloading, and one is about to fall silent."""
        self.publish(4 << 20, "--note", "the morning")
        self.publish(5 << 20, "--note", "new lens", "--staged")
        for number in range(hosts):
            labels = ["canary"] if number < 20 else []
            self.report(number, "fetched", 2, 2, 1, labels=labels)
        self.shoal("rollout", "camera/latest", "2", "--key", "operator.key", "--waves", "label=canary,100%", "--deadline", "1s", codes=(8,))
        for number in range(hosts):
            if number < 18:
                self.report(number, "healthy", 2, 3, 2, labels=["canary"])
            elif number < 20:
                self.report(number, "failed", 2, 3, 1, "--check: try-model exited with code 1: too dark", ["canary"])
            elif number % 5 == 0:
                self.report(number, "fetching", 2, 3, 1, percent=100 - 99 * number / hosts, bytes_per_second=112_000_000)
        self.report(21, "fetched", 2, 3, 1, interval=1)
