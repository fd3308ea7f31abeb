"""What the tests of shoal daemon share: the daemon on folders of its own, a tracker, seeds, and requests to its control port."""

import json
import re
import sqlite3

from shoal_testing.case import ProgramTest
from shoal_testing.clients import make_torrent
from shoal_testing.content import large_file
from shoal_testing.processes import PATIENCE, run, wait_until
from shoal_testing.programs import Daemon, Tracker
from shoal_testing.tools import tool
from shoal_testing.withholding import WithholdingSeed

# For the tests, beside what is here.
__all__ = ["DaemonTest", "wait_until"]


class DaemonTest(ProgramTest):
    def setUp(self):
        super().setUp()
        self.state = self.folder / "state"
        self.downloads = self.folder / "downloads"
        self.tracker = self.enterContext(Tracker("--interval", "5s"))

    def torrent(self, size=6 << 20, name="content.bin"):
        """Content, and its torrent with our tracker."""
        content = large_file(self.folder / name, size)
        torrent = self.folder / f"{name}.torrent"
        make_torrent(content, torrent, "--announce", self.tracker.announce_url, "--piece-size", "256KiB")
        return content, torrent

    def seed(self, torrent, content, *options):
        return self.start_program("shoal", "seed", torrent, content, "--listen", "127.0.0.1:0", "--no-dht", "--no-lsd", *options)

    def withholding_seed(self, torrent, content, *options, **allowed):
        return self.enterContext(WithholdingSeed(torrent, content, self.folder, *options, **allowed))

    def daemon(self, *options, **more):
        """A daemon on this test's folders."""
        return self.enterContext(Daemon(self.state, self.downloads, *options, **more))

    def shoal(self, daemon, *args, expect=0):
        done = self.run_program("shoal", *args, "--rpc", f"127.0.0.1:{daemon.port}", code=expect)
        return done.stdout if expect == 0 else done.stderr

    def rows(self, daemon):
        return json.loads(self.shoal(daemon, "list", "--json"))

    def remote(self, daemon, *args):
        done = run([tool("transmission-remote"), daemon.rpc_address, *args])
        self.assertEqual(done.returncode, 0, f"{args}: {done.stdout}{done.stderr}")
        return re.sub(r"(\d)\.0+%", r"\1%", done.stdout)  # Transmission 4 prints decimals where 3.00 prints none.

    def refusal(self, daemon, method, **arguments):
        """Why it was refused."""
        answer = daemon.rpc_answer(method, **arguments)
        self.assertNotEqual(answer["result"], "success", (method, arguments))
        return answer["result"]

    def get(self, daemon, torrent, *fields):
        """The value of one field of one torrent, or a list of several."""
        found = daemon.rpc("torrent-get", ids=torrent, fields=list(fields))["torrents"]
        self.assertEqual(len(found), 1, (torrent, found))
        values = [found[0][field] for field in fields]
        return values[0] if len(values) == 1 else values

    def state_table(self, statement, *values):
        """The rows of a statement on what the daemon has saved; also while it runs."""
        database = sqlite3.connect(self.state / "state.db", timeout=PATIENCE)
        try:
            with database:
                return database.execute(statement, values).fetchall()
        finally:
            database.close()

    def saved(self, torrent):
        """The record of a torrent in the state folder; None where there is none."""
        rows = self.state_table("SELECT text FROM record WHERE number = ?", torrent)
        return json.loads(rows[0][0]) if rows else None

    def wait_for_saved_pieces(self, torrent=1):
        wait_until(lambda: (self.saved(torrent) or {"have": ""})["have"].strip("A="), "some pieces in the state folder")

    def save_pieces(self, daemon, torrent=1):
        """Like wait_for_saved_pieces, but without the wait for the periodic save: the daemon saves a torrent whose settings change."""
        wait_until(lambda: self.get(daemon, torrent, "haveValid") > 0, "a verified piece")
        daemon.rpc("torrent-set", ids=torrent, labels=["saved"])
        self.wait_for_saved_pieces(torrent)
