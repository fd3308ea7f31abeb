"""Running programs in the background with their output kept, waiting for what they say, and ending them."""

import os
import pathlib
import random
import re
import signal
import socket
import subprocess
import time

# Seconds for whatever is to come. Only a failure takes that long: on a busy machine a program may wait for the processor or the disk for
# many seconds. ctest says how many times slower the programs are (SHOAL_PATIENCE in tests/CMakeLists.txt).
PATIENCE = 180 * int(os.environ.get("SHOAL_PATIENCE", "1"))


class Background:
    """A running program whose output goes to a file. As a context manager it is ended with SIGTERM, then SIGKILL."""

    def __init__(self, args, log, host=None, **options):
        self.log = pathlib.Path(log)
        self.args = [str(a) for a in args]
        with open(self.log, "wb") as out:
            start = host.popen if host else subprocess.Popen
            self.process = start(self.args, stdin=subprocess.DEVNULL, stdout=out, stderr=subprocess.STDOUT, **options)

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.stop()

    def output(self):
        return self.log.read_text(errors="replace")

    def wait_for(self, pattern, timeout=PATIENCE):
        """The first match of `pattern` in the output; fails with the whole output where it does not come."""
        deadline = time.monotonic() + timeout
        while True:
            found = re.search(pattern, self.output())
            if found:
                return found
            if self.process.poll() is not None or time.monotonic() > deadline:
                found = re.search(pattern, self.output())
                if found:
                    return found
                state = f"ended with {self.process.returncode}" if self.process.poll() is not None else "said nothing like it"
                raise AssertionError(f"waiting for {pattern!r}: {self.args[0]} {state}:\n{self.output()}")
            time.sleep(0.02)

    def wait(self, timeout=PATIENCE):
        """The exit code."""
        try:
            return self.process.wait(timeout)
        except subprocess.TimeoutExpired:
            raise AssertionError(f"{' '.join(self.args)} still runs after {timeout} s:\n{self.output()}") from None

    def reload(self):
        self.process.send_signal(signal.SIGHUP)

    def freeze(self):
        """Returns once all its threads have stopped, or it has ended."""
        self.process.send_signal(signal.SIGSTOP)
        states = os.WSTOPPED | os.WEXITED | os.WNOHANG | os.WNOWAIT
        wait_until(lambda: self.process.poll() is not None or os.waitid(os.P_PID, self.process.pid, states), f"{self.args[0]} stops")

    def thaw(self):
        self.process.send_signal(signal.SIGCONT)

    def kill(self):
        self.stop(signal.SIGKILL)

    def stop(self, how=signal.SIGTERM, timeout=PATIENCE):
        """Ends it; the exit code."""
        if self.process.poll() is None:
            self.process.send_signal(how)
            try:
                self.process.wait(timeout)
            except subprocess.TimeoutExpired:
                self.process.kill()
                self.wait()  # fails if a system call cannot be interrupted
        return self.process.returncode


def run(args, host=None, timeout=3 * PATIENCE, **options):
    """A program run to its end, output captured as text. It may be one that waits for many others."""
    start = host.run if host else subprocess.run
    return start([str(a) for a in args], stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=timeout, **options)


def wait_until(condition, what, timeout=PATIENCE):
    """The first true value of `condition`."""
    start = time.monotonic()
    while True:
        asked = time.monotonic()
        value = condition()
        if value:
            return value
        now = time.monotonic()
        if now > start + timeout:
            raise AssertionError(f"never happened: {what}")
        # A costly condition, such as one that starts a program, is tried less often as the wait grows.
        time.sleep(max(0.05, min(20 * (now - asked), (now - start) / 5, 0.3)))


def free_port():
    """One of loopback that is free for TCP and UDP, and stays free for this process to its end, whether or not somebody listens there."""
    while True:
        port = random.choice(_ports_to_choose())
        mark = socket.socket(socket.AF_UNIX)
        try:
            mark.bind(f"\0shoal-test-port-{port}")  # tells others who look for one
            with socket.socket() as tcp, socket.socket(type=socket.SOCK_DGRAM) as udp:
                tcp.bind(("127.0.0.1", port))
                udp.bind(("127.0.0.1", port))
        except OSError:
            mark.close()
            continue
        mark.detach()  # the kernel closes it when this process ends
        return port


def _ports_to_choose():
    """None of those that the kernel gives to whoever asks for any: it could give one away before it is used, or while its program is
    started again."""
    first, last = map(int, pathlib.Path("/proc/sys/net/ipv4/ip_local_port_range").read_text().split())
    below, above = range(10_000, first), range(last + 1, 65_536)
    return max(below, above, key=len) or range(10_000, 65_536)
