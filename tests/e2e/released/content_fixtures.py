"""Fixtures of a manifest with `shoal tree` and of the attribute `user.shoal.verified`. make_fixtures.py calls these functions."""

import os
import pathlib

from released_push import add_host, push, write_source
from released_support import ANNOUNCE, LOCAL, PIECE, Sandbox, content, write

VERIFIED = "user.shoal.verified"
SINGLE_FILE = content("model", 2 * PIECE)
# A manifest's list of files holds neither the exact text of a link nor an empty directory.
LINKS = {"dotted": "./file", "sub/up": ".././file", "dangling": "missing"}
EMPTY_DIRECTORY = "sub/empty"


def write_tree() -> pathlib.Path:
    tree: pathlib.Path = write("origin/tree", {"file": SINGLE_FILE})
    (tree / EMPTY_DIRECTORY).mkdir(parents=True)
    for name, text in LINKS.items():
        (tree / name).symlink_to(text)
    return tree


def tree_manifest(box: Sandbox, _: str) -> list[str]:
    box.tracker("--db", ":memory:")
    box.start("shoal", "share", write_tree(), "-o", "tree.torrent", "--tracker", ANNOUNCE, "--listen", "127.0.0.1:0", "--json", *LOCAL).wait_for('"listening"')
    return ["tree.torrent"]


def verified_attribute(box: Sandbox, _: str) -> list[str]:
    """The attribute of a pushed file is kept in a file of its name, because the archive has no attributes."""
    write_source(SINGLE_FILE)
    out = add_host(box, "a")
    push(box, "a")
    write(VERIFIED, os.getxattr(out / "model", VERIFIED))
    return [VERIFIED]
