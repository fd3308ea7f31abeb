import time

from shoal_testing import programs

from .announcers import INTERVAL, Announcers, Connection, request


class Tracker:
    """shoal-tracker with peers that come and go, and 500 connections that are slow or silent. A request is an announce on a connection of
    its own."""

    UNIT, SIZE, PAUSE = "peers", 100_000, 0.05
    STRANGERS = 500

    def __init__(self, folder, size):
        self._folder = folder
        self._size = size

    def __enter__(self):
        self._tracker = programs.Tracker("--interval", f"{INTERVAL}s", db=self._folder / "swarms.db", log=self._folder / "tracker.log")
        self._announcers = Announcers(self._tracker.port, self._size, self.STRANGERS)
        self.pid = self._tracker.process.pid
        return self

    def __exit__(self, *_):
        self._announcers.stop()
        self._tracker.stop()

    def requests(self):
        if not self._announcers.alive:
            raise AssertionError("the fleet has failed; the tracker's log ends with: " + self._tracker.output()[-1000:])
        begin = time.monotonic()
        connection = Connection(self._tracker.port)
        connection.send(request(0, 10**11, 1, ""))
        connection.read()
        connection.close()
        return [time.monotonic() - begin]

    @property
    def done(self):
        return f"{self._announcers.announces:,} announces, {self._peers():,} peers at the end"

    def _peers(self):
        return sum(self._tracker.metric(f'shoal_tracker_peers{{state="{state}"}}') for state in ("seed", "leecher"))
