"""A mock of the Hugging Face hub that the real huggingface_hub can download from.

    hub = Hub()
    hub.commit("org/model", {"config.json": b"{}", "model.bin": pathlib.Path("large")})
    hub.commit("datasets/org/data", {"a.txt": b"a"}, private=True)
    hub.faults.append(Fault("model.bin", cut_at=1000))

Like the real hub, it redirects small files to another path, and LFS files to a second server (the CDN), which refuses tokens.
The address at the CDN is valid only for the Range header of the request that obtained it, if that had one.
"""

import dataclasses
import hashlib
import io
import json
import pathlib
import re
import threading
import urllib.parse
from collections.abc import Mapping
from typing import Any, BinaryIO

from .mock_http import KeepAliveHandler, MockServer

_CHUNK = 1 << 18
_TYPES = "datasets/|spaces/|kernels/"  # the prefixes of all repositories but models


def _sha1(text: str) -> str:
    return hashlib.sha1(text.encode()).hexdigest()


class Blob:
    """The content of one file, in memory or on disk."""

    def __init__(self, content: bytes | pathlib.Path, lfs_from: int) -> None:
        self.content = content
        self.size = len(content) if isinstance(content, bytes) else content.stat().st_size
        self.lfs = self.size >= lfs_from
        digest = hashlib.sha256() if self.lfs else hashlib.sha1(b"blob %d\0" % self.size)
        with self.open() as stream:
            while part := stream.read(_CHUNK):
                digest.update(part)
        self.etag = digest.hexdigest()
        self.xet_hash = hashlib.sha256(self.etag.encode()).hexdigest()

    def open(self) -> BinaryIO:
        return io.BytesIO(self.content) if isinstance(self.content, bytes) else self.content.open("rb")

    def entry(self, path: str, xet: bool) -> dict[str, Any]:
        entry = {"type": "file", "oid": self.etag, "size": self.size, "path": path}
        if self.lfs:
            pointer = f"version https://git-lfs.github.com/spec/v1\noid sha256:{self.etag}\nsize {self.size}\n"
            entry["oid"] = _sha1(f"blob {len(pointer)}\0{pointer}")
            entry["lfs"] = {"oid": self.etag, "size": self.size, "pointerSize": len(pointer)}
            if xet:
                entry["xetHash"] = self.xet_hash
        return entry


@dataclasses.dataclass
class Repository:
    private: bool = False
    refs: dict[str, str] = dataclasses.field(default_factory=dict)
    commits: dict[str, dict[str, Blob]] = dataclasses.field(default_factory=dict)


@dataclasses.dataclass
class Fault:
    """Affects requests whose decoded path or query contains `match`. Offsets count from the start of the file.

    `status` replaces any response. The others affect only bodies that include their offset.
    """

    match: str = ""
    times: int | None = 1  # how many requests are still affected; None means all
    status: int | None = None
    retry_after: int | None = None
    headers: dict[str, str] = dataclasses.field(default_factory=dict)  # of the response with `status`
    wrong_at: int | None = None  # this byte is inverted
    cut_at: int | None = None  # the connection closes before this byte
    hold_at: int | None = None  # the body pauses before this byte until `released` is set
    reached: threading.Event = dataclasses.field(default_factory=threading.Event)
    released: threading.Event = dataclasses.field(default_factory=threading.Event)

    def offsets(self) -> list[int]:
        return [offset for offset in (self.wrong_at, self.cut_at, self.hold_at) if offset is not None]


@dataclasses.dataclass
class Request:
    server: str  # "hub" or "cdn"
    method: str
    target: str
    headers: dict[str, str]  # with lower-case names
    status: int = 0


