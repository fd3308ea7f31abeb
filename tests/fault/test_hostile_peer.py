"""The peer that sends garbage gets as far as the extensions of a real seed: else the fleet test would pass without trying them."""

import contextlib
import io
import os
import pathlib
import socket
import tempfile
import unittest

from shoal_testing.clients import make_torrent
from shoal_testing.processes import Background, wait_until
from shoal_testing.tools import program
from fleet_run.hostile_peer import Peer


class GarbagePeer(unittest.TestCase):
    SPOILT = ("handshake", "shoal_origins", "shoal_slots", "shoal_zone", "ut_pex", "ut_metadata")

    def test_it_reaches_each_extension_and_the_seed_goes_on(self):
        folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="shoal-garbage-")))
        content, torrent = folder / "model.bin", folder / "model.torrent"
        content.write_bytes(os.urandom(4 << 18))
        info_hash = make_torrent(content, torrent, "--piece-size", str(1 << 18))
        args = [program("shoal"), "seed", torrent, content, "--listen", "127.0.0.1:0", "--no-dht", "--no-lsd", "--zone", "near"]
        peer, said = Peer("garbage", 1, bytes.fromhex(info_hash), 4, "127.0.0.1", ""), io.StringIO()

        def visit_a_new_seed():
            """New, for one that has stopped rationing names shoal_origins no more."""
            with Background(args, folder / "log") as seed, contextlib.redirect_stdout(said):
                port = int(seed.wait_for(r"listening on 127\.0\.0\.1:(\d+)").group(1))
                for _ in range(15):
                    peer.talk(socket.create_connection(("127.0.0.1", port)), first=True)
                self.assertEqual(seed.stop(), 0, seed.output())
            return all(f"garbage in {name}\n" in said.getvalue() for name in self.SPOILT)

        wait_until(visit_a_new_seed, f"garbage in each of {self.SPOILT}")
