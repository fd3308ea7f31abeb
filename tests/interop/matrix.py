#!/usr/bin/env -S python3 -B
"""Tries each client of Debian 12, and webtorrent, with shoal, as the origin and as the leecher, over every kind of torrent and connection.

    tests/interop/matrix.py BIN                        a table in Markdown
    tests/interop/matrix.py BIN --json matrix.json     every cell too, with versions and what went wrong
    tests/interop/matrix.py BIN --write                the table into docs/interop.md
    tests/interop/matrix.py BIN --clients aria2 --kinds magnet,hybrid --trackers opentracker

BIN is the folder of the built programs. In each cell tracker, origin and leecher are hosts of their own, the tracker is the one way
to find a peer, and all bytes are compared. webtorrent is npm's: SHOAL_WEBTORRENT names a folder in which
`npm install webtorrent@1.9.7` was run. Exit code 1: a client that can do it did not get the same bytes. Needs root.
"""

import argparse
import concurrent.futures
import contextlib
import dataclasses
import functools
import json
import os
import pathlib
import re
import signal
import sys
import tempfile
import time

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "tests" / "support"))

from shoal_testing import clients, content  # noqa: E402
from shoal_testing.clients.place import Choices, Place  # noqa: E402
from shoal_testing.clients.webtorrent import WebTorrent  # noqa: E402
from shoal_testing.network import Network  # noqa: E402
from shoal_testing.processes import PATIENCE, Background, run, wait_until  # noqa: E402
from shoal_testing.swarm_hosts import web_server  # noqa: E402
from shoal_testing.tools import program, tool  # noqa: E402

DOCUMENT = ROOT / "docs" / "interop.md"
BEGIN, END = "<!-- tests/interop/matrix.py writes this -->", "<!-- until here -->"

ORIGIN, LEECHER = "origin", "leecher"
ROLES = (ORIGIN, LEECHER)
TRACKERS = ("shoal-tracker", "opentracker")

# Transmission as the daemon: its command line program chooses no files.
CLIENTS = {"aria2": clients.ALL["aria2"], "Transmission": clients.ALL["transmission-daemon"], "qBittorrent": clients.ALL["qbittorrent"],
           "rTorrent": clients.ALL["rtorrent"], "Deluge": clients.ALL["deluge"], "libtorrent": clients.ALL["libtorrent"],
           "webtorrent": WebTorrent()}

# Pieces of 64 KiB: each file begins and ends within one that it shares.
FILES = {"config.json": 3_001, "weights-1.bin": 1_500_007, "weights-2.bin": 900_001}
UNWANTED = "weights-1.bin"


@dataclasses.dataclass(frozen=True)
class Kind:
    """What is asked of a client in one column."""
    title: str
    create: tuple = ()        # of torrentgen
    magnet: bool = False      # the leecher has the link alone
    web_seed: bool = False    # nobody has the content but a web server
    ipv6: bool = False        # origin and leecher have no IPv4
    encrypted: str = ""       # who speaks to nobody in plain: `client` or `shoal`
    some_files: bool = False  # the leecher wants two of three


KINDS = {
    "v1": Kind("v1"),
    "hybrid": Kind("hybrid", ("--format", "hybrid")),
    "v2": Kind("v2 only", ("--format", "v2")),
    "private": Kind("private", ("--private",)),
    "magnet": Kind("magnet link", magnet=True),
    "web-seed": Kind("web seed", web_seed=True),
    "encrypted": Kind("it requires encryption", encrypted="client"),
    "shoal-encrypted": Kind("shoal requires encryption", encrypted="shoal"),
    "ipv6": Kind("IPv6 only", ipv6=True),
    "some-files": Kind("some files", some_files=True),
}

# Connections between peers are none of a tracker's business.
_KINDS_FOR_TRACKERS = ("v1", "hybrid", "v2", "private", "magnet", "ipv6")

