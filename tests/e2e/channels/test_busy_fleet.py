"""Channels beside other work: what publish skips, what a limit covers, and what does not wait."""

import json
import os
import pathlib
import random

from shoal_testing.processes import run, wait_until
from shoal_testing.tools import tool
from tree_support import TreeCase

MIB = 1 << 20
CHANNEL = "camera/latest"


class BusyFleet(TreeCase):
    def start(self, *options):
        self.start_publisher()
        self.host = self.follower("one", *options)
        self.number = 0

    def publish_files(self, **files):
        self.number += 1
        source = self.folder / f"v{self.number}" / "model"
        source.mkdir(parents=True)
        for name, data in files.items():
            (source / name).write_bytes(data)
        self.publish_tree(source)

    def newest(self, *fields):
        torrents = self.host.daemon.rpc("torrent-get", {"fields": ["id", *fields]})["torrents"]
        return max(torrents, key=lambda torrent: torrent["id"])

    def begin_download(self, size):
        self.publish_files(weights=os.urandom(size))
        wait_until(lambda: (one := self.newest("totalSize", "rateDownload"))["totalSize"] == size and one["rateDownload"], "data")

    def deliver(self, **files):
        """Returns how many bytes the host has downloaded, and whether the release has chunk ids."""
        self.publish_files(**files)
        self.host.wait("healthy", self.number)
        self.assertTrue(all((self.host.to / "current" / name).read_bytes() == data for name, data in files.items()))
        release = max(json.loads(self.call("GET", "?status")[1])["releases"], key=lambda one: one["number"])
        status, package = self.call("GET", f"?release={release['digest']}")
        self.assertEqual(status, 200)
        return self.newest("downloadedEver")["downloadedEver"], b"chunk index" in package

    def test_new_weights_get_no_chunk_ids_and_moved_data_is_still_reused(self):
        self.start()
        first, second = (random.Random(seed).randbytes(33 * MIB) for seed in (1, 2))
        self.assertFalse(self.deliver(weights=first)[1])
        self.assertFalse(self.deliver(weights=second)[1])
        downloaded, has_ids = self.deliver(renamed=b"shifted" + second + b"appended")
        self.assertTrue(has_ids)
        self.assertLess(downloaded, 4 * MIB)

    def test_weights_get_no_chunk_ids_after_a_release_that_is_too_small_for_a_sample(self):
        self.start()
        self.deliver(readme=b"the weights follow")
        self.assertFalse(self.deliver(weights=os.urandom(33 * MIB))[1])

    def test_a_small_change_beside_weights_without_ids_transfers_little(self):
        self.start()
        self.deliver(config=b"1", weights=os.urandom(33 * MIB))
        for number in (2, 3):
            (self.folder / "v1/model/config").write_text(str(number) * number)
            self.publish_tree(self.folder / "v1/model")
            self.host.wait("healthy", number)
            self.assertLess(self.newest("downloadedEver")["downloadedEver"], MIB)

    def test_a_limit_covers_later_releases_and_a_correction_does_not_wait(self):
        self.start()
        self.deliver(weights=b"first")
        self.shoal("limit", CHANNEL, "--down", "20kB/s", "--priority", "high", "--rpc", self.host.daemon.rpc_address)
        for size in (8 * MIB, 9 * MIB):
            self.begin_download(size)
            settings = self.newest("downloadLimited", "downloadLimit", "bandwidthPriority")
            self.assertEqual((settings["downloadLimited"], settings["downloadLimit"], settings["bandwidthPriority"]), (True, 20, 1))
        self.deliver(weights=b"correction")
        self.assertEqual(json.loads(self.shoal("channel", "hosts", CHANNEL, "--json"))[0]["why"], "")

    def test_a_large_correction_does_not_wait_if_the_host_has_most_of_it(self):
        self.start()
        weights = os.urandom(33 * MIB)
        self.deliver(config=b"first", weights=weights)
        self.shoal("limit", CHANNEL, "--down", "20kB/s", "--rpc", self.host.daemon.rpc_address)
        # A host skips one long download in any case.
        for size in (17 * MIB, 18 * MIB):
            self.begin_download(size)
        self.deliver(config=b"second", weights=weights)

    def test_yielding_lowers_the_priority_of_transfers_but_not_of_hooks(self):
        self.start()
        self.host.daemon.stop()
        self.host.options += ("--yield", "--limit-down", "20kB/s")
        self.host.start()
        self.publish_files(weights=os.urandom(8 * MIB))
        pid = self.host.daemon.process.pid
        wait_until(lambda: any(f"pid={pid}," in line and "tos:0x4" in line for line in run([tool("ss"), "-tnp", "--tos"]).stdout.splitlines()),
                   "a connection of the class Lower Effort")
        threads = [int(name.parent.name) for name in pathlib.Path(f"/proc/{pid}/task").glob("*/comm") if "network" in name.read_text()]
        self.assertEqual({os.getpriority(os.PRIO_PROCESS, thread) for thread in threads}, {19})
        self.assertEqual(os.getpriority(os.PRIO_PROCESS, pid), os.getpriority(os.PRIO_PROCESS, 0))
