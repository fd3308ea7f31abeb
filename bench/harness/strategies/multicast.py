"""udpcast: one server sends each packet once, and the switch copies it to every host. Nothing is hashed."""

from shoal_testing.clients.client import first_line
from shoal_testing.clients.place import Place
from shoal_testing.tools import tool

from ..testbed.conditions import Conditions, HostPlan
from ..testbed.testbed import Testbed
from .strategy import OneServer

_OPTIONS = ["--nokbd", "--interface", "eth0", "--mcast-rdv-address", "239.0.0.1"]


class Udpcast(OneServer):
    name = "udpcast"

    def versions(self) -> dict[str, str]:
        return {self.name: first_line([tool("dpkg-query"), "--show", "udpcast"])}

    def formula(self, conditions: Conditions) -> float:
        return float(conditions.bound())

    def serve(self, testbed: Testbed) -> None:
        testbed.network.flood()
        # It counts its receivers only when a wait times out, which takes 2 s without the interval.
        testbed.start(testbed.servers[0], [tool("udp-sender"), *_OPTIONS, "--file", testbed.source, "--full-duplex",
                                           "--min-receivers", len(testbed.leechers), "--rexmit-hello-interval", "10"])
        testbed.wait_for_output("Broadcasting control")

    def leech(self, testbed: Testbed, place: Place, plan: HostPlan) -> list[object]:
        return [tool("udp-receiver"), *_OPTIONS, "--file", place.content]
