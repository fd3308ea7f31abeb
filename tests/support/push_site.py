"""One source and one host for `shoal push`, and snapshots by which tests compare the host's files before and after."""

import dataclasses
import json
import os
import pathlib
import pwd
import re
import shlex
import stat

from shoal_testing.processes import run
from shoal_testing.tools import program, tool

NAME = "model"
ROOT = pathlib.PurePath()
RECORD = re.compile(r"\.shoal-push-[0-9a-f]+")
KEPT = re.compile(rf"{NAME}\.(extra|old)(\.\d+)?")
FILE, DIRECTORY, LINK = "file", "directory", "link"


@dataclasses.dataclass(frozen=True)
class Entry:
    kind: str
    data: bytes  # a file's content or a link's text
    mode: int
    modified: int  # nanoseconds
    inode: int = dataclasses.field(default=0, compare=False)

    def __repr__(self):
        return f"{self.kind} {self.mode:o} time={self.modified} size={len(self.data)} {self.data[:24]}"


def snapshot(top):
    """Entries by relative path, with parents first and `top` as ROOT. It is empty if `top` is missing."""
    entries = {}

    def visit(relative):
        path = top / relative
        status = path.lstat()
        kind = {stat.S_IFREG: FILE, stat.S_IFDIR: DIRECTORY, stat.S_IFLNK: LINK}[stat.S_IFMT(status.st_mode)]
        data = path.read_bytes() if kind == FILE else os.readlink(bytes(path)) if kind == LINK else b""
        entries[relative] = Entry(kind, data, stat.S_IMODE(status.st_mode), status.st_mtime_ns, status.st_ino)
        if kind == DIRECTORY:
            for name in sorted(os.listdir(path)):
                visit(relative / name)

    if os.path.lexists(top):
        visit(ROOT)
    return entries


def restore(entries, top):
    """Creates the tree of a snapshot."""
    for path, entry in sorted(entries.items()):
        if entry.kind == DIRECTORY:
            (top / path).mkdir()
        elif entry.kind == LINK:
            os.symlink(entry.data, top / path)
        else:
            (top / path).write_bytes(entry.data)
    for path, entry in entries.items():
        if entry.kind != LINK:
            (top / path).chmod(entry.mode)
        os.utime(top / path, ns=(entry.modified, entry.modified), follow_symlinks=False)


def subtree(entries, top):
    return {path.relative_to(top): entry for path, entry in entries.items() if path.is_relative_to(top)}


def parents(paths):
    return {parent for path in paths for parent in path.parents}


def leaves(entries):
    """The paths of files, links and empty directories."""
    return set(entries) - parents(entries) - {ROOT}


def readers(entries, path):
    """The read bits of the group and of others, for those who can also reach the file."""
    bits = entries[path].mode & 0o044
    for parent in path.parents:
        bits &= entries[parent].mode << 2
    return bits


def listing(entries):
    return "".join(f"  {path}: {entry}\n" for path, entry in entries.items())


def require(condition, message):
    if not condition:
        raise AssertionError(message)


def require_same(found, expected, message):
    differences = [f"  {path}: {found.get(path)}, expected {expected.get(path)}"
                   for path in sorted({*found, *expected}) if found.get(path) != expected.get(path)]
    require(not differences, "\n".join([message, *differences]))


def event(output, kind):
    """The only JSON event of this kind, or None."""
    found = [one for one in (json.loads(line) for line in output.splitlines() if line.startswith("{")) if one["event"] == kind]
    require(len(found) <= 1, output)
    return found[0] if found else None


def errors(result):
    return (event(result.stdout, "host_failed") or {}).get("message", result.stderr)


class Site:
    """Pushes `source` to `target` in the network namespace `host`. The host's shoal is the program `agent`, and runs as `user`."""

    def __init__(self, folder, host, user, agent):
        self.folder, self.host, self.user, self.agent = folder, host, pwd.getpwnam(user), agent
        self.source, self.directory, self.home = folder / NAME, folder / "out", folder / "home"
        self.target = self.directory / NAME
        for directory in (folder, self.directory, self.home):
            directory.mkdir(exist_ok=True)
            directory.chmod(0o755)
        self.give_to_user(self.directory)
        self.give_to_user(self.home)

    def give_to_user(self, top):
        for path in snapshot(top):
            if (top / path).lstat().st_uid != self.user.pw_uid:  # a needless chown would alter the change time
                os.lchown(top / path, self.user.pw_uid, self.user.pw_gid)

    def command(self, *options, **agent_environment):
        agent = [tool("setpriv"), f"--reuid={self.user.pw_uid}", f"--regid={self.user.pw_gid}", "--clear-groups",
                 "env", "-u", "SSH_CONNECTION", "-u", "XDG_CACHE_HOME", "-u", "XDG_RUNTIME_DIR", f"HOME={self.home}",
                 *(f"{name}={value}" for name, value in agent_environment.items())]
        # The origin runs "sh HOST COMMAND", so the host's name is that of this script. An executable script could still be open for
        # writing in a process that another thread has forked.
        (self.folder / "host").write_text(f"cd {self.home} && exec {shlex.join(agent)} $1\n")
        return ["env", "-C", self.folder, os.path.abspath(program("shoal")), "push", self.source, "--to", self.directory, "--hosts", "host",
                "--launcher", "/bin/sh", "--remote-program", self.agent, "--json", *options]

    def push(self, *options, **agent_environment):
        return run(self.command(*options, **agent_environment), self.host)

    def require_no_leftovers(self):
        others = [name for name in os.listdir(self.directory) if name != NAME and not KEPT.fullmatch(name)]
        require(len(others) <= 1 and all(map(RECORD.fullmatch, others)), f"the push left {others}")
