"""Random edits of a directory tree, and random selections with their equivalents in rsync's filter rules."""

import dataclasses
import os
import pathlib
import shutil

from push_site import DIRECTORY, FILE, LINK, ROOT, leaves, parents, require, snapshot
from shoal_testing.processes import run
from shoal_testing.tools import tool

# Few names, for every type, so that the source and the host often have the same path.
NAMES = ("a", "ab", "out", "w.bin", "x.log", ".env", ".git", "two wörds")
MODES = {FILE: (0o644, 0o644, 0o600, 0o640, 0o444, 0o400, 0o755, 0o700, 0o666, 0o654),
         DIRECTORY: (0o755, 0o755, 0o700, 0o750, 0o555, 0o500, 0o775, 0o711)}


class Editor:
    """Edits the tree `top`. The random numbers that it draws depend only on the seed and on the tree."""

    def __init__(self, random, top, other):
        """Some new entries get a path of the tree `other`."""
        self.random, self.top, self.other = random, top, other

    def edit(self, additions, changes):
        if not self.top.exists():
            self.create(ROOT, DIRECTORY)
        for _ in range(changes):
            path, entry = self.random.choice(list(snapshot(self.top).items()))
            change = self.random.choice([self.remove, self.remove, self.replace, self.rename, self.set_mode, self.set_time,
                                         *([self.append, self.overwrite] * 2 if entry.kind == FILE else [])])
            (self.set_mode if path == ROOT else change)(path)
        for _ in range(additions):
            self.create(self.unused_path())

    def unused_path(self, outside=None):
        entries = snapshot(self.top)
        unused = [path / name for path, entry in entries.items() for name in NAMES
                  if entry.kind == DIRECTORY and len(path.parts) < 4 and path / name not in entries
                  and not (outside and path.is_relative_to(outside))]
        shared = sorted(set(unused) & set(snapshot(self.other))) if self.random.random() < 0.2 else []
        return self.random.choice(shared or unused or [ROOT / self.random.randbytes(4).hex()])

    def create(self, path, kind=None, sizes=(0, 16, 16, 300, 16384, 70_000)):
        kind = kind or self.random.choices([FILE, DIRECTORY, LINK], [5, 4, 1.5])[0]
        if kind == DIRECTORY:
            (self.top / path).mkdir()
        elif kind == LINK:
            (self.top / path).symlink_to("../" * self.random.randrange(len(path.parts)) + self.random.choice(NAMES))
        else:
            (self.top / path).write_bytes(self.random.randbytes(self.random.choice(sizes)))
        self.set_mode(path)
        self.set_time(path)

    def remove(self, path):
        (shutil.rmtree if self.kind(path) == DIRECTORY else os.unlink)(self.top / path)

    def replace(self, path):
        self.remove(path)
        self.create(path)

    def rename(self, path):
        entries = snapshot(self.top / path)
        if all(entry.kind != LINK for entry in entries.values()):  # a moved link could point outside the tree
            (self.top / path).rename(self.top / self.unused_path(outside=path))

    def append(self, path):
        with open(self.top / path, "ab") as file:
            file.write(self.random.randbytes(16))

    def overwrite(self, path):
        """Keeps the size and the inode, and sometimes the modification time."""
        status = (self.top / path).stat()
        (self.top / path).write_bytes(self.random.randbytes(status.st_size))
        if self.random.random() < 0.5:
            os.utime(self.top / path, ns=(status.st_atime_ns, status.st_mtime_ns))

    def set_mode(self, path):
        if self.kind(path) != LINK:
            (self.top / path).chmod(self.random.choice(MODES[self.kind(path)]))

    def set_time(self, path):
        time = self.random.randrange(10**17, 17 * 10**17)
        os.utime(self.top / path, ns=(time, time), follow_symlinks=False)

    def kind(self, path):
        return LINK if (self.top / path).is_symlink() else DIRECTORY if (self.top / path).is_dir() else FILE


def rsync(rules, *arguments):
    result = run([tool("rsync"), "-rl", "--8-bit-output", *(f"--filter={rule}" for rule in rules), *arguments])
    require(result.returncode == 0, f"{result.args}: {result.stdout}{result.stderr}")
    return result.stdout


def rsync_takes(rules, top):
    names = rsync(rules, "--dry-run", "--out-format=path %n", f"{top}/", top.with_name("missing")).splitlines()
    return {pathlib.PurePath(name.removeprefix("path ")) for name in names if name.startswith("path ")}


def random_pattern(random, path):
    """A pattern that is derived from `path`, as shoal's and as rsync's text."""
    first, name = path.parts[0], path.name
    if random.random() < 0.15:
        # Such a pattern starts at the top, and its `*` also matches `/`.
        pattern = random.choice([f"{first}/{name}", f"{first}/*{name[-1]}", f"*/{name}"])
        return pattern, "/" + pattern.replace("*", "**")
    pattern = random.choice([name, name, f"*{name[-2:]}", f"?{name[1:]}", f"[{name[0]}z]*", f"**/{name}", f"/{path}", f"/{path}/", f"/{path}/***",
                             f"/{first}/*", f"/*/{name}", f"/*{name[-1]}", f"/**{name[-1]}", f"/{first}/**", f"/{first}/**/{name}"])
    return pattern, pattern


@dataclasses.dataclass
class Selection:
    exclude: list
    include: list
    listed: list
    no_hidden: bool
    skip_links: bool

    @classmethod
    def draw(cls, random, source, host):
        """`source` and `host` are snapshots."""
        def patterns(probability):
            paths = sorted({*source, *host} - {ROOT})
            return [random_pattern(random, random.choice(paths)) for _ in range(random.randint(1, 3) * (random.random() < probability))]

        listed = random.choices(sorted(set(source) - {ROOT}), k=3) if random.random() < 0.15 else []
        if listed:
            return cls([], [], listed, False, random.random() < 0.15)
        return cls(patterns(0.45), patterns(0.25), [], random.random() < 0.15, random.random() < 0.15)

    def options(self, list_file):
        list_file.write_text("".join(f"{path}\n" for path in self.listed), encoding="utf-8")
        return [*(f"--exclude={pattern}" for pattern, _ in self.exclude), *(f"--include={pattern}" for pattern, _ in self.include),
                *[f"--from-list={list_file}"] * bool(self.listed), *["--no-hidden"] * self.no_hidden, *["--symlinks=skip"] * self.skip_links]

    def takes(self, top):
        """The paths of the tree `top` that are selected, according to rsync's pattern matching."""
        entries = snapshot(top)
        if not entries:
            return set()
        taken = set(entries)
        if rules := [f"- {pattern}" for _, pattern in self.exclude] + ["- .*"] * self.no_hidden:
            taken &= rsync_takes(rules, top)
        # A pattern includes exactly the paths that it would exclude.
        if rules := [f"- {pattern}" for _, pattern in self.include] + [f"- /{path}" for path in self.listed]:
            taken -= rsync_takes(rules, top)
        taken -= {path for path in leaves(entries) if self.skip_links and entries[path].kind == LINK}
        return taken | parents(taken) | {ROOT}
