"""Runs `shoal push` in a Sandbox. The source is origin/model, and the host HOST receives it in hosts/HOST/out."""

import json
import os
import signal

from released_support import BOOT_ID, PIECE, RELEASED, ROOT, content, events, read, write
from shoal_testing.processes import run
from shoal_testing.tools import tool

MODEL = {"weights": content("weights", 20 * PIECE), "sub/config": b"first"}
NEXT_MODEL = {**MODEL, "sub/config": b"second"}
PUSH_PIECE = 8 * PIECE
LARGE_MODEL = {"weights": content("weights", 24 * PUSH_PIECE)}
SAMPLED_SIZE = 32 << 20  # from this size on, a host with an older version asks for a sample
PUSH = ("--to", "out", "--launcher", RELEASED / "push_launcher.py", "--json")


def write_source(files):
    """Makes the files readable for everyone, whatever the umask is."""
    source = write("origin/model", files)
    for path in (source, *source.rglob("*")):
        path.chmod(0o755 if path.is_dir() else 0o644)
    return source


def add_host(box, name, **settings):
    """Returns the host's directory `out`. push_launcher.py describes the settings; by default the host has the origin's programs."""
    write(f"hosts/{name}.json", json.dumps({"programs": os.path.dirname(box.path("shoal")), **settings}).encode())
    (ROOT / "hosts" / name).mkdir(exist_ok=True)
    return ROOT / "hosts" / name / "out"


def share_source(box, *hosts):
    """Gives the hosts the source itself, as a network file system would: it is not of a local type, and they have another boot than the origin."""
    origin = ROOT / "origin"
    origin.mkdir(exist_ok=True)
    run([tool("mount"), "-t", "ramfs", "shared", origin], check=True)
    box.callback(run, [tool("umount"), "--lazy", origin], check=True)
    write_source(MODEL)
    boot = write("other-boot", b"11111111-1111-4111-8111-111111111111\n")
    for host in hosts:
        settings = json.loads(read(f"hosts/{host}.json"))
        wrapper = write(f"wrappers/{host}/shoal", f"""#!/bin/sh
exec {tool("unshare")} --mount sh -c '{tool("mount")} --bind {boot} {BOOT_ID} && exec "$@"' sh {settings["programs"]}/shoal "$@"
""".encode())
        wrapper.chmod(0o755)
        add_host(box, host, **{**settings, "programs": str(wrapper.parent)}).symlink_to(origin)


def start_push(box, hosts, *words, sources=("origin/model",)):
    for log in ROOT.glob("hosts/*.log"):
        log.unlink()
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


def launches(host):
    """Returns the (sender, line) pairs of each launch of the last push."""
    return [[tuple(row.split(" | ", 1)) for row in log.read_text().splitlines()] for log in sorted(ROOT.glob(f"hosts/{host}.*.log"))]


def staging_directories(directory):
    return sorted(directory.glob(".shoal-" + "[0-9a-f]" * 16))


# What the host has in `out`, the options and the exit code of each recorded push of MODEL.
SCENARIOS = {
    "created": ({}, (), 0),
    "unchanged": ({"model": MODEL}, (), 0),
    "replaced": ({"model": NEXT_MODEL}, (), 0),
    "options": ({"model": NEXT_MODEL}, ("--install", "--keep-old", "--sync", "--profile", "wan", "--encryption", "required", "--port", "7000",
                                        "--peers-from", "127.0.0.0/8", "--limit-up", "50MB/s", "--limit-down", "60MB/s"), 0),
    "failed": (b"not a directory", (), 5),
    "dry-created": ({}, ("--dry-run",), 0),
    "dry-unchanged": ({"model": MODEL}, ("--dry-run",), 0),
    "dry-replaced": ({"model": NEXT_MODEL}, ("--dry-run",), 0),
    "dry-extra": ({"model": {**MODEL, "notes": b"own"}}, ("--dry-run",), 0),
    "dry-replaced-extra": ({"model": {**NEXT_MODEL, "notes": b"own", "sub/log": b"own"}}, ("--dry-run",), 0),
    "dry-file": ({"model": b"own"}, ("--dry-run",), 0),
    "dry-directory": ({"model": {"weights/notes": b"own", "sub/config": MODEL["sub/config"]}}, ("--dry-run",), 0),
    "dry-replaced-directory": ({"model": {"weights/notes": b"own", "sub/config": NEXT_MODEL["sub/config"]}}, ("--dry-run",), 0),
    "dry-failed": (b"not a directory", ("--dry-run",), 5),
}

# The recordings from 0.3.0 on also have these.
WITH_NOTES = {"model": {**MODEL, "notes": b"own", "results/checkpoint": b"own"}}
LATER_SCENARIOS = {
    "extra": (WITH_NOTES, (), 0),
    "exclude": (WITH_NOTES, ("--exclude", "results"), 0),
    "delete": (WITH_NOTES, ("--delete", "--exclude", "results"), 0),
    "keep-extra": (WITH_NOTES, ("--keep-extra",), 0),
    "chmod": ({"model": MODEL}, ("--chmod", "D750,F640", "--checksum"), 0),
    "fill": ({"notes": b"own"}, ("--fill",), 0),
    "fill-unchanged": ({**MODEL, "notes": b"own"}, ("--fill",), 0),
    "fill-delete": ({**MODEL, "notes": b"own"}, ("--fill", "--delete"), 0),
}
