"""The routes by which content gets from the origin to the receivers, each with the default options of its programs."""

import contextlib
import itertools
import json
import os
import pathlib
import random
import tempfile

from shoal_testing import clients, namespaces
from shoal_testing.content import digest
from shoal_testing.hub import Hub
from shoal_testing.processes import PATIENCE, Background, wait_until
from shoal_testing.programs import Daemon, Tracker
from shoal_testing.sshd import DISK, PATH
from shoal_testing.tools import program, tool

# A test has six routes, and must be able to report the failure of each before ctest ends it.
TIMEOUT = PATIENCE // 2


class Route(contextlib.ExitStack):
    """The steps are `start`, `offer` and `deliver`. Leaving the `with` block stops every program.

    The cluster's control host is the origin. Its last host runs the tracker, the DHT node and the mirror's upstream, and the others receive.
    `options` returns additional options for a host's program."""

    closed = False  # whether the hosts have a fleet file
    tracker_options = ()

    def __init__(self, cluster, size, options=lambda host: ()):
        super().__init__()
        self.origin, (*self.receivers, self.server) = cluster.control, cluster.hosts
        self.size, self.options = size, options
        self.folder = pathlib.Path(tempfile.mkdtemp(dir=cluster.folder))
        self.source, self.manifest = self.folder / "model.bin", self.folder / "model.torrent"
        self.announce_url = clients.announce_url(self.server)
        self.environment = {name: value for name, value in os.environ.items() if name.endswith("SAN_OPTIONS")}
        self.environment |= {"PATH": PATH, "SHOAL_FLEET": "none"}
        self._serial = itertools.count()
        self.write_source()

    def start(self):
        """Starts the services. The links of the origin and the receivers may be down."""

    def offer(self):
        """Returns when the origin has the content and can be found."""

    def deliver(self):
        """Returns the path of each receiver's copy, once all are complete."""
        raise NotImplementedError

    def needs_another_attempt(self):
        """Whether the content rightly came from elsewhere than the origin."""
        return False

    def write_source(self):
        self.source.write_bytes(random.randbytes(self.size))

    def directory(self, host):
        return self.folder / host.name

    def logs(self):
        return "".join(f"\n--- {log.name}\n{log.read_text(errors='replace')[-2000:]}" for log in sorted(self.folder.glob("*.log")))

    def spawn(self, host, *words):
        return self.enter_context(Background(words, **self._process_options(host, os.path.basename(words[0]))))

    def shoal(self, host, *words):
        return self.spawn(host, program("shoal"), *words)

    def finish(self, *processes):
        for process in processes:
            assert process.wait(TIMEOUT) == 0, f"{' '.join(process.args)} failed"

    def start_tracker(self):
        if self.closed:
            self.finish(self.shoal(self.server, "init", "--tracker", self.announce_url, "-o", self.folder / "fleet"))
            self.environment["SHOAL_FLEET"] = str(self.folder / "fleet" / "fleet.toml")
        self.enter_context(Tracker("--interval", "5s", *self.tracker_options, **self._process_options(self.server, "tracker")))

    def start_daemons(self, *options):
        return {host: self.enter_context(Daemon(self.directory(host) / "state", self.directory(host), *options, *self.options(host),
                                                **self._process_options(host, "daemon"))) for host in (self.origin, *self.receivers)}

    def _process_options(self, host, name):
        return {"host": host, "log": self.folder / f"{next(self._serial):02}-{host.name}-{name}.log", "env": self.environment}


class Push(Route):
    def deliver(self):
        push = self.shoal(self.origin, "push", self.source, "--to", f"{DISK}/{self.folder.name}", "--json",
                          "--hosts", ",".join(host.name for host in self.receivers), *self.options(self.origin))
        self.finish(push)
        # A tunnel uses the card of the ssh connection, and so would hide that the peers cannot connect.
        events = [json.loads(line) for line in push.output().splitlines() if line.startswith("{")]
        assert not any(event.get("tunnelled") for event in events), "the content went through ssh"
        return [host.disk / self.folder.name / self.source.name for host in self.receivers]


