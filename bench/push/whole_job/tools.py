"""The commands that are compared. Each copies a directory from the control host into DISK on all others."""

import functools
import pathlib
import shlex
from typing import Any

from shoal_testing.slurm import Slurm
from shoal_testing.sshd import BIN, DISK, Cluster
from shoal_testing.tools import tool

from .cases import Case
from .channel import publish_command

PROGRAMS = {"push": "ssh", "no_sync": "ssh", "publish": "ssh", "chain": "socat", "rsync": "parallel-rsync", "rsync_fsync": "parallel-rsync",
            "sbcast": "sbcast", "udpcast": "udp-sender", "uftp": "uftp"}


class Tools:
    def __init__(self, cluster: Cluster, case: Case, push_options: list[str]) -> None:
        self._cluster = cluster
        self._case = case
        self._push_options = push_options + ["--install"] * case.install
        self._names = [host.name for host in cluster.hosts]

    def push(self, source: pathlib.Path) -> list[Any]:
        return [f"{BIN}/shoal", "push", source, "--to", DISK, "--hosts", ",".join(self._names), "--json", *self._push_options]

    def no_sync(self, source: pathlib.Path) -> list[Any]:
        return [*self.push(source), "--no-sync"]

    def publish(self, source: pathlib.Path) -> list[Any]:
        return publish_command(source)

    def rsync(self, source: pathlib.Path) -> list[Any]:
        return [tool("parallel-rsync"), "--host", " ".join(self._names), "--par", 64, "--timeout", 0, "--archive", source, f"{DISK}/"]

    def rsync_fsync(self, source: pathlib.Path) -> list[Any]:
        program, *words = self.rsync(source)
        return [program, "--extra-arg=--fsync", *words]

    def chain(self, source: pathlib.Path) -> list[Any]:
        """tar, passed from host to host by tee. It verifies nothing, and one failed host stops all later ones."""
        socat = "socat -u -b 262144"
        lines, send = [], ""
        for name in reversed(self._names):
            stages = [f"{socat} TCP-LISTEN:7000,reuseaddr -", *[f"tee >({send})"] * bool(send), f"tar -b 512 -xBC {DISK}"]
            lines.append(shlex.join(["ssh", "-n", name, shlex.join(["bash", "-c", " | ".join(stages)])]) + " &")
            send = f"{socat} - TCP:{name}:7000,retry=6000,interval=0.01"
        pack = shlex.join(["tar", "-b", "512", "-cC", str(source.parent), source.name])
        return [tool("bash"), "-c", "\n".join([*lines, f"{pack} | {send}", "wait"])]

    def udpcast(self, source: pathlib.Path) -> list[Any]:
        """tar, sent once by multicast. It verifies nothing."""
        self._cluster.network.flood()
        options = "--interface eth0 --nokbd --mcast-rdv-address 239.0.0.1 --ttl 1"
        receive = f"udp-receiver {options} | tar -b 512 -xBC {DISK}"
        pack = shlex.join(["tar", "-b", "512", "-cC", str(source.parent), source.name])
        lines = [shlex.join(["ssh", "-n", name, receive]) + " &" for name in self._names]
        return [tool("bash"), "-ec", "\n".join([*lines, f"{pack} | udp-sender {options} --min-receivers {len(self._names)}", "wait"])]

    def uftp(self, source: pathlib.Path) -> list[Any]:
        """Multicast with uftp's congestion control, because its default is a fixed 1 Mbit/s. Each receiver ends with the sender."""
        self._cluster.network.flood()
        receive = f"uftpd -d -I eth0 -D {DISK} -x 1 & read -r line; kill $!"
        lines = ["exec {input}> >(" + shlex.join(["ssh", name, receive]) + ")" for name in self._names]
        send = ["uftp", "-I", "eth0", "-x", "1", "-C", "tfmcc", "-H", ",".join(self._names), str(source)]
        return [tool("bash"), "-c", "\n".join([*lines, shlex.join(send)])]

    def sbcast(self, source: pathlib.Path) -> list[Any]:
        """It copies one file at a time and creates no directories. The time for those and for the allocation is not counted."""
        slurm, job = self._slurm_job
        lines = []
        for file in source.glob("*/*"):
            path = file.relative_to(source.parent)
            for host in self._cluster.hosts:
                (host.disk / path.parent).mkdir(parents=True, exist_ok=True)
            lines.append(shlex.join(["sbcast", "--force", f"--jobid={job}", f"--timeout={self._case.time_limit:.0f}", str(file), f"{DISK}/{path}"]))
        return [tool("env"), f"SLURM_CONF={slurm.environment['SLURM_CONF']}", tool("bash"), "-ec", "\n".join(lines)]

    @functools.cached_property
    def _slurm_job(self) -> tuple[Slurm, str]:
        slurm = Slurm(self._cluster)
        return slurm, slurm.allocate()
