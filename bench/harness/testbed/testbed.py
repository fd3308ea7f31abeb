"""What one measurement runs on: hosts with shaped links, servers that have the content, a tracker, a folder for each."""

import contextlib
import os
import pathlib
import socket
import subprocess
import time

from shoal_testing import clients, namespaces
from shoal_testing.clients.place import Choices, Place
from shoal_testing.network import Network
from shoal_testing.tools import program, tool

from .. import guard
from ..command import Failure
from . import probes, slow_time
from .delay_line import DelayLine
from .program import Program, stop_all

SERVE_S = 120  # the programs' seconds within which the tracker must have heard of the origins


class Testbed:
    """Context manager: everything that was started in it is ended, and its network is gone, when it is left."""

    def __init__(self, conditions, strategy, tracker, folder, source):
        self.conditions = conditions
        self.source = pathlib.Path(source)
        self.plans = conditions.plans()
        self.started = []  # servers and tracker, as Programs
        self.folder = pathlib.Path(folder)
        self._tracker_kind = tracker
        self._slow_cpu_start = self.folder / "slow-cpu"
        self.environment = slow_time.environment(conditions.time_scale, self._slow_cpu_start if conditions.slow_cpu else None)
        servers = strategy.servers(conditions)
        tracker_hosts = 1 if strategy.is_swarm else 0
        racks = [plan.rack for plan in self.plans] + [None] * (servers + tracker_hosts)
        self.network = Network(len(racks), prefix=guard.PREFIX, racks=racks, silent=True, mtu=conditions.mtu)
        hosts = self.network.hosts
        count = len(self.plans)
        self.tracker_host = hosts[-1] if tracker_hosts else None
        self._torrent = self.folder / "content.torrent" if tracker_hosts else None
        self.leechers = [self._place("host", host) for host in hosts[:count]]
        self.servers = [self._place("server", host, self.source) for host in hosts[count:count + servers]]

    def _place(self, kind, host, source=None):
        return Place(host, self.folder / f"{kind}-{host.number:04}", self.source.name, self._torrent, source,
                     Choices(shoal_options=tuple(self.conditions.shoal_options)))

    def __enter__(self):
        self._stack = contextlib.ExitStack()
        with contextlib.ExitStack() as building:
            building.enter_context(self.network)
            self._shape()
            if self.conditions.delay:
                building.enter_context(DelayLine(self.network, self.conditions.delay * self.conditions.time_scale))
            self.ports = building.enter_context(contextlib.closing(probes.Ports(self.network)))
            building.callback(self.stop_servers)
            self._stack = building.pop_all()
        return self

    def __exit__(self, *_):
        self._stack.close()

    def _shape(self):
        conditions = self.conditions
        rates = [(place.host, plan.rate) for place, plan in zip(self.leechers, self.plans)]
        rates += [(place.host, conditions.server_rate) for place in self.servers]
        # The tracker's own link is not limited: its few bytes are not what is measured.
        self.network.shape_all([(host, conditions.host_port(rate), conditions.switch_port(rate)) for host, rate in rates])
        if conditions.uplink:
            self.network.shape_uplinks(conditions.switch_port(conditions.uplink))
        self.network.use_congestion_control(conditions.congestion)
        if conditions.min_rto:
            for host in self.network.hosts:
                _delay_retransmissions(host, conditions.min_rto)

    def start_slow_cpu(self) -> None:
        """From now on the programs' threads are slowed, if the conditions ask for that."""
        self._slow_cpu_start.touch()

    def program(self, place, args, barrier=None):
        """A program in that place, in the time of this race."""
        return Program(place.host, args, place.log, place.folder, barrier, {**self.environment, "XDG_CACHE_HOME": str(place.folder / "cache")})

    def start(self, place, args, barrier=None):
        """Starts a server's program, and returns it."""
        self.started.append(self.program(place, args, barrier))
        return self.started[-1]

    def start_tracker(self):
        """The tracker, and the manifest that names it."""
        piece = f"{self.conditions.piece_size >> 10}KiB"
        self._info_hash = clients.make_torrent(self.source, self._torrent, "--announce",
                                               clients.announce_url(self.tracker_host), "--piece-size", piece)
        if self._tracker_kind == "opentracker":
            tracker = clients.opentracker(self._tracker_folder(), self.tracker_host, self._info_hash, env={**os.environ, **self.environment})
            self._stack.callback(tracker.stop)
        else:
            self.start_shoal_tracker()

    def start_shoal_tracker(self, *options):
        folder = self._tracker_folder()
        words = [program("shoal-tracker"), "--listen", f"0.0.0.0:{clients.TRACKER_PORT}", "--db", ":memory:", *options]
        self.started.append(Program(self.tracker_host, words, folder / "log", folder, environment=self.environment))
        self.wait_for_port(self.tracker_host, clients.TRACKER_PORT)

    def _tracker_folder(self):
        (self.folder / "tracker").mkdir()
        return self.folder / "tracker"

    def wait_for_output(self, programs, text):
        """Waits until each program has printed `text`. Fails if one has ended without it."""
        for one in programs:
            self._wait(lambda one=one: text in one.output() or not one.poll(), SERVE_S, f"{one.log} does not have '{text}'")
            if text not in one.output():
                raise Failure(f"{' '.join(one.args)} ended with {one.status}:\n{one.output()[-2000:]}")

    def wait_for_port(self, host, port, timeout=180):
        """Until something accepts connections there. `timeout`: seconds of the programs, as in `wait_for_seeds`."""
        def connects():
            with namespaces.inside(host.namespace), contextlib.suppress(OSError):
                with socket.create_connection((host.address, port), 1):
                    return True
            return False
        self._wait(connects, timeout, f"nothing listens on {host.address}:{port}")

    def wait_for_seeds(self, count, timeout=SERVE_S):
        """Until the tracker knows that many seeds of the content."""
        self._wait(lambda: clients.seeds(self.tracker_host, self._info_hash) >= count, timeout, f"the tracker does not see {count} origins")

    def _wait(self, ready, timeout, problem):
        deadline = time.monotonic() + timeout * self.conditions.time_scale
        while not ready():
            for server in self.started:
                if not server.poll():
                    raise Failure(f"{' '.join(server.args)} ended with {server.status}:\n{server.output()[-2000:]}")
            if time.monotonic() > deadline:
                said = "\n".join(f"{server.args[0]}: {server.output()[-1000:]}" for server in self.started)
                raise Failure(f"{problem} after {timeout} s:\n{said}")
            time.sleep(0.05)

    def stop_servers(self):
        stop_all(self.started)


def _delay_retransmissions(host, seconds):
    """The kernel's timers are not slowed, so on a very slow link TCP and ARP would repeat packets that are only queued."""
    with namespaces.inside(host.namespace):
        subprocess.run([tool("ip"), "route", "change", "10.77.0.0/16", "dev", "eth0", "src", host.address, "rto_min", f"{seconds * 1000:.0f}ms"],
                       check=True)
        timers = pathlib.Path("/proc/sys/net/ipv4/neigh/eth0")
        (timers / "retrans_time_ms").write_text(f"{max(3 * seconds, 1) * 1000:.0f}", encoding="ascii")
        (timers / "base_reachable_time_ms").write_text("3600000", encoding="ascii")


class UnshapedTestbed(Testbed):
    """Hosts whose links are as fast as the machine copies memory."""

    def _shape(self):
        pass
