#!/usr/bin/env -S python3 -B
"""Times a push from slow disks that is resumed after Ctrl-C, and compares it with a whole push. Needs root.

Both are timed from command to exit, over a real sshd. The disks of the origin and the hosts are FUSE mounts with a limited rate and without
a page cache, as for a model that is much larger than the memory. Every copy is compared with the original.
"ratio" is the time of the resumed push divided by that of the whole one in the same round.

examples:
  bench/push/resume.py --json resume.json
  bench/push/resume.py --files 1 --stop-at 50"""

import argparse
import contextlib
import filecmp
import pathlib
import shutil
import signal
import subprocess
import sys
import time
from collections.abc import Iterator
from typing import Any

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1]))

from harness import command, content, guard, options, results, table, units  # noqa: E402
from shoal_testing.processes import run, wait_until  # noqa: E402
from shoal_testing.sshd import BIN, DISK, Cluster, SshHost  # noqa: E402
from shoal_testing.tools import tool  # noqa: E402

SLOW_DISK = "/run/slow"
TIME_LIMIT = 600


def parse(arguments: list[str]) -> argparse.Namespace:
    parser = options.parser(__file__, __doc__, rounds=3, size=600 << 20, dir=True)
    parser.add_argument("--hosts", type=options.checked(options.whole), default=2, metavar="N", help="(%(default)s)")
    parser.add_argument("--files", type=options.checked(options.whole), default=4, metavar="N", help="of the content (%(default)s)")
    parser.add_argument("--disk-rate", type=options.checked(units.size), default=20 << 20, metavar="SIZE", help="bytes a second (20 MiB)")
    parser.add_argument("--stop-at", type=int, choices=range(1, 100), default=85, metavar="PERCENT", help="(%(default)s)")
    asked: argparse.Namespace = options.parse(parser, arguments)
    return asked


@contextlib.contextmanager
def slow_disk(host: SshHost, rate: int) -> Iterator[None]:
    """Shows the host's DISK at SLOW_DISK."""
    host.path(SLOW_DISK).mkdir()
    host.run([tool("bindfs"), f"--read-rate={rate}", f"--write-rate={rate}", "-o", "direct_io", DISK, SLOW_DISK], check=True)
    try:
        yield
    finally:
        host.run([tool("umount"), "-n", "--lazy", SLOW_DISK], check=True)


class Pushes:
    def __init__(self, cluster: Cluster, asked: argparse.Namespace) -> None:
        self._cluster = cluster
        self._model = cluster.control.disk / "model"
        self._model.mkdir()
        self._files = [content.random_file(self._model / f"{number}.bin", asked.size // asked.files) for number in range(asked.files)]
        self._size = sum(file.stat().st_size for file in self._files)
        self._command = [f"{BIN}/shoal", "push", f"{SLOW_DISK}/model", "--to", SLOW_DISK, "--hosts", ",".join(host.name for host in cluster.hosts)]

    def measure(self, stop_at: int) -> dict[str, float]:
        whole = self._finish()
        stopped_at = self._interrupt(stop_at)
        resumed = self._finish()
        return {"whole": whole, "stopped_at": stopped_at, "resumed": resumed, "ratio": resumed / whole}

    def _finish(self) -> float:
        """Returns the seconds of a push, and then empties the hosts and the origin's cache."""
        start = time.monotonic()
        run(self._command, self._cluster.control, timeout=TIME_LIMIT).check_returncode()
        seconds = time.monotonic() - start
        for host in self._cluster.hosts:
            if not all(filecmp.cmp(file, host.disk / "model" / file.name, shallow=False) for file in self._files):
                raise command.Failure(f"push succeeded, but the copy on {host.name} differs")
            host.run([tool("find"), SLOW_DISK, "-mindepth", "1", "-delete"], check=True)
        shutil.rmtree(self._cluster.control.home / ".cache", ignore_errors=True)
        return seconds

    def _interrupt(self, percent: int) -> float:
        """Returns the percentage that the slowest host has stored."""
        with self._cluster.control.popen(self._command, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as push:
            while push.poll() is None and self._stored_percent() < percent:
                time.sleep(0.05)
            push.send_signal(signal.SIGINT)
        if push.returncode != 130:
            raise command.Failure(f"push ended with {push.returncode} before it could be interrupted: choose a larger --size")
        wait_until(lambda: not any("shoal" in host.processes().values() for host in self._cluster.hosts), "the hosts have stopped")
        return self._stored_percent()

    def _stored_percent(self) -> float:
        def stored(host: SshHost) -> int:
            try:
                return sum(file.stat().st_blocks * 512 for file in host.disk.glob(".shoal-*/content/model/*"))
            except FileNotFoundError:  # the host has just delivered
                return 0

        return 100 * min(map(stored, self._cluster.hosts)) / self._size


def main(arguments: list[str]) -> None:
    asked = parse(arguments)
    record: dict[str, Any] = {**results.begin(), "options": vars(asked)}
    with contextlib.ExitStack() as stack:
        folder = stack.enter_context(guard.Guard(asked.dir, "resume", 3 * TIME_LIMIT * asked.rounds)).folder
        cluster = stack.enter_context(Cluster(folder / "hosts", asked.hosts, prefix=guard.PREFIX, silent=True))
        pushes = Pushes(cluster, asked)
        for host in (cluster.control, *cluster.hosts):
            stack.enter_context(slow_disk(host, asked.disk_rate))
        record["rounds"] = [pushes.measure(asked.stop_at) for _ in range(asked.rounds)]
    row = record["medians"] = results.medians(record["rounds"])
    print(table.draw([["whole push, s", "stopped at, %", "resumed push, s", "ratio"],
                      [f"{row['whole']:.2f}", f"{row['stopped_at']:.0f}", f"{row['resumed']:.2f}", f"{row['ratio']:.2f}"]]))
    results.write(asked.json, record)


if __name__ == "__main__":
    sys.exit(command.run(__file__, main))
