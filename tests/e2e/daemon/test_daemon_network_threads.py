"""shoal daemon with several network threads: its totals and its commands cover a torrent's stripes."""

import json
import time
import unittest

from daemon_support import DaemonTest, wait_until
from extra_ports import ExtraPorts
from shoal_testing.content import digest

MIB = 1 << 20
SIZE = 16 * MIB  # enough for four stripes
PIECE = MIB // 4
THREADS = ("--network-threads", "4")


class StripesTest(DaemonTest):
    def field(self, *names):
        return self.get(self.running, 1, *names)


class DownloadTest(StripesTest):
    """Each test begins when each stripe has received two pieces, and the seed withholds the rest."""

    LIMIT = "unlimited"

    def setUp(self):
        super().setUp()
        self.content, self.manifest = self.torrent(SIZE)
        self.ports = ExtraPorts(self, 4)
        self.origin = self.withholding_seed(self.manifest, self.content, *self.ports.options, stripe_pieces=2)
        self.spare_pieces = SIZE // PIECE // 4 - 3  # of each stripe, so that its last one stays withheld
        self.running = self.daemon(*THREADS)
        self.shoal(self.running, "limit", "--down", self.LIMIT)
        self.shoal(self.running, "add", self.manifest)
        wait_until(lambda: self.field("haveValid") == 8 * PIECE and min(self.ports.sent()) >= 2 * PIECE, "two pieces of each stripe")

    def transfer_on_every_stripe(self, pieces=1):
        """Allows pieces one by one, because a connection that is about to close may use some up."""
        before = self.ports.sent()

        def transferred():
            if self.spare_pieces:
                self.spare_pieces -= 1
                self.origin.allow(stripe_pieces=1)
                time.sleep(0.3)
            return all(now - then >= pieces * PIECE for now, then in zip(self.ports.sent(), before))
        wait_until(transferred, "a transfer on every extra port")

    def finish(self, folder=None):
        self.shoal(self.running, "limit", "--down", "20MB/s")
        self.origin.release()
        place = (folder or self.downloads) / self.content.name
        wait_until(lambda: place.exists() and self.field("status", "leftUntilDone") == [6, 0], "the end of the download")
        self.assertEqual(digest(place), digest(self.content))

    def wait_for_no_connection(self):
        wait_until(lambda: not self.ports.connections(), "the end of the stripes' connections")

    def assert_totals(self):
        """All three totals agree, and count each byte once. A few pieces may arrive twice."""
        # The state changes at the delivery, and the totals follow with the next sample.
        wait_until(lambda: self.field("downloadedEver") >= SIZE, "all bytes are counted")
        total = self.field("downloadedEver")
        self.assertLess(total, 1.3 * SIZE)
        self.assertEqual(self.running.rpc("session-stats")["current-stats"]["downloadedBytes"], total)
        self.assertEqual(self.running.metric("shoal_downloaded_bytes_total"), total)


