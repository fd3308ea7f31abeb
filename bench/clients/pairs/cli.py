"""The command bench/clients/run."""

import argparse
import itertools
import pathlib

from harness import options, results, units
from harness.command import say
from harness.guard import Guard
from harness.options import checked
from shoal_testing.clients import ALL
from shoal_testing.content import large_file

from . import swarms, table
from .trial import AFTER, TOGETHER, Trial

_BUILD_UP_S = 300  # for one trial's network, its seed's start, and the comparison after it
_EXAMPLES = """examples:
  bench/clients/run --rounds 3 --json clients.json      every table; hours
  bench/clients/run --seeds transmission,aria2 --leechers shoal,aria2 --rate unlimited --no-mixed
  bench/clients/run --no-pairs --rounds 3               the mixed swarm alone

Seed, leecher and tracker are network namespaces on one bridge. Every client has its own defaults, but no DHT and no LSD. Seconds
count from the start of the leecher's program, or from the order to its daemon, until the client itself says that it has
finished; then all bytes are compared. A seed's first blocks are its first 32 KiB, seen at its port of the switch. A download
that takes longer than --timeout is a row of its own. Exit code 1: a client failed, or its content differs."""


def main(arguments):
    """The exit code: 1 where a client failed."""
    return _run(_parse(arguments))


def _parse(arguments):
    parser = argparse.ArgumentParser(
        prog="bench/clients/run", epilog=_EXAMPLES, formatter_class=argparse.RawDescriptionHelpFormatter,
        description="Downloads a file with each client from each client, and with all of them in one swarm, and measures how "
                    "long it takes. Needs root.")
    options.add_shared(parser, rounds=1, size=64 << 20, dir=True)
    everybody = ", ".join(ALL)
    parser.add_argument("--seeds", type=options.names("client", ALL), metavar="NAMES", default=[*ALL],
                        help=f"with commas between them: {everybody} (all)")
    parser.add_argument("--leechers", type=options.names("client", ALL), metavar="NAMES", default=[*ALL], help="the same (all)")
    parser.add_argument("--rate", type=checked(_rates), metavar="RATE,...", default=[None, 100_000_000],
                        help="of each peer's link, both ways; `unlimited` is none (unlimited,100Mbit/s)")
    parser.add_argument("--start", choices=[AFTER, TOGETHER, "both"], default="both",
                        help="the leecher when the tracker has heard of the seed, or both at once (%(default)s)")
    parser.add_argument("--piece-size", type=checked(units.size), metavar="SIZE", default=5 << 20, help="(5 MiB)")
    parser.add_argument("--no-pairs", action="store_true", help="leave the pairs out")
    parser.add_argument("--no-mixed", action="store_true", help="leave the mixed swarm out")
    parser.add_argument("--timeout", type=checked(units.duration), metavar="DUR", default=120.0,
                        help="give a download up after this long (120s)")
    parser.add_argument("--keep", metavar="DIR", help="keep each program's output")
    asked = options.parse(parser, arguments)
    if asked.no_pairs and asked.no_mixed:
        parser.error("--no-pairs and --no-mixed leave nothing to measure")
    return asked


def _rates(text):
    return [None if word == "unlimited" else units.rate(word) for word in text.split(",")]


def _run(asked):
    starts = [AFTER, TOGETHER] if asked.start == "both" else [asked.start]
    # What the mixed swarm asks is who gets the seed's pieces, so the seed is there from the start.
    wanted = [*itertools.product([] if asked.no_pairs else swarms.pairs(asked.seeds, asked.leechers), asked.rate, starts),
              *itertools.product([] if asked.no_mixed else swarms.mixed(asked.leechers), asked.rate, [AFTER])]
    names = dict.fromkeys(name for swarm, _, _ in wanted for name in (swarm.seed, *swarm.leechers))
    record = {**results.begin(), "versions": {name: ALL[name].version() for name in names}, "size": asked.size,
              "piece_size": asked.piece_size, "rounds": asked.rounds, "timeout_s": asked.timeout, "trials": []}
    # Round by round: a drift of the machine meets every pair alike.
    trials = [(number, *one) for number in range(asked.rounds) for one in wanted]
    with Guard(asked.dir, "clients", len(trials) * (asked.timeout + _BUILD_UP_S)) as guard:
        source = guard.folder / "content.bin"
        large_file(source, asked.size)
        for count, (number, swarm, rate, start) in enumerate(trials):
            what = f"{swarm.kind}-{swarm.seed}-{swarm.leechers[-1]}-{units.show_rate(rate) if rate else 'unlimited'}-{start}"
            say(f"{count + 1} of {len(trials)}: {what}")
            keep = asked.keep and pathlib.Path(asked.keep) / f"{what.replace('/', '_').replace(' ', '')}-{number + 1}"
            trial = Trial(ALL[swarm.seed], [ALL[name] for name in swarm.leechers], rate, start, asked.size,
                          asked.piece_size, asked.timeout, guard.folder / "trial", source, keep)
            record["trials"].append({"round": number + 1, "swarm": swarm.kind, **trial.run()})
            results.write(asked.json, record)
        say(None)
    print(table.tables(record), flush=True)
    return 1 if any(row["outcome"] == "failed" for row in record["trials"]) else 0
