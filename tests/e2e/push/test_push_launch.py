"""How `shoal push` starts on its hosts, and how it reports those where it cannot."""

import fcntl
import os
import pwd
import shutil

from client_support import MIB
from push_support import LauncherCase, PushCase, by_host, events
from shoal_testing.processes import Background, run, wait_until
from shoal_testing.sshd import BIN, DISK, HOME, TMPDIR, Cluster
from shoal_testing.tools import tool


def write_script(path, text):
    path.write_text(f"#!/bin/sh\n{text}\n")
    path.chmod(0o755)


class Messages(LauncherCase):
    def test_equal_failures_share_a_line_with_the_message_of_the_hosts(self):
        # Failures wait for each other while a host is still starting.
        self.launcher(**{"n*": 'printf "Use the account ubuntu on $1"; exit 142', "other": "echo other is down >&2; exit 1"})
        errors = self.push("n[8-11],other", code=1).stderr
        self.assertIn("shoal: n[8-11]: Use the account ubuntu on HOST\n", errors)
        self.assertIn("shoal: other: other is down\n", errors)

    def test_an_ambiguous_directory_is_refused(self):
        for to, options, text in (("b:/srv", [], "begins with a host"), ("a:srv", [], "begins with a host"), ("$HOME/x", [], "variables"),
                                  ("~me/x", [], "~USER"), ("~/x", ["--sudo"], "root's")):
            self.assertIn(text, self.push("a", *options, to=to, code=2).stderr)
        self.assertFalse((self.folder / "hosts").exists())
        for to in ("./a:", "10:30"):
            self.assertIn("would be created", self.push("a", "--dry-run", to=to).stdout)

    def test_every_word_of_a_host_file_is_a_host_unless_it_sets_a_variable(self):
        (self.folder / "list").write_text("a c\nb c\nd, e  zone=hall-1\n")
        self.environment["HOME"] = str(self.folder)
        self.assertEqual(self.push("@~/list", "--quiet").stderr, "")
        for host in "abcde":
            self.assert_delivered(self.out(host))

    def test_install_names_another_architecture(self):
        write_script(self.folder / "uname", "echo Linux vax")
        self.launcher(a=f"PATH={self.folder}:$PATH")
        self.assertIn("a: the host runs Linux vax", self.push("a", "--install", "--remote-program", "/nonexistent", code=1).stderr)

    def test_an_origin_that_cannot_list_its_libraries_fails_only_hosts_without_shoal(self):
        self.launcher(**{"bare*": f'HOME=$PWD PATH={self.folder} exec sh -c "$2"'})
        for name in ("sh", "uname"):
            (self.folder / name).symlink_to(tool(name))
        command = self.command("bare[1-2],good", "out", [])
        loader = next(word for word in run(["ldd", command[0]]).stdout.split() if "/ld-linux" in word)
        self.assertIn("2 of 3 hosts failed: bare[1-2]", run([loader, *command], self.origin, env=self.environment).stderr)
        self.assert_delivered(self.out("good"))

    def test_an_updated_library_changes_what_install_looks_for(self):
        self.launcher(a="""echo '@shoal {"type":"needs_program","system":"'"$(uname -sm)"'"}'; head -n 1 >>ids; exit 1""")
        libraries = run(["ldd", self.command("a", "out", [])[0]]).stdout.split()
        copy = shutil.copy(next(path for path in libraries if "/libssl." in path), self.folder)
        self.environment["LD_LIBRARY_PATH"] = str(self.folder)
        for update in (b"", b"updated"):
            with open(copy, "ab") as library:
                library.write(update)
            self.push("a", "--install", code=1)
        self.assertEqual(len(set((self.folder / "hosts/a/ids").read_text().split())), 2)


