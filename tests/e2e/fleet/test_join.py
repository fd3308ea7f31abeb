"""`shoal fleet join`, `status` and `leave`, and `shoal disk` and `clean`, for an ordinary user and through a real sshd."""

import json
import os
import pathlib
import tempfile
import unittest

from shoal_testing.processes import run, wait_until
from shoal_testing.sshd import DISK, HOME, Cluster, as_user

FLEET_FILE = ".config/shoal/fleet.toml"
CONTENT = ".local/state/shoal/downloads/llm-prod"
SIZE = 300_000


class JoinCase(unittest.TestCase):
    def start(self, count):
        """Only the origin has shoal."""
        folder = self.enterContext(tempfile.TemporaryDirectory())
        cluster = self.enterContext(Cluster(folder, count, without_shoal=["control", *(f"node{n + 1}" for n in range(count))]))
        self.origin, self.network = cluster.control, cluster.network
        self.origin.hand_to_user("shoal", "shoal-tracker")
        for host in cluster.hosts:
            host.hand_to_user()
        self.shoal("init")
        return cluster.hosts

    def shoal(self, *args, on=None, code=0):
        result = run(as_user("shoal", *args), on or self.origin)
        self.assertEqual(result.returncode, code, result.stdout + result.stderr)
        return result

    def join(self, hosts, *options, code=0):
        return self.shoal("fleet", "join", "--hosts", hosts, "--follow", "llm/prod", *options, code=code)

    def publish(self):
        data = os.urandom(SIZE)
        (self.origin.disk / "model").mkdir(exist_ok=True)
        (self.origin.disk / "model/weights").write_bytes(data)
        self.shoal("publish", "llm/prod", f"{DISK}/model")
        return data

    def table(self):
        return json.loads(run(as_user("shoal", "fleet", "status", "--json"), self.origin).stdout)["hosts"]

    def daemon_of(self, host):
        return next(host.home.glob(".local/state/shoal/*.pid")).read_text()

    def assert_nothing_remains(self, host):
        wait_until(lambda: not host.processes(), f"all processes on {host.name} end")
        paths = [path.relative_to(top) for top in (host.home, host.disk, host.directory / "tmp") for path in top.rglob("*")]
        standard = {".config", ".local", ".local/bin", ".local/share", ".local/state", ".cache"}
        self.assertEqual([path for path in paths if path.parts[0] != ".ssh" and str(path) not in standard], [])


