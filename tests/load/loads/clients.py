import shutil
import time

from shoal_testing.clients import make_torrent
from shoal_testing.content import large_file
from shoal_testing.processes import Background
from shoal_testing.programs import Tracker
from shoal_testing.tools import program


class Clients:
    """`shoal seed`, and `shoal get` many times side by side: who is done goes, and another one comes. A request is a whole download."""

    UNIT, SIZE, PAUSE = "clients", 200, 0.1
    CONTENT = 8 << 20
    RATE = "200kB/s"  # of each, so that they are there for a while

    def __init__(self, folder, size, content=CONTENT):
        self._folder = folder
        self._content = content
        self._size = size

    def __enter__(self):
        self._tracker = Tracker("--interval", "5s", log=self._folder / "tracker.log")
        content = large_file(self._folder / "model.bin", self._content)
        self._torrent = self._folder / "model.torrent"
        make_torrent(content, self._torrent, "--announce", self._tracker.announce_url, "--piece-size", "256KiB")
        self._origin = Background([program("shoal"), "seed", self._torrent, content, *self._network(0)], self._folder / "origin.log")
        self._origin.wait_for("listening on")
        self.pid = self._origin.process.pid
        self._downloads = 0
        self._running = [self._start(number) for number in range(self._size)]
        return self

    def __exit__(self, *_):
        for process, _ in self._running:
            process.process.kill()
        for process, _ in self._running:
            process.process.wait()
        self._origin.stop()
        self._tracker.stop()

    @staticmethod
    def _network(number):
        """Each has an address of its own, as hosts have."""
        return ["--listen", f"127.9.{number // 250}.{1 + number % 250}:0", "--no-dht", "--no-lsd"]

    def _target(self, number):
        return self._folder / f"target-{number}"

    def _start(self, number):
        return Background([program("shoal"), "get", self._torrent, "-o", self._target(number), "--seed-for", "0", "--limit-down", self.RATE,
                           "--timeout", "10m", "--json", *self._network(number + 1)], self._folder / f"get-{number}.log"), time.monotonic()

    def requests(self):
        took = []
        for number, (process, begin) in enumerate(self._running):
            code = process.process.poll()
            if code is None:
                continue
            if code != 0:
                raise AssertionError(f"a download ended with {code}: {process.output()[-1000:]}")
            took.append(time.monotonic() - begin)
            shutil.rmtree(self._target(number))
            self._running[number] = self._start(number)
        self._downloads += len(took)
        return took

    @property
    def done(self):
        return f"{self._downloads:,} downloads"
