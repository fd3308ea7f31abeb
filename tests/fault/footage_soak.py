#!/usr/bin/env python3
"""Records with ffmpeg onto a small disk, and publishes it with `publish --watch` in a closed fleet. Needs root.

ffmpeg writes segments and an HLS stream, and a retention loop deletes the oldest segments by free space. Of four followers, one is steady,
one joins late, one has a link that is often slower than the recording, and one is killed again and again. Every release that a follower
switches to is checked. The script prints the delays, and the sizes of disks, memory and databases.
"""

import argparse
import contextlib
import hashlib
import os
import pathlib
import random
import shutil
import signal
import statistics
import sys
import tempfile
import time

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "tests" / "support"))

from shoal_testing.network import Network  # noqa: E402
from shoal_testing.processes import PATIENCE, Background, run, wait_until  # noqa: E402
from shoal_testing.programs import Daemon, Tracker  # noqa: E402
from shoal_testing.tools import program, tool  # noqa: E402

MIB = 1 << 20
LINK_BITS = 100_000_000
FRAMES_PER_SECOND = 20


def link(bits):
    return f"tbf rate {int(bits)}bit burst 32k latency 100ms"


def digest(path):
    return hashlib.sha256(path.read_bytes()).digest()


def digests(directory):
    """None if a file disappears meanwhile."""
    try:
        return {path.relative_to(directory): digest(path) for path in directory.glob("*/*")}
    except FileNotFoundError:
        return None


def disk_usage(*paths):
    """Counts a file with several names once."""
    return int(run(["du", "-scB1", *paths]).stdout.split()[-2])


def resident(running):
    return int(pathlib.Path(f"/proc/{running.process.pid}/statm").read_text().split()[1]) * os.sysconf("SC_PAGESIZE")


class Fleet:
    """Runs programs in one directory, with its fleet file."""

    def __init__(self, stack, folder):
        self.stack, self.folder = stack, folder
        self.options = {"cwd": folder, "env": {**os.environ, "SHOAL_FLEET": str(folder / "etc" / "fleet.toml")}}

    def start(self, log, host, *words):
        return self.stack.enter_context(Background(words, self.folder / f"{log}.log", host, **self.options))

    def shoal(self, host, *words):
        done = run([program("shoal"), *words], host, **self.options)
        assert done.returncode == 0, done.stderr

    def daemon(self, name, host):
        return self.stack.enter_context(Daemon(f"{name}.state", None, log=self.folder / f"{name}.log", host=host, **self.options))


class Recorder:
    """ffmpeg and the retention loop. `closed` has the digest, size and closing time of each finished segment."""

    def __init__(self, fleet, options):
        self.disk = fleet.folder / "disk"
        self.disk.mkdir()
        run([tool("mount"), "-t", "tmpfs", "-o", f"size={options.disk}m", "recorder", self.disk]).check_returncode()
        fleet.stack.callback(run, [tool("umount"), "-l", self.disk])
        self.source = self.disk / "camera"
        self.clips = self.source / "clips"
        for directory in (self.clips, self.source / "live"):
            directory.mkdir(parents=True)
        self.closed = {}
        self.deleted = 0
        self.retain_at = 0
        rate = f"{options.kbit}k"
        outputs = (f"[f=segment:segment_time={options.clip}]{self.clips}/%06d.ts|"
                   f"[f=hls:hls_time=1:hls_list_size=4:hls_flags=delete_segments]{self.source}/live/index.m3u8")
        self.ffmpeg = fleet.start(
            "ffmpeg", None, tool("ffmpeg"), "-loglevel", "error", "-re", "-f", "lavfi", "-i", f"testsrc2=size=320x180:rate={FRAMES_PER_SECOND}",
            "-vf", f"noise=alls=12:allf=t:all_seed={options.seed}", "-c:v", "mpeg2video", "-b:v", rate, "-g", round(options.clip * FRAMES_PER_SECOND),
            "-threads", "1", "-map", "0", "-f", "tee", outputs)

    def note_closed(self):
        names = sorted(os.listdir(self.clips))
        for name in names[:-1] if self.ffmpeg.process.poll() is None else names:
            if name not in self.closed:
                status = (self.clips / name).stat()
                self.closed[name] = digest(self.clips / name), status.st_size, status.st_mtime

    def retain(self):
        """Every two seconds, deletes as many old segments as the disk is more than half full."""
        if time.monotonic() < self.retain_at:
            return
        self.retain_at = time.monotonic() + 2
        usage = shutil.disk_usage(self.disk)
        excess = usage.used - usage.total // 2
        for name in sorted(os.listdir(self.clips))[:-4]:
            if excess > 0 and name in self.closed:
                excess -= self.closed[name][1]
                (self.clips / name).unlink()
                self.deleted += 1


