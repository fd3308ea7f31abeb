#!/usr/bin/env -S python3 -B
"""What idle torrents cost a daemon: private memory, time to add them and to come back after a restart, processor time.

Each torrent is complete when it is added: one file, the content there already, one tracker (a shoal-tracker on loopback). Each count is a
run on fresh folders: start, add, wait until all are checked and seeding, let the announces end, look at the memory; stop, start again and
look again. qBittorrent, which checks one torrent after another, is told not to. Memory is what is anonymous in /proc/PID/smaps_rollup:
page cache and the program's own pages on disk count for nobody. A manifest holds 20 bytes a piece.

A daemon that was started announces its torrents for a while. Processor time is that of --watch seconds, after --rest seconds. Announces
come in waves, up to 36 minutes apart: a shorter watch sees a wave or none. After that shoal is asked for a list of all
torrents, and of the recently active ones."""

import contextlib
import pathlib
import statistics
import sys
import time

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1]))

from harness import command, machine, options, results, table  # noqa: E402
from shoal_testing.clients import local_tracker  # noqa: E402
from shoal_testing.clients.daemons import DAEMONS  # noqa: E402
from shoal_testing.content import torrents_of_holes  # noqa: E402

_PATIENCE_S = 600


def memory(pid):
    sizes = machine.memory(pid, "smaps_rollup")
    return {"anonymous": sizes["Anonymous"], "pss": sizes["Pss"], "private": sizes["Private_Clean"] + sizes["Private_Dirty"]}


def settle(daemon):
    """Once the memory has stopped changing by more than 1 % within a second; at most half a minute."""
    before = memory(daemon.pid)
    for _ in range(30):
        time.sleep(1)
        now = memory(daemon.pid)
        if abs(now["anonymous"] - before["anonymous"]) * 100 < before["anonymous"]:
            return now
        before = now
    return now


def idle_cpu(pid, seconds):
    """Processor time that doing nothing takes, in percent of a core."""
    before = machine.processor_seconds(pid)
    time.sleep(seconds)
    return round(100 * (machine.processor_seconds(pid) - before) / seconds, 2)


def list_ms(daemon, which):
    """For `torrent-get` with three fields: the median of five."""
    times = []
    for _ in range(5):
        begin = time.monotonic()
        daemon.call("torrent-get", {**which, "fields": ["status", "leftUntilDone", "errorString"]})
        times.append(time.monotonic() - begin)
    return round(1000 * statistics.median(times), 1)


def measure(client, count, asked):
    with options.folder(asked) as folder, contextlib.ExitStack() as stack:
        tracker, announce = local_tracker(folder)
        stack.enter_context(tracker)
        downloads, torrents = torrents_of_holes(folder, count, asked.pieces, announce)
        with client(folder, downloads) as daemon:
            begin = time.monotonic()
            daemon.add(torrents)
            daemon.wait_until_seeding(count, _PATIENCE_S)
            added = time.monotonic() - begin
            time.sleep(asked.settle if count > 0 else 0)
            result = {"client": client.name, "torrents": count, "add_seconds": round(added, 2), "memory": settle(daemon)}
            begin = time.monotonic()
            daemon.stop()
            result["stop_seconds"] = round(time.monotonic() - begin, 2)
            begin = time.monotonic()
            daemon.start()
            daemon.wait_until_seeding(count, _PATIENCE_S)
            result["restart_seconds"] = round(time.monotonic() - begin, 2)
            result["memory_after_restart"] = settle(daemon)
            time.sleep(asked.rest)
            result["idle_cpu_percent"] = idle_cpu(daemon.pid, asked.watch)
            if client.name == "shoal":
                result["list_ms"], result["recent_ms"] = list_ms(daemon, {}), list_ms(daemon, {"ids": "recently-active"})
            return result


def per_torrent(row, rows, when):
    """KB a torrent more than the same client has with the fewest."""
    base = min((other for other in rows if other["client"] == row["client"]), key=lambda other: other["torrents"])
    more = row["torrents"] - base["torrents"]
    return (row[when]["anonymous"] - base[when]["anonymous"]) / more / 1000 if more > 0 else None


def cells(row, rows):
    yield from (row["client"], row["torrents"])
    for when, key in (("memory", "kb_a_torrent"), ("memory_after_restart", "kb_a_torrent_after_restart")):
        each = row[key] = per_torrent(row, rows, when)
        yield from (f"{row[when]['anonymous'] / 1e6:.1f}", "-" if each is None else f"{each:.1f}")
    yield from (f"{row[name]:.1f}" for name in ("add_seconds", "stop_seconds", "restart_seconds"))
    yield f"{row['idle_cpu_percent']:.2f}"
    yield from (row.get(name, "-") for name in ("list_ms", "recent_ms"))


def main(arguments):
    parser = options.parser(__file__, __doc__, dir=True)
    parser.add_argument("--torrents", type=options.counts("torrents", least=0), default="0,1000,3000", help="how many, one run each (%(default)s)")
    parser.add_argument("--pieces", type=options.checked(options.whole), default=64, help="of each torrent, 16 KiB each (%(default)s)")
    parser.add_argument("--settle", type=options.checked(options.whole), default=0, metavar="S",
                        help="seconds from adding until memory is looked at; shoal's torrents are dormant after 120 (at once)")
    parser.add_argument("--rest", type=options.checked(options.whole), default=0, metavar="S",
                        help="seconds until processor time is looked at (at once)")
    parser.add_argument("--watch", type=options.checked(options.whole), default=2, metavar="S", help="and for how long (%(default)s)")
    parser.add_argument("--client", action="append", choices=list(DAEMONS), help="only this one, again for another one")
    asked = options.parse(parser, arguments)
    record = {**results.begin(), "pieces": asked.pieces, "rows": []}
    print(f"idle complete torrents of {asked.pieces} pieces; MB and KB of private memory (1,000s), seconds\n")
    shown = table.Growing("client      ", "torrents", "MB    ", "KB each", "restarted", "KB each", "add   ", "stop  ", "restart", "% CPU",
                          "list, ms", "recent, ms")
    for name in asked.client or DAEMONS:
        for count in sorted(asked.torrents):
            record["rows"].append(measure(DAEMONS[name], count, asked))
            shown.add(*cells(record["rows"][-1], record["rows"]))
    results.write(asked.json, record)


if __name__ == "__main__":
    sys.exit(command.run(__file__, main))
