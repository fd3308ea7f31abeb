"""The version in session-get satisfies Transmission's clients, and shoal's own stays readable."""

import json
import unittest

from daemon_support import DaemonTest
from shoal_testing.processes import run
from shoal_testing.tools import program


class RpcVersion(DaemonTest):
    def test_clients_see_transmission_4_and_status_shows_shoals_version(self):
        own = run([program("shoal"), "--version"]).stdout.split()[1]
        daemon = self.daemon()
        self.assertEqual(daemon.rpc("session-get", fields=["version", "shoal-version"]),
                         {"version": f"4.1.0 (shoal {own})", "shoal-version": own})
        self.assertEqual(json.loads(self.shoal(daemon, "status", "--json"))["version"], f"{own} (shoal)")


if __name__ == "__main__":
    unittest.main()
