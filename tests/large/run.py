#!/usr/bin/env -S python3 -B
"""Starts every route with a sparse model of 1.5 TB and with a million files, and again with a tenth of each.

It prints the peak memory and the processor time of each program, and exits with 1 if a route fails or if a program needs more than ten
times the memory for ten times the content.

The files are delivered completely. The model is listed and hashed (its holes are not read), and its manifest reaches the receiver, which
is stopped when it has written 64 MiB. The test therefore says nothing about memory that grows during a transfer of terabytes.

Run it as root, with SHOAL_BIN set. It has its own network and mounts, and keeps all content in memory: about 12 GB at full scale."""

import argparse
import contextlib
import os
import pathlib
import sys
import tempfile

sys.path[:0] = [str(pathlib.Path(__file__).resolve().parents[2] / name) for name in ("bench", "tests/support")]

from harness import table  # noqa: E402
from routes import ROUTES, Model, Site, SmallFiles  # noqa: E402
from shoal_testing.processes import run  # noqa: E402
from shoal_testing.tools import tool  # noqa: E402

CONTENTS = {"model": Model, "files": SmallFiles}
ISOLATED = "SHOAL_LARGE_ISOLATED"


@contextlib.contextmanager
def memory_disk():
    """A directory with free space for the whole model, as far as the programs can tell."""
    with tempfile.TemporaryDirectory(prefix="shoal-large-") as directory:
        run([tool("mount"), "-t", "tmpfs", "-o", "size=8T,nr_inodes=0", "tmpfs", directory], check=True)
        try:
            yield pathlib.Path(directory)
        finally:
            run([tool("umount"), "--lazy", directory], check=True)


def measure(kind, scale, asked, failures):
    """Returns the Usage of each (route, program), and appends to `failures`."""
    usages = {}
    with memory_disk() as source:
        content = CONTENTS[kind](source / "content", scale)
        for route in asked.route or ROUTES:
            print(f"{route}: {content}", file=sys.stderr, flush=True)
            try:
                with memory_disk() as directory, Site(directory, content, asked.timeout) as site:
                    ROUTES[route](site)
                usages.update({(route, name): usage for name, usage in site.usages.items()})
            except AssertionError as failure:
                failures.append(f"{route} with {content}: {str(failure)[-2000:]}")
    return usages


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--scale", type=float, default=1, help="multiplies both sizes; at least 0.001 (%(default)s)")
    parser.add_argument("--content", action="append", choices=list(CONTENTS), help="only this content; repeatable")
    parser.add_argument("--route", action="append", choices=list(ROUTES), help="only this route; repeatable")
    parser.add_argument("--timeout", type=float, default=900, help="seconds for each step (%(default)s)")
    asked = parser.parse_args()
    if asked.scale < 0.001:
        parser.error("--scale must be at least 0.001")
    if ISOLATED not in os.environ:
        os.execve(tool("unshare"), ["unshare", "--net", "--mount", sys.executable, "-B", *sys.argv], {**os.environ, ISOLATED: "1"})
    run([tool("ip"), "link", "set", "lo", "up"], check=True)

    failures = []
    rows = [("content", "route", "program", "MB at a tenth", "MB at the whole", "processor s at a tenth", "at the whole")]
    for kind in asked.content or CONTENTS:
        tenths, wholes = (measure(kind, scale, asked, failures) for scale in (asked.scale / 10, asked.scale))
        for key in (key for key in wholes if key in tenths):
            tenth, whole = tenths[key], wholes[key]
            rows.append((kind, *key, tenth.memory // 10**6, whole.memory // 10**6, f"{tenth.seconds:.1f}", f"{whole.seconds:.1f}"))
            if whole.memory > 10 * tenth.memory:
                failures.append(f"{key[0]} with the {kind}: the memory of {key[1]} grows faster than the content")
    print(table.draw(rows))
    for failure in failures:
        print(f"FAILED: {failure}")
    return 1 if failures else 0


if __name__ == "__main__":
    sys.exit(main())
