"""`shoal follow` on a channel that is already followed changes only what it is given."""

import json
import unittest

from channel_support import FollowingCase, Machine
from shoal_testing.processes import run
from shoal_testing.tools import program

OPTIONS = ("folder", "place", "labels", "check", "onSwitch", "hookTimeout")


class FollowAgain(FollowingCase):
    def setUp(self):
        super().setUp()
        self.machine = Machine(self, "one", "--rpc-group", "nogroup")
        self.check = self.script("check", 'test "$SHOAL_HOOK_RELEASE" != 2')
        self.machine.follow("--check", self.check, "--on-switch", "/bin/true a", "--hook-timeout", "5m", "--label", "a", "--place", "exchange")
        self.expected = dict(zip(OPTIONS, (str(self.machine.to), "exchange", ["a"], str(self.check), "/bin/true a", 300)))

    def again(self, *words, code=0):
        return self.shoal("follow", "camera/latest", "--rpc", self.machine.rpc, *words, code=code)

    def assert_options(self, **changes):
        self.expected.update(changes)
        view = self.machine.view()
        self.assertEqual({key: view[key] for key in OPTIONS}, self.expected)

    def restart(self):
        self.machine.daemon.stop()
        self.machine.start()

    def as_another_user(self, *words):
        """From a directory without the channel's file, and without access to the daemon's state."""
        self.folder.chmod(0o755)
        return run(["setpriv", "--reuid=nobody", "--regid=nogroup", "--clear-groups", program("shoal"), "follow", "camera/latest",
                    "--rpc", self.machine.rpc, *words], cwd="/")

    def test_a_label_from_another_user_keeps_the_check(self):
        done = self.as_another_user("--label", "canary")
        self.assertEqual(done.stdout, f"following camera/latest in {self.machine.to}\n  check: {self.check}\n  on-switch: /bin/true a\n", done.stderr)
        for words in (("--check", ""), ("--check", "/bin/true"), ("--on-switch", ""), ("--hook-timeout", "1s")):
            self.assertIn("as its user or as root", self.as_another_user(*words).stderr)
        self.restart()
        self.assert_options(labels=["canary"])
        self.assertRegex(self.shoal("follow", "--rpc", self.machine.rpc), f"LABELS +CHECK +ON-SWITCH.*\n.* canary +{self.check} +/bin/true a")
        self.release(1)
        self.machine.wait("healthy", 1)
        self.release(2)
        self.assertEqual(self.machine.wait("failed", 2)["current"], 1)

    def test_each_option_is_changed_and_cleared_alone(self):
        for words, change in (((), {}), (("--on-switch", "/bin/true b"), {"onSwitch": "/bin/true b"}), (("--hook-timeout", "7s"), {"hookTimeout": 7}),
                              (("--label", "b", "--label", "c"), {"labels": ["b", "c"]}), (("--place", "link"), {"place": "link"}),
                              (("--check", ""), {"check": ""}), (("--label", ""), {"labels": []}), (("--on-switch", ""), {"onSwitch": ""})):
            self.again(*words)
            self.assert_options(**change)
        self.restart()
        self.assert_options()

    def test_another_directory_keeps_the_options_and_the_old_releases(self):
        content = self.release(1)
        self.machine.wait("healthy", 1)
        old, self.machine.to = self.machine.to, self.machine.folder / "new"
        self.assertEqual(json.loads(self.again("--to", self.machine.to, "--json"))[0]["previousFolder"], str(old))
        self.machine.wait("healthy", 1)
        self.assertEqual(self.machine.current(), {"today": content})
        self.assertEqual((old / "current" / "today").read_bytes(), content)
        self.restart()
        self.assert_options(folder=str(self.machine.to))

    def test_a_refused_request_changes_nothing(self):
        self.assertIn("choose another", self.again("--check", "", "--label", "not a label", code=1))
        self.assertIn("more than 8", self.again(*(f"--label={number}" for number in range(9)), code=1))
        self.assertIn("is zero", self.again("--hook-timeout", "0s", code=2))
        self.restart()
        self.assert_options()
        self.shoal("unfollow", "camera/latest", "--rpc", self.machine.rpc)
        self.assertIn("--to: it is missing", self.again(code=2))

    def test_other_keys_for_a_channel_with_hooks_need_the_right_to_set_hooks(self):
        self.create("--after", "camera-latest.channel", publisher="other")
        self.again()
        (self.folder / "camera-latest.channel").unlink()
        unrelated = ("channel", "create", "camera/latest", "--root", "other.key", "--publisher", "other.pub", "--tracker", f"{self.url}/announce")
        self.shoal(*unrelated)
        self.shoal(*unrelated, "--after", "camera-latest.channel")
        self.assertIn("is not the successor of the trusted one", self.again(code=1))
        self.again("--check", self.check)
        self.assert_options()


if __name__ == "__main__":
    unittest.main()
