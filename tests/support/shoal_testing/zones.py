"""A cluster whose hosts are in several zones, and the routes whose traffic between them is counted."""

import contextlib
import filecmp
import time

from . import clients
from .processes import wait_until
from .routes import TIMEOUT, GetByTracker, Mirror, Push
from .sshd import DISK, Cluster
from .tools import program, tool


class Zones(Cluster):
    """`sizes` has the number of receivers in each zone. The origin is one more host of the first zone, and the server is outside all of them.
    Each zone has a subnet, whose uplink is the router's card in it. Rates are in bits a second."""

    def __init__(self, folder, sizes, rate=None, uplink=None, **options):
        self._numbers = [0, *(number for number, size in enumerate(sizes) for _ in range(size)), len(sizes)]
        self._rate, self._uplink = rate, uplink
        super().__init__(folder, len(self._numbers) - 1, layout=self._layout, **options)
        self.uplinks = self.network.routers[0].cards[:len(sizes)]

    def zone_of(self, host):
        return self._numbers[host.link.number]

    def members(self, zone):
        """Without the origin."""
        return [host for host in self.hosts if self.zone_of(host) == zone]

    @contextlib.contextmanager
    def counting(self, size):
        """Yields a list that afterwards has the copies of `size` bytes that entered each zone, with all headers and messages."""
        entered, before = [], self.network.traffic()
        yield entered
        after = self.network.traffic()
        entered.extend((after[card].sent - before[card].sent) / size for card in self.uplinks)

    def _layout(self, network):
        router, outside = network.add_router(), self._numbers[-1]
        for zone in range(outside + 1):
            router.add_card(f"zone{zone}", f"10.1.{zone}.1/24", rate=self._uplink if zone < outside else None)
        for host, zone in zip(network.hosts, self._numbers):
            host.add_card(f"zone{zone}", f"10.1.{zone}.{host.number + 2}/24", rate=self._rate if zone < outside else None)
            host.setup.append(f"route add default via 10.1.{zone}.1")


def require_copies(route, copies):
    for copy in copies:
        assert copy.exists() and filecmp.cmp(route.source, copy, shallow=False), f"{copy} is missing or differs{route.logs()}"


class GetInPieces(GetByTracker):
    """Delivers when the receivers have the file, although they may go on serving it."""

    pieces = 128
    pause = 0.0  # seconds between the starts of two receivers

    def start(self):
        self.start_tracker()
        self.info_hash = clients.make_torrent(self.source, self.manifest, "--announce", self.announce_url, "--piece-size", self.size // self.pieces)
        self.start_seed()

    def add_seeds(self, hosts):
        for host in hosts:
            self.receivers.remove(host)
            self.shoal(host, "seed", self.manifest, self.source, *self.options(host)).wait_for("listening on", TIMEOUT)
        wait_until(lambda: clients.seeds(self.server, self.info_hash) > len(hosts), "the tracker knows the seeds", TIMEOUT)

    def start_gets(self):
        gets = {}
        for host in self.receivers:
            gets[host] = self.get(host)
            time.sleep(self.pause)
        return gets

    def await_copies(self, hosts):
        copies = [self.directory(host) / self.source.name for host in hosts]
        wait_until(lambda: all(copy.exists() for copy in copies), "the hosts have the file", TIMEOUT)
        return copies

    def deliver(self):
        self.start_gets()
        return self.await_copies(self.receivers)


class PushWithHostFile(Push):
    """`zone_name` returns the second column of a host."""

    def __init__(self, cluster, size, zone_name=lambda host: "", **options):
        super().__init__(cluster, size, **options)
        self.host_file = self.folder / "hosts"
        self.host_file.write_text("".join(f"{host.name} zone={zone_name(host)}\n" for host in self.receivers))

    def deliver(self):
        self.push = self.spawn(self.origin, program("shoal"), "push", self.source, "--to", f"{DISK}/{self.folder.name}",
                               "--hosts", f"@{self.host_file}", *self.options(self.origin))
        self.finish(self.push)
        return [host.disk / self.folder.name / self.source.name for host in self.receivers]


class ColdMirror(Mirror):
    """No host has the content. Each pulls its layers three at a time, as containerd does."""

    layers = 1
    pause = 0.0

    def offer(self):
        content, step = self.source.read_bytes(), self.size // self.layers
        self._names = [f"layer{number:03}" for number in range(self.layers)]
        self.upstream.commit("org/image", {name: content[number * step:][:step] for number, name in enumerate(self._names)})

    def deliver(self):
        pulls = []
        for host in self.receivers:
            urls = [f"http://127.0.0.1:9180/hub/org/image/resolve/main/{name}" for name in self._names]
            pulls.append(self.spawn(host, tool("curl"), "-fsSL", "--parallel", "--parallel-immediate", "--parallel-max", 3,
                                    "--output-dir", self.directory(host), "--remote-name-all", *urls))
            time.sleep(self.pause)
        self.finish(*pulls)
        copies = [self.directory(host) / self.source.name for host in self.receivers]
        for copy in copies:
            copy.write_bytes(b"".join((copy.parent / name).read_bytes() for name in self._names))
        return copies
