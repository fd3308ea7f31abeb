"""Commands for the cluster that run.sh has started, and a registry whose traffic the tests can count, pause and stop."""

import base64
import hashlib
import http.client
import json
import os
import pathlib
import shutil
import ssl
import subprocess
import tempfile
import threading
from collections.abc import Iterable
from typing import Any

from shoal_testing.mock_http import MockHandler, MockServer
from shoal_testing.processes import wait_until

ROOT = pathlib.Path(__file__).resolve().parents[2]
KUBE = pathlib.Path(os.environ["KUBE"])
Json = dict[str, Any]


def command(*words: object, text: str = "", fails: bool = False) -> str:
    """The standard output, or both outputs of a command that is expected to fail."""
    done = subprocess.run([str(word) for word in words], input=text, capture_output=True, text=True, timeout=600)
    assert (done.returncode != 0) == fails, f"{words} ended with {done.returncode}:\n{done.stdout}{done.stderr}"
    return done.stdout + done.stderr if fails else done.stdout


def get(*words: str, namespace: str = "shoal") -> Json:
    return dict(json.loads(command("kubectl", "-n", namespace, "get", *words, "-o", "json")))


def create(kind: str, name: str, spec: Json, namespace: str = "work") -> None:
    version = "apps/v1" if kind == "Deployment" else "v1"
    command("kubectl", "-n", namespace, "create", "-f", "-", text=json.dumps({"apiVersion": version, "kind": kind, "metadata": {"name": name}, "spec": spec}))


def pod(script: str, node: str = "", image: str = "registry.example/busybox:1", claim: str = "", mount: Json | None = None, **container: Any) -> Json:
    """The spec of a pod that runs a shell script once. A claim is mounted at /data, unless `mount` says otherwise."""
    container = {"name": "main", "image": image, "command": ["sh", "-ec", script], **container}
    spec: Json = {"restartPolicy": "Never", "terminationGracePeriodSeconds": 1, "containers": [container], "tolerations": [{"key": "gpu", "operator": "Exists"}]}
    if node:
        spec["nodeSelector"] = {"kubernetes.io/hostname": node}
    if claim:
        spec["volumes"] = [{"name": "data", "persistentVolumeClaim": {"claimName": claim}}]
        container["volumeMounts"] = [{"name": "data", "mountPath": "/data", **(mount or {})}]
    return spec


def output_of(name: str, namespace: str = "work") -> str:
    """Waits for a pod's success."""
    phase = wait_until(lambda: {get("pod", name, namespace=namespace)["status"]["phase"]} & {"Succeeded", "Failed"}, f"the pod {name} ends")
    log = command("kubectl", "-n", namespace, "logs", name)
    assert phase == {"Succeeded"}, log
    return log


def shoal_pods(name: str = "shoal") -> dict[str, Json]:
    """By node."""
    return {one["spec"].get("nodeName", ""): one for one in get("pods", "-l", f"app.kubernetes.io/name={name}")["items"]}


def is_ready(one: Json) -> bool:
    return any(condition["type"] == "Ready" and condition["status"] == "True" for condition in one["status"].get("conditions", []))


def shoal(node: str, *words: str, container: str = "daemon", fails: bool = False) -> str:
    return command("kubectl", "-n", "shoal", "exec", shoal_pods()[node]["metadata"]["name"], "-c", container, "--", "shoal", *words, fails=fails)


def static_volume(name: str, path: pathlib.Path | str, claim: str, namespace: str) -> None:
    """A directory that every node has, as a volume for this claim."""
    create("PersistentVolume", name, {"accessModes": ["ReadWriteOnce"], "capacity": {"storage": "1Gi"}, "hostPath": {"path": str(path)},
                                      "claimRef": {"namespace": namespace, "name": claim}})


def containerd_files(node: str) -> dict[str, tuple[int, int, bytes]]:
    """The mode, owner and content of everything in the node's /etc/containerd."""
    root = KUBE / node / "etc/containerd"
    return {str(path.relative_to(root)): (path.stat().st_mode, path.stat().st_uid, path.read_bytes() if path.is_file() else b"") for path in root.rglob("*")}


