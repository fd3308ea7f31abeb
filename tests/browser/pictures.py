#!/usr/bin/env python3
"""The pictures of the page in docs/. All but the README's, which has 1,000 hosts, come from real daemons.

It needs root and takes about a minute: SHOAL_BIN=build/release/bin tests/browser/pictures.py FOLDER
"""

import json
import os
import signal
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "support"))
from channel_fleet import ChannelFleet  # noqa: E402
from channel_support import TOKEN, FollowingCase  # noqa: E402
from chromium import Chromium  # noqa: E402
from named_machine import NamedMachine  # noqa: E402
from shoal_testing.processes import wait_until  # noqa: E402
from shoal_testing.programs import Tracker  # noqa: E402

WIDE, PHONE = (1200, 600), (390, 844)


def start_fleet(case):
    """Release 2 is rolled out in waves. During release 3, one host is dead, one is slow and one fails its check."""
    def states():
        return [host["state"] for host in json.loads(case.call("GET", "?hosts")[1])["hosts"]]

    path = {"PATH": f"{case.folder}:{os.environ['PATH']}"}
    machines = [NamedMachine(case, f"gpu{number}", "--zone", f"hall-{1 + number // 4}", environment=path) for number in range(1, 7)]
    case.script("try-model", 'sleep 1; test "$SHOAL_HOOK_RELEASE" != 3 || { echo out of memory; exit 1; }')
    for machine in machines:
        machine.follow()
    failed, dead, slow = machines[1], machines[3], machines[4]
    failed.follow("--label", "canary", "--check", "try-model")
    slow.daemon.stop()
    slow.options += ("--limit-down", "500kB/s")
    slow.start()
    case.release(1, "--note", "first model")
    wait_until(lambda: states() == ["healthy"] * 6, "the first release")
    case.release(2, "--note", "more training data", "--staged", size=3 << 20)
    wait_until(lambda: states() == ["fetched"] * 6, "the staged release")
    case.shoal("rollout", "camera/latest", "2", "--key", "camera.key", "--waves", "label=canary,100%", "--soak", "2s")
    yield
    dead.daemon.stop(signal.SIGKILL)
    case.release(3, "--note", "larger context window", size=60 << 20)
    wait_until(lambda: states() == ["healthy", "failed", "healthy", "silent", "fetching", "healthy"], "a silent host")
    yield


def main(folder):
    case = FollowingCase()
    try:
        case.setUp()
        browser = case.enterContext(Chromium())

        def picture(name, url, size=WIDE, scheme="light"):
            browser.open(url, *size, scheme)
            browser.wait_for("document.querySelector('h1') !== null")
            browser.screenshot(os.path.join(folder, f"tracker-page{name}.png"))

        steps = start_fleet(case)
        next(steps)
        picture("-channel", f"{case.url}/#channel/camera/latest")
        next(steps)
        picture("", case.url)
        picture("-dark", case.url, scheme="dark")
        picture("-phone", case.url, PHONE)
        tracker = case.enterContext(Tracker("--admin-token", TOKEN))
        ChannelFleet(tracker, case.write("fleet/token", "").parent, TOKEN).download(with_faults=True)
        picture("-fleet", tracker.url)
    finally:
        case.doCleanups()


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    main(sys.argv[1])
