"""What a power cut leaves: a replay of the changes that crash_point.cpp recorded, without those that were not synced.

A file has what was written to it until its last fsync; of what came later, any part may be there. Names are a journal: they are on
the disk in their order, up to the last sync of anything at least, and no further than the cut (ext4 and XFS do so). That is where
the model is milder than POSIX, which promises a name only to who syncs its folder. What a program writes through a mapping is not
recorded: SQLite builds its -shm anew."""

import contextlib
import os
import pathlib
import random
import shutil
import tempfile

# late: all names, only synced data. holes: the same, and files are as long as they were, with zeros in place of what is lost.
# early: only names and data that were synced. mixed: something between.
LOSSES = ("late", "holes", "early", "mixed")


class Inode:
    """A file: `durable` is what was synced, `pending` what was done to it since."""

    def __init__(self, data=b""):
        self.durable = bytes(data)
        self.pending = []

    def do(self, step):
        self.pending.append(step)

    def content(self, keep=lambda: True, holes=False):
        """With those pending steps for which `keep` says so, and with `holes` as long as all of them make it."""
        data = bytearray(self.durable)
        for call, at, written in self.pending:
            if not keep():
                if not holes:
                    continue
                if call == "write":
                    call, at = "fallocate", at + len(written)
            if call == "write":
                data.extend(bytes(max(0, at - len(data))))
                data[at:at + len(written)] = written
            elif call == "ftruncate":
                data.extend(bytes(max(0, at - len(data))))
                del data[at:]
            elif call == "fallocate":
                data.extend(bytes(max(0, at - len(data))))
        return bytes(data)

    def sync(self):
        self.durable, self.pending = self.content(), []


def changes(record):
    """(call, at, path, other path, data) of each change in a record."""
    with open(record, "rb") as file:
        while head := file.readline():
            call, at, count, path, other = head.split()
            names = [os.fsdecode(file.read(int(length))) for length in (path, other)]
            yield call.decode(), int(at), *names, file.read(int(count))


class Folder:
    """One of its names; what is in it has names of its own."""


class Disk:
    """Some folders as they are before a program runs, and what the record of it makes of them."""

    EXCHANGE = 2  # of renameat2

    def __init__(self, folders):
        self.folders = [str(folder) for folder in folders]
        self.names = {}  # path -> Inode, Folder, or a link's target in a tuple
        for folder in self.folders:
            for path in [pathlib.Path(folder), *pathlib.Path(folder).rglob("*")]:
                if path.is_symlink():
                    self.names[str(path)] = ("link", os.readlink(path))
                elif path.is_dir():
                    self.names[str(path)] = Folder()
                elif path.exists():
                    self.names[str(path)] = Inode(path.read_bytes())
        self.synced_names = dict(self.names)
        self.since = []  # the names after each change since then

    def replay(self, record):
        for call, at, path, other, data in changes(record):
            self.change(call, at, path, other, data)

    def change(self, call, at, path, other="", data=b""):
        if call in ("write", "ftruncate", "fallocate"):
            if path.endswith(" (deleted)"):
                return
            inode = self.names.get(path)
            if not isinstance(inode, Inode):
                inode = self.names[path] = Inode()
            inode.do((call, at, data))
        elif call in ("fsync", "fdatasync", "syncfs"):
            self.sync(path, everything=call == "syncfs")
        else:
            self.name(call, at, path, other)
            self.since.append(dict(self.names))

    def sync(self, path, everything):
        for name, inode in self.names.items():
            if isinstance(inode, Inode) and (everything or name == path):
                inode.sync()
        self.synced_names, self.since = dict(self.names), []

    def name(self, call, at, path, other):
        if call == "create":
            inode = self.names.get(path)
            if not isinstance(inode, Inode):
                self.names[path] = Inode()
            elif at & os.O_TRUNC:
                inode.do(("ftruncate", 0, b""))
        elif call == "mkdir":
            self.names.setdefault(path, Folder())
        elif call == "symlink":
            self.names.setdefault(path, ("link", other))
        elif call == "link" and other in self.names:
            self.names.setdefault(path, self.names[other])
        elif call in ("unlink", "rmdir"):
            if not any(name.startswith(path + "/") for name in self.names):  # else the program was refused
                self.names.pop(path, None)
        elif call == "rename" and other in self.names:
            self.rename(other, path, exchange=at & self.EXCHANGE)

    def rename(self, source, target, exchange):
        def below(top):
            return {name[len(top):]: self.names.pop(name) for name in list(self.names) if name == top or name.startswith(top + "/")}
        moved, replaced = below(source), below(target)
        self.names.update({target + rest: inode for rest, inode in moved.items()})
        if exchange:
            self.names.update({source + rest: inode for rest, inode in replaced.items()})

    def left(self, loss, seed=0):
        """Path -> what is there after the cut: bytes, None for a folder, a link's target in a tuple."""
        return {name: what for name, (_, what) in self._left(loss, seed).items()}

    def _left(self, loss, seed):
        """The same, each with its Inode or Folder before it."""
        source = random.Random(seed)
        names, keep, holes = self.names, lambda: False, loss == "holes"
        if loss == "early":
            names = self.synced_names
        elif loss == "mixed":
            names = source.choice([self.synced_names, *self.since])
            keep = lambda: source.random() < 0.5  # noqa: E731
        return {name: (node, node.content(keep, holes) if isinstance(node, Inode) else None if isinstance(node, Folder) else node)
                for name, node in names.items()}

    def put(self, loss, seed=0):
        """Makes the folders what the cut leaves of them. Files and folders stay the same inodes, with their times, as on a real disk."""
        left = self._left(loss, seed)
        with tempfile.TemporaryDirectory(prefix=".shoal-cut-", dir=os.path.dirname(self.folders[0])) as aside:
            kept = self._move_away(aside)
            for folder in self.folders:
                shutil.rmtree(folder, ignore_errors=True)
            first_names = {}
            for name, (node, what) in sorted(left.items()):
                if isinstance(what, tuple):
                    os.symlink(what[1], name)
                    continue
                if first_names.setdefault(node, name) != name:
                    os.link(first_names[node], name)
                    continue
                if node in kept:
                    os.rename(kept.pop(node), name)
                elif what is None:
                    os.makedirs(name, exist_ok=True)
                if what is not None:
                    self._fill(pathlib.Path(name), what)

    def _move_away(self, aside):
        """Inode or Folder -> where it is now, for those that are still there."""
        kept = {}
        for number, name in enumerate(sorted(self.names, reverse=True)):  # what is in a folder before the folder
            node = self.names[name]
            if isinstance(node, tuple) or node in kept:
                continue
            with contextlib.suppress(OSError):  # the program died before that change
                os.rename(name, f"{aside}/{number}")
                kept[node] = f"{aside}/{number}"
                if isinstance(node, Folder):
                    self._empty(kept[node])
        return kept

    @staticmethod
    def _empty(folder):
        for entry in os.scandir(folder):
            shutil.rmtree(entry) if entry.is_dir(follow_symlinks=False) else os.unlink(entry)

    @staticmethod
    def _fill(path, data):
        if not path.exists():
            path.write_bytes(data)
        elif path.read_bytes() != data:
            times = path.stat()
            with open(path, "r+b") as file:
                file.truncate()
                file.write(data)
            os.utime(path, ns=(times.st_atime_ns, times.st_mtime_ns))