class Join(JoinCase):
    def test_an_unreachable_host_is_named_and_joins_later(self):
        first, late = self.start(2)
        late.sshd.stop()
        result = self.join("node[1-2]", code=4)
        self.assertRegex(result.stderr, "node2: .*Connection refused")
        self.assertRegex(result.stderr, "node1: shoal will not survive a reboot")
        data = self.publish()
        self.assertEqual((first.home / CONTENT / "current/weights").read_bytes(), data)
        self.assertEqual((first.home / FLEET_FILE).stat().st_mode & 0o777, 0o600)
        self.assertEqual(sorted(os.listdir(first.home / ".config/shoal")), ["daemon.toml", "fleet.toml", "hosts", "joined"])

        daemon = self.daemon_of(first)
        late.start_sshd()
        late.sshd.wait_for("Server listening")
        (self.origin.home / "hosts").write_text("node1\nnode2 zone=rack2\n")
        self.join("@hosts")
        self.assertEqual(self.daemon_of(first), daemon)
        self.shoal("wait", "llm/prod", on=late)
        self.assertEqual((late.home / CONTENT / "current/weights").read_bytes(), data)
        self.assertEqual([host["name"] for host in self.table()], ["node1", "node2"])
        self.assertRegex(self.shoal("fleet", "status").stdout, "node2 .*rack2")

        self.shoal("fleet", "leave", "--hosts", "node[1-2]", "--delete-content")
        self.assert_nothing_remains(first)
        self.assert_nothing_remains(late)
        self.assertEqual(self.table(), [])

    def test_options_apply_without_a_table_and_credentials_lock_nobody_out(self):
        host, = self.start(1)
        options = f"rpc-listen = '0.0.0.0:9091'\\nrpc-token-file = '{HOME}/token'\\n"
        for machine in (host, self.origin):
            run(as_user("sh", "-c", f"umask 077; echo a-long-token >{HOME}/token"), machine, check=True)
        run(as_user("sh", "-c", f'mkdir -p {HOME}/.config/shoal; printf "{options}" >{HOME}/.config/shoal/daemon.toml'), host, check=True)
        self.join("node1")
        self.shoal("list", "--rpc", host.address, code=2)
        self.shoal("list", "--rpc", host.address, "--rpc-token-file", f"{HOME}/token")
        self.shoal("fleet", "leave", "--hosts", "node1")
        wait_until(lambda: not host.processes(), "the daemon ends")

    def test_content_is_deleted_only_on_request(self):
        host, = self.start(1)
        place = ("--dir", f"{DISK}/content")
        self.join("node1", *place)
        data = self.publish()
        self.shoal("fleet", "leave", "--hosts", "node1")
        wait_until(lambda: not host.processes(), "the daemon ends")
        self.assertFalse((host.home / FLEET_FILE).exists())
        self.assertEqual((host.disk / "content/llm-prod/current/weights").read_bytes(), data)
        self.shoal("fleet", "leave", "--hosts", "node1", "--delete-content")
        self.assert_nothing_remains(host)

    def test_another_fleet_is_refused_and_a_rotated_secret_is_not(self):
        host, = self.start(1)
        self.join("node1")
        before = (host.home / FLEET_FILE).read_text()
        self.shoal("init", "-o", "other", "--tracker", f"http://{self.origin.address}:6970/announce")
        for action in ("leave", "join"):
            refused = self.shoal("fleet", action, "--hosts", "node1", "--fleet", f"{HOME}/other/fleet.toml", code=9)
            self.assertIn("belongs to another fleet", refused.stderr)
        self.assertEqual((host.home / FLEET_FILE).read_text(), before)

        self.shoal("init", "--add-secret")
        self.join("node1")
        self.assertNotEqual((host.home / FLEET_FILE).read_text(), before)
        self.assertEqual((host.home / FLEET_FILE).read_text(), (self.origin.home / FLEET_FILE).read_text())
        self.assertEqual(self.publish(), (host.home / CONTENT / "current/weights").read_bytes())

    def test_another_build_replaces_the_program(self):
        host, = self.start(1)
        self.join("node1")
        old, daemon = (host.home / ".config/shoal/hosts/node1/shoal").readlink(), self.daemon_of(host)
        program = self.origin.directory / "bin/shoal"
        run(["objcopy", "--remove-section=.comment", program]).check_returncode()
        self.join("node1")
        self.assertNotEqual((host.home / ".config/shoal/hosts/node1/shoal").readlink(), old)
        self.assertNotEqual(self.daemon_of(host), daemon)
        self.shoal("clean", on=host)
        self.assertFalse(host.path(old).exists())
        self.assertEqual(self.publish(), (host.home / CONTENT / "current/weights").read_bytes())

    def test_clean_frees_only_what_nothing_needs(self):
        host, = self.start(1)
        self.join("node1")
        self.publish()
        data = self.publish()
        content = host.home / CONTENT
        (content / "notes.txt").write_text("mine")

        def releases():
            return len([path for path in content.rglob("weights") if "current" not in pathlib.Path(path).parts])

        self.assertIn("llm-prod", self.shoal("disk", on=host).stdout)
        self.shoal("clean", on=host)
        self.assertEqual(releases(), 2)
        self.shoal("unfollow", "llm/prod", on=host)
        self.assertIn("llm-prod", self.shoal("clean", "--dry-run", on=host).stdout)
        self.assertEqual(releases(), 2)
        self.shoal("clean", on=host)
        self.assertEqual((releases(), (content / "current/weights").read_bytes()), (1, data))
        self.shoal("unfollow", "llm/prod", "--delete-content", on=host)
        self.assertEqual(os.listdir(content), ["notes.txt"])
