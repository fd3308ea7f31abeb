"""The peak memory and the processor time of a process."""

import os
import pathlib
import re
import threading


class Usage:
    """Samples a process until it ends, or until the end of a `with` block. `memory` is its peak resident size in bytes.

    wait4() would count the memory of the Python process from which it was forked, and could not measure a grandchild."""

    def __init__(self, pid):
        self.memory, self.seconds = 0, 0.0
        self._directory = pathlib.Path(f"/proc/{pid}")
        self._stopped = threading.Event()
        self._thread = threading.Thread(target=self._run)

    def __enter__(self):
        self._sample()
        self._thread.start()
        return self

    def __exit__(self, *_):
        self._stopped.set()
        self._thread.join()

    def _run(self):
        while not self._stopped.wait(0.02) and self._sample():
            pass
        if self._stopped.is_set():
            self._sample()

    def _sample(self):
        """Returns whether the process is still running."""
        try:
            peak = re.search(r"VmHWM:\s+(\d+) kB", (self._directory / "status").read_text())
            fields = (self._directory / "stat").read_text().rpartition(")")[2].split()
        except (FileNotFoundError, ProcessLookupError):
            return False
        self.seconds = (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")
        if peak:
            self.memory = max(self.memory, int(peak[1]) * 1024)
        return peak is not None