class LimitedDownloads(DownloadTest):
    LIMIT = "2MB/s"

    def test_peers_rates_and_totals(self):
        def one_peer():
            peers, connected, rate = self.field("peers", "peersConnected", "rateDownload")
            return (len(peers), connected, self.running.metric("shoal_peers")) == (1, 1, 1) and rate > 1_000_000 and peers[0]["rateToClient"] > 1_000_000
        self.origin.allow(stripe_pieces=self.spare_pieces)
        wait_until(one_peer, "one peer with more than the rate of two stripes")
        self.assertEqual([(row["state"], row["peers"]) for row in self.rows(self.running)], [("downloading", 1)])
        self.finish()
        self.assert_totals()

    def test_a_limit_of_the_torrent_holds_for_the_sum(self):
        rate = 3_000_000
        self.shoal(self.running, "limit", "1", "--down", f"{rate}B/s")
        start, left = time.monotonic(), SIZE - sum(self.ports.sent())
        self.finish()
        # Sockets hold some bytes, and a limit lets through up to a second's worth at the start.
        self.assertGreater(time.monotonic() - start, left / rate - 1.5)
        self.assertEqual(self.field("downloadLimit"), rate // 1000)


class Downloads(DownloadTest):
    def test_pause_and_resume(self):
        self.shoal(self.running, "pause", "1")
        self.wait_for_no_connection()
        wait_until(lambda: self.field("status", "peersConnected", "rateDownload") == [0, 0, 0], "a torrent at rest")
        self.shoal(self.running, "resume", "1")
        self.transfer_on_every_stripe()
        self.finish()
        self.assert_totals()

    def test_an_immediate_resume_keeps_the_totals(self):
        self.running.rpc("torrent-stop", ids=1)
        self.running.rpc("torrent-start", ids=1)
        self.finish()
        self.assert_totals()

    def test_move(self):
        self.move_to(self.folder / "elsewhere")

    def test_move_to_another_file_system(self):
        self.move_to(self.small_disk("disk", "64m"))

    def move_to(self, folder):
        self.running.rpc("torrent-set-location", ids=1, location=str(folder), move=True)
        wait_until(lambda: self.field("downloadDir") == str(folder), "the move")
        self.transfer_on_every_stripe()
        self.finish(folder)
        self.assertEqual([path for path in self.downloads.rglob("*") if path.is_file()], [])

    def test_verify_finds_damage(self):
        with open(next(self.downloads.glob(".shoal-*/**/content.bin")), "r+b") as file:
            file.write(bytes(SIZE))
        self.shoal(self.running, "verify", "1")
        self.finish()

    def test_verify_keeps_the_totals(self):
        self.shoal(self.running, "verify", "1")
        self.transfer_on_every_stripe(2)
        self.finish()
        self.assert_totals()

    def test_remove_with_content_and_add_again(self):
        self.shoal(self.running, "remove", "1", "--delete-content")
        self.wait_for_no_connection()
        wait_until(lambda: not list(self.downloads.iterdir()), "an empty download directory")
        self.shoal(self.running, "add", self.manifest)
        self.transfer_on_every_stripe()
        self.shoal(self.running, "remove", "all", "--delete-content")
        wait_until(lambda: not list(self.downloads.iterdir()), "an empty download directory again")

    def test_a_restart_keeps_the_pieces(self):
        self.assertEqual(self.running.stop(), 0)
        self.running = self.daemon(*THREADS)
        self.transfer_on_every_stripe()
        self.finish()
        self.assertLess(self.running.rpc("session-stats")["current-stats"]["downloadedBytes"], SIZE)


class Uploads(StripesTest):
    def setUp(self):
        super().setUp()
        self.downloads.mkdir()
        content, self.manifest = self.torrent(SIZE)
        self.content = content.rename(self.downloads / content.name)
        self.ports = ExtraPorts(self, 4)
        self.running = self.daemon(*self.ports.options, "--limit-up", "6MB/s")
        self.shoal(self.running, "add", self.manifest)
        wait_until(lambda: self.field("status") == 6, "seeding")

    def start_get(self, name, *options):
        return self.start_program("shoal", "get", self.manifest, "-o", self.folder / name, "--listen", "127.0.0.1:0", "--no-dht", "--no-lsd",
                                  "--seed-for", "0", "--json", *options)

    def test_totals(self):
        get = self.start_get("target", *THREADS)
        self.assertEqual(get.wait(), 0, get.output())
        self.assertEqual(digest(self.folder / "target" / self.content.name), digest(self.content))
        self.assertGreater(min(self.ports.sent()), MIB)
        wait_until(lambda: self.field("uploadedEver") >= SIZE and self.field("peersConnected") == 0, "the whole size in uploadedEver")
        self.assertLess(self.field("uploadedEver"), 1.3 * SIZE)
        self.assertEqual(self.running.metric("shoal_uploaded_bytes_total"), self.field("uploadedEver"))

    def test_a_limit_beyond_31_bits_is_reported(self):
        self.shoal(self.running, "limit", "--up", "20Gbit/s")
        self.shoal(self.running, "limit", "1", "--up", "20Gbit/s")
        self.assertEqual(self.running.rpc("session-get")["speed-limit-up"], 2_500_000)
        self.assertEqual(self.field("uploadLimit"), 2_500_000)
        get = self.start_get("target", *THREADS)
        self.assertEqual(get.wait(), 0, get.output())
        self.assertEqual(json.loads(get.output().splitlines()[-1])["event"], "done")
        self.assertEqual(self.field("uploadLimit"), 2_500_000)


if __name__ == "__main__":
    unittest.main()
