#!/usr/bin/env -S python3 -B
"""A program under load for minutes: what does it hold at first and at last, and how soon does it answer?

tracker    shoal-tracker with 100,000 peers that come and go, and 500 slow or silent connections
channels   shoal-tracker with 1,000 hosts that follow 50 channels each
assign     shoal-tracker with 1,000 hosts and 200 channels, one of which is assigned to all hosts and withdrawn again
torrents   a daemon with 2,000 torrents, of which another daemon has 200 in its download queue at any time
clients    one origin, and 200 `shoal get` side by side that come and go
turnover   a daemon to which torrents come and go without a pause. A day's worth is 17,280 adds and as many removes: one of each
           every 5 s for 24 hours. The result says how many days' worth were done; give it more minutes where that is less than one

Ends with 1 where memory, descriptors, threads or latency grow from the middle of the run to its end, or where anything fails. "first" is the
median of the first looks after the warm-up, which is 40 % of a run. Latency grows where the last p99 is more than 3 times the first one and
50 ms on top. A run of less than a minute is over before anything has warmed up: it judges none of them, and only shows that all of this works."""

import pathlib
import statistics
import sys
import time

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "bench"))

from harness import command, options, results, table, units  # noqa: E402
from loads import LOADS, growth  # noqa: E402
from shoal_testing.processes import PATIENCE  # noqa: E402


def percentile(times, share):
    return sorted(times)[min(len(times) - 1, int(len(times) * share))]


def measure(kind, size, seconds, folder, **settings):
    with kind(folder, size, **settings) as load, growth.Watch(load.pid, seconds) as watch:
        end = time.monotonic() + seconds
        times = []
        while time.monotonic() < end or not times:  # a busy machine may be late with the first one
            times += load.requests()
            if time.monotonic() > end + PATIENCE:
                raise command.Failure(f"nothing was answered in {seconds + PATIENCE:.0f} s")
            command.say(f"{max(0, end - time.monotonic()):.0f} s left, {len(times):,} requests")
            time.sleep(load.PAUSE)
        command.say(None)
        done = load.done
    first, last = growth.ends(watch.looks)
    p99_ms = [1000 * percentile(some, 0.99) for some in growth.first_and_last(times)]
    return {"size": size, "seconds": seconds, "done": done, "started": watch.looks[0], "first": first, "last": last,
            "requests": len(times), "p50_ms": 1000 * statistics.median(times), "p99_ms": 1000 * percentile(times, 0.99),
            "p99_ms_first_and_last": p99_ms, "grows": growth.verdict(seconds, first, last, p99_ms), "looks": watch.looks}


def main(arguments):
    parser = options.parser(__file__, __doc__, dir=True)
    parser.add_argument("load", choices=list(LOADS))
    parser.add_argument("--minutes", type=float, default=10, help="(%(default)s)")
    parser.add_argument("--size", type=options.checked(options.whole), help="peers, torrents or clients, unless as many as above")
    parser.add_argument("--content", type=options.checked(units.size), metavar="SIZE", help="of each download of the load 'clients' (8MiB)")
    asked = options.parse(parser, arguments)
    if asked.content and asked.load != "clients":
        parser.error("--content applies only to the load 'clients'")
    kind = LOADS[asked.load]
    record = {**results.begin(), "load": asked.load}
    with options.folder(asked) as folder:
        record |= measure(kind, asked.size or kind.SIZE, 60 * asked.minutes, folder, **({"content": asked.content} if asked.content else {}))
    print(f"{asked.load}: {record['size']:,} {kind.UNIT}, {asked.minutes:g} minutes, {record['done']}\n")
    print(table.draw([["", "started", "first", "last"],
                      *([name, *(growth.show(name, record[when][name]) for when in ("started", "first", "last"))] for name in growth.ROOM),
                      ["p99", "", *(f"{ms:.1f} ms" for ms in record["p99_ms_first_and_last"])]]))
    print(f"\n{record['requests']:,} requests, p50 {record['p50_ms']:.1f} ms, p99 {record['p99_ms']:.1f} ms")
    results.write(asked.json, record)
    if record["grows"]:
        raise command.Failure(f"grows without end: {', '.join(record['grows'])}")


if __name__ == "__main__":
    sys.exit(command.run(__file__, main))
