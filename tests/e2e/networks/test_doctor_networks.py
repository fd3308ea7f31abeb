"""shoal doctor on a host with several cards."""

import json
import unittest

from diagnosis_support import OnNetwork
from shoal_testing.processes import run, wait_until
from shoal_testing.programs import NO_DISCOVERY, Daemon, Tracker
from shoal_testing.tools import program

SLOW, FAST = "10.1.0.2", "10.2.0.2"


def tracker_behind_second_card(network):
    """The default route leads nowhere, and a static one to the tracker, which can answer both of the host's addresses."""
    host, hub = network.hosts
    host.add_card("management", f"{SLOW}/24", speed=1000)
    host.add_card("data", f"{FAST}/24", speed=100_000)
    host.setup += ["route add default via 10.1.0.1", "route add 10.3.0.0/24 via 10.2.0.1"]
    router = network.add_router()
    router.add_card("data", "10.2.0.1/24")
    router.add_card("hub", "10.3.0.1/24")
    router.setup.append(f"route add 10.1.0.0/24 via {FAST}")
    hub.add_card("hub", "10.3.0.2/24")
    hub.setup.append("route add default via 10.3.0.1")


class Doctor(OnNetwork):
    def setUp(self):
        super().setUp()
        self.host, self.hub = self.build(2, tracker_behind_second_card)

    def doctor(self, *options):
        done = run([program("shoal"), "doctor", "--json", "--to", self.folder, *options], self.host)
        return {check["check"]: check for check in json.loads(done.stdout)["checks"]}

    def cards(self, *options):
        return [check["found"] for name, check in self.doctor(*options).items() if name.startswith("card ")]

    def assert_agrees_with_seed(self, reachable, *options):
        tracker = self.enterContext(Tracker(host=self.hub))
        urls = [tracker.announce_url, tracker.announce_url.replace("http", "udp")]
        checks = self.doctor("--tracker", urls[0], "--tracker", urls[1], *options)
        for url in urls:
            self.assertEqual(checks[f"tracker {url}"]["state"], "ok" if reachable else "fail", checks[f"tracker {url}"])
        self.make_torrent("-a", urls[0])
        seed = self.seed(self.host, "--no-lsd", *options)
        if reachable:
            wait_until(lambda: tracker.announce(info_hash=self.info_hash)["complete"] == 1, "its announce")
        else:
            seed.wait_for(f"tracker {urls[0]}")

    def test_follows_the_routes_by_default(self):
        self.assert_agrees_with_seed(True)

    def test_reaches_the_tracker_from_the_right_card(self):
        self.assert_agrees_with_seed(True, "--listen", f"{FAST}:6881")

    def test_stays_on_the_card_of_listen(self):
        self.assert_agrees_with_seed(False, "--listen", f"{SLOW}:6881")

    def test_the_internet_profile_leaves_a_subnet_only_by_the_default_route(self):
        self.assert_agrees_with_seed(False, "--profile", "internet")

    def test_lists_the_cards_and_their_use(self):
        slow, fast = f"{SLOW}/24, 1 Gbit/s: ", f"{FAST}/24, 100 Gbit/s: "
        self.assertEqual(self.cards(), [slow + "used, but the faster eth1 is preferred for peers that share it", fast + "used"])
        self.assertEqual(self.cards("--listen", f"{SLOW}:0"), [slow + "used", fast + "not used, because --listen names another address"])
        self.assertEqual(self.cards("--peers-from", "10.2.0.0/24"),
                         [slow + "not used for peers in its subnet, because --peers-from excludes it", fast + "used"])
        self.network.unplug(self.host.cards[1])
        wait_until(lambda: self.cards() == [slow + "used", f"{FAST}/24: not used, because its link is down"], "the link to be down")
        self.assertEqual(self.doctor()["card eth1"]["state"], "warn")

    def test_uses_the_options_of_the_daemon(self):
        daemon = self.enterContext(Daemon(self.folder / "state", self.folder, "--listen", f"{SLOW}:6881", *NO_DISCOVERY, host=self.host))
        self.assertIn("because --listen", self.cards("--rpc", daemon.rpc_address)[1])
        self.assertNotIn("because --listen", self.cards("--rpc", daemon.rpc_address, "--profile", "wan")[1])


if __name__ == "__main__":
    unittest.main()
