"""The copy without any protocol, which shows what the machine itself needs for a verified transfer."""

import hashlib
import pathlib
import platform
import sys

from shoal_testing.clients.place import Place

from ..testbed.conditions import HostPlan
from ..testbed.testbed import Testbed
from .strategy import OneServer

# With -I the script's directory is not searched, where http.py would hide the standard module.
_COMMAND = [sys.executable, "-I", "-S", pathlib.Path(__file__).with_name("bare_copy.py")]
_PORT = 6000


class Bare(OneServer):
    name = "bare"

    def versions(self) -> dict[str, str]:
        return {self.name: f"Python {platform.python_version()}"}

    def serve(self, testbed: Testbed) -> None:
        with open(testbed.source, "rb") as file:
            self._digest = hashlib.file_digest(file, "sha1").hexdigest()
        testbed.start(testbed.servers[0], [*_COMMAND, "send", testbed.source, _PORT])
        testbed.wait_for_port(testbed.servers[0].host, _PORT)

    def leech(self, testbed: Testbed, place: Place, plan: HostPlan) -> list[object]:
        return [*_COMMAND, "receive", place.content, _PORT, testbed.servers[0].host.address, self._digest]

    def done_at(self, place: Place, program: object, plan: HostPlan) -> float | None:
        return place.content.stat().st_ctime if place.content.exists() else None
