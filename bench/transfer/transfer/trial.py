"""One transfer: a seed that is ready, leechers released together, watched until the last one is complete."""

import contextlib
import dataclasses
import itertools
import shutil
import time

from harness import machine
from harness.command import Failure
from harness.testbed.conditions import Conditions
from harness.testbed.piece_map import same_bytes
from harness.testbed.program import Barrier, Program, stop_all
from harness.testbed.testbed import UnshapedTestbed
from harness.testbed.warm_memory import WarmMemory

_LOOK_S = 0.02
_LOOKS_PER_SAMPLE = 3
# Received by the leechers: from here on the transfer runs, and what a program needs to start is over.
_FIRST_BYTES = 256 << 10


class Usage:
    """What some programs use from now on: processor time, also by thread, and the peak of the largest one's private memory."""

    def __init__(self, programs: list[Program]) -> None:
        self._programs = programs
        self._before = self._total()
        self.threads = machine.ThreadTimes(program.pid for program in programs)
        self.peak_bytes = 0

    def sample(self) -> None:
        self.threads.sample()
        for program in self._programs:
            with contextlib.suppress(OSError):  # it ended
                self.peak_bytes = max(self.peak_bytes, machine.memory(program.pid).get("RssAnon", 0))

    def seconds(self) -> float:
        return self._total() - self._before

    def _total(self) -> float:
        # A program that ends after the poll stays readable until the next one.
        return sum(machine.processor_seconds(program.pid, children=True) if program.poll() else program.cpu_s for program in self._programs)


@dataclasses.dataclass
class Trial:
    name: str
    strategy: object
    conditions: Conditions
    folder: object
    source: object
    limit: float

    def run(self):
        """The figures of the transfer; Failure where it fails."""
        self.folder.mkdir(parents=True)
        programs = []
        try:
            with contextlib.ExitStack() as stack:
                testbed = stack.enter_context(UnshapedTestbed(self.conditions, self.strategy, "shoal", self.folder, self.source))
                stack.callback(lambda: stop_all(programs))
                self.strategy.serve(testbed)
                figures = self._run_off(testbed, programs)
                stop_all(programs)
                testbed.stop_servers()
                wrong = [place.host.number for place in testbed.leechers if not same_bytes(place.content, self.source)]
                if wrong:
                    raise Failure(f"{self.name}: {len(wrong)} of {len(programs)} have wrong content")
                return figures
        finally:
            shutil.rmtree(self.folder, ignore_errors=True)

    def _run_off(self, testbed, programs):
        server = next(program for program in testbed.started if program.host is testbed.servers[0].host)
        delivered = self.conditions.size * self.conditions.hosts
        with contextlib.closing(Barrier()) as barrier, contextlib.closing(WarmMemory(delivered)) as memory:
            for place, plan in zip(testbed.leechers, testbed.plans):
                programs.append(testbed.program(place, self.strategy.leech(testbed, place, plan), barrier))
            barrier.wait_ready(len(programs))
            seed, leechers, processors = Usage([server]), Usage(programs), machine.Processors()
            start = time.time()
            barrier.release(len(programs))
            first, end = self._watch(testbed, programs, memory, [seed, leechers], start)
            seed_s, leecher_s, (_, machine_s) = seed.seconds(), leechers.seconds(), processors.busy()
        gigabytes = delivered / 1e9
        return {"client": self.name, "leechers": len(programs), "seconds": end - start, "first_byte_s": first - start,
                "megabytes_per_s": gigabytes * 1e3 / (end - first), "cpu_s_per_gb": (seed_s + leecher_s) / gigabytes,
                "seed_cpu_s_per_gb": seed_s / gigabytes, "leecher_cpu_s_per_gb": leecher_s / gigabytes,
                "seed_busiest_s_per_gb": seed.threads.busiest()[1] / gigabytes,
                "leecher_busiest_s_per_gb": leechers.threads.busiest()[1] * len(programs) / gigabytes,
                "machine_cpu_s_per_gb": machine_s / gigabytes, "leecher_private_mb": leechers.peak_bytes / 1e6,
                "seed_private_mb": seed.peak_bytes / 1e6,
                "threads_cpu_s_per_gb": {name: used / gigabytes for name, used in leechers.threads.by_name().items()}}

    def _watch(self, testbed, programs, memory, usages, start):
        """When the first bytes had moved, and when the last leecher was complete; times of the day."""
        done = {}
        first = None
        for look in itertools.count():
            if look % _LOOKS_PER_SAMPLE == 0 or len(done) == len(programs):
                for usage in usages:
                    usage.sample()
            if len(done) == len(programs):
                break
            time.sleep(_LOOK_S)
            ports = testbed.ports.read()
            received = sum(ports[plan.number][1] for plan in testbed.plans)
            memory.free_up_to(received)
            if first is None and received >= _FIRST_BYTES:
                first = time.time()
            for place, plan, program in zip(testbed.leechers, testbed.plans, programs):
                running = program.poll()
                if plan.number in done:
                    continue
                at = self.strategy.done_at(place, program, plan)
                if at is not None:
                    done[plan.number] = at
                elif not running:
                    raise Failure(f"{self.name} ended with {program.status}:\n{program.output()[-2000:]}")
            if time.time() - start > self.limit:
                raise Failure(f"{self.name}: {len(done)} of {len(programs)} complete after {self.limit:.0f} s")
        end = max(done.values())
        # A small file can arrive between two looks.
        return first if first is not None and first < end else start, end
