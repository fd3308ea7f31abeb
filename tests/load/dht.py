#!/usr/bin/env -S python3 -B
"""A private DHT carries a fleet's torrents without a tracker, while hosts and the first node come and go. Needs root.

Each host is a namespace with a daemon, and knows only the address of the first node. In each step, every running host downloads a share of the
torrents that it does not have. The check fails if a download is missing after --patience, or differs from the original."""

import argparse
import contextlib
import filecmp
import os
import pathlib
import sys
import time

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "bench"))

from harness import command, guard, options, table  # noqa: E402
from shoal_testing.network import Network  # noqa: E402
from shoal_testing.processes import Background, run  # noqa: E402
from shoal_testing.programs import Daemon  # noqa: E402
from shoal_testing.tools import program  # noqa: E402


class Fleet:
    def __init__(self, asked: argparse.Namespace, stack: contextlib.ExitStack) -> None:
        self._patience: int = asked.patience
        self._stack = stack
        self._folder = stack.enter_context(guard.Guard(asked.dir, "dht", 10 * asked.patience)).folder
        self._node_host, *hosts = stack.enter_context(Network(asked.hosts + 2, prefix=guard.PREFIX, silent=True)).hosts
        self._bootstrap = f"{self._node_host.address}:6881"
        self._clips = self._folder / "0"
        self._clips.mkdir()
        names = [f"clip{number}" for number in range(asked.torrents)]
        for name in names:
            (self._clips / name).write_bytes(os.urandom(20_000))
        run([program("torrentgen"), "create", "--each", self._clips, "-o", self._folder / "manifests"]).check_returncode()
        self._shares = [names[first::asked.hosts] for first in range(asked.hosts)]
        self.start_node()
        self.origin, *self.hosts = (
            stack.enter_context(Daemon(self._folder / f"state{number}", self._folder / str(number), "--no-lsd", "--dht-bootstrap", self._bootstrap,
                                       host=host, environment={"SHOAL_FLEET": "none"}))
            for number, host in enumerate(hosts))
        self._add(self.origin, names)
        self._shown = table.Growing("step".ljust(52), "downloads", "median s", "last s")

    def start_node(self) -> None:
        self.node = self._stack.enter_context(
            Background([program("shoal"), "dht-node", "--listen", self._bootstrap], self._folder / "node.log", self._node_host))
        self.node.wait_for("6881")

    def _add(self, daemon: Daemon, names: list[str]) -> None:
        added = daemon.rpc("torrents-add", torrents=[{"filename": f"{self._folder}/manifests/{name}.torrent"} for name in names])["torrents"]
        if refused := [one for one in added if "torrent-added" not in one]:
            raise command.Failure(f"not added: {refused[0]}")

    def download(self, step: str, turn: int, hosts: list[Daemon]) -> None:
        """In turn N, a host gets what the Nth host after it got in turn 0."""
        begin, missing, seconds = time.monotonic(), [], []
        for daemon in hosts:
            number = self.hosts.index(daemon)
            share = self._shares[(number + turn) % len(self.hosts)]
            self._add(daemon, share)
            missing += [self._folder / str(number + 1) / name for name in share]
        while missing and time.monotonic() < begin + self._patience:
            time.sleep(0.2)
            for path in [path for path in missing if path.exists()]:
                if not filecmp.cmp(path, self._clips / path.name, shallow=False):
                    raise command.Failure(f"{step}: {path} differs")
                missing.remove(path)
                seconds.append(time.monotonic() - begin)
        if missing:
            daemon = self.hosts[int(missing[0].parent.name) - 1]
            status = run([program("shoal"), "status", missing[0].name], daemon.host).stdout
            raise command.Failure(f"{step}: {len(missing)} of {len(missing) + len(seconds)} downloads are missing after {self._patience} s, "
                                  f"such as this one:\n{status}")
        self._shown.add(step, len(seconds), f"{seconds[len(seconds) // 2]:.1f}", f"{seconds[-1]:.1f}")


def main(arguments: list[str]) -> None:
    parser = options.parser(__file__, __doc__, dir=True)
    parser.add_argument("--hosts", type=options.checked(options.whole), default=50, metavar="N", help="besides the origin (50)")
    parser.add_argument("--torrents", type=options.checked(options.whole), default=1000, metavar="N", help="(1000)")
    parser.add_argument("--patience", type=options.checked(options.whole), default=180, metavar="SECONDS", help="for each step (180)")
    asked = options.parse(parser, arguments)
    if not 5 <= asked.hosts <= asked.torrents:
        parser.error("it needs at least five hosts, and a torrent for each")
    with contextlib.ExitStack() as stack:
        fleet = Fleet(asked, stack)
        fleet.download("from the origin, which has just added them all", 0, fleet.hosts)
        for gone in (fleet.node, fleet.origin):
            gone.kill()
        fleet.download("without the first node and the origin", 1, fleet.hosts)
        # No two neighbours leave, so each torrent keeps a seed.
        leaving = fleet.hosts[1::5]
        for daemon in leaving:
            daemon.kill()
        fleet.download("without a fifth of the hosts", 2, [daemon for daemon in fleet.hosts if daemon not in leaving])
        fleet.start_node()
        for daemon in leaving:
            daemon.start()
        fleet.download("after those and the first node have returned", 3, fleet.hosts)


if __name__ == "__main__":
    sys.exit(command.run(__file__, main))
