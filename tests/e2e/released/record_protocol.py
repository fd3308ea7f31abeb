#!/usr/bin/env python3
"""record_protocol.py BUILDS COMMIT: records the lines that `shoal push` in BUILDS/COMMIT exchanges with its agent. See README.md."""

import pathlib
import sys

sys.path[:0] = [str(pathlib.Path(__file__).resolve().parents[2] / "support")]

from push_recording import messages
from released_push import LATER_SCENARIOS, MODEL, SAMPLED_SIZE, SCENARIOS, add_host, interrupt_push, launches, push, share_source, write_source
from released_support import NOISE, RELEASED, Sandbox, content, write


def record(builds, commit):
    rows = []
    # Only a slow push has heartbeats and the progress of a download, and only the second of two hosts is told about peers.
    scenarios = {**SCENARIOS, **LATER_SCENARIOS}
    for name in (*scenarios, "source", "index", "draft", "sample", "probe", "restart", "interrupted"):
        with Sandbox({"shoal": builds / commit}) as box:
            box.replace_boot_id()
            out = add_host(box, "a")
            if name in scenarios:
                existing, words, code = scenarios[name]
                write_source(MODEL)
                write(out, existing)
                push(box, "a", *words, code=code)
            elif name == "source":
                out.symlink_to(write_source(MODEL).parent)
                push(box, "a")
            elif name == "index":
                # No piece is at its offset in the older version, so the host asks for a chunk index.
                write_source({"weights": NOISE})
                write(out, {"model/weights": b"inserted" + NOISE})
                push(box, "a")
            elif name == "draft":
                # A source of this size is announced before it is hashed, and a host with a similar older version asks for the hashes.
                weights = content("weights", SAMPLED_SIZE)
                write_source({"weights": weights})
                write(out, {"model/weights": b"older" + weights[len(b"older"):]})
                push(box, "a")
            elif name == "sample":
                # The sample shows that the older version has nothing of use.
                write_source({"weights": content("weights", SAMPLED_SIZE)})
                write(out, {"model/weights": bytes(SAMPLED_SIZE)})
                push(box, "a")
            elif name == "probe":
                share_source(box, "a")
                push(box, "a")
            elif name == "restart":
                # One login serves both sources.
                write_source(MODEL)
                write("origin/tokenizer", {"words": b"first"})
                push(box, "a", sources=["origin/model", "origin/tokenizer"])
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
