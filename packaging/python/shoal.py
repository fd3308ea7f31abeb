"""Controls shoal daemons and trackers, pushes files, and publishes releases. It is a single file that needs only Python 3.9: install it with
pip, or copy it.

    import shoal

    path = shoal.wait("llm/prod", timeout=3600)

    daemon = shoal.Daemon("node1", token="...")
    torrent = daemon.add("model.torrent", labels=["nightly"])
    print(torrent.name, "is at", shoal.wait(torrent.hash, daemon=daemon))

    with shoal.publish("camera/latest", "/data/today") as release:
        print("published release", release.number)

Every failure raises a ShoalError. No connection stays open between calls. Use a Daemon or Tracker from one thread at a time.
"""

from __future__ import annotations

import base64
import collections
import dataclasses
import contextlib
import hashlib
import http.client
import ipaddress
import json
import logging
import os
import pathlib
import re
import socket
import stat
import struct
import subprocess
import sys
import tempfile
import threading
import time
import urllib.parse
import urllib.request
from dataclasses import dataclass
from typing import IO, Any, Callable, Iterable, Mapping, Optional, Union

__all__ = ["Assignment", "Daemon", "FileChange", "Following", "NotFound", "PushFailed", "Refused", "Release", "ReleaseRejected", "Rollback", "Rollout",
           "RolloutHost", "RolloutRecord", "RolloutWave",
           "ShoalError", "TimedOut", "Torrent", "TorrentFailed", "Tracker", "Unreachable", "assign", "channel_status", "diff", "follow", "publish", "push",
           "rollback", "rollout", "wait"]

_SESSION = "X-Transmission-Session-Id"
_FIELDS = ("id", "hashString", "name", "downloadDir", "status", "error", "errorString", "percentDone", "leftUntilDone", "sizeWhenDone",
           "metadataPercentComplete", "rateDownload", "rateUpload", "peersConnected", "labels", "isStalled", "addedDate", "doneDate")
_STATES = {0: "stopped", 1: "checking", 2: "checking", 3: "queued", 4: "downloading", 5: "queued", 6: "seeding"}
_LOCAL_ERROR = 3  # 1 and 2 are a tracker's, with which a torrent goes on
_HOSTS_FAILED, _DEADLINE, _INTERRUPTED = 7, 8, 130  # exit codes of shoal


class ShoalError(Exception):
    """The base class of this module's exceptions."""


class Unreachable(ShoalError):
    """The connection failed or timed out."""


class Refused(ShoalError):
    """The server rejected the request. `status` is the HTTP status, which is 200 for an RPC error."""

    def __init__(self, text: str, status: int = 200) -> None:
        super().__init__(text)
        self.status = status


class NotFound(ShoalError):
    """There is no such torrent."""


class TorrentFailed(ShoalError):
    """The torrent stopped because of an error on the daemon's host."""

    def __init__(self, torrent: Torrent) -> None:
        super().__init__(f"{torrent.name}: {torrent.error}")
        self.torrent = torrent


class ReleaseRejected(ShoalError):
    """A host rejected the channel's release, for example because its check failed."""

    record: Optional[RolloutRecord] = None  #: of the publish, rollout or rollback that it stopped


class PushFailed(ShoalError):
    """`failed` has the reason of each host that did not get the content."""

    def __init__(self, message: str, failed: dict[str, str]) -> None:
        super().__init__(message)
        self.failed = failed


class TimedOut(ShoalError):
    """The content was not ready in time. After Daemon.wait, `torrent` is the torrent's last status; otherwise it is None."""

    record: Optional[RolloutRecord] = None  #: of a publish, rollout or rollback

    def __init__(self, torrent: Optional[Torrent], text: str = "") -> None:
        super().__init__(text if torrent is None else f"{torrent.name}: timed out with {100 * torrent.progress:.0f}% downloaded")
        self.torrent = torrent


@dataclass(frozen=True)
class Torrent:
    """A snapshot of one torrent. Sizes are in bytes, rates in bytes per second, and times in seconds since 1970."""

    id: int
    hash: str
    name: str
    folder: str  #: the download directory on the daemon's host
    state: str  #: stopped, queued, checking, downloading or seeding
    progress: float  #: of what is wanted, 0 to 1
    left: int
    size: int
    rate_down: int
    rate_up: int
    peers: int
    labels: tuple[str, ...]
    stalled: bool  #: without progress for five minutes
    error: str  #: empty: none
    failed: bool  #: stopped because of `error`; false where only a tracker complains
    complete: bool
    added: int
    done: int  #: 0: not yet

    @staticmethod
    def _of(found: Mapping[str, Any]) -> Torrent:
        known = found["metadataPercentComplete"] == 1
        return Torrent(
            id=int(found["id"]), hash=str(found["hashString"]), name=str(found["name"]), folder=str(found["downloadDir"]),
            state=_STATES.get(found["status"], "stopped"), progress=float(found["percentDone"]) if known else 0.0,
            left=int(found["leftUntilDone"]), size=int(found["sizeWhenDone"]), rate_down=int(found["rateDownload"]),
            rate_up=int(found["rateUpload"]), peers=int(found["peersConnected"]), labels=tuple(map(str, found["labels"])),
            stalled=bool(found["isStalled"]), error=str(found["errorString"]), failed=found["error"] == _LOCAL_ERROR,
            complete=known and found["leftUntilDone"] == 0 and found["doneDate"] != 0, added=int(found["addedDate"]),
            done=int(found["doneDate"]))


