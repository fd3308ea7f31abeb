#!/usr/bin/env python3
"""Runs clang-tidy, with the checks of .clang-tidy, on every C++ file that unchecked.txt does not list.

With --changed, it checks only the units that include one of the files on standard input, which are relative to the repository.
"""

import argparse
import concurrent.futures
import functools
import json
import os
import pathlib
import re
import subprocess
import sys

import house

INCLUDE = re.compile(r'^#include "([^"]+)"', re.MULTILINE)
DIAGNOSTIC = re.compile(r"^(.+?):\d+:\d+: (?:warning|error): .*$", re.MULTILINE)


@functools.cache
def includes(path):
    """The files that `path` includes directly, by a path from the root, from lib/, from its own directory, or absolute."""
    return {(base / name).resolve() for name in INCLUDE.findall(path.read_text()) for base in (house.ROOT, house.ROOT / "lib", path.parent)}


def is_affected(unit, changed):
    """Whether `unit` is one of the files `changed`, or includes one, also through other files."""
    seen, pending = set(), {unit}
    while pending:
        seen |= pending
        pending = set().union(*(includes(path) for path in pending if path.is_file())) - seen
    return not seen.isdisjoint(changed)


def inputs(build, checked):
    """The files to give to clang-tidy so that it sees all of `checked`, the largest first.

    A source is checked in the unity file that the build compiles. A file that the build does not compile, or a header that only
    unchecked files include, is checked on its own, and clang-tidy takes its flags from the nearest unit.
    """
    units = {pathlib.Path(entry["file"]) for entry in json.loads((build / "compile_commands.json").read_text())}
    contents = {unit: includes(unit) & checked for unit in units if unit.is_relative_to(build)}
    contents = {unit: sources for unit, sources in contents.items() if sources}
    seen = set().union(*contents.values(), *map(includes, checked))
    contents.update({path: {path} for path in checked - seen})
    return sorted(contents, key=lambda unit: -sum(path.stat().st_size for path in contents[unit]))


def findings(build, unit, checked):
    """What clang-tidy reports about checked files in one unit, and why it failed if it could not compile the unit."""
    done = subprocess.run(["clang-tidy-22", "-p", build, "--quiet", f"--config-file={house.ROOT / '.clang-tidy'}", unit],
                          capture_output=True, text=True)
    diagnostics = list(DIAGNOSTIC.finditer(done.stdout))
    if done.returncode < 0 or (done.returncode != 0 and not diagnostics):
        return {f"{unit}: clang-tidy ended with {done.returncode}: {done.stdout}{done.stderr}"}
    return {found[0] for found in diagnostics
            if pathlib.Path(found[1]).resolve() in checked or found[0].endswith("[clang-diagnostic-error]")}


def check(build, units, checked):
    """All findings of `units` in the files `checked`, sorted."""
    precompiled = re.findall(r"^build (\S+\.pch):", (build / "build.ninja").read_text(), re.MULTILINE)
    if precompiled:
        subprocess.run(["ninja", "-C", build, "--quiet", *precompiled], check=True)
    control = build / "tidy_control.cpp"
    control.write_text("#include <string>\nbool is_empty(const std::string& text) { return text.size() == 0; }\n")
    if "readability-container-size-empty" not in "".join(findings(build, control, {control})):
        return [f"{control}: clang-tidy misses a known finding"]
    with concurrent.futures.ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool:
        return sorted(set().union(*pool.map(lambda unit: findings(build, unit, checked), units)))


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("build", nargs="?", default=house.ROOT / "build" / "clang", help="a directory that was configured for clang")
    parser.add_argument("--changed", action="store_true")
    options = parser.parse_args()
    build = pathlib.Path(options.build).resolve()
    if not (build / "compile_commands.json").exists():
        parser.error(f"{build} is not configured: run cmake --preset clang")
    checked = {house.ROOT / path for path in set(house.sources()) - house.unchecked()}
    units = all_units = inputs(build, checked)
    if options.changed:
        changed = {house.ROOT / name for name in sys.stdin.read().splitlines()}
        units = [unit for unit in all_units if is_affected(unit, changed)]
    found = check(build, units, checked)
    print(*found, f"clang-tidy: {len(found)} findings in {len(units)} of {len(all_units)} units", sep="\n")
    return 1 if found else 0


if __name__ == "__main__":
    sys.exit(main())
