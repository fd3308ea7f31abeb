"""One race: all hosts released together, watched until the last one is complete, verified, and summed up."""

import contextlib
import pathlib
import shutil
import signal
import time

from harness import machine, units
from harness.strategies.sent import SentStrategy
from harness.testbed import probes
from harness.testbed.piece_map import PieceMap, holes, same_bytes
from harness.testbed.program import Barrier, cores_kept_awake, stop_all
from harness.testbed.slow_time import Stopwatch
from harness.testbed.testbed import Testbed
from harness.testbed.warm_memory import WarmMemory

from . import row

# How often completion is looked for, a host, in real seconds: at most 2 % of a core. Only curl's times depend on it; the kernel
# writes down the others' when it happens.
_LOOK_S, _LEAST_LOOK_S = 0.0005, 0.03
# A race is given up after so many times what arithmetic says it takes, and so many real seconds more.
_MAX_LIMIT_FACTOR, _LIMIT_S = 6, 120


def default_limit(conditions, strategy):
    """In the programs' time, as --limit."""
    last = max([churn.last for churn in (*conditions.join, *conditions.kill)], default=0)
    return _LIMIT_S / conditions.time_scale + last + _MAX_LIMIT_FACTOR * strategy.formula(conditions)


class Race:
    """`keep`: a folder for the logs, or None. `say` is called with a line of progress now and then. All
    times that it works with and sums up are the programs'."""

    def __init__(self, conditions, strategy, tracker, folder, source, limit=None, keep=None, say=lambda line: None):
        self._conditions = conditions
        self._strategy = strategy
        self._tracker = tracker
        self._folder = pathlib.Path(folder)
        self._source = source
        self._limit = limit or default_limit(conditions, strategy)
        self._keep = pathlib.Path(keep) if keep else None
        self._say = say
        self._programs = {}     # host number -> Program
        self._completed = {}    # host number -> time of the day
        self._early = []
        self._dead = set()
        self._exec_times = {}
        self._sender = None     # the origin's command, for a SentStrategy

    def run(self):
        self._folder.mkdir(parents=True)
        if self._keep:
            self._keep.mkdir(parents=True, exist_ok=True)
        with contextlib.ExitStack() as stack:
            self._testbed = stack.enter_context(Testbed(self._conditions, self._strategy, self._tracker, self._folder,
                                                      self._source))
            stack.callback(lambda: stop_all(self._programs.values()))
            if self._keep:
                stack.callback(self._keep_logs)
            self._strategy.serve(self._testbed)
            # In a fleet they have machines of their own. Here each would get a thousandth of a full one.
            for server in self._testbed.started:
                server.favour()
            self._memory = None
            if self._conditions.is_large:
                self._memory = stack.enter_context(contextlib.closing(WarmMemory(self._conditions.size * self._conditions.hosts)))
            with cores_kept_awake(self._folder) if self._conditions.slow_cpu else contextlib.nullcontext([]) as self._idle_pids:
                self._run_off()
                figures = self._sum_up()
            # With slowed threads an orderly end would take as long as a short race.
            patience = 0.5 if self._conditions.slow_cpu else 10
            stop_all(self._programs.values(), patience)
            stop_all(self._testbed.started, patience)
            figures["wrong"] = self._verify()
        shutil.rmtree(self._folder)
        return figures

    # ---- the run

    def _run_off(self):
        testbed = self._testbed
        self._maps = {plan.number: PieceMap(testbed.leechers[plan.number].target, self._conditions.size,
                                            self._conditions.piece_size) for plan in testbed.plans}
        self._joins = sorted((plan for plan in testbed.plans if plan.starts > 0), key=lambda plan: plan.starts)
        self._deaths = sorted((plan for plan in testbed.plans if plan.dies is not None), key=lambda plan: plan.dies)
        barrier = Barrier()
        try:
            waiting = self._line_up(barrier)
            barrier.wait_ready(waiting)
            self._prepare_measuring()
            testbed.start_slow_cpu()
            self._stopwatch = Stopwatch(self._conditions.time_scale)
            barrier.release(waiting)
            self._watch()
            self._exec_times = barrier.stamps()
        finally:
            barrier.close()

    def _line_up(self, barrier):
        """Starts the programs with which the race begins, and returns how many of them wait at the barrier."""
        testbed = self._testbed
        first = [plan for plan in testbed.plans if plan.starts == 0]
        is_sent = isinstance(self._strategy, SentStrategy)
        for plan in first:
            self._start(plan, None if is_sent else barrier)
        if not is_sent:
            return len(first)
        self._sender = testbed.start(testbed.servers[0], self._strategy.prepare(testbed, list(self._programs.values())), barrier)
        self._sender.favour()
        return 1

    def _start(self, plan, barrier=None):
        place = self._testbed.leechers[plan.number]
        self._programs[plan.number] = self._testbed.program(place, self._strategy.leech(self._testbed, place, plan), barrier)

    def _prepare_measuring(self):
        self._usage_before = probes.usage_by_host(self._testbed.network)
        self._threads = {"leechers": machine.ThreadTimes(program.pid for program in self._programs.values()),
                         "servers": machine.ThreadTimes(program.pid for program in self._servers())}
        self._drops_before = probes.dropped_by_cores()
        self._ports_before = self._testbed.ports.read()
        self._bench_cpu_before = time.process_time()
        self._processors = machine.Processors(self._idle_pids)
        self._all_processors = machine.Processors(self._idle_pids)
        self._busy = []
        # In real time: looking costs the machine the same, however slow the programs' time.
        self._period = max(1.0, self._conditions.hosts / 100) / self._conditions.time_scale
        self._last_look = 0.0
        self._one_copy = None           # (seconds, copies that the servers had sent)
        self._servers_left_at = None

    def _watch(self):
        testbed = self._testbed
        waited_for = {plan.number for plan in testbed.plans if plan.dies is None}
        while True:
            now = self._elapsed()
            while self._joins and self._joins[0].starts <= now:
                self._start(self._joins.pop(0))
            while self._deaths and self._deaths[0].dies <= now:
                self._kill(self._deaths.pop(0))
            if self._memory:
                self._memory.free_up_to(self._received(testbed.ports.read()))
            sender_failed = self._sender_failed()
            running = self._note_completions()
            open_ones = waited_for - self._completed.keys()
            if not open_ones or now > self._limit or sender_failed:
                break
            if not self._joins and not open_ones & running:
                break  # those that are not complete have ended: they will not be
            if now - self._last_look >= self._period:
                self._look(now)
            time.sleep(max(_LEAST_LOOK_S, _LOOK_S * len(testbed.plans)))
        self._look(self._elapsed())

    def _sender_failed(self):
        return self._sender is not None and not self._sender.poll() and self._sender.status != 0

    def _elapsed(self):
        return self._stopwatch.elapsed()

    def _kill(self, plan):
        """As when the power goes: no packet leaves the host any more, not even the one that says goodbye."""
        self._testbed.network.unplug(self._testbed.leechers[plan.number].host)
        self._programs[plan.number].signal(signal.SIGKILL)
        self._dead.add(plan.number)

    def _note_completions(self):
        """The hosts whose program runs."""
        running = set()
        for plan in self._testbed.plans:
            number = plan.number
            program = self._programs.get(number)
            if program is None or number in self._dead:
                continue
            if program.poll():
                running.add(number)
            if number not in self._completed:
                place = self._testbed.leechers[number]
                at = self._strategy.done_at(place, program, plan)
                if at is not None:
                    self._completed[number] = at
                    content = self._strategy.content(place)
                    if not content.exists() or holes(content, self._conditions.size):
                        self._early.append(number)
        return running

    def _look(self, now):
        """Once a period: ports, processors, pieces."""
        if (now - self._last_look) * self._conditions.time_scale < 0.05:
            return
        self._last_look = now
        ports = self._testbed.ports.read()
        busy, _ = self._processors.busy()
        self._busy.append((now, busy))
        if self._conditions.is_large:  # too costly for the hundreds of hosts of other runs
            for threads in self._threads.values():
                threads.sample()
        copies = self._copies_sent(ports)
        if self._strategy.is_swarm and self._one_copy is None:
            self._look_at_pieces()
        leaves = self._conditions.origin_leaves
        if leaves is not None and self._servers_left_at is None and self._strategy.is_swarm:
            if self._one_copy is not None if leaves == 0 else copies >= leaves:
                self._servers_left_at = now
                for server in self._servers():
                    server.signal(signal.SIGTERM)
        self._say(f"{self._strategy.name}: {units.show_seconds(now)}, {len(self._completed)} of {len(self._testbed.plans)} "
                  f"complete, servers sent {copies:.2f} copies, machine {busy:.0%} busy")

    def _look_at_pieces(self):
        """Looking at a thousand hosts takes a while: what was sent is read after it, so it is never too little."""
        union = 0
        for number, pieces in self._maps.items():
            have = pieces.look() if number in self._programs else 0
            if number in self._completed:
                have = pieces.all
            if number not in self._dead:
                union |= have
        if union == next(iter(self._maps.values())).all and self._one_copy is None:
            self._one_copy = (self._elapsed(), self._copies_sent(self._testbed.ports.read()))

    def _servers(self):
        numbers = {place.host.number for place in self._testbed.servers}
        return [program for program in self._testbed.started if program.host.number in numbers]

    def _received(self, ports: dict) -> int:
        return sum(ports[plan.number][1] - self._ports_before[plan.number][1] for plan in self._testbed.plans)

    def _copies_sent(self, ports):
        return sum(ports[place.host.number][0] - self._ports_before[place.host.number][0]
                   for place in self._testbed.servers) / self._conditions.size

    # ---- the account

    def _sum_up(self):
        testbed = self._testbed
        conditions = self._conditions
        busy, machine_cpu = self._all_processors.busy()
        bench_cpu = time.process_time() - self._bench_cpu_before
        ports = testbed.ports.read()
        usage = probes.usage_by_host(testbed.network)
        seconds = {number: self._stopwatch.at(time_of_day) for number, time_of_day in self._completed.items()}
        figures = {"strategy": self._strategy.name, "time_scale": conditions.time_scale,
                   **row.completion_figures(conditions, testbed.plans, seconds),
                   "formula_s": self._strategy.formula(conditions)}
        delivered = self._received(ports)
        gigabytes = max(len(seconds) * conditions.size, 1) / 1e9
        leecher_cpu = self._cpu(usage, [place.host.number for place in testbed.leechers], self._programs.values())
        server_cpu = self._cpu(usage, [place.host.number for place in testbed.servers], self._servers())
        others = {host.number for host in testbed.network.hosts[len(testbed.leechers) + len(testbed.servers):]}
        tracker_cpu = self._cpu(usage, others, [])
        memory = [usage[place.host.number] for place in testbed.leechers if place.host.number in usage]
        execs = [self._stopwatch.at(time_of_day) for time_of_day in self._exec_times.values()]
        figures.update({
            "claimed_early": self._early,
            "start_skew_s": max(execs) - min(execs) if execs else None,
            "last_start_s": max(execs) if execs else None,
            "servers_sent_copies": self._copies_sent(ports),
            "one_copy_at_s": self._one_copy[0] if self._one_copy else None,
            "servers_sent_until_one_copy": self._one_copy[1] if self._one_copy else None,
            "servers_left_at_s": self._servers_left_at,
            "received_per_copy": delivered / max(len(seconds) * conditions.size, 1),
            "cpu_s": {"leechers": leecher_cpu, "servers": server_cpu, "tracker": tracker_cpu, "machine": machine_cpu,
                      "bench": bench_cpu},
            "cpu_s_per_gb": (leecher_cpu + server_cpu + tracker_cpu) / gigabytes if seconds else None,
            "machine_cpu_s_per_gb": machine_cpu / gigabytes if seconds else None,
            "threads": {"leechers": self._thread_costs("leechers", len(testbed.leechers)),
                        "servers": self._thread_costs("servers", len(testbed.servers))},
            "memory_peak_bytes": row.median([one["peak_bytes"] for one in memory]),
            "memory_pss_bytes": row.median([one["pss_bytes"] for one in memory]),
            "busy_mean": busy, "busy_peak": max((share for _, share in self._busy), default=busy),
            "bound_by_machine": busy > machine.BUSY,
            "dropped_by_cores": probes.dropped_by_cores() - self._drops_before,
            "clock_step_s": self._stopwatch.clock_step(),
            "busy_s": [[round(at, 3), round(share, 3)] for at, share in self._busy],
            "failures": self._failures(),
        })
        return figures

    def _cpu(self, usage, numbers, programs):
        """Since the start: of what runs in these hosts, and of the programs that ended since."""
        running = sum(usage[number]["cpu_s"] - self._usage_before.get(number, {"cpu_s": 0})["cpu_s"]
                      for number in numbers if number in usage)
        return running + sum(program.cpu_s for program in programs if program.status is not None)

    def _thread_costs(self, role: str, hosts: int) -> dict:
        """Processor seconds per GB of the file: of the busiest thread on any of these hosts, and of the mean host by thread name."""
        threads, gigabytes = self._threads[role], self._conditions.size / 1e9
        threads.sample()
        name, seconds = threads.busiest()
        return {"busiest": name, "busiest_s_per_gb": seconds / gigabytes,
                "s_per_gb": {name: seconds / gigabytes / hosts for name, seconds in sorted(threads.by_name().items())}}

    def _failures(self):
        """What those said last that were left behind: the first three of them."""
        said = []
        if self._sender_failed():
            said.append(f"the origin ended with {self._sender.status}: {self._sender.output()[-600:].strip()}")
        for number, program in sorted(self._programs.items()):
            if number not in self._completed and number not in self._dead and len(said) < 3:
                state = "still ran" if program.status is None else f"ended with {program.status}"
                said.append(f"host {number} {state}: {program.output()[-300:].strip()}")
        return said

    def _verify(self):
        """The hosts whose content, said to be complete, is not the source's, byte for byte."""
        copies = {number: self._strategy.content(self._testbed.leechers[number]) for number in sorted(self._completed)}
        return [number for number, copy in copies.items() if not copy.exists() or not same_bytes(copy, self._source)]

    def _keep_logs(self):
        for place in (*self._testbed.leechers, *self._testbed.servers):
            if place.log.exists():
                shutil.copyfile(place.log, self._keep / f"{place.folder.name}.log")
        tracker = self._folder / "tracker" / "log"
        if tracker.exists():
            shutil.copyfile(tracker, self._keep / "tracker.log")
