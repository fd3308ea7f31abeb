"""`shoal push` with a launcher script. Each host is a working directory in one network namespace."""

import contextlib
import os
import pathlib
import pty
import signal
import subprocess

from client_support import MIB, random_file, tree
from push_support import LauncherCase, by_host, events
from shoal_testing.processes import run, wait_until
from shoal_testing.tools import program, tool

# Seconds after which a healthy host has answered, also on a busy machine.
SHORT = "8s"


class Delivery(LauncherCase):
    def test_every_host_gets_the_tree_and_nothing_is_left_running(self):
        self.launcher(n2="echo Welcome; printf 'no line break'; echo noise >&2")
        (self.source / "link").symlink_to("weights.bin")
        (self.source / "weights.bin").chmod(0o755)
        (self.folder / "hosts.txt").write_text("# the fleet\nn[1-3]\nn1, other  # twice\n")
        result = self.push(f"@{self.folder}/hosts.txt")
        self.assertRegex(result.stdout, r"model: 3.00 MiB verified on 4 hosts in \S+, [\d.]+ MiB transferred\n$")
        self.assertEqual(result.stderr.count("shoal:"), 0, result.stderr)
        for host in ("n1", "n2", "n3", "other"):
            self.assert_delivered(self.out(host))
            self.assertEqual(os.readlink(self.out(host) / "model" / "link"), "weights.bin")
            self.assertTrue(os.access(self.out(host) / "model" / "weights.bin", os.X_OK))
        self.assertEqual(self.processes(), {})

    def test_a_second_push_sends_only_what_changed(self):
        self.push("a,b")
        same = self.push("a,b", "--json")
        self.assertEqual(by_host(same, "host_done", "outcome"), {"a": "unchanged", "b": "unchanged"})
        self.assertEqual(events(same.stdout, "done")[0]["downloaded"], 0)

        weights = self.source / "weights.bin"
        weights.write_bytes(b"moved" + weights.read_bytes())
        (self.out("a") / "model" / "extra").touch()
        before = tree(self.folder / "hosts")
        dry = self.push("a,b,c", "--dry-run").stdout
        self.assertRegex(dry, r"a: \S+/a/out/model would be replaced \(.*weights.bin.*; 1 extra path would be moved aside, first extra\)")
        self.assertRegex(dry, r"c: \S+/c/out/model would be created")
        self.assertEqual(tree(self.folder / "hosts"), before)
        self.assertFalse(self.out("c").exists())

        changed = self.push("a,b,c", "--json", "--delete")
        self.assertEqual(by_host(changed, "host_done", "outcome"), {"a": "replaced", "b": "replaced", "c": "created"})
        for host in "abc":
            self.assert_delivered(self.out(host))
        self.assertLess(by_host(changed, "host_done", "downloaded")["a"], MIB)

    def test_a_file_can_be_renamed_and_its_old_version_kept(self):
        self.source = self.source / "weights.bin"
        old = random_file(self.out("a") / "w", 1000).read_bytes()
        self.assertEqual(self.push("a", "--name", "w", "--keep-old", "--quiet").stdout, "")
        self.assertEqual((self.out("a") / "w").read_bytes(), self.source.read_bytes())
        self.assertEqual((self.out("a") / "w.old").read_bytes(), old)

    def test_hosts_with_a_shared_directory_download_once(self):
        result = self.push("a,b,c", "--json", to=self.folder / "shared")
        self.assertEqual(sorted(by_host(result, "host_done", "outcome").values()), ["created", "unchanged", "unchanged"])
        self.assert_delivered(self.folder / "shared")

    def test_the_source_is_never_changed(self):
        before = tree(self.folder / "source")
        itself = self.push("a", "--exclude", "sub", "--json", to=self.source.parent)
        self.assertEqual(by_host(itself, "host_done", "outcome"), {"a": "source"})
        self.assertIn("is inside the source", self.push("a", to=self.source / "sub" / "new", code=5).stderr)
        self.assertIn("contains the source", self.push("a", "--name", "source", to=self.folder, code=5).stderr)
        self.assertEqual(tree(self.folder / "source"), before)
        self.assertEqual(os.listdir(self.source / "sub"), [".config"])

    def test_a_dry_run_installs_nothing(self):
        self.environment.update(HOME=str(self.folder / "hosts" / "a"), XDG_CACHE_HOME="")
        result = self.push("a", "--install", "--remote-program", "/nonexistent", "--dry-run", "--json")
        self.assertEqual(by_host(result, "host_done", "outcome"), {"a": "not_installed"})
        self.assertEqual(os.listdir(self.folder / "hosts" / "a"), [])

    def test_network_options_reach_the_hosts(self):
        self.launcher(a=f'exec {tool("ip")} netns exec {self.other.namespace} sh -c "$2"')
        push = self.start_slow_push("a", "--network-threads", "2", "--extra-ports", "7100", "--port", "7000", "--peers-from", "fd77::/64")
        self.assertEqual(events(push.output(), "host_ready")[0]["address"], f"[{self.other.address6}]:7000")
        wait_until(lambda: ":7101 " in run([tool("ss"), "-ltn"], self.other).stdout, "the host listens on its extra ports")

    def test_launches_are_bounded(self):
        log = self.folder / "launches"
        self.launcher(**{host: f"echo begin >>{log}; sleep 0.1; echo end >>{log}" for host in "abc"})
        self.push("a,b,c", "--parallel", "1")
        self.assertEqual(log.read_text().split(), ["begin", "end"] * 3)

    def test_a_host_that_cannot_be_connected_to_connects_to_the_origin(self):
        """Its preferred address is one to which the origin has no route."""
        run([tool("ip"), "addr", "add", "10.88.0.1/24", "dev", "eth0"], self.other).check_returncode()
        self.launcher(a=f'SSH_CONNECTION="10.88.0.2 1 10.88.0.1 22" exec {tool("ip")} netns exec {self.other.namespace} sh -c "$2"')
        result = self.push("a", "--json", "--port", "7000")
        self.assertEqual(by_host(result, "host_ready", "address"), {"a": "10.88.0.1:7000"})
        self.assert_delivered(self.out("a"))

    def test_a_terminal_shows_a_bar_and_the_slowest_hosts(self):
        self.launcher(b="sleep 1000")
        controller, terminal = pty.openpty()
        self.addCleanup(os.close, controller)
        with self.origin.popen([str(word) for word in self.command("a,b", "out", ["--connect-timeout", "1h"])], stdin=subprocess.DEVNULL,
                               stderr=terminal, env={**self.environment, "TERM": "xterm"}) as push:
            os.close(terminal)
            screen = b""
            with contextlib.suppress(OSError):
                while b"1 of 2 hosts done\x1b[K\r\n  b    0%  connecting" not in screen:
                    screen += os.read(controller, 4096)
            push.send_signal(signal.SIGINT)
        self.assertEqual(push.returncode, 130)
        self.assertIn(b"[########--------]  50%", screen)
        self.assertEqual(self.processes(), {})


