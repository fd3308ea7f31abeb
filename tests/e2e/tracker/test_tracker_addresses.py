"""Which address of a peer the tracker hands out."""

import pathlib
import unittest

import yaml
from shoal_testing.bittorrent import peers
from shoal_testing.programs import Tracker
from test_tracker_udp import Client

KUBERNETES = pathlib.Path(__file__).resolve().parents[3] / "packaging" / "kubernetes"


class Addresses(unittest.TestCase):
    def test_port_zero_gets_peers_and_is_handed_to_nobody(self):
        with Tracker() as tracker:
            tracker.announce(1)
            self.assertEqual(peers(tracker.announce(2, port=0)), [("127.0.0.1", 6001)])
            udp = Client(self, tracker.port).connect()
            self.assertEqual(peers(udp.announce(-6000, key=3)), [("127.0.0.1", 6001)], "its port is 6000 more than its number")
            answer = tracker.announce(4)
            self.assertEqual((peers(answer), answer["incomplete"]), ([("127.0.0.1", 6001)], 4))
            self.assertEqual(sorted(peer["port"] for peer in tracker.announce(5, compact=0)["peers"]), [6001, 6004])

    def test_in_kubernetes_nothing_translates_addresses_on_the_way_to_the_tracker(self):
        objects = {one["kind"]: one for one in yaml.safe_load_all((KUBERNETES / "shoal-tracker.yaml").read_text())}
        pod = objects["Deployment"]["spec"]["template"]["spec"]
        self.assertIs(pod["hostNetwork"], True)
        self.assertEqual(pod["nodeSelector"], {"shoal-tracker": "true"})
        self.assertEqual(objects["Service"]["spec"]["clusterIP"], "None")


if __name__ == "__main__":
    unittest.main()
