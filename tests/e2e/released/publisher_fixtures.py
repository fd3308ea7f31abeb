"""Fixtures of what `shoal publish` keeps on the publisher's machine. make_fixtures.py calls these functions."""

import pathlib
import random
import signal

from released_support import CHANNEL, LOCAL, PIECE, ROOT, Sandbox, content, write
from shoal_testing.processes import Background, run
from shoal_testing.tools import tool

CLIPS = {name: content(name, PIECE) for name in ("a", "b", "c")}
# These are on a file system of their own, which is mounted below the watched directory.
CLIPS_ON_DISK = {"disk/d": content("d", PIECE)}
MOUNTS = ROOT / "fleet/operator/camera-latest.channel.mounts"


def mount_disk(box: Sandbox) -> pathlib.Path:
    disk = ROOT / "clips/disk"
    disk.mkdir(parents=True, exist_ok=True)
    run([tool("mount"), "-t", "tmpfs", "disk", disk], check=True)
    box.callback(run, [tool("umount"), "--lazy", disk], check=True)
    return disk


def watch(box: Sandbox) -> Background:
    watcher: Background = box.start("shoal", "publish", CHANNEL, ROOT / "clips", "--watch", "--settle", "100ms", "--settle-unseen", "100ms",
                                    "--listen", "127.0.0.1:0", "--json", *LOCAL)
    return watcher


def snapshots() -> list[pathlib.Path]:
    return sorted(ROOT.glob(".shoal-snapshot-*"))


def watched_mounts(box: Sandbox, _: str) -> list[str]:
    """The watcher is killed, so it also leaves a snapshot that nobody serves."""
    tracker = box.new_fleet()
    mount_disk(box)
    write("clips", {**CLIPS, **CLIPS_ON_DISK})
    watcher = watch(box)
    watcher.wait_for('"published"')
    watcher.stop(signal.SIGKILL)
    assert tracker.stop() == 0, tracker.output()
    return ["fleet", "tracker.db*", ".shoal-snapshot-*"]


def served_snapshot(box: Sandbox, _: str) -> list[str]:
    """The source is left out, so the snapshot has the only copy of the release."""
    tracker = box.new_fleet()
    daemon = box.daemon()
    write("clips", CLIPS)
    watcher = watch(box)
    watcher.wait_for('"published"')
    for process in (watcher, daemon, tracker):
        assert process.stop() == 0, process.output()
    assert [(snapshot / "served").exists() for snapshot in snapshots()] == [True], watcher.output()
    return ["fleet", "tracker.db*", "state", ".shoal-snapshot-*"]



def unsent_release(box: Sandbox, _: str) -> list[str]:
    """Releases 1 and 2 and two renewals reach the tracker, and release 4 with sequence 6 does not."""
    tracker = box.new_fleet()
    for number in (1, 2):
        box.publish_in_fleet(write("origin/today", content(f"release {number}", PIECE)))
    for _ in range(2):
        box.run("shoal", "channel", "renew", CHANNEL)
    assert tracker.stop() == 0, tracker.output()
    box.run("shoal", "publish", CHANNEL, write("origin/today", content("unsent", PIECE)), "--seed-for", "0", "--listen", "127.0.0.1:0", *LOCAL, code=4)
    return ["fleet", "tracker.db*", "origin"]


def publish_weights(box: Sandbox, seed: int) -> bytes:
    """They are large enough for a sample. Returns the release's manifest."""
    manifest: bytes = box.publish_in_fleet(write("origin/weights", random.Random(seed).randbytes(33 << 20)))
    return manifest


def release_sample(box: Sandbox, _: str) -> list[str]:
    tracker = box.new_fleet()
    publish_weights(box, 1)
    assert tracker.stop() == 0, tracker.output()
    return ["fleet", "tracker.db*"]