# What a client cannot do, and who says so. Such a cell is not tried.
LACKS = {
    ("aria2", "hybrid"): "aria2 1.36 computes a different info-hash for a hybrid torrent",
    ("aria2", "v2"): "aria2 1.36: \"Missing pieces in torrent metainfo\"",
    ("Transmission", "hybrid"): "Transmission 3.00: \"Error parsing .torrent file\"",
    ("Transmission", "v2"): "Transmission 3.00: \"Error parsing .torrent file\"",
    ("webtorrent", ORIGIN, "hybrid"): "webtorrent 1.9 treats pad files (BEP 47) as real files",
    ("webtorrent", "encrypted"): "webtorrent 1.9 offers encryption, but cannot require it",
    ("webtorrent", "shoal-encrypted"): "webtorrent 1.9 accepts encrypted connections only with its option `secure`",
    ("webtorrent", "v2"): "webtorrent 1.9: \"Torrent is missing required field: info.pieces\"",
    ("rTorrent", ORIGIN, "hybrid"): "rTorrent 0.9.8 treats pad files (BEP 47) as real files",
    ("rTorrent", "web-seed"): "rTorrent 0.9.8 lacks web seeds",
    ("rTorrent", "v2"): "rTorrent 0.9.8 lacks v2",
    ("Deluge", "ipv6"): "Deluge 2.0.3 listens only on 0.0.0.0 unless `listen_interface` is set",
    ("opentracker", "webtorrent", LEECHER, "magnet"): "webtorrent 1.9 announces a magnet link with an empty `left=`, which opentracker refuses",
    ("opentracker", "ipv6"): "Debian builds opentracker for IPv4 only (its README_v6)",
}


@dataclasses.dataclass(frozen=True)
class Cell:
    client: str
    role: str
    kind: str
    tracker: str = TRACKERS[0]

    def lacks(self):
        """Why there is nothing to try, or None."""
        if KINDS[self.kind].web_seed and self.role == ORIGIN:
            return "a web seed is a web server"
        known = ((self.client, self.kind), (self.client, self.role, self.kind), (self.tracker, self.kind),
                 (self.tracker, self.client, self.role, self.kind))
        return next((LACKS[key] for key in known if key in LACKS), None)


def cells(names=tuple(CLIENTS), kinds=tuple(KINDS), trackers=TRACKERS):
    """All of these, but with opentracker only what a tracker has a part in."""
    return [Cell(name, role, kind, tracker) for tracker in trackers for name in names for role in ROLES for kind in kinds
            if tracker == TRACKERS[0] or kind in _KINDS_FOR_TRACKERS]


