#!/usr/bin/env -S python3 -B
"""Announces a second with thousands of swarms, beside a single swarm of the same size.

One CPU for the tracker, one for the load; the rounds alternate. Every peer has joined before they begin. Over UDP all peers announce,
over HTTP five more of each swarm. Needs wrk, and the release build with its load: cmake --build --preset release --target shoal-tracker udp_load"""

import contextlib
import pathlib
import statistics
import sys
import time

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1]))

import trackers  # noqa: E402
from harness import command, options, results, table  # noqa: E402

MODES = {"close": "HTTP", "keep": "HTTP, keep-alive", "udp": "UDP"}
OVER_HTTP = 5


def wait_until_idle(tracker):
    """It writes its database behind the announces, on the CPU that the other one is measured on."""
    before = -1
    while (now := tracker.cpu_seconds()) - before > 0.05:
        before = now
        time.sleep(0.5)


def join_over_http(tracker, swarms):
    """wrk runs for a time, not for a number of requests, and each run begins with the same peers."""
    everybody = tracker.peers() + swarms * OVER_HTTP
    for seconds in (1, 3, 10, 30):
        tracker.load("keep", seconds, swarms, swarms * OVER_HTTP)
        if tracker.peers() >= everybody:
            return
    raise command.Failure(f"{tracker.peers()} of {everybody} peers have joined")


def main(arguments):
    parser = options.parser(__file__, __doc__, rounds=3, dir=True)
    parser.add_argument("--swarms", type=options.checked(options.whole), default=20_000, help="(%(default)s)")
    parser.add_argument("--peers", type=options.checked(options.whole), default=100, help="of each swarm (%(default)s)")
    parser.add_argument("--seconds", type=options.checked(options.whole), default=3, help="of each round (%(default)s)")
    asked = options.parse(parser, arguments)
    record = {**results.begin(), "peers": asked.peers, "rates": {}}
    with options.folder(asked) as folder, contextlib.ExitStack() as stack:
        running = {}
        for swarms in (1, asked.swarms):
            tracker = running[swarms] = trackers.shoal_tracker(folder, "--threads", "1", "--interval", "10m", database=f"{swarms}.db",
                                                               prefix=trackers.FIRST_CPU)
            stack.enter_context(tracker)
            empty = tracker.resident_bytes()
            tracker.load("udp", 0, swarms, swarms * asked.peers)
            join_over_http(tracker, swarms)
            wait_until_idle(tracker)
        record["bytes_a_peer"] = (tracker.resident_bytes() - empty) / tracker.peers()
        for mode in list(MODES) * asked.rounds:
            for swarms, tracker in running.items():
                rate = tracker.load(mode, asked.seconds, swarms, swarms * (asked.peers if mode == "udp" else OVER_HTTP))["rate"]
                record["rates"].setdefault(mode, {}).setdefault(swarms, []).append(rate)
                wait_until_idle(tracker)
    cells = [["announces/s", "one swarm", f"{asked.swarms} swarms", "ratio"]]
    for mode, rates in record["rates"].items():
        one, many = statistics.median(rates[1]), statistics.median(rates[asked.swarms])
        cells.append([MODES[mode], f"{one:.0f}", f"{many:.0f}", f"{many / one:.2f}"])
    print(f"{table.draw(cells)}\n\n{record['bytes_a_peer']:.0f} bytes a peer")
    results.write(asked.json, record)


if __name__ == "__main__":
    sys.exit(command.run(__file__, main))
