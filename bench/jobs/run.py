#!/usr/bin/env -S python3 -B
"""Times common jobs with default options, each beside the program that a user would take instead. Needs root.

Each group has its own hosts in namespaces, which share the machine's processors and disk. Links are unlimited unless a group says otherwise.
Times are from the command to its exit, and "ratio" is shoal's divided by the rival's. "CPU" counts the whole machine during shoal's job.
The rows for large trees run only once. The last table has the worst ratio first.

examples:
  bench/jobs/run.py --list
  bench/jobs/run.py listing get-small.magnet
  bench/jobs/run.py --percent 10 --rounds 1"""

import contextlib
import pathlib
import sys
from typing import Any

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1]))

from harness import command, guard, options, results, table  # noqa: E402
from common_jobs import daemons, fleets, swarms, transfers  # noqa: E402
from common_jobs.site import Group, Row, Site  # noqa: E402

GROUPS: dict[str, Group] = {**transfers.GROUPS, **daemons.GROUPS, **fleets.GROUPS, **swarms.GROUPS}
HEADS = ("row".ljust(32), "shoal s", "CPU s", "rival".ljust(28), "rival s", "ratio")


def cells(row: Row) -> list[str]:
    return [row.name, f"{row.ours.seconds:.3g}", f"{row.ours.processor_seconds:.2g}", row.rival, f"{row.theirs.seconds:.3g}", f"{row.ratio:.2f}"]


def main(arguments: list[str]) -> None:
    parser = options.parser(__file__, __doc__, rounds=3, dir=True)
    parser.add_argument("rows", nargs="*", metavar="GROUP[.ROW]", help="(all)")
    parser.add_argument("--list", action="store_true", help="print the groups with their rows")
    parser.add_argument("--percent", type=options.checked(options.whole), default=100, metavar="N", help="of the sizes and counts (100)")
    asked = options.parse(parser, arguments)
    if asked.list:
        for name, group in GROUPS.items():
            print(f"{name}: {' '.join(group.rows)}\n    {group.about}")
        return
    known = {f"{name}.{row}": name for name, group in GROUPS.items() for row in group.rows}
    if unknown := [name for name in asked.rows if name not in known and name not in GROUPS]:
        raise command.UsageError(f"no row {unknown[0]}: --list names them")
    wanted = [row for row, group in known.items() if not asked.rows or row in asked.rows or group in asked.rows]
    record: dict[str, Any] = {**results.begin(), "options": vars(asked)}
    shown, rows, failed = table.Growing(*HEADS), [], []

    def report(row: Row) -> None:
        rows.append(row)
        shown.add(*cells(row))
        results.write(asked.json, {**record, "rows": [one.as_json() for one in rows]})

    for name in dict.fromkeys(known[row] for row in wanted):
        try:
            with contextlib.ExitStack() as stack:
                folder = stack.enter_context(guard.Guard(asked.dir, "jobs", 600 * asked.rounds)).folder
                GROUPS[name].run(Site(stack, folder, name, wanted, asked, report))
        except (command.Failure, AssertionError) as error:
            print(f"{name} failed: {error}", file=sys.stderr, flush=True)
            failed.append(name)
    print("\n" + table.draw([[head.strip() for head in HEADS], *map(cells, sorted(rows, key=lambda row: -row.ratio))]))
    if failed:
        raise command.Failure(f"failed: {', '.join(failed)}")


if __name__ == "__main__":
    sys.exit(command.run(__file__, main))
