"""The same edits reach a host in four ways, and each way downloads only what changed."""

import json
import random
import shutil
import time

from channel_support import Machine
from shoal_testing.processes import Background, wait_until
from shoal_testing.tools import program
from tree_support import LOCAL, TreeCase, describe

MIB = 1 << 20
CHUNKS = 700_000  # an edit may cost two chunks of the maximum size, and the blocks at their ends


class ReuseContract(TreeCase):
    def setUp(self):
        super().setUp()
        data = random.Random(1).randbytes
        self.files = {"large": data(12 * MIB), "other": data(6 * MIB), **{f"small/{number}": data(40_000) for number in range(30)}}
        self.versions = 0

    def new_version(self):
        self.versions += 1
        root = self.folder / f"version{self.versions}" / "model"
        (root / "small").mkdir(parents=True)
        for name, content in self.files.items():
            (root / name).write_bytes(content)
        (root / "version").write_text(str(self.versions))
        return root

    def edits(self):
        """Makes each edit, and yields its name and its number of new bytes."""
        files = self.files
        yield "first version", sum(map(len, files.values()))
        files["large"] = files["large"][:7 * MIB] + b"four" + files["large"][7 * MIB + 4:]
        yield "overwritten bytes", 4
        files["large"] = b"!" + files["large"]
        yield "inserted byte", 1
        files["renamed"] = files.pop("other")
        yield "renamed file", 0
        files["added"] = random.Random(2).randbytes(MIB)
        del files["small/7"]
        yield "added and deleted files", MIB

    def check(self, update):
        """`update(source)` returns the host's copy and the number of bytes that the host downloaded."""
        for edit, new_bytes in self.edits():
            source = self.new_version()
            copy, downloaded = update(source)
            self.assertEqual(describe(copy), describe(source), edit)
            self.assertLess(downloaded, new_bytes + CHUNKS, edit)

    def serve(self, source):
        torrent = source.with_suffix(".torrent")
        self.torrentgen("create", source, "--chunk-index", "--announce", self.announce, "-o", torrent)
        seed = self.enterContext(Background([program("shoal"), "seed", torrent, source, *LOCAL], source.with_suffix(".log")))
        seed.wait_for("listening")
        return torrent

    def downloaded_by_daemon(self, machine):
        """The daemon samples its counters once a second, so the next sample is the first that is sure to be complete."""
        def newest():
            return max(self.torrents(machine), key=lambda row: row["id"])["downloaded"]
        wait_until(newest, "the download is counted")
        time.sleep(1.1)
        return newest()

    @staticmethod
    def downloaded_by_command(output):
        events = [json.loads(line) for line in output.splitlines() if line.startswith("{")]
        return next(event["downloaded"] for event in events if event["event"] == "done")

    def test_get_with_force(self):
        self.check(lambda source: (self.folder / "got" / "model", self.downloaded_by_command(self.get(self.serve(source), "--force", "--json"))))

    def test_add_with_force(self):
        machine = Machine(self, "host")

        def update(source):
            torrent = self.serve(source)
            self.shoal("add", torrent, "--force", "--rpc", machine.rpc)
            self.shoal("wait", torrent, "--rpc", machine.rpc)
            return machine.home / "downloads" / "model", self.downloaded_by_daemon(machine)
        self.check(update)

    def test_push(self):
        launcher = self.script("launch", 'exec sh -c "$2"')
        self.check(lambda source: (self.folder / "pushed" / "model", self.downloaded_by_command(self.shoal(
            "push", source, "--to", self.folder / "pushed", "--hosts", "host", "--launcher", launcher, "--remote-program", program("shoal"), "--json"))))

    def test_follower(self):
        self.start_publisher()
        machine = self.follower("host")

        def update(source):
            self.publish_tree(source)
            machine.wait("healthy", self.versions)
            return machine.to / "current", self.downloaded_by_daemon(machine)
        self.check(update)

    def test_a_magnet_link_reuses_whole_pieces(self):
        shutil.copytree(self.new_version(), self.folder / "got" / "model")
        source = self.new_version()
        magnet = self.torrentgen("magnet", self.serve(source)).strip()
        self.assertLessEqual(self.downloaded_by_command(self.get(magnet, "--force", "--json")), 5 * MIB)
        self.assertEqual(describe(self.folder / "got" / "model"), describe(source))
