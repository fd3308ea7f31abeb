"""A FUSE file system that accepts writes, loses them, and reports the loss only at close or fsync, like an NFS client over its quota.

    with LateErrors(mount_point, stored) as file_system:
        file_system.lose(beyond=1 << 20)
        ...
        file_system.heal()

It is healthy until `lose` is called. Check the results in `stored`, because the page cache of the mount point may still show lost bytes.
Mounting needs root.
"""

import errno
import fnmatch
import json
import os
import pathlib
import subprocess
import sys
import tempfile
import time
from typing import Any

from .processes import Background, wait_until

# The interpreter that sees Debian's packages, which the first python3 in PATH may not.
_DEBIAN_PYTHON = "/usr/bin/python3"
_UTIME_NOW, _UTIME_OMIT = (1 << 30) - 1, (1 << 30) - 2  # utimensat(2)


class LateErrors:
    """Mounts the directory `stored` at `mount_point`, and creates both if necessary."""

    def __init__(self, mount_point: pathlib.Path, stored: pathlib.Path) -> None:
        self.mount_point = mount_point
        self.stored = stored

    def __enter__(self) -> "LateErrors":
        self.mount_point.mkdir(parents=True, exist_ok=True)
        self.stored.mkdir(parents=True, exist_ok=True)
        self._temporary = tempfile.TemporaryDirectory(prefix="shoal-late-errors-")
        self._control = pathlib.Path(self._temporary.name)
        (self._control / "synced").touch()
        self.heal()
        self._server = Background([_DEBIAN_PYTHON, "-B", "-m", __name__, self.stored.absolute(), self.mount_point.absolute(), self._control],
                                  self._control / "log", cwd=pathlib.Path(__file__).parents[1])
        try:
            wait_until(lambda: self.mount_point.is_mount() or self._server.process.poll() is not None, "the file system is mounted")
            assert self.mount_point.is_mount(), self._server.output()
        except BaseException:
            self.__exit__()
            raise
        return self

    def __exit__(self, *_: object) -> None:
        subprocess.run(["umount", "--lazy", self.mount_point], capture_output=True, check=False)
        self._server.process.kill()
        self._server.wait()
        self._temporary.cleanup()

    def lose(self, beyond: int = 0, names: str = "*", at_close: bool = True, at_fsync: bool = True, error: int = errno.EDQUOT,
             at_write: bool = False) -> None:
        """From now on, loses what is written at offsets from `beyond` to files whose name matches the pattern `names`.

        The files still grow, so their size does not reveal the loss. With `at_close`, closing the descriptor that wrote fails. With
        `at_fsync`, the next fsync of the file fails through any descriptor. As on Linux, a second fsync succeeds. With `at_write`, the next
        write through the same descriptor fails.
        """
        self._set({"beyond": beyond, "names": names, "at_close": at_close, "at_fsync": at_fsync, "at_write": at_write, "error": error})

    def fail_directory_sync(self) -> None:
        """From now on, an fsync of the mount point fails with EIO. No data is lost."""
        (self._control / "directory-fails").touch()

    def heal(self) -> None:
        """Stores all further writes. Bytes that were lost stay lost."""
        self._set(None)
        (self._control / "directory-fails").unlink(missing_ok=True)

    def synced(self) -> list[str]:
        """The files and directories that received an fsync, in order, as paths from the mount point such as "/a/b"."""
        return [json.loads(line) for line in (self._control / "synced").read_text().splitlines()]

    def _set(self, fault: dict[str, Any] | None) -> None:
        (self._control / "next").write_text(json.dumps(fault))
        (self._control / "next").replace(self._control / "fault")