class _UnixConnection(http.client.HTTPConnection):
    def __init__(self, path: str, timeout: float) -> None:
        super().__init__("localhost", timeout=timeout)
        self._path = path

    def connect(self) -> None:
        self.sock = socket.socket(socket.AF_UNIX, socket.SOCK_STREAM)
        self.sock.settimeout(self.timeout)
        self.sock.connect(self._path)


def _unix_user(connection: socket.socket) -> int:
    return int(struct.unpack("iII", connection.getsockopt(socket.SOL_SOCKET, socket.SO_PEERCRED, 12))[1])


def _tcp_user(connection: socket.socket) -> Optional[int]:
    """Returns the user at the other end of a loopback connection, or that of the listener if it has not been accepted yet."""
    def endpoint(text: str) -> tuple[str, int]:
        digits, port = text.split(":")
        address = ipaddress.ip_address(b"".join(struct.pack("I", int(digits[i:i + 8], 16)) for i in range(0, len(digits), 8)))
        return str(getattr(address, "ipv4_mapped", None) or address), int(port, 16)

    client, server = ((host.removeprefix("::ffff:"), port) for host, port, *_ in (connection.getsockname(), connection.getpeername()))
    listeners = set()
    for name in ("tcp", "tcp6"):
        with contextlib.suppress(FileNotFoundError), open(f"/proc/thread-self/net/{name}", encoding="ascii") as table:
            for row in map(str.split, table):
                if not row[1].endswith(f":{server[1]:04X}") or row[9] == "0":  # without an inode, the user is reported as root
                    continue
                if (endpoint(row[1]), endpoint(row[2])) == (server, client):
                    return int(row[7])
                if row[3] == "0A" and endpoint(row[1])[0] in (server[0], "0.0.0.0", "::"):
                    listeners.add(int(row[7]))
    return listeners.pop() if len(listeners) == 1 else None


def _daemon_sockets(kinds: tuple[str, ...]) -> list[tuple[int, str]]:
    """Returns the user and the address of each daemon on this host. Anyone can bind such a name, so the kernel is asked for the user."""
    found = []
    rows = [line.split() for line in pathlib.Path("/proc/thread-self/net/unix").read_text("ascii", "replace").split("\n")]
    for name in (row[7] for kind in kinds for row in rows if len(row) == 8 and row[3] == "00010000" and row[7].startswith(f"@shoal/{kind}/")):
        with socket.socket(socket.AF_UNIX, socket.SOCK_STREAM) as probe, contextlib.suppress(OSError):
            probe.setblocking(False)
            probe.connect("\0" + name[1:])
            found.append((_unix_user(probe), "\0" + name[1:]))
    return found


def _is_trusted(user: int) -> bool:
    """This process's user, root, a system account, or the user of the packaged service."""
    import pwd  # only Unix has it

    with contextlib.suppress(KeyError):
        if user < 1000 and pwd.getpwuid(user).pw_shell.endswith(("/nologin", "/false")):
            return True
    return user in (os.geteuid(), 0) or (os.path.exists("/run/shoal") and os.stat("/run/shoal").st_uid == user)


def _is_users_place(path: str, user: int) -> bool:
    """Whether the way to the socket leads through a directory that root or this process's user has given to `user`."""
    whole = pathlib.Path(path).absolute()
    for step in [*reversed(whole.parents), whole]:
        if (owner := step.lstat().st_uid) not in (os.geteuid(), 0):
            return owner == user and not step.parent.stat().st_mode & stat.S_IWOTH
    return False