class Failures(LauncherCase):
    def test_hosts_that_fail_are_named_and_the_others_finish(self):
        self.launcher(down="echo 'No route to host' >&2; exit 255", bare="PATH=/nonexistent exec /bin/sh -c \"$2\"", file="touch out",
                      dying="sh -c \"$2\" | sed -u '/\"type\":\"ready\"/Q'; exit 9", noisy="echo '@shoal {\"type\":'")
        result = self.push("down,bare,good1,file,dying,noisy,good2", code=1)
        for line in ("down: No route to host", "bare: shoal is missing or too old .*--install", "file: .*Not a directory",
                     "dying: the connection was lost: .* exited with code 9", "noisy: a message .* is damaged",
                     "5 of 7 hosts failed: down,bare,file,dying,noisy: "):
            self.assertRegex(result.stderr, f"(?m)^shoal: {line}")
        self.assertIn("verified on 2 of 7 hosts", result.stdout)
        for host in ("good1", "good2"):
            self.assert_delivered(self.out(host))
        self.assertEqual(self.processes(), {})

    def test_hosts_that_hang_or_stall_time_out(self):
        # This also stops the connection between a tunnel and the host's session.
        self.other.run([tool("nft"), "add table inet t; add chain inet t in { type filter hook input priority 0; policy drop; }"], check=True)
        self.launcher(hanging="sleep 1000", silent="echo '@shoal {\"type\":\"hello\",\"zone\":\"\"}'; trap '' TERM; sleep 1000",
                      stalled=f'exec {tool("ip")} netns exec {self.other.namespace} sh -c "$2"')
        result = self.push("hanging,silent,stalled,good", "--json", "--timeout", SHORT, "--connect-timeout", SHORT, code=4)
        messages = by_host(result, "host_failed", "message")
        self.assertEqual(set(messages), {"hanging", "silent", "stalled"})
        self.assertRegex(messages["hanging"], "^did not start within 8")
        self.assertRegex(messages["silent"], "^has not responded for 8")
        self.assertRegex(messages["stalled"], "^made no progress for 8.*firewalls")
        self.assert_delivered(self.out("good"))
        self.assertEqual(self.processes(), {})

    def test_agents_exit_when_the_origin_is_silent(self):
        push = self.start_slow_push("a", "--timeout", SHORT)
        push.freeze()
        self.addCleanup(push.process.kill)
        wait_until(lambda: self.processes() == {self.origin.namespace: [push.process.pid]}, "the agent exits")
        self.assertEqual([name[:7] for name in os.listdir(self.out("a"))], [".shoal-"])
        push.thaw()
        self.assertEqual(push.wait(), 1, push.output())
        self.assertIn("heard nothing from the origin", push.output())

    def test_a_source_that_changes_ends_the_push(self):
        push = self.start_slow_push("a")
        random_file(self.source / "large.bin", 24 * MIB, seed=4)
        self.assertEqual(push.wait(), 6, push.output())
        self.assertFalse((self.out("a") / "model").exists())
        self.assertEqual(self.processes(), {})

    def test_a_client_without_the_key_gets_nothing(self):
        random_file(self.source / "sub" / ".config", 128 << 10)  # Whole pieces need no padding, so torrentgen finds the same info-hash.
        push = self.start_slow_push("a", "--piece-size", "128KiB", "--listen", f"{self.origin.address}:7000")
        torrent = self.folder / "model.torrent"
        run([program("torrentgen"), "create", self.source, "--whole-tree", "--piece-size", "128KiB", "-o", torrent]).check_returncode()
        host = events(push.output(), "host_ready")[0]
        result = self.run_program("shoal", "get", torrent, "-o", self.folder / "outsider", "--json", "--timeout", "4s", "--no-lsd", "--no-dht",
                                  "--peer", host["address"], "--peer", f"{self.origin.address}:7000", code=4, host=self.other)
        self.assertEqual({(event["info_hash"], event["downloaded"]) for event in events(result.stdout, "progress")}, {(host["info_hash"], 0)})
        self.assertIsNone(push.process.poll())

    def test_bad_usage_starts_nothing(self):
        for hosts, options, text in (("-oProxyCommand=x", [], "must not begin with '-'"), ("a;b", [], "only letters"),
                                     ("a[3-1]", [], "ascending range"), (",", [], "names no host"),
                                     ("a", ["--timeout", "0"], "at least 3s"), ("a", ["--name", ".."], "--name '..'"),
                                     ("a", ["--ssh-option", "Port=1"], "does not apply")):
            result = self.run_program("shoal", "push", self.source, "--to", "out", f"--hosts={hosts}", *self.common, *options, code=2,
                                      host=self.origin)
            self.assertIn(text, result.stderr)
        self.source = pathlib.Path("/nonexistent")
        self.assertIn("No such file", self.push("a", code=5).stderr)
        self.assertFalse((self.folder / "hosts").exists())
