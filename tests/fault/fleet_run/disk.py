"""A host's ext4 file system, on a loop device whose image the test can change."""

import contextlib
import fcntl
import os
import pathlib
import struct

from shoal_testing.processes import run, wait_until
from shoal_testing.sshd import DISK
from shoal_testing.tools import tool

_BLOCK = 4096
_FIBMAP = 1
EXT4_IOC_SHUTDOWN, NO_LOG_FLUSH = 0x8004587D, 2


class Disk:
    def __init__(self, host, size):
        self._host, self._image = host, host.directory / "disk.img"
        run([tool("mkfs.ext4"), "-q", "-b", _BLOCK, "-m", 0, "-N", min(size // _BLOCK, 32768), "-J", "size=4", self._image, f"{size >> 10}k"], check=True)
        self._mount()

    def _mount(self):
        # Frequent commits let a power cut keep the name and the size of a file without its data.
        run([tool("mount"), "-n", "-o", "loop,noinit_itable,commit=1,errors=remount-ro", self._image, DISK], self._host, check=True)

    def stop_writing(self):
        """Whatever the kernel has not written yet is lost."""
        with contextlib.ExitStack() as stack:
            descriptor = os.open(self._host.disk, os.O_RDONLY)
            stack.callback(os.close, descriptor)
            fcntl.ioctl(descriptor, EXT4_IOC_SHUTDOWN, struct.pack("I", NO_LOG_FLUSH))

    def make_read_only(self):
        """As ext4 does after an error. That lasts until `mount_again`."""
        run([tool("mount"), "-n", "-o", "remount,abort", DISK], self._host, check=True)

    def mount_again(self):
        wait_until(lambda: run([tool("umount"), "-n", DISK], self._host).returncode == 0, "the disk is unused")
        wait_until(lambda: not run([tool("losetup"), "--associated", self._image]).stdout, "the loop device is free")
        self._mount()

    def change_bit(self, path):
        """Changes the middle of a file below the file system, so that no size or time changes. Returns the file's new bytes."""
        with open(path, "rb") as file, open(self._image, "r+b", buffering=0) as image:
            os.fsync(file.fileno())
            data = bytearray(file.read())
            middle = len(data) // 2 // _BLOCK
            (block,) = struct.unpack("I", fcntl.ioctl(file, _FIBMAP, struct.pack("I", middle)))
            if block:  # a hole has none
                data[middle * _BLOCK] ^= 1
                os.pwrite(image.fileno(), bytes([data[middle * _BLOCK]]), block * _BLOCK)
                os.posix_fadvise(file.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)
        return bytes(data)


def entries_below(directory):
    """Follows no links, and tolerates entries that disappear."""
    return sorted(pathlib.Path(parent, name) for parent, directories, files in os.walk(directory) for name in directories + files)


def large_files(directory):
    found = []
    for path in entries_below(directory):
        with contextlib.suppress(OSError):
            if path.lstat().st_size > 32 << 10:
                found.append(path)
    return found


def write_durably(path, data):
    path.parent.mkdir(parents=True, exist_ok=True)
    with open(path, "wb", buffering=0) as file:
        file.write(data)
        os.fsync(file.fileno())
