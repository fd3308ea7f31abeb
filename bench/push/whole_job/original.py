"""The directory that all tools of a case copy."""

import concurrent.futures
import contextlib
import mmap
import os
import pathlib
from collections.abc import Iterable, Iterator

from harness import content
from shoal_testing.processes import run
from shoal_testing.tools import tool

from .cases import Case

_BLOCK = 1 << 18
_REMOVERS = 16
_SHIFT = 1001
_MAP_LOCKED = 0x2000


class Original:
    def __init__(self, path: pathlib.Path, case: Case) -> None:
        self.path = path
        self._files = [f"{number // 500}/{number}.bin" for number in range(case.files)]
        self._file_size = case.size // case.files
        for directory in {os.path.dirname(name) for name in self._files}:
            (path / directory).mkdir(parents=True)
        self._rewrite()

    def change(self, step: str) -> None:
        """Prepares a step. "edited" changes a file of 100 bytes. The others change each large file: "next" gives it new bytes, "tenth"
        overwrites a tenth of it, and "shifted" moves its bytes by putting some new ones in front."""
        if step in ("first", "edited"):
            content.random_file(self.path / "0" / "config", 100 if step == "first" else 101)
        elif step == "next":
            self._rewrite()
        elif step != "unchanged":
            for name in self._files:
                with open(self.path / name, "r+b") as file, mmap.mmap(file.fileno(), 0) as data:
                    if step == "shifted":
                        data.move(_SHIFT, 0, len(data) - _SHIFT)
                    begin, size = (0, _SHIFT) if step == "shifted" else (len(data) // 3, len(data) // 10)
                    data[begin:begin + size] = os.urandom(size)
                os.utime(self.path / name)

    def _rewrite(self) -> None:
        for name in self._files:
            content.random_file(self.path / name, self._file_size)

    @contextlib.contextmanager
    def cached(self) -> Iterator[None]:
        """A virtual machine may evict idle pages within a minute. Large files are locked in memory, and small ones are read once more."""
        with contextlib.ExitStack() as stack:
            for name in self._files:
                descriptor = os.open(f"{self.path}/{name}", os.O_RDONLY)
                if self._file_size > _BLOCK:
                    stack.enter_context(mmap.mmap(descriptor, 0, mmap.MAP_SHARED | _MAP_LOCKED, mmap.PROT_READ))
                else:
                    os.read(descriptor, self._file_size)
                os.close(descriptor)
            yield

    def equals(self, copy: pathlib.Path, since: float = 0) -> bool:
        """Compares all names, and the bytes of the files whose ctime is at least `since` on either side."""
        try:
            return _same_tree(str(self.path), str(copy), since)
        except (FileNotFoundError, NotADirectoryError, IsADirectoryError):
            return False


def remove_trees(paths: Iterable[pathlib.Path]) -> None:
    """On a disk that discards freed blocks, each deletion waits for it, so several subdirectories are deleted at once."""
    tops = list(paths)
    parts = [part for top in tops for part in top.glob("*")]
    with concurrent.futures.ThreadPoolExecutor(_REMOVERS) as pool:
        list(pool.map(_remove, (parts[first::_REMOVERS] for first in range(_REMOVERS))))
    _remove(tops)


def _remove(paths: list[pathlib.Path]) -> None:
    run([tool("rm"), "-rf", *paths], timeout=600).check_returncode()


def _same_tree(original: str, copy: str, since: float) -> bool:
    entries = list(os.scandir(original))
    return {entry.name for entry in entries} == set(os.listdir(copy)) and all(
        (_same_tree if entry.is_dir() else _same_file)(entry.path, f"{copy}/{entry.name}", since) for entry in entries)


def _same_file(original: str, copy: str, since: float) -> bool:
    if since and max(os.stat(original).st_ctime, os.stat(copy).st_ctime) < since:
        return True
    with open(original, "rb", buffering=0) as one, open(copy, "rb", buffering=0) as other:
        while (block := one.read(_BLOCK)) == other.read(_BLOCK):
            if not block:
                return True
    return False
