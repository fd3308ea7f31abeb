"""`shoal daemon`, killed."""

import contextlib
import os
import pathlib
import shutil
import signal
import sqlite3
import subprocess
import tempfile
import time
import uuid

from shoal_testing import programs
from shoal_testing.processes import PATIENCE, wait_until
from shoal_testing.tools import tool

from .scenario import Scenario, ready, require, reserved_address, tree


class Daemon(Scenario):
    """`shoal daemon` with a list of steps. What it confirmed before it was killed must hold after the next start."""

    more_options = ()

    def watched(self):
        return [self.folder / "state", self.target, self.other, self.folder / "watch"]

    def prepare(self):
        self.rebooted = ()
        self.target = self.folder / "target"
        self.target.mkdir()
        self.other = self.folder / "other"
        self.runs = self.folder / "hooks"
        self.hook = self.folder / "hook"
        self.hook.write_text(f'#!/bin/sh\necho "$SHOAL_HOOK_HASH" >>{self.runs}\n')
        self.hook.chmod(0o755)
        self.confirmed = []

    def start(self, log, environment=None):
        return programs.Daemon(self.folder / "state", self.target, "--on-done", self.hook, *self.shared.thread_options, *self.more_options,
                               network=("--listen", "127.0.0.1:0", *programs.NO_DISCOVERY, "--rpc-listen", reserved_address()),
                               log=self.folder / log, prefix=self.rebooted, environment=environment, wait=False)

    def torrents(self, daemon):
        return daemon.rpc("torrent-get", fields=["id", "hashString", "name", "downloadDir", "leftUntilDone", "doneDate", "status", "error",
                                                       "errorString", "percentDone"])["torrents"]

    @staticmethod
    def wait_alive(daemon, condition, what):
        """Until it holds, or the daemon is killed, which ends its steps."""
        def holds():
            require(daemon.process.poll() is None, "killed")
            return condition()
        wait_until(holds, what)

    def wait_done(self, daemon):
        """Everything that it has is complete and in its place."""
        def done():
            rows = self.torrents(daemon)
            require(not [r for r in rows if r["error"] == 3], f"an error: {[r['errorString'] for r in rows]}")
            return all(r["leftUntilDone"] == 0 and r["doneDate"] > 0 and r["status"] == 6 for r in rows) and rows
        return wait_until(done, "the end of the downloads")

    def work(self, environment):
        daemon = self.start("killed.log", environment)
        try:
            if ready(daemon):
                with contextlib.suppress(OSError, AssertionError):
                    self.guarded_steps(daemon)
                if daemon.process.poll() is None:
                    with contextlib.suppress(subprocess.TimeoutExpired):
                        daemon.process.wait(0.2)
                if daemon.process.poll() is None:
                    daemon.stop()
            code = daemon.process.wait(PATIENCE)
            require(code in (0, -signal.SIGKILL), f"ended with {code}:\n{daemon.output()}")
            if self.failure and code == 0:
                raise self.failure
            return code == -signal.SIGKILL
        finally:
            daemon.stop()

    def guarded_steps(self, daemon):
        self.failure = None
        try:
            self.steps(daemon)
        except Exception as failure:  # of the daemon that is killed, or a defect: its end tells which
            self.failure = failure
            raise

    failure = None

    def add(self, daemon):
        daemon.rpc("torrent-add", filename=str(self.shared.torrent))
        self.confirmed.append("added")

    def steps(self, daemon):
        self.add(daemon)
        self.wait_done(daemon)
        self.confirmed.append("done")

    def check_at_once(self):
        for folder in (self.target, self.other):
            if (folder / "set").exists():
                for name, value in tree(folder / "set").items():
                    if pathlib.Path(name).name.startswith(".shoal-"):
                        continue  # a copy to another file system, on its way
                    require(value in (self.shared.new.get(name), self.shared.old.get(name)), f"{name} is neither old nor new")

    def go_on(self):
        if self.power_cut:
            boot = self.folder / "boot"
            boot.write_text(f"{uuid.uuid4()}\n")
            self.rebooted = (tool("unshare"), "--mount", "sh", "-c", f'mount --bind {boot} /proc/sys/kernel/random/boot_id && exec "$@"', "sh")
        self.daemon = self.start("again.log")
        require(ready(self.daemon), "does not start again")

    def close(self):
        self.daemon.stop()

    def check(self):
        try:
            self.check_again(self.daemon)
            require("set aside" not in self.daemon.output(), "a state file was damaged:\n" + self.daemon.output())
        finally:
            code = self.daemon.stop()
        require(code == 0, f"the second run ended with {code}")

    def is_whole(self, found):
        return found == self.shared.new

    def check_again(self, daemon):
        rows = self.torrents(daemon)
        require("added" not in self.confirmed or rows, "a confirmed torrent is gone")
        if rows:
            self.wait_done(daemon)
            self.check_content(self.target)
            wait_until(self.runs.exists, "the hook")

    def check_content(self, folder):
        require(tree(folder / "set") == self.shared.new, f"content is {sorted(tree(folder / 'set'))}")
        wait_until(lambda: not list(folder.glob(".shoal-*")), "the hidden folder gone")


