"""A measurement from its conditions to its results: the guard, the races one after the other, JSON, table."""

import dataclasses
import json
import pathlib
import resource
import sys

from harness import results
from harness.command import say
from harness.content import random_file
from harness.guard import Guard
from harness.strategies import STRATEGIES
from harness.testbed.conditions import Conditions
from harness.testbed.testbed import SERVE_S

from . import race_table, row
from .race import Race, default_limit

_BUILD_UP_S = 300  # real seconds for one race's network, its servers' start, and the verification after it


class Session:
    """Context manager. `run` may be called several times in it, for several fleets."""

    def __init__(self, options, fleets):
        self._options = options
        self._versions = {}
        strategies = [STRATEGIES[name] for name in options.strategies]
        for strategy in strategies:
            self._versions.update(strategy.versions())
        limits = sum(_real_limit(fleet, options.limit or default_limit(fleet, strategy))
                     for fleet in fleets for strategy in strategies) * options.rounds
        curls = 0 if options.no_curl else sum(_real_limit(fleet, default_limit(_alone(fleet), STRATEGIES["leader"]))
                                              for fleet in fleets)
        self._guard = Guard(options.dir, "fanout", limits + curls)
        self.folder = self._guard.folder
        self._count = 0
        self._results = []
        _raise_file_limit(8 * max(fleet.hosts for fleet in fleets) + 1000)

    def __enter__(self):
        self._facts = results.begin()
        self._guard.__enter__()
        return self

    def __exit__(self, *what):
        if self._options.json and self._results:
            results.write(self._options.json, self.record())
        return self._guard.__exit__(*what)

    def run(self, conditions):
        """Races all strategies in this fleet. They take turns, so that a change in the machine's speed affects all of them."""
        source = self.folder / f"content-{conditions.size}.bin"
        if not source.exists():
            random_file(source, conditions.size)
        curl_s = None
        if not self._options.no_curl:
            alone = self._race(_alone(conditions), "leader", source, keep=None)
            curl_s = alone["makespan_s"]
        result = {"conditions": conditions.as_json(), "curl_s": curl_s, "races": []}
        self._results.append(result)
        for number in range(self._options.rounds):
            for name in self._options.strategies:
                keep = self._options.keep and pathlib.Path(self._options.keep) / (
                    f"{name}-{conditions.hosts}" + (f"-{number + 1}" if self._options.rounds > 1 else ""))
                result["races"].append(self._race(conditions, name, source, keep))

    def _race(self, conditions, name, source, keep):
        self._count += 1
        race = Race(conditions, STRATEGIES[name], self._options.tracker, self.folder / f"race-{self._count}", source,
                    self._options.limit, keep, say)
        try:
            return race.run()
        finally:
            say(None)

    def record(self):
        """All races so far, as --json writes them."""
        return {**self._facts, "versions": self._versions, "tracker": self._options.tracker, "results": self._results}


def read_record(file):
    return results.read(file, lambda record: record["results"][0]["conditions"]["hosts"])


def join(records):
    """Several runs as one: the last one's facts, and all races under the same conditions together."""
    joined, found = {}, {}
    for record in records:
        joined = {**record, "versions": {**joined.get("versions", {}), **record.get("versions", {})}}
        for result in record["results"]:
            # A file of an earlier version lacks the conditions that came later: they were as their defaults are.
            conditions = Conditions.from_json(result["conditions"]).as_json()
            one = found.setdefault(json.dumps(conditions, sort_keys=True),
                                   {"conditions": conditions, "curl_s": None, "races": []})
            one["curl_s"] = one["curl_s"] or result["curl_s"]
            one["races"] += result["races"]
    return {**joined, "results": sorted(found.values(), key=lambda result: result["conditions"]["hosts"])}


def fleets_of(record):
    """For each of the conditions: (conditions, merged rows, seconds of one curl or None)."""
    for result in record["results"]:
        by_name = {}
        for race in result["races"]:
            by_name.setdefault(race["strategy"], []).append(race)
        yield Conditions.from_json(result["conditions"]), [row.merge(races) for races in by_name.values()], result["curl_s"]


def show(rows, conditions, curl_s):
    """Prints the table of one fleet."""
    print(race_table.legend(conditions, curl_s) + "\n")
    print(race_table.table(rows, curl_s) + "\n", flush=True)
    if conditions.is_large:
        print(race_table.thread_table(rows) + "\n", flush=True)
    for race in rows:
        for failure in race["failures"]:
            print(f"{race['strategy']}: {failure}", file=sys.stderr)


def all_well(rows):
    """True where every host of every race has the content."""
    return all(not row["left_behind"] and not row["wrong"] and row.get("repeats_finished", 1) == row.get("repeats", 1)
               for row in rows)


def _real_limit(fleet, limit):
    """Real seconds that one race may take in all. `limit`: of the race itself, in the programs' time."""
    return (limit + SERVE_S) * fleet.time_scale + _BUILD_UP_S


def _alone(conditions):
    """One host on the same links, nothing else going on."""
    return dataclasses.replace(conditions, hosts=1, racks=0, uplink=None, slow=[], kill=[], join=[], mix=[],
                               origin_leaves=None)


def _raise_file_limit(needed):
    """A race of 1,000 hosts keeps several descriptors a host open."""
    soft, hard = resource.getrlimit(resource.RLIMIT_NOFILE)
    if soft < needed:
        resource.setrlimit(resource.RLIMIT_NOFILE, (needed, max(hard, needed)))
