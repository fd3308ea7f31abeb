"""How many copies of an image or a release enter each of two zones. The nodes share one subnet, so only their labels differ."""

import os
import sys
from collections.abc import Iterable

from cluster import command, create, output_of, pod, push_workload, shoal
from installation import SIZE, ClusterTest, helm_install, provide_tracker_volume, publisher, release_label, upstream_values
from shoal_testing.processes import wait_until

ZONES = {"node1": "a", "node2": "a", "node3": "b", "node4": "b", "node5": "b"}
MAX_COPIES = 1.25


def nodes_in(zone: str) -> list[str]:
    return [node for node in ZONES if ZONES[node] == zone]


def copies_from_other_zone(zone: str) -> float:
    """Since the start of the test, with the packets' headers and the tracker's traffic."""
    rules = [line.split() for node in nodes_in(zone) for line in command("on", node, "iptables", "-nvxL", "OTHER-ZONE").splitlines()[2:]]
    copies = sum(int(rule[1]) for rule in rules) / SIZE
    print(f"{copies:.3f} copies into {zone} ", end="", file=sys.stderr)
    return copies


def pull(name: str, image: str, nodes: Iterable[str]) -> None:
    """All the pods are scheduled together."""
    pods = {f"{name}-{node}": node for node in nodes}
    command("kubectl", "cordon", *pods.values())
    for pod_name, node in pods.items():
        create("Pod", pod_name, pod("true", node, image))
    command("kubectl", "uncordon", *pods.values())
    for pod_name in pods:
        output_of(pod_name)


class Zones(ClusterTest):
    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        provide_tracker_volume()
        for node, zone in ZONES.items():
            command("kubectl", "label", "node", node, f"topology.kubernetes.io/zone={zone}")
            others = ",".join(f"10.0.0.1{other[-1]}" for other in ZONES if ZONES[other] != zone)
            for rule in ("-N OTHER-ZONE", "-A OTHER-ZONE", f"-I INPUT -s {others} -j OTHER-ZONE"):
                command("on", node, "iptables", *rule.split())

    def setUp(self) -> None:
        for node in ZONES:
            command("on", node, "iptables", "-Z", "OTHER-ZONE")

    def test_1_each_daemon_gets_the_zone_of_its_node(self) -> None:
        helm_install(**upstream_values(), channels=[{"name": "llm/prod"}], node={"releaseLabels": True},
                     publisher={"nodeSelector": {"topology.kubernetes.io/zone": "a"}})
        for node, zone in ZONES.items():
            wait_until(lambda: {f"ready    zone: {zone}", "ready    tracker"} <= {line.partition(": answers")[0] for line in shoal(
                node, "node", "status", container="agent").splitlines()}, f"{node} has its zone and the tracker")
        wait_until(lambda: "in a zone zone=a" in command("kubectl", "-n", "shoal", "logs", "deploy/shoal-publisher"), "the publisher has its zone")

    def test_2_an_image_of_one_zone_crosses_to_the_other_once(self) -> None:
        image = push_workload("warm:1", SIZE)
        for zone in "ab":
            pull("warm", image, nodes_in(zone))
        self.assertEqual(self.registry.blob_bytes(image, to_mirrors=False), 0)
        upstream = self.registry.blob_bytes(image, to_mirrors=True) / SIZE
        self.assertLess(copies_from_other_zone("a"), MAX_COPIES - 1)
        self.assertTrue(1 <= copies_from_other_zone("b") + upstream - 1 <= MAX_COPIES, f"and {upstream} upstream copies")

    def test_3_a_new_image_enters_each_zone_once(self) -> None:
        image = push_workload("cold:1", SIZE)
        pull("cold", image, ZONES)
        self.assertEqual(self.registry.blob_bytes(image, to_mirrors=False), 0)
        upstream = self.registry.blob_bytes(image, to_mirrors=True) / SIZE
        self.assertTrue(2 <= copies_from_other_zone("a") + copies_from_other_zone("b") + upstream <= 1 + MAX_COPIES, f"and {upstream} upstream copies")

    def test_4_a_release_enters_each_zone_at_most_once(self) -> None:
        self.hub.commit("org/llm", {"weights.bin": os.urandom(SIZE)})
        publisher("publish", "llm/prod", "hf://org/llm")
        wait_until(lambda: all(release_label(node) == "1" for node in ZONES), "all nodes have the release")
        # The publisher sends each piece once, so its own zone imports those that went to the other zone first.
        self.assertLess(copies_from_other_zone("a"), 1)
        self.assertTrue(1 <= copies_from_other_zone("b") <= MAX_COPIES)
