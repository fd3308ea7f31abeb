"""`shoal node` and what else the daemon does for Kubernetes, without a cluster. tests/kubernetes has the tests that need one."""

import json
import os
import pathlib
import signal
from typing import Any
from urllib.parse import unquote

from mirror_fleet import MirrorFleet
from shoal_testing.certificates import ED25519, make_certificate
from shoal_testing.mock_http import MockHandler, MockServer
from shoal_testing.processes import Background, run, wait_until
from shoal_testing.programs import Daemon, Tracker
from shoal_testing.registry import Image
from shoal_testing.tools import program, tool

FIXTURE = pathlib.Path(__file__).parents[1] / "released/containerd-hosts-1.json"
LINKS_FIXTURE = FIXTURE.with_name("containerd-links-1.json")
ENTRY = '[host."http://127.0.0.1:9180"]'


def write_tree(root: pathlib.Path, tree: dict[str, str]) -> None:
    for name, text in tree.items():
        (root / name).parent.mkdir(parents=True, exist_ok=True)
        (root / name).write_text(text)


def read_tree(root: pathlib.Path) -> dict[str, tuple[int, int, str]]:
    return {str(path.relative_to(root)): (path.lstat().st_mode, path.lstat().st_uid, path.read_text() if path.is_file() else "") for path in root.rglob("*")}


def with_mount(mount: str) -> list[object]:
    return [tool("unshare"), "--mount", "sh", "-c", f'mount {mount} && exec "$@"', "sh"]


class AgentCase(MirrorFleet):
    def setUp(self) -> None:
        super().setUp()
        self.certs = self.folder / "certs.d"
        self.certs.mkdir()

    def start_agent(self, *options: object) -> Background:
        (self.folder / "status").unlink(missing_ok=True)
        return self.start(self.member, "node", "run", "--status-file=status", *options, fleet=self.fleet)

    def mirrored(self) -> set[str]:
        return {path.parent.name for path in self.certs.glob("*/hosts.toml") if ENTRY in path.read_text() and not path.parent.is_symlink()}

    def wait_for_status(self, *parts: str, ready: bool) -> None:
        def matches() -> bool:
            done = run([program("shoal"), "node", "status", "--status-file", self.folder / "status"])
            return (done.returncode == 0) == ready and all(part in done.stdout for part in parts)
        try:
            wait_until(matches, f"the status has {parts}")
        except AssertionError as failure:
            raise AssertionError(f"{failure}\n{self.logs()}") from None