class Hub:
    """`requests` logs every request, and `body_bytes` counts the file content that was sent, without API responses."""

    def __init__(self, at: tuple[str, int] = ("127.0.0.1", 0), token: str = "hf_mocktoken", page_size: int = 1000,
                 lfs_from: int = 10_000, xet: bool = False, cdn_host: str = "") -> None:
        """Files of `lfs_from` bytes or more are LFS files. `xet` advertises Xet storage, but a client that tries it fails.

        huggingface_hub 1.x sends its token to every port of the hub's host, so the CDN needs another address to serve it private files.
        """
        cdn_host = cdn_host or ("127.0.0.2" if at[0] == "127.0.0.1" else at[0])
        self.token, self.page_size, self.lfs_from, self.xet = token, page_size, lfs_from, xet
        self.repositories: dict[str, Repository] = {}
        self.blobs: dict[str, Blob] = {}  # by ETag
        self.requests: list[Request] = []
        self.faults: list[Fault] = []
        self.unlisted: set[str] = set()  # paths that the tree leaves out
        self.max_siblings: int | None = None  # the hub shortens that list for large repositories
        self.ranges = True  # a proxy in front of the hub may ignore them
        self.signing_key = ""  # a change makes the addresses at the CDN expire
        self.body_bytes = 0
        self.lock = threading.Lock()
        self._servers = [_Server(self, "hub", at), _Server(self, "cdn", (cdn_host, 0))]
        self.endpoint, self.cdn = (server.url for server in self._servers)
        self.link_endpoint = self.endpoint  # the server that Link headers name

    def close(self) -> None:
        for fault in self.faults:
            fault.released.set()
        for server in self._servers:
            server.close()

    def environment(self, token: bool = False) -> dict[str, str]:
        return {"HF_ENDPOINT": self.endpoint, **({"HF_TOKEN": self.token} if token else {})}

    def commit(self, name: str, files: Mapping[str, bytes | pathlib.Path], branch: str = "main", private: bool = False) -> str:
        """Moves a branch of "ORG/REPO" or "datasets/ORG/REPO" to a new commit with exactly these files, and returns its ID."""
        repository = self.repositories.setdefault(name, Repository())
        repository.private |= private
        blobs = {path: Blob(content, self.lfs_from) for path, content in sorted(files.items())}
        self.blobs.update({blob.etag: blob for blob in blobs.values()})
        commit = _sha1(repr((name, len(repository.commits), [(path, blob.etag) for path, blob in blobs.items()])))
        repository.commits[commit] = blobs
        repository.refs[branch] = commit
        return commit

    def entries(self, files: dict[str, Blob]) -> list[dict[str, Any]]:
        directories = sorted({path[:slash.start()] for path in files for slash in re.finditer("/", path)})
        return ([{"type": "directory", "oid": _sha1(path), "size": 0, "path": path} for path in directories]
                + [blob.entry(path, self.xet) for path, blob in files.items() if path not in self.unlisted])

    def take_fault(self, target: str, body: range | None = None) -> Fault | None:
        with self.lock:
            for fault in self.faults:
                applies = fault.status if body is None else any(offset in body for offset in fault.offsets())
                if applies and fault.times != 0 and fault.match in urllib.parse.unquote(target):
                    fault.times = fault.times and fault.times - 1
                    return fault
        return None


class _Server(MockServer):
    def __init__(self, hub: Hub, role: str, at: tuple[str, int]) -> None:
        self.hub, self.role = hub, role
        super().__init__(_Handler, at)


class _Refusal(Exception):
    def __init__(self, status: int, code: str = "", headers: dict[str, str] | None = None) -> None:
        super().__init__(code)
        self.status = status
        self.headers = {**({"X-Error-Code": code, "X-Error-Message": code} if code else {}), **(headers or {})}


