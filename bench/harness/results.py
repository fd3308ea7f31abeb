"""The JSON of a measurement."""

import datetime
import json
import pathlib
import statistics

from . import machine
from .command import UsageError


def begin():
    """What every record begins with. To be called before anything is started: it looks how busy the machine is with something else."""
    return {**stamp(), "busy_before": machine.look_before()}


def stamp():
    """When, and on what."""
    return {"date": datetime.datetime.now(datetime.timezone.utc).isoformat(timespec="seconds"), "machine": machine.describe()}


def medians(rows: list[dict]) -> dict:
    """One row for several rounds: the median of each figure, also within dictionaries, over the rounds that have it."""
    merged = {}
    for key in dict.fromkeys(key for row in rows for key in row):
        values = [row[key] for row in rows if key in row]
        if isinstance(values[0], dict):
            merged[key] = medians(values)
        else:
            merged[key] = statistics.median(values) if isinstance(values[0], (int, float)) else values[0]
    return merged


def write(file, record):
    """To what --json named, if anything. Renamed into place: whoever reads it while a bench writes it again and again has all of it."""
    if file:
        path = pathlib.Path(file)
        path.parent.mkdir(parents=True, exist_ok=True)
        part = path.with_name(path.name + ".part")
        part.write_text(json.dumps(record, indent=1) + "\n", encoding="utf-8")
        part.replace(path)


def read(file, check):
    """A record that `write` wrote. `check(record)` looks up what it must have."""
    try:
        record = json.loads(pathlib.Path(file).read_text(encoding="utf-8"))
        check(record)
    except (OSError, ValueError, LookupError, TypeError) as error:
        raise UsageError(f"{file}: not the JSON of a run: {error}") from error
    return record
