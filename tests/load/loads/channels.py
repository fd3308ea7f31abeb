"""A tracker whose hosts follow many channels."""

import contextlib
import http.client
import itertools
import json
import pathlib
import resource
import time
from typing import Any

from shoal_testing import programs
from shoal_testing.processes import PATIENCE, run
from shoal_testing.tools import program

TOKEN = "the-token-of-this-load"
INTERVAL = 15  # seconds between a daemon's reports


class Channels:
    """shoal-tracker with default limits. Each host holds a stream of 50 channels' heads, as a daemon does. A request is its report on all of them."""

    UNIT, SIZE, PAUSE = "hosts", 1000, 0.05
    NAMES = [f"model/{number}" for number in range(50)]
    HEADERS: dict[str, str] = {}

    def __init__(self, folder: pathlib.Path, size: int) -> None:
        self._folder = folder
        self._size = size
        self._turns = itertools.cycle(range(size))

    def __enter__(self) -> "Channels":
        resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)
        with contextlib.ExitStack() as self._stack:
            self._tracker = self._stack.enter_context(programs.Tracker("--admin-token", TOKEN, db=self._folder / "swarms.db"))
            self.pid = self._tracker.process.pid
            self._register()
            self._streams = [self._post(self._connect(), "?events", self._streamed(host)) for host in range(self._size)]
            self._connections = [self._connect() for _ in range(self._size)]
            for host in range(self._size):
                self._report(host)
            self._due = time.monotonic()
            self._stack = self._stack.pop_all()
        return self

    def __exit__(self, *_: object) -> None:
        self._stack.close()

    def requests(self) -> list[float]:
        times = []
        now = time.monotonic()
        while self._due <= now and len(times) < self._size:
            self._due += INTERVAL / self._size
            times.append(self._report(next(self._turns)))
        return times

    @property
    def done(self) -> str:
        hosts = json.loads(self._tracker.request("/api/v1/hosts").body)["hosts"]
        assert [len(host["channels"]) for host in hosts] == [len(self.NAMES)] * self._size, "the tracker has lost reports"
        for stream in self._streams:
            data = next(line for line in stream if line.startswith(b"data: "))
            assert sorted(json.loads(data.removeprefix(b"data: "))) == sorted(self.NAMES)
        return f"{len(hosts):,} hosts with {len(self.NAMES)} channels each at the end"

    def _register(self) -> None:
        run([program("shoal"), "key", "new", "root"], cwd=self._folder).check_returncode()
        for name in self.NAMES:
            run([program("shoal"), "channel", "create", name, "--root", "root.key", "--publisher", "root.pub", "--tracker",
                 f"{self._tracker.url}/announce"], cwd=self._folder).check_returncode()
        for file in self._folder.glob("*.channel"):
            assert self._tracker.request("/api/v1/channels", "POST", file.read_bytes(), {"Authorization": f"Bearer {TOKEN}"}).status == 201

    def _connect(self) -> http.client.HTTPConnection:
        return self._stack.enter_context(contextlib.closing(http.client.HTTPConnection("127.0.0.1", self._tracker.port, timeout=PATIENCE)))

    def _post(self, connection: http.client.HTTPConnection, query: str, body: object) -> http.client.HTTPResponse:
        try:
            connection.request("POST", f"/api/v1/hosts{query}", json.dumps(body), self.HEADERS)
            answer = connection.getresponse()
        except ConnectionError:  # the tracker closes idle connections
            connection.close()
            connection.request("POST", f"/api/v1/hosts{query}", json.dumps(body), self.HEADERS)
            answer = connection.getresponse()
        assert answer.status == 200, answer.read()
        return answer

    def _streamed(self, _host: int) -> list[str]:
        return self.NAMES

    def _reported(self, _host: int) -> list[str]:
        return self.NAMES

    def _report(self, host: int) -> float:
        begin = time.monotonic()
        self._answer(host)
        return time.monotonic() - begin

    def _answer(self, host: int) -> dict[str, Any]:
        identity = {"host": f"{host:016x}", "name": f"gpu{host}"}
        body = json.dumps({**identity, "labels": [], "state": "waiting", "why": "", "current": 0, "newest": 0, "sequence": 0, "interval": INTERVAL})
        reports = [{"channel": name, "body": body} for name in self._reported(host)]
        answer: dict[str, Any] = json.load(self._post(self._connections[host], "", {**identity, "labels": ["all"], "reports": reports}))
        assert all(one["status"] == 200 for one in answer["answers"]), answer
        return answer
