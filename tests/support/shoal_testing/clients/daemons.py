"""Daemons on loopback or on test hosts, each driven by its own protocol: start, add, count what seeds, check again, stop."""

import base64
import contextlib
import http.client
import json
import pathlib
import time
import urllib.parse

from .. import namespaces
from ..processes import PATIENCE, Background, free_port
from ..tools import program, tool
from . import aria2, qbittorrent, transmission


class Daemon:
    """In a folder of its own, `folder`/`name`; `downloads` holds the content already, or will. `host`: the test host that it runs on, with
    peers at that one's address."""

    name = None
    has_content = True  # of what is added: it is there already, and right

    def __init__(self, folder, downloads, name=None, host=None):
        self.name = name or self.name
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

    def _find_port(self):
        """Where it takes orders, which `_command` told it."""
        return self.port

    def stop(self):
        if self._connection:
            self._connection.close()
        if self.process:
            self.process.stop(timeout=PATIENCE)

    def add(self, torrents, target=None):
        """Files of manifests, their content in `target` or where this daemon's downloads are."""
        raise NotImplementedError

    def seeding(self):
        """How many torrents are complete, checked and started."""
        raise NotImplementedError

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


class _TransmissionRpc(Daemon):
    """Our daemon and Transmission's take the same requests."""

    _session_id = ""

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

    def add(self, torrents, target=None):
        for torrent in torrents:
            self.call("torrent-add", {"filename": str(torrent), "download-dir": str(target or self.downloads)})

    def seeding(self):
        found = self.call("torrent-get", {"fields": ["status", "leftUntilDone", "errorString"]})["torrents"]
        return sum(1 for torrent in found if torrent["status"] == 6 and torrent["leftUntilDone"] == 0)


class ShoalDaemon(_TransmissionRpc):
    name = "shoal"

    def add(self, torrents, target=None):
        """Many in one call, which only this daemon takes."""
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


class TransmissionDaemon(_TransmissionRpc):
    name = "transmission"

    def _command(self):
        if self._runs == 1:
            self.port = free_port()
            transmission.configure(
                self.folder, pex_enabled=False, utp_enabled=False, rpc_authentication_required=False, rpc_bind_address="127.0.0.1",
                rpc_port=self.port, bind_address_ipv4=self.address, bind_address_ipv6="::1", peer_port=free_port())
        return [tool("transmission-daemon"), "--foreground", "--config-dir", self.folder, "--log-error"]


class QBittorrentDaemon(Daemon):
    name = "qbittorrent"

    def _command(self):
        self.port = self.port or free_port()
        return qbittorrent.command(
            self.folder / "profile",
            BitTorrent=["Session\\PeXEnabled=false", f"Session\\Port={free_port()}", "Session\\QueueingSystemEnabled=false",
                        "Session\\MaxActiveCheckingTorrents=100",
                        f"Session\\InterfaceAddress={self.address}"],
            Preferences=["WebUI\\Address=127.0.0.1", f"WebUI\\Port={self.port}", "WebUI\\LocalHostAuth=false", "WebUI\\UseUPnP=false"])

    def _connect(self):
        self._ask("GET", "/api/v2/app/version")

    def _ask(self, *request):
        status, _, body = self.request(*request)
        if status != 200:
            raise AssertionError(f"{self.name}: {request[1]}: {status} {body.decode(errors='replace')}")
        return body

    def add(self, torrents, target=None, at_once=100):
        mark = "torrent-files-end-here"
        for first in range(0, len(torrents), at_once):
            # It would check one torrent a second or so, so it is told where the content is right.
            parts = [f'--{mark}\r\nContent-Disposition: form-data; name="{name}"\r\n\r\n{value}\r\n'.encode()
                     for name, value in [("savepath", target or self.downloads), ("skip_checking", str(self.has_content).lower())]]
            for torrent in torrents[first:first + at_once]:
                parts.append(f'--{mark}\r\nContent-Disposition: form-data; name="torrents"; filename="{torrent.name}"\r\n'
                             f"Content-Type: application/x-bittorrent\r\n\r\n".encode() + torrent.read_bytes() + b"\r\n")
            said = self._ask("POST", "/api/v2/torrents/add", b"".join([*parts, f"--{mark}--\r\n".encode()]),
                             {"Content-Type": f"multipart/form-data; boundary={mark}"})
            if said != b"Ok.":
                raise AssertionError(f"{self.name}: adding: {said.decode(errors='replace')}")

    def seeding(self):
        found = json.loads(self._ask("GET", "/api/v2/torrents/info?" + urllib.parse.urlencode({"filter": "completed"})))
        return sum(1 for torrent in found if torrent["state"] in ("stalledUP", "uploading", "forcedUP"))


class Aria2Daemon(Daemon):
    """Ends a torrent that nobody wants any more, but counts it."""

    name = "aria2"

    def _command(self):
        self.port = self.port or free_port()
        return aria2.command("--enable-rpc", self.downloads, f"--rpc-listen-port={self.port}", "--seed-ratio=0.0", "--quiet=true",
                             "--rpc-max-request-size=1000M", "--max-concurrent-downloads=100000", "--bt-detach-seed-only=true",
                             f"--listen-port={free_port()}", f"--interface={self.address}", "--check-integrity=true",
                             "--bt-max-open-files=1000", "--max-download-result=100000")

    def _connect(self):
        self._call("aria2.getVersion")

    def _call(self, method, *arguments):
        _, _, text = self.request("POST", "/jsonrpc", json.dumps({"jsonrpc": "2.0", "id": 1, "method": method, "params": arguments}),
                                  {"Content-Type": "application/json"})
        answer = json.loads(text)
        if "error" in answer:
            raise AssertionError(f"{self.name}: {method}: {answer['error']}")
        return answer["result"]

    def add(self, torrents, target=None):
        for torrent in torrents:
            self._call("aria2.addTorrent", base64.b64encode(torrent.read_bytes()).decode(), [], {"dir": str(target or self.downloads)})

    def seeding(self):
        found = self._call("aria2.tellActive", ["seeder"])
        return sum(1 for torrent in found if torrent.get("seeder") == "true")


DAEMONS = {daemon.name: daemon for daemon in (ShoalDaemon, TransmissionDaemon, QBittorrentDaemon)}
DOWNLOADERS = {**DAEMONS, Aria2Daemon.name: Aria2Daemon}
