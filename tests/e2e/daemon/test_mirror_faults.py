"""The mirror while hosts, the tracker, the upstream and the disk fail."""

import json
import shutil
import signal

from mirror_site import MIB, WEIGHTS, MirrorSite
from shoal_testing.processes import wait_until

SIZE = len(WEIGHTS)
REST = WEIGHTS[MIB:]


def damage(path):
    with path.open("r+b") as file:
        file.write(b"damaged")


class Sharing(MirrorSite):
    def test_a_file_spreads_while_it_arrives_and_is_downloaded_once(self):
        hosts = [self.host(name) for name in "abcd"]
        hold = self.fault(hold_at=2 * MIB)
        responses = [self.begin(host) for host in (*hosts[:3], hosts[0])]
        hold.released.set()
        for response in responses:
            self.assert_body(response, REST)
        for _ in range(2):
            self.assert_body(hosts[3].open())
        self.assertEqual([host.traffic() for host in hosts], [(SIZE, 0, 0), (0, SIZE, 0), (0, SIZE, 0), (0, SIZE, SIZE)])
        self.assertEqual(self.hub.body_bytes, SIZE)

    def test_a_waiting_client_gets_single_bytes(self):
        self.fault(hold_at=MIB)
        self.assertEqual(len(self.host().open().read(MIB - 4094)), MIB - 4094)
        self.assertEqual([request.server for request in self.hub.requests].count("cdn"), 1)

    def test_one_host_continues_when_the_fetching_host_dies(self):
        hosts = [self.host(name) for name in "abc"]
        self.fault(hold_at=2 * MIB)
        responses = [self.begin(host) for host in hosts]
        hosts[0].daemon.stop(signal.SIGKILL)
        for response in responses[1:]:
            self.assert_body(response, REST)
        fetched = sorted(host.traffic()[0] for host in hosts[1:])
        self.assertEqual((fetched[0], fetched[1] < len(REST)), (0, True), fetched)

    def test_pulls_survive_the_death_of_the_tracker(self):
        hosts = [self.host(name) for name in "abc"]
        hold = self.fault(hold_at=2 * MIB)
        responses = [self.begin(host) for host in hosts[:2]]
        self.tracker.stop(signal.SIGKILL)
        hold.released.set()
        for response in responses:
            self.assert_body(response, REST)
        self.assert_body(hosts[2].open())
        self.assertEqual(hosts[2].traffic(), (SIZE, 0, 0))

    def test_a_broken_and_rate_limited_download_is_resumed(self):
        self.fault(match="/lfs/", status=429, retry_after=1)
        self.fault(cut_at=MIB + 5)
        self.assert_body(self.host().open())
        self.assertEqual(self.hub.body_bytes, SIZE)


class WrongBytes(MirrorSite):
    def test_every_host_cuts_its_response_and_refuses_to_resume(self):
        hosts = [self.host(name) for name in "ab"]
        hold = self.fault(wrong_at=5, hold_at=2 * MIB)
        responses = [self.begin(host) for host in hosts]
        hold.released.set()
        for response in responses:
            self.assert_fails(response)
        before = self.hub.body_bytes
        for host in hosts:
            self.assertEqual(host.metric("digest_failures_total"), 1)
            self.assert_body(host.open())
        self.assertEqual(self.hub.body_bytes - before, SIZE)
        host.daemon.stop()
        host.start()
        self.assertEqual([host.open(Range=f"bytes={MIB}-").status for host in hosts], [416, 416])

    def resume_after_a_crash(self, *options, **fault):
        host = self.host("a", *options)
        self.fault(hold_at=3 * MIB, **fault)
        self.begin(host)
        host.daemon.stop(signal.SIGKILL)
        host.start()
        return host.open(Range=f"bytes={MIB}-")

    def test_right_bytes_are_resumed_after_a_crash(self):
        self.assert_body(self.resume_after_a_crash(), REST, 206)
        self.assertEqual(list(self.folder.glob("a/mirror-prefixes/*")), [])

    def test_wrong_bytes_are_not_resumed_after_a_crash(self):
        self.assert_fails(self.resume_after_a_crash(wrong_at=5))

    def test_nor_are_they_without_the_cache(self):
        self.assert_fails(self.resume_after_a_crash("--mirror-cache-size", "1MiB", wrong_at=5))

    def test_a_changed_file_is_downloaded_again(self):
        host = self.host()
        self.assert_body(host.open())
        damage(host.files()[0])
        self.assert_body(host.open())
        self.assertEqual(self.hub.body_bytes, 2 * SIZE)

    def test_damage_that_the_file_system_does_not_show(self):
        damaged = self.host()
        self.assert_body(damaged.open())
        damaged.daemon.stop()
        path = damaged.files()[0]
        damage(path)
        record, now = path.with_name("record.json"), path.stat()
        record.write_text(json.dumps({**json.loads(record.read_text()), "stamp": f"{SIZE} {now.st_ino} {now.st_mtime_ns} {now.st_ctime_ns}"}))
        damaged.start()
        self.wait_for_seed()
        other = self.host("b")
        self.assert_body(other.open())
        self.assertEqual(other.metric("digest_failures_total"), 0)
        wait_until(lambda: path.read_bytes() == WEIGHTS, "the copy is repaired")
        self.assert_body(damaged.open())


