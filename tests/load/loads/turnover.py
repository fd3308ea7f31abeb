import collections
import hashlib
import time

from shoal_testing.programs import Tracker

from .daemon import LoadedDaemon

PIECE = 16384
A_DAY = 24 * 3600 // 5  # adds, and as many removes, of a busy daemon: one of each every 5 s


class Turnover:
    """A daemon to which a torrent is added while its oldest one is removed with its content, without a pause. Of every other one the content
    is there. A request is an add or a remove."""

    UNIT, SIZE, PAUSE = "torrents at a time", 40, 0

    def __init__(self, folder, size):
        self._folder = folder
        self._size = size

    def __enter__(self):
        self._tracker = Tracker(log=self._folder / "tracker.log")
        self._announce = self._tracker.announce_url.encode()
        self._downloads = self._folder / "downloads"
        self._downloads.mkdir()
        self._daemon = LoadedDaemon(self._folder, self._downloads)
        self.pid = self._daemon.process.pid
        self._there = collections.deque()
        self._added = 0
        return self

    def __exit__(self, *_):
        self._daemon.stop()
        self._tracker.stop()

    def _make_torrent(self, number):
        name = f"content-{number}".encode()
        if number % 2:
            with open(self._downloads / name.decode(), "wb") as file:
                file.truncate(PIECE)
        path = self._folder / "one.torrent"
        path.write_bytes(b"d8:announce%d:%s4:infod6:lengthi%de4:name%d:%s12:piece lengthi%de6:pieces20:%see" % (
            len(self._announce), self._announce, PIECE, len(name), name, PIECE, hashlib.sha1(bytes(PIECE)).digest()))
        return path

    def _timed(self, method, arguments):
        begin = time.monotonic()
        answer = self._daemon.rpc(method, arguments)
        return answer, time.monotonic() - begin

    def requests(self):
        answer, took = self._timed("torrent-add", {"filename": str(self._make_torrent(self._added))})
        self._there.append(answer["torrent-added"]["id"])
        self._added += 1
        if len(self._there) <= self._size:
            return [took]
        _, removed = self._timed("torrent-remove", {"ids": self._there.popleft(), "delete-local-data": True})
        return [took, removed]

    @property
    def done(self):
        removed = self._added - len(self._there)
        days = 100 * removed // A_DAY / 100  # rounded down: nearly a day is not a day
        return f"{self._added:,} torrents added, {removed:,} removed: {days:.2f} days' worth at {A_DAY:,} a day"
