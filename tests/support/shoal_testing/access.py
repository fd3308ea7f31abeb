"""Owners, ACLs and inodes of a tree, and bind mounts, for tests of what an update must keep."""

import contextlib
import dataclasses
import os
import pathlib
import struct
from collections.abc import Iterator

from .processes import run
from .tools import tool

ACCESS_ACL, DEFAULT_ACL = "system.posix_acl_access", "system.posix_acl_default"
_OWNER, _USER, _GROUP, _MASK, _OTHERS = 0x01, 0x02, 0x04, 0x10, 0x20  # the tags of acl(5)


def set_acl(path: pathlib.Path, user: int, name: str = ACCESS_ACL) -> None:
    """Admits one more user, as far as the mode admits the group. The mode does not change."""
    mode = path.stat().st_mode
    entries = [(_OWNER, mode >> 6 & 7, -1), (_USER, 7, user), (_GROUP, 4, -1), (_MASK, mode >> 3 & 7, -1), (_OTHERS, mode & 7, -1)]
    os.setxattr(path, name, struct.pack("<I", 2) + b"".join(struct.pack("<HHi", *entry) for entry in entries))


def _without_mode(acl: bytes) -> list[tuple[int, ...]]:
    return [entry for entry in struct.iter_unpack("<HHi", acl[4:]) if entry[0] in (_USER, _GROUP)]


@dataclasses.dataclass(frozen=True)
class Access:
    """Who may use an entry, apart from its mode. `attributes` has the extended attributes other than shoal's own."""

    owner: int
    group: int
    attributes: dict[str, object]


def access_of(path: pathlib.Path) -> Access:
    status = path.lstat()
    values = {name: os.getxattr(path, name, follow_symlinks=False) for name in os.listxattr(path, follow_symlinks=False)
              if not name.startswith("user.shoal.")}
    return Access(status.st_uid, status.st_gid, {name: _without_mode(value) if name == ACCESS_ACL else value for name, value in values.items()})


def identities(top: pathlib.Path, *paths: str) -> dict[str, tuple[int, Access]]:
    """The inode and the access of each of these entries."""
    return {path: ((top / path).lstat().st_ino, access_of(top / path)) for path in paths}


@contextlib.contextmanager
def bind_mount(directory: pathlib.Path, point: pathlib.Path) -> Iterator[pathlib.Path]:
    """Mounts the directory as a container engine mounts a volume."""
    point.mkdir(exist_ok=True)
    run([tool("mount"), "--bind", directory, point]).check_returncode()
    try:
        yield point
    finally:
        run([tool("umount"), "--lazy", point]).check_returncode()