class Containerd(AgentCase):
    def test_the_files_name_the_mirror_only_while_it_answers_and_the_agent_runs(self) -> None:
        write_tree(self.certs, {"a.example/hosts.toml": "server = 'https://a.example'", "b.example_5000_/ca.crt": "certificate", "README": "text",
                                "alias.example/hosts.toml": "server = 'https://c.example'\n", "known.example/hosts.toml": "server = 'https://c.example'\n",
                                "broken.example/hosts.toml": "secret words\n"})
        (self.certs / "link.example").symlink_to("a.example")
        (self.certs / "a.example/hosts.toml").chmod(0o640)
        os.chown(self.certs / "a.example/hosts.toml", 1, 1)
        before = read_tree(self.certs)
        agent = self.start_agent("--hosts-dir", self.certs)
        self.wait_for_status("containerd: bypasses the mirror", ready=False)
        self.assertEqual(read_tree(self.certs), before)

        daemon = self.start_mirror(self.member, "--mirror-upstream=*", "--mirror-upstream=known.example=https://c.example",
                                   "--mirror-upstream=b.example:5000=https://b.example:5000")
        self.wait_for_status("add the upstream alias.example=https://c.example", "broken.example is not mirrored: hosts.toml: line 1", "link.example is not", ready=True)
        merged = read_tree(self.certs)
        self.assertEqual(self.mirrored(), {"_default", "a.example", "b.example_5000_", "known.example"})
        self.assertEqual(merged["a.example/hosts.toml"][:2], before["a.example/hosts.toml"][:2])

        daemon.freeze()
        self.addCleanup(daemon.thaw)
        self.wait_for_status("containerd: bypasses the mirror", ready=False)
        self.assertEqual(read_tree(self.certs), before)
        daemon.thaw()
        self.wait_for_status(ready=True)

        agent.stop(signal.SIGKILL)
        agent = self.start_agent("--hosts-dir", self.certs)
        self.wait_for_status(ready=True)
        self.assertEqual(read_tree(self.certs), merged)
        self.assertEqual(agent.stop(), 0)
        self.assertEqual(read_tree(self.certs), before)

    def test_the_entries_of_the_first_format_are_removed(self) -> None:
        fixture = json.loads(FIXTURE.read_text())
        write_tree(self.certs, fixture["with the mirror"])
        for name, target in json.loads(LINKS_FIXTURE.read_text()).items():
            (self.certs / name).parent.mkdir(exist_ok=True)
            (self.certs / name).symlink_to(target)
        write_tree(self.folder / "original", fixture["original"])
        self.start_agent("--hosts-dir", self.certs)
        self.wait_for_status("containerd: bypasses the mirror", ready=False)
        self.assertEqual(read_tree(self.certs), read_tree(self.folder / "original"))

    def test_the_status_gives_advice_without_blocking_until_containerd_has_pulled(self) -> None:
        registry = self.start_registry()
        registry.push("app:v1", Image("app"))
        self.start_mirrors(1, images=registry.url)
        self.start_agent("--hosts-dir", self.certs, "--containerd-config", self.folder / "config.toml")
        table = '[plugins."io.containerd.grpc.v1.cri".registry]'
        self.wait_for_status("unknown  containerd: has not pulled", "config.toml is missing", ready=True)
        write_tree(self.folder, {"conf.d/a.toml": f"imports = ['../config.toml']\n{table}\nconfig_path = '/other:{self.certs}/'\n"})
        for text, advice in ((f"version = 3\n{table}\nconfig_path = '{self.certs}'", 'table [plugins."io.containerd.cri.v1.images".registry]'),
                             (f"version = 2\n{table}\nconfig_path = '/other'", "containerd.hostsDir to /other"),
                             (f"version = 2\n{table}\nmirrors.'docker.io'.endpoint = []", "move that table's mirrors"),
                             ("version = 2\nimports = ['conf.d/*.toml']", "can ignore a list"), ("[", "not valid TOML")):
            (self.folder / "config.toml").write_text(text)
            self.wait_for_status("unknown  containerd: has not pulled", advice, ready=True)
        self.clients(0, registry).containerd("app:v1")
        self.wait_for_status("ready    containerd: has pulled through the mirror\n", ready=True)

    def test_a_registry_that_the_mirror_would_reach_differently_is_left_alone(self) -> None:
        for name in ("trusted", "other"):
            make_certificate(self.folder / f"{name}.crt", self.folder / f"{name}.key", algorithm=ED25519)
        self.environment = {"SSL_CERT_FILE": self.folder / "trusted.crt"}
        cache = "[host.'https://user:password@cache.example/v2/proxy']\noverride_path = true\n"
        write_tree(self.certs, {"trusted.example/ca.crt": (self.folder / "trusted.crt").read_text(), "unseen.example/hosts.toml": "ca = '/missing.crt'\n",
                                "other.example/ca.crt": (self.folder / "other.crt").read_text(), "client.example/a.cert": "certificate",
                                "cached.example/hosts.toml": cache, "named.example/hosts.toml": cache, "_default/hosts.toml": cache})
        self.start_mirror(self.member, "--mirror-upstream=*", "--mirror-upstream=named.example=https://cache.example")
        self.start_agent("--hosts-dir", self.certs)
        self.wait_for_status("other.example/ca.crt: the mirror does not trust", "its setting 'client'", "add the upstream cached.example=https://",
                             "_default is not mirrored", ready=True)
        self.assertEqual(self.mirrored(), {"trusted.example", "unseen.example", "named.example"})
        self.assertNotIn("password", (self.folder / "status").read_text() + self.logs())

    def test_a_new_default_hides_no_entry_of_a_later_directory(self) -> None:
        later = self.folder / "docker"
        self.write("config.toml", f"[plugins.cri.registry]\nconfig_path = '{self.certs}:{later}'\n")
        write_tree(self.certs, {"both.example_5000_/hosts.toml": "server = 'https://both.example:5000'\n"})
        before = read_tree(self.certs)
        self.start_mirror(self.member, "--mirror-upstream=*")
        options = ("--hosts-dir", self.certs, "--containerd-config=config.toml")
        agent = self.start_agent(*options)
        self.wait_for_status("_default is not mirrored", "containerd.otherHostsDirs", ready=True)
        self.assertEqual(self.mirrored(), {"both.example_5000_"})

        write_tree(later, {"private.example/ca.crt": "certificate", "both.example:5000/ca.crt": "hidden without shoal too"})
        self.wait_for_status(f"private.example is not mirrored: its settings are in {later}/private.example", ready=True)
        self.assertEqual(self.mirrored(), {"both.example_5000_", "_default"})
        self.assertEqual({path.parent.name: path.read_text() for path in self.certs.glob("*/ca.crt")}, {"private.example": "certificate"})

        (later / "_default").mkdir()
        self.wait_for_status("has a _default too", ready=True)
        self.assertEqual(os.listdir(self.certs), ["both.example_5000_"])
        (later / "_default").rmdir()
        self.wait_for_status("private.example is not mirrored", ready=True)
        self.assertEqual(agent.stop(), 0)
        self.assertEqual(read_tree(self.certs), before)
        self.assertEqual(os.listdir(later / "private.example"), ["ca.crt"])

    def test_only_a_later_pull_of_containerd_passes_the_test(self) -> None:
        registry = self.start_registry()
        registry.push("app:v1", Image("app"))
        self.start_mirrors(1, images=registry.url)
        start = self.folder / "start"
        start.touch()
        self.clients(0, registry).skopeo("app:v1")
        self.assertIn("did not pull it through the mirror", self.shoal(self.member, "node", "test", start, code=1))
        self.clients(0, registry).containerd("app:v1")
        self.shoal(self.member, "node", "test", start)
        start.touch()
        self.shoal(self.member, "node", "test", start, code=1)


