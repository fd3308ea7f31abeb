"""A first push of a large source sends data before the hosts have its hashes."""

import pathlib
import signal

from client_support import MIB, random_file
from push_support import WITHOUT_HASHES, LauncherCase, by_host, events
from shoal_testing.processes import Background, run, wait_until
from shoal_testing.tools import tool


def bytes_read(process):
    return int(pathlib.Path(f"/proc/{process.pid}/io").read_text().split()[1])


class Draft(LauncherCase):
    def setUp(self):
        super().setUp()
        self.large = self.source / "large.bin"
        random_file(self.large, 32 * MIB, seed=3)
        self.size += 32 * MIB
        self.environment["XDG_CACHE_HOME"] = str(self.folder / "cache")

    def start_without_hashes(self, *options):
        """Returns once the host has received everything."""
        self.launcher(a=WITHOUT_HASHES)
        push = self.enterContext(Background(self.command("a", "out", ["--json", *options]), self.folder / "push.log", self.origin,
                                            env=self.environment))
        wait_until(lambda: any(event["percent"] == 100 for event in events(push.output(), "progress")), "the host has all pieces")
        self.assertFalse((self.out("a") / "model").exists())
        return push

    def mount_uncached(self):
        """Returns the process that serves the source."""
        mount = self.folder / "mount"
        mount.mkdir()
        server = self.enterContext(Background([tool("bindfs"), "-f", "-o", "direct_io", self.source.parent, mount], self.folder / "bindfs.log"))
        self.addCleanup(run, ["umount", "--lazy", mount])
        wait_until(mount.is_mount, "the source is mounted")
        self.source = mount / self.source.name
        return server.process

    def test_pieces_that_were_damaged_on_the_way_are_downloaded_again(self):
        self.large.write_bytes(b"Z" * 32 * MIB)
        damage = ("add table inet t; add chain inet t c { type filter hook output priority 0; }; "
                  "add rule inet t c meta l4proto tcp @th,1024,32 0x5a5a5a5a limit rate 1/hour @th,1024,32 set 0")
        run([tool("nft"), damage], self.origin).check_returncode()
        push = self.start_without_hashes("--encryption", "off", "--network-threads", "2")
        (self.out("a").parent / "release").touch()
        self.assertEqual(push.wait(), 0, push.output())
        self.assertIn("arrived damaged", push.output())
        self.assert_delivered(self.out("a"))

    def test_an_interrupted_push_is_checked_before_it_is_resumed(self):
        push = self.start_without_hashes()
        push.process.send_signal(signal.SIGINT)
        self.assertEqual(push.wait(), 130, push.output())
        with self.large.open("r+b") as file:  # the same files and sizes give the same draft
            file.write(b"changed")
        self.launcher()
        self.assertIn(by_host(self.push("a", "--json", "--checksum"), "host_done", "downloaded")["a"], range(1, MIB))
        self.assert_delivered(self.out("a"))

    def test_an_uncached_source_is_read_once(self):
        server = self.mount_uncached()
        self.push("a")
        self.assertLess(bytes_read(server), 1.05 * self.size)
        self.assert_delivered(self.out("a"))

    def extend_large_file(self):
        """Makes it longer than the origin reads ahead, without a hole, which would not be read."""
        with self.large.open("ab") as file:
            file.write(bytes(70 * MIB - file.tell()))

    def push_while(self, change):
        """Changes the source after the draft was written, while the origin waits for the host with most of it read."""
        self.extend_large_file()
        server = self.mount_uncached()
        self.launcher(a=f"until [ -e {self.folder}/go ]; do sleep 0.05; done")
        push = self.enterContext(Background(self.command("a", "out", ["--connect-timeout", "5m"]), self.folder / "push.log", self.origin,
                                            env=self.environment))
        wait_until(lambda: bytes_read(server) > 32 * MIB, "the origin reads ahead")
        change()
        (self.folder / "go").touch()
        return push

    def test_a_file_that_appears_meanwhile_is_left_out(self):
        push = self.push_while(lambda: (self.source / "later").touch())
        self.assertEqual(push.wait(), 0, push.output())
        (self.source / "later").unlink()
        self.assert_delivered(self.out("a"))

    def test_a_file_that_changes_meanwhile_is_never_delivered(self):
        def overwrite():
            with (self.source / "large.bin").open("r+b") as file:
                file.write(b"changed")

        push = self.push_while(overwrite)
        self.assertEqual(push.wait(), 5, push.output())
        self.assertIn("large.bin", push.output())
        self.assertFalse((self.out("a") / "model").exists())

    def test_hosts_with_any_version_share_one_swarm(self):
        self.extend_large_file()
        self.mount_uncached()
        self.push("same,older")
        (self.out("older") / "model" / "weights.bin").write_text("older")
        self.assertEqual(by_host(self.push("same", "--json", "--checksum"), "host_done", "outcome"), {"same": "unchanged"})
        self.assertEqual(by_host(self.push("same,older,new", "--json", "--checksum"), "host_done", "outcome"),
                         {"same": "unchanged", "older": "replaced", "new": "created"})
        for host in ("older", "new"):
            self.assert_delivered(self.out(host))

    def test_hosts_that_share_a_directory_download_once(self):
        downloaded = by_host(self.push("a,b,c", "--json", to=self.folder / "shared"), "host_done", "downloaded")
        self.assertEqual(sorted(map(bool, downloaded.values())), [False, False, True])
        self.assert_delivered(self.folder / "shared")
