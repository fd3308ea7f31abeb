"""Debian's docker-registry on a test host, images for it, and the real clients that pull them."""

import base64
import contextlib
import dataclasses
import gzip
import hashlib
import http.client
import io
import json
import os
import pathlib
import platform
import random
import re
import subprocess
import tarfile
import tempfile
import time
import urllib.parse
from typing import Any

from . import namespaces
from .certificates import RSA, make_certificate
from .mock_http import MockHandler, MockServer
from .network import Host
from .processes import PATIENCE, Background, run
from .tools import tool

LOGIN = "alice:registry-password"
ARCHITECTURE = {"x86_64": "amd64", "aarch64": "arm64"}[platform.machine()]
_HTPASSWD = "alice:$2b$04$vmaDAzlSQDWWj981fwqB1uT7giC1H0nqxtcyiYi9/OSQffrGi/CDO\n"
_BASIC = "Basic " + base64.b64encode(LOGIN.encode()).decode()
_OCI = "application/vnd.oci.image."


def digest_of(content: bytes) -> str:
    return "sha256:" + hashlib.sha256(content).hexdigest()


def _descriptor(kind: str, content: bytes) -> dict[str, Any]:
    return {"mediaType": _OCI + kind, "digest": digest_of(content), "size": len(content)}


class Image:
    """Each layer holds one file of random bytes, which depend on `seed`."""

    def __init__(self, seed: str, sizes: tuple[int, ...] = (1_500_000, 20_000), architecture: str = ARCHITECTURE) -> None:
        archives = [self._archive(f"file{number}", random.Random(f"{seed}{number}").randbytes(size)) for number, size in enumerate(sizes)]
        layers = [gzip.compress(archive, 0, mtime=0) for archive in archives]
        self.platform = {"os": "linux", "architecture": architecture}
        config = json.dumps({**self.platform, "config": {}, "rootfs": {"type": "layers", "diff_ids": [*map(digest_of, archives)]}}).encode()
        self.manifest = json.dumps({"schemaVersion": 2, "mediaType": _OCI + "manifest.v1+json", "config": _descriptor("config.v1+json", config),
                                    "layers": [_descriptor("layer.v1.tar+gzip", layer) for layer in layers]}).encode()
        self.id = digest_of(config)
        self.layers = [*map(digest_of, layers)]
        self.blobs = dict(zip([self.id, *self.layers], [config, *layers]))
        self.size = sum(map(len, self.blobs.values()))

    @staticmethod
    def _archive(name: str, content: bytes) -> bytes:
        out = io.BytesIO()
        with tarfile.open(fileobj=out, mode="w") as archive:
            entry = tarfile.TarInfo(name)
            entry.size = len(content)
            archive.addfile(entry, io.BytesIO(content))
        return out.getvalue()


class _TokenService(MockServer):
    """Signs the tokens that the registry verifies. Anybody may pull repositories below public/, and only LOGIN the others."""

    def __init__(self, host: Host, folder: pathlib.Path) -> None:
        self.key, self.certificate = folder / "token.key", folder / "token.pem"
        make_certificate(self.certificate, self.key, name="tokens", algorithm=RSA)
        super().__init__(_TokenHandler, (host.address, 0), host)
        self.settings = {"realm": f"{self.url}/token", "service": "test registry", "issuer": "tokens",
                         "rootcertbundle": str(self.certificate)}

    def token(self, repositories: list[str], actions: list[str], service: str = "test registry") -> str:
        def encoded(data: bytes) -> bytes:
            return base64.urlsafe_b64encode(data).rstrip(b"=")

        header = {"typ": "JWT", "alg": "RS256", "x5c": ["".join(self.certificate.read_text().splitlines()[1:-1])]}
        claims = {"iss": "tokens", "aud": service, "exp": int(time.time()) + 3600,
                  "access": [{"type": "repository", "name": name, "actions": actions} for name in repositories]}
        signed = b".".join(encoded(json.dumps(part).encode()) for part in (header, claims))
        signature = subprocess.check_output([tool("openssl"), "dgst", "-sha256", "-sign", self.key], input=signed)
        return (signed + b"." + encoded(signature)).decode()


class _TokenHandler(MockHandler):
    server: _TokenService

    def do_POST(self) -> None:
        self.read_body()
        self.send_error(404)  # containerd tries OAuth first

    def do_GET(self) -> None:
        login = self.headers.get("Authorization")
        if login not in (None, _BASIC):
            self.reply(401)
            return
        query = urllib.parse.parse_qs(self.path.partition("?")[2])
        names = [scope.split(":")[1] for scope in query.get("scope", [])]
        token = self.server.token([name for name in names if login or name.startswith("public/")], ["pull"], query.get("service", [""])[0])
        self.reply(200, json.dumps({"token": token, "expires_in": 3600}).encode(), Content_Type="application/json")