class DaemonAdd(Daemon):
    pass


class DaemonOver(Daemon):
    """A new version over an old one that is kept."""

    def prepare(self):
        super().prepare()
        shutil.copytree(self.shared.old_content, self.target / "set")

    def add(self, daemon):
        daemon.rpc("torrent-add", filename=str(self.shared.torrent), replace=True, keep_old=True)
        self.confirmed.append("added")

    def check_again(self, daemon):
        super().check_again(daemon)
        if self.torrents(daemon):
            kept = [tree(p) for p in self.target.glob("set.old*")]
            require(self.shared.old in kept, f"the old content is gone: {sorted(p.name for p in self.target.iterdir())}")


class DaemonRepair(Daemon):
    """A start that repairs an old version, beside one file of the user and in the place of another."""

    MINE = ("results", "b.bin/notes")

    def prepare(self):
        super().prepare()
        content = shutil.copytree(self.shared.old_content, self.target / "set")
        (content / "b.bin").unlink()
        (content / "b.bin").mkdir()
        for name in self.MINE:
            (content / name).write_text(name)
        self.mine = {name: tree(content)[name] for name in self.MINE}

    def steps(self, daemon):
        self.add(daemon)
        self.wait_alive(daemon, lambda: self.torrents(daemon)[0]["error"] == 3, "the refusal")
        self.step_begins()
        daemon.rpc("torrent-start", ids=1)
        self.wait_done(daemon)

    def check_at_once(self):
        require(set(self.mine.values()) <= set(tree(self.target).values()), "a file of the user is gone")

    def is_whole(self, found):
        return found == {**self.shared.new, "results": self.mine["results"]}

    def check_again(self, daemon):
        def repaired():
            row = self.torrents(daemon)[0]
            if row["error"] == 3:
                daemon.rpc("torrent-start", ids=1)
            return row["status"] == 6 and row["leftUntilDone"] == 0 and self.is_whole(tree(self.target / "set"))
        if self.torrents(daemon):
            wait_until(repaired, "the repair")
        super().check_again(daemon)

    def check_content(self, folder):
        wait_until(lambda: not list(folder.glob(".shoal-*")), "the staging directory gone")
        require(self.is_whole(tree(folder / "set")), f"content is {sorted(tree(folder / 'set'))}")
        moved = [path.read_text() for path in folder.glob("set.extra*/b.bin/notes")]
        require(moved == ["b.bin/notes"], f"the file that was in the way is gone: {sorted(tree(folder))}")


class DaemonChoose(Daemon):
    """Files that are chosen when another is in its place."""

    def steps(self, daemon):
        self.step_begins()
        daemon.rpc("torrent-add", filename=str(self.shared.torrent), files_unwanted=[1, 2])
        self.confirmed.append("added")
        self.wait_done(daemon)
        daemon.rpc("torrent-set", ids=1, files_wanted=[1, 2])
        self.confirmed.append("chosen")
        self.wait_alive(daemon, lambda: tree(self.target / "set") == self.shared.new, "all files")
        self.wait_done(daemon)

    def is_whole(self, found):
        return found in (self.shared.new, {"a.bin": self.shared.new["a.bin"]})

    def check_again(self, daemon):
        rows = self.torrents(daemon)
        require("added" not in self.confirmed or rows, "a confirmed torrent is gone")
        if not rows:
            return
        self.wait_done(daemon)
        found = tree(self.target / "set")
        require(found.get("a.bin") == self.shared.new["a.bin"], f"the first file is not there: {sorted(found)}")
        require(self.is_whole(found), f"content is {sorted(found)}")
        if found != self.shared.new:
            daemon.rpc("torrent-set", ids=1, files_wanted=[1, 2])
            wait_until(lambda: tree(self.target / "set") == self.shared.new, "all files")
            self.wait_done(daemon)
        self.check_content(self.target)
        wait_until(self.runs.exists, "the hook")


