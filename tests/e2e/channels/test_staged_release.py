"""Publishing the content of a staged release switches the hosts to it, and remembers the release that they really use."""

import unittest

from shoal_testing.processes import wait_until
from test_waiting import STOPPED, WaitingCase


class StagedAfterARejection(WaitingCase):
    """The host runs release 1 and has rejected release 2. Release 3 is staged."""

    def setUp(self):
        super().setUp()
        self.machine = self.host("one")
        self.release(1)
        self.await_hosts("healthy", 1)
        self.bad.write_text("2\n")
        self.release(2)
        wait_until(lambda: [(host["state"], host["newest"]) for host in self.hosts()] == [("failed", 2)], "the rejection")
        self.assertIn("release 3 is on 1 host", self.publish_and_wait(3, "--staged"))

    def test_a_failure_returns_to_the_release_in_use(self):
        self.bad.write_text("2\n3\n")
        self.assertIn("all hosts are rolled back", self.publish_and_wait(3, code=STOPPED))
        self.assertEqual(self.latest()["release"], 1)

    def test_a_later_rollback_returns_to_the_release_in_use(self):
        self.publish_and_wait(3)
        self.assertIn("to release 1 from 3", self.roll_back())


if __name__ == "__main__":
    unittest.main()