class Crowds(LauncherCase):
    def fake_ssh(self, code):
        """`code` runs before each login, with the name in $host."""
        self.script("ssh", f'while [ "$1" != -- ]; do shift; done; host=$2; cd {self.folder}\n{code}\nexec sh -c "$3"')
        self.environment["PATH"] = f"{self.folder}:{self.environment['PATH']}"
        self.common = ["--dry-run", "--json"]

    def test_logins_that_wait_behind_others_do_not_time_out(self):
        self.fake_ssh('[ $host != dead ] || exec sleep 600; flock card sleep 0.5')
        result = self.push("n[1-10],dead", "--connect-timeout", "4s", code=4)
        self.assertEqual(list(by_host(result, "host_failed", "message")), ["dead"])

    def test_a_login_that_timed_out_at_a_busy_jump_host_is_repeated(self):
        self.fake_ssh('if [ $host = late ] && mkdir tried; then until grep -q host_done log; do sleep 0.05; done\n'
                      'echo Connection timed out during banner exchange >&2; exit 255; fi')
        with Background(self.command("first,late", "out", ["--connect-timeout", "10m"]), self.folder / "log", self.origin, env=self.environment) as push:
            self.assertEqual(push.wait(), 0, push.output())

    def test_the_notices_of_a_new_ssh_do_not_hide_the_reason(self):
        self.fake_ssh('echo "** WARNING: connection is not using a post-quantum key exchange algorithm." >&2\n'
                      'echo "** The server may need to be upgraded. See https://openssh.com/pq.html" >&2\n'
                      'echo "me@$host: Permission denied (publickey)." >&2; exit 255')
        self.assertRegex(by_host(self.push("old", code=4), "host_failed", "message")["old"], r"^(old: )?me@old: Permission denied")

    def test_only_a_temporary_lookup_failure_is_repeated(self):
        self.fake_ssh('fail() { echo "ssh: Could not resolve hostname $host: $1" >&2; exit 255; }; echo $host >>tries\n'
                      '[ $host != unknown ] || fail "Name or service not known"\n'
                      '[ $(grep -c busy tries) -gt 2 ] || fail "Temporary failure in name resolution"')
        self.assertEqual(list(by_host(self.push("busy,unknown", code=4), "host_failed", "message")), ["unknown"])
        self.assertCountEqual((self.folder / "tries").read_text().split(), ["busy"] * 3 + ["unknown"])

    def test_a_host_needs_three_descriptors(self):
        # Every launcher waits until all have started. With four descriptors each, they could not.
        self.script("launch", f'echo >>{self.folder}/started; echo waited >&2; exec flock -s {self.folder}/gate false')
        command = [tool("prlimit"), "--nofile=1156", *self.command("n[1-300]", "out", ["--parallel", "300", "--connect-timeout", "10m"])]
        with open(self.folder / "gate", "w") as gate, open(self.folder / "started", "w+") as started:
            fcntl.flock(gate, fcntl.LOCK_EX)
            push = self.enterContext(Background(command, self.folder / "log", self.origin, env=self.environment))
            wait_until(lambda: os.fstat(started.fileno()).st_size == 300 or push.output(), "all launchers run")
        self.assertEqual(push.wait(), 1)
        self.assertNotIn("open files", push.output())
        self.assertIn(": waited\n", push.output())
        self.assertEqual((self.folder / "started").stat().st_size, 300)


class ClusterCase(PushCase):
    def start(self, count, **options):
        cluster = self.enterContext(Cluster(self.folder, count, **options))
        self.origin = cluster.control
        return cluster.hosts

    def shell(self, host, script):
        result = run(["sh", "-ec", script], host)
        self.assertEqual(result.returncode, 0, result.stderr)

    def restart_sshd(self, host, setting):
        host.sshd.stop()
        config = host.home / ".ssh" / "sshd_config"
        config.write_text(f"{config.read_text()}{setting}\n")
        host.sshd.log.unlink()
        host.start_sshd()
        host.sshd.wait_for("Server listening on 0.0.0.0")


