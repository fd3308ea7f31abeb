#!/usr/bin/env python3
"""The pictures of the guides, from real daemons of which one is dead, one slow and one fails its check.

It needs root and takes about a minute: SHOAL_BIN=build/release/bin tests/browser/pictures.py FOLDER
"""

import json
import os
import signal
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "support"))
from channel_support import FollowingCase  # noqa: E402
from chromium import Chromium  # noqa: E402
from named_machine import NamedMachine  # noqa: E402
from shoal_testing.processes import wait_until  # noqa: E402

WIDE, PHONE = (1200, 720), (390, 844)


def start_fleet(case):
    def states():
        return [host["state"] for host in json.loads(case.call("GET", "?hosts")[1])["hosts"]]

    path = {"PATH": f"{case.folder}:{os.environ['PATH']}"}
    machines = [NamedMachine(case, f"gpu{number}", environment=path) for number in range(1, 7)]
    case.program("try-model", 'test "$SHOAL_HOOK_RELEASE" != 3 || { echo out of memory; exit 1; }')
    for machine in machines:
        machine.follow()
    failed, dead, slow = machines[1], machines[3], machines[4]
    failed.follow("--label", "canary", "--check", "try-model")
    for number, note in ((1, "first model"), (2, "more training data")):
        case.release(number, "--note", note, size=2 << 20)
        for machine in machines:
            machine.wait("healthy", number)
    wait_until(lambda: states() == ["healthy"] * 6, "the reports")
    dead.daemon.stop(signal.SIGKILL)
    slow.daemon.stop()
    slow.options += ("--limit-down", "100kB/s")
    slow.start()
    case.release(3, "--note", "larger context window", size=20 << 20)
    wait_until(lambda: states() == ["healthy", "failed", "healthy", "silent", "fetching", "healthy"], "a silent host")
    for action in ("status", "hosts"):
        print(case.shoal("channel", action, "camera/latest"))


def main(folder):
    case = FollowingCase()
    try:
        case.setUp()
        start_fleet(case)
        with Chromium() as browser:
            for name, size, scheme, view in (("tracker-page", WIDE, "light", ""), ("tracker-page-dark", WIDE, "dark", ""),
                                             ("tracker-page-phone", PHONE, "light", ""), ("tracker-page-hosts", WIDE, "light", "#channel/camera/latest")):
                browser.open("about:blank", *size, scheme)
                browser.open(f"{case.url}/{view}", *size, scheme)
                browser.wait_for("!['–', undefined].includes(document.getElementById('announces')?.textContent)"
                                 " && document.querySelector('.hosts td') !== null")
                browser.screenshot(os.path.join(folder, name + ".png"))
    finally:
        case.doCleanups()


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    main(sys.argv[1])
