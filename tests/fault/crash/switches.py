"""A machine that has two releases of a channel, and is killed again and again while it switches from one to the other."""

import json
import os
import pathlib
import signal
import threading
import time

from shoal_testing.processes import wait_until

from .followers import DaemonExchange, DaemonFollow
from .scenario import crashing, digest, ready, require


class Reader(threading.Thread):
    """Opens `current` and reads what is in it, all the time. `wrong` is what it found that is no release."""

    def __init__(self, current, releases):
        super().__init__(daemon=True)
        self.current, self.releases = current, releases
        self.wrong, self.seen, self.over = [], 0, False

    def run(self):
        while not self.over:
            try:
                self.look()
            except OSError as failure:
                self.wrong.append(str(failure))
            time.sleep(0.001)  # the daemon needs the processor too

    def look(self):
        folder = os.open(self.current, os.O_RDONLY | os.O_DIRECTORY)
        try:
            found = {name: digest(pathlib.Path(f"/proc/self/fd/{folder}", name)) for name in self.releases[0]}
        finally:
            os.close(folder)
        self.seen += 1
        if found not in self.releases:
            self.wrong.append(f"a mixture: {found}")

    def end(self):
        self.over = True
        self.join()


class Switches:
    """Each switch is one more start of the daemon: it goes on from what the last kill has left."""

    def __init__(self, shared, folder, exchange):
        self.machine = (DaemonExchange if exchange else DaemonFollow)(shared)
        self.machine.folder = self.folder = pathlib.Path(folder)
        self.machine.power_cut = False
        self.machine.prepare()
        self.release = 2
        daemon = self.machine.start("first.log")
        try:
            require(ready(daemon), "it was killed")
            self.machine.steps(daemon)
        finally:
            daemon.stop()
        self.reader = Reader(self.machine.target / "current", (shared.old, shared.new))
        self.reader.start()

    def settle(self, daemon):
        """The daemon saves its record a moment after it is healthy. Without waiting for that, the number of changes in a switch varies."""
        def saved():
            record = json.loads((self.folder / "state" / "channels" / "camera.json").read_text())
            return record["told_ended"] and record["told"]["number"] == self.release

        wait_until(saved, "the record is saved")
        self.machine.healthy(daemon, self.release)

    def switch(self, at=0):
        """To the other release; killed at change `at`, or after the last one. The changes, in words."""
        begin, log = self.folder / "begin", self.folder / "changes"
        for file in (begin, log):
            file.unlink(missing_ok=True)
        daemon = self.machine.start("switch.log", crashing([self.machine.target, self.folder / "state" / "channels"], at, log=log, begin=begin))
        try:
            require(ready(daemon), "it was killed too early")
            self.settle(daemon)
            begin.touch()
            self.release = 3 - self.release
            self.machine.channel.point(self.release)
            if at:
                wait_until(lambda: daemon.process.poll() is not None, f"the kill at change {at}")
            else:
                self.settle(daemon)
        finally:
            code = daemon.stop(signal.SIGKILL)
        require(code == -signal.SIGKILL, f"ended with {code}:\n{daemon.output()}")
        return log.read_text().splitlines()
