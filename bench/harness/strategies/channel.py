"""A release for daemons that already follow the channel."""

import pathlib
import shutil

from shoal_testing import clients
from shoal_testing.clients.place import Place
from shoal_testing.tools import program

from ..command import Failure
from ..testbed.conditions import HostPlan
from ..testbed.program import Program, stop_all
from ..testbed.testbed import Testbed
from .sent import SentStrategy

_NAME = "bench/model"
_FOLLOW_AT_ONCE = 50
_COMMAND_SECONDS = 180


class Channel(SentStrategy):
    name = "channel"

    def serve(self, testbed: Testbed) -> None:
        origin = testbed.servers[0]
        own = origin.folder / "fleet" / "fleet.toml"
        _finish(_command(origin, "init", "--tracker", clients.announce_url(testbed.tracker_host), "-o", own.parent))
        # The hosts must not find the publisher's key, which is beside the original.
        shutil.copy(own, _shared_fleet_file(testbed))
        testbed.start_shoal_tracker("--fleet", own)

    def leech(self, testbed: Testbed, place: Place, plan: HostPlan) -> list[object]:
        return [program("shoal"), "daemon", "--download-dir", place.target, "--state-dir", place.folder / "state",
                "--fleet", _shared_fleet_file(testbed)]

    def prepare(self, testbed: Testbed, hosts: list[Program]) -> list[object]:
        """A first release of a few bytes proves that every host follows the channel."""
        origin = testbed.servers[0]
        first = origin.folder / "first"
        first.write_text("release 1", encoding="ascii")
        publisher = testbed.program(origin, _publish(testbed, first))
        try:
            testbed.wait_for_output([publisher], '"published"')
            testbed.wait_for_output(hosts, "control port")
            for at in range(0, len(hosts), _FOLLOW_AT_ONCE):
                following = [_command(place, "follow", _NAME, "--to", place.target, "--fleet", _shared_fleet_file(testbed))
                             for place in testbed.leechers[at:at + _FOLLOW_AT_ONCE]]
                for command in following:
                    _finish(command)
            testbed.wait_for_output(hosts, "switched")
        finally:
            stop_all([publisher])
        return _publish(testbed, testbed.source)

    def content(self, place: Place) -> pathlib.Path:
        return pathlib.Path(place.target, "current", place.name)

    def done_at(self, place: Place, program: Program, plan: HostPlan) -> float | None:
        content = self.content(place)
        return content.parent.lstat().st_ctime if content.exists() else None


def _shared_fleet_file(testbed: Testbed) -> pathlib.Path:
    return pathlib.Path(testbed.folder, "fleet.toml")


def _publish(testbed: Testbed, source: pathlib.Path) -> list[object]:
    return [program("shoal"), "publish", _NAME, source, "--seed-for", "24h", "--json", "--fleet", testbed.servers[0].folder / "fleet" / "fleet.toml"]


def _command(place: Place, *words: object) -> Program:
    """Its clock is not slowed."""
    return Program(place.host, [program("shoal"), *words], place.folder / "setup.log", place.folder)


def _finish(command: Program) -> None:
    if command.wait(_COMMAND_SECONDS) != 0:
        raise Failure(f"{' '.join(command.args)} did not succeed:\n{command.output()[-2000:]}")
