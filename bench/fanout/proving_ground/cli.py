"""The command bench/fanout/run."""

import argparse

from harness import guard, options, units

from .options import conditions_from, run_parser
from .session import Session, all_well, draw, fleets_of, join, read_record, show
from .simulation import simulate


def run(arguments):
    """0 all hosts complete, 1 not all."""
    if arguments[:1] == ["table"]:
        return together(arguments[1:])
    if arguments[:1] == ["sweep"]:
        parser = argparse.ArgumentParser(prog="bench/fanout/run sweep", description="Removes what dead runs left behind.")
        parser.parse_args(arguments[1:])
        print(f"cleaned up after {guard.sweep()} dead runs")
        return 0
    if "--simulate" in arguments:
        return simulate([argument for argument in arguments if argument != "--simulate"])
    parser = run_parser()
    asked = options.parse(parser, arguments)
    fleets = [conditions_from(parser, asked, hosts=count) for count in asked.hosts]
    with Session(asked, fleets) as session:
        for conditions in fleets:
            session.run(conditions)
    return 0 if present(session.record(), asked.plot) else 1


def together(arguments):
    """Several runs' JSON in one table and one picture."""
    parser = argparse.ArgumentParser(
        prog="bench/fanout/run table",
        description="Prints the tables of earlier runs, with the races of several files on the same links in one table.")
    parser.add_argument("files", metavar="FILE", nargs="+", help="what --json wrote")
    parser.add_argument("--plot", metavar="STEM", help="draw the completion curves: STEM.svg and STEM.png")
    asked = parser.parse_args(arguments)
    present(join([read_record(file) for file in asked.files]), asked.plot)
    return 0


def present(record, plot):
    """The tables and the picture; whether every host of every race has the content."""
    fleets = list(fleets_of(record))
    for conditions, rows, curl_s in fleets:
        show(rows, conditions, curl_s)
    some = fleets[0][0]
    draw(plot, [(f"{conditions.hosts} hosts", rows) for conditions, rows, _ in fleets],
         _title(some, some.hosts if len(fleets) == 1 else "N"))
    return all(all_well(rows) for _, rows, _ in fleets)


def _title(conditions, hosts):
    slow = f" (time slowed {conditions.time_scale} times)" if conditions.time_scale > 1 else ""
    return f"{units.show_size(conditions.size)} to {hosts} hosts at {units.show_rate(conditions.seen_rate(conditions.rate))}{slow}"
