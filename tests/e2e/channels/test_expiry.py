"""An expired head or root, or a wrong clock, is shown as the reason, and one command renews."""

import json
import unittest

from channel_support import DAY, REFUSED, FollowingCase, Machine, clock
from shoal_testing.processes import run, wait_until
from shoal_testing.tools import program

TIMED_OUT = 4


class Expiry(FollowingCase):
    def status(self):
        return self.shoal("channel", "status", "camera/latest")

    def renew(self, *words, code=0):
        return self.shoal("channel", "renew", "camera/latest", "--key", "camera.key", *words, code=code)

    def doctor(self, machine):
        return run([program("shoal"), "doctor", "--listen", "127.0.0.1:0", "--rpc", machine.rpc], cwd=self.folder)

    def assert_reason_everywhere(self, machine, reason):
        wait_until(lambda: reason in self.status(), "the host's report")
        self.assertIn(reason, self.shoal("wait", "camera/latest", "--rpc", machine.rpc, "--timeout", "0", code=TIMED_OUT))
        doctor = self.doctor(machine)
        self.assertIn(reason, doctor.stdout)
        self.assertNotEqual(doctor.returncode, 0)

    def test_an_expired_head(self):
        with self.days_ago(8):
            self.publish()
        self.assertRegex(self.status(), "the head expired .* ago, so new hosts get no release: run 'shoal channel renew camera/latest'")
        machine = Machine(self, "new")
        machine.follow()
        self.assert_reason_everywhere(machine, "the head of release 1 has expired")
        self.assertIn("renewed: camera/latest release 1", self.renew())
        machine.wait("fetching", 1)
        wait_until(lambda: "expire" not in self.status(), "the host's next report")

    def test_a_clock_that_is_ahead(self):
        self.release(1)
        machine = Machine(self, "early", environment=clock(9 * DAY))
        machine.follow()
        self.assert_reason_everywhere(machine, "ahead of the tracker's")

    def test_status_and_metrics_warn_before(self):
        with self.days_ago(5):
            self.publish()
        self.assertIn("the head expires in", self.status())
        metrics = self.tracker.fetch("/metrics").text
        self.assertIn(f'shoal_tracker_channel_head_expiry_timestamp_seconds{{channel="camera/latest"}} {self.latest()["expires"]}\n', metrics)
        self.assertIn(f'shoal_tracker_channel_head_lifetime_seconds{{channel="camera/latest"}} {7 * DAY}\n', metrics)

    def test_an_expired_root_needs_its_key(self):
        with self.days_ago(2):
            self.create("--after", "camera-latest.channel", "--root-expires", "1d")
            self.register()
            self.publish()
        machine = Machine(self, "new")
        machine.follow()
        self.assert_reason_everywhere(machine, "the channel's root has expired")
        self.assertIn("pass the root key with --root", self.renew(code=REFUSED))
        renewed = json.loads(self.renew("--root", "root.key", "--token-file", "token", "--json"))
        self.assertEqual((renewed["root_version"], renewed["release"]), (3, 1))
        machine.wait("fetching", 1)

    def test_an_empty_channel_has_nothing_to_renew(self):
        self.assertIn("has no current release", self.renew(code=REFUSED))


if __name__ == "__main__":
    unittest.main()
