"""`shoal fleet join` and `leave` on hosts that have a history, and the other commands that such a fleet needs."""

import json
import shutil

import test_join
from shoal_testing.clients import make_torrent
from shoal_testing.processes import Background, run, wait_until
from shoal_testing.sshd import DISK, HOME, as_user
from test_join import CONTENT, FLEET_FILE

SCRATCH = ("--dir", f"{DISK}/scratch")


class JoinAgain(test_join.JoinCase):
    def followed(self, host):
        return {one["name"]: one for one in json.loads(self.shoal("follow", "--json", on=host).stdout)}

    def power_cut(self, host):
        run(as_user("sh", "-c", f"kill -KILL $(cat {DISK}/scratch/.shoal-state/*.pid)"), host, check=True)
        wait_until(lambda: not host.processes(), "the daemon ends")

    def boot(self, host, log):
        """Runs what the unit runs."""
        command = as_user("shoal", "fleet-service", f"{HOME}/.config/shoal")
        return self.enterContext(Background(command, host.directory / log, host))

    def test_a_changed_configuration_is_applied_and_a_wrong_one_stops_nothing(self):
        host, = self.start(1)
        self.join("node1")
        first = self.daemon_of(host)
        configuration = host.home / ".config/shoal/daemon.toml"
        configuration.write_text("[daemon]\nmax-pears = 7\n")
        self.assertIn("daemon.toml:2: there is no option 'max-pears'", self.join("node1", code=2).stderr)
        self.assertEqual(self.daemon_of(host), first)
        configuration.write_text(f"[daemon]\nrpc-socket = '{HOME}/socket'\nno-rpc-port = true\n")
        self.join("node1")
        self.assertTrue((host.home / "socket").is_socket())
        self.shoal("fleet", "leave", "--hosts", "node1")
        wait_until(lambda: not host.processes(), "the daemon ends")

    def test_an_empty_disk_and_a_new_name_change_neither_the_channels_nor_the_identity(self):
        host, other = self.start(2)
        self.join("node[1-2]", *SCRATCH, "--label", "canary", "--health", "/bin/true")
        data = self.publish()
        ids = [one["host"] for one in self.table()]
        self.power_cut(host)
        shutil.rmtree(host.disk / "scratch")
        self.power_cut(other)
        run(["hostname", "renamed"], other, check=True)
        for one in (other, host):  # Only the first still has the content.
            self.boot(one, "service.log")
            self.shoal("wait", "llm/prod", on=one)
            channel = self.followed(one)["llm/prod"]
            self.assertEqual((channel["labels"], channel["health"]), (["canary"], "/bin/true"))
            self.assertEqual((one.disk / "scratch/llm-prod/current/weights").read_bytes(), data)
        wait_until(lambda: [(one["name"], one["host"]) for one in self.table()] == list(zip(("node1", "renamed"), ids)), "the same two hosts")

    def test_the_daemon_does_not_start_without_its_disk(self):
        host, = self.start(1)
        run(["sh", "-c", f"mkdir -m 777 {DISK}/scratch && mount -t tmpfs none {DISK}/scratch"], host, check=True)
        self.join("node1", *SCRATCH)
        self.power_cut(host)
        run(["umount", f"{DISK}/scratch"], host, check=True)
        self.assertEqual(self.boot(host, "early.log").wait(), 5)
        self.assertIn("not mounted", self.join("node1", *SCRATCH, code=5).stderr)
        self.assertEqual(list((host.disk / "scratch").iterdir()), [])

    def test_a_new_fleet_replaces_a_channel_of_the_same_name_and_has_its_own_tracker(self):
        host, stays = self.start(2)
        self.join("node[1-2]")
        self.publish()
        self.shoal("init", "-o", "other", "--tracker", f"http://{self.origin.address}:6970/announce")
        other = ("--fleet", f"{HOME}/other/fleet.toml")
        self.join("node1", "--force", *other)
        (self.origin.disk / "next").write_text("of the other fleet")
        self.shoal("publish", "llm/prod", f"{DISK}/next", *other)
        self.assertEqual((host.home / CONTENT / "current/next").read_text(), "of the other fleet")

        self.shoal("fleet", "forget", "node1")
        self.assertIn("knows no such host", self.shoal("fleet", "forget", "node1", code=2).stderr)
        self.assertEqual(self.publish(), (stays.home / CONTENT / "current/weights").read_bytes())
        self.shoal("fleet", "leave", "--hosts", "node1", "--stop-tracker", *other)
        self.shoal("fleet", "status", *other, code=4)
        self.shoal("fleet", "status")

    def test_commands_without_hosts_use_the_logins_of_the_first_join(self):
        host, = self.start(1)
        self.join(host.address)
        self.publish()
        self.shoal("init", "--add-secret")
        self.assertIn(f"{host.address}: joined", self.shoal("fleet", "join").stdout)
        self.assertEqual((host.home / FLEET_FILE).read_text(), (self.origin.home / FLEET_FILE).read_text())
        self.assertIn("1 of 1 copies are intact", self.shoal("fleet", "verify", "all", "--wait").stdout)
        # The daemon would repair a release by itself, perhaps before the check, but not a paused torrent.
        run(as_user("sh", "-c", f"seq 10000 >{HOME}/notes"), host, check=True)
        make_torrent(host.home / "notes", host.home / "notes.torrent")
        self.shoal("add", f"{HOME}/notes.torrent", "--dir", HOME, on=host)
        self.shoal("wait", "notes", on=host)
        self.shoal("pause", "notes", on=host)
        with open(host.home / "notes", "r+b") as notes:
            notes.write(b"damage")
        self.assertRegex(self.shoal("fleet", "verify", "all", "--wait", code=6).stdout, "damaged +notes")

    def test_leave_fails_for_a_host_that_another_user_has_joined(self):
        host, = self.start(1)
        self.join("node1")
        result = self.shoal("fleet", "leave", "--hosts", "node1", "--launcher", self.launcher_with_another_home(), code=1)
        self.assertIn("add --sudo", result.stderr)
        self.assertIn("llm/prod", self.followed(host))

    def launcher_with_another_home(self):
        """Runs the agent on the origin under the host's name, where it finds as little as another user would."""
        launcher = self.origin.home / "launcher"
        launcher.write_text('#!/bin/sh\nmkdir -p /tmp/second && cd /tmp/second && HOME=$PWD exec unshare -cu --keep-caps sh -c "hostname $1 && $2"\n')
        launcher.chmod(0o755)
        return f"{HOME}/launcher"

    def test_a_push_uses_the_program_that_join_has_installed(self):
        host, = self.start(1)
        self.join("node1")
        (self.origin.disk / "file").write_text("content")
        self.shoal("push", f"{DISK}/file", "--to", DISK, "--hosts", "node1")
        self.assertEqual((host.disk / "file").read_text(), "content")
        self.assertFalse((host.home / ".cache/shoal").exists())
