import time

from shoal_testing.content import torrents_of_holes
from shoal_testing.programs import Tracker

from .daemon import LoadedDaemon


class Torrents:
    """A daemon that seeds many torrents, of which another one downloads a tenth at a time, again and again. A request is the list of all
    torrents, as `shoal list` asks for it."""

    UNIT, SIZE, PAUSE = "torrents", 2000, 0.5
    PIECES = 64
    RATE = 25  # kB/s for each download

    def __init__(self, folder, size):
        self._folder = folder
        self._size = size

    def __enter__(self):
        self._tracker = Tracker(log=self._folder / "tracker.log")
        downloads, self._torrents = torrents_of_holes(self._folder, self._size, self.PIECES, self._tracker.announce_url)
        copies = self._folder / "copies"
        copies.mkdir()
        self._daemon = LoadedDaemon(self._folder, downloads, "seeding")
        self._other = LoadedDaemon(self._folder, copies, "downloading")
        self._daemon.add(self._torrents)
        self._daemon.wait_until_seeding(self._size, 600)
        self._next = 0
        self._downloads = 0
        self._add(max(1, self._size // 10))
        self.pid = self._daemon.process.pid
        return self

    def __exit__(self, *_):
        for one in (self._other, self._daemon, self._tracker):
            one.stop()

    def _add(self, count):
        self._other.add([self._torrents[(self._next + n) % self._size] for n in range(count)])
        self._next += count
        self._other.rpc("torrent-set", {"downloadLimit": self.RATE, "downloadLimited": True})  # of all of them

    def requests(self):
        there = self._other.rpc("torrent-get", {"fields": ["id", "status", "leftUntilDone", "error", "errorString"]})["torrents"]
        failed = [torrent["errorString"] for torrent in there if torrent["error"] == 3]
        if failed:
            raise AssertionError(f"a download failed: {failed[0]}")
        complete = [torrent["id"] for torrent in there if torrent["status"] == 6 and torrent["leftUntilDone"] == 0]
        if complete:
            self._other.rpc("torrent-remove", {"ids": complete, "delete-local-data": True})
            self._downloads += len(complete)
            self._add(len(complete))
        begin = time.monotonic()
        rows = self._daemon.rpc("torrent-get", {"fields": ["id", "name", "status", "percentDone", "rateUpload", "peersConnected"]})
        took = time.monotonic() - begin
        if len(rows["torrents"]) != self._size:
            raise AssertionError(f"{len(rows['torrents'])} of {self._size} torrents are left")
        return [took]

    @property
    def done(self):
        return f"{self._downloads:,} downloads"
