#!/usr/bin/env -S python3 -B
"""Announces a second: shoal-tracker beside opentracker, on the same load, in one run.

One CPU for the tracker, one for the load. shoal-tracker writes its database meanwhile; opentracker has none. The
rounds alternate, so that a busy moment of the machine meets both. Needs wrk and opentracker, and the release build with its load:
cmake --build --preset release --target shoal-tracker udp_load"""

import os
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1]))

import trackers  # noqa: E402
from harness import command, options, results, table  # noqa: E402
from shoal_testing.tools import program, tool  # noqa: E402
from trackers import FIRST_CPU, PEERS, SWARMS  # noqa: E402


def main(arguments):
    parser = options.parser(__file__, __doc__, rounds=3, dir=True)
    parser.add_argument("--seconds", type=options.checked(options.whole), default=5, help="of each round (%(default)s)")
    asked = options.parse(parser, arguments)
    tool("wrk")
    program("udp_load")
    record = {**results.begin(), "torrents": SWARMS, "peers": PEERS, "seconds": asked.seconds}

    found = {}
    with options.folder(asked) as folder, trackers.shoal_tracker(folder, "--threads", "1", prefix=FIRST_CPU) as ours, \
            trackers.opentracker(folder, range(SWARMS), prefix=FIRST_CPU) as theirs:
        for mode in ("close", "keep", "udp") * asked.rounds:
            for server in (ours,) if mode == "keep" else (ours, theirs):  # opentracker has no keep-alive
                found.setdefault((server.name, mode), []).append(server.load(mode, asked.seconds))
        record["memory_mb"] = {server.name: server.resident_bytes() / 2**20 for server in (ours, theirs)}

    names = {"close": "HTTP, a connection an announce", "keep": "HTTP, keep-alive", "udp": "UDP"}
    cells = [["", "tracker", "announces/s", "p50 ms", "p99 ms", "CPU us each"]]
    record["results"] = []
    for mode, label in names.items():
        for name in ("shoal-tracker", "opentracker"):
            if rounds := found.get((name, mode)):
                row = results.medians(rounds)
                record["results"].append({"load": mode, "tracker": name, **row, "rounds": rounds})
                cells.append([label, name, f"{row['rate']:.0f}", f"{row['p50_us'] / 1000:.2f}", f"{row['p99_us'] / 1000:.2f}",
                              f"{row['cpu_us_each']:.1f}"])
    record["load_average"] = os.getloadavg()[0]
    print(f"{SWARMS} swarms, {PEERS} peers, numwant 50; median of {asked.rounds} rounds of {asked.seconds} s; "
          f"load average {record['load_average']:.1f}\n\n{table.draw(cells)}\n")
    print("resident memory:", ", ".join(f"{name} {size:.0f} MB" for name, size in record["memory_mb"].items()))
    results.write(asked.json, record)


if __name__ == "__main__":
    sys.exit(command.run(__file__, main))
