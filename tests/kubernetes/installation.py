"""The chart's release in the cluster that run.sh has started, and the base class of its tests."""

import base64
import json
import os
import pathlib
import subprocess
import sys
import unittest
from typing import Any

from cluster import KUBE, ROOT, Json, WorkloadRegistry, command, get, push_shoal, static_volume
from shoal_testing.hub import Hub

CHART = ROOT / "packaging/helm/shoal"
SIZE = 32 << 20
VALUES: Json = {"image": {"registry": "registry.example/infra"}}


def helm_install(chart: pathlib.Path = CHART, **values: Any) -> None:
    """Installs or upgrades the release, with these values added to the earlier ones."""
    VALUES.update(values)
    (KUBE / "values.json").write_text(json.dumps(VALUES))
    helm_upgrade(chart, "--install", "-f", KUBE / "values.json")


def helm_upgrade(chart: pathlib.Path, *options: object) -> None:
    command("helm", "upgrade", "shoal", chart, "-n", "shoal", "--wait", "--timeout", "4m", *options)
    # Helm 3 does not wait for as many pods as may be unavailable.
    command("kubectl", "-n", "shoal", "rollout", "status", "daemonset/shoal", "--timeout", "4m")


def helm_test(fails: bool = False) -> str:
    return command("helm", "test", "shoal", "-n", "shoal", "--logs", fails=fails)


def upstream_values() -> Json:
    """With these values, the mirror can use the test's registries and hub."""
    return {"extraCaCerts": (KUBE / "ca.crt").read_text(), "mirror": {"hub": "http://hub.example:8000"}}


def provide_tracker_volume() -> None:
    (KUBE / "tracker-state").mkdir()
    os.chown(KUBE / "tracker-state", 65532, 65532)
    static_volume("tracker", KUBE / "tracker-state", "shoal-tracker", "shoal")


def publisher(*words: str) -> str:
    return command("kubectl", "-n", "shoal", "exec", "deploy/shoal-publisher", "--", "shoal", *words)


def secrets() -> list[Json]:
    return [get("secret", name)["data"] for name in ("shoal-fleet", "shoal-operator")]


def with_read_token(url: str) -> str:
    """kube-proxy opens the port of a Service a little after its pod is ready."""
    token = base64.b64decode(secrets()[0]["read.token"]).decode()
    return command("curl", "-fsS", "--retry", 5, "--retry-connrefused", "--oauth2-bearer", token, url)


def release_label(node: str) -> str:
    return str(get("node", node)["metadata"]["labels"].get("channel.shoal/llm-prod", ""))


class ClusterTest(unittest.TestCase):
    """Provides the images, the upstreams and the namespaces `shoal` and `work`, and prints the cluster's state after a failure."""

    registry: WorkloadRegistry
    hub: Hub

    @classmethod
    def setUpClass(cls) -> None:
        print(*(command(*words.split()).strip() for words in ("containerd --version", "helm version --short")), sep="\n", file=sys.stderr)
        command(ROOT / "packaging/image/build-images.sh", "--for-tests", os.environ["SHOAL_BIN"], "--out", KUBE)
        push_shoal(KUBE / "images", VALUES["image"]["registry"])
        cls.registry = WorkloadRegistry()
        cls.hub = Hub(("10.0.0.2", 8000))
        cls.addClassCleanup(cls.hub.close)
        for namespace in ("shoal", "work"):
            command("kubectl", "create", "namespace", namespace)
        command("kubectl", "label", "namespace", "work", "pod-security.kubernetes.io/enforce=baseline")

    def run(self, result: Any = None) -> Any:
        result = super().run(result)
        if not result.wasSuccessful():
            for words in ("get pods -A -o wide", "get events -A --field-selector type=Warning",
                          "-n shoal logs -l app.kubernetes.io/name --all-containers --prefix --tail 25 --ignore-errors --max-log-requests 20"):
                subprocess.run(["kubectl", *words.split()], stdout=sys.stderr)
        return result