class Logins(ClusterCase):
    def test_a_login_that_begins_during_the_push_outlives_it(self):
        host, = self.start(1)
        with open(self.origin.home / ".ssh" / "config", "a") as config:
            config.write("ControlMaster auto\nControlPath /run/control-%C\n")
        push = self.start_slow_push("node1", to=DISK)
        with Background(["ssh", "node1", "echo started; until [ -e end ]; do sleep 0.1; done"], self.folder / "login", self.origin) as login:
            login.wait_for("started")
            push.stop()
            (host.home / "end").touch()
            self.assertEqual(login.wait(), 0)

    def test_a_dropped_login_is_repeated(self):
        host, = self.start(1)
        self.restart_sshd(host, "MaxStartups 1")
        with Background(["bash", "-c", "exec cat </dev/tcp/node1/22"], self.folder / "other", self.origin) as other:
            other.wait_for("SSH-2.0")
            push = self.enterContext(Background(self.command("node1", DISK, []), self.folder / "log", self.origin, env=self.environment))
            host.sshd.wait_for("drop connection")
        self.assertEqual(push.wait(), 0, push.output())
        self.assert_delivered(host.disk)

    def test_host_files_give_the_address_and_the_port(self):
        host, = self.start(1)
        self.restart_sshd(host, "Port 222")
        hosts = self.origin.home / "hosts"
        for text, name in (("root@node1:222", "root@node1:222"), ("[gpu]\nalias ansible_host=node1 ansible_port=222", "alias")):
            hosts.write_text(text)
            self.assertIn(f"{name}: {DISK}/model would be created", self.push("@hosts", "--dry-run", to=DISK).stdout)
        hosts.write_text("node1:222")
        self.assertIn("a port or MPI's count", self.push("@hosts", code=2).stderr)
        self.assertIn("--hosts @hosts", self.push("hosts", code=4).stderr)

    def test_sudo_writes_where_the_user_cannot(self):
        host, = self.start(1)
        launcher, rules = self.folder / "launch", self.folder / "sudoers"
        write_script(launcher, f'exec {tool("setpriv")} --reuid=nobody --clear-groups sh -c "$2"')
        rules.write_text(f"Defaults secure_path={BIN}, !pam_acct_mgmt, !pam_session, !syslog, use_pty\nnobody ALL=(root) ALL\n")
        rules.chmod(0o440)
        self.shell(host, f"test -x {tool('sudo')}; mount --bind {rules} /etc/sudoers")
        self.origin, self.common = host, ["--launcher", launcher, "--sudo"]
        self.assertIn("a password is required: --sudo needs", self.push("a", to=DISK, code=1).stderr)
        rules.write_text(rules.read_text().replace("(root)", "(root) NOPASSWD:"))
        self.push("a", to=DISK)
        self.assert_delivered(host.disk)
        self.assertEqual((host.disk / "model").stat().st_uid, 0)

    def test_install_avoids_unusable_directories_and_later_pushes_find_it(self):
        noexec, full, neither = hosts = self.start(3, without_shoal=["node1", "node2", "node3"])
        for host, option in zip(hosts, ("noexec", "size=1m", "ro")):
            self.shell(host, f"mkdir {HOME}/.cache; mount -t tmpfs -o {option} none {HOME}/.cache; mount -t tmpfs -o ro none /var/tmp")
        foreign = neither.path(TMPDIR) / "shoal-cache-0"
        foreign.mkdir()
        os.chown(foreign, pwd.getpwnam("nobody").pw_uid, -1)
        self.assertRegex(self.push("node[1-3]", "--install", to=DISK, code=1).stderr, "node3: shoal cannot be stored .*XDG_CACHE_HOME")
        self.assertEqual(os.listdir(foreign), [])
        for host in (noexec, full):
            self.assert_delivered(host.disk)
        next(full.path(TMPDIR).glob("shoal-cache-0/*/lib/shoal/programs/shoal")).unlink()
        again = self.push("node[1-2]", "--json", to=DISK, code=1)
        self.assertEqual(by_host(again, "host_done", "outcome"), {"node1": "unchanged"})
        self.assertIn("add --install", by_host(again, "host_failed", "message")["node2"])
        self.push("node2", "--install", to=DISK)
        wait_until(lambda: not full.processes(), "shoal exits")
        self.assertEqual(len(os.listdir(full.path(TMPDIR) / "shoal-cache-0")), 1)


class Networks(ClusterCase):
    def test_the_origin_tries_the_address_that_ssh_used(self):
        """As with address translation, no interface of the host has the only address at which the origin reaches it."""
        host, = self.start(1)
        self.shell(host, f"ip route add local 10.99.0.1 dev lo; {tool('nft')} 'add table inet t; "
                         "add chain inet t in { type filter hook prerouting priority -200; }; "
                         "add rule inet t in ip daddr 10.99.0.1 accept; add rule inet t in meta l4proto { tcp, udp } drop; "
                         "add chain inet t nat { type nat hook prerouting priority -100; }; "
                         f"add rule inet t nat ip daddr 10.99.0.1 dnat ip to {host.address}'")
        self.shell(self.origin, f"ip route add 10.99.0.1 via {host.address}")
        self.push("cloud", "--ssh-option", "HostName=10.99.0.1", to=DISK)
        self.assert_delivered(host.disk)

    def test_the_origin_may_be_outside_peers_from(self):
        hosts = self.start(2)
        for number, host in enumerate(hosts, 1):
            self.shell(host, f"ip address add 10.99.0.{number}/24 dev eth0")
        result = self.push("node[1-2]", "--peers-from", "10.99.0.0/24", "--json", to=DISK)
        self.assertEqual(by_host(result, "host_ready", "address"), {"node1": "10.99.0.1:6881", "node2": "10.99.0.2:6881"})
        self.assertIn("only between the hosts", events(result.stdout, "warning")[0]["message"])
        self.assertGreaterEqual(events(result.stdout, "done")[0]["uploaded"], 3 * MIB)
        for host in hosts:
            self.assert_delivered(host.disk)

    def test_hosts_that_cannot_share_are_named_with_their_port(self):
        one, _ = self.start(2)
        self.shell(one, f"{tool('nft')} 'add table inet t; add chain inet t in {{ type filter hook input priority 0; policy drop; }}; "
                        f"add rule inet t in ip saddr {self.origin.address} accept'")
        result = self.push("node[1-2]", "--port", "7000", "--limit-up", "800kB/s", to=DISK)
        self.assertRegex(result.stderr, r"node\[1-2\] shared almost nothing.*port 7000 ", result.stdout)
        self.assertRegex(result.stdout, r"the origin sent 2\.\d\d copies")