class Registry(contextlib.ExitStack):
    """Runs within `with`. `auth` is "", "htpasswd" or "token"."""

    def __init__(self, host: Host, folder: pathlib.Path, auth: str = "", port: int = 5000) -> None:
        super().__init__()
        self.host, self.folder, self.auth = host, folder, auth
        self.address = f"{host.address}:{port}"
        self.url = f"http://{self.address}"

    def __enter__(self) -> "Registry":
        self.folder.mkdir()
        settings = {"version": "0.1", "storage": {"filesystem": {"rootdirectory": str(self.folder)}}, "http": {"addr": self.address}}
        if self.auth == "htpasswd":
            (self.folder / "htpasswd").write_text(_HTPASSWD)
            settings["auth"] = {"htpasswd": {"realm": "test", "path": str(self.folder / "htpasswd")}}
        elif self.auth == "token":
            self._tokens = self.enter_context(_TokenService(self.host, self.folder))
            settings["auth"] = {"token": self._tokens.settings}
        (self.folder / "config.yml").write_text(json.dumps(settings))
        self.server = self.enter_context(Background([tool("docker-registry"), "serve", self.folder / "config.yml"], self.folder / "log",
                                                    self.host, env={"OTEL_TRACES_EXPORTER": "none"}))
        self.server.wait_for("listening on")
        return self

    def push(self, name: str, *images: Image) -> str:
        """Stores REPOSITORY:TAG, as an index if there are several images, and returns its digest."""
        repository, tag = name.split(":")
        login = f"Bearer {self._tokens.token([repository], ['pull', 'push'])}" if self.auth == "token" else _BASIC

        def send(method: str, target: str, body: bytes = b"", kind: str = "application/octet-stream") -> str:
            with namespaces.inside(self.host.namespace), contextlib.closing(http.client.HTTPConnection(self.address, timeout=PATIENCE)) as client:
                client.request(method, target, body, {"Authorization": login, "Content-Type": kind})
                answer = client.getresponse()
                assert answer.status < 300, f"{method} {target}: {answer.status} {answer.read()!r}"
                return answer.headers["Location"]

        def put_manifest(version: str, manifest: bytes) -> None:
            send("PUT", f"/v2/{repository}/manifests/{version}", manifest, json.loads(manifest)["mediaType"])

        for image in images:
            for digest, content in image.blobs.items():
                send("PUT", send("POST", f"/v2/{repository}/blobs/uploads/") + f"&digest={digest}", content)
            put_manifest(digest_of(image.manifest), image.manifest)
        index = {"schemaVersion": 2, "mediaType": _OCI + "index.v1+json",
                 "manifests": [{**_descriptor("manifest.v1+json", image.manifest), "platform": image.platform} for image in images]}
        tagged = json.dumps(index).encode() if len(images) > 1 else images[0].manifest
        put_manifest(tag, tagged)
        return digest_of(tagged)

    def blob_bytes(self, to_mirrors: bool = True) -> int:
        """The bytes sent to mirrors, or else to other clients. They come from the access log, which is written just after each response."""
        lines = re.findall(r'"GET /v2/\S+/blobs/\S+ HTTP/1.1" 20[06] (\d+) "[^"]*" "([^"]*)"', self.server.output())
        return sum(int(size) for size, agent in lines if agent.startswith("shoal/") == to_mirrors)


def auth_file(path: pathlib.Path, logins: dict[str, str]) -> pathlib.Path:
    """Writes what `podman login` does."""
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(json.dumps({"auths": {server: {"auth": base64.b64encode(login.encode()).decode()} for server, login in logins.items()}}))
    return path


def _isolated(name: str, *words: Any) -> list[Any]:
    """Hides the machine's own container sockets and storage, where the clients would write despite their options."""
    script = 'for d in /run /var/lib /var/cache /opt /dev/shm; do mount -t tmpfs tmpfs $d || exit; done; exec "$@"'
    return [tool("unshare"), "--mount", "sh", "-c", script, "sh", tool(name), *words]


class PullFailed(AssertionError):
    pass


