"""A push to hosts that run the real sshd."""

import os
import pathlib

from shoal_testing import sshd
from shoal_testing.clients.place import Place, changed_at
from shoal_testing.tools import program, tool

from ..testbed.conditions import HostPlan
from ..testbed.program import Program
from ..testbed.testbed import Testbed
from .sent import SentStrategy

# Every mount namespace copies the mounts of all network namespaces, so all hosts share this one for their accounts and keys.
_HOLD_MOUNTS = """
mount -n --bind run /run
for file in etc/*; do mount -n --bind "$file" "/$file"; done
echo mounted
exec sleep infinity
"""


class Push(SentStrategy):
    """The ssh clients use the tracker's unlimited link, because their traffic does not shrink with the content."""

    name = "push"

    def serve(self, testbed: Testbed) -> None:
        folder = _ssh_folder(testbed)
        for path in (sshd.HOME, "/run/sshd"):
            pathlib.Path(f"{folder}{path}").mkdir(0o755, parents=True)
        sshd.write_accounts(folder / "etc", {})
        sshd.write_ssh_files(pathlib.Path(f"{folder}{sshd.HOME}/.ssh"))
        holder = Program(testbed.tracker_host, [tool("unshare"), "--mount", tool("sh"), "-ec", _HOLD_MOUNTS], folder / "log", folder)
        testbed.started.append(holder)
        testbed.wait_for_output([holder], "mounted")
        self._in_mounts = [tool("nsenter"), f"--target={holder.pid}", "--mount"]
        (folder / "ssh").write_text(f'#!/bin/sh\nexec {" ".join(self._in_mounts)} --net {tool("ssh")} "$@"\n', encoding="utf-8")
        (folder / "ssh").chmod(0o755)

    def leech(self, testbed: Testbed, place: Place, plan: HostPlan) -> list[object]:
        """The clock of sshd itself is not slowed, so a login gets unlimited time."""
        sanitizers = {name: os.environ[name] for name in ("ASAN_OPTIONS", "UBSAN_OPTIONS") if name in os.environ}
        variables = {**testbed.environment, **sanitizers, "HOME": place.target, "XDG_CACHE_HOME": place.folder / "cache"}
        return [tool("env"), "--unset=LD_PRELOAD", *self._in_mounts, tool("sshd"), "-D", "-e", "-f", f"{sshd.HOME}/.ssh/sshd_config",
                "-o", "LoginGraceTime 0", "-o", "SetEnv " + " ".join(f'"{name}={value}"' for name, value in variables.items())]

    def prepare(self, testbed: Testbed, hosts: list[Program]) -> list[object]:
        testbed.wait_for_output(hosts, "Server listening")
        folder = _ssh_folder(testbed)
        (folder / "hosts").write_text("".join(f"{place.host.address}\n" for place in testbed.leechers), encoding="ascii")
        return [tool("env"), f"PATH={folder}:{os.environ['PATH']}", program("shoal"), "push", testbed.source, "--to", "~",
                "--hosts", f"@{folder}/hosts", "--remote-program", program("shoal"), "--json"]

    def done_at(self, place: Place, program: Program, plan: HostPlan) -> float | None:
        at: float | None = changed_at(place.content)
        return at


def _ssh_folder(testbed: Testbed) -> pathlib.Path:
    return pathlib.Path(testbed.folder, "ssh")
