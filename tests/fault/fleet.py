#!/usr/bin/env python3
"""Runs a fleet of real programs through random jobs and faults, and checks the invariants of docs/dev/reliability.md. It needs root.

The programs come from SHOAL_BIN, by default build/release/bin. A failure prints its script, which --replay runs again and --shorten reduces.
"""

import argparse
import collections
import itertools
import multiprocessing
import os
import pathlib
import random
import shutil
import sys
import tempfile
import time
import traceback

SUPPORT = pathlib.Path(__file__).resolve().parents[1] / "support"
sys.path.insert(0, str(SUPPORT))
sys.dont_write_bytecode = True

from fleet_run.checker import Violation
from fleet_run.episode import Episode
from fleet_run.generator import generate
from fleet_run.script import Script, shorten
from fleet_run.testbed import BUILD
from shoal_testing.processes import PATIENCE

Failure = collections.namedtuple("Failure", "invariant script logs")


def play(title, script, timeout, counts):
    """Prints the result, and returns a Failure or None. Only a failure keeps its logs."""
    logs = pathlib.Path(tempfile.mkdtemp(prefix=f"shoal-{title.replace(' ', '-')}-"))
    episode, start = Episode(script, logs, timeout), time.monotonic()
    try:
        episode.play()
    except Exception as error:
        (logs / "script").write_text(str(episode.played))
        print(f"{title} failed: {error if isinstance(error, (Violation, ValueError)) else traceback.format_exc()}\n\n{episode.played}\n"
              f"The logs are in {logs}. To run it again: {sys.argv[0]} --replay {logs}/script\n", flush=True)
        return Failure(getattr(error, "invariant", None), episode.played, logs)
    finally:
        counts += episode.counts
    print(f"{title} passed: {len(script.steps)} steps in {time.monotonic() - start:.0f} s", flush=True)
    shutil.rmtree(logs)
    return None


def replay(script, options):
    first = play("replay", script, options.timeout, collections.Counter())
    if first and options.shorten:
        def still_fails(candidate):
            failure = play("attempt", candidate, options.timeout, collections.Counter())
            if failure:
                shutil.rmtree(failure.logs)
            return failure and failure.invariant == first.invariant

        print(f"The shortest script that failed:\n\n{shorten(first.script, still_fails)}")
    return bool(first)


def play_every_nth_seed(options, first):
    """Returns whether each seed has failed, and the number of each action."""
    end, counts, results = time.monotonic() + 60 * options.minutes, collections.Counter(), {}
    for seed in itertools.count(first, options.parallel):
        results[seed] = bool(play(f"seed {seed}", generate(seed, options.rounds), options.timeout, counts))
        if time.monotonic() >= end:
            return results, counts


def play_seeds(options):
    fleets = options.parallel if options.minutes else 1
    results, counts = {}, collections.Counter()
    with multiprocessing.Pool(fleets) as pool:
        for some, counted in pool.starmap(play_every_nth_seed, [(options, options.seed + number) for number in range(fleets)]):
            results |= some
            counts += counted
    failed = sorted(seed for seed in results if results[seed])
    print("actions:", ", ".join(f"{count} {name}" for name, count in sorted(counts.items())))
    print(f"{len(failed)} of {len(results)} seeds failed", *failed)
    return bool(failed)


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seed", type=int, default=random.randrange(10**9), help="the first seed; by default a fresh one")
    parser.add_argument("--minutes", type=float, default=0, help="start further seeds for this long")
    parser.add_argument("--parallel", type=int, default=4, help="with --minutes, the fleets that run at once; each mostly waits")
    parser.add_argument("--rounds", type=int, default=8, help="the rounds of work and faults in each seed")
    parser.add_argument("--timeout", type=int, default=PATIENCE, help="the seconds that the fleet has to recover")
    parser.add_argument("--print", action="store_true", help="only print the seed's script")
    parser.add_argument("--replay", type=pathlib.Path, metavar="FILE", help="run this script instead of a seed")
    parser.add_argument("--shorten", action="store_true", help="with --replay, delete steps for as long as the same invariant fails")
    parser.add_argument("--isolated", action="store_true", help=argparse.SUPPRESS)
    options = parser.parse_args()
    if options.print:
        print(generate(options.seed, options.rounds), end="")
        return 0
    if os.geteuid() != 0:
        parser.error("namespaces and mounts need root")
    if not options.isolated:
        os.environ["SHOAL_BIN"] = os.path.abspath(os.environ.get("SHOAL_BIN", BUILD))
        os.environ.pop("SSL_CERT_FILE", None)  # each program would read all certificate authorities
        os.execv(SUPPORT / "isolated.sh", ["isolated.sh", sys.executable, *sys.argv, "--isolated"])
    os.umask(0o022)
    if not options.replay:
        return play_seeds(options)
    try:
        script = Script.parse(options.replay.read_text())
    except (OSError, ValueError) as error:
        parser.error(str(error))
    return replay(script, options)


if __name__ == "__main__":
    sys.exit(main())
