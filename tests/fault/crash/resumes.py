"""An origin and a host, killed while they store the hashes from which the next run continues."""

import os
import pathlib
import shlex
import signal
import sys

from shoal_testing.content import digest, large_file
from shoal_testing.processes import Background, run, wait_until
from shoal_testing.tools import program, tool

from .scenario import KIB, Scenario, require

HOLD_HASHES = pathlib.Path(__file__).resolve().parents[2] / "e2e" / "push" / "hold_hashes.py"


class ShareSlowly(Scenario):
    """`shoal share` reads for long enough to store a checkpoint, and then replaces that by its cache."""

    def prepare(self):
        for name in ("target", "disk", "slow"):
            (self.folder / name).mkdir()
        self.content = self.folder / "disk" / "model"
        large_file(self.content, 6144 * KIB)

    def share(self, environment, *mount_options):
        slow = self.folder / "slow"
        with Background([tool("bindfs"), "-f", "-o", "direct_io", *mount_options, self.content.parent, slow], self.folder / "bindfs.log"):
            try:
                wait_until(slow.is_mount, "the source is mounted")
                return self.once([program("shoal"), "share", slow / "model", "-o", self.folder / "model.torrent", "--piece-size", "64KiB",
                                  "--seed-for", "0", "--listen", "127.0.0.1:0", "--no-dht", "--no-lsd"],
                                 {**environment, "XDG_CACHE_HOME": str(self.folder / "target")})
            finally:
                run([tool("umount"), "--lazy", slow])

    def work(self, environment):
        return self.share(environment, "--read-rate=4M")

    def go_on(self):
        require(not self.share(os.environ), "killed without a reason")

    def check(self):
        done = run([program("torrentgen"), "verify", self.folder / "model.torrent", self.content])
        require(done.returncode == 0, f"the manifest is wrong: {done.stdout}{done.stderr}")
        require(not list(self.folder.glob("target/shoal/hashes/*.unfinished")), "the checkpoint is left")


class PushInterrupted(Scenario):
    """A host has all pieces of a draft but no hashes, and stores its record after Ctrl-C. It has not synced the pieces."""

    begin = Scenario.BEGUN
    CUT_AFTER_END = True

    def prepare(self):
        (self.folder / "target").mkdir()
        self.content = self.folder / "model"
        large_file(self.content, 33 * KIB * KIB)

    def push(self, agent):
        launcher = self.folder / "launch"
        launcher.write_text(f"#!/bin/sh\ncd {self.folder}\n{agent}\n")
        launcher.chmod(0o755)
        environment = {**os.environ, "XDG_CACHE_HOME": str(self.folder / "cache"), "PATH": f"{os.path.dirname(program('shoal'))}:{os.environ['PATH']}"}
        return Background([program("shoal"), "push", self.content, "--to", "target", "--hosts", "a", "--launcher", launcher, "--json",
                           "--peers-from", "127.0.0.0/8", "--network-threads", "1"], self.folder / "push.log", env=environment)

    def work(self, environment):
        plan = [f"{name}={value}" for name, value in environment.items() if name.startswith(("LD_PRELOAD", "CRASH_"))]
        wrapper = self.folder / "bin" / "shoal"
        wrapper.parent.mkdir()
        wrapper.write_text(f'#!/bin/sh\nexec env {shlex.join([*plan, str(program("shoal"))])} "$@"\n')
        wrapper.chmod(0o755)
        code = self.folder / "code"
        with self.push(f'{sys.executable} {HOLD_HASHES} | {{ PATH={wrapper.parent}:$PATH sh -c "$2"; echo $? >{code}; }}') as push:
            push.wait_for(r'"percent":100')
            self.step_begins()
            push.stop(signal.SIGINT)
        wait_until(lambda: code.exists() and code.read_text(), "the agent has ended")
        return int(code.read_text()) == 128 + signal.SIGKILL

    def check_at_once(self):
        require(not (self.folder / "target" / "model").exists(), "it was delivered without hashes")

    def go_on(self):
        with self.push('exec sh -c "$2"') as push:
            require(push.wait() == 0, "the next push failed")

    def check(self):
        require(os.listdir(self.folder / "target") == ["model"], "the staging directory is left")
        require(digest(self.folder / "target" / "model") == digest(self.content), "the content differs")