class DaemonMove(Daemon):
    """To another folder, and what was asked for is done after a kill too."""

    def steps(self, daemon):
        super().steps(daemon)
        self.step_begins()
        daemon.rpc("torrent-set-location", ids=1, location=str(self.other), move=True)
        self.confirmed.append("asked")
        wait_until(lambda: self.torrents(daemon)[0]["downloadDir"] == str(self.other), "the move")
        self.confirmed.append("moved")

    def check_again(self, daemon):
        rows = self.torrents(daemon)
        require("added" not in self.confirmed or rows, "a confirmed torrent is gone")
        if rows:
            rows = self.wait_done(daemon)
            folder = pathlib.Path(rows[0]["downloadDir"])
            require("asked" not in self.confirmed or folder == self.other, f"the move was forgotten: it is in {folder}")
            self.check_content(folder)
            require(folder == self.target or not list(self.target.iterdir()), f"left behind: {list(self.target.rglob('*'))}")


class DaemonMoveAcross(DaemonMove):
    """To another file system, where every file is copied."""

    def prepare(self):
        super().prepare()
        self.other = pathlib.Path(tempfile.mkdtemp(prefix="shoal-crash-", dir="/dev/shm"))
        require(self.other.stat().st_dev != self.target.stat().st_dev, "/dev/shm and the folder for temporary files are one file system")

    def close(self):
        super().close()
        shutil.rmtree(self.other, ignore_errors=True)


class DaemonRemove(Daemon):
    def steps(self, daemon):
        super().steps(daemon)
        daemon.rpc("torrent-remove", ids=1, delete_local_data=True)
        self.confirmed.append("removed")
        self.wait_alive(daemon, lambda: not list(self.target.iterdir()), "the content gone")
        self.wait_alive(daemon, self.has_no_record, "the torrent's record gone")

    def has_no_record(self):
        """Asks a copy of the state: SQLite would mend the files of a killed daemon before the check sees them."""
        with tempfile.TemporaryDirectory() as folder:
            for name in ("state.db", "state.db-wal"):
                shutil.copy(self.folder / "state" / name, folder)
            with contextlib.closing(sqlite3.connect(f"{folder}/state.db")) as state:
                return not state.execute("SELECT number FROM record WHERE number > 0").fetchall()

    def check_at_once(self):
        pass  # it is being deleted, file by file

    def check_again(self, daemon):
        rows = self.torrents(daemon)
        if "removed" in self.confirmed or not rows:
            require(not rows, "a removed torrent is back")
            if "removed" in self.confirmed:
                wait_until(lambda: not list(self.target.iterdir()), "the content gone")
            return
        super().check_again(daemon)


class DaemonWatch(Daemon):
    """A torrent and a file that is none in the watch folder: neither is lost, and each ends in its folder, the bad one with its reason."""

    def prepare(self):
        super().prepare()
        self.watch = self.folder / "watch"
        self.watch.mkdir()
        self.more_options = ("--watch-dir", self.watch)
        # By where each is to end.
        self.files = {"added/set.torrent": self.shared.torrent.read_bytes(), "added/set.reuse": bytes(self.shared.old_content),
                      "refused/bad.torrent": b"no torrent"}
        for end, content in self.files.items():
            file = self.watch / pathlib.Path(end).name
            file.write_bytes(content)
            os.utime(file, (time.time() - 60,) * 2)  # a fresh one would wait for the next look, ten seconds later

    def all_taken(self):
        return not any(path.is_file() for path in self.watch.iterdir())

    def steps(self, daemon):
        self.wait_alive(daemon, self.all_taken, "the files taken")
        self.confirmed.append("added")
        self.wait_done(daemon)

    def check_at_once(self):
        super().check_at_once()
        for end, content in self.files.items():
            places = [path for path in (self.watch / end, self.watch / pathlib.Path(end).name) if path.exists()]
            require([path.read_bytes() for path in places] == [content], f"{end} is in {places}")

    def check_again(self, daemon):
        wait_until(self.all_taken, "the files taken")
        require(len(self.torrents(daemon)) == 1, "the file is put away, and the daemon has not its torrent")
        for end, content in self.files.items():
            require((self.watch / end).exists() and (self.watch / end).read_bytes() == content, f"{end} is not there")
        reason = self.watch / "refused" / "bad.torrent.reason.txt"
        require(reason.exists() and reason.read_text().endswith("\n"), "a file is refused without its reason")
        super().check_again(daemon)
