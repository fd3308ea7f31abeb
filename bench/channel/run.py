#!/usr/bin/env -S python3 -B
"""Measures what the tracker sends and keeps for a release with a large manifest. Needs root.

The content is tiny files with long names, so nearly all bytes are the manifest's. "sent" counts the tracker's bytes with their headers, from the
start of `publish` to the last switch, and "kept" the growth of its memory. "sent each" is what exceeds five manifests, and "kept each" what
exceeds one, for each follower. With 100 followers, the goal for both is 10 kB. The first large release also fills the database's cache.

examples:
  bench/channel/run.py --json channel.json
  bench/channel/run.py --hosts 6 --size 300kB"""

import argparse
import contextlib
import pathlib
import sys
import time
from typing import Any

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1]))

from harness import command, guard, machine, options, results, table, units  # noqa: E402
from shoal_testing.network import Network  # noqa: E402
from shoal_testing.processes import Background, run, wait_until  # noqa: E402
from shoal_testing.programs import Daemon, Tracker  # noqa: E402
from shoal_testing.tools import program  # noqa: E402

CHANNEL = "bench/model"
TIME_LIMIT = 600
NAME_LENGTH = 230
DEPTH = 10  # of the directories, whose names the manifest repeats for each file


def parse(arguments: list[str]) -> argparse.Namespace:
    parser = options.parser(__file__, __doc__, dir=True)
    parser.add_argument("--hosts", type=options.checked(options.whole), default=100, metavar="N", help="followers (100)")
    parser.add_argument("--size", type=options.checked(units.size), default=2_000_000, help="of the manifest (2MB)")
    asked: argparse.Namespace = options.parse(parser, arguments)
    return asked


class Fleet:
    """A closed fleet whose tracker and publisher each have a host of their own."""

    def __init__(self, asked: argparse.Namespace, stack: contextlib.ExitStack) -> None:
        self._folder = stack.enter_context(guard.Guard(asked.dir, "channel", 4 * TIME_LIMIT)).folder
        self._network = stack.enter_context(Network(asked.hosts + 2, prefix=guard.PREFIX, silent=True))
        self._server, self._origin, *hosts = self._network.hosts
        self._fleet = ["--fleet", self._folder / "fleet" / "fleet.toml"]
        run([program("shoal"), "init", "--tracker", f"http://{self._server.address}:6969/announce", "-o", self._folder / "fleet"]).check_returncode()
        self._tracker = stack.enter_context(Tracker(*self._fleet, db=self._folder / "db", host=self._server))
        self._source = self._folder / "model"
        self._source.mkdir()
        self._channels = [self._folder / f"host{host.number}" / "channel" for host in hosts]
        with self._publish("small") as publisher:
            publisher.wait_for("published")
            for host, channel in zip(hosts, self._channels):
                stack.enter_context(Daemon(channel.parent / "state", channel.parent, *self._fleet, host=host))
                run([program("shoal"), "follow", CHANNEL, "--to", channel, *self._fleet], host).check_returncode()
            self._wait_for_switches(publisher, "small")
        directory = self._source.joinpath(*["d" * NAME_LENGTH] * DEPTH)
        directory.mkdir(parents=True)
        for number in range(asked.size // (NAME_LENGTH * (DEPTH + 1))):
            (directory / f"{number:0{NAME_LENGTH}}").write_text("x")

    def measure(self, version: str) -> dict[str, float]:
        sent, kept, start = self._sent(), self._kept(), time.monotonic()
        with self._publish(version) as publisher:
            self._wait_for_switches(publisher, version)
            seconds, sent, kept = time.monotonic() - start, self._sent() - sent, self._kept() - kept
        torrent = self._folder / f"{version}.torrent"
        run([program("shoal"), "channel", "latest", CHANNEL, "-o", torrent, *self._fleet], self._origin).check_returncode()
        manifest, hosts = torrent.stat().st_size, len(self._channels)
        return {"seconds": seconds, "manifest_bytes": manifest, "sent_bytes": sent, "kept_bytes": kept, "sent_manifests": sent / manifest,
                "sent_each_bytes": max(0, sent - 5 * manifest) / hosts, "kept_each_bytes": max(0, kept - manifest) / hosts}

    def _publish(self, version: str) -> Background:
        (self._source / "version").write_text(version)
        words = [program("shoal"), "publish", CHANNEL, self._source, "--seed-for", "1h", *self._fleet]
        return Background(words, self._folder / "publish.log", self._origin)

    def _wait_for_switches(self, publisher: Background, version: str) -> None:
        def switched() -> bool:
            if publisher.process.poll() is not None:
                raise command.Failure(f"publish has ended:\n{publisher.output()[-2000:]}")
            files = [channel / "current" / "version" for channel in self._channels]
            return all(file.exists() and file.read_text() == version for file in files)
        wait_until(switched, "every follower has switched", TIME_LIMIT)

    def _sent(self) -> int:
        return int(self._network.traffic()[self._server.cards[0]].sent)

    def _kept(self) -> int:
        return int(machine.memory(self._tracker.process.pid)["RssAnon"])


def main(arguments: list[str]) -> None:
    asked = parse(arguments)
    record: dict[str, Any] = {**results.begin(), "options": vars(asked), "releases": {}}
    with contextlib.ExitStack() as stack:
        fleet = Fleet(asked, stack)
        shown = table.Growing("release", "seconds", "manifest ", "sent     ", "in manifests", "sent each", "kept     ", "kept each")
        for version in ("first", "next"):
            row = record["releases"][version] = fleet.measure(version)
            size, sent, sent_each, kept, kept_each = (f"{row[name + '_bytes'] / 1000:,.0f} kB"
                                                      for name in ("manifest", "sent", "sent_each", "kept", "kept_each"))
            shown.add(version, f"{row['seconds']:.2f}", size, sent, f"{row['sent_manifests']:.1f}", sent_each, kept, kept_each)
            results.write(asked.json, record)


if __name__ == "__main__":
    sys.exit(command.run(__file__, main))
