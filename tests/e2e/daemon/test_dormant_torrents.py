"""Complete torrents that nobody wants: the daemon keeps little of them in memory, and nobody notices."""

import json
import os
import unittest

from daemon_support import DaemonTest, wait_until
from shoal_testing.clients import make_torrent
from shoal_testing.programs import Tracker

DORMANT = "torrent is dormant"
BACK = "dormant torrent reloaded"


class DormantTorrents(DaemonTest):
    def dormant(self, *options):
        """A daemon that has the test's content, and has put it aside."""
        self.content, self.manifest = self.torrent()
        self.downloads = self.folder
        daemon = self.dormant_daemon(*options)
        self.shoal(daemon, "add", self.manifest)
        daemon.wait_for(DORMANT)
        return daemon

    def dormant_daemon(self, *options):
        return self.daemon("--dormant-after", "1s", "--log-level", "debug", *options)

    def assert_served(self, name="copy"):
        """Somebody new finds it by the tracker, and gets all of it."""
        target = self.folder / name
        self.run_program("shoal", "get", self.manifest, "-o", target, "--no-dht", "--no-lsd", "--listen", "127.0.0.1:0", "--seed-for", "0",
                         "--timeout", "100s")
        self.assertEqual((target / self.content.name).read_bytes(), self.content.read_bytes())

    def test_it_is_served_to_who_dials(self):
        daemon = self.dormant()
        self.assertEqual([row["state"] for row in self.rows(daemon)], ["seeding"])
        self.assert_served()
        self.assertIn(BACK, daemon.output())
        # What it sent counts, also when it is put aside again.
        wait_until(lambda: self.get(daemon, 1, "uploadedEver") >= self.content.stat().st_size, "what it sent")
        wait_until(lambda: daemon.output().count(DORMANT) == 2, "nobody wants it any more")
        self.assertGreaterEqual(self.get(daemon, 1, "uploadedEver"), self.content.stat().st_size)

    def test_it_is_announced_and_comes_back_after_a_restart(self):
        daemon = self.dormant()
        self.assertEqual(daemon.stop(), 0)
        # One that knows nobody.
        self.tracker.stop()
        self.tracker = self.enterContext(Tracker("--interval", "5s", listen=self.tracker.addresses))
        daemon = self.dormant_daemon()
        wait_until(lambda: [row["state"] for row in self.rows(daemon)] == ["seeding"], "it is there again")
        self.assertNotIn(BACK, daemon.output())
        self.assert_served()

    def test_a_udp_tracker_hears_of_it_too(self):
        daemon = self.dormant()
        daemon.rpc("torrent-remove", ids=1)
        make_torrent(self.content, self.manifest, "--announce", f"udp://127.0.0.1:{self.tracker.port}/announce", "--force")
        self.shoal(daemon, "add", self.manifest)
        wait_until(lambda: daemon.output().count(DORMANT) == 2, "it is put aside")
        self.assertEqual(daemon.stop(), 0)
        daemon = self.dormant_daemon()
        self.assert_served()
        self.assertIn(BACK, daemon.output())

    def test_who_looks_at_it_does_not_wake_it(self):
        daemon = self.dormant()
        files, done, peers, pieces = self.get(daemon, 1, "files", "percentDone", "peers", "pieces")
        self.assertEqual([one["bytesCompleted"] for one in files], [self.content.stat().st_size])
        self.assertEqual((done, peers), (1, []))
        self.assertTrue(pieces.startswith("/"))  # Base64 of set bits
        wait_until(lambda: self.get(daemon, 1, "trackerStats")[0]["lastAnnounceSucceeded"], "its tracker has answered")
        daemon.rpc("torrent-set", ids=1, uploadLimit=100, uploadLimited=True, labels=["kept"])
        wait_until(lambda: "kept" in str(self.saved(1)), "the label is saved")
        self.assertNotIn(BACK, daemon.output())

    def test_it_is_paused_and_goes_on(self):
        daemon = self.dormant()
        self.shoal(daemon, "pause", "1")
        self.assertEqual([row["state"] for row in self.rows(daemon)], ["paused"])
        self.shoal(daemon, "resume", "1")
        self.assertEqual([row["state"] for row in self.rows(daemon)], ["seeding"])
        self.assert_served()

    def test_verifying_it_reports_damage_instead_of_overwriting_it(self):
        self.assertEqual(self.dormant().stop(), 0)
        before = self.content.stat()
        damaged = b"changed" + self.content.read_bytes()[7:]
        self.content.write_bytes(damaged)
        os.utime(self.content, ns=(before.st_atime_ns, before.st_mtime_ns))
        # As in a record of 0.6.0, which shows no such edit.
        self.state_table("UPDATE record SET text = ? WHERE number = 1", json.dumps({**self.saved(1), "content_ctime": "0"}))
        daemon = self.dormant_daemon()
        wait_until(lambda: [row["state"] for row in self.rows(daemon)] == ["seeding"], "it is loaded")
        self.shoal(daemon, "verify", "1")
        wait_until(lambda: self.rows(daemon)[0]["state"] in ("error", "downloading"), "the result of the check")
        self.assertIn("different content", self.get(daemon, 1, "errorString"))
        self.assertEqual(self.content.read_bytes(), damaged)

    def test_it_is_verified_moved_and_removed(self):
        daemon = self.dormant()
        self.shoal(daemon, "verify", "1")
        wait_until(lambda: [row["state"] for row in self.rows(daemon)] == ["seeding"], "it was verified")
        self.assert_served()
        wait_until(lambda: daemon.output().count(DORMANT) == 2, "it is put aside again")
        moved = self.folder / "moved"
        daemon.rpc("torrent-set-location", ids=1, location=str(moved), move=True)
        wait_until(lambda: (moved / self.content.name).exists(), "it was moved")
        wait_until(lambda: daemon.output().count(DORMANT) == 3, "it is put aside once more")
        daemon.rpc("torrent-remove", ids=1, delete_local_data=True)
        wait_until(lambda: not (moved / self.content.name).exists(), "its content is gone")
        self.assertEqual(json.loads(self.shoal(daemon, "list", "--json")), [])


if __name__ == "__main__":
    unittest.main()