class Trial:
    """A cell with real programs, in a folder of its own."""

    def __init__(self, cell, folder, timeout):
        self.kind = KINDS[cell.kind]
        self.cell = cell
        self.folder = pathlib.Path(folder)
        self.timeout = timeout
        self.theirs = CLIENTS[cell.client]
        self.ours = clients.ALL["shoal"]
        self.running = []

    def run(self):
        """Seconds from the leecher's start until it had the same bytes; fails where it never had."""
        with Network(3) as network, contextlib.ExitStack() as stack:
            self.hub, *hosts = network.hosts
            stack.callback(self._end)
            if self.kind.ipv6:
                for host in hosts:
                    run([tool("ip"), "-4", "addr", "flush", "dev", "eth0"], host=host).check_returncode()
                    # Leads nowhere. Without any, Transmission cannot even listen on 127.0.0.1 for its own orders.
                    run([tool("ip"), "addr", "add", "192.0.2.1/32", "dev", "lo"], host=host).check_returncode()
            self._make_content()
            self._start_tracker()
            ours, theirs = (self.ours, self.theirs)
            origin, leecher = (theirs, ours) if self.cell.role == ORIGIN else (ours, theirs)
            if not self.kind.web_seed:
                self._start(origin, self._place("origin", hosts[0], origin is theirs), "seed")
                self._wait(lambda: clients.seeds(self.hub, self.info_hash) > 0, "the tracker hears of no seed")
            place = self._place("leecher", hosts[1], leecher is theirs)
            began = self._start(leecher, place, "leech")
            self._wait(lambda: self._same(place), "the leecher does not get the same bytes")
            return time.monotonic() - began

    def _make_content(self):
        self.source = self.folder / "source" / "model"
        self.source.mkdir(parents=True)
        for name, size in FILES.items():
            content.large_file(self.source / name, size)
        self.torrent = self.folder / "model.torrent"
        address = f"[{self.hub.address6}]" if self.kind.ipv6 else self.hub.address
        options = [*self.kind.create, "--piece-size", "64KiB", "-a", f"http://{address}:{clients.TRACKER_PORT}/announce"]
        if self.kind.web_seed:
            options += ["-w", f"{web_server(self.folder, self.source.parent, self.hub, self.running)}/"]
        self.info_hash = clients.make_torrent(self.source, self.torrent, *options)

    def _start_tracker(self):
        start = clients.opentracker if self.cell.tracker == "opentracker" else clients.shoal_tracker
        arguments = [self.info_hash] if self.cell.tracker == "opentracker" else []
        self.running.append(start(self.folder, self.hub, *arguments))

    def _place(self, name, host, theirs):
        source = self.source if name == "origin" else None
        torrent = self.torrent
        if self.kind.magnet and name == "leecher":
            torrent = run([program("torrentgen"), "magnet", torrent]).stdout.strip()
        files = {path: path != UNWANTED for path in sorted(FILES)} if self.kind.some_files and name == "leecher" else {}
        choices = Choices(encrypted=self.kind.encrypted == ("client" if theirs else "shoal"), files=files)
        return Place(host, self.folder / name, self.source.name, torrent, source, choices)

    def _start(self, client, place, what):
        """Its daemon first, where it has one. The time at which it was told of the torrent."""
        daemon = client.daemon(place)
        if daemon:
            self._background(place, daemon, "daemon")
            self._wait(lambda: client.ready(place), f"{client.name} takes no orders")
        command = getattr(client, what)(place)
        began = time.monotonic()
        self._background(place, command, what)
        return began

    def _background(self, place, command, name):
        self.running.append(Background(command, place.folder / f"{name}.log", place.host, cwd=place.folder))

    def _same(self, place):
        wanted = [name for name in FILES if place.choices.files.get(name, True)]
        return all(_size(place.content / name) == FILES[name] for name in wanted) and all(
            content.digest(place.content / name) == content.digest(self.source / name) for name in wanted)

    def _wait(self, condition, problem):
        try:
            wait_until(lambda: condition() or self._dead(), problem, self.timeout)
            if self._dead():
                raise AssertionError
        except AssertionError:
            said = "\n".join(f"--- {process.log.parent.name}/{process.log.name}\n{process.output()[-1500:]}" for process in self.running)
            raise AssertionError(f"{problem} within {self.timeout:g} s\n{said}") from None

    def _dead(self):
        """Whether one of the programs has failed. An order to a daemon ends with 0."""
        return any(process.process.poll() for process in self.running)

    def _end(self):
        for process in reversed(self.running):
            process.stop(signal.SIGKILL)


def _size(path):
    with contextlib.suppress(OSError):
        return path.stat().st_size
    return None


def try_cell(cell, timeout=PATIENCE):
    """A row: the cell, its outcome (`same`, `lacks`, `failed`), seconds or why not."""
    row = {**dataclasses.asdict(cell), "outcome": "lacks", "seconds": None, "why": cell.lacks()}
    if row["why"] is None:
        with tempfile.TemporaryDirectory(prefix="shoal-matrix-") as folder:
            try:
                row.update(outcome="same", seconds=round(Trial(cell, folder, timeout).run(), 1))
            except AssertionError as error:
                row.update(outcome="failed", why=str(error))
    return row


def versions(names):
    return {name: re.search(r"\d+(\.\d+)+", CLIENTS[name].version())[0] for name in names}


def _differences(tracker, rows, usual):
    """Markdown: the cells of another tracker whose outcome is not that of `usual`, the same cells with the first tracker."""
    titles = ", ".join(dict.fromkeys(KINDS[row["kind"]].title for row in rows))
    reasons = dict.fromkeys(
        f"- {row['why']}" if row["outcome"] == "lacks" else f"- {row['client']} as {row['role']}, {KINDS[row['kind']].title}: {_show(row, {})}"
        for row, other in zip(rows, usual) if row["outcome"] != other["outcome"])
    return "\n".join([f"With `{tracker}`, the outcomes ({titles}) are the same" + (", except:\n" if reasons else "."), *reasons])


