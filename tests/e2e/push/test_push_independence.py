"""One host, source or push must not stop another, and the operator learns what happened."""

import os
import signal

from client_support import MIB, random_file, tree
from push_support import LauncherCase, by_host, events
from shoal_testing.processes import Background, run, wait_until
from shoal_testing.tools import program


class Logins(LauncherCase):
    def setUp(self):
        super().setUp()
        self.others = [random_file(self.folder / name / "file", MIB, seed=len(name)).parent for name in ("second", "third")]

    def logins(self, host):
        return len((self.folder / "hosts" / host / "logins").read_text())

    def test_several_sources_share_a_login_and_a_dead_host_is_tried_once(self):
        self.launcher(a="echo >>logins", b="echo >>logins", dead="echo >>logins; exec sleep 600")
        for options in (["--dry-run"], [], []):
            result = self.push("a,b,dead", *self.others, "--json", "--connect-timeout", "5s", *options, code=4)
            self.assertEqual([event["name"] for event in events(result.stdout, "host_failed")], ["model", "second", "third"])
            self.assertEqual(len(events(result.stdout, "host_done")), 6)
        self.assertEqual([self.logins(host) for host in ("a", "b", "dead")], [3, 3, 3])
        for source in (self.source, *self.others):
            self.assertEqual(tree(self.out("b") / source.name), tree(source))
        self.assertFalse(self.processes())

    def test_a_login_that_is_lost_between_sources_is_repeated(self):
        # The agent gets no input after the end of its first source, and the launcher reports that only later.
        self.launcher(a='''echo >>logins; sed -u '/"type":"restart"/q' | sh -c "$2"; sleep 1; exit 255''')
        self.push("a", *self.others)
        self.assertEqual(self.logins("a"), 3)
        for source in (self.source, *self.others):
            self.assertEqual(tree(self.out("a") / source.name), tree(source))

    def test_a_source_that_fails_on_a_host_does_not_stop_the_next(self):
        random_file(self.out("a") / "model" / ".ssh" / "authorized_keys", 10)
        os.mkfifo(self.others[0] / "pipe")
        self.push("a,b", *self.others, code=5)
        for host in ("a", "b"):
            self.assertEqual(tree(self.out(host) / "third"), tree(self.others[1]))
        self.assertFalse(self.processes())


class ConcurrentPushes(LauncherCase):
    def start(self, name, hosts, *options):
        return self.enterContext(Background(self.command(hosts, "out", ["--json", *options]), self.folder / f"{name}.log", self.origin,
                                            env=self.environment))

    def test_the_second_waits_while_the_first_advances(self):
        first = self.start_slow_push("a", rate="2MB/s")
        second = self.start("second", "a", "--timeout", "5s")
        self.assertEqual((first.wait(), second.wait()), (0, 0), second.output())
        self.assertIn('"state":"waiting"', second.output())
        self.assert_delivered(self.out("a"))

    def test_a_push_that_only_seeds_gives_way_to_another_version(self):
        """Both have the same draft, and the first cannot end while the host `late` has not started."""
        self.launcher(late="until [ -e ../go ]; do sleep 0.1; done")
        random_file(self.source / "weights.bin", 33 * MIB)
        first = self.start("first", "a,late", "--connect-timeout", "10m")
        wait_until(lambda: events(first.output(), "host_done"), "the first push has delivered")
        self.source = self.folder / "other" / "model"
        random_file(self.source / "weights.bin", 33 * MIB, seed=5)
        random_file(self.source / "sub" / ".config", 1000, seed=6)
        self.push("a")
        self.assertEqual(tree(self.out("a") / "model"), tree(self.source))
        (self.folder / "hosts" / "go").touch()
        self.assertEqual(first.wait(), 0, first.output())

    def test_agents_that_start_together_find_ports(self):
        hosts = [f"h{number}" for number in range(12)]
        self.assertEqual(by_host(self.push(",".join(hosts), "--json"), "host_done", "outcome"), dict.fromkeys(hosts, "created"))

    def test_the_origin_and_an_agent_may_have_each_others_port_in_the_other_address_family(self):
        result = self.push("a", "--json", "--listen", "0.0.0.0:6881", "--listen", "[::]:6882")
        self.assertEqual(by_host(result, "host_ready", "address"), {"a": f"{self.origin.address}:6882"})
        self.assert_delivered(self.out("a"))


class Reports(LauncherCase):
    def test_an_interrupted_push_says_what_has_changed(self):
        self.launcher(late="exec sleep 600")
        random_file(self.out("a") / "model" / "checkpoint", 10)
        with Background(self.command("a,late", "out", ["--connect-timeout", "10m"]), self.folder / "log", self.origin, env=self.environment) as push:
            wait_until((self.out("a") / "model" / "weights.bin").exists, "the host is updated")
            self.assertEqual(push.stop(signal.SIGINT), 130)
        self.assertRegex(push.output(), r"a: \S+/model replaced; 1 extra path moved to \S+/model.extra\nlate: not finished\n")

    def test_the_progress_line_names_a_failed_host(self):
        self.launcher(late="exec sleep 600", broken="exit 1")
        with Background(self.command("broken,late", "out", ["--connect-timeout", "10m"]), self.folder / "log", self.origin, env=self.environment) as push:
            push.wait_for(r"1 failed \(broken\)")

    def test_a_brief_transfer_blames_no_firewall(self):
        self.source = random_file(self.folder / "small", 100_000)
        self.launcher(dead="exec sleep 600")
        self.assertNotIn("shared almost nothing", self.push("a,b,dead", "--connect-timeout", "3s", code=4).stderr)

    def test_the_help_says_that_dropped_files_are_deleted(self):
        self.assertIn("Do not delete the files that SOURCE has dropped", " ".join(run([program("shoal"), "push", "--help"]).stdout.split()))
        self.assertIn("SOURCE no longer has are deleted", " ".join(run([program("shoal"), "push", "--help-all"]).stdout.split()))
