#!/usr/bin/env -S python3 -B
"""Draws the time against the number of hosts for one server, ten servers and shoal, and prints the points. Needs gnuplot.

example:
  bench/fanout/chart.py small.json large.json simulated.json docs/hosts.svg"""

import argparse
import pathlib
import statistics
import subprocess
import sys
from typing import Any

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1]))

from harness import command, results, table  # noqa: E402
from shoal_testing.tools import tool  # noqa: E402

Points = dict[int, float]  # hosts: time in copies
DESIGNS = {"leader": ("one server", "#d55e00"), "mirrors": ("ten servers", "#8c6d00"), "shoal": ("shoal", "#0072b2")}
SETTINGS = """set terminal svg size 720,400 font "sans-serif,13" background "white" name "hosts"
set logscale xy
set xrange [1.6:2600]
set yrange [0.8:1500]
set xtics (2, 10, 20, 100, "1,000" 1000) nomirror
set ytics (1, 2, 10, 100, "1,000" 1000) nomirror
set xlabel "hosts"
set ylabel "time in copies"
set border 3 lc "#888888"
set grid ytics lt 1 lc "#e4e4e4"
set key top left reverse Left
"""


def medians(runs: list[dict[str, Any]]) -> Points:
    if any(run["ratio_bound"] is None for run in runs):
        raise command.Failure("a run did not complete")
    return {hosts: statistics.median(run["ratio_bound"] for run in runs if run["hosts"] == hosts) for hosts in sorted({run["hosts"] for run in runs})}


def measured_points(records: list[dict[str, Any]]) -> dict[str, Points]:
    races = [race for record in records for result in record["results"] for race in result["races"]]
    return {strategy: medians([race for race in races if race["strategy"] == strategy]) for strategy in DESIGNS}


def script(measured: dict[str, Points], simulated: Points) -> str:
    lines = [SETTINGS]
    plots: list[str] = []

    def plot(points: Points, style: str) -> None:
        name = f"$points{len(plots)}"
        lines.extend([f"{name} << END", *(f"{hosts} {copies}" for hosts, copies in points.items()), "END"])
        plots.append(f"{name} notitle with {style}")

    most = max(simulated)
    servers = {"leader": 1, "mirrors": 10}
    for strategy, (name, colour) in DESIGNS.items():
        if strategy in servers:
            further = {hosts: max(1, hosts / servers[strategy]) for hosts in (2, 10, most)}
            plot(further, f'lines dt 2 lw 1.5 lc "{colour}"')
        else:
            further = simulated
            plot(further, f'linespoints pt 6 ps 0.9 lc "{colour}"')
        plot(measured[strategy], f'points pt 7 ps 0.8 lc "{colour}"')
        lines.append(f'set label "{name}" at {most * 1.12},{further[most]} tc "{colour}"')
    plots += ['keyentry title "measured, scaled" with points pt 7 lc "#444444"', 'keyentry title "simulated" with points pt 6 lc "#444444"',
              'keyentry title "computed" with lines dt 2 lc "#444444"']
    return "\n".join([*lines, "plot " + ", ".join(plots), ""])


def main(arguments: list[str]) -> None:
    parser = argparse.ArgumentParser(prog=command.title(__file__), description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("measured", nargs="+", help=f"JSON files of bench/fanout/run, which together have the strategies {','.join(DESIGNS)}")
    parser.add_argument("simulated", help="the JSON of bench/fanout/run --simulate")
    parser.add_argument("chart", type=pathlib.Path, help="the SVG file to write")
    asked = parser.parse_args(arguments)
    measured = measured_points([results.read(file, lambda record: record["results"][0]["races"]) for file in asked.measured])
    simulated = medians(results.read(asked.simulated, lambda record: record["runs"][0])["runs"])
    drawn = subprocess.run([tool("gnuplot")], input=script(measured, simulated), stdout=subprocess.PIPE, text=True, check=True)
    asked.chart.write_text(drawn.stdout)
    rows = table.Growing("design          ", "hosts", "time in copies")
    for name, points in [*((DESIGNS[strategy][0], points) for strategy, points in measured.items()), ("shoal, simulated", simulated)]:
        for hosts, copies in points.items():
            rows.add(name, str(hosts), f"{copies:.2f}")


if __name__ == "__main__":
    sys.exit(command.run(__file__, main))
