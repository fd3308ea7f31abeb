"""The leases that choose which mirror fetches a blob. tests/tracker/lease_table_test.cpp checks their exact lifetime."""

import re
import signal
import unittest

from fleet_support import FleetCase, derived
from shoal_testing.processes import wait_until
from shoal_testing.programs import Tracker
from shoal_testing.redis import Redis
from shoal_testing.web import bearer
from test_redis_setups import GUIDE, url_of_user

KEY = "ab" * 20
IN_REDIS = "shoal:lease:" + KEY


def ask(tracker, holder, method="PUT", key=KEY):
    response = tracker.request(f"/api/v1/leases/{key}?holder={holder}", method)
    return response.status, response.json()


def granted(tracker, holder, key=KEY):
    return ask(tracker, holder, key=key)[1]["granted"]


def wait_for_handover(one, two):
    """Repeats each step, because a lease may expire between two requests on a busy machine."""
    wait_until(lambda: granted(one, "a") and not granted(two, "b"), "only the first host has the lease")
    wait_until(lambda: ask(one, "a", "DELETE") == (200, {}) and granted(two, "b") and not granted(one, "a"), "the second host has it")


class OneTracker(unittest.TestCase):
    def test_a_lease_has_one_holder_until_it_is_released(self):
        with Tracker() as tracker:
            wait_for_handover(tracker, tracker)
            ask(tracker, "b", "DELETE")
            self.assertTrue(granted(tracker, "c"))

    def test_bad_requests(self):
        with Tracker() as tracker:
            for holder, key in (("", KEY), ("A", KEY), ("a" * 65, KEY), ("a", ""), ("a", KEY + "0"), ("a", "x" * 40)):
                self.assertEqual(ask(tracker, holder, key=key)[0], 400, (holder, key))
            self.assertEqual(ask(tracker, "a", "GET")[0], 405)
            self.assertTrue(granted(tracker, "z" * 64))


class ClosedFleet(FleetCase):
    def test_only_members_take_and_release_leases(self):
        self.start_tracker(self.fleet)
        for method in ("PUT", "DELETE"):
            statuses = [self.request(self.member, f"/api/v1/leases/{KEY}?holder=a", method=method, headers=headers)[0]
                        for headers in ({}, bearer(self.token("read")), bearer(derived(self.fleet, "api")))]
            self.assertEqual(statuses, [401, 401, 200])


class SharedTrackers(unittest.TestCase):
    def setUp(self):
        self.redis = self.enterContext(Redis())

    def test_redis_grants_and_renews_with_the_permissions_of_the_guide(self):
        url = url_of_user(self.redis, re.search(r"ACL SETUSER shoal (.*)", GUIDE.read_text())[1].split())
        with Tracker("--shared", url) as one, Tracker("--shared", url) as two:
            wait_for_handover(one, two)
            self.redis.command("EXPIRE", IN_REDIS, 9999)
            wait_until(lambda: granted(one, "b") and 0 < int(self.redis.command("TTL", IN_REDIS)[1:]) <= 5, "a renewal at the other tracker")
            wait_until(lambda: granted(two, "c"), "the lease expires although another host keeps asking")
            self.redis.command("EXPIRE", IN_REDIS, 9999)
            wait_until(lambda: ask(one, "c", "DELETE") and self.redis.command("EXISTS", IN_REDIS) == b":0\r\n", "the lease is released")

    def test_a_tracker_decides_alone_while_redis_is_silent(self):
        with Tracker("--shared", self.redis.url()) as tracker:
            self.redis.process.send_signal(signal.SIGSTOP)
            wait_for_handover(tracker, tracker)
            self.assertIn("interval", tracker.announce())
            self.redis.process.send_signal(signal.SIGCONT)
            wait_until(lambda: granted(tracker, "b") and self.redis.command("HGET", IN_REDIS, "holder") == b"$1\r\nb\r\n", "Redis is used again")
