"""Deliveries to a fleet in which some hosts only half work. A delivery is over when the healthy hosts have the content."""

import contextlib
import mmap
import os
import signal
import time

from . import namespaces
from .bad_cable import bad_cable
from .network import host_qdisc, switch_qdisc
from .processes import wait_until
from .routes import TIMEOUT, Channel, Route
from .sshd import DISK
from .tools import tool
from .zones import ColdMirror, GetInPieces, require_copies

MEMORY_DISK = "/dev/shm"  # change_bit() needs tmpfs


def change_bit(path, place=0.5):
    """Changes neither size nor times: tmpfs does not notice a write to a mapped page that has been read."""
    before = path.stat().st_ctime_ns
    with open(path, "r+b") as file, mmap.mmap(file.fileno(), 0) as data:
        data[int(place * len(data))] ^= 1
    assert path.stat().st_ctime_ns == before, f"{path} is not on tmpfs"


class Delivery(Route):
    """`begin` starts the download on some hosts. All faults end with the `with` block."""

    def __init__(self, cluster, size, **options):
        super().__init__(cluster, size, **options)
        self.network = cluster.network

    def begin(self, hosts):
        raise NotImplementedError

    def copy(self, host):
        """Where the host's user reads the content."""
        return self.directory(host) / self.source.name

    def served_file(self, host):
        return self.copy(host)

    def await_hosts(self, hosts, timeout=TIMEOUT):
        """Returns the monotonic time at which the last one was complete."""
        copies = [self.copy(host) for host in hosts]

        def missing():
            return [host.name for host, copy in zip(hosts, copies) if not copy.exists() or copy.stat().st_size < self.size]

        try:
            wait_until(lambda: not missing(), "the hosts have the content", timeout)
        except AssertionError:
            raise AssertionError(f"{', '.join(missing())} did not get the content{self.logs()}") from None
        end = time.monotonic()
        require_copies(self, copies)
        return end

    def warm(self, *hosts):
        self.begin(hosts)
        self.await_hosts(hosts)

    def slow_upload(self, host, divisor=10):
        card = host.link.cards[0]
        self.network.shape(card, host_qdisc(card.rate // divisor), switch_qdisc(card.rate))
        self.callback(self.network.shape, card, host_qdisc(card.rate), switch_qdisc(card.rate))

    def freeze(self, host):
        self._signal(host.processes(), signal.SIGSTOP)
        self.callback(self.thaw, host)

    def thaw(self, host):
        self._signal(namespaces.processes([host.namespace])[host.namespace], signal.SIGCONT)  # nsenter stops with its child

    @staticmethod
    def _signal(pids, number):
        for pid in pids:
            with contextlib.suppress(ProcessLookupError):
                os.kill(pid, number)

    def unplug(self, host):
        self.network.unplug(host.link)
        self.callback(self.network.plug, host.link)

    def use_cable(self, host, kind):
        """See bad_cable."""
        self.enter_context(bad_cable(self.network, host.link.cards[0], self.folder / f"{host.name}-cable.log", kind))


class ByPush(Delivery):
    def begin(self, hosts):
        self.push = self.shoal(self.origin, "push", self.source, "--to", f"{DISK}/{self.folder.name}",
                               "--hosts", ",".join(host.name for host in hosts), *self.options(self.origin))

    def copy(self, host):
        return host.disk / self.folder.name / self.source.name


class ByGet(Delivery, GetInPieces):
    pieces = 256

    def begin(self, hosts):
        for host in hosts:
            self.shoal(host, "get", self.manifest, "-o", self.directory(host), "--seed-for", "1h", *self.options(host))


class ByChannel(Delivery, Channel):
    def begin(self, hosts):
        for host in hosts:
            self.shoal(host, "follow", "models", "--to", self.directory(host) / "models")

    def copy(self, host):
        return self.directory(host) / "models" / "current" / self.source.name


class ByMirror(Delivery, ColdMirror):
    """The first host gets the lease."""

    def begin(self, hosts):
        for host in hosts:
            self.spawn(host, tool("curl"), "-fsSL", "-o", self.copy(host), "http://127.0.0.1:9180/hub/org/image/resolve/main/layer000")
            wait_until(lambda: self.upstream.body_bytes > 0, "a host downloads from the upstream", TIMEOUT)

    def served_file(self, host):
        return next(self.directory(host).glob("state/mirror/shoal-blob-*/sha256-*"))
