"""A disk that fails to read is told as that: not as other content, and not as damaged state."""

import errno
import json
import os
import shutil

from shoal_testing.case import ProgramTest
from shoal_testing.clients import make_torrent
from shoal_testing.processes import Background, run, wait_until
from shoal_testing.programs import Daemon
from shoal_testing.tools import program

ALONE = ["--listen", "127.0.0.1:0", "--no-dht", "--no-lsd"]


class ReadErrors(ProgramTest):
    def setUp(self):
        super().setUp()
        self.content, self.torrent = self.folder / "model.bin", self.folder / "model.torrent"
        self.content.write_bytes(os.urandom(1 << 20))
        make_torrent(self.content, self.torrent)

    def failing(self, path, every=1):
        orders = self.folder / "orders"
        orders.write_text(f"{errno.EIO} {every}")
        return {**os.environ, "LD_PRELOAD": str(program("libcrash_point.so")), "CRASH_UNDER": str(path), "CRASH_FAIL_READS": str(orders)}

    def test_seed_and_get_name_the_error(self):
        for words in (["seed", self.torrent, self.content], ["get", self.torrent, "-o", self.folder]):
            done = self.run_program("shoal", *words, *ALONE, "--seed-for", "1s", code=5, env=self.failing(self.content))
            self.assertIn("model.bin: Input/output error", done.stderr)

    def test_verify_names_the_error(self):
        done = self.run_program("torrentgen", "verify", self.torrent, self.content, code=6, env=self.failing(self.content))
        self.assertIn("Input/output error", done.stdout + done.stderr)

    def test_force_replaces_what_cannot_be_read(self):
        seed = self.enterContext(Background([program("shoal"), "seed", self.torrent, self.content, *ALONE], self.folder / "log"))
        peer = seed.wait_for(r"listening on (127\.0\.0\.1:\d+)").group(1)
        copy = self.folder / "copy" / "model.bin"
        copy.parent.mkdir()
        copy.write_bytes(bytes(1 << 20))
        self.run_program("shoal", "get", self.torrent, "-o", copy.parent, "--force", "--peer", peer, *ALONE, "--seed-for", "0",
                         env=self.failing(copy))
        self.assertEqual(copy.read_bytes(), self.content.read_bytes())

    def test_a_daemon_goes_on_with_a_piece_that_it_could_not_read_back(self):
        # Only a piece that does not fit the client's cache is read back.
        self.content.write_bytes(os.urandom(40 << 20))
        make_torrent(self.content, self.torrent, "--piece-size", "64MiB", "--force")
        seed = self.enterContext(Background([program("shoal"), "seed", self.torrent, self.content, *ALONE], self.folder / "seed.log"))
        peer = seed.wait_for(r"listening on (127\.0\.0\.1:\d+)").group(1)
        target = self.folder / "copy"
        daemon = self.enterContext(Daemon(self.folder / "state", target, env=self.failing(target)))
        rpc = ["--rpc", daemon.rpc_address]
        magnet = json.loads(run([program("torrentgen"), "show", self.torrent, "--json"]).stdout)["magnet"]
        self.assertEqual(run([program("shoal"), "add", f"{magnet}&x.pe={peer}", *rpc]).returncode, 0)
        daemon.wait_for("torrent stopped.*Input/output error")
        (self.folder / "orders").unlink()
        self.assertEqual(run([program("shoal"), "resume", "1", *rpc]).returncode, 0)
        daemon.wait_for("torrent done")
        self.assertEqual((target / "model.bin").read_bytes(), self.content.read_bytes())

    def test_a_daemon_leaves_its_state_where_it_is(self):
        state, saved = self.folder / "state", self.folder / "saved"
        with Daemon(state, self.folder) as daemon:
            self.run_program("shoal", "add", self.torrent, "--rpc", daemon.rpc_address)
        state.rename(saved)
        for every in range(1, 100):  # each read of its start in turn is the first that fails
            shutil.copytree(saved, state)
            with Daemon(state, self.folder, env=self.failing(state, every), wait=False) as daemon:
                wait_until(lambda: daemon.process.poll() is not None or "control port" in daemon.output(), "an end or a start")
            self.assertNotIn("set aside", daemon.output(), every)
            if "control port" in daemon.output():
                break
            self.assertIn("Input/output error", daemon.output(), every)
            shutil.rmtree(state)
        self.assertGreater(every, 1)
        self.assertIn("torrents loaded count=1", daemon.output())
