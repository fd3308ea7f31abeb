"""Runs the chosen cases of a benchmark of the mirror, and prints and records their medians."""

import argparse
import pathlib
from collections.abc import Callable, Mapping
from typing import Any

from harness import guard, results, table

Figures = dict[str, float]


def run_cases(cases: Mapping[str, Callable[[argparse.Namespace, pathlib.Path], Figures]], asked: argparse.Namespace) -> None:
    record: dict[str, Any] = {**results.begin(), "options": vars(asked), "cases": {}}
    rows = table.Growing("case      ", "figure".ljust(34), f"median of {asked.rounds}")
    with guard.Guard(asked.dir, "mirror", 3600 * asked.rounds) as guarded:
        for case in asked.cases:
            rounds = [cases[case](asked, guarded.folder.resolve()) for _ in range(asked.rounds)]
            record["cases"][case] = {"medians": results.medians(rounds), "rounds": rounds}
            for figure, value in record["cases"][case]["medians"].items():
                rows.add(case, figure, f"{value:.2f}")
            results.write(asked.json, record)
