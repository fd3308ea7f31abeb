"""Time that passes slower for the programs of a race than for the machine."""

import os
import pathlib
import time

from ..command import Failure


def environment(scale: int, slow_cpu_start: pathlib.Path | None = None) -> dict[str, str]:
    """What the programs of one race find in their environment: their clocks agree, and start at the time of day. Their threads are
    slowed too once the file `slow_cpu_start` exists. Nothing at a scale of 1."""
    if scale == 1:
        return {}
    variables = {"TIME_SCALE": str(scale), "TIME_SCALE_ORIGIN": str(int(time.time()))}
    libraries = [_library("time_scale")]
    if slow_cpu_start:
        variables["SLOW_CPU_START"] = str(slow_cpu_start)
        libraries.append(_library("slow_cpu"))  # second, so that it reads the real clocks
    return {**variables, "LD_PRELOAD": " ".join([*libraries, *os.environ.get("LD_PRELOAD", "").split()])}


def _library(target: str) -> str:
    library = pathlib.Path(os.environ["SHOAL_BIN"]) / f"lib{target}.so"
    if not library.exists():
        raise Failure(f"{library} is not there: build it (cmake --build --preset release --target {target}), or name its folder with --bin")
    return str(library)


class Stopwatch:
    """Seconds as the programs see them, from its making on."""

    def __init__(self, scale):
        self._scale = scale
        self._time_of_day = time.time()
        self._monotonic = time.monotonic()

    def elapsed(self):
        return (time.monotonic() - self._monotonic) / self._scale

    def at(self, time_of_day):
        """What it showed at that time of day, which the kernel or this bench read: `st_ctime`, `time.time()`."""
        return (time_of_day - self._time_of_day) / self._scale

    def clock_step(self):
        """Real seconds by which the time of day was set since."""
        return (time.time() - self._time_of_day) - (time.monotonic() - self._monotonic)
