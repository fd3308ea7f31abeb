"""`shoal push` with the system's ssh and a real sshd on each host."""

import os
import signal

from client_support import MIB
from push_support import PushCase, by_host
from shoal_testing.processes import wait_until
from shoal_testing.sshd import DISK, Cluster


class OverSsh(PushCase):
    def start(self, count, **options):
        self.cluster = self.enterContext(Cluster(self.folder, count, **options))
        self.origin = self.cluster.control
        return self.cluster.hosts

    def assert_no_processes(self):
        for host in (self.origin, *self.cluster.hosts):
            wait_until(lambda: not host.processes(), f"all processes on {host.name} end")

    def assert_resumes(self, host):
        self.assertEqual([name[:7] for name in os.listdir(host.disk)], [".shoal-"])
        result = self.push(host.name, "--json", to=DISK)
        self.assertLess(by_host(result, "host_done", "downloaded")[host.name], self.size)
        self.assert_delivered(host.disk)

    def test_unreachable_and_full_hosts_are_named(self):
        good, also_good, full, down = self.start(4, disks={"node3": MIB})
        down.sshd.stop()
        result = self.push("node1,root@node2,node[3-4]", "--json", "--ssh-option", "Compression=no", to=DISK, code=1)
        self.assertEqual(by_host(result, "host_failed", "code"), {"node3": 5, "node4": 4})
        self.assertRegex(by_host(result, "host_failed", "message")["node3"], "No space left on device.* --to$")
        self.assertIn("Connection refused", by_host(result, "host_failed", "message")["node4"])
        self.assertEqual(by_host(result, "host_ready", "address"), {"node1": f"{good.address}:6881", "root@node2": f"{also_good.address}:6881"})
        self.assert_delivered(good.disk)
        self.assert_delivered(also_good.disk)
        self.assertEqual(os.listdir(full.disk), [])
        self.assert_no_processes()

    def test_ctrl_c_leaves_no_process_and_the_next_push_resumes(self):
        host, = self.start(1)
        push = self.start_slow_push("node1", to=DISK)
        self.assertEqual(push.stop(signal.SIGINT), 130, push.output())
        self.assertNotIn("shoal", host.processes().values())
        self.assert_no_processes()
        self.assert_resumes(host)

    def test_a_lost_ssh_leaves_no_process_and_the_next_push_resumes(self):
        host, = self.start(1)
        push = self.start_slow_push("node1", to=DISK)
        host.kill("sshd")
        self.assertEqual(push.wait(), 4, push.output())
        self.assertIn("the connection was lost", push.output())
        self.assert_no_processes()
        self.assert_resumes(host)

    def test_the_ssh_agent_is_not_forwarded(self):
        host, = self.start(1)
        with open(self.origin.home / ".ssh" / "config", "a") as config:
            config.write("ForwardAgent yes\n")
        (host.home / ".ssh" / "rc").write_text('echo "agent: ${SSH_AUTH_SOCK:+forwarded}" >>logins\n')
        for command in (["ssh", "node1", "true"], self.command("node1", DISK, [])):
            self.origin.run(["ssh-agent", *command]).check_returncode()
        self.assertEqual((host.home / "logins").read_text(), "agent: forwarded\nagent: \n")

    def test_names_never_reach_a_shell(self):
        host, = self.start(1)
        name = "a b'\"; $(touch marker) `touch marker` *!"
        self.source = self.source.rename(self.source.with_name(name))
        (host.home / name).symlink_to("/run/bin/shoal")
        self.push("node1", "--remote-program", f"~/{name}", to=f"~/to/{name}\n")
        self.assert_delivered(host.home / "to" / f"{name}\n", name)
        self.assertEqual(set(os.listdir(host.home)), {".ssh", "to", name})

    def test_install_copies_shoal_once_to_hosts_that_lack_it(self):
        equipped, bare = self.start(2, without_shoal=["node2"])
        self.assertIn("add --install", self.push("node2", to=DISK, code=1).stderr)
        self.push("node[1-2]", "--install", to=DISK)
        self.assert_delivered(equipped.disk)
        self.assert_delivered(bare.disk)
        self.assertFalse((equipped.home / ".cache" / "shoal").exists())
        installed, = (bare.home / ".cache" / "shoal").iterdir()
        # A dry run can check only a host that needs no installation.
        again = self.push("node2", "--install", "--dry-run", "--json", to=DISK)
        self.assertEqual(by_host(again, "host_done", "outcome"), {"node2": "unchanged"})
        self.assertEqual(list(installed.parent.iterdir()), [installed])
