"""Runs a program with the user and the restrictions that packaging/shoal.service or the Helm chart gives the daemon. It needs root.

    Daemon(..., prefix=service_sandbox.prefix("unit", home))

Both get a user of their own, no new privileges, a read-only root and a new /proc. The unit adds its umask, its options for /proc and its system
call filters. The chart adds a process namespace, and its view of the node's mounts; the runtime's default filter is not applied.
"""

import argparse
import ctypes
import errno
import os
import pathlib
import re
import signal
import stat
import subprocess
import sys

PACKAGING = pathlib.Path(__file__).resolve().parents[3] / "packaging"
LIBC = ctypes.CDLL(None, use_errno=True)
CLONE_NEWNS, CLONE_NEWPID, PR_SET_PDEATHSIG, PR_SET_NO_NEW_PRIVS = 0x20000, 0x20000000, 1, 38
ALLOW, REFUSE, MASKED_EQUAL = 0x7FFF0000, 0x00050000 | errno.EPERM, 7  # from seccomp.h
DYNAMIC_USER = 61184  # the first that systemd assigns


def user_of(kind):
    return DYNAMIC_USER if kind == "unit" else int(re.search(r"runAsUser: (\d+)", (PACKAGING / "kubernetes/shoal.yaml").read_text())[1])


def prefix(kind, home, *settings, boot=None, host=None):
    """Gives the directory `home` to the user, and returns the words to put before a command that may write there.

    `settings` are further lines of the unit, and `boot` is a file to show as the boot's identifier. The paths are those of `host`.
    """
    (host or subprocess).run(["chown", "-R", "--from=0", f"{user_of(kind)}:{user_of(kind)}", home], check=True)
    # Commands trust the owner of the unit's RuntimeDirectory=.
    (host or subprocess).run(["mount", "-t", "tmpfs", "-o", f"uid={user_of(kind)},mode=750,X-mount.mkdir", "none", "/run/shoal"], check=True)
    return (sys.executable, "-I", __file__, *(f"--set={line}" for line in settings), *([f"--boot={boot}"] if boot else []), kind, home)


class Comparison(ctypes.Structure):
    _fields_ = [("argument", ctypes.c_uint), ("operator", ctypes.c_int), ("mask", ctypes.c_uint64), ("value", ctypes.c_uint64)]


def allowed_calls(filters):
    listing = subprocess.run(["systemd-analyze", "syscall-filter"], capture_output=True, text=True, check=True).stdout
    groups = {name: re.findall(r"^ +([@\w-]+)$", members, re.M) for name, members in re.findall(r"^(@\S+)\n((?: .*\n)+)", listing, re.M)}

    def expand(names):
        return {call for name in names for call in (expand(groups[name]) if name in groups else [name])}

    calls = set()
    for line in filters:
        calls = calls - expand(line[1:].split()) if line.startswith("~") else calls | expand(line.split())
    return calls


def load_filter(seccomp, default, action, rules):
    context = ctypes.c_void_p(seccomp.seccomp_init(default))
    for call, comparison in rules:
        if (number := seccomp.seccomp_syscall_resolve_name(call.encode())) >= 0:  # others belong to other architectures
            assert seccomp.seccomp_rule_add_array(context, action, number, bool(comparison), comparison and ctypes.byref(comparison)) == 0, call
    assert seccomp.seccomp_load(context) == 0


def mount(*words):
    subprocess.run(["mount", *map(str, words)], check=True)


def enter_process_namespace():
    """Returns in the namespace's first process. The parent passes signals on, and exits with that process."""
    assert LIBC.unshare(CLONE_NEWPID) == 0
    if child := os.fork():
        for number in (signal.SIGTERM, signal.SIGINT, signal.SIGHUP):
            signal.signal(number, lambda received, _: os.kill(child, received))
        sys.exit(os.waitstatus_to_exitcode(os.waitpid(child, 0)[1]))


def show_node_mounts():
    """The process that started this one stands for the node's first."""
    chart = (PACKAGING / "helm/shoal/templates/daemon.yaml").read_text()
    source = re.search(r"name: node-mounts\s+hostPath: \{path: ([^,]+)", chart)[1].replace("/1/", f"/{os.getppid()}/")
    target = pathlib.Path(re.search(r"name: node-mounts, mountPath: ([^,]+)", chart)[1])
    target.parent.mkdir(parents=True)
    target.touch()
    mount("--bind", source, target)


def main():
    parser = argparse.ArgumentParser()
    parser.add_argument("--set", action="append", default=[])
    parser.add_argument("--boot")
    parser.add_argument("kind", choices=("unit", "chart"))
    parser.add_argument("home")
    parser.add_argument("command", nargs=argparse.REMAINDER)
    asked = parser.parse_args()
    text = "\n".join([(PACKAGING / "shoal.service").read_text(), *asked.set]) if asked.kind == "unit" else ""
    settings = re.findall(r"^(\w+)=(.*)$", text, re.M)
    unit, user = dict(settings), user_of(asked.kind)
    calls = allowed_calls(value for name, value in settings if name == "SystemCallFilter")
    seccomp = ctypes.CDLL("libseccomp.so.2")
    seccomp.seccomp_init.restype = ctypes.c_void_p
    program = os.open(asked.command[0], os.O_RDONLY)  # the user may be unable to reach it

    assert LIBC.unshare(CLONE_NEWNS) == 0
    mount("--make-rprivate", "/")
    mount("--rbind", asked.home, asked.home)
    if asked.kind == "chart":
        mount("-t", "tmpfs", "-o", "mode=755", "none", "/run")
        show_node_mounts()
        enter_process_namespace()
    options = [f"{option}={unit[name]}" for name, option in (("ProtectProc", "hidepid"), ("ProcSubset", "subset")) if name in unit]
    mount("-t", "proc", "-o", ",".join(["rw", *options]), "proc", "/proc")
    if asked.boot and os.path.exists("/proc/sys"):
        mount("--bind", asked.boot, "/proc/sys/kernel/random/boot_id")
    mount("-o", "remount,bind,ro", "/")

    os.chdir(asked.home)
    os.umask(int(unit.get("UMask", "022"), 8))
    os.setgroups([])
    os.setresgid(user, user, user)
    os.setresuid(user, user, user)
    assert LIBC.prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0
    if asked.kind == "chart":
        assert LIBC.prctl(PR_SET_PDEATHSIG, signal.SIGKILL, 0, 0, 0) == 0
    if unit.get("RestrictSUIDSGID") == "yes":
        load_filter(seccomp, ALLOW, REFUSE, [(call, Comparison(argument, MASKED_EQUAL, bit, bit)) for bit in (stat.S_ISUID, stat.S_ISGID)
                                             for call, argument in (("chmod", 1), ("fchmod", 1), ("fchmodat", 2))])
    if calls:
        load_filter(seccomp, REFUSE, ALLOW, [(call, None) for call in calls])
    # A sanitizer cannot write a report to the read-only root. The leak check needs ptrace, which the unit forbids.
    sanitizers = {name: f"{os.environ[name]}:log_path=stderr:detect_leaks={int(not calls)}"
                  for name in ("ASAN_OPTIONS", "UBSAN_OPTIONS") if name in os.environ}
    os.execve(program, asked.command, {**os.environ, **sanitizers, "HOME": asked.home})


if __name__ == "__main__":
    main()
