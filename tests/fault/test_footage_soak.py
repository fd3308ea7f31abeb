"""A short form of footage_soak.py, which checks every release itself."""

import unittest

import footage_soak


class FootageSoak(unittest.TestCase):
    def test_every_follower_ends_with_the_last_clip_while_old_ones_are_deleted(self):
        soak = footage_soak.main(["--releases", "30", "--seed", "7", "--kbit", "1000", "--disk", "8"])
        last = max(soak.recorder.closed)
        self.assertCountEqual([name for name, host in soak.followers.items() if last in host.arrived], ["steady", "late", "slow", "restarting"])
