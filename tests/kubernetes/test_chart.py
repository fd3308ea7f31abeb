"""What the chart renders for other values and in other tools. It needs helm, but no cluster."""

import json
import pathlib
import shutil
import tempfile
import tomllib
import unittest
from typing import Any

import yaml
from shoal_testing.processes import run

CHART = pathlib.Path(__file__).resolve().parents[2] / "packaging/helm/shoal"
Json = dict[str, Any]
REQUIRED = {"image": {"registry": "registry.example"}, "channels": [{"name": "llm/prod"}]}
LINUX = {"kubernetes.io/os": "linux", "kubernetes.io/arch": "amd64"}


def pod_of(one: Json) -> Json:
    spec = one.get("spec") or {}
    return dict(spec if one["kind"] == "Pod" else spec.get("jobTemplate", {}).get("spec", spec).get("template", {}).get("spec", {}))


def selects(pod: Json, labels: dict[str, str]) -> bool:
    terms = pod["affinity"]["nodeAffinity"]["requiredDuringSchedulingIgnoredDuringExecution"]["nodeSelectorTerms"]
    return any(all((labels.get(rule["key"]) in rule["values"]) == (rule["operator"] == "In") for rule in term["matchExpressions"]) for term in terms)


class Chart(unittest.TestCase):
    def setUp(self) -> None:
        self.directory = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.objects: dict[tuple[str, str], Json] = {}

    def render(self, chart: pathlib.Path = CHART, **values: Any) -> None:
        (self.directory / "values.json").write_text(json.dumps(values if "shoal" in values else {**REQUIRED, **values}))
        done = run(["helm", "template", "release", chart, "--kube-version", "1.34.0", "--values", self.directory / "values.json"])
        self.assertEqual(done.returncode, 0, done.stderr)
        self.objects = {(one["kind"], one["metadata"]["name"]): one for one in yaml.safe_load_all(done.stdout) if one}

    def daemon_pod(self) -> Json:
        return pod_of(self.objects["DaemonSet", "shoal"])

    def daemon_config(self) -> Json:
        return dict(tomllib.loads(self.objects["ConfigMap", "shoal"]["data"]["daemon.toml"])["daemon"])

    def test_no_pod_selects_a_node_that_cannot_run_it(self) -> None:
        self.render()
        pods = [pod for pod in map(pod_of, self.objects.values()) if pod]
        self.assertEqual(len(pods), 6)
        for pod in pods:
            self.assertTrue(selects(pod, LINUX) and selects(pod, {**LINUX, "kubernetes.io/arch": "arm64"}))
            for other in ({"kubernetes.io/os": "windows"}, {"kubernetes.io/arch": "s390x"}, {"eks.amazonaws.com/compute-type": "fargate"},
                          {"type": "virtual-kubelet"}):
                self.assertFalse(selects(pod, {**LINUX, **other}), other)
        self.render(image={"registry": "registry.example", "architectures": ["amd64"]})
        self.assertFalse(selects(self.daemon_pod(), {**LINUX, "kubernetes.io/arch": "arm64"}))

    def test_an_affinity_applies_in_addition_to_that_of_the_chart(self) -> None:
        terms = [{"matchExpressions": [{"key": "pool", "operator": "In", "values": [pool]}]} for pool in ("a", "b")]
        others: Json = {"requiredDuringSchedulingIgnoredDuringExecution": [{"topologyKey": "rack"}]}
        self.render(daemon={"affinity": {"nodeAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": {"nodeSelectorTerms": terms}},
                                         "podAntiAffinity": others}})
        self.assertEqual([selects(self.daemon_pod(), {**LINUX, "pool": pool}) for pool in "abc"], [True, True, False])
        self.assertFalse(selects(self.daemon_pod(), {**LINUX, "pool": "b", "type": "virtual-kubelet"}))
        self.assertEqual(self.daemon_pod()["affinity"]["podAntiAffinity"], others)

    def test_a_yielding_daemon_has_the_least_weight_unless_one_is_chosen(self) -> None:
        for daemon, cpu in (({}, "100m"), ({"config": {"yield": True}}, "10m"), ({"config": {"yield": True}, "resources": {"requests": {"cpu": 2}}}, 2)):
            self.render(daemon=daemon)
            self.assertEqual(self.daemon_pod()["containers"][0]["resources"]["requests"], {"cpu": cpu, "memory": "128Mi"})

    def test_only_a_configured_control_port_is_opened(self) -> None:
        self.render()
        self.assertTrue(self.daemon_config()["no-rpc-port"])
        self.render(daemon={"config": {"rpc-listen": ["127.0.0.1:9091"]}})
        self.assertFalse(self.daemon_config()["no-rpc-port"])

    def test_the_daemon_uses_the_dns_of_the_cluster_only_for_services(self) -> None:
        cases: list[tuple[str, Json]] = [
            ("Default", {}),
            ("Default", {"daemon": {"env": [{"name": "no_proxy", "value": "localhost,.svc"}]}}),
            ("ClusterFirstWithHostNet", {"daemon": {"env": [{"name": "https_proxy", "value": "http://squid.infra.svc:3128"}]}}),
            ("ClusterFirstWithHostNet", {"mirror": {"hub": "http://hub.models.svc.cluster.local"}}),
            ("ClusterFirstWithHostNet", {"daemon": {"dnsPolicy": "ClusterFirstWithHostNet"}}),
            ("Default", {"containerd": {"enabled": False}, "daemon": {"dnsPolicy": "Default"}})]
        for policy, values in cases:
            with self.subTest(values):
                self.render(**values)
                self.assertEqual(self.daemon_pod()["dnsPolicy"], policy)
                self.assertEqual(("Role", "shoal") in self.objects, policy == "Default")

    def test_the_agent_may_change_nodes_only_for_labels_or_a_taint(self) -> None:
        for node, verbs in (({}, ["get"]), ({"releaseLabels": True}, ["get", "patch"])):
            self.render(node=node)
            self.assertEqual(self.objects["ClusterRole", "shoal"]["rules"][0]["verbs"], verbs)
        self.render(node={"zone": False})
        self.assertNotIn(("ClusterRole", "shoal"), self.objects)
        self.assertNotIn("hostPath", json.dumps(self.objects["Deployment", "shoal-publisher"]))

    def test_an_assigned_channel_is_left_to_the_nodes_labels(self) -> None:
        self.render(node={"zone": False}, channels=[{"name": "base"}, {"name": "llm/prod", "assigned": True}])
        pod = json.dumps(self.daemon_pod())
        self.assertEqual(["--follow=base" in pod, "--follow=llm/prod" in pod, "--host-labels" in pod], [True, False, True])
        self.assertEqual(self.objects["ClusterRole", "shoal"]["rules"][0]["verbs"], ["get"])

    def test_an_object_store_is_one_more_upstream(self) -> None:
        self.render(mirror={"upstreams": ["s3://models/llm"]})
        self.assertIn("s3://models/llm", json.dumps(list(self.objects.values())))

    def test_as_flux_takes_it_from_git(self) -> None:
        chart = pathlib.Path(shutil.copytree(CHART, self.directory / "shoal", symlinks=True))
        self.assertEqual([path for path in chart.rglob("*") if path.is_symlink()], [])
        description = yaml.safe_load((chart / "Chart.yaml").read_text())
        (chart / "Chart.yaml").write_text(json.dumps({**description, "version": description["version"] + "+0123456789ab"}))
        self.render(chart, monitoring={"alerts": True, "dashboards": True})
        self.assertEqual(self.daemon_pod()["containers"][0]["image"], f"registry.example/shoal:{description['version']}")
        self.assertTrue(self.objects["PrometheusRule", "shoal"]["spec"]["groups"])
        self.assertEqual(len(self.objects["ConfigMap", "shoal-dashboards"]["data"]), 3)

    def test_as_a_subchart_with_a_condition(self) -> None:
        self.render()
        alone = self.daemon_pod()
        parent = self.directory / "parent"
        shutil.copytree(CHART, parent / "charts/shoal")
        (parent / "Chart.yaml").write_text(json.dumps({"apiVersion": "v2", "name": "parent", "version": "9.0.0",
                                                       "dependencies": [{"name": "shoal", "version": "*", "condition": "shoal.enabled"}]}))
        self.render(parent, **{"shoal": {**REQUIRED, "enabled": True}, "global": {"team": "a"}})
        self.assertEqual(self.daemon_pod(), alone)
        self.render(parent, shoal={"enabled": False})
        self.assertEqual(self.objects, {})
