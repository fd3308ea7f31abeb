import time

from shoal_testing.programs import Daemon
from shoal_testing.web import Response


class LoadedDaemon(Daemon):
    """A daemon in `folder`/`name` whose requests share one connection, so that the measured times include no connection setup."""

    def __init__(self, folder, downloads, name="shoal"):
        self._connection = None
        super().__init__(folder / name / "state", downloads, log=folder / f"{name}.log")
        self._connection = self.connect()

    def stop(self, *how):
        if self._connection:
            self._connection.close()
        return super().stop(*how)

    def request(self, path, method="GET", body=None, headers=None):
        """Connects again if the daemon has closed the idle connection."""
        for last in (False, True):
            try:
                self._connection.request(method, path, body, headers or {})
                answer = self._connection.getresponse()
                return Response(answer.status, answer.headers, answer.read())
            except (ConnectionResetError, BrokenPipeError):  # http.client.RemoteDisconnected is one too
                self._connection.close()
                if last:
                    raise

    def add(self, torrents):
        each = 1000
        for first in range(0, len(torrents), each):
            answer = self.rpc("torrents-add", torrents=[{"filename": str(torrent)} for torrent in torrents[first:first + each]])
            refused = [torrent["error"] for torrent in answer["torrents"] if "error" in torrent]
            if refused:
                raise AssertionError(f"{self.log.stem}: {refused[0]}")

    def seeding(self):
        found = self.rpc("torrent-get", fields=["status", "leftUntilDone"])["torrents"]
        return sum(1 for torrent in found if torrent["status"] == 6 and torrent["leftUntilDone"] == 0)

    def wait_until_seeding(self, count, timeout):
        deadline = time.monotonic() + timeout
        while (there := self.seeding()) < count:
            if time.monotonic() > deadline:
                raise AssertionError(f"{self.log.stem}: only {there} of {count} seed:\n{self.output()[-2000:]}")
            time.sleep(0.1)
