"""Fixtures of a host that has joined a fleet, and of one that has left a channel. make_fixtures.py calls these functions."""

import contextlib
import os
import signal

from released_support import CHANNEL, PIECE, ROOT, Sandbox, content, write
from shoal_testing.processes import run
from shoal_testing.tools import tool

JOINED_DIRECTORY = ROOT / "scratch"
UNFOLLOWED_CONTENT = content("release 1", 2 * PIECE)


def stop_joined_daemon() -> None:
    for pid_file in JOINED_DIRECTORY.glob(".shoal-state/*.pid"):
        with contextlib.suppress(ProcessLookupError):
            os.kill(int(pid_file.read_text()), signal.SIGTERM)
        run([tool("flock"), pid_file, "true"], check=True)


def join(box: Sandbox, *words: object) -> None:
    """The host is this machine, with another home. What root writes to /etc is kept in `etc`."""
    upper, work = box.scratch / "root/etc", box.scratch / "work"
    for directory in (ROOT / "home", upper, work):
        directory.mkdir(exist_ok=True)
    run([tool("mount"), "-t", "overlay", "-o", f"lowerdir=/etc,upperdir={upper},workdir={work}", "overlay", "/etc"], check=True)
    box.callback(run, [tool("umount"), "--lazy", "/etc"], check=True)
    launcher = box.scratch / "launch"
    launcher.write_text(f'#!/bin/sh\ncd {ROOT}/home && exec env -u SHOAL_FLEET HOME="$PWD" XDG_CONFIG_HOME="$PWD/.config" sh -c "$2"\n')
    launcher.chmod(0o755)
    box.callback(stop_joined_daemon)
    box.run("shoal", "fleet", "join", "--hosts", "a", "--launcher", launcher, *words)


def joined_host(box: Sandbox, _: str) -> list[str]:
    tracker = box.new_fleet()
    join(box, "--dir", JOINED_DIRECTORY)
    stop_joined_daemon()
    assert tracker.stop() == 0, tracker.output()
    return ["fleet", "etc/shoal", "home/.config", "scratch"]


def unfollowed_channel(box: Sandbox, _: str) -> list[str]:
    box.new_fleet()
    daemon = box.daemon()
    box.run("shoal", "channel", "create", CHANNEL)
    box.run("shoal", "channel", "register", CHANNEL)
    box.run("shoal", "follow", CHANNEL, "--to", ROOT / "to")
    box.run("shoal", "publish", CHANNEL, write("origin/today", UNFOLLOWED_CONTENT), "--wait")
    box.run("shoal", "unfollow", CHANNEL)
    assert daemon.stop() == 0, daemon.output()
    return ["fleet/fleet.toml", "state", "to"]