class _Server:
    """One HTTP server: an address, and what proves who asks."""

    def __init__(self, address: str, port: int, headers: dict[str, str], timeout: float) -> None:
        self.address = address
        self.headers = headers
        self._timeout = timeout
        if address.startswith("unix:"):
            self._connect: Callable[[], http.client.HTTPConnection] = self._unix
            return
        url = urllib.parse.urlsplit(address if "://" in address else f"http://{address}")
        if url.scheme not in ("http", "https") or not url.hostname:
            raise ShoalError(f"{address}: not a valid address: use HOST, HOST:PORT, unix:PATH or an http(s) URL")
        self._host = url.hostname
        self._port = url.port or (port if "://" not in address else None)
        self._tls = url.scheme == "https"
        self._connect = self._tcp

    def _unix(self) -> http.client.HTTPConnection:
        return _UnixConnection(self.address[len("unix:"):], self._timeout)

    def _tcp(self) -> http.client.HTTPConnection:
        if self._tls:
            return http.client.HTTPSConnection(self._host, self._port, timeout=self._timeout)
        return http.client.HTTPConnection(self._host, self._port, timeout=self._timeout)

    def _open(self, cleanup: contextlib.ExitStack) -> http.client.HTTPConnection:
        connection = self._connect()
        cleanup.callback(connection.close)
        return connection

    def send(self, method: str, path: str, body: Optional[bytes] = None,
             headers: Optional[Mapping[str, str]] = None) -> tuple[int, http.client.HTTPMessage, bytes]:
        cleanup = contextlib.ExitStack()
        try:
            connection = self._open(cleanup)
            connection.request(method, path, body, {**self.headers, **(headers or {})})
            answer = connection.getresponse()
            return answer.status, answer.headers, answer.read()
        except (OSError, http.client.HTTPException) as failure:
            raise Unreachable(f"{self.address}: {failure or type(failure).__name__}: check that the server is running") from failure
        finally:
            cleanup.close()


class _DaemonServer(_Server):
    """Finds a daemon on this host, and checks whose it is, by the same rules as the commands."""

    def __init__(self, address: str, headers: dict[str, str], timeout: float) -> None:
        super().__init__("127.0.0.1" if address == "local" else address, 9091, headers, timeout)
        self.address = address
        self._user: Optional[int] = None  # whose socket was found or named
        if address.startswith("unix:@"):
            import pwd  # only Unix has it

            name = address.removeprefix("unix:@")
            try:
                self._user = int(name) if name.isdecimal() else pwd.getpwnam(name).pw_uid
            except KeyError:
                raise ShoalError(f"{address}: there is no such user") from None

    def _find_socket(self) -> str:
        if self.address != "local" and self._user is None:
            return ""
        found = _daemon_sockets(("default",) if self.address == "local" else ("default", "extra"))
        if self._user is None:
            self._user = min((user for user, _ in found if _is_trusted(user)), key=lambda user: (user != os.geteuid(), user), default=None)
        name = next((name for user, name in found if user == self._user), "")
        if not name and self._user is not None:
            raise Unreachable(f"{self.address}: the daemon is not running")
        return name

    def _open(self, cleanup: contextlib.ExitStack) -> http.client.HTTPConnection:
        if sys.platform != "linux":
            return super()._open(cleanup)
        name = self._find_socket()
        connection = _UnixConnection(name, self._timeout) if name else self._connect()
        cleanup.callback(connection.close)
        connection.connect()
        if connection.sock.family == socket.AF_UNIX:
            user: Optional[int] = _unix_user(connection.sock)
        elif ipaddress.ip_address(connection.sock.getpeername()[0].removeprefix("::ffff:")).is_loopback:
            user = _tcp_user(connection.sock)
        else:
            return connection
        if user is None:
            raise Unreachable(f"{self.address}: cannot find out which user listens there")
        is_path = not name and self.address.startswith("unix:")
        if user == self._user if name else _is_trusted(user) or (is_path and _is_users_place(self.address.removeprefix("unix:"), user)):
            return connection
        why = f"{self.address}: belongs to another user, so nothing was sent: to use that user's daemon, pass the address unix:@{user}"
        raise Unreachable(why) if self.address == "local" else Refused(why, http.HTTPStatus.FORBIDDEN)


