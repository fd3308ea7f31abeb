"""A real registry behind a front that behaves like the public ones: it requires tokens, counts pulls, and can fail.

The tokens follow the distribution project's "Token Authentication Specification" and "OAuth2 Token Authentication". Anybody may pull
a repository unless it is in `private`.
"""

import base64
import dataclasses
import http.client
import json
import pathlib
import re
import secrets
import threading
import urllib.parse

from . import namespaces
from .certificates import make_certificate
from .mock_http import KeepAliveHandler, MockServer
from .network import Host
from .processes import PATIENCE
from .registry import LOGIN, Image, Registry

IDENTITY_TOKEN = "refresh+token/of=alice"


@dataclasses.dataclass
class Request:
    from_mirror: bool
    method: str
    kind: str  # "blobs", "manifests", "token", or "" for others
    login: str = ""  # that a token request has sent
    status: int = 0
    sent: int = 0


@dataclasses.dataclass
class Hold:
    """The next response with this blob pauses before an offset; with 0, before its headers."""

    digest: str
    offset: int
    reached: threading.Event = dataclasses.field(default_factory=threading.Event)
    released: threading.Event = dataclasses.field(default_factory=threading.Event)


class PublicRegistry(Registry):
    """Runs within `with`. With `tls`, `certificate` is its own authority."""

    def __init__(self, host: Host, folder: pathlib.Path, port: int, tls: bool = False) -> None:
        super().__init__(host, folder, port=port)
        self.storage = Registry(host, folder, port=port + 100)
        self.certificate = folder / "front.pem" if tls else None
        self.url = f"{'https' if tls else 'http'}://{self.address}"
        self.requests: list[Request] = []
        self.private = {"team/secret"}
        self.tokens: dict[str, list[str]] = {}  # with their repositories; clear it to let them expire
        self.holds: list[Hold] = []
        self.status = 0  # replaces every response
        self.token_status = 0
        self.blob_head_status = 0
        self.silent = False  # accepts requests, and answers none
        self.pull_limit = 1 << 30  # of the GETs of manifests
        self.sizes = True  # false: it ignores ranges, and states no blob's length
        self.redirect = ""  # the URL of the registry to which it sends all requests
        self.closing = threading.Event()

    def __enter__(self) -> "PublicRegistry":
        self.enter_context(self.storage)
        tls = (self.certificate, self.folder / "front.key") if self.certificate else None
        if tls:
            make_certificate(*tls, name="registry", alt_name=f"IP:{self.host.address}")
        self.enter_context(_Front(self, tls))
        self.callback(self.closing.set)
        return self

    def push(self, name: str, *images: Image) -> str:
        return self.storage.push(name, *images)

    def hold(self, digest: str, offset: int) -> Hold:
        self.holds.append(hold := Hold(digest, offset))
        self.callback(hold.released.set)
        return hold

    def blob_bytes(self, to_mirrors: bool = True) -> int:
        return sum(request.sent for request in self.requests if request.kind == "blobs" and request.status < 300 and request.from_mirror == to_mirrors)

    def pulls(self) -> int:
        """As Docker Hub counts them."""
        return sum((request.method, request.kind, request.status) == ("GET", "manifests", 200) for request in self.requests)


class _Front(MockServer):
    def __init__(self, registry: PublicRegistry, tls: tuple[pathlib.Path, pathlib.Path] | None) -> None:
        self.registry = registry
        super().__init__(_Handler, (registry.host.address, int(registry.address.split(":")[1])), registry.host, tls)