class Cache(MirrorSite):
    def test_it_is_served_and_shared_after_a_restart(self):
        host = self.host()
        self.assert_body(host.open())
        self.assertEqual(host.daemon.stop(), 0)
        (host.state / "mirror/notes").write_text("the user's")
        host.start()
        self.wait_for_seed()
        self.assert_body(self.host("b").open())
        self.assert_body(host.open())
        self.assertEqual(self.hub.body_bytes, SIZE)
        self.assertTrue((host.state / "mirror/notes").exists())

    def test_the_least_recently_used_file_is_evicted(self):
        files = {name: name.encode() * MIB for name in "xyz"}
        self.hub.commit("org/model", files)
        host = self.host("a", "--mirror-cache-size", "2MiB")
        for name in "xyxzx":
            self.assert_body(host.open(f"/org/model/resolve/main/{name}"), files[name])
        self.assertEqual(sorted(path.read_bytes()[:1] for path in host.files()), [b"x", b"z"])
        self.assertEqual((self.hub.body_bytes, host.metric("cache_bytes")), (3 * MIB, 2 * MIB))

    def test_it_takes_half_of_the_space_that_other_files_leave(self):
        disk = self.small_disk("disk", "40m")
        host = self.host("a", "--mirror-dir", disk)
        self.assertAlmostEqual(host.metric("cache_limit_bytes"), 20 * MIB, delta=MIB)
        (disk / "other").write_bytes(bytes(20 * MIB))
        wait_until(lambda: 9 * MIB < host.metric("cache_limit_bytes") <= 10 * MIB, "the limit follows the disk")

    def test_it_shrinks_when_another_program_fills_the_disk(self):
        files = {name: name.encode() * 2 * MIB for name in "xyz"}
        self.hub.commit("org/other", files)
        disk = self.small_disk("disk", "40m")
        host = self.host("a", "--mirror-dir", disk, "--mirror-cache-size", "1GiB", "--mirror-free-percent", "20")
        for name in "xyzx":
            self.assert_body(host.open(f"/org/other/resolve/main/{name}"), files[name])
        (disk / "other").write_bytes(bytes(shutil.disk_usage(disk).free - 7 * MIB))
        wait_until(lambda: shutil.disk_usage(disk).free >= 8 * MIB, "a fifth of the disk is free")
        self.assertEqual(sorted(path.read_bytes()[:1] for path in disk.glob("*/sha256-*")), [b"x", b"z"])

        self.fault(hold_at=2 * MIB)
        self.begin(host).close()
        (disk / "more").write_bytes(bytes(5 * MIB))
        wait_until(lambda: host.metric("cache_bytes") == 0, "a download without a client is given up")
        self.assert_body(host.open("/org/other/resolve/main/x"), files["x"])
        self.assertEqual(list(disk.glob("*/sha256-*")), [])

    def test_a_file_passes_through_while_the_cache_is_in_use(self):
        self.hub.commit("org/other", {"weights": WEIGHTS[::-1]})
        host = self.host("a", "--mirror-cache-size", "4MiB")
        hold = self.fault(hold_at=2 * MIB)
        first = self.begin(host)
        self.assert_body(host.open("/org/other/resolve/main/weights"), WEIGHTS[::-1])
        hold.released.set()
        self.assert_body(first, REST)
        self.assertEqual([path.read_bytes() == WEIGHTS for path in host.files()], [True])

    def test_a_file_passes_through_a_full_disk_and_is_still_verified(self):
        disk = self.small_disk("disk", "1m")
        host = self.host("a", "--mirror-dir", disk)
        self.assert_body(host.open())
        self.assert_body(host.open(Range=f"bytes={MIB}-"), REST, 206)
        self.assert_body(host.open(Range=f"bytes=1-{2 * MIB}"), WEIGHTS[1:2 * MIB + 1], 206)
        self.fault(wrong_at=SIZE - 1)
        self.assert_fails(host.open())

    def test_a_response_continues_by_itself_when_the_shared_download_fails(self):
        host = self.host()
        hold = self.fault(hold_at=2 * MIB, cut_at=2 * MIB + 9)
        response = self.begin(host)
        self.fault(match="/lfs/", status=403)
        hold.released.set()
        self.assert_body(response, REST)
        self.assertIn("cannot download a blob", host.daemon.output())

    def test_a_stopping_daemon_finishes_running_pulls_and_begins_no_others(self):
        host = self.host()
        hold = self.fault(hold_at=2 * MIB)
        response = self.begin(host)
        host.daemon.process.terminate()
        host.daemon.wait_for("waiting for the mirror's running pulls")
        self.assertEqual(host.open("/v2/").status, 503)
        self.assert_body(host.open("/org/model/resolve/main/config.json"), b"{}")
        hold.released.set()
        self.assert_body(response, REST)
        self.assertEqual((host.daemon.wait(), self.hub.body_bytes), (0, SIZE + 2))

    def test_a_stopping_daemon_does_not_wait_for_a_download_without_a_client(self):
        host = self.host()
        self.fault(hold_at=2 * MIB)
        self.begin(host).close()
        self.assertEqual(host.daemon.stop(), 0)