class Follower:
    def __init__(self, fleet, name, host):
        self.fleet, self.name, self.host = fleet, name, host
        self.to = fleet.folder / name
        self.daemon = fleet.daemon(name, host)
        fleet.shoal(host, "follow", "camera", "--to", self.to)
        self.release = 0
        self.switches = []
        self.arrived = {}

    def restart(self, how):
        self.daemon.stop(how)
        self.daemon = self.fleet.start(self.name, self.host, *self.daemon.args)

    def check(self, recorder):
        """A new release has only finished segments, and its playlist names only segments that it has."""
        assert self.daemon.process.poll() is None, self.daemon.output()
        if not (self.to / "current").is_symlink():
            return
        target = pathlib.Path(os.readlink(self.to / "current"))
        number, root, now = int(target.parts[0].split("-")[0]), self.to / target, time.time()
        assert number >= self.release, f"{self.name} went back from release {self.release} to {number}"
        if number == self.release:
            return
        self.release = number
        self.switches.append(now)
        recorder.note_closed()
        try:
            for name in set(os.listdir(root / "clips")) - self.arrived.keys():
                wait_until(lambda: name in recorder.closed or recorder.note_closed(), f"{name} is finished")
                assert digest(root / "clips" / name) == recorder.closed[name][0], f"{root}/clips/{name} is incomplete"
                self.arrived[name] = now
            if (root / "live" / "index.m3u8").exists():
                for line in (root / "live" / "index.m3u8").read_text().splitlines():
                    if not line.startswith("#"):
                        (root / "live" / line).stat()
        except FileNotFoundError:
            if root.exists():
                raise


