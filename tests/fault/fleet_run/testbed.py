"""The machines of one run and their network: the hosts, the operator's origin, a CI runner, the tracker and an outsider."""

import contextlib
import itertools
import os
import pathlib
import shutil

from shoal_testing import namespaces
from shoal_testing.hub import Hub
from shoal_testing.processes import run
from shoal_testing.s3 import ObjectStore
from shoal_testing.service_sandbox import DYNAMIC_USER
from shoal_testing.sshd import Cluster
from shoal_testing.tools import program

from . import checker, content
from .disk import write_durably
from .machine import HOOK, SOURCES, Machine, TrackerMachine
from .script import skip_unless

BUILD = pathlib.Path(__file__).resolve().parents[3] / "build/release/bin"


class Testbed(contextlib.ExitStack):
    def __init__(self, configuration, folder, logs):
        super().__init__()
        self.configuration, self.folder, self._logs = configuration, folder, logs
        self.programs, self.operator = folder / "bin", folder / "etc/operator"
        self.token_file = self.operator / "admin.token"
        self.fleet_file = "none" if configuration.security == "open" else folder / "fleet.toml"
        self._names = ["origin", *configuration.host_names, "runner", "outsider", "tracker"]
        self._log_numbers = itertools.count(1)
        self.recent_sources = {}  # the machine and the directory of each content that was used since the fleet last settled

    def start(self):
        self._copy_programs()
        cluster = self.enter_context(Cluster(self.folder, len(self._names) - 1, layout=self._layout))
        self.network = cluster.network
        self.machines = {name: (TrackerMachine if name == "tracker" else Machine)(self, name, host)
                         for name, host in zip(self._names, [cluster.control, *cluster.hosts])}
        self.origin, *self._all_hosts, self.runner, self.outsider, self.tracker = self.machines.values()
        self.hosts = self._all_hosts[:self.configuration.hosts]  # those that belong to the fleet now
        self.runner.fleet_file = self.outsider.fleet_file = "none"
        self.announce_url = f"http://{self.tracker.host.address}:6969/announce"
        with namespaces.inside(self.tracker.host.namespace):
            self.hub = self.enter_context(contextlib.closing(Hub((self.tracker.host.address, 0))))
            self.store = self.enter_context(contextlib.closing(ObjectStore(at=(self.tracker.host.address, 0))))
        self.store.public.add("bucket")  # a signature would depend on the hosts' clocks
        self._create_fleet_file()
        for machine in (self.tracker, self.origin, self.runner):
            machine.add_disk(2 << 30)
        self.small = self.hosts[len(self.hosts) - self.configuration.small_disks:]
        self.with_seed_limit = self.hosts[:self.configuration.seed_limits]
        for machine in self.hosts:
            machine.add_disk(self.configuration.disk_size // (2 if machine in self.small else 1))
        self.tracker.start_server()
        with_daemon = [self.origin, *self.hosts, *([self.runner] if self.configuration.runner_daemon else [])]
        for machine in with_daemon:
            machine.start_server(wait=False)
        for machine in with_daemon:
            machine.server.wait_until_ready()

    def _copy_programs(self):
        """The daemons' user may be unable to reach the build. The programs of a release come without the tests' libraries."""
        self.folder.chmod(0o755)
        self.programs.mkdir()
        for name in ("shoal", "shoal-tracker", "torrentgen"):
            shutil.copy(program(name), self.programs)
        for name in ("libcrash_point.so", "libshifted_clock.so"):
            shutil.copy(program(name, None if pathlib.Path(os.environ["SHOAL_BIN"], name).exists() else BUILD), self.programs)
        (self.programs / "hook").write_text(HOOK)
        (self.programs / "hook").chmod(0o755)

    def _create_fleet_file(self):
        """An open fleet uses only the keys and the token."""
        tls = [] if self.configuration.security == "tls" else ["--no-tls"]
        run([program("shoal"), "init", "--tracker", self.announce_url, "-o", self.operator.parent, *tls], check=True)
        copy = shutil.copy(self.operator.parent / "fleet.toml", self.folder)
        os.chown(copy, 0, DYNAMIC_USER)
        os.chmod(copy, 0o640)

    def _layout(self, network):
        zones, rate = self.configuration.zones, self.configuration.mbit * 1_000_000
        router = network.add_router()
        for zone in range(zones):
            router.add_card(f"zone{zone}", f"10.1.{zone}.1/24")
        for name, host in zip(self._names, network.hosts):
            zone = host.number % zones if name.startswith("node") else 0
            two_cards = self.configuration.cards == 2 and name != "tracker"
            host.add_card(f"zone{zone}", f"10.1.{zone}.{host.number + 10}/24", rate=rate, speed=1000 if two_cards else None)
            host.setup.append(f"route add default via 10.1.{zone}.1")
            if two_cards:
                host.add_card("data", f"10.99.0.{host.number + 10}/24", rate=2 * rate, speed=10_000)

    def new_log(self, name):
        return self._logs / f"{next(self._log_numbers):03}-{name}.log"

    def named(self, names):
        """The machines of a list with commas, without hosts that have left or are yet to be added."""
        machines = [self.machines[name] for name in names.split(",")]
        present = [machine for machine in machines if machine in self.hosts or machine not in self._all_hosts]
        skip_unless(present)
        return present

    def responding(self, name):
        (machine,) = self.named(name)
        skip_unless(machine.responds)
        return machine

    def files(self, name):
        return content.files_of(name, self.configuration)

    def source(self, machine, name, directory_name="model"):
        """Returns the directory of that content on the machine, and creates it at its first use."""
        directory = f"{SOURCES}/{name}/{directory_name}"
        if not machine.path(directory).exists():
            for file, data in self.files(name).items():
                write_durably(machine.path(directory) / file, data)
        self.recent_sources[name] = machine, directory
        return directory

    def check_sources(self):
        while self.recent_sources:
            name, (machine, directory) = self.recent_sources.popitem()
            wrong = checker.difference(machine.path(directory), self.files(name))
            checker.require(not wrong, checker.NO_LOSS, f"in the source {machine.name}:{directory}, {wrong}")
