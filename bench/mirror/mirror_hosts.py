"""The hosts of one case: a server for the tracker and the upstream, and hosts whose daemons mirror it."""

import contextlib
import os
import pathlib
import tempfile
from collections.abc import Iterator
from typing import Any

from harness import guard
from harness.testbed.conditions import Conditions
from shoal_testing import namespaces
from shoal_testing.hub import Hub
from shoal_testing.network import Host, Network
from shoal_testing.processes import Background, run, wait_until
from shoal_testing.programs import Daemon, Tracker
from shoal_testing.tools import program, tool

MIRROR = "127.0.0.1:9180"


class Site:
    def __init__(self, stack: contextlib.ExitStack, parent: pathlib.Path, hosts: int) -> None:
        self.stack = stack
        self.folder = pathlib.Path(stack.enter_context(tempfile.TemporaryDirectory(dir=parent)))
        self.network = stack.enter_context(Network(hosts + 1, prefix=guard.PREFIX))
        self.server: Host = self.network.hosts[0]
        self.hosts: list[Host] = self.network.hosts[1:]
        self.variables: dict[str, str] = {}  # of its programs

    def keep_files_in_memory(self) -> None:
        """Real hosts do not wait for each other's flushes to one disk."""
        run(["mount", "-t", "tmpfs", "hosts", self.folder], check=True)
        self.stack.callback(run, ["umount", "--lazy", self.folder], check=True)

    def limit_links(self, rate: int, server_rate: int) -> None:
        """In bits a second."""
        links = Conditions()
        rates = [(self.server, server_rate), *((host, rate) for host in self.hosts)]
        self.network.use_congestion_control(links.congestion)
        self.network.shape_all([(host, links.host_port(bits), links.switch_port(bits)) for host, bits in rates])

    def start_mirrors(self, upstream: str, *options: str) -> list[Background]:
        """Starts a closed fleet in which the upstream has the name `up`, and returns its daemons."""
        run([program("shoal"), "init", "--tracker", f"http://{self.server.address}:6969/announce", "-o", self.folder / "fleet"], self.server, check=True)
        self.stack.enter_context(Tracker(**self._options(self.server, "shoal-tracker")))
        daemons: list[Background] = [
            self.stack.enter_context(Daemon(f"state{host.number}", None, "--mirror-upstream", upstream if upstream.startswith("s3:") else f"up={upstream}", *options,
                                            wait=False, **self._options(host, "shoal")))
            for host in self.hosts]
        for daemon in daemons:
            daemon.wait_for("mirror port")
        return daemons

    def start_hub(self, file: pathlib.Path) -> Hub:
        """Serves the file as model.bin of org/model."""
        with namespaces.inside(self.server.namespace):
            hub = Hub((self.server.address, 8000))
        self.stack.callback(hub.close)
        hub.commit("org/model", {"model.bin": file})
        return hub

    def start_nginx(self, host: Host) -> None:
        """Serves the site's directory on the host's loopback."""
        paths = "".join(f"{kind}_temp_path nginx; " for kind in ("client_body", "proxy", "fastcgi", "uwsgi", "scgi"))
        (self.folder / "nginx.conf").write_text("daemon off; master_process off; pid nginx.pid; error_log stderr; events {} "
                                                f"http {{ access_log off; sendfile on; {paths} server {{ listen 127.0.0.1:80; root .; }} }}")
        self.stack.enter_context(Background([tool("nginx"), "-p", self.folder, "-c", "nginx.conf"], **self._options(host, "nginx")))
        wait_until((self.folder / "nginx.pid").exists, "nginx listens")

    def _options(self, host: Host, name: str) -> dict[str, Any]:
        inherited = {variable: os.environ[variable] for variable in ("PATH", "OPENSSL_CONF") if variable in os.environ}
        environment: dict[str, object] = {**inherited, **self.variables, "HOME": self.folder, "SHOAL_FLEET": self.folder / "fleet" / "fleet.toml"}
        return {"log": self.folder / f"{name}{host.number}.log", "host": host, "cwd": self.folder, "env": environment}


@contextlib.contextmanager
def new_site(parent: pathlib.Path, hosts: int) -> Iterator[Site]:
    with contextlib.ExitStack() as stack:
        yield Site(stack, parent, hosts)
