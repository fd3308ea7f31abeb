"""Somebody sets the machine's clock back while a daemon runs."""

import os
import pathlib
import tempfile
import time
import unittest

from shoal_testing.clients import make_torrent
from shoal_testing.processes import run, wait_until
from shoal_testing.programs import Daemon
from shoal_testing.tools import program

ALONE = ["--listen", "127.0.0.1:0", "--no-dht", "--no-lsd"]
YEAR = 366 * 86400


class ClockSetBack(unittest.TestCase):
    def test_a_limited_upload_goes_on_and_the_log_has_the_new_date(self):
        folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="shoal-clock-")))
        content, torrent, shift = folder / "model.bin", folder / "model.torrent", folder / "shift"
        content.write_bytes(os.urandom(2 << 20))
        make_torrent(content, torrent)
        shift.write_text(str(2 * YEAR))
        library = pathlib.Path(program("shoal")).with_name("libshifted_clock.so")
        daemon = self.enterContext(Daemon(folder / "state", folder, "--limit-up", "500kB/s",
                                          environment={"LD_PRELOAD": str(library), "CLOCK_SHIFT": str(shift)}))
        rpc = daemon.rpc_address
        peer = daemon.wait_for(r"listening for peers address=(\S+)").group(1)

        shift.write_text("0")
        added = run([program("shoal"), "add", torrent, "--rpc", rpc])
        self.assertEqual(added.returncode, 0, added.stderr)
        wait_until(lambda: "seeding" in run([program("shoal"), "list", "--json", "--rpc", rpc]).stdout, "the daemon seeding")
        got = run([program("shoal"), "get", torrent, "-o", folder / "copy", "--peer", peer, *ALONE, "--seed-for", "0", "--timeout", "60s"])
        self.assertEqual(got.returncode, 0, got.stderr)
        self.assertEqual((folder / "copy" / content.name).read_bytes(), content.read_bytes())
        self.assertLessEqual(int(daemon.wait_for(r"(\d{4})-\S+ info torrent added").group(1)), time.gmtime().tm_year)
