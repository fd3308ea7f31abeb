#!/usr/bin/env -S python3 -B
"""What one more release of a directory of clips costs.

A publisher with a daemon and one follower have the clips. Then a clip is added at the end, one is added in the middle, and the oldest is
deleted. Each row shows what the follower wrote, downloaded and keeps, and the processor time from the change until three seconds after the
switch. It needs root, for a network namespace. --dir needs twice the size, or five times for programs that share no files between releases."""

import argparse
import contextlib
import filecmp
import json
import os
import pathlib
import random
import resource
import subprocess
import sys
import time
from collections.abc import Iterator

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1]))

from harness import command, options, results, table, units  # noqa: E402
from channel_support import enter_own_network  # noqa: E402
from shoal_testing.processes import Background, wait_until  # noqa: E402
from shoal_testing.tools import program  # noqa: E402

MB = 1_000_000
LOCAL = ("--listen", "127.0.0.1:0", "--no-dht", "--no-lsd")
FOLLOWER = ("--rpc", "127.0.0.1:9092")
PUBLISH = ("publish", "clips.channel", "clips", "--key", "camera.key", "--token-file", "token")


def cpu_seconds(running: Background) -> float:
    fields = pathlib.Path(f"/proc/{running.process.pid}/stat").read_text().rpartition(")")[2].split()
    return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")


def written_bytes(running: Background) -> int:
    lines = pathlib.Path(f"/proc/{running.process.pid}/io").read_text().splitlines()
    return int(dict(line.split(": ") for line in lines)["write_bytes"])


def used_bytes(root: pathlib.Path) -> int:
    """Counts each inode once. Blocks that reflinks share count once for each file."""
    return sum({status.st_ino: status.st_blocks * 512 for status in map(os.lstat, root.rglob("*"))}.values())


class Camera:
    """A tracker, a publisher's daemon and a follower, with their files below `folder`."""

    def __init__(self, folder: pathlib.Path, stack: contextlib.ExitStack, watch: bool) -> None:
        self.folder, self.stack, self.watch = folder, stack, watch
        self.clips = folder / "clips"
        self.clips.mkdir()
        self.number = 0
        self.watcher: Background | None = None
        (folder / "token").write_text("the-token-of-this-benchmark")
        (folder / "token").chmod(0o600)
        self.start("tracker", "listening", "shoal-tracker", "--listen", "127.0.0.1:6969", "--db", "db", "--admin-token-file", "token")
        self.daemon, self.follower = (
            self.start(name, "control port", "shoal", "daemon", "--state-dir", folder / name, "--download-dir", folder / name / "downloads",
                       "--rpc-listen", f"127.0.0.1:{port}", *LOCAL) for name, port in (("publisher", 9091), ("follower", 9092)))
        self.shoal("key", "new", "camera")
        self.shoal("channel", "create", "clips", "--root", "camera.key", "--publisher", "camera.pub", "-o", "clips.channel",
                   "--tracker", "http://127.0.0.1:6969/announce")
        self.shoal("channel", "register", "clips.channel", "--admin-token-file", "token")
        self.shoal("follow", "clips.channel", "--to", folder / "to", *FOLLOWER)

    def start(self, log: str, ready: str, name: str, *words: object) -> Background:
        running: Background = self.stack.enter_context(Background([program(name), *words], self.folder / f"{log}.log", cwd=self.folder))
        running.wait_for(ready)
        return running

    def shoal(self, *words: object) -> str:
        return subprocess.run([program("shoal"), *map(str, words)], cwd=self.folder, check=True, capture_output=True, text=True).stdout

    def release(self) -> dict[str, float]:
        """Publishes the clips as they are now, and returns what that cost."""
        self.number += 1
        before = self.counters()
        if not self.watch:
            self.shoal(*PUBLISH)
        elif self.watcher is None:
            self.watcher = self.start("watcher", "watching", "shoal", *PUBLISH, "--watch", "--settle", "1s", *LOCAL)
        wait_until(lambda: f"{self.number}/clips" == os.path.relpath(os.path.realpath(self.folder / "to" / "current"), self.folder / "to"),
                   f"release {self.number}", timeout=1800)
        time.sleep(3)  # work that follows the switch counts too
        cost = {name: value - before[name] for name, value in self.counters().items()}
        cost["cpu"] = cost["publish_cpu"] + cost["daemon_cpu"] + cost["follower_cpu"]
        cost["kept"] = used_bytes(self.folder / "to")
        cost["downloaded"] = max((row["id"], row["downloaded"]) for row in json.loads(self.shoal("list", "--json", *FOLLOWER)))[1]
        return cost

    def counters(self) -> dict[str, float]:
        ended = resource.getrusage(resource.RUSAGE_CHILDREN)
        return {"publish_cpu": ended.ru_utime + ended.ru_stime + (cpu_seconds(self.watcher) if self.watcher else 0),
                "daemon_cpu": cpu_seconds(self.daemon), "follower_cpu": cpu_seconds(self.follower), "written": written_bytes(self.follower)}

    def verify(self) -> None:
        names, current = sorted(os.listdir(self.clips)), self.folder / "to" / "current"
        if sorted(os.listdir(current)) != names or filecmp.cmpfiles(self.clips, current, names, shallow=False)[0] != names:
            raise command.Failure("the follower's content is wrong")


def changes(clips: pathlib.Path, asked: argparse.Namespace) -> Iterator[str]:
    """Makes each change and then yields its name."""
    numbers = random.Random(1)
    count = max(2, asked.size // asked.clip)
    for number in range(count):
        (clips / f"{number:06}.mp4").write_bytes(numbers.randbytes(asked.clip))
    yield "first release"
    (clips / f"{count:06}.mp4").write_bytes(numbers.randbytes(asked.clip))
    yield "clip added at the end"
    (clips / f"{count // 2:06}b.mp4").write_bytes(numbers.randbytes(asked.clip))
    yield "clip added in the middle"
    (clips / "000000.mp4").unlink()
    yield "oldest clip deleted"


def main(arguments: list[str]) -> None:
    parser = options.parser(__file__, __doc__, size=1000 * MB, dir=True)
    parser.add_argument("--clip", type=options.checked(units.size), default=10 * MB, metavar="SIZE", help="of one clip (10MB)")
    parser.add_argument("--watch", action="store_true", help="use one `publish --watch` instead of a command for each release")
    asked = options.parse(parser, arguments)
    record = {**results.begin(), "size": asked.size, "clip": asked.clip, "watch": asked.watch, "changes": {}}
    enter_own_network()
    shown = table.Growing("change                  ", "written, MB", "downloaded, MB", "kept, MB", "publish, s", "its daemon, s", "follower, s",
                          "in all, s")
    with options.folder(asked) as folder, contextlib.ExitStack() as stack:
        camera = Camera(folder.resolve(), stack, asked.watch)
        for name in changes(camera.clips, asked):
            cost = record["changes"][name] = camera.release()
            shown.add(name, *(f"{cost[key] / MB:.1f}" for key in ("written", "downloaded", "kept")),
                      *(f"{cost[key]:.2f}" for key in ("publish_cpu", "daemon_cpu", "follower_cpu", "cpu")))
        camera.verify()
    results.write(asked.json, record)


if __name__ == "__main__":
    sys.exit(command.run(__file__, main))