class _Handler(KeepAliveHandler):
    server: _Front

    def do_GET(self) -> None:
        registry = self.server.registry
        path, _, query = self.path.partition("?")
        fields = dict(urllib.parse.parse_qsl(self.read_body().decode() or query))
        found = re.fullmatch(r"/v2/(.+)/(blobs|manifests)/[^/]+", path)
        repository, kind = found.groups() if found else ("", "token" if path == "/token" else "")
        self.logged = Request(self.headers.get("User-Agent", "").startswith("shoal/"), self.command, kind)
        registry.requests.append(self.logged)
        granted = registry.tokens.get(self.headers.get("Authorization", "").removeprefix("Bearer "))
        if registry.silent:
            registry.closing.wait()
            self.close_connection = True
        elif registry.status:
            self._refuse(registry.status)
        elif registry.redirect:
            self._answer(307, {"Location": registry.redirect + self.path})
        elif kind == "token":
            self._token(fields)
        elif granted is None or (repository and repository not in granted):
            self._refuse(401, repository)
        elif (self.command, kind) == ("HEAD", "blobs") and registry.blob_head_status:
            self._refuse(registry.blob_head_status, repository)
        elif (self.command, kind) == ("GET", "manifests") and registry.pulls() >= registry.pull_limit:
            self._refuse(429)
        else:
            self._pass_on(sized=kind != "blobs" or registry.sizes)

    do_HEAD = do_POST = do_GET

    def _token(self, fields: dict[str, str]) -> None:
        registry = self.server.registry
        login = base64.b64decode(self.headers.get("Authorization", "").removeprefix("Basic ")).decode()
        if "password" in fields:
            login = f"{fields['username']}:{fields['password']}"
        self.logged.login = login = fields.get("refresh_token", login)
        if registry.token_status or login not in ("", LOGIN, IDENTITY_TOKEN):
            return self._refuse(registry.token_status or 401)
        token = secrets.token_hex(8)
        registry.tokens[token] = [name for name in re.findall(r"repository:([^:]+):", fields.get("scope", "")) if login or name not in registry.private]
        self._answer(200, {}, json.dumps({"access_token" if self.command == "POST" else "token": token, "expires_in": 300}).encode())

    def _refuse(self, status: int, repository: str = "") -> None:
        scope = f',scope="repository:{repository}:pull"' if repository else ""
        challenge = {"WWW-Authenticate": f'Bearer realm="{self.server.registry.url}/token",service="front"{scope}'} if status == 401 else {}
        self._answer(status, {"Content-Type": "application/json", **challenge}, b'{"errors": [{"code": "DENIED", "message": "refused"}]}')

    def _pass_on(self, sized: bool) -> None:
        registry = self.server.registry
        headers = {name: ", ".join(self.headers.get_all(name, [])) for name in ("Accept", "Range")[:1 + sized] if name in self.headers}
        storage = http.client.HTTPConnection(registry.storage.address, timeout=PATIENCE)
        with namespaces.inside(registry.host.namespace):
            storage.request(self.command, self.path, headers={**headers, "Connection": "close"})
        with storage.getresponse() as answer:
            names = ("Content-Type", "Content-Length", "Content-Range", "Docker-Content-Digest")
            self._answer(answer.status, {name: answer.headers[name] for name in names if name in answer.headers}, answer.read(), sized)

    def _answer(self, status: int, headers: dict[str, str], body: bytes = b"", sized: bool = True) -> None:
        holds = self.server.registry.holds
        hold = next((one for one in holds if self.path.endswith(one.digest) and status < 300 and len(body) > 1 and not one.reached.is_set()), None)
        self.logged.status = status
        self.send_response(status)
        for name, value in {"Content-Length": str(len(body)), **headers}.items():
            self.send_header(*((name, value) if sized or name != "Content-Length" else ("Connection", "close")))
        first = body[:hold.offset] if hold else body
        if first or not hold:
            self.end_headers()
            self._write(first)
        if hold:
            hold.reached.set()
            hold.released.wait()
            if not first:
                self.end_headers()
            self._write(body[hold.offset:])

    def _write(self, part: bytes) -> None:
        if self.command != "HEAD":
            self.logged.sent += len(part)  # first, so that the count is complete when the client has the bytes
            self.wfile.write(part)
