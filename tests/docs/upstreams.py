"""For the setup of a transcript: a mock hub on 10.0.0.1:8000 with acme/tiny, and a registry on 10.0.0.1:5000 with team/app:v1.

A mock object store on 10.0.0.1:9000 has the private prefix models/nightly/ and the public object images/disk.iso. With the argument `sources`,
the model also has an ONNX file, and there is no registry.

It creates .upstreams/ready once both serve, and ends with the transcript's network."""

import pathlib
import signal
import subprocess
import sys
import types

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))

from shoal_testing.hub import Hub
from shoal_testing.registry import Image, Registry
from shoal_testing.s3 import ObjectStore

MODEL = {"config.json": b"{}", "model.safetensors": bytes(2 << 20)}

origin = types.SimpleNamespace(address="10.0.0.1", namespace="/proc/self/ns/net", popen=subprocess.Popen)
folder = pathlib.Path(".upstreams").resolve()
hub = Hub((origin.address, 8000))
store = ObjectStore(key="example", secret="example", region="us-east-1", at=(origin.address, 9000))
store.objects = {"/images/disk.iso": bytes(4 << 20), **{f"/models/nightly/{name}": content for name, content in MODEL.items()}}
store.public.add("images")
if sys.argv[1:] == ["sources"]:
    hub.commit("acme/tiny", {**MODEL, "model.onnx": b"1"})
    folder.mkdir()
    (folder / "ready").touch()
    signal.pause()
else:
    hub.commit("acme/tiny", MODEL)
    with Registry(origin, folder) as registry:
        registry.push("team/app:v1", Image("app"))
        (registry.folder / "ready").touch()
        signal.pause()
