#!/usr/bin/env python3
"""Runs clang-tidy, with the checks of .clang-tidy, on every C++ file that unchecked.txt does not list.

    tests/house/tidy.py [BUILD]      BUILD is a directory that was configured for clang (build/clang)
"""

import concurrent.futures
import json
import os
import pathlib
import re
import subprocess
import sys

import house

INCLUDE = re.compile(r'^#include "([^"]+)"', re.MULTILINE)
DIAGNOSTIC = re.compile(r"^(.+?):\d+:\d+: (?:warning|error): .*$", re.MULTILINE)


def includes(path):
    """The files that `path` includes directly, by a path from the root, from lib/, from its own directory, or absolute."""
    return {(base / name).resolve() for name in INCLUDE.findall(path.read_text()) for base in (house.ROOT, house.ROOT / "lib", path.parent)}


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


def plugin_options(build):
    """Builds the plugin that keeps the checks out of system headers, and returns the options that load it."""
    headers = "-isystem" + subprocess.check_output(["llvm-config", "--includedir"], text=True).strip()
    plugin = build / "skip_system_headers.so"
    subprocess.run(["clang++", "-std=c++17", "-shared", "-fPIC", headers, house.ROOT / "tests/house/skip_system_headers.cpp", "-o", plugin], check=True)
    return [f"--load={plugin}", f"--extra-arg={headers}"]  # the plugin's own source is checked too


def findings(build, unit, checked, options):
    """What clang-tidy reports about checked files in one unit, and why it failed if it could not compile the unit."""
    done = subprocess.run(["clang-tidy", "-p", build, "--quiet", f"--config-file={house.ROOT / '.clang-tidy'}", *options, unit],
                          capture_output=True, text=True)
    diagnostics = list(DIAGNOSTIC.finditer(done.stdout))
    if done.returncode < 0 or (done.returncode != 0 and not diagnostics):
        return {f"{unit}: clang-tidy ended with {done.returncode}: {done.stdout}{done.stderr}"}
    return {found[0] for found in diagnostics
            if pathlib.Path(found[1]).resolve() in checked or found[0].endswith("[clang-diagnostic-error]")}


def check(build, checked):
    """All findings in the files `checked`, sorted."""
    options = plugin_options(build)
    control = build / "tidy_control.cpp"
    control.write_text("#include <string>\nbool is_empty(const std::string& text) { return text.size() == 0; }\n")
    if "readability-container-size-empty" not in "".join(findings(build, control, {control}, options)):
        return [f"{control}: clang-tidy with the plugin misses a known finding"]
    with concurrent.futures.ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool:
        return sorted(set().union(*pool.map(lambda unit: findings(build, unit, checked, options), inputs(build, checked))))


def main(arguments):
    build = pathlib.Path(arguments[0] if arguments else house.ROOT / "build" / "clang").resolve()
    if not (build / "compile_commands.json").exists():
        print(f"{build} is not configured: run cmake --preset clang\n{__doc__}", file=sys.stderr)
        return 2
    checked = {house.ROOT / path for path in set(house.sources()) - house.unchecked()}
    found = check(build, checked)
    print(*found, f"clang-tidy: {len(found)} findings in {len(checked)} files", sep="\n")
    return 1 if found else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
