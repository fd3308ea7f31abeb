"""A Kubernetes node without Kubernetes: a real containerd with a platform's configuration, the daemon and the agent.

Each file in tests/containerd/platforms imitates the settings of one platform that concern pulls. It has these keys:

    containerd   the releases that the platform uses
    hosts_dir    the chart's containerd.hostsDir
    config_file  the chart's containerd.configFile, which is also the file that containerd reads
    failing      the registries from which the node cannot pull even without shoal, besides untrusted.example
    mirrored     the registries whose layers must pass through the mirror
    files        the node's files by their paths; the text "private authority" stands for that certificate
"""

import base64
import os
import pathlib
import re
import tomllib
from typing import Any

from fleet_support import with_etc
from mirror_fleet import MirrorFleet
from shoal_testing.certificates import make_certificate
from shoal_testing.mock_http import KeepAliveHandler, MockServer
from shoal_testing.processes import PATIENCE, Background, run, wait_until
from shoal_testing.registry import LOGIN, Image, digest_of
from shoal_testing.tools import program, tool

PLATFORMS = pathlib.Path(__file__).parents[1] / "containerd/platforms"

# The registries that need the node's own settings. cached.example has no address, and its images are below a path of cache.example.
SPECIAL = ("private.example", "insecure.example", "cached.example")
# secret.example needs the pod's pull secret, and account.example credentials in containerd's configuration.
REGISTRIES = ("public.example", "secret.example", "account.example", "untrusted.example", "localhost:5001", *SPECIAL)


def read_platform(name: str) -> dict[str, Any]:
    return tomllib.loads((PLATFORMS / f"{name}.toml").read_text())


def protobuf_field(number: int, value: bytes) -> bytes:
    """A string or a message in the wire format of Protocol Buffers."""
    assert len(value) < 128, "the length must fit one byte"
    return bytes([number << 3 | 2, len(value)]) + value


class Images(MockServer):
    """Serves the same `images` under every host name, and records in `receivers` whether the mirror has fetched a repository's layer."""

    images: dict[str, Image]
    receivers: dict[str, set[str]]


class ImageHandler(KeepAliveHandler):
    server: Images

    def do_GET(self) -> None:
        host, login = self.headers["Host"], "Basic " + base64.b64encode(LOGIN.encode()).decode()
        if host in ("secret.example", "account.example") and self.headers["Authorization"] != login:
            self.reply(401, WWW_Authenticate='Basic realm="test"')
            return
        path = self.path.partition("?")[0]
        found = re.fullmatch(f"/v2{'/proxy' if host == 'cache.example' else ''}/([^/]+)/(manifests|blobs)/(.+)", path)
        if not found or found[1] not in self.server.images:
            self.reply(200 if path == "/v2/" else 404)
            return
        repository, kind, version = found.groups()
        image = self.server.images[repository]
        body = image.manifest if kind == "manifests" else image.blobs[version]
        if self.command == "GET" and version in image.layers:
            self.server.receivers.setdefault(repository, set()).add(self.headers["User-Agent"].partition("/")[0])
        content_type = "application/vnd.oci.image.manifest.v1+json" if kind == "manifests" else "application/octet-stream"
        self.reply(200, body, Content_Type=content_type, Docker_Content_Digest=digest_of(body))

    do_HEAD = do_GET