class Soak:
    def __init__(self, stack, options):
        self.options = options
        self.random = random.Random(options.seed)
        folder = pathlib.Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="shoal-footage-")))
        self.network = stack.enter_context(Network(5))
        origin, *self.hosts = self.network.hosts
        self.network.shape_all([(host, link(LINK_BITS), link(LINK_BITS)) for host in self.network.hosts])
        self.fleet = fleet = Fleet(stack, folder)
        fleet.shoal(origin, "init", "--tracker", f"http://{origin.address}:6969/announce", "-o", "etc")
        self.programs = {"tracker": stack.enter_context(Tracker(db="tracker.db", log=folder / "tracker.log", host=origin, **fleet.options))}
        self.programs["origin"] = fleet.daemon("origin", origin)
        self.recorder = Recorder(fleet, options)
        self.programs["watcher"] = fleet.start("watcher", origin, program("shoal"), "publish", "camera", self.recorder.source, "--watch",
                                               "--settle", f"{round(options.settle * 1000)}ms")
        self.followers = {}
        self.samples = []

    def follow(self, name):
        self.followers[name] = Follower(self.fleet, name, self.hosts.pop())

    def step(self):
        self.recorder.note_closed()
        self.recorder.retain()
        for running in self.programs.values():
            assert running.process.poll() is None, running.output()[-2000:]
        for follower in self.followers.values():
            follower.check(self.recorder)

    def sample(self):
        folder, steady = self.fleet.folder, self.followers["steady"]
        sizes = {"recorder disk": shutil.disk_usage(self.recorder.disk).used, "follower disk": disk_usage(steady.to),
                 "tracker db": disk_usage(*folder.glob("tracker.db*")), "follower db": disk_usage(folder / "steady.state"),
                 **{f"{name} RSS": resident(running) for name, running in {**self.programs, "follower": steady.daemon}.items()}}
        self.samples.append({"release": steady.release, "clips": len(os.listdir(self.recorder.clips)),
                             **{name: f"{size / MIB:.1f}" for name, size in sizes.items()}})

    def set_slow_link(self, share):
        """As a share of the recording's rate, with both outputs."""
        self.network.shape(self.followers["slow"].host, link(LINK_BITS), link(2000 * self.options.kbit * share))

    def plan(self):
        """What happens at which release."""
        last = self.options.releases
        events = [(last // 3, lambda: self.follow("late")), *((last * tenth // 10, self.sample) for tenth in range(1, 11))]
        for _ in range(max(2, last // 100)):
            how = self.random.choice((signal.SIGKILL, signal.SIGTERM))
            events.append((self.random.randrange(last), lambda how=how: self.followers["restarting"].restart(how)))
        for phase, release in enumerate(range(0, last, min(100, last // 2))):
            events.append((release, lambda phase=phase: self.set_slow_link(2 if phase % 2 else 0.8)))
        return sorted(events, key=lambda event: event[0])

    def run(self):
        wait_until(lambda: self.step() or "published" in self.programs["watcher"].output(), "the first release")
        for name in ("steady", "slow", "restarting"):
            self.follow(name)
            self.step()
        steady = self.followers["steady"]
        for release, action in self.plan():
            while (seen := steady.release) < release:
                wait_until(lambda: self.step() or steady.release > seen, f"a release after {seen}", PATIENCE)
            action()
        wait_until(lambda: self.step() or self.recorder.deleted, "the retention loop deletes a segment")
        assert self.recorder.ffmpeg.process.poll() is None and not self.recorder.ffmpeg.output(), self.recorder.ffmpeg.output()
        self.recorder.ffmpeg.stop(signal.SIGINT)
        self.set_slow_link(20)
        for name, follower in self.followers.items():
            wait_until(lambda: self.step() or digests(follower.to / "current") == digests(self.recorder.source), f"{name} has the last release")
        wait_until(lambda: shutil.disk_usage(self.recorder.disk).used < disk_usage(self.recorder.source) + MIB // 4, "deleted data is released")

    def report(self):
        healthy = [self.followers["steady"], self.followers["late"]]
        delays = []
        for name, (_, _, closed_at) in self.recorder.closed.items():
            if arrivals := [host.arrived[name] for host in healthy if host.switches[0] < closed_at and name in host.arrived]:
                delays.append(max(arrivals) - closed_at)
        delays.sort()
        size = statistics.mean(size for _, size, _ in self.recorder.closed.values())
        print(f"{len(self.recorder.closed)} clips of {size / 1000:.0f} kB; one copy takes {8 * size / LINK_BITS:.3f} s; settle time {self.options.settle} s")
        if delays:
            print(f"delay from a closed clip to the last healthy host: median {statistics.median(delays):.2f} s, "
                  f"99th percentile {delays[len(delays) * 99 // 100]:.2f} s, maximum {delays[-1]:.2f} s")
        for name, host in self.followers.items():
            gap = max((later - earlier for earlier, later in zip(host.switches, host.switches[1:])), default=0)
            print(f"{name}: {len(host.arrived)} clips, {len(host.switches)} switches, at most {gap:.1f} s apart")
        print("sizes in MiB:", *("  ".join(str(row[name]).rjust(len(name)) for name in row)
                                 for row in ({name: name for name in self.samples[0]}, *self.samples)), sep="\n")


def main(arguments):
    """Returns the finished Soak, or raises the first violation."""
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--releases", type=int, default=2000)
    parser.add_argument("--seed", type=int, default=1, help="of the picture's noise and the restarts")
    parser.add_argument("--clip", type=float, default=0.25, help="seconds in a segment")
    parser.add_argument("--kbit", type=int, default=2000, help="bit rate of the video")
    parser.add_argument("--settle", type=float, default=0.2, help="seconds")
    parser.add_argument("--disk", type=int, default=32, help="MiB")
    os.environ.setdefault("SHOAL_BIN", str(ROOT / "build" / "release" / "bin"))
    with contextlib.ExitStack() as stack:
        soak = Soak(stack, parser.parse_args(arguments))
        try:
            soak.run()
        except BaseException:
            for log in soak.fleet.folder.glob("*.log"):
                print(f"== {log.name}", *log.read_text(errors="replace").splitlines()[-15:], sep="\n", file=sys.stderr)
            raise
        soak.report()
    return soak


if __name__ == "__main__":
    main(sys.argv[1:])
