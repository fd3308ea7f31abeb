"""An installation of release 0.6.0, from its own chart and images, is upgraded. Each test builds on the ones before it."""

import json
import os

from cluster import KUBE, ROOT, Json, command, create, output_of, pod, push_shoal, push_workload, shoal, shoal_pods
from installation import (CHART, SIZE, ClusterTest, helm_install, helm_test, helm_upgrade, provide_tracker_volume, publisher, release_label, secrets,
                          upstream_values)
from shoal_testing.processes import wait_until

RELEASE_COMMIT = "b8fa7f6"
RELEASED = KUBE / "released"
NODES = ("node1", "node2")


def blobs(node: str) -> set[str]:
    return {blob["digest"] for blob in json.loads(shoal(node, "mirror", "list", "--json"))[0]["blobs"]}


def weights_inodes() -> list[int]:
    return [(KUBE / node / "var/lib/shoal/downloads/llm-prod/current/weights.bin").stat().st_ino for node in NODES]


class Upgrade(ClusterTest):
    image: str
    first_secrets: list[Json]
    first_blobs: set[str]
    first_inodes: list[int]

    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        RELEASED.mkdir()
        command("git", "-c", "safe.directory=*", "-C", ROOT, "archive", "-o", KUBE / "released.tar", RELEASE_COMMIT, "packaging", "examples")
        command("tar", "-xf", KUBE / "released.tar", "-C", RELEASED)
        command(RELEASED / "packaging/image/build-images.sh", "--for-tests", os.environ["SHOAL_RELEASED_BIN"], "--out", RELEASED)
        push_shoal(RELEASED / "images", "registry.example/released")
        provide_tracker_volume()

    def publish(self, release: str) -> None:
        self.hub.commit("org/llm", {"version": release.encode(), "weights.bin": os.urandom(1 << 20)})
        publisher("publish", "llm/prod", "hf://org/llm")
        self.await_release(release)

    def await_release(self, release: str) -> None:
        wait_until(lambda: [release_label(node) for node in NODES] == [release] * len(NODES), f"all nodes have release {release}")
        self.assertEqual(command("kubectl", "-n", "work", "exec", "reader", "--", "cat", "/data/current/version"), release)

    def test_1_the_released_chart_gets_a_channel_and_a_cached_image(self) -> None:
        helm_install(RELEASED / "packaging/helm/shoal", image={"registry": "registry.example/released"}, **upstream_values(),
                     channels=[{"name": "llm/prod", "namespaces": ["work"]}], node={"releaseLabels": True})
        cls = type(self)
        cls.image = push_workload("app:1", SIZE)
        create("Pod", "reader", pod("sleep inf", "node1", cls.image, "shoal-llm-prod"))
        command("kubectl", "-n", "work", "wait", "--for", "condition=Ready", "pod/reader", "--timeout", "3m")
        self.publish("1")
        cls.first_secrets, cls.first_blobs, cls.first_inodes = secrets(), blobs("node1"), weights_inodes()
        self.assertGreaterEqual(self.registry.blob_bytes(cls.image, to_mirrors=True), SIZE)

    def test_2_an_upgrade_keeps_the_secrets_and_the_releases(self) -> None:
        helm_upgrade(CHART, "--reuse-values", "--set", "image.registry=registry.example/infra")
        for one in (*shoal_pods().values(), *shoal_pods("shoal-tracker").values(), *shoal_pods("shoal-publisher").values()):
            self.assertRegex(one["spec"]["containers"][0]["image"], "^registry.example/infra/")
        self.assertEqual(secrets(), self.first_secrets)
        self.await_release("1")
        self.assertEqual(weights_inodes(), self.first_inodes)
        self.assertIn("containerd pulled through this node's mirror", helm_test())

    def test_3_the_cache_serves_another_node(self) -> None:
        self.assertLessEqual(self.first_blobs, blobs("node1"))
        self.registry.sent.clear()
        create("Pod", "later", pod("echo started", "node2", self.image))
        self.assertIn("started", output_of("later"))
        self.assertLess(sum(self.registry.blob_bytes(self.image, to_mirrors) for to_mirrors in (True, False)), SIZE / 100)

    def test_4_the_channel_continues(self) -> None:
        self.publish("2")
        publisher("rollback", "llm/prod")
        self.await_release("1")
