"""Followers pass a large manifest on to each other, and a release's piece size follows its content."""

import json
import pathlib
import random
import unittest

from shoal_testing.bittorrent import bdecode
from tree_support import TreeCase, describe, make_tree

SEEDS = 4  # the followers that get a large manifest from the tracker


class ManifestSharing(TreeCase):
    tracker_options = ("--allow-list", "/dev/null")

    def setUp(self):
        super().setUp()
        self.start_publisher()
        self.tree = make_tree(self.folder / "tree", {f"{'d' * 230}/{'e' * 230}/{number:0230}": b"x" for number in range(400)})
        for number in range(SEEDS + 1):  # a smaller fleet gets all manifests from the tracker
            report = {"host": f"id{number}", "name": f"gone{number}", "labels": [], "state": "healthy", "why": "", "current": 0, "newest": 0,
                      "sequence": 0}
            self.assertEqual(self.call("PUT", "?host", json.dumps(report).encode())[0], 200)
        self.publish_tree(self.tree)

    def arrived(self, machine, release):
        """Waits for the release, and returns whether the follower has its chunk index."""
        machine.wait("healthy", release)
        self.assertEqual(describe(machine.to / "current"), describe(self.tree))
        torrents = machine.daemon.rpc("torrent-get", fields=["torrentFile"])["torrents"]
        self.assertEqual(len(torrents), release, "the manifest's own torrent is not listed")
        self.assertNotIn("cannot", machine.daemon.output())
        return "chunk index" in bdecode(pathlib.Path(torrents[-1]["torrentFile"]).read_bytes())

    def test_only_the_seeds_and_followers_with_a_release_get_the_index(self):
        machines = [self.follower(f"seed{number}") for number in range(SEEDS)]
        self.assertTrue(all(self.arrived(machine, 1) for machine in machines))
        # On a busy machine, a follower may time out on its peers and get the whole manifest from the tracker.
        for number in range(10):
            machines.append(self.follower(f"host{number}"))
            if not self.arrived(machines[-1], 1):
                break
        else:
            self.fail("no follower got the manifest from its peers")
        (self.tree / "more").write_bytes(b"more")
        self.publish_tree(self.tree)
        self.assertTrue(all(self.arrived(machine, 2) for machine in machines))

    def test_a_follower_whose_seeds_are_gone_gets_the_manifest_from_the_tracker(self):
        query = "?release=" + json.loads(self.call("GET", "?status")[1])["releases"][0]["digest"]
        status, package = self.call("GET", query)
        self.assertEqual(status, 200)
        for _ in range(SEEDS):
            self.assertEqual(self.call("GET", query, headers={"Shoal-Package": "whole"}), (200, package))
        status, torrent = self.call("GET", query, headers={"Shoal-Package": "whole"})
        self.assertEqual((status, bdecode(torrent)["length"]), (202, len(package)))
        self.assertEqual(self.call("GET", query), (200, package), "an older follower sends no such header")
        self.assertTrue(self.arrived(self.follower("host"), 1))


class PieceSize(TreeCase):
    def published_piece_size(self, size):
        self.content.write_bytes(random.Random(size).randbytes(size))
        self.publish()
        return bdecode(self.call("GET", "?part=manifest")[1])["info"]["piece length"]

    def test_it_changes_only_when_it_is_far_from_the_best_one(self):
        self.channel()
        self.assertEqual([self.published_piece_size(size << 20) for size in (4, 9, 64)], [32 << 10, 32 << 10, 128 << 10])


if __name__ == "__main__":
    unittest.main()
