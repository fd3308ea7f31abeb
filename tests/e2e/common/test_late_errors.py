"""Every command that receives content, on a file system that loses writes and reports that late.

The results are compared in the directory behind the mount, because the page cache still shows the lost bytes.
"""

import errno
import resource
import signal

from channel_support import FollowingCase, Machine
from client_support import MIB, ClientTest, random_file, tree
from daemon_support import DaemonTest
from extra_ports import ExtraPorts
from shoal_testing.clients import make_torrent
from shoal_testing.late_errors import LateErrors
from shoal_testing.network import Network
from shoal_testing.processes import run, wait_until
from shoal_testing.tools import program

QUOTA = "Disk quota exceeded"
IO_ERROR = "Input/output error"
PIECES = ("--piece-size", "256KiB")


def mount(case, mount_point):
    return case.enterContext(LateErrors(mount_point, case.folder / "stored"))


def make_set(folder):
    """Three files, whose ends lie within pieces."""
    for seed, name in enumerate(("a.bin", "b.bin", "sub/c.bin")):
        random_file(folder / "set" / name, 2 * MIB + 12345, seed)
    return folder / "set"


class Get(ClientTest):
    def setUp(self):
        super().setUp()
        self.target = self.folder / "target"
        self.disk = mount(self, self.target)
        self.content = make_set(self.folder)

    def start_seed(self, *options, version=()):
        self.torrent = self.make_torrent(self.content, *PIECES, *version, "--force")
        self.peer = ("--peer", self.seed(self.torrent, self.content, *options)[1], "--seed-for", "0s")

    def fails(self, name, *options):
        self.assert_failed(self.get(self.torrent, self.target, *self.peer, *options), 5, f"{name}: {QUOTA}")
        self.assertFalse((self.disk.stored / "set").exists())

    def recovers(self, *options):
        self.disk.heal()
        done = self.assert_got(self.get(self.torrent, self.target, *self.peer, *options))
        self.assertEqual(tree(self.disk.stored / "set"), tree(self.content))
        return done

    def start_losing(self):
        """Returns an unfinished download that has verified a lost piece."""
        self.torrent = self.make_torrent(self.content, *PIECES)
        seed = self.withholding_seed(self.torrent, self.content, pieces=2)
        self.disk.lose(names="*.bin", at_fsync=False)
        get = self.start(*self.get_args(self.torrent, self.target, "--peer", seed.address, "--seed-for", "0s"))
        wait_until(lambda: list(self.disk.stored.glob(".shoal-*/resume")), "a piece is recorded")
        return get

    def test_an_error_at_close_costs_only_that_file(self):
        self.start_seed()
        self.disk.lose(MIB, "b.bin")
        self.fails("b.bin")
        self.fails("b.bin")
        self.assertLess(self.recovers()["downloaded"], 4 * MIB)

    def test_a_hybrid_torrent(self):
        self.start_seed(version=("--format", "hybrid"))
        self.disk.lose(MIB, "b.bin")
        self.fails("b.bin")
        self.recovers()

    def test_an_error_that_only_a_later_write_reports(self):
        self.start_seed()
        self.disk.lose(MIB, "b.bin", at_close=False, at_fsync=False, at_write=True)
        self.fails("b.bin")
        self.assertEqual(list(self.disk.stored.rglob("b.bin")), [])
        self.recovers()

    def test_stripes(self):
        random_file(self.content / "b.bin", 12 * MIB)
        ports = ExtraPorts(self, 4)
        self.start_seed(*ports.options, "--limit-up", "6MB/s")
        self.disk.lose(MIB, "b.bin")
        self.fails("b.bin", "--network-threads", "4")
        self.assertGreater(sum(ports.sent()), MIB)
        self.recovers("--network-threads", "4")

    def test_a_file_that_is_closed_to_make_room_for_others(self):
        for number in range(100):
            random_file(self.content / f"small{number:02}", 4096, number)
        self.start_seed()
        self.disk.lose(names="small10")
        done = self.run_program("shoal", *self.get_args(self.torrent, self.target, *self.peer), code=5,
                                preexec_fn=lambda: resource.setrlimit(resource.RLIMIT_NOFILE, (128, 128)))
        self.assertIn(f"small10: {QUOTA}", done.stderr)
        self.recovers()

    def test_the_parts_file(self):
        self.start_seed()
        self.disk.lose(names="*.parts")
        self.fails(".parts", "--files", "b.bin")
        self.recovers()

    def test_a_copy_of_an_older_version(self):
        self.start_seed()
        self.disk.lose(MIB, "b.bin")
        self.fails("b.bin", "--reuse", self.content)
        self.recovers("--reuse", self.content)

    def test_an_error_during_an_interruption(self):
        get = self.start_losing()
        self.assertEqual(get.stop(), 5, get.output())
        self.start_seed()
        self.recovers()

    def test_a_killed_download_never_sees_the_error(self):
        self.start_losing().stop(signal.SIGKILL)
        self.start_seed()
        self.recovers()

    def test_a_rename_that_is_not_stored(self):
        self.start_seed()
        random_file(self.target / "set/a.bin", 1000)
        self.disk.fail_directory_sync()
        self.assert_failed(self.get(self.torrent, self.target, *self.peer, "--force"), 5, f"target: {IO_ERROR}")
        self.assertEqual(self.recovers("--force")["downloaded"], 0)
        self.assertEqual(list(self.disk.stored.glob(".shoal-*")), [])

    def test_sync_reaches_everything_and_a_failure_is_not_forgotten(self):
        self.start_seed()
        self.disk.lose(MIB, "*.bin", at_close=False)
        self.fails(".bin")
        self.fails(".bin")
        before = len(self.disk.synced())
        self.recovers()
        self.assertLessEqual({"set", "set/a.bin", "set/b.bin", "set/sub", "set/sub/c.bin", "/"},
                             {path.split("/content/")[-1] for path in self.disk.synced()[before:]})

    def test_no_sync_flushes_no_content(self):
        self.start_seed()
        self.recovers("--no-sync")
        self.assertEqual([path for path in self.disk.synced() if path.endswith(".bin")], [])