def push_workload(name: str, size: int, programs: Iterable[pathlib.Path] = ()) -> str:
    """Pushes busybox with `size` random bytes and the system's libraries for `programs`. Returns the image's name at other.example."""
    with tempfile.TemporaryDirectory() as directory:
        root = pathlib.Path(shutil.copytree(KUBE / "image", f"{directory}/root", symlinks=True))
        (root / "payload").write_bytes(os.urandom(size))
        for program in programs:
            for library in command("ldd", program).split():
                if library.startswith(("/lib", "/usr/lib")):
                    (root / library[1:]).parent.mkdir(parents=True, exist_ok=True)
                    shutil.copy(library, root / library[1:])
        command("push_image", name, root, '{"Env": ["PATH=/bin"]}')
    return f"other.example/{name}"


def push_shoal(images: pathlib.Path, location: str) -> None:
    """Pushes both images of build-images.sh, as the guide does."""
    for name in ("shoal", "shoal-tracker"):
        version = json.loads((images / name / "index.json").read_text())["manifests"][0]["annotations"]["org.opencontainers.image.ref.name"]
        command("skopeo", "--insecure-policy", "copy", "--all", f"oci:{images / name}", f"docker://{location}/{name}:{version}")


def push_variant(name: str, tag: str) -> None:
    """Pushes one of shoal's images with another configuration blob, which nodes must download."""
    with tempfile.TemporaryDirectory() as directory:
        command("skopeo", "--insecure-policy", "--tmpdir", directory, "copy", f"oci:{KUBE}/images/{name}", f"dir:{directory}/image")
        image = pathlib.Path(directory, "image")
        manifest = json.loads((image / "manifest.json").read_text())
        config = (image / manifest["config"]["digest"].removeprefix("sha256:")).read_bytes() + b" " * len(tag)
        (image / hashlib.sha256(config).hexdigest()).write_bytes(config)
        manifest["config"].update(digest=f"sha256:{hashlib.sha256(config).hexdigest()}", size=len(config))
        (image / "manifest.json").write_text(json.dumps(manifest))
        command("skopeo", "--insecure-policy", "copy", f"dir:{image}", f"docker://registry.example/infra/{name}:{tag}")


class WorkloadRegistry(MockServer):
    """https://other.example, a proxy of the cluster's registry. The repository `private` needs alice's password."""

    def __init__(self) -> None:
        self.sent: list[tuple[str, bool, int]] = []  # the path, whether a mirror asked, and a number of bytes
        self.flowing = threading.Event()  # while it is clear, a blob pauses after its first MiB
        self.flowing.set()
        self.paused = threading.Event()
        super().__init__(_Proxy, ("10.0.0.3", 443), tls=(KUBE / "tls.crt", KUBE / "tls.key"))

    def blob_bytes(self, image: str, to_mirrors: bool) -> int:
        prefix = f"/v2/{image.partition('/')[2].partition(':')[0]}/blobs/"
        return sum(size for path, mirror, size in self.sent if path.startswith(prefix) and mirror == to_mirrors)

    def close(self) -> None:
        self.flowing.set()
        super().close()


class _Proxy(MockHandler):
    server: WorkloadRegistry

    def do_GET(self) -> None:
        if self.path.startswith("/v2/private/") and self.headers["Authorization"] != "Basic " + base64.b64encode(b"alice:password").decode():
            self.send_response_only(401)
            self.send_header("WWW-Authenticate", 'Basic realm="other"')
            return self.end_headers()
        connection = http.client.HTTPSConnection("registry.example", context=ssl.create_default_context(cafile=KUBE / "ca.crt"))
        try:
            connection.request(self.command, self.path, headers={name: self.headers[name] for name in ("Accept", "Range") if name in self.headers})
            response = connection.getresponse()
            self.send_response_only(response.status)
            for name, value in response.getheaders():
                self.send_header(name, value)
            self.end_headers()
            while part := response.read(1 << 20):
                self.server.sent.append((self.path, self.headers["User-Agent"].startswith("shoal/"), len(part)))
                self.wfile.write(part)
                if len(part) == 1 << 20 and not self.server.flowing.is_set():
                    self.server.paused.set()
                    self.server.flowing.wait()
        finally:
            connection.close()

    do_HEAD = do_GET
