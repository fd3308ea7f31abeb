"""Several `shoal get` of one torrent into one directory, as the ranks of a job run them."""

import json
import signal
import unittest

from client_support import MIB, ClientTest, digest, random_file, tree
from shoal_testing.processes import free_port, run, wait_until
from shoal_testing.tools import program

WAITING = '"event":"waiting"'


def events_of(process, kind):
    return [event for event in map(json.loads, process.output().splitlines()) if event["event"] == kind]


class ConcurrentGets(ClientTest):
    def setUp(self):
        super().setUp()
        self.content = random_file(self.folder / "origin" / "model.bin", MIB)
        self.torrent = self.make_torrent(self.content, "--piece-size", "64KiB")
        self.target = self.folder / "target"
        self.origin = f"127.0.0.1:{free_port()}"

    def rank(self, *options, torrent=None):
        return self.start(*self.get_args(torrent or self.torrent, self.target, "--peer", self.origin, *options))

    def first_rank(self, *options, torrent=None):
        first = self.rank(*options, torrent=torrent)
        first.wait_for('"event":"progress"')
        return first

    def start_origin(self):
        self.start("seed", self.torrent, self.content, "--listen", self.origin, "--no-dht", "--no-lsd").wait_for("listening on")

    def assert_all_succeed(self, ranks):
        for rank in ranks:
            self.assertEqual(rank.wait(), 0, rank.output())

    def assert_only_the_content_is_left(self):
        self.assertEqual((tree(self.target), self.hidden(self.target)), ({"model.bin": digest(self.content)}, []))

    def test_ranks_that_start_together_download_once(self):
        self.start_origin()
        for options in ((), ("--force",)):
            with self.subTest(options=options):
                ranks = [self.rank("--seed-for", "0", *options) for _ in range(6)]
                self.assert_all_succeed(ranks)
                self.assertEqual(sorted(events_of(rank, "done")[0]["already_complete"] for rank in ranks), [False] + 5 * [True])
                self.assert_only_the_content_is_left()
                (self.target / "model.bin").write_bytes(b"an older version")

    def test_a_waiting_rank_neither_hashes_nor_waits_for_the_seeding(self):
        link = run([program("torrentgen"), "magnet", self.torrent]).stdout.strip()
        first = self.first_rank("--seed-for", "1h", torrent=link)
        others = [self.rank(), self.rank(torrent=link)]
        for other in others:
            other.wait_for(WAITING)
        self.start_origin()
        self.assert_all_succeed(others)
        for other in others:
            self.assertEqual((len(events_of(other, "waiting")), events_of(other, "checking")), (1, []))
        self.assertIsNone(first.process.poll())
        self.assertEqual(first.stop(), 0)
        self.assert_only_the_content_is_left()

    def test_a_waiting_rank_can_time_out_be_interrupted_or_take_over(self):
        first = self.first_rank()
        impatient, interrupted, patient = self.rank("--timeout", "1s"), self.rank(), self.rank("--seed-for", "0")
        interrupted.wait_for(WAITING)
        self.assertEqual(interrupted.stop(signal.SIGINT), 130)
        self.assertEqual(impatient.wait(), 4)
        self.assertIn("timed out: the other process that is downloading this torrent makes no progress", impatient.output())
        patient.wait_for(WAITING)
        first.freeze()
        self.start_origin()
        first.stop(signal.SIGKILL)
        self.assert_all_succeed([patient])
        self.assertFalse(events_of(patient, "done")[0]["already_complete"])
        self.assert_only_the_content_is_left()

    def test_two_ranks_that_each_wait_for_the_other_s_torrent(self):
        other = random_file(self.folder / "origin" / "other.bin", MIB, seed=2)
        other_torrent = self.make_torrent(other, name="other.torrent")
        other_origin = f"127.0.0.1:{free_port()}"
        ranks = [self.start("get", one, *self.get_args(two, self.target, "--parallel", "1", "--seed-for", "0", "--peer", self.origin,
                                                       "--peer", other_origin)[1:])
                 for one, two in ((self.torrent, other_torrent), (other_torrent, self.torrent))]
        wait_until(lambda: len(list(self.target.glob(".shoal-*/at"))) == 2, "each rank has locked its first torrent")
        self.start_origin()
        self.start("seed", other_torrent, other, "--listen", other_origin, "--no-dht", "--no-lsd")
        self.assert_all_succeed(ranks)
        self.assertEqual(tree(self.target), {"model.bin": digest(self.content), "other.bin": digest(other)})


if __name__ == "__main__":
    unittest.main()
