"""An interrupted push continues with the hashes that both ends have computed, and never trusts those of data that has changed."""

import os
import pathlib
import signal

from client_support import MIB, random_file
from push_support import WITHOUT_HASHES, LauncherCase, by_host, events
from remote_support import RemoteCase, noise
from shoal_testing.hub import Fault
from shoal_testing.processes import Background, run, wait_until
from shoal_testing.tools import tool
from shoal_testing.withholding import withheld_data

SENT = 16 * MIB


def has_received(push, size):
    return any(host["bytes_done"] >= size for event in events(push.output(), "progress") for host in event["slowest"])


def overwrite(path, offset):
    """Keeps the size and the modification time."""
    before = path.stat()
    with path.open("r+b") as file:
        file.seek(offset)
        file.write(b"changed")
    os.utime(path, ns=(before.st_atime_ns, before.st_mtime_ns))


class Resume(LauncherCase):
    """The source is one file that is never in the page cache, and is larger than what the origin reads ahead."""

    def setUp(self):
        super().setUp()
        self.size = 96 * MIB
        self.stored = random_file(self.folder / "disk" / "model", self.size)
        self.source = self.folder / "mount" / "model"
        self.source.parent.mkdir()
        self.server = self.enterContext(Background([tool("bindfs"), "-f", "-o", "direct_io", self.stored.parent, self.source.parent],
                                                   self.folder / "bindfs.log"))
        self.addCleanup(run, [tool("umount"), "--lazy", self.source.parent])
        wait_until(self.source.exists, "the source is mounted")
        self.environment["XDG_CACHE_HOME"] = str(self.folder / "cache")
        self.common += ["--network-threads", "1", "--json"]

    def start(self, log):
        return self.enterContext(Background(self.command("a", "out", []), self.folder / log, self.origin, env=self.environment))

    def source_bytes_read(self):
        return int(pathlib.Path(f"/proc/{self.server.process.pid}/io").read_text().split()[1])

    def staged(self, name):
        return list(self.out("a").glob(f".shoal-*/{name}"))

    def checkpoints(self):
        return list(self.folder.glob("cache/shoal/hashes/*.unfinished"))

    def interrupt(self, stop):
        """Calls `stop` with a push whose host has most of SENT bytes, and cannot get more."""
        self.launcher(a="echo $$ >pid")
        with withheld_data(self.origin, after=SENT + 2 * MIB):
            push = self.start("first.log")
            wait_until(lambda: has_received(push, SENT) and self.checkpoints(), "the host has data, and the origin has stored hashes")
            stop(push)
            push.wait()
            wait_until(lambda: not any(self.processes().values()), "the agent has ended")

    def resume_without_hashes(self):
        """The host must get the rest before it gets the hashes. Returns the output."""
        self.launcher(a=WITHOUT_HASHES)
        push = self.start("second.log")
        wait_until(lambda: has_received(push, self.size), "the host has all pieces")
        self.assertFalse((self.out("a") / "model").exists())
        (self.out("a").parent / "release").touch()
        self.assertEqual(push.wait(), 0, push.output())
        self.assert_arrived()
        return push.output()

    def assert_arrived(self):
        self.assertTrue((self.out("a") / "model").read_bytes() == self.stored.read_bytes(), "the bytes differ")
        self.assertEqual((os.listdir(self.out("a")), self.checkpoints()), (["model"], []))

    def assert_only_the_rest_is_read_and_sent(self):
        before = self.source_bytes_read()
        [done] = events(self.resume_without_hashes(), "host_done")
        self.assertLess(done["downloaded"], self.size - SENT * 0.8)
        self.assertLess(self.source_bytes_read() - before, self.size - SENT * 0.5)

    def test_after_ctrl_c(self):
        self.interrupt(lambda push: push.stop(signal.SIGINT))
        self.assert_only_the_rest_is_read_and_sent()

    def test_after_the_origin_was_killed(self):
        self.interrupt(lambda push: push.stop(signal.SIGKILL))
        self.assert_only_the_rest_is_read_and_sent()

    def test_after_the_origin_has_lost_its_hashes(self):
        self.interrupt(lambda push: push.stop(signal.SIGINT))
        self.checkpoints()[0].write_text("damaged")
        [done] = events(self.resume_without_hashes(), "host_done")
        self.assertLess(done["downloaded"], self.size - SENT * 0.8)

    def test_data_that_changed_after_the_host_was_killed_is_found_while_the_rest_is_sent(self):
        def kill_host(_):
            wait_until(lambda: self.staged("resume"), "the host has stored a record")
            os.kill(int((self.out("a").parent / "pid").read_text()), signal.SIGKILL)

        self.interrupt(kill_host)
        overwrite(*self.staged("content/model"), MIB)
        self.assertIn("1 piece of the unfinished download changed on disk", self.resume_without_hashes())

    def test_a_source_that_changed_with_the_same_time_is_delivered_as_it_is(self):
        self.interrupt(lambda push: push.stop(signal.SIGINT))
        overwrite(self.source, MIB)
        self.launcher()
        self.push("a")
        self.assert_arrived()

    def test_a_host_uses_its_record_when_the_origin_needs_no_draft(self):
        self.interrupt(lambda push: push.stop(signal.SIGINT))
        self.push("b")
        self.assertLess(by_host(self.push("a"), "host_done", "downloaded")["a"], self.size - SENT * 0.8)
        self.assert_arrived()


class ResumedUpdate(LauncherCase):
    def test_a_file_that_was_left_in_place_and_has_changed_since_is_downloaded(self):
        self.environment["XDG_CACHE_HOME"] = str(self.folder / "cache")
        self.push("a")
        with self.withheld_push("a") as push:
            self.assertEqual(push.stop(signal.SIGINT), 130)
        self.assertTrue(list(self.out("a").glob(".shoal-*/resume")))
        overwrite(self.out("a") / "model" / "weights.bin", MIB)
        self.assertLess(by_host(self.push("a", "--json"), "host_done", "downloaded")["a"], 24 * MIB)
        self.assert_delivered(self.out("a"))


class RemoteResume(RemoteCase):
    def test_the_host_receives_more_before_the_origin_has_everything(self):
        self.upload({"model.bin": noise(40 * MIB)})
        for held_at, received in ((12 * MIB, 8 * MIB), (30 * MIB, 20 * MIB)):
            self.hub.faults[:] = [fault := Fault("model.bin", times=None, hold_at=held_at)]
            push = self.start("a")
            wait_until(lambda push=push, received=received: has_received(push, received), "the host has data")
            self.assertEqual(push.stop(signal.SIGINT), 130)
            fault.released.set()
        self.hub.faults.clear()
        self.assertLess(by_host(self.push("a", "--json"), "host_done", "downloaded")["a"], self.size - 16 * MIB)
        self.assert_has(self.out("a") / "model")