def table(record):
    """Markdown: a table for the first tracker, what the clients lack, and what differs with the other trackers."""
    notes = {}
    parts = []
    others = []
    first = {}
    for tracker in sorted({row["tracker"] for row in record["cells"]}, key=TRACKERS.index):
        rows = [row for row in record["cells"] if row["tracker"] == tracker]
        if first:
            others.append(_differences(tracker, rows, [first[row["client"], row["role"], row["kind"]] for row in rows]))
            continue
        first = {(row["client"], row["role"], row["kind"]): row for row in rows}
        kinds = [kind for kind in KINDS if any(row["kind"] == kind for row in rows)]
        lines = [f"With `{tracker}`:", "", f"| | {' | '.join(KINDS[kind].title for kind in kinds)} |", "| --- |" + " --- |" * len(kinds)]
        for client, role in dict.fromkeys((row["client"], row["role"]) for row in rows):
            found = {row["kind"]: row for row in rows if (row["client"], row["role"]) == (client, role)}
            title = f"from {client}" if role == ORIGIN else f"to {client}"
            lines.append(f"| {title} | {' | '.join(_show(found[kind], notes) for kind in kinds)} |")
        parts.append("\n".join(lines))
    parts.append("\n".join(f"{number}. {why}" for why, number in notes.items()))
    parts += others
    parts.append("Versions: " + ", ".join(f"{name} {version}" for name, version in record["versions"].items() if name != "shoal") + ".")
    return "\n\n".join(part for part in parts if part)


def _show(row, notes):
    if row["outcome"] == "same":
        return "yes"
    if row["outcome"] == "failed":
        return "**failed**"
    return f"no ({notes.setdefault(row['why'], len(notes) + 1)})"


def write(text, document=DOCUMENT):
    """Puts the table between the document's two marks."""
    before, rest = document.read_text(encoding="utf-8").split(BEGIN)
    _, after = rest.split(END)
    document.write_text(f"{before}{BEGIN}\n\n{text}\n\n{END}{after}", encoding="utf-8")


def main(arguments):
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("bin", metavar="BIN", help="the folder of the built programs")
    for option, known in (("--clients", CLIENTS), ("--kinds", KINDS), ("--trackers", TRACKERS)):
        parser.add_argument(option, type=functools.partial(_names, known), default=[*known], metavar="NAMES",
                            help=f"with commas between them: {', '.join(known)} (all)")
    parser.add_argument("--jobs", type=int, default=2, help="cells at a time (%(default)s)")
    parser.add_argument("--timeout", type=float, default=60, help="seconds until a download is given up (%(default)s)")
    parser.add_argument("--json", metavar="FILE", help="write every cell there")
    parser.add_argument("--write", action="store_true", help="write the table into docs/interop.md")
    asked = parser.parse_args(arguments)
    os.environ["SHOAL_BIN"] = str(pathlib.Path(asked.bin).resolve())
    wanted = cells(asked.clients, asked.kinds, asked.trackers)
    record = {"date": time.strftime("%Y-%m-%d"), "versions": {"shoal": clients.ALL["shoal"].version(), **versions(asked.clients)}, "cells": []}
    with concurrent.futures.ThreadPoolExecutor(asked.jobs) as pool:
        for row in pool.map(functools.partial(try_cell, timeout=asked.timeout), wanted):
            record["cells"].append(row)
            said = row["why"] if row["outcome"] == "failed" else row["seconds"] or ""
            print(*(row[key] for key in ("tracker", "client", "role", "kind", "outcome")), said, file=sys.stderr, flush=True)
    if asked.json:
        pathlib.Path(asked.json).write_text(json.dumps(record, indent=1) + "\n", encoding="utf-8")
    shown = table(record)
    print(shown)
    if asked.write:
        write(shown)
    return 1 if any(row["outcome"] == "failed" for row in record["cells"]) else 0


def _names(known, text):
    unknown = [name for name in text.split(",") if name not in known]
    if unknown:
        raise argparse.ArgumentTypeError(f"unknown: {', '.join(unknown)}; there are {', '.join(known)}")
    return text.split(",")


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
