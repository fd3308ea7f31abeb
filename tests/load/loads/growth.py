"""What a process holds over time and how soon it answers, and whether that grows without end."""

import os
import statistics
import threading
import time

from harness import machine

# What may come on top from the warm-up to the end, beside a tenth of what there was: allocators keep some, tables grow by doubling.
ROOM = {"memory": 16 << 20, "descriptors": 32, "threads": 8}
WARM_UP = 0.4  # of a run
SHORTEST = 60  # seconds of a run, for a word about growth

# How many times the first p99 the last one may be, and what may come on top. Generous: other work on the machine alone can double it, and
# an answer of a millisecond is many times as late where the program waits once for a processor.
SLOWER, SLOWER_ROOM_MS = 3, 50


def look(pid):
    status = machine.memory(pid)
    return {"memory": status["VmRSS"], "descriptors": len(os.listdir(f"/proc/{pid}/fd")), "threads": len(os.listdir(f"/proc/{pid}/task"))}


def first_and_last(series):
    """Its first and its last third after the warm-up."""
    after = series[int(len(series) * WARM_UP):]
    part = max(1, len(after) // 3)
    return after[:part], after[-part:]


def ends(looks):
    """What it held early after the warm-up, and at last: medians, so that one look does not decide."""
    return tuple({name: int(statistics.median(one[name] for one in some)) for name in ROOM} for some in first_and_last(looks))


def growing(first, last):
    """The names of what grows."""
    return [name for name, room in ROOM.items() if last[name] > 1.1 * first[name] + room]


def verdict(seconds, first, last, p99_ms):
    """The names of what grows in a run, `latency` among them; `p99_ms` is the first and the last. A short run, as in a test, has none."""
    if seconds < SHORTEST:
        return []
    early, late = p99_ms
    return growing(first, last) + (["latency"] if late > SLOWER * early + SLOWER_ROOM_MS else [])


def show(name, value):
    return f"{value / (1 << 20):.1f} MiB" if name == "memory" else str(value)


class Watch:
    """Looks at a process about 200 times in `seconds`, from its entry to its exit."""

    def __init__(self, pid, seconds):
        self.looks = [look(pid)]
        self._pid = pid
        self._pause = max(0.1, seconds / 200)
        self._over = threading.Event()
        self._thread = threading.Thread(target=self._run)

    def __enter__(self):
        self._thread.start()
        return self

    def __exit__(self, *_):
        self._over.set()
        self._thread.join()

    def _run(self):
        due = time.monotonic()
        while not self._over.wait(max(0, due - time.monotonic())):
            due += self._pause
            try:
                self.looks.append(look(self._pid))
            except (OSError, KeyError):  # it has ended; whoever asks it will say so
                return
