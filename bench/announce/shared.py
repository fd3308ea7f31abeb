#!/usr/bin/env -S python3 -B
"""Trackers that share their swarms through Redis: what it costs, and how soon the other one knows.

One CPU for the trackers, one for the load and Redis. Needs wrk and redis-server, and the release build with its load:
cmake --build --preset release --target shoal-tracker udp_load"""

import http.client
import os
import pathlib
import socket
import struct
import sys
import threading
import time

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1]))

import trackers  # noqa: E402
from harness import command, machine, options, results  # noqa: E402
from shoal_testing.redis import Redis  # noqa: E402
from shoal_testing.tools import program, tool  # noqa: E402
from trackers import FIRST_CPU, PEERS, SWARMS  # noqa: E402

RATE = 5000  # announces a second while changes are timed


def start(folder, redis=None, *more):
    shared = ("--shared", redis.url()) if redis else ()
    return trackers.shoal_tracker(folder, "--threads", "1", *shared, *more, database=":memory:", prefix=FIRST_CPU)


def wait_for_peers(tracker, count, seconds=120):
    end = time.monotonic() + seconds
    while tracker.peers() < count:
        if time.monotonic() > end:
            raise command.Failure(f"{tracker.peers()} of {count} peers")
        time.sleep(0.02)


def settle(tracker):
    """Lets every peer of both loads join: measured is a fleet that goes on announcing."""
    tracker.load("udp", 0)
    for _ in range(20):
        if tracker.peers() >= 2 * PEERS:
            return
        tracker.load("keep", 2)


def measure_rates(asked):
    """Announces a second of one tracker alone and of one that shares, in turn, and the processor time of both and of Redis. A
    second tracker that shares would be on another machine, and is not here."""
    found = {}
    with options.folder(asked) as folder, Redis() as redis, start(folder) as alone, start(folder, redis) as sharing:
        os.sched_setaffinity(redis.process.pid, {1})
        settle(alone)
        settle(sharing)
        pair = [("alone", alone), ("shared", sharing)]
        for number in range(asked.rounds):
            for mode in ("keep", "udp"):
                for name, tracker in pair if number % 2 == 0 else pair[::-1]:
                    before = machine.processor_seconds(redis.process.pid)
                    row = tracker.load(mode, asked.seconds)
                    redis_cpu = machine.processor_seconds(redis.process.pid) - before
                    row["redis_cpu_us_each"] = redis_cpu * 1e6 / max(1, row["rate"] * asked.seconds)
                    found.setdefault((mode, name), []).append(row)
    return {mode: {name: results.medians(found[mode, name]) for name, _ in pair} for mode in ("keep", "udp")}


