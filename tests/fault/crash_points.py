"""Kills a program at one change of the disk after the other (see crash_point.cpp), starts it again, and looks whether all that it
promises still holds. `python3 crash_points.py [SCENARIO...]` tries every moment and prints a table."""

import argparse
import concurrent.futures
import contextlib
import functools
import queue
import signal
import sys
import tempfile

from crash.commands import JOBS, Command
from crash.daemons import DaemonAdd, DaemonChoose, DaemonMove, DaemonMoveAcross, DaemonOver, DaemonRemove, DaemonRepair, DaemonWatch
from crash.followers import DaemonExchange, DaemonFollow
from crash.gets import Create, GetMore, GetNew, GetOver
from crash.power_loss import LOSSES
from crash.publishers import Publish
from crash.resumes import PushInterrupted, ShareSlowly
from crash.scenario import require, shared
from crash.trackers import TrackerChannels, TrackerDatabase

SCENARIOS = {"get_new": GetNew, "get_over": GetOver, "get_more": GetMore, "create": Create, "daemon_add": DaemonAdd,
             "daemon_over": DaemonOver, "daemon_choose": DaemonChoose, "daemon_move": DaemonMove, "daemon_move_across": DaemonMoveAcross,
             "daemon_remove": DaemonRemove, "daemon_follow": DaemonFollow, "daemon_exchange": DaemonExchange, "publish": Publish, "tracker": TrackerDatabase,
             "tracker_channels": TrackerChannels, "daemon_watch": DaemonWatch, "daemon_repair": DaemonRepair,
             "share_slowly": ShareSlowly, "push_interrupted": PushInterrupted,
             **{name: functools.partial(Command, job) for name, job in JOBS.items()}}


def changes_of(scenario):
    """The changes of a run that is not disturbed, in words."""
    with tempfile.NamedTemporaryFile(mode="r", prefix="shoal-changes-") as log:
        require(not scenario.attempt(0, log=log.name), "killed without a reason")
        changes = log.read().splitlines()
    return changes + [f"{len(changes) + 1} end"] if scenario.CUT_AFTER_END else changes


def distinct(changes):
    """The moments that can differ: a transaction of SQLite's is nothing until the last of its writes."""
    def is_write(change):
        return change.split()[1] == "pwrite" and change.endswith("state.db-wal")
    return [at for at, change in enumerate(changes, 1) if not (is_write(change) and at < len(changes) and is_write(changes[at]))]


def sample(count, most):
    """`most` of the moments 1 to count, spread over all of them; all where there are no more."""
    return sorted({1 + i * (count - 1) // max(1, most - 1) for i in range(most)}) if count > most else list(range(1, count + 1))


def ways_to_crash(change, power_loss):
    if power_loss:
        return [{"loss": loss} for loss in LOSSES]
    writes = change.split()[1].startswith(("write", "pwrite"))
    return [{}, {"tear": True}] if writes else [{}]


def attempt(free, name, changes, point):
    """One crash with seeds and trackers that nobody else uses meanwhile: "killed", "broken", or "ended" before its moment came."""
    at, how = point
    both = free.get()
    try:
        return "killed" if SCENARIOS[name](both).attempt(at, **how) else "ended"
    except Exception as failure:  # told, and the others are tried
        print(f"{name} at {at} {how}, {changes[at - 1]}: {failure}", *getattr(failure, "__notes__", []), sep="\n", file=sys.stderr, flush=True)
        return "broken"
    finally:
        free.put(both)


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("scenarios", nargs="*", metavar="SCENARIO")
    parser.add_argument("--list", action="store_true", help="name the scenarios")
    parser.add_argument("--power-loss", action="store_true", help="the power goes: what was not synced is lost too")
    parser.add_argument("--from", dest="first", type=int, default=1, metavar="N", help="begin at this moment")
    parser.add_argument("--most", type=int, default=100_000, metavar="N", help="try at most so many moments of each")
    parser.add_argument("--jobs", type=int, default=4, metavar="N", help="crashes side by side (%(default)s)")
    parser.add_argument("--network-threads", type=int, default=1, metavar="N", help="of the seed, get and the daemon (%(default)s)")
    args = parser.parse_args()
    if args.power_loss and args.network_threads > 1:
        parser.error("--power-loss needs one network thread: it cannot record what several write through a mapping")
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))  # so that its programs and folders are removed
    if args.list:
        print("\n".join(SCENARIOS))
        return 0
    unknown = [name for name in args.scenarios if name not in SCENARIOS]
    if unknown:
        parser.error(f"no scenario {unknown[0]}: there are {', '.join(SCENARIOS)}")
    broken = 0
    print(f"{'scenario':<18}{'moments':>9}{'tried':>7}{'killed':>8}{'broken':>8}")
    with contextlib.ExitStack() as stack:
        places = [stack.enter_context(shared(args.network_threads)) for _ in range(args.jobs)]
        free = queue.SimpleQueue()
        for both in places:
            free.put(both)
        pool = concurrent.futures.ThreadPoolExecutor(args.jobs)
        stack.callback(pool.shutdown, cancel_futures=True)
        for name in args.scenarios or SCENARIOS:
            changes = changes_of(SCENARIOS[name](places[0]))
            points = [(at, how) for at in sample(len(changes), args.most) if at >= args.first
                      for how in ways_to_crash(changes[at - 1], args.power_loss)]
            ends = list(pool.map(functools.partial(attempt, free, name, changes), points))
            print(f"{name:<18}{len(changes):>9}{len(ends):>7}{ends.count('killed'):>8}{ends.count('broken'):>8}", flush=True)
            broken += ends.count("broken")
    return 1 if broken else 0


if __name__ == "__main__":
    sys.exit(main())
