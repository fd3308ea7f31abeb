"""Extends a transfer to a few hosts to a large fleet, by arithmetic."""

import math

from .cases import Case

HOSTS = 1000
SSHD_SECONDS = 0.2
# These are shoal's defaults for content of several gigabytes.
LAUNCHES_PER_CORE = 64
SLOTS = 3
PIECE_BITS = 8 * 5 << 20
RELEASE_BITS = 8 * 550_000  # the largest chunk index, and the piece hashes

METHOD = f"""\
Rows that end in {HOSTS} are computed for {HOSTS:,} hosts, and are not measured:
- push: the origin starts {LAUNCHES_PER_CORE} logins for each core at a time. Each batch takes the measured launch and an assumed {SSHD_SECONDS} s for sshd.
  All logins also share the origin's cores, each with the measured processor time of an ssh login with the default key exchange.
- publish: the tracker sends the release to each host over one link.
- both: the transfer is counted from the last host's start, and the last piece needs log{SLOTS}({HOSTS} / measured hosts) more hops.
  A hop sends one piece over a link that {SLOTS} slots of each network thread share. The switches are assumed to set no limit."""


def project(case: Case, measured: dict[str, float], login_cost: float) -> dict[str, float]:
    """`measured` is a row of push, which has a launch, or of publish."""
    rate = case.rate * case.time_scale
    hops = PIECE_BITS * SLOTS * case.threads / rate * math.log(HOSTS / case.hosts, SLOTS)
    if "launch" not in measured:
        phases = {"launch": HOSTS * RELEASE_BITS / rate, "transfer": measured["seconds"] + hops}
    else:
        batches = math.ceil(HOSTS / (LAUNCHES_PER_CORE * case.cores))
        phases = {"launch": batches * (measured["launch"] + SSHD_SECONDS) + HOSTS * login_cost / case.cores,
                  "transfer": measured["transfer"] + hops, "exit": measured["exit"]}
    seconds = sum(phases.values())
    return {**phases, "seconds": seconds, "copies": seconds / case.one_copy_seconds}