class ContainerdNode(MirrorFleet):
    def setUp(self) -> None:
        super().setUp()
        self.root = self.small_disk("node", "64m")
        self.with_node_etc = with_etc(self.root / "etc")
        self.socket = self.folder / "containerd.sock"
        self.images: dict[str, Image] = {}
        self.receivers: dict[str, set[str]] = {}
        for directory in ("etc/docker/certs.d", "var/lib"):
            (self.root / directory).mkdir(parents=True)
        addresses = "127.0.0.1 localhost\n"
        for name, host, names in (("public", self.origin, ("public", "secret", "account", "cache")), ("private", self.outsider, ("private", "insecure", "untrusted"))):
            tls = self.folder / f"{name}.crt", self.folder / f"{name}.key"
            make_certificate(*tls, name=name, alt_name=",".join(f"DNS:{one}.example" for one in names))
            self.serve(Images(ImageHandler, (host.address, 443), host, tls))
            addresses += "".join(f"{host.address} {one}.example\n" for one in names)
        self.serve(Images(ImageHandler, ("127.0.0.1", 5001), self.member))
        self.write("node/etc/hosts", addresses)
        self.write("node/etc/nsswitch.conf", "hosts: files\n")
        self.write("node/etc/ssl/certs/ca-certificates.crt", (self.folder / "public.crt").read_text())

    def serve(self, server: Images) -> None:
        server.images, server.receivers = self.images, self.receivers
        self.enterContext(server)

    def start_on_node(self, *words: object) -> Background:
        """The program gets the node's /etc and /var/lib, and cannot reach the machine's own sockets."""
        # containerd writes to /opt, which may also hold the programs under test.
        script = ('for d in /run /dev/shm; do mount -t tmpfs tmpfs $d || exit; done; mkdir /run/opt /run/work && '
                  'mount -t overlay none -o lowerdir=/opt,upperdir=/run/opt,workdir=/run/work /opt && '
                  'mount --bind "$0/var/lib" /var/lib && exec "$@"')
        command = [tool("unshare"), "--mount", "sh", "-c", script, self.root, *self.with_node_etc, *words]
        started: Background = self.keep(Background(command, host=self.member, **self.next_options(self.fleet)))
        return started

    def call_cri(self, method: str, message: bytes) -> bool:
        """Calls containerd as the kubelet does, with gRPC, and returns whether that succeeded."""
        request = self.write("request", b"\0" + len(message).to_bytes(4, "big") + message)
        done = run([tool("curl"), "--max-time", PATIENCE, "--http2-prior-knowledge", "--unix-socket", self.socket, "--dump-header", "-",
                    "--output", os.devnull, "--header", "Content-Type: application/grpc", "--header", "TE: trailers", "--data-binary", f"@{request}",
                    f"http://localhost/runtime.v1.ImageService/{method}"], **self.options("none"))
        return "grpc-status: 0" in done.stdout

    def pull(self, registry: str, repository: str) -> set[str]:
        """Pulls a new image, and returns the programs that have downloaded its layer; none if the pull fails."""
        self.images[repository] = Image(repository, (20_000,))
        request = protobuf_field(1, protobuf_field(1, f"{registry}/{repository}:1".encode()))
        if registry == "secret.example":
            user, password = LOGIN.encode().split(b":")
            request += protobuf_field(2, protobuf_field(1, user) + protobuf_field(2, password))
        return self.receivers[repository] if self.call_cri("PullImage", request) else set()

    def pull_from_all(self, prefix: str) -> dict[str, set[str]]:
        return {registry: self.pull(registry, f"{prefix}-{registry.partition(':')[0]}") for registry in REGISTRIES}

    def wait_for_ready_pod(self, text: str) -> None:
        def matches() -> bool:
            done = run([program("shoal"), "node", "status", "--status-file", self.folder / "status"])
            return done.returncode == 0 and text in done.stdout
        wait_until(matches, f"the pod is ready, and its status has '{text}'")

    def node_files(self) -> dict[pathlib.Path, bytes]:
        return {path: path.read_bytes() if path.is_file() else b"" for top in ("etc", "var") for path in (self.root / top).rglob("*")}

    def compare_pulls(self, name: str, containerd: object) -> None:
        platform = read_platform(name)
        for path, text in platform["files"].items():
            self.write(f"node{path}", (self.folder / "private.crt").read_text() if text == "private authority" else text)
        (self.root / platform["hosts_dir"].lstrip("/")).mkdir(parents=True, exist_ok=True)
        self.start_on_node(containerd, "--config", platform["config_file"], "--root", self.root / "containerd", "--state", self.root / "state",
                           "--address", self.socket).wait_for("successfully booted")
        wait_until(lambda: self.call_cri("ListImages", b""), "containerd answers")
        failing = ("untrusted.example", *platform["failing"])
        before = self.pull_from_all("before")
        # Whether containerd uses plain HTTP for localhost depends on its release.
        self.assertEqual({registry for registry in REGISTRIES if not before[registry]} - {"localhost:5001"}, set(failing), self.logs())
        files = self.node_files()

        self.start_tracker(self.fleet)
        daemon = self.start_on_node(program("shoal"), "daemon", "--state-dir=state", "--mirror-upstream=*")
        agent = self.start_on_node(program("shoal"), "node", "run", "--status-file=status", "--hosts-dir", platform["hosts_dir"],
                                   "--containerd-config", platform["config_file"])
        self.wait_for_ready_pod("unknown  containerd: has not pulled")
        self.assertEqual(self.pull_from_all("after"), before | {registry: {"shoal"} for registry in platform["mirrored"]}, self.logs())
        # A request that fails at the mirror would delay the pull.
        self.assertEqual([registry for registry in SPECIAL if registry not in failing and f"after-{registry}" in daemon.output()], [], daemon.output())
        self.wait_for_ready_pod("ready    containerd: has pulled" if platform["mirrored"] else "unknown  containerd: has not pulled")
        self.assertEqual(agent.stop(), 0)
        self.assertEqual(self.node_files(), files)
