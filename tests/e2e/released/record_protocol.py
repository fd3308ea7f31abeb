#!/usr/bin/env python3
"""record_protocol.py BUILDS COMMIT: records the lines that `shoal push` in BUILDS/COMMIT exchanges with its agent. See README.md."""

import pathlib
import sys

sys.path[:0] = [str(pathlib.Path(__file__).resolve().parents[2] / "support")]

from push_recording import messages
from released_push import MODEL, SCENARIOS, add_host, interrupt_push, launches, push, write_source
from released_support import RELEASED, Sandbox, write


def record(builds, commit):
    rows = []
    # Only a slow push has heartbeats and the progress of a download, and only the second of two hosts is told about peers.
    for name in (*SCENARIOS, "interrupted"):
        with Sandbox({"shoal": builds / commit}) as box:
            box.replace_boot_id()
            out = add_host(box, "a")
            if name in SCENARIOS:
                existing, words, code = SCENARIOS[name]
                write_source(MODEL)
                write(out, existing)
                push(box, "a", *words, code=code)
            else:
                add_host(box, "b")
                interrupt_push(box, "a,b", "--timeout", "10s")
            lines = max(launches("a") + launches("b"), key=lambda lines: len(messages(lines, "origin", "peers")))
            rows += [f"{name} | {sender} | {line}\n" for sender, line in lines]
    (RELEASED / f"protocol-{commit}.txt").write_text("".join(rows))


if __name__ == "__main__":
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    record(pathlib.Path(sys.argv[1]).resolve(), sys.argv[2])
