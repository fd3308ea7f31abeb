"""Real content for the tests: files of the machine's own, and the names that break careless programs."""

import errno
import hashlib
import os
import pathlib
import random
import shutil

# No '"', '<' or '*': Transmission 3.00 looks for such files under other names.
ODD_NAMES = [
    "Grüße aus Köln.txt",
    "数据集/训练.bin",
    "emoji 🐟 and spaces.dat",
    "with'quote and $dollar",
    "-leading-dash",
    "very/deep/er/and/deep/er/still/file",
]


def large_file(path, size):
    """Incompressible, the same for the same size."""
    source = random.Random(size)
    with open(path, "wb") as out:
        while size > 0:
            chunk = min(size, 1 << 20)
            out.write(source.randbytes(chunk))
            size -= chunk
    return pathlib.Path(path)


def slow_to_hash(path, size=32 << 30):
    """A sparse file with a byte in every 4 MiB, so that no piece of at least that size is a hole."""
    with open(path, "wb") as file:
        file.truncate(size)
        for offset in range(0, size, 4 << 20):
            os.pwrite(file.fileno(), b"x", offset)
    return pathlib.Path(path)


def folder_of_real_files(path, count=400):
    """`count` files copied from the machine's own, a quarter of them large, with empty ones and Unicode names among them."""
    root = pathlib.Path(path)
    large = count // 4
    copied = _copy_files("/usr/share", root, count - large, range(1, 128 << 10))
    copied += _copy_files("/usr/lib", root, large, range(128 << 10, 512 << 10))
    if copied < count:
        raise AssertionError(f"/usr/share and /usr/lib hold only {copied} usable files")
    for number, name in enumerate(ODD_NAMES):
        target = root / name
        target.parent.mkdir(parents=True, exist_ok=True)
        target.write_bytes(f"{name}\n".encode() * (number * 4000 + 1))
    for number in range(5):
        (root / f"empty-{number}").touch()
    return root


def _copy_files(source_root, root, count, sizes):
    """Copies the first `count` files of these sizes, hidden ones left out; how many there were."""
    copied = 0
    for folder, folders, names in os.walk(source_root):
        folders[:] = sorted(name for name in folders if not name.startswith("."))
        for name in sorted(names):
            source = os.path.join(folder, name)
            if copied == count or name.startswith(".") or os.path.islink(source) or not os.path.isfile(source):
                continue
            if os.path.getsize(source) not in sizes:
                continue
            target = root / os.path.relpath(source, source_root)
            target.parent.mkdir(parents=True, exist_ok=True)
            shutil.copyfile(source, target)
            copied += 1
        if copied == count:
            break
    return copied


def torrents_of_holes(folder, count, pieces, announce):
    """The folder of the contents, which are holes and take no disk, and a manifest for each. `pieces`: of each, 16 KiB each."""
    size = 16384
    downloads = pathlib.Path(folder) / "content"
    downloads.mkdir()
    hashes = hashlib.sha1(bytes(size)).digest() * pieces
    tracker = announce.encode()
    torrents = []
    for number in range(count):
        name = f"content-{number:05}.bin"
        with open(downloads / name, "wb") as file:
            file.truncate(size * pieces)
        torrent = pathlib.Path(folder) / f"{number:05}.torrent"
        torrent.write_bytes(b"d8:announce%d:%s4:infod6:lengthi%de4:name%d:%s12:piece lengthi%de6:pieces%d:%see" % (
            len(tracker), tracker, size * pieces, len(name), name.encode(), size, len(hashes), hashes))
        torrents.append(torrent)
    return downloads, torrents


def stamp(path):
    """Changes whenever the file is written or replaced, and costs far less than its digest."""
    status = os.stat(path)
    return status.st_ino, status.st_size, status.st_ctime_ns


def digest(path):
    """SHA-256 of a file, or of every file's relative path and content below a folder: equal means byte for byte."""
    path = pathlib.Path(path)
    if path.is_file():
        with open(path, "rb") as file:
            return hashlib.file_digest(file, "sha256").hexdigest()
    total = hashlib.sha256()
    for file in sorted(p for p in path.rglob("*") if p.is_file()):
        total.update(os.fsencode(file.relative_to(path)) + b"\0" + digest(file).encode() + b"\0")
    return total.hexdigest()


def read_files(folder):
    """Returns the content of every file below `folder`, by its relative path."""
    return {str(path.relative_to(folder)): path.read_bytes() for path in folder.rglob("*") if path.is_file()}


def fill_disk(folder):
    """Takes all free space of the file system of `folder`. Returns the file whose removal frees it again."""
    filler = folder / "filler"
    with open(filler, "ab", buffering=0) as file:
        try:
            while True:
                file.write(bytes(4096))
        except OSError as error:
            if error.errno != errno.ENOSPC:
                raise
    return filler
