"""What the tests of closed fleets share: hosts in network namespaces."""

import json
import os
import pathlib
import shutil
import tomllib

from shoal_testing.case import ProgramTest
from shoal_testing.fleet_keys import derived
from shoal_testing.network import Network
from shoal_testing.processes import Background, run, wait_until
from shoal_testing.programs import Daemon, Tracker
from shoal_testing.tools import program, tool
from shoal_testing.web import WebClient

REFUSED_PEER = "refused a peer that is not a member"


def with_etc(etc):
    """The prefix of a command that sees the directory `etc` as /etc."""
    if not etc.exists():
        (etc / "shoal").mkdir(parents=True)
        shutil.copy("/etc/ld.so.cache", etc)  # GCC 16's libstdc++ may be outside the default directories.
    return [tool("unshare"), "--mount", "sh", "-c", 'mount --bind "$0" /etc && exec "$@"', etc]


class FleetCase(ProgramTest):
    """Three hosts and a fleet whose tracker is to run on `origin`. A program is in the fleet only if it gets `fleet=FILE`."""

    def setUp(self):
        super().setUp()
        self.origin, self.member, self.outsider = self.enterContext(Network(3)).hosts
        self.tracker_url = f"http://{self.origin.address}:6969/announce"
        self.programs = []
        self.outputs = []
        self.fleet = self.new_fleet("fleet")
        self.operator = self.fleet.parent / "operator"

    def new_fleet(self, name):
        self.shoal(self.origin, "init", "--tracker", self.tracker_url, "-o", name)
        return self.folder / name / "fleet.toml"

    def token(self, name):
        return (self.operator / f"{name}.token").read_text().strip()

    def distribute(self, host_name):
        """Copies the fleet file, without the operator's files."""
        (self.folder / host_name).mkdir(exist_ok=True)
        return pathlib.Path(shutil.copy(self.fleet, self.folder / host_name))

    def options(self, fleet):
        return {"cwd": self.folder, "env": {**os.environ, "SHOAL_FLEET": str(fleet)}}

    def shoal(self, host, *words, fleet="none", code=0):
        done = run([program("shoal"), *words], host, **self.options(fleet))
        self.outputs.append(done.stdout + done.stderr)
        self.assertEqual(done.returncode, code, f"{words}: {done.stdout}{done.stderr}")
        return done.stderr if code else done.stdout

    def start(self, host, *words, fleet="none"):
        return self.keep(Background([program("shoal"), *words], host=host, **self.next_options(fleet)))

    def next_options(self, fleet):
        return {"log": self.folder / f"{len(self.programs)}.log", **self.options(fleet)}

    def keep(self, started):
        self.programs.append(started)
        return self.enterContext(started)

    def start_tracker(self, fleet, *options):
        # Clients announce at most every 5 s, so a shorter interval would lose them between their announces.
        return self.keep(Tracker("--interval", "5s", "--threads", "1", *options, host=self.origin, **self.next_options(fleet)))

    def start_daemon(self, host, fleet, *options):
        return self.keep(Daemon(f"state{host.number}", None, *options, host=host, **self.next_options(fleet)))

    def wait_for_release(self, host, number):
        def healthy():
            view = json.loads(self.shoal(host, "follow", "--json"))[0]
            return (view["state"], view["current"]) == ("healthy", number)
        wait_until(healthy, f"release {number} on host {host.number}")

    def request(self, host, path, server=None, **more):
        """(status, body) from the tracker, or from the (address, port) of `server`."""
        address, port = server or (self.origin.address, 6969)
        response = WebClient(port, address, host).request(path, **more)
        return response.status, response.body

    def announce(self, host, info_hash, key=""):
        """The body of the answer."""
        escaped = "".join(f"%{byte:02x}" for byte in bytes.fromhex(info_hash))
        query = f"info_hash={escaped}&peer_id=-XX0000-000000000000&port=1&uploaded=0&downloaded=0&left=1&compact=1"
        return self.request(host, f"/announce{'/' + key if key else ''}?{query}")[1]

    def assert_no_secret_leaked(self, *fleet_files):
        """In any output or log so far, or in a manifest, a channel file or a daemon's state."""
        secrets = [self.token("admin"), self.token("read")]
        for file in fleet_files:
            secrets += [*tomllib.loads(file.read_text())["secrets"], derived(file, "announce")[:32], derived(file, "api")[:32]]
        places = {f"output {number}": text.encode() for number, text in enumerate(self.outputs)}
        for pattern in ("*.log", "**/*.torrent", "**/*.channel*", "state*/**/*"):
            places |= {str(path): path.read_bytes() for path in self.folder.glob(pattern) if path.is_file()}
        self.assertEqual([name for name, content in places.items() if any(secret.encode() in content for secret in secrets)], [])