class Push(ClientTest):
    def setUp(self):
        super().setUp()
        self.disk = mount(self, self.folder / "target")
        self.content = make_set(self.folder)
        self.origin = self.enterContext(Network(1)).hosts[0]
        launcher = self.script("launch", f'PATH=$(dirname {program("shoal")}):$PATH exec sh -c "$2"')
        self.command = [program("shoal"), "push", self.content, "--to", self.disk.mount_point, "--hosts", "a", "--launcher", launcher]

    def fails(self, message, *options):
        failed = run([*self.command, *options], self.origin)
        self.assertNotEqual(failed.returncode, 0)
        self.assertIn(message, failed.stdout + failed.stderr)

    def recovers(self, *options):
        self.disk.heal()
        done = run([*self.command, *options], self.origin)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        self.assertEqual(tree(self.disk.stored / "set"), tree(self.content))

    def fails_and_recovers(self, *options, **fault):
        self.disk.lose(MIB, "b.bin", **fault)
        self.fails(f"b.bin: {QUOTA}", *options)
        self.assertFalse((self.disk.stored / "set").exists())
        self.recovers(*options)

    def test_a_rename_that_is_not_stored_keeps_the_files_of_the_host(self):
        notes = random_file(self.disk.mount_point / "set/notes", 1000).read_bytes()
        self.disk.fail_directory_sync()
        self.fails(f"target: {IO_ERROR}")
        self.recovers()
        self.assertEqual((self.disk.stored / "set.extra/notes").read_bytes(), notes)

    def test_an_error_at_close(self):
        self.fails_and_recovers()

    def test_an_error_at_fsync(self):
        self.fails_and_recovers(at_close=False)


