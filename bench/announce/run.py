#!/usr/bin/env -S python3 -B
"""Announces a second: shoal-tracker beside opentracker, on the same load, in one run.

One CPU for the tracker, one for the load. shoal-tracker writes its database meanwhile; opentracker has none. The
rounds alternate, so that a busy moment of the machine meets both. Needs wrk and opentracker, and the release build with its load:
cmake --build --preset release --target shoal-tracker udp_load"""

import os
import pathlib
import statistics
import subprocess
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1]))

import trackers  # noqa: E402
from harness import command, options, results, table  # noqa: E402
from shoal_testing.tools import program, tool  # noqa: E402

TORRENTS = 1000
PEERS = 100_000


def load(server, mode, seconds, torrents=TORRENTS, peers=PEERS):
    url = f"http://127.0.0.1:{server.port}"
    if mode == "udp":
        words = [program("udp_load"), str(server.port), str(seconds), str(torrents), str(peers)]
    else:
        words = [tool("wrk"), "-t1", "-c64", f"-d{seconds}s", "-s", pathlib.Path(__file__).with_name("announce.lua"), url, "--", mode,
                 str(torrents), str(peers)]
    before = server.cpu_seconds()
    output = subprocess.run(["taskset", "-c", "1", *words], capture_output=True, text=True, check=True).stdout
    cpu = server.cpu_seconds() - before
    fields = next(line for line in output.splitlines() if line.startswith("RESULT")).split()[1:]
    rate = float(fields[0])
    p50, p99 = (int(fields[2]), int(fields[3])) if mode == "udp" else (int(fields[1]), int(fields[2]))
    return {"rate": rate, "p50_us": p50, "p99_us": p99, "cpu_us_each": cpu * 1e6 / max(1, rate * seconds)}


def main(arguments):
    parser = options.parser(__file__, __doc__, rounds=3, dir=True)
    parser.add_argument("--seconds", type=options.checked(options.whole), default=5, help="of each round (%(default)s)")
    asked = options.parse(parser, arguments)
    tool("wrk")
    program("udp_load")
    record = {**results.begin(), "torrents": TORRENTS, "peers": PEERS, "seconds": asked.seconds}

    with options.folder(asked) as folder:
        first_cpu = ("taskset", "-c", "0")
        ours = trackers.shoal_tracker(folder, "--threads", "1", prefix=first_cpu)
        theirs = trackers.opentracker(folder, range(TORRENTS), prefix=first_cpu)
        found = {}
        try:
            for _ in range(asked.rounds):
                for mode in ("close", "keep", "udp"):
                    for server in (ours, theirs):
                        # opentracker has no keep-alive: its rate with one connection an announce stands in.
                        if mode == "keep" and server is theirs:
                            continue
                        found.setdefault((server.name, mode), []).append(load(server, mode, asked.seconds))
            record["memory_mb"] = {server.name: server.resident_bytes() / 2**20 for server in (ours, theirs)}
        finally:
            ours.stop()
            theirs.stop()

    names = {"close": "HTTP, a connection an announce", "keep": "HTTP, keep-alive", "udp": "UDP"}
    cells = [["", "tracker", "announces/s", "p50 ms", "p99 ms", "CPU us each"]]
    record["results"] = []
    for mode, label in names.items():
        for name in ("shoal-tracker", "opentracker"):
            if rounds := found.get((name, mode)):
                row = {key: statistics.median(one[key] for one in rounds) for key in rounds[0]}
                record["results"].append({"load": mode, "tracker": name, **row, "rounds": rounds})
                cells.append([label, name, f"{row['rate']:.0f}", f"{row['p50_us'] / 1000:.2f}", f"{row['p99_us'] / 1000:.2f}",
                              f"{row['cpu_us_each']:.1f}"])
    record["load_average"] = os.getloadavg()[0]
    print(f"{TORRENTS} swarms, {PEERS} peers, numwant 50; median of {asked.rounds} rounds of {asked.seconds} s; "
          f"load average {record['load_average']:.1f}\n\n{table.draw(cells)}\n")
    print("resident memory:", ", ".join(f"{name} {size:.0f} MB" for name, size in record["memory_mb"].items()))
    results.write(asked.json, record)


if __name__ == "__main__":
    sys.exit(command.run(__file__, main))
