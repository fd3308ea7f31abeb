"""Large blobs, hub files and objects pass between mirrors on all network threads."""

import contextlib
import json
import random
import re
import signal
import socket
import socketserver
import threading

from mirror_fleet import MirrorFleet
from shoal_testing import namespaces
from shoal_testing.hub import Fault
from shoal_testing.processes import run, wait_until
from shoal_testing.registry import Image
from shoal_testing.s3 import ObjectStore
from shoal_testing.tools import tool
from shoal_testing.web import WebClient

MIB = 1 << 20
SIZE = 32 * MIB
STOPS = (2 * MIB, SIZE - 2 * MIB)  # where the upstream pauses
PORTS = range(6890, 6894)
THREADS = ("--network-threads", str(len(PORTS)), "--extra-ports", str(PORTS[0]))


class PausingRelay(socketserver.ThreadingTCPServer):
    """Each connection pauses at the STOPS until their events are set. No request passes while `is_open` is clear."""

    daemon_threads = True

    def __init__(self, host, port):
        with namespaces.inside(host.namespace):
            super().__init__((host.address, port + 1), None)
            threading.Thread(target=self.serve_forever, daemon=True).start()
        self.target, self.url, self.events = (host.address, port), f"http://{host.address}:{port + 1}", [threading.Event() for _ in STOPS]
        self.is_open = threading.Event()
        self.is_open.set()

    def finish_request(self, request, client_address):
        with contextlib.suppress(OSError), socket.create_connection(self.target) as upstream:
            def forward():
                with contextlib.suppress(OSError):
                    while part := request.recv(65536):
                        self.is_open.wait()
                        upstream.sendall(part)
                    upstream.shutdown(socket.SHUT_WR)
            threading.Thread(target=forward, daemon=True).start()
            sent = 0
            while part := upstream.recv(65536):
                request.sendall(part)
                sent += len(part)
                for stop, event in zip(STOPS, self.events):
                    if sent >= stop:
                        event.wait()


class ThreadsCase(MirrorFleet):
    """`member` downloads from the upstream, and `outsider`, which is in the fleet too, from it."""

    def relay_to(self, port):
        relay = self.relay = self.enterContext(PausingRelay(self.origin, port))
        self.addCleanup(relay.shutdown)
        self.resume = [event.set for event in relay.events]
        return relay.url

    def use_store(self):
        with namespaces.inside(self.origin.namespace):
            store = ObjectStore(at=(self.origin.address, 9000))
        self.addCleanup(store.close)
        self.path, self.upstream = "/bucket/models/weights", "s3://bucket/models"
        self.data = store.objects[self.path] = random.Random(1).randbytes(SIZE)
        self.environment = {**store.environment(), "AWS_ENDPOINT_URL": self.relay_to(9000)}

    def start_both(self, *options):
        self.tracker = self.start_tracker(self.fleet)
        self.daemons = [self.start_host(host, *options) for host in self.hosts[:2]]

    def start_host(self, host, *options):
        return self.start_mirror(host, f"--mirror-upstream={self.upstream}", *THREADS, *options)

    def open(self, host, **headers):
        return self.enterContext(WebClient(9180, host=host).open(self.path, headers=headers))

    def assert_reads(self, response, begin, end):
        self.assertTrue(response.read(end - begin) == self.data[begin:end], self.logs())

    def sent_by_port(self):
        """The bytes that `member` has sent on its open connections, whichever side has accepted them."""
        sent = {}
        for line in run([tool("ss"), "-HOtin", "state", "established", "dst", self.outsider.address], self.member).stdout.splitlines():
            port = min(int(address.rpartition(":")[2]) for address in line.split()[2:4])
            sent[port] = int(found[1]) if (found := re.search(r"bytes_acked:(\d+)", line)) else 0
        return sent

    def await_stripes(self):
        wait_until(lambda: set(self.sent_by_port()) == set(PORTS), "the stripes replace the ordinary connection")

    def traffic(self, source):
        return [self.metric(host, f'bytes_total{{source="{source}"}}') for host in self.hosts[:2]]


