"""Pushes between the current programs and those of 0.4.0 in SHOAL_RELEASED_BIN. run.sh runs these tests.

They are those of real_pushes_revision_2.py, with the transfers that revision 3 adds.
"""

import os

import real_pushes_revision_2 as revision_2
import test_push_revision_3 as imitated


class ReleasedOrigin(revision_2.ReleasedOrigin, imitated.Transfers):
    pass


class ReleasedOriginWithMixedHosts(revision_2.ReleasedOriginWithMixedHosts, imitated.Transfers):
    pass


class CurrentOriginWithMixedHosts(revision_2.CurrentOriginWithMixedHosts, imitated.Transfers):
    pass


class ReleasedAgent(revision_2.RealHosts, imitated.Transfers):
    hosts = ("old1", "old2")

    def test_install_uses_the_release(self):
        self.push("--install", outcome="created")
        self.assertEqual([os.listdir(out.parent) for out in self.outs], [["out"], ["out"]])


class Downgrade(revision_2.Downgrade):
    pass


class Upgrade(revision_2.Upgrade):
    pass
