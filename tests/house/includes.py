#!/usr/bin/env python3
"""Checks that every C++ source compiles on its own, with the flags of the `dev` preset.

A unity build hides a missing include or declaration. The check generates no code, so it is quicker than a build, but finds no link errors.
"""

import argparse
import concurrent.futures
import json
import os
import pathlib
import subprocess
import sys

import house

BUILD = house.ROOT / "build" / "dev"


def compiles(command: str) -> bool:
    done = subprocess.run(command, shell=True, cwd=BUILD, capture_output=True, text=True)
    print(done.stderr, end="", flush=True)
    return done.returncode == 0


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("sources", nargs="*", type=pathlib.Path, help="only these files")
    selected = {path.resolve() for path in parser.parse_args().sources}
    subprocess.run(["cmake", "--preset", "dev", "--log-level=warning"], cwd=house.ROOT, check=True)
    units = [(pathlib.Path(entry["file"]), entry["command"]) for entry in json.loads((BUILD / "compile_commands.json").read_text())]
    if unknown := selected - {path for path, _ in units}:
        parser.error(f"the build does not compile {min(unknown)}")
    precompiled = [f"{path.relative_to(BUILD).with_suffix('.gch')}" for path, _ in units if path.name == "cmake_pch.hxx.cxx"]
    subprocess.run(["ninja", "-C", BUILD, "--quiet", *precompiled], check=True)
    sources = [(path, command) for path, command in units if path.suffix == ".cpp" and (not selected or path in selected)]
    with concurrent.futures.ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool:
        results = pool.map(compiles, (f"{command} -fsyntax-only" for _, command in sources))
        failed = [path for (path, _), passed in zip(sources, results) if not passed]
    print(*failed, f"{len(failed)} of {len(sources)} sources do not compile on their own", sep="\n")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
