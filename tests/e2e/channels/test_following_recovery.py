"""Followers whose disk, state or source of a release goes missing."""

import json
import os
import shutil
import unittest

from channel_support import FollowingCase, Machine
from shoal_testing.processes import wait_until


class Recovery(FollowingCase):
    def hosts(self):
        return json.loads(self.shoal("channel", "hosts", "camera/latest", "--json"))

    def test_current_is_repaired_after_a_late_mount(self):
        machines = {place: Machine(self, place) for place in ("link", "exchange")}
        for place, machine in machines.items():
            machine.follow("--place", place)
        self.release(1)
        for machine in machines.values():
            machine.wait("healthy", 1)
            machine.daemon.stop()
            machine.to.rename(machine.folder / "disk")
        content = self.release(2)
        for machine in machines.values():
            machine.start()
            self.assertIn("its directory had vanished", machine.wait("healthy", 2)["why"])
        wait_until(lambda: self.shoal("channel", "status", "camera/latest").count("vanished") == 2, "the warning reaches the tracker")
        for machine in machines.values():
            self.mount(machine.to, "--bind", machine.folder / "disk")
        for machine in machines.values():
            wait_until(lambda: machine.current() == {"today": content}, "release 2 on the mounted disk")
            self.assertEqual(machine.wait("healthy", 2)["why"], "")

    def test_a_release_that_nobody_serves_is_explained_everywhere(self):
        self.release(1)
        self.running[0].stop()
        machine = Machine(self, "one")
        machine.follow()
        wait_until(lambda: "no host serves release 1" in machine.view()["why"], "a reason")
        self.assertIn("no host serves release 1", self.shoal("follow", "--rpc", machine.rpc))
        wait_until(lambda: "no host serves release 1" in self.shoal("channel", "status", "camera/latest"), "the reason at the tracker")
        self.release(2)
        self.assertEqual(machine.wait("healthy", 2)["why"], "")

        rollback = "rollback", "camera/latest", "--key", "camera.key", "--release"
        waiting = self.start_program("shoal", *rollback, "1", cwd=self.folder)
        waiting.wait_for("(?s)release 1: the trackers know no host that has it.*rolled back: ")
        wait_until(lambda: "no host serves release 1" in machine.view()["why"], "the host's attempt")
        self.assertEqual(waiting.stop(), 130, "it waits without --wait")
        self.assertEqual(self.run_program("shoal", *rollback, "2", cwd=self.folder).stderr, "")

    def test_a_release_that_the_tracker_has_dropped_is_repaired(self):
        """Another host has rejected that release, so the tracker keeps the one before it instead."""
        machine, other = Machine(self, "one"), Machine(self, "other")
        machine.follow()
        other.follow()
        self.release(1)
        wait_until(lambda: [host["state"] for host in self.hosts()] == ["healthy"] * 2, "two hosts")
        other.follow("--check", "/bin/false")
        content = self.release(2)
        other.wait("failed", 2)
        machine.wait("healthy", 2)
        machine.follow("--check", "/bin/false")
        for number in (3, 4):
            self.release(number)
            machine.wait("failed", number)
        status = json.loads(self.shoal("channel", "status", "camera/latest", "--json"))
        self.assertEqual([release["number"] for release in status["releases"]], [1, 3, 4])
        self.assertEqual(machine.current(), {"today": content})
        (machine.to / "current" / "today").write_bytes(bytes(len(content)))
        wait_until(lambda: machine.current() == {"today": content}, "the repair")

    def test_a_repair_needs_no_tracker(self):
        machine = Machine(self, "one")
        machine.follow()
        content = self.release(1)
        machine.wait("healthy", 1)
        self.tracker.stop()
        (machine.to / "current" / "today").chmod(0o755)
        wait_until(lambda: machine.daemon.output().count("release downloaded") == 2, "the repair")
        self.assertEqual(machine.current(), {"today": content})
        self.assertFalse(os.access(machine.to / "current" / "today", os.X_OK))

    def test_a_reinstalled_host_counts_once_and_keeps_its_releases(self):
        machine, neighbour = Machine(self, "one"), Machine(self, "same-name-and-address")
        machine.follow()
        neighbour.follow()
        content = self.release(1)
        wait_until(lambda: [host["state"] for host in self.hosts()] == ["healthy"] * 2, "two hosts")
        before = {host["host"] for host in self.hosts()}
        inode = (machine.to / "current" / "today").stat().st_ino
        machine.daemon.stop()
        self.tracker.restart()
        shutil.rmtree(machine.folder / "state")
        (machine.to / "7").mkdir()
        machine.start()
        machine.follow()
        machine.wait("healthy", 1)
        self.assertEqual(machine.current(), {"today": content})
        self.assertEqual((machine.to / "current" / "today").stat().st_ino, inode)
        self.assertEqual(sorted(os.listdir(machine.to)), [".release-1", "1", "7", "current"])
        self.assertIn("a directory is left alone", machine.daemon.output())
        wait_until(lambda: {host["host"] for host in self.hosts()} - before, "the new id")
        self.assertEqual(len(self.hosts()), 2)


if __name__ == "__main__":
    unittest.main()