class NewNode(AgentCase):
    def start_api(self, labels: dict[str, str], endpoints: object = None) -> list[Any]:
        """Returns the list to which it adds each patch that it accepts. It refuses the first one."""
        patches: list[Any] = []
        conflicts = [409]
        node = {"metadata": {"resourceVersion": "7", "labels": labels}, "spec": {"taints": [{"key": "wait"}]}}
        slices = "/apis/discovery.k8s.io/v1/namespaces/ns/endpointslices?resourceVersion=0&labelSelector=kubernetes.io/service-name=tracker"
        objects = {"/api/v1/nodes/gpu1": node, slices: {"items": [{"endpoints": None}, {"endpoints": endpoints}]}}

        class Api(MockHandler):
            def do_GET(self, status: int = 200) -> None:
                found = objects.get(unquote(self.path))
                self.reply(status if found and self.headers["Authorization"] == "Bearer abc" else 403, json.dumps(found).encode())

            def do_PATCH(self) -> None:
                patch = json.loads(self.read_body())
                if not conflicts:
                    patches.append(patch)
                self.do_GET(conflicts.pop() if conflicts else 200)

        tls = self.folder / "ca.crt", self.folder / "api.key"
        make_certificate(*tls, name="api", alt_name="IP:127.0.0.1", algorithm=ED25519)
        (self.folder / "token").write_text("abc\n")
        self.enterContext(MockServer(Api, ("127.0.0.1", 6443), self.member, tls))
        self.environment = {"KUBERNETES_SERVICE_HOST": "127.0.0.1", "KUBERNETES_SERVICE_PORT": "6443"}
        return patches

    def test_the_taint_goes_once_the_image_and_the_release_are_there(self) -> None:
        registry, patches = self.start_registry(), self.start_api({})
        self.start_mirror(self.member, images=registry.url)
        self.start_daemon(self.origin, self.fleet)
        member_file = self.distribute("member")
        agent = self.start(self.member, "node", "run", "--status-file=status", "--follow=llm/prod", "--preheat=images/app:v1", "--node-name=gpu1", "--labels",
                           "--taint=wait", "--service-account", self.folder, fleet=member_file)
        self.wait_for_status("images/app:v1: no tracker answers yet", "waiting  llm/prod", ready=False)
        self.start_tracker(self.fleet)
        self.wait_for_status("waiting  images/app:v1", "404", "absent   llm/prod", ready=False)
        image = Image("app")
        registry.push("app:v1", image)
        self.wait_for_status("images/app:v1: 3 blobs", "absent   llm/prod", ready=True)
        self.assertEqual((set(self.cached(self.member)), patches), (set(image.blobs), []))

        write_tree(self.folder, {"model/weights": "first"})
        self.shoal(self.origin, "publish", "llm/prod", "model", fleet=self.fleet)
        wait_until(lambda: any("spec" in patch for patch in patches), "the taint is removed")
        self.assertEqual(patches[-1], {"metadata": {"labels": {"channel.shoal/llm-prod": "1"}, "resourceVersion": "7"}, "spec": {"taints": []}})
        release = self.folder / f"state{self.member.number}/downloads/llm-prod/current/weights"
        self.assertEqual(release.read_text(), "first")

        self.shoal(self.origin, "publish", "by/hand", "model", fleet=self.fleet)
        self.shoal(self.member, "follow", "by/hand", fleet=member_file)
        agent.stop()
        self.start_agent()
        wait_until(lambda: [view["name"] for view in json.loads(self.shoal(self.member, "follow", "--json"))] == ["by/hand"], "the unlisted channel is left")
        self.assertEqual(release.read_text(), "first")

    def test_the_nodes_labels_choose_its_channels(self) -> None:
        patches = self.start_api({"label.shoal/llm": "true", "label.shoal/vision": "false", "pool": "vision"})
        self.start_tracker(self.fleet)
        self.start_daemon(self.origin, self.fleet)
        self.start_daemon(self.member, self.fleet)
        self.start(self.member, "node", "run", "--status-file=status", "--node-name=gpu1", "--labels", "--host-labels", "--service-account", self.folder,
                   fleet=self.fleet)
        write_tree(self.folder, {"model/weights": "first"})
        for label in ("vision", "llm"):
            self.shoal(self.origin, "publish", f"{label}/prod", "model", "--label", label, fleet=self.fleet)
        wait_until(lambda: patches and patches[-1]["metadata"].get("labels") == {"channel.shoal/llm-prod": "1"}, "the node has the release")
        self.assertEqual([view["name"] for view in json.loads(self.shoal(self.member, "follow", "--json"))], ["llm/prod"])

    def test_the_daemon_gets_the_zone_of_a_node_that_is_labelled_late_and_needs_no_control_port(self) -> None:
        labels: dict[str, str] = {}
        self.start_api(labels)
        self.environment["SHOAL_RPC"] = f"unix:{self.folder}/control/rpc.sock"
        command = ("daemon", "--state-dir=state", "--no-rpc-port", "--rpc-socket=control/rpc.sock", "--zone-file=control/zone", "--mirror-upstream=*")
        daemon = self.start(self.member, *command, fleet=self.fleet)
        options = ("--zone-file=control/zone", "--node-name=gpu1", "--service-account", self.folder)
        agent = self.start_agent(*options)
        self.wait_for_status("unknown  zone: the node has no label", ready=True)
        labels["topology.kubernetes.io/zone"] = "eu-1a"
        self.wait_for_status("ready    zone: eu-1a", ready=True)
        daemon.wait_for("in a zone zone=eu-1a")

        agent.stop()
        daemon.stop()
        self.environment["KUBERNETES_SERVICE_PORT"] = "6444"
        daemon = self.start(self.member, *command, fleet=self.fleet)
        self.start_agent(*options)
        self.wait_for_status("unknown  zone: https://127.0.0.1:6444", ready=True)
        self.assertEqual((self.folder / "control/zone").read_text(), "eu-1a")
        (self.folder / "control/zone").write_text("two\nlines\n")
        daemon.wait_for("keeping the zone")
        self.assertIn("in a zone zone=eu-1a", daemon.output())
        self.assertNotIn("restarting", daemon.output())
        self.assertIn("not the name of a zone", self.shoal(self.member, *command, "--check-config", code=2))
        self.shoal(self.member, *command, "--check-config", "--zone=named")

    def test_the_trackers_name_stays_in_the_pods_hosts_file(self) -> None:
        endpoints: list[Any] = []
        self.start_api({}, endpoints)
        self.tracker_url = "http://tracker.ns.svc:6969/announce"
        fleet = self.new_fleet("named")
        original = "127.0.0.1 localhost\n"
        hosts = self.write("hosts", original)
        command = [program("shoal"), "node", "run", "--status-file=status", "--tracker-service=ns/tracker", "--service-account", self.folder]
        self.start_mirror(self.member, "--mirror-upstream=*")
        self.keep(Background([*with_mount(f"--bind {hosts} /etc/hosts"), *command], host=self.member, **self.next_options(fleet)))
        self.wait_for_status("unknown  tracker: its Service has no pod", ready=True)
        endpoints.append({"addresses": [self.outsider.address]})
        self.wait_for_status(f"has not answered at {self.outsider.address}", ready=True)
        self.start_tracker(self.fleet)
        endpoints[0]["conditions"] = {"terminating": True}
        endpoints.append({"addresses": [self.origin.address]})
        self.wait_for_status(f"ready    tracker: answers at {self.origin.address}", ready=True)
        expected = f"{original}{self.origin.address} tracker.ns.svc.cluster.local tracker.ns.svc tracker.ns tracker # shoal\n"
        self.assertEqual(hosts.read_text(), expected)
        hosts.write_text(original)
        wait_until(lambda: hosts.read_text() == expected, "the line is back after the kubelet has rewritten the file")

    def test_directories_that_a_workload_created_are_repaired_without_losing_a_file(self) -> None:
        (self.folder / "a/current").mkdir(parents=True)
        write_tree(self.folder, {"b/current/file": "kept"})
        (self.folder / "link").symlink_to("certs.d")
        for _ in range(2):
            self.shoal(self.member, "node", "prepare", "a", "b", "c", "--owner=7")
        self.assertEqual([(self.folder / name).stat().st_uid for name in "abc"], [7] * 3)
        self.assertEqual((list((self.folder / "a").iterdir()), (self.folder / "b/current/file").read_text()), ([], "kept"))
        self.shoal(self.member, "node", "prepare", "link", code=5)
        self.assertEqual(self.certs.stat().st_uid, 0)

    def test_wrong_options_are_refused(self) -> None:
        for words, message in ((("run", "--follow=a//b"), "has a component that is empty"), (("run", "--taint=wait"), "add --node-name"), (("stats",), "'status'"),
                               (("run", "--zone-file=zone"), "add --node-name"), (("run", "--tracker-service=tracker"), "shoal/shoal-tracker")):
            self.assertIn(message, self.shoal(self.member, "node", *words, code=2))


