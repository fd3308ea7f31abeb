"""Every route on every kind of network, with default options. The content must use the cards that the kernel's routes choose.

aria2 runs first under the same check, which proves that the network works and that the expected cards are the kernel's choice."""

import concurrent.futures
import contextlib
import subprocess
import time

import layouts
from network_case import Links, NetworkCase
from shoal_testing.processes import wait_until
from shoal_testing.routes import TIMEOUT, Aria2, Channel, GetByDht, GetByTracker, Mirror, Push
from shoal_testing.tools import tool
from shoal_testing.withholding import withheld_data

ROUTES = [Aria2, Push, GetByTracker, GetByDht, Channel, Mirror]


class LateLinks(Links):
    """The links come up after the services have started. For a push, the only service is sshd."""

    @contextlib.contextmanager
    def while_starting(self):
        hosts = [self.route.origin, *self.route.receivers]
        self._set(self.network.unplug, hosts, "down")
        try:
            yield
            time.sleep(1)  # for the programs' first attempts to fail
        finally:
            self._set(self.network.plug, hosts, "up")
        # A neighbour lookup whose last probe was lost still times out, and fails any program's connections that have joined it.
        lookups = [tool("ip"), "neighbour", "show", "nud", "incomplete"]
        wait_until(lambda: not any(subprocess.check_output(host.link.command(lookups)) for host in hosts), "the neighbour lookups have ended")

    def _set(self, change, hosts, state):
        for host in hosts:
            change(host.link)
        # The kernel reports a change to programs up to a second later.
        wait_until(lambda: all(host.path("/sys/class/net/eth0/operstate").read_text().strip() == state for host in hosts), f"the links are {state}")


class FlappingLinks(LateLinks):
    """The links go down and up twice in the middle of the transfer."""

    def while_starting(self):
        return contextlib.nullcontext()

    def deliver(self):
        origin, receiver = self.route.origin, self.route.receivers[0]
        part = self.route.size // 8

        def received():
            return self.network.traffic()[receiver.link.cards[0]].received

        before = received()
        with concurrent.futures.ThreadPoolExecutor() as pool:
            with withheld_data(receiver, after=part):
                delivery = pool.submit(self.route.deliver)
                wait_until(lambda: delivery.done() or received() > before + part, "the transfer begins", TIMEOUT)
                for _ in range(2):
                    self._set(self.network.unplug, [origin, receiver], "down")
                    self._set(self.network.plug, [origin, receiver], "up")
            return delivery.result()


class NetworkKinds(NetworkCase):
    def check(self, connect, cards, links=Links):
        # withheld_data drops only packets above 4,096 bytes.
        self.build(layouts.routed(connect), mtu=9000 if links is FlappingLinks else 1500)
        self.check_routes(ROUTES, cards, links=links)

    def test_a_default_route_with_two_gateways(self):
        self.check(layouts.two_gateways, ["eth0", "eth1"])

    def test_a_static_route_beside_an_isolated_management_network(self):
        self.check(layouts.isolated_management, ["eth1"])

    def test_a_static_route_beside_a_management_network_that_reaches_the_fleet(self):
        self.check(layouts.connected_management, ["eth1"])

    def test_policy_routing(self):
        self.check(layouts.source_rules, ["eth1"])

    def test_an_address_on_loopback(self):
        self.check(layouts.address_on_loopback, ["eth0"])

    def test_an_address_on_a_master_device_like_a_bond(self):
        self.check(layouts.master_device, ["eth0"])

    def test_an_address_on_a_stacked_device_like_a_vlan(self):
        self.check(layouts.stacked_device, ["eth0"])

    def test_two_cards_in_one_subnet(self):
        self.check(layouts.two_cards_in_one_subnet, ["eth0"])

    def test_beside_a_container_bridge(self):
        self.check(layouts.container_bridge, ["eth0"])

    def test_a_link_that_comes_up_late(self):
        self.check(layouts.one_card, ["eth0"], LateLinks)

    def test_a_link_that_flaps(self):
        self.check(layouts.one_card, ["eth0"], FlappingLinks)
