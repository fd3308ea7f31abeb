"""The situations that are measured."""

import dataclasses

MB = MBIT = 1_000_000
# Original.change() describes each.
STEPS = ("first", "unchanged", "edited", "next", "tenth", "shifted")
_SMALL_UPDATES = ("first", "unchanged", "edited")
_NEXT = ("first", "next")
_FLUSH = ("push", "no_sync", "rsync_fsync")
_MODELS = ("first", "next", "tenth", "shifted")


@dataclasses.dataclass(frozen=True)
class Case:
    hosts: int
    size: int
    rate: int = 0  # real bits per second of every link; 0 is unlimited
    tools: tuple[str, ...] = ("push", "chain")
    files: int = 1
    source: str = ""  # "kernel_cache" or "direct_io": it is read through bindfs at the rate of a link
    slow_host: int = 0  # the rate of the last host
    install: bool = False
    steps: tuple[str, ...] = ("first",)  # of STEPS; the hosts keep what the previous step has sent
    time_scale: int = 1  # slows clocks and threads; a host then appears to have `cores` and a card of the apparent rate
    cores: int = 0
    threads: int = 0  # the network threads that shoal then chooses; only the projection uses them
    mtu: int = 1500
    concurrent: tuple[str, ...] = ()  # tools that only wait for the origin's link: all their rounds run at once, each on its own hosts

    @property
    def one_copy_seconds(self) -> float:
        """Of the payload alone. TCP's headers add about 4.5 % at an MTU of 1500."""
        return self.size * 8 / (self.rate * self.time_scale)

    @property
    def time_limit(self) -> float:
        """Real seconds after which a command has failed: even sending every copy over one link is faster."""
        return 300 + (2 * self.hosts * self.size * 8 / self.rate if self.rate else 0)


CASES = {
    "warm": Case(4, 500 * MB, 400 * MBIT, tools=("push", "publish", "chain"), steps=_NEXT),
    "slow-source": Case(4, 250 * MB, 200 * MBIT, source="kernel_cache", steps=_NEXT),
    "next-model": Case(4, 200 * MB, 400 * MBIT, tools=("push", "publish", "chain", "rsync"), steps=_MODELS),
    "one-host": Case(1, 2500 * MB, tools=("push", "publish"), files=5, steps=_NEXT),
    "flush-large": Case(1, 2000 * MB, tools=_FLUSH),
    "flush-small": Case(1, 200 * MB, tools=_FLUSH, files=200_000),
    "uncached": Case(4, 250 * MB, 400 * MBIT, source="direct_io"),
    "slow-host": Case(4, 250 * MB, 400 * MBIT, slow_host=100 * MBIT),
    "install": Case(20, 100 * MB, 50 * MBIT, install=True),
    "large-update": Case(1, 5000 * MB, tools=("push", "rsync"), files=5, steps=_SMALL_UPDATES),
    "small-files": Case(1, 2000 * MB, tools=("push", "rsync"), files=200_000, steps=_SMALL_UPDATES),
    "200-hosts": Case(200, 20 * MB, 2 * MBIT),
    "rivals": Case(20, 64 * MB, 50 * MBIT, tools=("push", "chain", "udpcast", "uftp", "sbcast", "rsync"), concurrent=("sbcast", "rsync")),
    "10g": Case(3, 5000 * MB, 625 * MBIT, tools=("push",), steps=_NEXT, time_scale=16, cores=8, threads=6),
    "40g": Case(3, 5000 * MB, 800 * MBIT, tools=("push", "publish"), steps=_NEXT, time_scale=50, cores=32, threads=16, mtu=9000),
}
