"""For the setup of a transcript: a mock hub on 10.0.0.1:8000 with acme/tiny, and a registry on 10.0.0.1:5000 with team/app:v1.

It creates .upstreams/ready once both serve, and ends with the transcript's network."""

import pathlib
import signal
import subprocess
import sys
import types

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))

from shoal_testing.hub import Hub
from shoal_testing.registry import Image, Registry

origin = types.SimpleNamespace(address="10.0.0.1", namespace="/proc/self/ns/net", popen=subprocess.Popen)
Hub((origin.address, 8000)).commit("acme/tiny", {"config.json": b"{}", "model.safetensors": bytes(2 << 20)})
with Registry(origin, pathlib.Path(".upstreams").resolve()) as registry:
    registry.push("team/app:v1", Image("app"))
    (registry.folder / "ready").touch()
    signal.pause()
