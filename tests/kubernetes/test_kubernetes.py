"""The life of one installation on a real cluster. run.sh starts the cluster, and each test builds on the ones before it."""

import base64
import hashlib
import json
import os
import pathlib
import re
import shutil
import signal
import sys
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from cluster import (KUBE, ROOT, Json, command, containerd_files, create, get, is_ready, output_of, pod, push_variant, push_workload, shoal,
                     shoal_pods, static_volume)
from installation import (CHART, SIZE, VALUES, ClusterTest, helm_install, helm_test, provide_tracker_volume, publisher, release_label, secrets,
                          upstream_values, with_read_token)
from shoal_testing.processes import wait_until

NODES = ("node1", "node2", "node3")
TAINT = "shoal/not-ready"
ENDPOINT = "http://shoal-mirror.shoal.svc/hub.example"
CLUSTER_DNS = ("OUTPUT", "-d", "10.0.0.1", "-p", "udp", "--dport", "53", "-j", "DROP")


def agent_status(node: str) -> str:
    return shoal(node, "node", "status", container="agent")


def taints(node: str) -> set[str]:
    return {taint["key"] for taint in get("node", node)["spec"].get("taints", [])}


class Installation(ClusterTest):
    files_before: dict[str, Any]
    first_secrets: list[Json]
    preheated: str

    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        # As on a new node, which has no network plugin yet. This lasts until the first shared pull.
        for node in NODES:
            command("on", node, "iptables", "-A", *CLUSTER_DNS)
        command("on", "node2", "sh", "-c", "busybox httpd -p 9091 >/dev/null 2>&1")  # as Calico does
        command("kubectl", "create", "-f", "-", text=json.dumps({"apiVersion": "v1", "kind": "Node", "metadata": {"name": "fargate", "labels": {
            "kubernetes.io/os": "linux", "kubernetes.io/arch": "amd64", "eks.amazonaws.com/compute-type": "fargate"}}}))
        command("kubectl", "taint", "node", "node3", "gpu=true:NoSchedule")
        create("Service", "shoal", {"ports": [{"port": 80}]}, "shoal")
        # One node has a hosts.toml with a mirror of its own, one has only a certificate, and one has nothing.
        first, second = (KUBE / node / "etc/containerd/certs.d/other.example" for node in NODES[:2])
        for directory in (first, second):
            directory.mkdir()
            shutil.copy(KUBE / "ca.crt", directory)
        (first / "hosts.toml").write_text('# Ours.\nserver = "https://other.example"\n[host]\n[host."https://other.example"]\nca = "ca.crt"')
        (first / "hosts.toml").chmod(0o640)
        os.chown(first / "hosts.toml", 1, 1)
        cls.files_before = {node: containerd_files(node) for node in NODES}

    def assert_one_copy(self, name: str) -> None:
        """Of a new image, for a Deployment with one pod on each node."""
        image = push_workload(f"{name}:1", SIZE)
        spec = {**pod("sleep inf", image=image), "restartPolicy": "Always", "topologySpreadConstraints": [
            {"maxSkew": 1, "topologyKey": "kubernetes.io/hostname", "whenUnsatisfiable": "DoNotSchedule", "labelSelector": {"matchLabels": {"app": name}}}]}
        create("Deployment", name, {"replicas": 3, "selector": {"matchLabels": {"app": name}}, "template": {"metadata": {"labels": {"app": name}}, "spec": spec}})
        command("kubectl", "-n", "work", "rollout", "status", f"deploy/{name}", "--timeout", "3m")
        self.assertEqual({one["spec"]["nodeName"] for one in get("pods", "-l", f"app={name}", namespace="work")["items"]}, set(NODES))
        command("kubectl", "-n", "work", "delete", "deploy", name)
        self.assert_fetched_once(image)

    def assert_fetched_once(self, image: str) -> None:
        manifest = json.loads(command("skopeo", "inspect", "--raw", "docker://" + image.replace("other", "registry", 1)))
        copies = self.registry.blob_bytes(image, to_mirrors=True) / sum(blob["size"] for blob in (manifest["config"], *manifest["layers"]))
        print(f"{copies:.3f} upstream copies ", end="", file=sys.stderr)
        self.assertEqual(self.registry.blob_bytes(image, to_mirrors=False), 0, "containerd bypassed the mirror")
        self.assertTrue(1 <= copies <= 1.05, copies)

    def test_01_the_location_of_the_images_is_enough_to_become_ready(self) -> None:
        self.assertEqual(get("storageclasses")["items"], [])
        helm_install()
        self.assertTrue(all(is_ready(one) for one in (*shoal_pods().values(), *shoal_pods("shoal-tracker").values())))
        images = {container["image"] for one in get("pods")["items"] for container in one["spec"]["containers"] + one["spec"].get("initContainers", [])}
        self.assertEqual({image.partition(":")[0] for image in images}, {"registry.example/infra/shoal", "registry.example/infra/shoal-tracker"})
        type(self).first_secrets = secrets()

    def test_02_a_tainted_node_has_a_daemon_but_a_virtual_one_has_none(self) -> None:
        self.assertIn("gpu", taints("node3"))
        self.assertEqual(set(shoal_pods()), set(NODES))
        command("kubectl", "delete", "node", "fargate")

    def test_03_a_service_named_shoal_does_no_harm(self) -> None:
        spec = pod("", image=shoal_pods()["node1"]["spec"]["containers"][0]["image"], command=["shoal", "daemon", "--check-config"])
        create("Pod", "links", {**spec, "enableServiceLinks": True}, "shoal")
        self.assertIn("the configuration is valid", output_of("links", "shoal"))
        create("Pod", "variable", pod("echo $SHOAL_PORT"), "shoal")
        self.assertIn("tcp://", output_of("variable", "shoal"))

    def test_04_a_private_authority_is_noticed_and_can_be_added(self) -> None:
        self.assertIn("containerd did not pull it through the mirror", helm_test(fails=True))
        address = get("pod", "shoal-test-pull")["status"]["hostIP"]
        self.assertRegex(with_read_token(f"http://{address}:9190/metrics"), r'shoal_mirror_failed_requests_total\{upstream="\*",cause="tls"\} [1-9]')
        for node in NODES[:2]:  # containerd falls back to the registry, with the certificate that the node's directory had before.
            command("on", node, "env", "SSL_CERT_FILE=/dev/null", "SSL_CERT_DIR=/none", "ctr", "images", "pull", "--hosts-dir=/etc/containerd/certs.d",
                    "other.example/busybox:1")
        helm_install(**upstream_values())
        self.assertEqual(secrets(), self.first_secrets)
        passed = helm_test()
        self.assertIn("containerd pulled through this node's mirror", passed)
        self.assertIn("with the status 200", passed)

    def test_05_an_unlisted_registry_sends_one_copy_without_the_dns_of_the_cluster(self) -> None:
        self.assert_one_copy("cold")
        for node in NODES:
            command("on", node, "iptables", "-D", *CLUSTER_DNS)

    def test_06_ordinary_pods_download_a_model_with_the_real_hf(self) -> None:
        weights = os.urandom(SIZE)
        self.hub.commit("org/model", {"config.json": b"{}", "weights.bin": weights})
        environment = pathlib.Path(os.environ["HF_ENVIRONMENT"]).resolve()
        image = push_workload("python:1", 0, [environment / "bin/python", *environment.glob("lib/libssl.so.*"), *environment.glob("lib/python3*/lib-dynload/*.so")])
        static_volume("hf", environment, "hf", "work")
        create("PersistentVolumeClaim", "hf", {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}})
        for node in NODES:
            create("Pod", f"hf-{node}", pod(f"{environment}/bin/hf download org/model --local-dir /model; sha256sum /model/weights.bin", node, image, "hf",
                                            {"mountPath": str(environment), "readOnly": True}, env=[{"name": "HF_ENDPOINT", "value": ENDPOINT}]))
        for node in NODES:
            self.assertIn(hashlib.sha256(weights).hexdigest(), output_of(f"hf-{node}"))
        print(f"{self.hub.body_bytes / SIZE:.3f} upstream copies ", end="", file=sys.stderr)
        self.assertLessEqual(self.hub.body_bytes, 1.05 * SIZE)

    def test_07_the_mirror_refuses_a_machine_outside_the_cluster(self) -> None:
        refusal = command("curl", "-sS", "--fail-with-body", "http://10.0.0.11:9180/hub.example/org/model/resolve/main/config.json", fails=True)
        self.assertIn("403: the mirror does not serve 10.0.0.1; add its network, or the interface eth0", refusal)

    def test_08_the_service_monitor_leads_to_every_metrics_page(self) -> None:
        for kind in ("ServiceMonitor", "PrometheusRule"):
            command("kubectl", "create", "-f", "-", text=json.dumps({
                "apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition", "metadata": {"name": f"{kind.lower()}s.monitoring.coreos.com"},
                "spec": {"group": "monitoring.coreos.com", "scope": "Namespaced", "names": {"kind": kind, "plural": f"{kind.lower()}s"}, "versions": [
                    {"name": "v1", "served": True, "storage": True, "schema": {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": True}}}]}}))
        command("kubectl", "wait", "--for", "condition=Established", "crd", "--all")
        helm_install(monitoring={"serviceMonitor": True, "alerts": True, "dashboards": True})
        monitor = get("servicemonitor", "shoal")["spec"]
        (endpoint,) = monitor["endpoints"]
        credentials = endpoint["authorization"]["credentials"]
        token = base64.b64decode(get("secret", credentials["name"])["data"][credentials["key"]]).decode()
        jobs = []
        for service in get("services", "-l", ",".join(map("=".join, monitor["selector"]["matchLabels"].items())))["items"]:
            (targets,) = get("endpointslices", "-l", f"kubernetes.io/service-name={service['metadata']['name']}")["items"]
            (port,) = (one["port"] for one in targets["ports"] if one["name"] == endpoint["port"])
            for target in targets["endpoints"]:
                self.assertIn("\nshoal_", command("curl", "-fsS", "--oauth2-bearer", token, f"http://{target['addresses'][0]}:{port}/metrics"))
                jobs.append(service["metadata"]["labels"][monitor["jobLabel"]])
        self.assertEqual(sorted(jobs), ["shoal"] * 3 + ["shoal-tracker"])
        alerts = [rule["alert"] for group in get("prometheusrule", "shoal")["spec"]["groups"] for rule in group["rules"]]
        self.assertEqual(alerts, re.findall(r"- alert: (\w+)", (ROOT / "packaging/prometheus/alerts.yml").read_text()))
        self.assertEqual({name: json.loads(text) for name, text in get("configmap", "shoal-dashboards")["data"].items()},
                         {path.name: json.loads(path.read_text()) for path in CHART.glob("files/grafana/*.json")})

    def test_09_doctor_works_in_the_pod(self) -> None:
        self.assertIn("free in /var/lib/shoal/downloads", shoal("node1", "doctor"))

    def test_10_the_status_has_advice_until_containerd_has_used_the_mirror(self) -> None:
        config = KUBE / "node2/etc/containerd/config.toml"
        original = config.read_text()
        config.write_text(re.sub(r"registry\.config_path.*", "", original))
        command("kubectl", "-n", "shoal", "delete", "pod", shoal_pods()["node2"]["metadata"]["name"])
        wait_until(lambda: "node2" in (pods := shoal_pods()) and is_ready(pods["node2"]), "the new pod is ready all the same")
        self.assertRegex(agent_status("node2"), 'unknown  containerd: has not pulled through the mirror yet; .*config_path')
        config.write_text(original)
        create("Pod", "first-pull", pod("true", "node2", push_workload("first-pull:1", 0)))
        wait_until(lambda: "ready    containerd: has pulled through the mirror" in agent_status("node2"), "the status has the pull")

    def test_11_a_frozen_daemon_does_not_block_a_pull(self) -> None:
        image = push_workload("frozen:1", SIZE)
        self.registry.flowing.clear()
        create("Pod", "running", pod("echo started", "node2", image))
        self.assertTrue(self.registry.paused.wait(180))
        container = next(one["containerID"] for one in shoal_pods()["node2"]["status"]["containerStatuses"] if one["name"] == "daemon")
        task = re.search(rf"{container.partition('://')[2]}\s+(\d+)", command("on", "node2", "ctr", "-n", "k8s.io", "task", "list"))
        assert task
        command("on", "node2", "kill", f"-{signal.SIGSTOP:d}", task[1])
        self.registry.flowing.set()
        wait_until(lambda: containerd_files("node2") == self.files_before["node2"], "the agent withdraws the mirror")
        self.assertIn("started", output_of("running"))
        wait_until(lambda: is_ready(shoal_pods()["node2"]), "the daemon has been restarted")
        self.assertEqual({one["name"]: one["restartCount"] for one in shoal_pods()["node2"]["status"]["containerStatuses"]}, {"daemon": 1, "agent": 0})

    def test_12_sharing_goes_on_after_the_tracker_has_moved(self) -> None:
        (before,) = shoal_pods("shoal-tracker")
        daemons = {one["metadata"]["uid"] for one in shoal_pods().values()}
        command("kubectl", "cordon", before)
        command("kubectl", "-n", "shoal", "delete", "pod", "-l", "app.kubernetes.io/name=shoal-tracker")
        command("kubectl", "-n", "shoal", "rollout", "status", "deploy/shoal-tracker")
        command("kubectl", "uncordon", before)
        (after,) = shoal_pods("shoal-tracker")
        self.assertNotEqual(after, before)
        wait_until(lambda: any(torrent["seeds"] == 3 for torrent in json.loads(with_read_token(f"http://{after}:6969/api/v1/torrents"))["torrents"]),
                   "all daemons announce at the new address")
        self.assert_one_copy("moved")
        self.assertEqual({one["metadata"]["uid"] for one in shoal_pods().values()}, daemons)

    def test_13_an_upgrade_lets_a_pull_finish_and_does_not_need_the_mirror(self) -> None:
        for name in ("shoal", "shoal-tracker"):
            push_variant(name, "next")
        image = push_workload("upgrade:1", SIZE)
        self.registry.paused.clear()
        self.registry.flowing.clear()
        create("Pod", "upgrade", pod("echo started", "node1", image))
        self.assertTrue(self.registry.paused.wait(180))
        old = shoal_pods()["node1"]["metadata"]["name"]
        with ThreadPoolExecutor() as executor:
            upgrade = executor.submit(helm_install, image={**VALUES["image"], "tag": "next"}, daemon={"maxUnavailable": "100%"})
            wait_until(lambda: "waiting for the mirror's running pulls" in command("kubectl", "-n", "shoal", "logs", old), "the old daemon stops")
            self.registry.flowing.set()
            upgrade.result()
        self.assertIn("started", output_of("upgrade"))
        self.assertEqual(self.registry.blob_bytes(image, to_mirrors=False), 0)
        self.assertEqual(get("events", "--field-selector", "involvedObject.name=upgrade,type=Warning", namespace="work")["items"], [])
        config = json.loads(command("skopeo", "inspect", "--raw", "docker://registry.example/infra/shoal:next"))["config"]["digest"]
        for node, one in shoal_pods().items():
            self.assertEqual(one["spec"]["containers"][0]["image"], "registry.example/infra/shoal:next")
            self.assertNotIn(config, shoal(node, "mirror", "list", "--json"))

    def test_14_private_content_is_preheated_and_needs_its_credentials(self) -> None:
        image = push_workload("private:1", SIZE)
        self.hub.commit("org/private", {"weights.bin": os.urandom(1 << 20)}, private=True)
        for namespace in ("shoal", "work"):
            command("kubectl", "-n", namespace, "create", "secret", "docker-registry", "login", "--docker-server=other.example", "--docker-username=alice",
                    "--docker-password=password")
        command("kubectl", "-n", "shoal", "create", "secret", "generic", "hub", f"--from-literal=token={self.hub.token}")
        # The tracker restarts together with the daemons, as it does in a first installation.
        helm_install(preheat={"images": [image], "models": ["hf://org/private"], "pullSecret": "login", "hubTokenSecret": "hub"},
                     tracker={"config": {"interval": "20s"}})
        create("Pod", "anonymous", pod("true", "node1", image))
        create("Pod", "alice", {**pod("echo started", "node2", image), "imagePullSecrets": [{"name": "login"}]})
        self.assertIn("started", output_of("alice"))
        wait_until(lambda: get("events", "--field-selector", "involvedObject.name=anonymous,reason=Failed", namespace="work")["items"], "the pull is refused")
        self.assert_fetched_once(image)

    def test_15_workloads_that_come_before_a_channel_do_not_break_it(self) -> None:
        early = pod("true", "node2", volumeMounts=[{"name": "data", "mountPath": "/data"}])
        early["volumes"] = [{"name": "data", "hostPath": {"path": "/var/lib/shoal/downloads/llm-prod/current", "type": "DirectoryOrCreate"}}]
        create("Pod", "host-path", early, "default")
        output_of("host-path", "default")
        provide_tracker_volume()
        type(self).preheated = push_workload("inference:1", SIZE)
        helm_install(channels=[{"name": "llm/prod", "namespaces": ["work"]}], node={"startupTaint": TAINT, "releaseLabels": True},
                     preheat={"images": [self.preheated], "models": ["hf://org/model"]})
        self.assertIn("absent   llm/prod: nothing has been published", agent_status("node1"))
        create("Pod", "early", pod("cat /data/version", "node1", claim="shoal-llm-prod", mount={"subPath": "current"}))
        wait_until(lambda: "CreateContainerConfigError" in json.dumps(get("pod", "early", namespace="work")["status"]), "the pod waits for a release")
        self.hub.commit("org/llm", {"version": b"first", "weights.bin": os.urandom(SIZE)})
        publisher("publish", "llm/prod", "hf://org/llm")
        self.assertEqual(output_of("early"), "first")
        wait_until(lambda: [release_label(node) for node in NODES] == ["1"] * 3, "all nodes have release 1")

    def test_16_a_channel_is_rolled_out_and_back(self) -> None:
        reader = pod("sleep inf", "node2", claim="shoal-llm-prod")
        create("Pod", "reader", {**reader, "securityContext": {"fsGroup": 1000}})
        command("kubectl", "-n", "work", "wait", "--for", "condition=Ready", "pod/reader", "--timeout", "3m")
        in_reader = ("kubectl", "-n", "work", "exec", "reader", "--")
        self.assertIn("Read-only file system", command(*in_reader, "touch", "/data/file", fails=True))
        self.hub.commit("org/llm", {"version": b"second", "weights.bin": os.urandom(SIZE)})
        publisher("publish", "llm/prod", "hf://org/llm", "--staged")
        self.assertEqual(command(*in_reader, "cat", "/data/current/version"), "first")
        for words, release, version in ((("rollout", "llm/prod", "2", "--waves", "50%,100%", "--soak", "1s"), "2", "second"), (("rollback", "llm/prod"), "1", "first")):
            publisher(*words)
            wait_until(lambda: [release_label(node) for node in NODES] == [release] * 3, f"all nodes have release {release}")
            self.assertEqual(command(*in_reader, "cat", "/data/current/version"), version)
        command("kubectl", "-n", "work", "delete", "pod", "reader")

    def test_17_the_cron_job_renews_the_head(self) -> None:
        def head() -> Json:
            return dict(json.loads(publisher("channel", "latest", "llm/prod", "--json")))

        before = head()
        command("kubectl", "-n", "shoal", "create", "job", "renew", "--from", "cronjob/shoal-renew")
        (job,) = wait_until(lambda: get("pods", "-l", "job-name=renew")["items"], "the job has a pod")
        self.assertIn("renewed: llm/prod release 1", output_of(job["metadata"]["name"], "shoal"))
        self.assertGreater(head()["expires"], before["expires"])
        command("kubectl", "-n", "shoal", "delete", "job", "renew")

    def test_18_the_agent_may_change_only_its_labels_and_taint_on_its_node(self) -> None:
        token = command("kubectl", "-n", "shoal", "create", "token", "shoal", "--bound-object-kind", "Pod", "--bound-object-name",
                        shoal_pods()["node3"]["metadata"]["name"]).strip()
        for refusal, words in (("only the node on which it runs", "label node node1 channel.shoal/other=1"), ("only its own labels", "label node node3 team=a"),
                               ("only its own labels", "label node node3 kubernetes.io/os-"), ("only its start-up taint", "taint node node3 gpu-"),
                               ("only labels and taints", 'patch node node3 -p {"spec":{"unschedulable":true}}'), ("only labels and taints", "annotate node node3 a=b"),
                               ("forbidden", "get nodes"), ("forbidden", "-n shoal get secrets")):
            self.assertIn(refusal, command("kubectl", "--token", token, *words.split(), fails=True))

    def test_19_a_new_node_is_ready_before_its_work_while_the_upstreams_are_down(self) -> None:
        self.registry.close()
        self.hub.close()
        script = f"cat /data/current/version; wget -qO- {ENDPOINT}/org/model/resolve/main/config.json"
        create("Pod", "new-node", pod(script, "node4", self.preheated, "shoal-llm-prod"))
        command("add_node", "4", f"--register-with-taints={TAINT}=:NoSchedule,gpu=true:NoSchedule")
        command("on", "node4", "iptables", "-A", *CLUSTER_DNS)
        self.files_before["node4"] = containerd_files("node4")
        rules = [(chain, "-p", "tcp", "--dport", "6881:6882", "-j", "REJECT", "--reject-with", "tcp-reset") for chain in ("INPUT", "OUTPUT")]
        for rule in rules:
            command("on", "node4", "iptables", "-A", *rule)
        wait_until(lambda: any("llm/prod: no release is here yet" in event["message"] and event["source"].get("host") == "node4"
                               for event in get("events")["items"]), "the node without peers waits")
        self.assertFalse(is_ready(shoal_pods()["node4"]))
        self.assertIn(TAINT, taints("node4"))
        for rule in rules:
            command("on", "node4", "iptables", "-D", *rule)
        self.assertEqual(output_of("new-node"), "first{}")
        self.assertEqual((taints("node4"), release_label("node4")), ({"gpu"}, "1"))
        self.assertEqual(get("events", "--field-selector", "involvedObject.name=new-node,reason=Failed", namespace="work")["items"], [])

    def test_20_an_uninstall_restores_the_files_of_containerd(self) -> None:
        command("kubectl", "-n", "work", "delete", "pods", "--all")
        for node, before in self.files_before.items():
            self.assertNotEqual(containerd_files(node), before)
        command("on", "node4", "iptables", "-D", *CLUSTER_DNS)
        command("helm", "uninstall", "shoal", "-n", "shoal", "--wait", "--cascade", "foreground")
        self.assertEqual(shoal_pods(), {})
        self.assertEqual({node: containerd_files(node) for node in self.files_before}, self.files_before)

    def test_21_a_second_installation_continues_the_channel(self) -> None:
        helm_install(preheat={})
        self.assertEqual(secrets(), self.first_secrets)
        publisher("rollout", "llm/prod", "2", "--waves", "100%", "--soak", "1s")
        wait_until(lambda: [release_label(node) for node in self.files_before] == ["2"] * 4, "all nodes have release 2")
        command("helm", "uninstall", "shoal", "-n", "shoal", "--wait", "--cascade", "foreground")

    def test_22_the_plain_manifests_are_current_and_become_ready(self) -> None:
        command(ROOT / "packaging/kubernetes/check.sh", os.environ["SHOAL_BIN"])
        command("kubectl", "label", "node", "node1", "shoal-tracker=true")
        for path in ROOT.glob("packaging/kubernetes/shoal*.yaml"):
            command("kubectl", "-n", "shoal", "apply", "-f", "-", text=path.read_text().replace("image: shoal", "image: registry.example/infra/shoal"))
        for workload in ("deploy/shoal-tracker", "daemonset/shoal"):
            command("kubectl", "-n", "shoal", "rollout", "status", workload, "--timeout", "3m")
        self.assertIn("llm/prod", with_read_token("http://node1:30969/api/v1/channels"))
