"""Sources on network file systems, on disks that vanish or stall, and in memory. FUSE takes the place of NFS."""

import os
import signal

from client_support import MIB, random_file, tree
from push_site import require_same, snapshot
from push_support import LauncherCase, by_host, events
from shoal_testing.processes import Background, run, wait_until
from shoal_testing.sick import change_bit
from shoal_testing.tools import tool


class StorageCase(LauncherCase):
    def setUp(self):
        super().setUp()
        self.environment["XDG_CACHE_HOME"] = str(self.folder / "cache")

    def mount_disk(self, point):
        return self.mount(point, "-t", "tmpfs", "-o", "mode=755", "shoal")

    def export(self, directory, point, *options):
        """Returns the server."""
        point.mkdir(parents=True, exist_ok=True)
        server = self.enterContext(Background([tool("bindfs"), "-f", *options, directory, point], self.folder / f"{point.name}.log"))
        self.addCleanup(run, [tool("umount"), "--lazy", point])
        self.addCleanup(server.thaw)
        wait_until(point.is_mount, "the file system is mounted")
        return server


class SharedFileSystem(StorageCase):
    def test_a_clone_with_equal_inode_numbers_is_updated(self):
        server, clone = self.mount_disk(self.folder / "server"), self.mount_disk(self.out("a"))
        for disk, seed in ((server, 1), (clone, 2)):
            os.utime(random_file(disk / "model" / "code", 100, seed=seed).parent, (5, 5))
        self.export(server, self.folder / "net")
        self.source = self.folder / "net" / "model"
        self.assertEqual(self.source.stat().st_ino, (clone / "model").stat().st_ino)
        self.assertEqual(by_host(self.push("a", "--json"), "host_done", "outcome"), {"a": "replaced"})
        self.assert_delivered(clone)

    def test_a_disk_is_filled_although_its_root_has_the_number_of_an_ancestor(self):
        server, scratch = self.mount_disk(self.folder / "server"), self.mount_disk(self.out("a"))
        random_file(server / "model" / "part", 100)
        self.export(server, self.folder / "net")
        self.source = self.folder / "net" / "model"
        self.assertEqual(self.source.parent.stat().st_ino, scratch.stat().st_ino)
        self.push("a", "--fill")
        self.assertEqual((scratch / "part").read_bytes(), (self.source / "part").read_bytes())

    def test_the_source_itself_is_recognised_and_not_changed(self):
        self.export(self.source.parent, self.out("parent"))
        self.export(self.source.parent, self.out("readonly"), "-r")
        self.export(self.source, self.out("itself") / "model")
        before = snapshot(self.source)
        hosts = ("parent", "readonly", "itself")
        self.assertEqual(by_host(self.push(",".join(hosts), "--json", "--chmod", "go="), "host_done", "outcome"), dict.fromkeys(hosts, "source"))
        require_same(snapshot(self.source), before, "the source changed")
        self.assertEqual(os.listdir(self.source.parent), ["model"])

    def test_a_directory_around_or_inside_the_source_is_refused(self):
        self.export(self.source.parent, self.out("a"))
        self.assertIn("contains the source", self.push("a", "--fill", "--delete", code=5).stderr)
        self.assertIn("is inside the source", self.push("a", to="out/model/sub", code=5).stderr)


