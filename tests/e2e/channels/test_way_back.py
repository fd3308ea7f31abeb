"""Failed releases and full disks must not cost the release that a rollback needs."""

import shutil

from channel_support import FollowingCase, Machine
from client_support import MIB
from shoal_testing.processes import wait_until


class WayBack(FollowingCase):
    def follower(self, *options, releases):
        """Returns a host with a disk of 20 MiB, and so many releases of 4 MiB."""
        machine = Machine(self, "one", *options)
        self.small_disk(machine.to, "20m")
        machine.follow("--on-switch", self.script("switch", f'test ! -e {self.folder}/bad$SHOAL_HOOK_RELEASE'))
        for number in range(1, releases + 1):
            self.release(number, size=4 * MIB)
            machine.wait("healthy", number)
        return machine

    def rollback(self, number):
        self.shoal("rollback", "camera/latest", "--release", str(number), "--key", "camera.key", "--wait")

    def test_a_release_that_cannot_fit_deletes_nothing(self):
        machine = self.follower(releases=3)
        self.release(4, size=17 * MIB)
        self.assertEqual(machine.wait("failed", 4)["kept"], [1, 2, 3])

    def test_only_as_many_releases_go_as_are_needed_and_a_withdrawn_one_first(self):
        machine = self.follower(releases=3)
        self.rollback(2)
        self.release(4, size=10 * MIB)
        self.assertEqual(machine.wait("healthy", 4)["kept"], [1, 2, 4])

    def test_failed_releases_go_first_at_the_tracker_and_on_the_host(self):
        machine = self.follower(releases=2)
        for number in (3, 4):
            self.write(f"bad{number}", "")
            self.release(number)
            machine.wait("failed", number)
            self.rollback(2)
        wait_until(lambda: len(machine.view()["kept"]) == 3, "the host has deleted a release")
        self.assertEqual(machine.view()["kept"], [1, 2, 4])
        self.rollback(1)
        self.assertEqual(machine.view()["current"], 1)

    def test_unused_releases_leave_the_reserve_free(self):
        machine = self.follower("--mirror-free-percent", "50", releases=3)
        wait_until(lambda: shutil.disk_usage(machine.to).free >= 10 * MIB, "half of the disk is free")
        self.assertEqual(machine.view()["kept"], [2, 3])
