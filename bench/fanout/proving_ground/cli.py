"""The command bench/fanout/run."""

import argparse

from harness import guard, options

from .options import conditions_from, run_parser
from .session import Session, all_well, fleets_of, join, read_record, show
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
    return 0 if present(session.record()) else 1


def together(arguments):
    """Several runs' JSON in one table."""
    parser = argparse.ArgumentParser(
        prog="bench/fanout/run table",
        description="Prints the tables of earlier runs, with the races of several files on the same links in one table.")
    parser.add_argument("files", metavar="FILE", nargs="+", help="what --json wrote")
    asked = parser.parse_args(arguments)
    present(join([read_record(file) for file in asked.files]))
    return 0


def present(record):
    """Prints the tables; whether every host of every race has the content."""
    fleets = list(fleets_of(record))
    for conditions, rows, curl_s in fleets:
        show(rows, conditions, curl_s)
    return all(all_well(rows) for _, rows, _ in fleets)