class ChangingSource(StorageCase):
    def change_unseen(self):
        """Pushes a source to the host `old`, and changes one bit but no time. Returns the file and its earlier bytes."""
        # An overlay conceals that its files are in memory, so their hashes are cached, and the write resembles damage to a disk.
        memory = self.mount_disk(self.folder / "memory")
        for name in ("lower", "upper", "work"):
            (memory / name).mkdir()
        layers = f"lowerdir={memory}/lower,upperdir={memory}/upper,workdir={memory}/work"
        self.source = self.mount(self.folder / "overlay", "-t", "overlay", "-o", layers, "overlay") / "model"
        vectors = random_file(self.source / "vectors", 8 * MIB)
        wait_until(lambda: self.push("old") and any(len(file.read_bytes()) > 1000 for file in self.folder.glob("cache/shoal/hashes/*")),
                   "the hashes are cached")
        earlier = vectors.read_bytes()
        change_bit(vectors)
        return vectors, earlier

    def assert_refused(self, hosts, file, earlier):
        for _ in range(2):
            self.assertRegex(self.push(hosts, code=6).stderr, f"{file}: has changed although .* --checksum")
            self.assertTrue((self.out("old") / "model" / file.name).read_bytes() == earlier)

    def test_a_change_that_the_chunk_index_reveals_replaces_no_copy(self):
        vectors, earlier = self.change_unseen()
        self.write(self.out("shifted") / "model" / "vectors", b"!" + earlier)
        self.assert_refused("old,shifted", vectors, earlier)

    def test_a_change_is_found_although_more_hosts_get_smaller_pieces(self):
        vectors, earlier = self.change_unseen()
        self.launcher(**{"down*": "exit 1"})
        self.assert_refused("old,down[1-64]", vectors, earlier)

    def test_a_new_host_alone_gets_the_new_bytes_and_the_others_stay_protected(self):
        vectors, earlier = self.change_unseen()
        self.assertIn("the cached hashes are wrong", self.push("new").stderr)
        self.assert_delivered(self.out("new"))
        self.assert_refused("old,third", vectors, earlier)

    def test_a_file_that_is_open_for_writing_replaces_all_copies(self):
        vectors, _ = self.change_unseen()
        with open(vectors, "r+b"):
            self.push("old,new", "--allow-open", "vectors")
        self.assert_delivered(self.out("old"))

    def test_a_write_through_a_mapping_on_tmpfs_is_noticed_at_both_ends(self):
        vectors = random_file(self.mount_disk(self.folder / "memory") / "model" / "vectors", 8 * MIB)
        disk = self.mount_disk(self.out("a"))
        for self.source, copy in ((vectors.parent, disk / "model" / "vectors"), (vectors, disk / "vectors")):
            self.push("a")
            for changed in (vectors, copy):
                self.push("a")  # the times are old enough for a cache by now
                change_bit(changed)
                self.push("a")
                self.assertTrue(copy.read_bytes() == vectors.read_bytes(), changed)

    def test_wrong_cached_hashes_are_replaced_only_with_checksum(self):
        self.assert_refused("old,new", *self.change_unseen())
        self.assertFalse((self.out("new") / "model").exists())
        self.push("old,new", "--checksum")
        self.assertEqual(self.push("third").stderr, "")
        for host in ("old", "new", "third"):
            self.assert_delivered(self.out(host))

    def test_a_file_that_appears_after_the_listing_is_ignored(self):
        self.push("old")
        random_file(self.source / "weights.bin", 3 * MIB, seed=7)
        listed = tree(self.source)
        self.launcher(old=f"until [ -e ../new/out/model ]; do sleep 0.1; done; echo late >{self.source}/late")
        self.push("old,new")
        self.assertEqual([tree(self.out(host) / "model") for host in ("old", "new")], [listed] * 2)

    def test_a_vanished_mount_stops_the_push(self):
        disk = self.mount_disk(self.source / "second disk")
        random_file(disk / "shard", 100)
        self.push("a")
        before = tree(self.out("a") / "model")
        run([tool("umount"), disk]).check_returncode()
        self.push("a", "--exclude", "second disk")
        for options in (["--dry-run"], []):
            self.assertIn(f"{disk}: its file system was unmounted", self.push("a", *options, code=5).stderr)
        self.assertEqual(tree(self.out("a") / "model"), before)
        self.push("a", "--delete")
        self.push("a")
        self.assert_delivered(self.out("a"))

    def test_files_that_have_moved_off_their_mount_are_pushed(self):
        disk = self.mount_disk(self.source / "disk")
        random_file(disk / "shard", 100)
        self.push("a")
        run([tool("umount"), disk]).check_returncode()
        random_file(disk / "shard", 200)
        self.push("a")
        self.assert_delivered(self.out("a"))


class StalledSource(StorageCase):
    def setUp(self):
        super().setUp()
        self.server = self.export(self.source.parent, self.folder / "net")
        self.source = self.folder / "net" / "model"

    def freeze_server(self, push):
        # Unlike with NFS, not even SIGKILL ends a call that a FUSE server has received. A stopped push has no such call.
        push.freeze()
        self.server.freeze()
        push.thaw()

    def await_warning(self, push):
        push.wait_for(f"{self.source}: the source has not responded")

    def test_the_hosts_wait_for_longer_than_the_timeout(self):
        with self.withheld_push("a,b", "--timeout", "6s") as push:
            self.freeze_server(push)
        self.await_warning(push)
        stalled_at = events(push.output(), "progress")[-1]["elapsed"]
        wait_until(lambda: push.process.poll() is not None or events(push.output(), "progress")[-1]["elapsed"] > stalled_at + 7, "the timeout passes")
        self.server.thaw()
        self.assertEqual(push.wait(), 0, push.output())
        self.assert_delivered(self.out("a"))

    def test_a_signal_ends_the_push(self):
        push = self.start_slow_push("a", "--timeout", "6s")
        self.freeze_server(push)
        self.await_warning(push)
        self.assertEqual(push.stop(signal.SIGTERM), 130, push.output())
        self.assertFalse(self.processes())

    def test_a_signal_ends_a_push_that_has_not_begun(self):
        self.server.freeze()
        with Background(self.command("a", "out", []), self.folder / "log", self.origin, env=self.environment) as push:
            self.await_warning(push)
            self.assertEqual(push.stop(signal.SIGTERM), 130, push.output())
