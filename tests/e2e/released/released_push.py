"""Runs `shoal push` in a Sandbox. The source is origin/model, and the host HOST receives it in hosts/HOST/out."""

import os
import signal

from released_support import PIECE, RELEASED, ROOT, content, events, write

MODEL = {"weights": content("weights", 20 * PIECE), "sub/config": b"first"}
NEXT_MODEL = {**MODEL, "sub/config": b"second"}
PUSH_PIECE = 8 * PIECE
LARGE_MODEL = {"weights": content("weights", 24 * PUSH_PIECE)}
PUSH = ("--to", "out", "--launcher", RELEASED / "launcher.sh", "--json")


def write_source(files):
    """Makes the files readable for everyone, whatever the umask is."""
    source = write("origin/model", files)
    for path in (source, *source.rglob("*")):
        path.chmod(0o755 if path.is_dir() else 0o644)
    return source


def add_host(box, name):
    """Returns the host's directory `out`. The host has the origin's programs."""
    write(f"hosts/{name}.programs", os.path.dirname(box.path("shoal")).encode())
    (ROOT / "hosts" / name).mkdir(exist_ok=True)
    return ROOT / "hosts" / name / "out"


def start_push(box, hosts, *words, sources=("origin/model",)):
    return box.start("shoal", "push", *sources, *PUSH, "--hosts", hosts, *words)


def push(box, hosts, *words, code=0, **named):
    """Returns the finished process."""
    process = start_push(box, hosts, *words, **named)
    assert process.wait() == code, f"push ended with {process.wait()}: {process.output()}"
    return process


def interrupt_push(box, hosts, *words):
    """Pushes LARGE_MODEL slowly, and interrupts the push when a host has at least two pieces. Returns the finished process."""
    write_source(LARGE_MODEL)
    process = start_push(box, hosts, "--limit-up", "100kB/s", *words)
    box.wait(lambda: any(one["bytes_done"] >= 2 * PUSH_PIECE for event in events(process, "progress") for one in event["slowest"]), "two pieces")
    assert process.stop(signal.SIGINT) == 130, process.output()
    return process


def by_host(process, field, kind="host_done"):
    return {event["host"]: event[field] for event in events(process, kind)}


def staging_directories(directory):
    return sorted(directory.glob(".shoal-" + "[0-9a-f]" * 16))