@dataclasses.dataclass
class Clients:
    """containerd, podman, skopeo and Docker Engine on one host. Each pull starts with empty storage, and returns digests that include the image's ID."""

    host: Host
    folder: pathlib.Path
    registry: Registry
    mirror: str = ""  # ADDRESS:PORT/NAME; empty: they pull directly
    login: str = ""
    identity_token: str = ""  # for podman and skopeo

    def skopeo(self, name: str, *options: str, layout: str = "dir") -> set[str]:
        """With the layout "dir" it pulls one layer at a time, and with "oci" six, like podman."""
        home = self._home()
        self._run(home, "skopeo", "--registries-conf", home / "registries.conf", "copy", *options, f"docker://{self.registry.address}/{name}",
                  f"{layout}:{home}/image")
        return {f"sha256:{path.name}" for path in (home / "image").rglob("?" * 64)}

    def podman(self, name: str) -> set[str]:
        home = self._home()
        output = self._run(home, "podman", "--root", home / "root", "--runroot", "/run/podman-test", "--storage-driver", "vfs",
                           "--network-config-dir", home, "--cgroup-manager", "cgroupfs", "--events-backend", "none", "pull",
                           f"{self.registry.address}/{name}")
        return {f"sha256:{output.strip()}"}

    def containerd(self, name: str) -> set[str]:
        home = self._home()
        (home / "config.toml").write_text('version = 2\ndisabled_plugins = ["io.containerd.grpc.v1.cri"]\n')
        mirror = f'[host."http://{self.mirror.partition("/")[0]}"]\ncapabilities = ["pull", "resolve"]\n' if self.mirror else "[host]\n"
        (home / self.registry.address).mkdir()
        (home / self.registry.address / "hosts.toml").write_text(f'server = "{self.registry.url}"\n{mirror}')
        daemon = _isolated("containerd", "-c", home / "config.toml", "--root", home / "root", "--state", home / "state", "-a", home / "sock")
        with Background(daemon, home / "log", self.host, env={"PATH": os.environ["PATH"]}) as running:
            running.wait_for("successfully booted")
            self._run(home, "ctr", "-a", home / "sock", "--connect-timeout", f"{PATIENCE}s", "images", "pull", "--snapshotter", "native",
                      "--hosts-dir", home, *(["--user", self.login] if self.login else []), f"{self.registry.address}/{name}")
        return {f"sha256:{path.name}" for path in home.glob("root/io.containerd.content.v1.content/blobs/sha256/*")}

    def docker(self, name: str) -> set[str]:
        """Docker Engine mirrors only Docker Hub, which a test host cannot reach."""
        home = self._home()
        (home / "daemon.json").write_text(json.dumps({"registry-mirrors": [f"http://{self.mirror.partition('/')[0]}"]}))
        # The engine writes a key to /etc/docker, and does not start without control groups, which a test host's /sys lacks.
        script = '{ [ ! -d /etc/docker ] || mount -t tmpfs tmpfs /etc/docker; } && mount -t cgroup2 -o ro none /sys/fs/cgroup && exec "$@"'
        engine = _isolated("sh", "-c", script, "sh", tool("dockerd"), "--config-file", home / "daemon.json", "--data-root", home / "root",
                           "--host", f"unix://{home}/sock", "--storage-driver", "vfs", "--bridge", "none", "--iptables=false", "--ip-forward=false")
        with Background(engine, home / "log", self.host, env={"PATH": os.environ["PATH"]}) as running:
            running.wait_for("API listen on")
            self._run(home, "docker", "--host", f"unix://{home}/sock", "pull", name)
            return set(self._run(home, "docker", "--host", f"unix://{home}/sock", "images", "--quiet", "--no-trunc").split())

    def _home(self) -> pathlib.Path:
        home = pathlib.Path(tempfile.mkdtemp(dir=self.folder))
        mirror = f'[[registry.mirror]]\nlocation = "{self.mirror}"\ninsecure = true\n' if self.mirror else ""
        (home / "registries.conf").write_text(f'[[registry]]\nlocation = "{self.registry.address}"\ninsecure = true\n{mirror}')
        auth_file(home / "auth.json", {server: self.login for server in (self.registry.address, self.mirror) if server and self.login})
        if self.identity_token:
            entry = {"auth": base64.b64encode(b"00000000:").decode(), "identitytoken": self.identity_token}
            (home / "auth.json").write_text(json.dumps({"auths": {self.mirror: entry}}))
        return home

    def _run(self, home: pathlib.Path, name: str, *words: Any) -> str:
        environment = {"PATH": os.environ["PATH"], "HOME": home, "TMPDIR": home, "REGISTRY_AUTH_FILE": home / "auth.json",
                       "CONTAINERS_REGISTRIES_CONF": home / "registries.conf"}
        done = run(_isolated(name, *words), self.host, env=environment)
        if done.returncode != 0:
            raise PullFailed(f"{name} failed: {done.stderr}")
        return done.stdout
