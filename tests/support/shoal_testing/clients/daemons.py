"""shoal's daemon on loopback or on a test host, driven by its RPC."""

import contextlib
import http.client
import json
import pathlib
import time

from .. import namespaces
from ..processes import PATIENCE, Background
from ..tools import program


class ShoalDaemon:
    """In a folder of its own, `folder`/`name`; `downloads` holds the content already, or will. `host`: the test host that it runs on, with
    peers at that one's address."""

    def __init__(self, folder, downloads, name="shoal", host=None):
        self.name = name
        self._session_id = ""
        self.folder = pathlib.Path(folder) / self.name
        self.folder.mkdir()
        self.downloads = downloads
        self.host = host
        self.address = host.address if host else "127.0.0.1"
        self.port = None
        self.process = None
        self._runs = 0
        self._connection = None

    def __enter__(self):
        self.start()
        return self

    def __exit__(self, *_):
        self.stop()

    @property
    def pid(self):
        return self.process.process.pid

    def start(self):
        """Ready to answer on return."""
        self._runs += 1
        self.process = Background(self._command(), self.folder / f"run-{self._runs}.log", self.host)
        self.port = self._find_port()
        self._connection = http.client.HTTPConnection("127.0.0.1", self.port, timeout=PATIENCE)
        self._connection.auto_open = 0  # it would not know the test host
        deadline = time.monotonic() + PATIENCE
        while True:
            try:
                self._connect()
                return
            except OSError:
                self._connection.close()
                if self.process.process.poll() is not None or time.monotonic() > deadline:
                    raise AssertionError(f"{self.name} does not start:\n{self.process.output()}") from None
                time.sleep(0.02)

    def stop(self):
        if self._connection:
            self._connection.close()
        if self.process:
            self.process.stop(timeout=PATIENCE)

    def wait_until_seeding(self, count, timeout, look=0.1):
        """`look`: seconds between two questions."""
        deadline = time.monotonic() + timeout
        while (there := self.seeding()) < count:
            if self.process.process.poll() is not None or time.monotonic() > deadline:
                raise AssertionError(f"{self.name}: only {there} of {count} seed:\n{self.process.output()[-2000:]}")
            time.sleep(look)

    def request(self, method, path, body=None, headers=None):
        """The status, the headers and the body of one answer over the connection that is kept, and made again where it was idle for too
        long."""
        for last in (False, True):
            try:
                if self._connection.sock is None:
                    with namespaces.inside(self.host.namespace) if self.host else contextlib.nullcontext():
                        self._connection.connect()
                self._connection.request(method, path, body, headers or {})
                answer = self._connection.getresponse()
                return answer.status, answer.headers, answer.read()
            except (ConnectionResetError, BrokenPipeError):  # http.client.RemoteDisconnected is one too
                self._connection.close()
                if last:
                    raise

    def _connect(self):
        self.call("session-get", {})

    def call(self, method, arguments):
        body = json.dumps({"method": method, "arguments": arguments})
        for _ in range(2):
            status, headers, text = self.request("POST", "/transmission/rpc", body, {"X-Transmission-Session-Id": self._session_id})
            if status != 409:
                break
            self._session_id = headers["X-Transmission-Session-Id"]
        answer = json.loads(text)
        if answer["result"] != "success":
            raise AssertionError(f"{self.name}: {method}: {answer['result']}")
        return answer["arguments"]

    def seeding(self):
        found = self.call("torrent-get", {"fields": ["status", "leftUntilDone", "errorString"]})["torrents"]
        return sum(1 for torrent in found if torrent["status"] == 6 and torrent["leftUntilDone"] == 0)

    def add(self, torrents, target=None):
        """Files of manifests, their content in `target` or where this daemon's downloads are."""
        each = 1000
        for first in range(0, len(torrents), each):
            answer = self.call("torrents-add", {"torrents": [{"filename": str(torrent), "download-dir": str(target or self.downloads)}
                                                             for torrent in torrents[first:first + each]]})
            refused = [torrent["error"] for torrent in answer["torrents"] if "error" in torrent]
            if refused:
                raise AssertionError(f"{self.name}: {refused[0]}")

    def _command(self):
        return [program("shoal"), "daemon", "--state-dir", self.folder / "state", "--download-dir", self.downloads, "--listen",
                f"{self.address}:0", "--no-dht", "--no-lsd", "--rpc-listen", "127.0.0.1:0"]

    def _find_port(self):
        return int(self.process.wait_for(r"control port address=127\.0\.0\.1:(\d+)", PATIENCE).group(1))
