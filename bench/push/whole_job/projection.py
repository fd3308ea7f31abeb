"""Extends the phases of a push to a few hosts to a large fleet, by arithmetic."""

import math

from .cases import Case

HOSTS = 1000
LOGIN_SECONDS = 0.2
# These are shoal's defaults for content of several gigabytes.
PARALLEL = 64
SLOTS = 3
PIECE_BITS = 8 * 5 << 20

METHOD = f"""\
"projected" rows are computed for {HOSTS:,} hosts, and are not measured:
- launch: the hosts log in {PARALLEL} at a time. Each batch takes the measured launch plus an assumed {LOGIN_SECONDS} s for sshd.
- transfer: it is counted from the last login, and the last piece needs log{SLOTS}({HOSTS} / measured hosts) more hops.
  A hop sends one piece over a link that {SLOTS} slots of each network thread share.
- reading and exit: as measured. The origin's processors and the switches are assumed to set no limit."""


def project(case: Case, measured: dict[str, float]) -> dict[str, float]:
    hop = PIECE_BITS * SLOTS * case.threads / (case.rate * case.time_scale)
    phases = {"launch": math.ceil(HOSTS / PARALLEL) * (measured["launch"] + LOGIN_SECONDS),
              "transfer": measured["transfer"] + hop * math.log(HOSTS / case.hosts, SLOTS), "exit": measured["exit"]}
    seconds = sum(phases.values())
    return {**phases, "reading": measured["reading"], "seconds": seconds, "copies": seconds / case.one_copy_seconds}
