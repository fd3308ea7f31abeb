"""The command bench/transfer/run."""

import argparse
import os
import pathlib

from harness import options, results, table, units
from harness.command import Failure, say
from harness.content import random_file
from harness.guard import Guard
from harness.options import checked
from harness.strategies import STRATEGIES
from harness.strategies.swarm import SwarmStrategy
from harness.testbed.conditions import Conditions
from shoal_testing.clients.qbittorrent import QBittorrent
from shoal_testing.clients.shoal import Shoal
from shoal_testing.clients.transmission import Transmission

from .trial import Trial

# Without uTP where a client would use it. Between two namespaces of one machine it is a tenth of the speed of TCP (qBittorrent 15 MB/s
# instead of 200), and would hide all that is measured.
_WAYS = {"shoal": STRATEGIES["shoal"], "qbittorrent": SwarmStrategy(QBittorrent(utp=False)), "aria2": STRATEGIES["aria2"],
         "transmission": SwarmStrategy(Transmission(utp=False)), "curl": STRATEGIES["leader"], "bare": STRATEGIES["bare"],
         "libtorrent": STRATEGIES["libtorrent"]}
# Heading, figure, format.
_COLUMNS = [("client", "client", ""), ("leechers", "leechers", ".0f"), ("seconds", "seconds", ".2f"), ("first bytes at", "first_byte_s", ".2f"),
            ("MB/s", "megabytes_per_s", ".0f"), ("CPU s/GB", "cpu_s_per_gb", ".2f"), ("÷ bare", "cpu_ratio_bare", ".2f"),
            ("seed", "seed_cpu_s_per_gb", ".2f"), ("its busiest thread", "seed_busiest_s_per_gb", ".2f"),
            ("leechers", "leecher_cpu_s_per_gb", ".2f"), ("their busiest thread", "leecher_busiest_s_per_gb", ".2f"),
            ("machine", "machine_cpu_s_per_gb", ".2f"), ("leecher MB", "leecher_private_mb", ".0f"), ("seed MB", "seed_private_mb", ".0f")]
_EXAMPLES = """examples:
  bench/transfer/run --json transfer.json
  bench/transfer/run --clients shoal,bare --baseline ../old/build/release/bin --leechers 1 --rounds 3

docs/dev/benchmarking.md explains the clients and the columns."""


def main(arguments):
    asked = _parse(arguments)
    ways = {name: _WAYS[name] for name in asked.clients}
    if asked.baseline:
        if not (asked.baseline / "shoal").is_file():
            raise Failure(f"{asked.baseline} has no program shoal: name the folder of another build's programs with --baseline")
        ways["baseline"] = SwarmStrategy(Shoal("baseline", path=str(asked.baseline.resolve() / "shoal")))
    record = {**results.begin(), "versions": {name: version for way in ways.values() for name, version in way.versions().items()},
              "size": asked.size, "piece_size": asked.piece_size, "rounds": asked.rounds, "shoal_options": asked.shoal_options}
    with Guard(asked.dir, "transfer", asked.rounds * len(ways) * len(asked.leechers) * (asked.limit + 300)) as guard:
        rows = record["transfers"] = _transfers(asked, ways, guard.folder)
    print(f"{units.show_size(asked.size)} in pieces of {units.show_size(asked.piece_size)}, page cache warm, no limit on any link, "
          f"{os.cpu_count()} cores for all of it\n")
    print(table.draw([[head for head, _, _ in _COLUMNS] + ["leechers by thread"],
                      *([format(row[key], form) if key in row else "-" for _, key, form in _COLUMNS]
                        + [table.largest_first(row["threads_cpu_s_per_gb"])] for row in rows)]))
    results.write(asked.json, record)


def _parse(arguments):
    parser = argparse.ArgumentParser(
        prog="bench/transfer/run", epilog=_EXAMPLES, formatter_class=argparse.RawDescriptionHelpFormatter,
        description="Hands a file from one seed to one and to four leechers without any limit, with each client in turn, and "
                    "measures speed, processor time and memory. Needs root.")
    options.add_shared(parser, rounds=1, size=2 << 30, dir=True)
    options.add_shoal_options(parser)
    parser.add_argument("--clients", type=options.names("client", _WAYS), metavar="NAMES", default=[*_WAYS][:-1],
                        help=f"with commas between them: {', '.join(_WAYS)} (all but libtorrent)")
    parser.add_argument("--baseline", type=pathlib.Path, metavar="DIR", help="also measure the shoal in this folder, without --shoal-options")
    parser.add_argument("--leechers", type=options.counts("leechers"), metavar="N,N,...", default=[1, 4], help="(1,4)")
    parser.add_argument("--piece-size", type=checked(units.size), metavar="SIZE", default=5 << 20, help="(5 MiB)")
    parser.add_argument("--limit", type=checked(units.duration), metavar="DUR", default=600.0,
                        help="give a transfer up after this long (600s)")
    return options.parse(parser, arguments)


def _transfers(asked: argparse.Namespace, ways: dict, folder: pathlib.Path) -> list[dict]:
    """The clients alternate, so that a change in the machine's speed affects all of them."""
    source = random_file(folder / "content.bin", asked.size)
    found: dict[tuple[int, str], list[dict]] = {}
    for number in range(asked.rounds):
        for leechers in asked.leechers:
            for name, way in ways.items():
                say(f"round {number + 1} of {asked.rounds}: {name} to {leechers}")
                conditions = Conditions(hosts=leechers, size=asked.size, piece_size=asked.piece_size,
                                        shoal_options=asked.shoal_options if name == "shoal" else [])
                found.setdefault((leechers, name), []).append(Trial(name, way, conditions, folder / "trial", source, asked.limit).run())
    say(None)
    for (leechers, _), rows in found.items():
        for row, bare in zip(rows, found.get((leechers, "bare"), [])):
            if bare["cpu_s_per_gb"] > 0:  # a tiny file takes less than the kernel's tick
                row["cpu_ratio_bare"] = row["cpu_s_per_gb"] / bare["cpu_s_per_gb"]
    return [{**results.medians(rows), "rounds": rows} for rows in found.values()]