class _Handler(KeepAliveHandler):
    server: _Server

    def do_GET(self) -> None:
        self.hub = self.server.hub
        self.logged = Request(self.server.role, self.command, self.path, {name.lower(): value for name, value in self.headers.items()})
        self.hub.requests.append(self.logged)
        self.body = self.read_body().decode()
        self.route, _, query = self.path.partition("?")
        self.query = dict(urllib.parse.parse_qsl(query))
        try:
            if (fault := self.hub.take_fault(self.path)) and fault.status:
                fault.reached.set()
                raise _Refusal(fault.status, "", fault.headers if fault.retry_after is None else {"Retry-After": str(fault.retry_after)})
            self._dispatch()
        except _Refusal as refusal:
            self._json({"error": str(refusal)}, refusal.headers, refusal.status)

    do_HEAD = do_POST = do_GET

    def _dispatch(self) -> None:
        if self.server.role == "cdn":
            if "Authorization" in self.headers:
                raise _Refusal(400, "TokenSentToCdn")
            blob = self.hub.blobs.get(self.route.removeprefix("/lfs/"))
            if not blob or self.query.get("Signature") not in (self._signature(blob, ""), self._signature(blob, self.headers.get("Range", ""))):
                raise _Refusal(403)
            self._content(blob, {"ETag": f'"{blob.xet_hash}"'})  # the CDN's ETag is not the file's SHA-256
        elif found := re.fullmatch(rf"/api/resolve-cache/(?:models/|(?={_TYPES}))((?:{_TYPES})?[^/]+/[^/]+)/([^/]+)/(.+)", self.route):
            self._resolve(found[1], found[2], found[3], redirected=True)
        elif found := re.fullmatch(rf"/api/(?:models/|(?={_TYPES}))((?:{_TYPES})?[^/]+/[^/]+)(?:/(revision|tree|paths-info)/([^/]+)/?(.*))?", self.route):
            self._api(found[1], found[2], found[3] or "main", urllib.parse.unquote(found[4] or ""))
        elif found := re.fullmatch(rf"/((?:{_TYPES})?[^/]+/[^/]+)/resolve/([^/]+)/(.+)", self.route):
            self._resolve(found[1], found[2], found[3], redirected=False)
        else:
            raise _Refusal(404)

    def _signature(self, blob: Blob, byte_range: str) -> str:
        return _sha1(blob.etag + byte_range + self.hub.signing_key)

    def _revision(self, name: str, revision: str) -> tuple[str, dict[str, Blob]]:
        repository = self.hub.repositories.get(name)
        authorized = self.headers.get("Authorization") == f"Bearer {self.hub.token}"
        if not repository or (repository.private and not authorized):
            raise _Refusal(404 if authorized else 401, "RepoNotFound")
        commit = repository.refs.get(urllib.parse.unquote(revision), revision)
        if commit not in repository.commits:
            raise _Refusal(404, "RevisionNotFound")
        return commit, repository.commits[commit]

    def _api(self, name: str, call: str | None, revision: str, directory: str) -> None:
        commit, files = self._revision(name, revision)
        if call == "tree":
            self._tree(files, directory)
        elif call == "paths-info":
            asked = json.loads(self.body) if self.body.startswith("{") else urllib.parse.parse_qs(self.body)
            self._json([entry for entry in self.hub.entries(files) if entry["path"] in asked.get("paths", [])])
        else:
            self._json({"id": name.removeprefix("datasets/"), "sha": commit, "private": self.hub.repositories[name].private,
                        "gated": False, "tags": [], "siblings": [{"rfilename": path} for path in files][:self.hub.max_siblings]})

    def _tree(self, files: dict[str, Blob], directory: str) -> None:
        prefix = directory and directory + "/"
        recursive = self.query.get("recursive", "").lower() in ("true", "1")
        entries = [entry for entry in self.hub.entries(files)
                   if entry["path"].startswith(prefix) and (recursive or "/" not in entry["path"][len(prefix):])]
        if directory and not entries:
            raise _Refusal(404, "EntryNotFound")
        begin = int(self.query.get("cursor", 0))
        end = begin + self.hub.page_size
        following = f"{self.hub.link_endpoint}{self.route}?{urllib.parse.urlencode({**self.query, 'cursor': end})}"
        self._json(entries[begin:end], {"Link": f'<{following}>; rel="next"'} if end < len(entries) else {})

    def _resolve(self, name: str, revision: str, path: str, redirected: bool) -> None:
        commit, files = self._revision(name, revision)
        headers = {"X-Repo-Commit": commit}
        path = urllib.parse.unquote(path)
        blob = files.get(path)
        if not blob:
            raise _Refusal(404, "EntryNotFound", headers)
        if redirected:
            self._content(blob, {**headers, "ETag": f'"{blob.etag}"'})
            return
        typed = name if re.match(_TYPES, name) else f"models/{name}"
        quoted = urllib.parse.quote(path, safe="")
        headers["X-Linked-Etag"] = f'"{blob.etag}"'
        headers["Location"] = f"/api/resolve-cache/{typed}/{commit}/{quoted}?etag=%22{blob.etag}%22"
        if blob.lfs:
            headers["X-Linked-Size"] = str(blob.size)
            headers["Location"] = f"{self.hub.cdn}/lfs/{blob.etag}?filename={quoted}&Signature={self._signature(blob, self.headers.get('Range', ''))}"
        if blob.lfs and self.hub.xet:
            refresh = f"{self.hub.link_endpoint}/api/{typed}/xet-read-token/{commit}"
            headers.update({"X-Xet-Hash": blob.xet_hash, "X-Xet-Refresh-Route": refresh, "Link": f'<{refresh}>; rel="xet-auth"'})
        self._json("Redirecting", headers, 302 if blob.lfs else 307)

    def _head(self, status: int, length: int, headers: dict[str, str]) -> None:
        self.logged.status = status
        self.send_response(status)
        for name, value in {"Content-Length": str(length), **headers}.items():
            self.send_header(name, value)
        self.end_headers()

    def _json(self, value: Any, headers: dict[str, str] | None = None, status: int = 200) -> None:
        body = json.dumps(value).encode()
        self._head(status, len(body), {"Content-Type": "application/json; charset=utf-8", **(headers or {})})
        if self.command != "HEAD":
            self.wfile.write(body)

    def _content(self, blob: Blob, headers: dict[str, str]) -> None:
        if self.headers.get("If-Match", headers["ETag"]) != headers["ETag"]:
            raise _Refusal(412)
        body = range(blob.size)
        if asked := re.fullmatch(r"bytes=(\d+)-(\d*)|bytes=(-\d+)", self.headers.get("Range", "") if self.hub.ranges else ""):
            body = body[int(asked[1] or asked[3]):int(asked[2] or blob.size) + 1]
            if not body:
                raise _Refusal(416, "", {"Content-Range": f"bytes */{blob.size}"})
            headers["Content-Range"] = f"bytes {body[0]}-{body[-1]}/{blob.size}"
        self._head(206 if asked else 200, len(body), {"Accept-Ranges": "bytes", "Content-Type": "application/octet-stream", **headers})
        if self.command != "HEAD":
            with blob.open() as stream:
                self._stream(stream, body, self.hub.take_fault(self.path, body) or Fault())

    def _stream(self, stream: BinaryIO, body: range, fault: Fault) -> None:
        at = body.start
        while at < body.stop:
            if at in fault.offsets():
                fault.reached.set()
            if at == fault.hold_at:
                fault.released.wait()
            if at == fault.cut_at:
                self.close_connection = True
                return
            size = 1 if at == fault.wrong_at else min(body.stop, at + _CHUNK, *(offset for offset in fault.offsets() if offset > at)) - at
            with self.hub.lock:
                self.hub.body_bytes += size  # first, so that the count is complete when the client has the bytes
            stream.seek(at)
            if at == fault.wrong_at:
                self.wfile.write(bytes([stream.read(1)[0] ^ 0xFF]))
            elif isinstance(stream, io.BytesIO):
                self.wfile.write(stream.read(size))
            else:
                self.connection.sendfile(stream, at, size)
            at += size
