"""A tracker whose hosts are assigned channels by their labels."""

import json
import time

from shoal_testing.processes import run
from shoal_testing.tools import program

from .channels import TOKEN, Channels


class Assignments(Channels):
    """Each host has one stream for ten of 200 channels. A request is a `channel assign` that gives one more to all of them, or to none. It ends
    when each host has learnt of that as a daemon does: by an event, a report, and a download of the root. The hosts take turns in one thread."""

    NAMES = [f"model/{number}" for number in range(200)]
    HEADERS = {"Authorization": f"Bearer {TOKEN}"}  # the hosts of a fleet are not local users
    PAUSE = 1
    _is_assigned = False

    def _streamed(self, host: int) -> list[str]:
        return self.NAMES[1 + host % 19 * 10:][:10]

    def _reported(self, host: int) -> list[str]:
        return [self.NAMES[0], *self._streamed(host)]

    def _register(self) -> None:
        super()._register()
        (self._folder / "token").touch(0o600)
        (self._folder / "token").write_text(TOKEN)
        run([program("shoal"), "init", "--tracker", f"{self._tracker.url}/announce", "--no-tls", "-o", self._folder / "fleet"], check=True)

    def requests(self) -> list[float]:
        self._is_assigned = not self._is_assigned
        begin = time.monotonic()
        run([program("shoal"), "channel", "assign", "model-0.channel", "--label", "all" if self._is_assigned else "nobody", "--root", "root.key",
             "--token-file", "token", "--fleet", "fleet/fleet.toml"], cwd=self._folder, check=True)
        root = (self._folder / "model-0.channel").read_bytes()
        for host, (stream, connection) in enumerate(zip(self._streams, self._connections)):
            next(line for line in stream if line.startswith(b"event: labels"))
            assert self._answer(host)["assigned"] == self.NAMES[:self._is_assigned]
            connection.request("GET", f"/api/v1/channels/{self.NAMES[0]}?part=root", headers=self.HEADERS)
            assert connection.getresponse().read() == root
        return [time.monotonic() - begin]

    @property
    def done(self) -> str:
        hosts = json.loads(self._tracker.request("/api/v1/hosts").body)["hosts"]
        assert [host["labels"] for host in hosts] == [["all"]] * self._size, "the tracker has lost reports"
        return f"{len(hosts):,} hosts with one stream each, and {len(self.NAMES)} channels"
