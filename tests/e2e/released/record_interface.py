#!/usr/bin/env python3
"""record_interface.py BUILDS COMMIT: replaces the lists with those of the programs in BUILDS/COMMIT. See README.md."""

import pathlib
import sys

sys.path[:0] = [str(pathlib.Path(__file__).resolve().parents[2] / "support")]

from released_interface import PROGRAMS, command_line, outputs, takes_setting
from released_support import ANNOUNCE, RELEASED, Sandbox

# A key is recorded with the first of these that it accepts.
VALUES = ("1", "127.0.0.1", "127.0.0.1:1", "10.0.0.0/8", "text", "info", "fleet", "allowed", "v1", "skip", "size", "id", "high", "link", "seeding", "1MiB", "100%",
          ANNOUNCE, "a=10.0.0.0/8", "user:a-long-password", "key.toml", "08:00-18:00 up=1MB/s")
RUNS = 3


def settings(box):
    found = set()
    for line in command_line(box):
        command, option = line.split(" | ")
        name, _, has_value = option.partition(" ")
        if not name.startswith("--") or name in ("--help", "--help-all", "--version", "--config"):
            continue
        tried = (f"{name[2:]} = {value}" for value in ([f'"{value}"' for value in VALUES] if has_value else ["true"]))
        if setting := next((setting for setting in tried if takes_setting(box, command, setting)), None):
            found.add(f"{command} | {setting}")
        else:
            print(f"no value found for {line}", file=sys.stderr)
    return found


def record(builds, commit):
    def observe(function):
        with Sandbox(dict.fromkeys(PROGRAMS, builds / commit)) as box:
            return function(box)

    runs = [observe(outputs) for _ in range(RUNS)]
    for fact in sorted(set.union(*runs) - set.intersection(*runs)):
        print(f"left out, because it is not in every run: {fact}", file=sys.stderr)
    for part, facts in (("options", observe(command_line)), ("settings", observe(settings)), ("outputs", set.intersection(*runs))):
        # A line with a type implies the line with the path alone.
        facts -= {fact.rpartition(" is ")[0] for fact in facts}
        (RELEASED / f"{part}.txt").write_text("".join(f"{fact}\n" for fact in sorted(facts)))


if __name__ == "__main__":
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    record(pathlib.Path(sys.argv[1]).resolve(), sys.argv[2])