class Announcer(threading.Thread):
    """RATE new peers a second over UDP, until stop()."""

    def __init__(self, port):
        super().__init__()
        self.socket = socket.socket(type=socket.SOCK_DGRAM)
        self.socket.connect(("127.0.0.1", port))
        self.socket.settimeout(5)
        self.socket.send(struct.pack(">QII", 0x41727101980, 0, 1))
        self.connection = struct.unpack(">IIQ", self.socket.recv(16))[2]
        self.socket.setblocking(False)
        self.stopping = threading.Event()
        self.sent = 0

    def run(self):
        begin = time.monotonic()
        while not self.stopping.wait(0.005):
            due = int((time.monotonic() - begin) * RATE)
            for number in range(self.sent, due):
                torrent = trackers.info_hash(number % SWARMS)
                peer = b"-BN0001-%012d" % number
                self.socket.send(struct.pack(">QII", self.connection, 1, number) + torrent + peer
                                 + struct.pack(">QQQIIIiH", 0, 1_000_000, 0, 2, 0, number, 0, 1024 + number // SWARMS))
            self.sent = max(self.sent, due)
            try:
                while True:
                    self.socket.recv(2048)
            except BlockingIOError:
                pass

    def stop(self):
        self.stopping.set()
        self.join()


def measure_latency(asked):
    """Milliseconds from the answer to a new peer at one tracker until the other one counts it, under load."""
    took = []
    with options.folder(asked) as folder, Redis() as redis, start(folder, redis) as one, start(folder, redis) as two:
        announcer = Announcer(one.port)
        announcer.start()
        try:
            time.sleep(1)
            connections = [http.client.HTTPConnection("127.0.0.1", tracker.port, timeout=20) for tracker in (one, two)]

            def ask(which, path):
                connections[which].request("GET", path)
                return connections[which].getresponse().read()

            begin = time.monotonic()
            for number in range(asked.samples):
                hash_ = "%ff" + "".join(f"%{byte:02x}" for byte in number.to_bytes(19, "big"))
                ask(0, f"/announce?info_hash={hash_}&peer_id=-LT0001-{number:012d}&port=1024&left=1&numwant=0")
                answered = time.monotonic()
                while b"10:incompletei1e" not in ask(1, f"/scrape?info_hash={hash_}"):
                    time.sleep(0.001)
                took.append((time.monotonic() - answered) * 1000)
                time.sleep(0.01)
            rate = announcer.sent / (time.monotonic() - begin + 1)
        finally:
            announcer.stop()
    took.sort()
    return {"announces_per_second": rate, "samples": len(took), "p50_ms": took[len(took) // 2],
            "p99_ms": took[min(len(took) - 1, len(took) * 99 // 100)], "max_ms": took[-1]}


def number_of(reply, field):
    return int(reply.split(field.encode() + b":")[1].split(b"\r\n")[0])


def measure_memory_and_start(asked):
    """Bytes a peer in Redis and in the tracker, and how soon a fresh tracker has them all."""
    with options.folder(asked) as folder, Redis() as redis, start(folder, redis, "--interval", "10m") as one:
        empty = number_of(redis.command("INFO", "memory"), "used_memory"), one.own_bytes()
        one.load("udp", 0, peers=asked.peers)
        wait_for_peers(one, asked.peers)
        while int(redis.command("HLEN", "shoal:peers:" + trackers.info_hash(0).hex())[1:]) < asked.peers // SWARMS:
            time.sleep(0.05)
        time.sleep(2)  # the last batch, and what the allocators give back
        stream = int(redis.command("MEMORY", "USAGE", "shoal:changes", "SAMPLES", "0")[1:])
        in_redis = number_of(redis.command("INFO", "memory"), "used_memory") - empty[0] - stream
        in_tracker = one.own_bytes() - empty[1]
        with start(folder, redis, "--interval", "10m") as fresh:
            loaded = fresh.peers()  # its first answer
            ready = time.monotonic() - fresh.started
    return {"peers": asked.peers, "redis_bytes_a_peer": in_redis / asked.peers, "stream_mib": stream / 2**20,
            "tracker_bytes_a_peer": in_tracker / asked.peers, "fresh_tracker_seconds": ready, "fresh_tracker_peers": loaded}


def main(arguments):
    parser = options.parser(__file__, __doc__, rounds=3, dir=True)
    parser.add_argument("--seconds", type=options.checked(options.whole), default=5, help="of each round (%(default)s)")
    parser.add_argument("--peers", type=options.checked(options.whole), default=100_000, help="whose memory is measured (%(default)s)")
    parser.add_argument("--samples", type=options.checked(options.whole), default=200, help="changes that are timed (%(default)s)")
    parser.add_argument("--only", choices=("memory", "latency", "rates"), help="without it all three")
    asked = options.parse(parser, arguments)
    tool("wrk")
    program("udp_load")
    record = results.begin()

    measures = {"memory": measure_memory_and_start, "latency": measure_latency, "rates": measure_rates}
    found = {name: measure(asked) for name, measure in measures.items() if asked.only in (None, name)}
    record["load_average"] = os.getloadavg()[0]
    print(f"load average {record['load_average']:.1f}")
    for mode, row in found.get("rates", {}).items():
        alone, shared = row["alone"], row["shared"]
        print(f"announces a second, {mode:4}  alone {alone['rate']:.0f}, shared {shared['rate']:.0f}: "
              f"{shared['rate'] / alone['rate']:.2f}; CPU us each {alone['cpu_us_each']:.1f}, {shared['cpu_us_each']:.1f}, "
              f"and {shared['redis_cpu_us_each']:.1f} of Redis")
    if row := found.get("latency"):
        print(f"a change at the other tracker, under {row['announces_per_second']:.0f} new peers a second: "
              f"p50 {row['p50_ms']:.0f} ms, p99 {row['p99_ms']:.0f} ms, at most {row['max_ms']:.0f} ms ({row['samples']} samples)")
    if row := found.get("memory"):
        print(f"memory a peer, of {row['peers']} in {SWARMS} swarms: Redis {row['redis_bytes_a_peer']:.0f} bytes, besides "
              f"{row['stream_mib']:.0f} MiB of its stream; tracker {row['tracker_bytes_a_peer']:.0f} bytes")
        print(f"a fresh tracker answers after {row['fresh_tracker_seconds']:.2f} s, with {row['fresh_tracker_peers']} peers")
    results.write(asked.json, {**record, **found})


if __name__ == "__main__":
    sys.exit(command.run(__file__, main))
