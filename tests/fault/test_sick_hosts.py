"""A host that is slow or damaged costs only itself, and damaged copies are repaired. bench/sick has the times."""

import filecmp
import json
import tempfile
import unittest

from shoal_testing import sick
from shoal_testing.processes import wait_until
from shoal_testing.zones import Zones

SIZE = 8 << 20
STORED = 'shoal_damaged_pieces_total{where="stored"}'
RECEIVED = 'shoal_damaged_pieces_total{where="received"}'


class SickCase(unittest.TestCase):
    def start(self, kind, *sizes, rate=40_000_000, options=()):
        folder = self.enterContext(tempfile.TemporaryDirectory(prefix="shoal-sick-", dir=sick.MEMORY_DISK))
        self.zones = self.enterContext(Zones(folder, sizes, rate))
        self.route = self.enterContext(kind(self.zones, SIZE, options=lambda host: options))
        self.route.start()
        self.route.offer()
        return self.route.receivers

    def await_repair(self, path):
        def is_repaired():
            filecmp.clear_cache()
            return path.exists() and filecmp.cmp(path, self.route.source, shallow=False)
        wait_until(is_repaired, "the copy is repaired")

    def verify(self, host, *options):
        command = self.route.shoal(host, "verify", "all", *options)
        return command.wait(), command.output()


class SlowSupplier(SickCase):
    """The slow host would need more than two minutes for one copy."""

    def check_seed(self, hosts):
        seed, *others = self.start(sick.ByGet, 0, hosts, rate=24_000_000)
        self.route.warm(seed)
        self.route.slow_upload(seed, 50)
        self.route.warm(*others)

    def test_a_zone_imports_what_its_seed_sends_too_slowly(self):
        self.check_seed(4)

    def test_also_if_only_one_host_downloads(self):
        self.check_seed(2)

    def test_one_more_mirror_downloads_if_the_lease_holder_is_slow(self):
        holder, *others = self.start(sick.ByMirror, 4, rate=24_000_000)
        self.route.slow_upload(holder, 50)
        self.route.warm(holder, *others)
        self.assertLessEqual(self.route.upstream.body_bytes, 2 * SIZE)

    def test_none_does_if_all_are_slow(self):
        self.start(sick.ByMirror, 4, rate=6_000_000)
        self.route.warm(*self.route.receivers)
        self.assertEqual(self.route.upstream.body_bytes, SIZE)


class DamagedPacket(SickCase):
    def test_a_follower_keeps_its_only_source(self):
        (host,) = self.start(sick.ByChannel, 1)
        self.route.use_cable(host, "damage-once")
        self.route.warm(host)
        self.assertEqual(self.route.daemons[self.route.origin].metric(STORED), 0)

    def test_the_first_pull_from_a_mirror_is_right(self):
        first, second = self.start(sick.ByMirror, 2)
        self.route.warm(first)
        self.route.use_cable(second, "damage-once")
        self.route.warm(second)


class DamagedCopy(SickCase):
    def damage_a_supplier(self, kind, *options):
        """The damaged host is the only supplier in its zone."""
        good, damaged, new = self.start(kind, 1, 2, options=options)
        self.route.warm(good, damaged)
        self.path = self.route.served_file(damaged)
        self.assertEqual(self.verify(damaged, "--wait"), (0, "1 of 1 copies are intact\n"))
        sick.change_bit(self.path)
        return damaged, new

    def check_report(self, kind):
        damaged, new = self.damage_a_supplier(kind)
        others = [self.route.origin, self.route.receivers[0]]
        for host in others:
            self.route.freeze(host)
        self.route.begin([new])
        wait_until(lambda: self.route.daemons[damaged].metric(STORED) == 1, "the supplier has checked the piece")
        for host in others:
            self.route.thaw(host)
        self.route.await_hosts([new])
        self.assertGreater(self.route.daemons[new].metric(RECEIVED), 0)
        self.await_repair(self.path)

    def check_audit(self, kind):
        damaged, _ = self.damage_a_supplier(kind)
        code, output = self.verify(damaged, "--wait")
        self.assertEqual(code, 6, output)
        self.assertRegex(output, f"damaged .*{self.path.name}")
        self.await_repair(self.path)
        wait_until(lambda: [one["result"] for one in self.results(damaged)] == ["intact"], "the audit passes")

    def results(self, host):
        code, output = self.verify(host, "--wait", "--json")
        return json.loads(output) if code == 0 else []

    def test_a_follower_repairs_what_a_peer_reports(self):
        self.check_report(sick.ByChannel)

    def test_a_mirror_repairs_what_a_peer_reports(self):
        self.check_report(sick.ByMirror)

    def test_verify_names_and_repairs_a_release(self):
        self.check_audit(sick.ByChannel)

    def test_verify_names_and_repairs_a_blob(self):
        self.check_audit(sick.ByMirror)

    def test_the_daemon_checks_on_a_schedule(self):
        self.damage_a_supplier(sick.ByChannel, "--verify-every", "2s")
        self.await_repair(self.path)

    def test_a_mirror_sends_no_damage_that_follows_a_verification(self):
        damaged, _ = self.damage_a_supplier(sick.ByMirror)
        for _ in range(2):
            self.route.copy(damaged).unlink()
            self.route.warm(damaged)
        self.await_repair(self.path)

    def test_after_a_restart_a_mirror_repairs_a_blob_while_its_client_waits(self):
        damaged, _ = self.damage_a_supplier(sick.ByMirror)
        self.route.daemons[damaged].restart()
        self.route.copy(damaged).unlink()
        self.route.warm(damaged)

    def test_a_damaged_source_is_named_and_left_alone(self):
        self.start(sick.ByChannel, 1)
        sick.change_bit(self.route.source)
        damaged = self.route.source.read_bytes()
        for _ in range(2):
            code, output = self.verify(self.route.origin, "--wait")
            self.assertEqual(code, 6, output)
            self.assertIn(str(self.route.source), output)
        self.assertEqual(self.route.source.read_bytes(), damaged)