class GetByTracker(Route):
    def start(self):
        self.start_tracker()
        self.info_hash = clients.make_torrent(self.source, self.manifest, "--announce", self.announce_url)
        self.start_seed()

    def start_seed(self):
        self.seed = self.shoal(self.origin, "seed", self.manifest, self.source, *self.options(self.origin))
        self.seed.wait_for("listening on", TIMEOUT)

    def offer(self):
        if not self.closed:  # a closed tracker answers no scrape without a key
            wait_until(lambda: clients.seeds(self.server, self.info_hash), "the tracker knows the seed", TIMEOUT)

    def get(self, host):
        return self.shoal(host, "get", self.manifest, "-o", self.directory(host), *self.options(host))

    def deliver(self):
        self.finish(*[self.get(host) for host in self.receivers])
        return [self.directory(host) / self.source.name for host in self.receivers]


class GetInClosedFleet(GetByTracker):
    closed = True


class GetByDht(GetByTracker):
    def start(self):
        self.shoal(self.server, "dht-node").wait_for("listening on", TIMEOUT)
        clients.make_torrent(self.source, self.manifest, "--dht-node", f"{self.server.address}:6881")
        self.start_seed()

    def offer(self):
        pass


class Aria2(GetByTracker):
    """The oracle. It binds no socket to an address or a card, so the kernel chooses all routes."""

    def aria2(self, host, *options):
        return self.spawn(host, tool("aria2c"), "--no-conf", "--enable-dht=false", "--bt-tracker-interval=1", "--bt-tracker-connect-timeout=2",
                          "--show-console-readout=false", *options, self.manifest)

    def start_seed(self):
        self.aria2(self.origin, "--dir", self.folder, "--check-integrity", "--seed-ratio=0.0").wait_for("listening on", TIMEOUT)

    def get(self, host):
        return self.aria2(host, "--dir", self.directory(host), "--seed-time=0")


class Channel(Route):
    closed = True

    def start(self):
        self.start_tracker()
        self.daemons = self.start_daemons()

    def offer(self):
        self.finish(self.shoal(self.origin, "publish", "models", self.source))

    def deliver(self):
        self.finish(*[self.shoal(host, "follow", "models", "--to", self.directory(host) / "models") for host in self.receivers])
        copies = [self.directory(host) / "models" / "current" for host in self.receivers]
        wait_until(lambda: all(copy.exists() for copy in copies), "the followers have the release", TIMEOUT)
        return [copy / self.source.name if copy.is_dir() else copy for copy in copies]


class Mirror(Route):
    """The origin pulls from the upstream, and the receivers pull afterwards."""

    closed = True

    def start(self):
        self.start_tracker()
        with namespaces.inside(self.server.namespace):
            self.upstream = self.enter_context(contextlib.closing(Hub((self.server.address, 0))))
        self.daemons = self.start_daemons(f"--mirror-upstream=hub={self.upstream.endpoint}")
        for daemon in self.daemons.values():
            daemon.wait_for("mirror port", TIMEOUT)

    def offer(self):
        self.write_source()
        self.repository = f"org/{digest(self.source)[:8]}"
        self.upstream.commit(self.repository, {self.source.name: self.source.read_bytes()})
        self._pull([self.origin])
        self._fetched = self.upstream.body_bytes

    def deliver(self):
        return self._pull(self.receivers)

    def needs_another_attempt(self):
        """A mirror goes upstream when its peers stall for seconds, as they do behind a flapping link and may on a busy machine."""
        return self.upstream.body_bytes - self._fetched > self.size // 20

    def _pull(self, hosts):
        url = f"http://127.0.0.1:9180/hub/{self.repository}/resolve/main/{self.source.name}"
        copies = [self.directory(host) / self.source.name for host in hosts]
        self.finish(*[self.spawn(host, tool("curl"), "-fsSL", "-o", copy, url) for host, copy in zip(hosts, copies)])
        return copies