class Daemon:
    """A client of one `shoal daemon`.

    address: HOST or HOST:PORT (default port 9091), unix:PATH, unix:@USER, or a URL; "local" is your own daemon, or else the service's
    user, password, token: the daemon's credentials, if it has any; the token takes precedence
    timeout: for each request, in seconds
    """

    def __init__(self, address: str = "local", *, user: str = "", password: str = "", token: str = "", timeout: float = 30) -> None:
        headers = {}
        if token:
            headers["Authorization"] = f"Bearer {token}"
        elif user:
            headers["Authorization"] = "Basic " + base64.b64encode(f"{user}:{password}".encode()).decode()
        self._server = _DaemonServer(address, headers, timeout)
        self._session = ""

    def add(self, source: Union[str, os.PathLike[str]], *, folder: str = "", labels: Iterable[str] = (), paused: bool = False,
            replace: bool = False, keep_old: bool = False, reuse: str = "") -> Torrent:
        """Adds a torrent. One that the daemon already has only gains new trackers, web seeds and metadata.

        source: a local .torrent file, a URL that the daemon fetches, or a magnet link
        folder: the download directory on the daemon's host; by default the daemon's own
        replace: replace existing content of the same name once the download is verified; keep_old: keep that content as NAME.old
        reuse: the path of an older version on the daemon's host, whose unchanged data is reused
        """
        arguments: dict[str, Any] = {"labels": list(labels), "paused": paused}
        text = os.fspath(source)
        if text.startswith("magnet:") or "://" in text:
            arguments["filename"] = text
        else:
            try:
                arguments["metainfo"] = base64.b64encode(pathlib.Path(text).read_bytes()).decode()
            except OSError as failure:
                raise ShoalError(f"{text}: {failure.strerror}") from failure
        for name, value in (("download-dir", folder), ("reuse", reuse), ("replace", replace), ("keep-old", keep_old)):
            if value:
                arguments[name] = value
        added = self.call("torrent-add", arguments)
        entry = added.get("torrent-added") or added["torrent-duplicate"]
        return self.status(str(entry["hashString"]))

    def torrents(self, label: Optional[str] = None) -> list[Torrent]:
        """Returns all torrents, or those with the label."""
        found = self.call("torrent-get", {"fields": _FIELDS})["torrents"]
        return [one for one in map(Torrent._of, found) if label is None or label in one.labels]

    def status(self, torrent: Union[int, str]) -> Torrent:
        """Returns the torrent with this ID or info-hash, or raises NotFound."""
        found = self.call("torrent-get", {"ids": [torrent], "fields": _FIELDS})["torrents"]
        if not found:
            raise NotFound(f"{self._server.address}: there is no torrent {torrent}")
        return Torrent._of(found[0])

    def wait(self, torrent: Union[int, str], *, timeout: Optional[float] = None, every: float = 1,
             progress: Optional[Callable[[Torrent], None]] = None) -> Torrent:
        """Returns the torrent once it is complete. Raises TorrentFailed after an error, and TimedOut after `timeout` seconds.

        every: the longest time between two polls, in seconds
        progress: called with the torrent's status after each poll
        """
        end = None if timeout is None else time.monotonic() + timeout
        began = time.monotonic()
        while True:
            now = self.status(torrent)
            if progress is not None:
                progress(now)
            if now.failed:
                raise TorrentFailed(now)
            if now.complete:
                return now
            if end is not None and time.monotonic() >= end:
                raise TimedOut(now)
            pause = min(every, 0.005 + (time.monotonic() - began) / 4)
            time.sleep(pause if end is None else max(0.0, min(pause, end - time.monotonic())))

    def pause(self, torrent: Union[int, str]) -> None:
        self._do("torrent-stop", torrent)

    def resume(self, torrent: Union[int, str]) -> None:
        """Resumes the torrent, also after an error. This permits it to replace conflicting content."""
        self._do("torrent-start", torrent)

    def verify(self, torrent: Union[int, str]) -> None:
        """Hashes the content again; Torrent.state is `checking` meanwhile."""
        self._do("torrent-verify", torrent)

    def remove(self, torrent: Union[int, str], *, delete_content: bool = False) -> None:
        """Removes the torrent at once. The content is deleted in the background."""
        self._do("torrent-remove", torrent, {"delete-local-data": delete_content})

    def limit(self, torrent: Union[int, str], *, down: Optional[int] = None, up: Optional[int] = None) -> None:
        """Sets rate limits in bytes per second, rounded up to 1,000. 0 removes a limit, and None leaves it unchanged."""
        changes: dict[str, Any] = {}
        for name, rate in (("download", down), ("upload", up)):
            if rate is not None:
                changes[f"{name}Limited"] = rate > 0
                changes[f"{name}Limit"] = -(-rate // 1000)
        self._do("torrent-set", torrent, changes)

    def label(self, torrent: Union[int, str], labels: Iterable[str]) -> None:
        """Replaces the torrent's labels."""
        self._do("torrent-set", torrent, {"labels": list(labels)})

    def healthy(self) -> bool:
        """Returns False if the daemon is unhealthy or unreachable."""
        try:
            return self._server.send("GET", "/healthz")[0] == 200
        except Unreachable:
            return False

    def call(self, method: str, arguments: Optional[Mapping[str, Any]] = None) -> dict[str, Any]:
        """Calls a Transmission RPC method and returns the response's arguments. Raises Refused with the daemon's error."""
        body = json.dumps({"method": method, "arguments": dict(arguments or {})}).encode()
        for _ in range(2):
            status, headers, text = self._server.send("POST", "/transmission/rpc", body,
                                                      {"Content-Type": "application/json", _SESSION: self._session})
            if status != http.HTTPStatus.CONFLICT:
                break
            self._session = headers.get(_SESSION, "")
        if status != http.HTTPStatus.OK:
            raise Refused(f"{self._server.address}: {text.decode(errors='replace').strip()}", status)
        answer = json.loads(text)
        if answer["result"] != "success":
            raise Refused(f"{self._server.address}: {answer['result']}")
        result: dict[str, Any] = answer["arguments"]
        return result

    def _do(self, method: str, torrent: Union[int, str], arguments: Optional[Mapping[str, Any]] = None) -> None:
        # A method on a torrent that is not there does nothing and succeeds.
        self.call(method, {"ids": [self.status(torrent).id], **(arguments or {})})


def _bencoded_end(data: bytes, start: int) -> int:
    """Returns the offset after the bencoded value that begins at `start`."""
    at, depth = start, 0
    while True:
        kind = data[at:at + 1]
        if kind in (b"d", b"l", b"e"):
            at, depth = at + 1, depth + (-1 if kind == b"e" else 1)
        elif kind == b"i":
            at = data.index(b"e", at) + 1
        elif kind.isdigit():
            colon = data.index(b":", at)
            at = colon + 1 + int(data[at:colon])
        else:
            raise ValueError("invalid bencoding")
        if depth <= 0:
            return at


def _bencoded_entries(data: bytes) -> dict[bytes, bytes]:
    """Splits a bencoded dictionary into its keys and values, which stay bencoded."""
    if not data.startswith(b"d"):
        raise ValueError("not a dictionary")
    entries, at = {}, 1
    while data[at:at + 1] != b"e":
        value = _bencoded_end(data, at)
        end = _bencoded_end(data, value)
        entries[data[at:value]], at = data[value:end], end
    return entries


def _name_for_daemon(name: str) -> str:
    """Returns the info-hash for a manifest's path or URL. The daemon resolves every other name."""
    try:
        if name.startswith(("http://", "https://")):
            with urllib.request.urlopen(name, timeout=30) as response:
                manifest = response.read()
        elif name.endswith(".torrent") and not name.startswith("magnet:"):
            manifest = pathlib.Path(name).read_bytes()
        else:
            return name
        info = _bencoded_entries(manifest)[b"4:info"]
        return (hashlib.sha1 if b"6:pieces" in _bencoded_entries(info) else hashlib.sha256)(info).hexdigest()
    except (OSError, http.client.HTTPException) as failure:
        raise ShoalError(f"{name}: {getattr(failure, 'strerror', None) or failure}") from failure
    except (KeyError, ValueError):
        raise ShoalError(f"{name}: not a valid torrent") from None


def wait(name: Union[str, os.PathLike[str]], timeout: Optional[float] = None, *, release: int = 0, daemon: Optional[Daemon] = None) -> str:
    """Waits until a torrent or channel is ready on the daemon's host, and returns its path there, like `shoal wait`.

    It also waits for a daemon that is unreachable and for a name that the daemon does not have yet. It reports why it waits to the logger
    "shoal". Raises TimedOut, TorrentFailed, ReleaseRejected or Refused.

    name: a channel, or a torrent's name, ID, info-hash, magnet link or .torrent file
    timeout: in seconds; 0 checks once
    release: wait for this release of the channel, or a later one
    daemon: by default the one that SHOAL_RPC and SHOAL_RPC_AUTH select, or else the local one
    """
    end = float("inf") if timeout is None else time.monotonic() + timeout
    label = os.fspath(name)
    request = {"name": _name_for_daemon(label), "release": release}
    if named := re.fullmatch(r"([\w./-]+)@([1-9][0-9]*)", label):
        request = {"name": named[1], "release": max(release, int(named[2]))}
    if daemon is None:
        user, _, password = os.environ.get("SHOAL_RPC_AUTH", "").partition(":")
        daemon = Daemon(os.environ.get("SHOAL_RPC") or "local", user=user, password=password, timeout=10)
    interval, reported = 0.05, ""
    while True:
        try:
            status = daemon.call("content-status", request)
        except (Unreachable, Refused) as failure:
            if isinstance(failure, Refused) and failure.status not in (502, 503, 504):
                raise
            status = {"state": "waiting", "why": f"the daemon at {daemon._server.address} is not reachable"}
            if daemon._server.address == "local":
                status["why"] = str(failure)  # which names another user's daemon, if there is one
        if status["state"] == "ready":
            return str(status["path"])
        why = status["why"]
        if status["state"] == "failed":
            if "info_hash" in status:
                raise TorrentFailed(daemon.status(status["info_hash"]))
            raise (ReleaseRejected if "channel" in status else Refused)(f"{label}: {why}")
        left = end - time.monotonic()
        if left <= 0:
            progress = f" ({int(100 * status['progress'])}% downloaded)" if "progress" in status else ""
            raise TimedOut(None, f"{label}: timed out: {why}{progress}")
        if why != reported:
            logging.getLogger("shoal").warning("%s: waiting: %s", label, why)
        time.sleep(min(interval, left))
        interval, reported = min(2 * interval, 0.5), why


class Tracker:
    """A client of shoal-tracker's API. Its methods return the JSON that docs/openapi.yaml describes.

    address: HOST or HOST:PORT (default port 6969), or a URL
    token: the tracker's admin token, which is needed on another machine, and to register and unregister torrents
    """

    def __init__(self, address: str, *, token: str = "", timeout: float = 30) -> None:
        self._server = _Server(address, 6969, {"Authorization": f"Bearer {token}"} if token else {}, timeout)

    def register(self, manifest: Union[str, os.PathLike[str]]) -> list[str]:
        """Registers a local .torrent file and returns its info-hashes."""
        answer = self._call("POST", "/api/v1/torrents", pathlib.Path(manifest).read_bytes())
        return [str(one) for one in answer["info_hashes"]]

    def unregister(self, info_hash: str) -> None:
        self._call("DELETE", f"/api/v1/torrents/{info_hash}")

    def torrents(self, *, registered: bool = True) -> list[dict[str, Any]]:
        """Returns the registered torrents, or all swarms, from all pages."""
        found: list[dict[str, Any]] = []
        offset: Optional[int] = 0
        while offset is not None:
            query = urllib.parse.urlencode({"offset": offset, **({"registered": "true"} if registered else {})})
            page = self._call("GET", f"/api/v1/torrents?{query}")
            found += page["torrents"]
            offset = page["next"]
        return found

    def torrent(self, info_hash: str) -> dict[str, Any]:
        """Returns one torrent with up to 10,000 of its peers."""
        return self._call("GET", f"/api/v1/torrents/{info_hash}")

    def status(self) -> dict[str, Any]:
        return self._call("GET", "/api/v1/status")

    def _call(self, method: str, path: str, body: Optional[bytes] = None) -> dict[str, Any]:
        status, _, text = self._server.send(method, path, body)
        try:
            answer: dict[str, Any] = json.loads(text)
        except ValueError:
            raise Refused(f"{self._server.address}: the response is not from shoal-tracker", status) from None
        if status == http.HTTPStatus.NOT_FOUND:
            raise NotFound(f"{self._server.address}: {answer['error']}")
        if status >= http.HTTPStatus.BAD_REQUEST:
            raise Refused(f"{self._server.address}: {answer['error']}", status)
        return answer


@dataclass(frozen=True)
class RolloutHost:
    """The seconds are None where they are unknown, as after a restart of the host's daemon."""

    host: str  #: its id
    name: str
    state: str
    why: str
    download_seconds: Optional[float]
    check_seconds: Optional[float]
    health_seconds: Optional[float]


@dataclass(frozen=True)
class RolloutWave:
    """Times are seconds since 1970. From `ready_at` to `ended_at`, the wave has soaked."""

    name: str
    began_at: float
    ready_at: Optional[float]
    ended_at: Optional[float]
    hosts: int
    ready: int


@dataclass(frozen=True)
class RolloutRecord:
    """Where the time of a rollout went, as the tracker has recorded it."""

    outcome: str  #: in progress, staged, finished, failed, undone, superseded or sent
    seconds: float
    waves: tuple[RolloutWave, ...]
    slowest: tuple[RolloutHost, ...]
    failed: tuple[RolloutHost, ...]
    silent: tuple[RolloutHost, ...]
    cause: str  #: what has taken the most time, such as download, disk, check, health or soak
    cause_host: str
    origin_copies: Optional[float]

    @staticmethod
    def _of(result: Mapping[str, Any]) -> Optional[RolloutRecord]:
        def build(kind: Any, found: Mapping[str, Any]) -> Any:
            return kind(*(found[one.name] for one in dataclasses.fields(kind)))

        if not (record := result.get("rollout")):
            return None
        kinds = {"waves": RolloutWave, "slowest": RolloutHost, "failed": RolloutHost, "silent": RolloutHost}
        lists = {key: tuple(build(kind, one) for one in record[key]) for key, kind in kinds.items()}
        built: RolloutRecord = build(RolloutRecord, {**record, **lists})
        return built


def _error_of(code: int, text: str, result: Mapping[str, Any]) -> ShoalError:
    if code not in (_HOSTS_FAILED, _DEADLINE):
        return ShoalError(text)
    error: Union[ReleaseRejected, TimedOut] = ReleaseRejected(text) if code == _HOSTS_FAILED else TimedOut(None, text)
    error.record = RolloutRecord._of(result)
    return error


class _Publisher:
    """A running `shoal publish --json`."""

    def __init__(self, arguments: list[Union[str, os.PathLike[str]]]) -> None:
        self._errors = tempfile.TemporaryFile()
        try:
            self._process = subprocess.Popen(arguments, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=self._errors)
        except OSError as failure:
            self._errors.close()
            raise ShoalError(f"{os.fspath(arguments[0])}: {failure.strerror}: install the package shoal") from failure
        assert self._process.stdout is not None
        self._output: IO[bytes] = self._process.stdout
        self.result: dict[str, Any] = {}  #: that event, once it was read
        self._reader = threading.Thread(target=collections.deque, args=(self._output, 0), daemon=True)

    def wait_for(self, *names: str) -> dict[str, Any]:
        """Returns the next event that has one of these names. Raises the command's error if it ends first."""
        for line in self._output:
            event: dict[str, Any] = json.loads(line)
            if event["event"] == "result":
                self.result = event
            if event["event"] in names:
                return event
        raise self._failure()

    def discard_output(self) -> None:
        """The command goes on reporting what it serves, and must not block."""
        self._reader.start()

    def stop(self) -> Optional[ShoalError]:
        """Ends the command. Returns its error, once, if it had failed."""
        if self._errors.closed:
            return None
        self._process.terminate()
        failure = None if self._process.wait() in (0, _INTERRUPTED) else self._failure()
        if self._reader.is_alive():
            self._reader.join()
        self._output.close()
        self._errors.close()
        return failure

    def _failure(self) -> ShoalError:
        code = self._process.wait()
        self._errors.seek(0)
        text = self._errors.read().decode(errors="replace").strip() or f"shoal publish ended with the exit code {code}"
        return _error_of(code, text, self.result)


class Release:
    """A release that `publish` created. As a context manager, it stops seeding on exit."""

    def __init__(self, published: Mapping[str, Any], command: _Publisher) -> None:
        self.channel = str(published["channel"])
        self.number = int(published["release"])
        self.name = str(published["name"])
        self.hash = str(published["info_hash"])
        self.new = published["event"] == "published"  #: false where the current release had this content already
        self.record = RolloutRecord._of(command.result)  #: None if the command has not waited for the hosts
        self._command = command

    def __enter__(self) -> Release:
        return self

    def __exit__(self, exception: object, *_: object) -> None:
        if exception is None:
            self.stop()
        else:
            self._command.stop()

    def stop(self) -> None:
        """Stops seeding. The release stays current, and the hosts that have it continue to serve it. Raises if the command has failed."""
        failure = self._command.stop()
        if failure is not None:
            raise failure


def publish(channel: Union[str, os.PathLike[str]], content: Union[str, os.PathLike[str]], *, key: Union[str, os.PathLike[str], None] = None, note: str = "",
            options: Iterable[str] = (), program: Union[str, os.PathLike[str]] = "shoal") -> Release:
    """Publishes a local file or directory as a channel's current release, or promotes the release "CHANNEL@N".

    Like the command, it waits until the followers run the release, unless it has the option --no-wait. It raises ReleaseRejected if hosts
    fail, and TimedOut at the --deadline. With --seed-for, or while no host follows and no local daemon runs, it seeds until Release.stop().

    channel: the channel's file, or its name in a fleet
    key: the file with a publisher's secret key; in a fleet, the operator's by default
    options: further options of `shoal publish`, such as "--admin-token-file", "token"
    program: the shoal executable
    """
    command = _Publisher([program, "publish", channel, content, *([] if key is None else ["--key", key]), "--note", note, "--json", *options])
    try:
        published = command.wait_for("published", "published_already", "switched")
        if published.get("waits"):
            command.wait_for("healthy", "fetched")
            command.wait_for("result")
    except BaseException:
        command.stop()
        raise
    command.discard_output()
    return Release(published, command)


def _run(*arguments: Union[str, os.PathLike[str]]) -> subprocess.CompletedProcess[str]:
    try:
        return subprocess.run(arguments, stdin=subprocess.DEVNULL, capture_output=True, encoding="utf-8", errors="replace")
    except OSError as failure:
        raise ShoalError(f"{os.fspath(arguments[0])}: {failure.strerror}: install the package shoal") from failure


def _result_in(output: str) -> Mapping[str, Any]:
    """Returns the JSON document with the key `rollout`, of one or several."""
    while output := output.lstrip():
        document, end = json.JSONDecoder().raw_decode(output)
        if "rollout" in document:
            return dict(document)
        output = output[end:]
    return {}


def _output(*arguments: Union[str, os.PathLike[str]]) -> str:
    done = _run(*arguments)
    if done.returncode != 0:
        raise _error_of(done.returncode, done.stderr.strip(), _result_in(done.stdout) if done.returncode in (_HOSTS_FAILED, _DEADLINE) else {})
    return done.stdout


def push(source: Union[str, os.PathLike[str]], to: Union[str, os.PathLike[str]], hosts: Union[str, Iterable[str]], *, options: Iterable[str] = (),
         program: Union[str, os.PathLike[str]] = "shoal") -> dict[str, dict[str, Any]]:
    """Runs `shoal push`, and returns the event host_done of each host by its name. Raises PushFailed."""
    lists = [hosts] if isinstance(hosts, str) else hosts
    done = _run(program, "push", "--to", to, *(f"--hosts={one}" for one in lists), "--json", *options, "--", source)
    events = [json.loads(line) for line in done.stdout.split("\n") if line]
    if done.returncode != 0:
        raise PushFailed(done.stderr.strip(), {one["host"]: one["message"] for one in events if one["event"] == "host_failed"})
    return {one["host"]: one for one in events if one["event"] == "host_done"}


def channel_status(channel: Union[str, os.PathLike[str]], *, options: Iterable[str] = (), program: Union[str, os.PathLike[str]] = "shoal") -> dict[str, Any]:
    """Returns what `shoal channel status --json` prints."""
    status: dict[str, Any] = json.loads(_output(program, "channel", "status", channel, "--json", *options))
    return status


@dataclass(frozen=True)
class Assignment:
    """The names of the hosts that have one of the labels."""

    hosts: tuple[str, ...]  #: those that follow the channel
    missing: tuple[str, ...]  #: those that are silent, or have a problem


def assign(channel: str, labels: Union[Iterable[str], Mapping[str, Iterable[str]]], *, options: Iterable[str] = (),
           program: Union[str, os.PathLike[str]] = "shoal") -> Assignment:
    """Makes the hosts with these labels follow a channel, and the others stop. A mapping gives each label the patterns of its files, or none for all."""
    if isinstance(labels, Mapping):
        labels = [f"{label}={','.join(_several(files))}".removesuffix("=") for label, files in labels.items()]
    done = json.loads(_output(program, "channel", "assign", channel, *_repeated("--label", labels), "--json", *options))
    return Assignment(tuple(done["hosts"]), tuple(done["missing"]))


def _several(values: Iterable[str]) -> list[str]:
    return [values] if isinstance(values, str) else list(values)


def _repeated(option: str, values: Iterable[str]) -> list[str]:
    """An empty value clears the option."""
    return [word for value in _several(values) or [""] for word in (option, value)]


@dataclass(frozen=True)
class Following:
    """How the local daemon follows a channel."""

    channel: str
    folder: str
    files: tuple[str, ...]  #: the patterns of the part that it takes; empty: all files
    pinned: bool


def follow(channel: Union[str, os.PathLike[str]], *, files: Optional[Iterable[str]] = None, options: Iterable[str] = (),
           program: Union[str, os.PathLike[str]] = "shoal") -> Following:
    """Runs `shoal follow`. "CHANNEL@N" pins this host to a release, and "CHANNEL@latest" ends that. Without `files`, the part stays as it is."""
    view = json.loads(_output(program, "follow", channel, *([] if files is None else _repeated("--files", files)), "--json", *options))[0]
    return Following(view["name"], view["folder"], tuple(view["files"]), view["pinned"])


@dataclass(frozen=True)
class FileChange:
    path: str
    change: str  #: added, removed, changed, or unknown if the manifests cannot tell
    size: int


def diff(older: str, newer: str, *, options: Iterable[str] = (), program: Union[str, os.PathLike[str]] = "shoal") -> list[FileChange]:
    """Returns the files that differ between two releases, each named as "CHANNEL@N"."""
    files = json.loads(_output(program, "channel", "diff", older, newer, "--json", *options))["files"]
    return [FileChange(one["path"], one["change"], one["size"]) for one in files]


@dataclass(frozen=True)
class Rollout:
    channel: str
    release: int
    healthy: int  #: the hosts that run it
    skipped: tuple[str, ...]  #: the names of silent hosts
    pinned: tuple[str, ...]
    record: Optional[RolloutRecord] = dataclasses.field(default=None, repr=False, compare=False)


def rollout(channel: Union[str, os.PathLike[str]], release: int, *, waves: str = "", options: Iterable[str] = (),
            program: Union[str, os.PathLike[str]] = "shoal") -> Rollout:
    """Switches the hosts to a release in waves such as "label=canary,100%". Raises ReleaseRejected if hosts fail, and TimedOut at the --deadline."""
    output = _output(program, "rollout", channel, str(release), *(["--waves", waves] if waves else []), "--json", *options)
    last = [event for event in map(json.loads, output.splitlines()) if event["event"] in ("healthy", "fetched")][-1]
    return Rollout(last["channel"], last["release"], last.get("healthy", 0), tuple(last.get("skipped_hosts", ())), tuple(last.get("pinned_hosts", ())),
                   RolloutRecord._of(_result_in(output)))


@dataclass(frozen=True)
class Rollback:
    channel: str
    release: int  #: to which the hosts have returned
    before: Optional[int]
    already: bool  #: an earlier job had returned the channel
    record: Optional[RolloutRecord] = dataclasses.field(default=None, repr=False, compare=False)


def rollback(channel: Union[str, os.PathLike[str]], release: int = 0, *, options: Iterable[str] = (),
             program: Union[str, os.PathLike[str]] = "shoal") -> Rollback:
    """Returns a channel to the last stable release, or to `release`, and waits for the hosts. Raises as rollout() does."""
    done = json.loads(_output(program, "rollback", channel, *(["--release", str(release)] if release else []), "--wait", "--json", *options))
    return Rollback(done["channel"], done["release"], done["before"], done["already"], RolloutRecord._of(done))