class Daemon(DaemonTest):
    def setUp(self):
        super().setUp()
        self.disk = mount(self, self.downloads)
        self.content = make_set(self.folder)
        self.manifest = self.folder / "set.torrent"
        make_torrent(self.content, self.manifest, "--announce", self.tracker.announce_url, *PIECES)
        self.origin = self.seed(self.manifest, self.content)
        self.running = self.daemon()

    def add(self, *options):
        self.shoal(self.running, "add", self.manifest, *options)

    def resume(self):
        self.shoal(self.running, "resume", "1")

    def move(self, folder):
        self.running.rpc("torrent-set-location", ids=1, location=str(folder), move=True)

    def wait_for_error(self, *words):
        error = wait_until(lambda: self.get(self.running, 1, "errorString"), "the torrent fails")
        for word in words:
            self.assertIn(word, error)

    def assert_delivered(self, folder):
        wait_until(lambda: all((folder / "set" / name).exists() for name in tree(self.content)), "the delivery")
        self.assertEqual(tree(folder / "set"), tree(self.content))

    def lose_some_pieces(self):
        """Leaves the files open, and returns a seed that withholds the other pieces."""
        self.origin.stop()
        seed = self.withholding_seed(self.manifest, self.content, pieces=2)
        self.disk.lose(names="*.bin", at_fsync=False)
        self.add()
        self.save_pieces(self.running)
        self.disk.heal()
        return seed

    def test_resume_downloads_the_lost_file_again(self):
        self.disk.lose(MIB, "b.bin", error=errno.EIO)
        self.add()
        self.wait_for_error("b.bin: Input/output error")
        self.assertEqual(self.saved(1)["have"], "")
        self.resume()
        self.wait_for_error("b.bin: Input/output error")
        self.assertFalse((self.disk.stored / "set").exists())
        self.disk.heal()
        self.resume()
        self.assert_delivered(self.disk.stored)

    def test_a_killed_daemon_does_not_trust_its_saved_pieces(self):
        seed = self.lose_some_pieces()
        self.running.stop(signal.SIGKILL)
        seed.release()
        self.running = self.daemon()
        self.assert_delivered(self.disk.stored)

    def test_an_error_at_fsync(self):
        self.disk.lose(MIB, "b.bin", at_close=False)
        self.add()
        self.wait_for_error(f"b.bin: {QUOTA}")
        self.assertFalse((self.disk.stored / "set").exists())
        self.running.stop()
        self.disk.heal()
        self.running = self.daemon()
        self.assert_delivered(self.disk.stored)

    def test_a_replacement_that_is_not_stored_is_finished_without_a_seed(self):
        random_file(self.downloads / "set/a.bin", 1000)
        self.disk.fail_directory_sync()
        self.add("--force")
        self.wait_for_error(IO_ERROR)
        self.origin.stop()
        self.disk.heal()
        self.resume()
        wait_until(lambda: self.rows(self.running)[0]["state"] == "seeding", "the delivery is finished")
        self.assert_delivered(self.disk.stored)

    def select_more(self, names):
        self.add("--files", "a.bin")
        self.running.wait_for("torrent done")
        self.disk.lose(names=names)
        self.running.rpc("torrent-set", ids=1, files_wanted=[1, 2])
        self.wait_for_error("b.bin", QUOTA)
        self.assertFalse((self.disk.stored / "set" / "b.bin").exists())
        self.disk.heal()
        self.resume()
        self.assert_delivered(self.disk.stored)

    def test_a_file_that_is_selected_later(self):
        self.select_more("b.bin")

    def test_a_copy_out_of_the_parts_file(self):
        self.select_more("*.parts.out")

    def test_a_failed_move_keeps_the_original(self):
        local = self.folder / "local"
        self.add("--dir", local)
        self.running.wait_for("torrent done")
        self.disk.lose(MIB, "*b.bin", at_fsync=False)
        self.move(self.downloads)
        self.wait_for_error("b.bin", QUOTA)
        self.assert_delivered(local)
        self.disk.heal()
        self.move(self.downloads)
        self.assert_delivered(self.disk.stored)

    def test_a_move_finds_earlier_lost_writes(self):
        seed = self.lose_some_pieces()
        self.move(self.folder / "local")
        self.wait_for_error(f".bin: {QUOTA}")
        seed.release()
        self.resume()
        self.assert_delivered(self.folder / "local")


class Follower(FollowingCase):
    def fails_and_recovers(self, update, **fault):
        disk = mount(self, self.folder / "mounted")
        machine = Machine(self, "machine")
        machine.to = disk.mount_point
        machine.follow()
        if update:
            self.release(1)
            machine.wait("healthy", 1)
        before = tree(disk.stored / "current")
        disk.lose(100_000, "today", **fault)
        content = self.release(2)
        machine.daemon.wait_for(f"today: {QUOTA}")
        self.assertEqual(tree(disk.stored / "current"), before)
        disk.heal()
        machine.wait("healthy", 2 if update else 1)
        self.assertEqual((disk.stored / "current" / "today").read_bytes(), content)

    def test_an_error_at_close(self):
        self.fails_and_recovers(update=False)

    def test_an_error_in_the_copy_of_the_previous_release(self):
        self.fails_and_recovers(update=True)

    def test_an_error_at_fsync(self):
        self.fails_and_recovers(update=True, at_close=False)