class Arriving(ThreadsCase):
    def check(self):
        self.start_both()
        responses = []
        for host in self.hosts[:2]:
            responses.append(self.open(host))
            self.assert_reads(responses[-1], 0, MIB)
        self.await_stripes()
        self.resume[0]()
        self.assert_reads(responses[1], MIB, STOPS[1] - MIB)
        sent = self.sent_by_port()
        self.assertGreater(min(sent[port] for port in PORTS), SIZE / len(PORTS) / 2, sent)
        self.resume[1]()
        self.assert_reads(responses[1], STOPS[1] - MIB, len(self.data))
        self.assert_reads(responses[0], MIB, len(self.data))
        self.assertEqual((self.traffic("upstream"), self.traffic("peer")), ([len(self.data), 0], [0, len(self.data)]), self.logs())
        self.assert_reads(self.open(self.outsider), 0, len(self.data))
        self.assert_reads(self.open(self.outsider, Range=f"bytes=5-{3 * MIB}"), 5, 3 * MIB + 1)
        self.assertEqual(self.traffic("cache"), [0, len(self.data) + 3 * MIB - 4])

    def test_a_blob_of_a_registry(self):
        image = Image("large", (SIZE,))
        self.start_registry().push("app:v1", image)
        self.upstream, self.path, self.data = f"images={self.relay_to(5000)}", f"/v2/app/blobs/{image.layers[0]}", image.blobs[image.layers[0]]
        self.check()

    def test_a_file_of_a_hub(self):
        hub = self.start_hub()
        self.upstream, self.path, self.data = f"hub={hub.endpoint}", "/org/model/resolve/main/weights", random.Random(1).randbytes(SIZE)
        hub.commit("org/model", {"weights": self.data})
        # A request meets one fault, so the first pause ends with a new request.
        hub.faults += [Fault(hold_at=STOPS[0], cut_at=STOPS[0]), Fault(hold_at=STOPS[1])]
        self.resume = [fault.released.set for fault in hub.faults]
        self.check()

    def test_an_object_of_a_store(self):
        self.use_store()
        self.check()

    def test_a_host_continues_when_its_source_dies(self):
        self.use_store()
        self.resume[0]()
        self.start_both()
        self.assert_reads(self.open(self.member), 0, MIB)
        response = self.open(self.outsider)
        self.await_stripes()
        self.assert_reads(response, 0, STOPS[1] - MIB)
        self.daemons[0].stop(signal.SIGKILL)
        self.assert_reads(response, STOPS[1] - MIB, SIZE)
        self.assertLess(self.metric(self.outsider, 'bytes_total{source="upstream"}'), 4 * MIB)

    def test_a_requested_range_overtakes_the_rest(self):
        self.use_store()
        self.resume[0]()
        self.start_both("--limit-up", "1MB/s")
        self.assert_reads(self.open(self.member), 0, STOPS[1] - MIB)
        first = self.open(self.outsider, Range=f"bytes=0-{MIB}")
        self.await_stripes()
        self.assert_reads(first, 0, MIB + 1)
        begin = STOPS[1] - 8 * MIB
        self.assert_reads(self.open(self.outsider, Range=f"bytes={begin}-{begin + 2 * MIB - 1}"), begin, begin + 2 * MIB)
        self.assertLess(self.traffic("peer")[1], begin)
        self.assertEqual(self.traffic("upstream")[1], 0)


class Cached(ThreadsCase):
    def test_a_damaged_piece_of_a_stripe_reaches_no_client(self):
        """Only the checksums protect a segment. The limit leaves the stripes time to connect before that piece is sent."""
        self.use_store()
        for resume in self.resume:
            resume()
        self.start_both()
        self.assert_reads(self.open(self.member), 0, SIZE)
        wait_until(lambda: list(self.folder.glob("state*/mirror/*/record.json")), "the segment is stored")
        self.daemons[0].stop()
        (path,) = self.folder.glob("state*/mirror/*/segment-*")
        with path.open("r+b") as file:
            file.seek(SIZE - MIB - 1)
            file.write(bytes([self.data[SIZE - MIB - 1] ^ 1]))
        record, now = path.with_name("record.json"), path.stat()
        record.write_text(json.dumps({**json.loads(record.read_text()), "stamp": f"{SIZE} {now.st_ino} {now.st_mtime_ns} {now.st_ctime_ns}"}))
        member = self.start_host(self.member, "--limit-up", "6MB/s")
        response = self.open(self.outsider)
        # The report of the damage needs a new connection, which a host that has got the piece from the store does not make.
        self.relay.is_open.clear()
        self.await_stripes()
        wait_until(lambda: "is damaged: repairing it" in member.output(), "the sender learns of the damage")
        self.relay.is_open.set()
        self.assert_reads(response, 0, SIZE)
        self.assertRegex(self.daemons[1].output(), r"damaged piece.*:689\d")
        wait_until(lambda: path.exists() and path.read_bytes() == self.data, "the copy is repaired")
