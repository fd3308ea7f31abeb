"""The tracker's operator, who registers one torrent after the other while the faults happen."""

import json
import select
import socket
import time

from shoal_testing import namespaces
from shoal_testing.processes import PATIENCE

TOKEN = "a-long-admin-token"


class Registrar:
    """Each new process of the tracker is first asked what it has: all that was confirmed must be among it.

    One request is on its way at a time, and `step` never waits for it: a frozen tracker must not hold up the schedule."""

    GAP = 0.3  # seconds between two requests
    MOST = 10_000  # that the tracker lists on one page

    def __init__(self, tracker, checker):
        self.tracker, self.checker = tracker, checker
        self.confirmed = set()
        self.registered = 0  # counts those that were forgotten too
        self.compared = 0  # the tracker's run that was last asked what it has
        self.connection = None
        self.next_at = 0.0

    def step(self):
        if self.connection is not None:
            self._listen()
        elif self.tracker.alive and time.monotonic() >= self.next_at:
            self.next_at = time.monotonic() + self.GAP
            self._ask()

    def until(self, condition):
        """Whether it came true before the tracker ended or all patience did."""
        deadline = time.monotonic() + PATIENCE
        while not condition() and self.tracker.alive and time.monotonic() < deadline:
            self.step()
            time.sleep(0.01)
        return condition()

    def compare(self):
        return self.until(lambda: self.compared == self.tracker.runs)

    def register_one(self):
        before = self.registered
        return self.until(lambda: self.registered > before or len(self.confirmed) >= self.MOST // 2)

    def forget(self):
        """A fault has destroyed the database. An answer that is on its way may speak of the old one."""
        self.hang_up()
        self.confirmed.clear()

    def hang_up(self):
        if self.connection is not None:
            self.connection.close()
        self.connection = None

    def _ask(self):
        self.run, self.answer = self.tracker.runs, b""
        if self.compared != self.run:
            self.name, line, body = None, f"GET /api/v1/torrents?registered=true&limit={self.MOST}", ""
        elif len(self.confirmed) < self.MOST // 2:  # the rest of the page is for those whose answer never came
            self.name = f"registered-{self.registered}"
            line, body = "POST /api/v1/torrents", json.dumps({"info_hash": f"{self.registered + 1:040x}", "name": self.name, "size": 1})
        else:
            return
        with namespaces.inside(self.tracker.host.namespace):
            self.connection = socket.socket()
        try:
            self.connection.settimeout(0.2)
            self.connection.connect(("127.0.0.1", 6969))
            self.connection.sendall(f"{line} HTTP/1.1\r\nHost: 127.0.0.1\r\nConnection: close\r\nAuthorization: Bearer {TOKEN}\r\n"
                                    f"Content-Length: {len(body)}\r\n\r\n{body}".encode())
        except OSError:
            self.hang_up()

    def _listen(self):
        while select.select([self.connection], [], [], 0)[0]:
            try:
                more = self.connection.recv(1 << 16)
            except OSError:
                more = b""
            if not more:
                self.hang_up()
                self._take_answer()
                return
            self.answer += more

    def _take_answer(self):
        if self.name is not None and self.answer.startswith(b"HTTP/1.1 201"):
            self.confirmed.add(self.name)
            self.registered += 1
        elif self.name is None and self.answer.startswith(b"HTTP/1.1 200"):
            try:
                rows = json.loads(self.answer.partition(b"\r\n\r\n")[2])["torrents"]
            except ValueError:  # killed in the middle of it
                return
            self.checker.confirmed(self.tracker.who, self.confirmed, {row["name"] for row in rows})
            self.compared = self.run