class _Operations:
    """The operations that fusepy calls in the server process."""

    use_ns = True
    flag_utime_omit_ok = 1  # otherwise libfuse ignores a call that sets only one of the two times
    chmod, chown, mkdir, mknod, open, readlink, rmdir, unlink = os.chmod, os.lchown, os.mkdir, os.mknod, os.open, os.readlink, os.rmdir, os.unlink

    def __init__(self, stored: str, control: pathlib.Path) -> None:
        self._stored = stored
        self._control = control
        self._write_errors: dict[int, int] = {}  # by descriptor
        self._close_errors: dict[int, int] = {}  # by descriptor
        self._fsync_errors: dict[int, int] = {}  # by inode

    def __call__(self, operation: str, path: str | None, *args: Any) -> Any:
        return getattr(self, operation)(self._stored + (path or ""), *args)

    def getattr(self, path: str, descriptor: int | None = None) -> dict[str, int]:
        info = os.lstat(path)
        return {**{key: getattr(info, key) for key in ("st_mode", "st_ino", "st_nlink", "st_uid", "st_gid", "st_size", "st_blocks")},
                **{key: getattr(info, f"{key}_ns") for key in ("st_atime", "st_mtime", "st_ctime")}}

    def statfs(self, path: str) -> dict[str, int]:
        info = os.statvfs(self._stored)
        return {key: getattr(info, key) for key in dir(info) if key.startswith("f_")}

    def readdir(self, path: str, descriptor: int) -> list[str]:
        return [".", "..", *os.listdir(path)]

    def utimens(self, path: str, times: tuple[int, int]) -> None:
        info = os.lstat(path)
        accessed, modified = ({_UTIME_NOW: time.time_ns(), _UTIME_OMIT: old}.get(new, new)
                              for new, old in zip(times, (info.st_atime_ns, info.st_mtime_ns)))
        os.utime(path, ns=(accessed, modified), follow_symlinks=False)

    def rename(self, path: str, new: str) -> None:
        os.rename(path, self._stored + new)

    def link(self, path: str, existing: str) -> None:
        os.link(self._stored + existing, path, follow_symlinks=False)

    def symlink(self, path: str, text: str) -> None:
        os.symlink(text, path)

    def truncate(self, path: str, size: int, descriptor: int | None = None) -> None:
        os.truncate(path, size)

    def create(self, path: str, mode: int) -> int:
        descriptor = os.open(path, os.O_RDWR | os.O_CREAT, mode)
        self._fsync_errors.pop(os.fstat(descriptor).st_ino, None)  # the inode number of a deleted file can be used again
        return descriptor

    def read(self, path: str, size: int, offset: int, descriptor: int) -> bytes:
        return os.pread(descriptor, size, offset)

    def write(self, path: str, data: bytes, offset: int, descriptor: int) -> int:
        if descriptor in self._write_errors:
            return -self._write_errors.pop(descriptor)
        fault = json.loads((self._control / "fault").read_text())
        end = offset + len(data)
        if not fault or end <= fault["beyond"] or not fnmatch.fnmatchcase(os.path.basename(path), fault["names"]):
            return os.pwrite(descriptor, data, offset)
        os.pwrite(descriptor, data[:max(0, fault["beyond"] - offset)], offset)
        info = os.fstat(descriptor)
        os.ftruncate(descriptor, max(info.st_size, end))
        if fault["at_write"]:
            self._write_errors[descriptor] = fault["error"]
        if fault["at_close"]:
            self._close_errors[descriptor] = fault["error"]
        if fault["at_fsync"]:
            self._fsync_errors[info.st_ino] = fault["error"]
        return len(data)

    def flush(self, path: str, descriptor: int) -> int:
        return -self._close_errors.get(descriptor, 0)

    def release(self, path: str, descriptor: int) -> None:
        self._write_errors.pop(descriptor, None)
        self._close_errors.pop(descriptor, None)
        os.close(descriptor)

    def fsync(self, path: str, data_only: int, descriptor: int) -> int:
        with (self._control / "synced").open("a") as log:
            print(json.dumps(path.removeprefix(self._stored)), file=log)
        if path == self._stored + "/" and (self._control / "directory-fails").exists():
            return -errno.EIO
        return -self._fsync_errors.pop(os.lstat(path).st_ino, 0) if os.path.isfile(path) else 0

    fsyncdir = fsync


def _serve(stored: str, mount_point: str, control: str) -> None:
    try:
        import fusepy  # type: ignore
    except ImportError:
        sys.exit("fusepy is not installed: apt-get install python3-fusepy")
    os.umask(0)  # the kernel has already applied the caller's
    fusepy.FUSE(_Operations(stored, pathlib.Path(control)), mount_point, foreground=True, nothreads=True, use_ino=True, big_writes=True,
                kernel_cache=True, allow_other=True, default_permissions=True)


if __name__ == "__main__":
    _serve(*sys.argv[1:])
