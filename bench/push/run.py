#!/usr/bin/env -S python3 -B
"""Times `shoal push` and its rivals from command to exit, on the same content and on hosts with a real sshd. Needs root.

whole_job/cases.py defines the cases. Every copy is compared with the original. publish ends when the last follower has switched.
"copies" is the time divided by that of sending the content once over one link, and "worst" is that of the slowest round.
Launch, transfer and exit add up to the time; "reading" runs beside them, and gives the time at which the source was hashed.
If "busy" exceeds 70 %, the machine may have limited the result. All cases need 20 GB of disk.

examples:
  bench/push/run.py --cases warm,uncached --json push.json
  bench/push/run.py --cases warm --tools push --push-options=--no-tls"""

import argparse
import concurrent.futures
import contextlib
import dataclasses
import pathlib
import shlex
import sys
from collections.abc import Callable
from typing import Any

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1]))

from harness import command, guard, options, results, table, units  # noqa: E402
from shoal_testing.sshd import Cluster  # noqa: E402
from shoal_testing.tools import tool  # noqa: E402
from whole_job import projection  # noqa: E402
from whole_job.cases import CASES, STEPS, Case  # noqa: E402
from whole_job.original import Original, remove_trees  # noqa: E402
from whole_job.tools import PROGRAMS, Tools  # noqa: E402
from whole_job.trial import Row, Trial  # noqa: E402

FIGURES = ("seconds", "copies", "worst", "launch", "reading", "transfer", "exit", "median_host")


def parse(arguments: list[str]) -> argparse.Namespace:
    parser = options.parser(__file__, __doc__, rounds=3, dir=True)
    parser.add_argument("--cases", type=options.names("case", CASES), default=list(CASES), metavar="NAMES", help=f"({','.join(CASES)})")
    parser.add_argument("--push-options", type=options.checked(shlex.split), default=[], metavar="OPTIONS", help="written with '='")
    changes = parser.add_argument_group("instead of the case's own")
    changes.add_argument("--tools", type=options.names("tool", PROGRAMS), metavar="NAMES", help=f"of {','.join(PROGRAMS)}")
    changes.add_argument("--steps", type=options.names("step", STEPS), metavar="NAMES", help=f"of {','.join(STEPS)}")
    changes.add_argument("--hosts", type=options.checked(options.whole), metavar="N")
    changes.add_argument("--files", type=options.checked(options.whole), metavar="N")
    changes.add_argument("--size", type=options.checked(units.size), metavar="SIZE")
    changes.add_argument("--rate", type=options.checked(units.rate), help="of every link")
    asked: argparse.Namespace = options.parse(parser, arguments)
    return asked


def measure(case: Case, asked: argparse.Namespace) -> dict[str, Any]:
    """The medians and the rounds, by tool and step. The tools take turns."""
    bare = [f"node{number + 1}" for number in range(case.hosts) if case.install]
    with contextlib.ExitStack() as stack:
        folder = stack.enter_context(guard.Guard(asked.dir, "push", case.time_limit * (len(case.tools) + 1) * len(case.steps) * asked.rounds)).folder
        original = Original(folder / "source" / "model", case)
        stack.callback(remove_trees, [original.path])

        def new_hosts(label: str) -> tuple[Trial, Callable[[str], dict[str, Row]]]:
            cluster = stack.enter_context(Cluster(folder / label, case.hosts, without_shoal=bare, prefix=guard.PREFIX, silent=True, mtu=case.mtu))
            trial, tools = Trial(case, cluster, original), Tools(cluster, case, asked.push_options)
            return trial, lambda name: trial.measure(name, getattr(tools, name))

        trial, in_turn = new_hosts("hosts")
        login_cost = trial.login_cost() if case.threads else 0
        rounds = [{name: in_turn(name) for name in case.tools if name not in case.concurrent} for _ in range(asked.rounds)]
        jobs = [(one, name, new_hosts(f"{name}{number}")[1]) for number, one in enumerate(rounds) for name in case.tools if name in case.concurrent]
        with concurrent.futures.ThreadPoolExecutor(max(1, len(jobs))) as pool:
            for one, name, result in [(one, name, pool.submit(job, name)) for one, name, job in jobs]:
                one[name] = result.result()
    medians = results.medians(rounds)
    for name in case.tools if case.rate else ():
        for step in case.steps:
            medians[name][step]["worst"] = max(one[name][step]["copies"] for one in rounds)
            if case.threads:
                medians[name][f"{step} {projection.HOSTS}"] = projection.project(case, medians[name][step], login_cost)
    return {"case": dataclasses.asdict(case), "tools": medians, "rounds": rounds, "login_cost": login_cost}


def cells(row: Row) -> list[str]:
    costs = [f"{row['origin_bytes'] / 1e6:.1f}", f"{row['memory_bytes'] / 1e6:.0f}", f"{row['busy']:.0%}"] if "busy" in row else [""] * 3
    return [*(f"{row[key]:.2f}" if key in row else "" for key in FIGURES), *costs]


def main(arguments: list[str]) -> None:
    asked = parse(arguments)
    changes = {key: value for key in ("tools", "steps", "hosts", "files", "size", "rate") if (value := getattr(asked, key))}
    cases = {name: dataclasses.replace(CASES[name], **changes) for name in asked.cases}
    for case in cases.values():  # a missing program must not show only after the first measurement
        if "publish" in case.tools and "unchanged" in case.steps:
            raise command.UsageError("publish makes no release of unchanged content")
        for name in case.tools:
            tool(PROGRAMS[name])
            if case.time_scale > 1 and name not in ("push", "publish"):
                raise command.UsageError(f"only push and publish can run with slowed threads, and {name} cannot")
    record: dict[str, Any] = {**results.begin(), "options": vars(asked), "cases": {}}
    shown = table.Growing("case        ", "tool   ", "step      ", *(key.replace("_", " ") for key in FIGURES), "origin MB", "memory MB", "busy")
    for title, case in cases.items():
        record["cases"][title] = measure(case, asked)
        for name, steps in record["cases"][title]["tools"].items():
            for step, row in steps.items():
                shown.add(title + " (slowed)" * (case.time_scale > 1), name, step, *cells(row))
        results.write(asked.json, record)
    if any(case.threads for case in cases.values()):
        costs = ", ".join(f"{one['login_cost']:.3f} s" for one in record["cases"].values() if one["login_cost"])
        print(f"\n{projection.METHOD}\nProcessor time of a login: {costs}")


if __name__ == "__main__":
    sys.exit(command.run(__file__, main))