class Platform(MirrorFleet):
    def test_the_mirror_serves_only_the_listed_networks_and_interfaces(self) -> None:
        def statuses() -> list[int]:
            return [self.request(host, "/v2/", server=(self.member.address, 9180))[0] for host in (self.member, self.origin, self.outsider)]
        interface = json.loads(run([tool("ip"), "-json", "route", "get", self.origin.address], self.member).stdout)[0]["dev"]
        for rules, expected in (([], [401, 401, 401]), (["lo"], [401, 403, 403]), (["cni0", f"{self.origin.address}/32"], [403, 401, 403]),
                                ([interface[:2] + "*"], [403, 401, 401])):
            with self.start_mirror(self.member, "--mirror-upstream=*", "--mirror-listen=0.0.0.0:9180", *(f"--mirror-clients={rule}" for rule in rules)):
                self.assertEqual(statuses(), expected, rules)
                self.assertEqual(self.ask_mirror(self.member, "/v2/")[0], 401)
        for wrong in ("10.0.0.0/33", "10.0.0", "10.0.*", ""):
            self.assertIn("--mirror-clients", self.shoal(self.member, "daemon", "--check-config", "--mirror-upstream=*", "--mirror-clients", wrong, code=2))

    def test_the_probes_and_the_mirror_answer_in_both_address_families(self) -> None:
        both = [f"--{server}-listen={address}:{port}" for server, port in (("metrics", 9190), ("mirror", 9180)) for address in ("0.0.0.0", "[::]")]
        self.start_mirror(self.member, "--mirror-upstream=*", *both)
        for address in ("127.0.0.1", "::1"):
            statuses = [self.request(self.member, path, server=(address, port))[0] for path, port in (("/livez", 9190), ("/v2/", 9180))]
            self.assertEqual(statuses, [200, 401], address)

    def test_the_variables_of_services_are_no_options(self) -> None:
        self.environment = {name: "tcp://10.96.0.5:80" for name in ("SHOAL_PORT", "SHOAL_PUSH_PORT", "SHOAL_RPC_PORT", "SHOAL_DAEMON_NO_RPC_PORT")}
        self.shoal(self.member, "daemon", "--check-config")
        self.environment["SHOAL_PUSH_PORT"] = "70000"
        self.assertIn("70000", self.shoal(self.member, "push", "fleet", "--to", "/tmp", "--hosts", "a", code=2))

    def test_doctor_checks_the_daemons_directory_instead_of_a_read_only_one(self) -> None:
        write_tree(self.folder, {"credentials/shoal.rpc-token": "the-token-of-the-pod"})
        (self.folder / "credentials/shoal.rpc-token").chmod(0o600)
        self.environment = {"CREDENTIALS_DIRECTORY": self.folder / "credentials"}
        self.start_daemon(self.member, "none")
        (self.folder / "root").mkdir()
        for options, code, directory in (((), 0, f"state{self.member.number}/downloads"), (("--to", "."), 1, "root")):
            (self.folder / directory).mkdir(exist_ok=True)
            done = run([*with_mount("-t tmpfs -o ro none root && cd root"), program("shoal"), "doctor", *options], self.member, **self.options("none"))
            self.assertEqual(done.returncode, code, done.stdout)
            self.assertIn(f"free in {self.folder / directory}", done.stdout)

    def test_announces_follow_a_tracker_whose_name_gets_a_new_address(self) -> None:
        hosts = self.folder / "hosts"
        (self.folder / "content").write_text("content")
        run([program("torrentgen"), "create", "content", "-a", "http://tracker.example:6969/announce", "-o", "a.torrent"], cwd=self.folder, check=True)
        hosts.write_text(f"{self.origin.address} tracker.example\n")
        self.enterContext(Daemon("state", ".", host=self.member, prefix=with_mount(f"--bind {hosts} /etc/hosts"), **self.options("none")))
        self.shoal(self.member, "add", "a.torrent")
        for host in (self.origin, self.outsider):
            hosts.write_text(f"{host.address} tracker.example\n")
            with Tracker("--interval", "1s", "--max-interval", "1s", host=host, **self.options("none")) as tracker:
                wait_until(lambda: tracker.fetch("/api/v1/torrents").json()["torrents"], "the daemon announces")
