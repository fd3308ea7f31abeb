"""One short seed of fleet.py, and scripts for orders of steps that seeds rarely reach."""

import pathlib
import shutil
import tempfile
import unittest

from fleet_run.checker import Violation
from fleet_run.episode import Episode
from fleet_run.generator import generate
from fleet_run.script import Script
from shoal_testing.tools import without_vptr_checks


class FleetCase(unittest.TestCase):
    def play(self, script):
        """A failure keeps its logs."""
        logs = pathlib.Path(tempfile.mkdtemp(prefix="shoal-fleet-logs-"))
        episode = Episode(script, logs)
        try:
            episode.play()
        except Violation as violation:
            self.fail(f"{violation}\n\n{episode.played}\nThe logs are in {logs}.")
        shutil.rmtree(logs)
        return episode

    def play_in_turn(self, *steps, fleet=""):
        """The fleet settles after each argument, whose steps have semicolons between them."""
        script = Script.parse("\nsettle\n".join([f"fleet {fleet}\npublish v1 ci", *steps]).replace(";", "\n"))
        self.assertEqual(self.play(script).counts.total(), len(script.steps), "a step was skipped")


class Seeds(FleetCase):
    def test_a_short_seed(self):
        self.assertGreater(self.play(generate(1, rounds=3)).counts["settle"], 3)


class Wire(FleetCase):
    def test_it_shows_no_content_name_or_token(self):
        self.play_in_turn("eavesdrop node1; eavesdrop origin; publish v2 ci", "eavesdrop node2; push node1,node2 v3")


class LostTracker(FleetCase):
    def test_a_host_without_a_head_does_not_confirm_it(self):
        self.play_in_turn("expire", "add-host node3; add-host node4", "lose-tracker; publish v2 ci")

    def test_numbers_that_one_recovery_has_skipped_count_in_the_next(self):
        self.play_in_turn("renew ci", "renew ci", "back-up; lose-tracker; publish v2 ci", "publish v3-all-check ci", "restore; publish v4 ci")

    def test_a_rollout_goes_back(self):
        self.play_in_turn("stage v2-all-check", "lose-tracker; rollout label=node1,100% ci")

    def test_a_new_host_gets_the_release_in_use(self):
        self.play_in_turn("stage v2", "lose-tracker; add-host node3")

    def test_a_rejected_release_is_no_way_back(self):
        self.play_in_turn("publish v2-all-check operator nowait", "lose-tracker; stage v3", "rollback ci nowait")

    def test_nothing_is_published_while_the_tracker_is_down(self):
        self.play_in_turn("publish v2", "publish v3 ci", "stop tracker TERM; publish v4 operator nowait; wait; publish v4; wait", "expect v3",
                          "publish v5 ci", "expect v5", "publish v4", "expect v4")

    def test_a_release_that_reached_no_tracker_does_not_undo_a_later_rollback(self):
        self.play_in_turn("canary v2 50%,100% operator", "renew operator", "stop origin TERM", "stop tracker TERM; stage v3; wait", "rollback ci",
                          "expect v1", "stage v4", "expect v1")

    def test_that_release_does_not_prevent_a_renewal(self):
        self.play_in_turn("canary v2 50%,100% operator", "stop tracker TERM; stage v3; wait", "renew operator", "expire", "renew ci", "expire")

    def test_a_rollback_that_the_tracker_has_forgotten_is_not_repeated(self):
        self.play_in_turn("publish v2 ci", "publish v3 ci", "stop node2; rollback ci deadline; wait", "lose-tracker; repeat rollback; wait", "expect v2")


class WayBack(FleetCase):
    def test_staging_does_not_hide_that_hosts_have_rejected_a_release(self):
        self.play_in_turn("publish v2-node1-check operator nowait", "stage v3", "rollback ci nowait", "expect v1")

    def test_one_quick_host_does_not_make_a_release_the_previous_one(self):
        self.play_in_turn("publish v2-node2-health operator nowait; wait; publish v3-all-check ci", "expect v1")

    def test_a_repeated_rollback_goes_no_further(self):
        self.play_in_turn("publish v2 ci", "publish v3 ci", "stop node2; rollback ci deadline; wait; heal; rollback ci", "expect v2",
                          "rollback ci", "expect v2")


class UnfinishedJobs(FleetCase):
    UNSERVED = "stop node1; stop node2; publish {} ci deadline; wait; heal"

    def test_a_repeated_job_returns_as_the_first_would_have(self):
        self.play_in_turn(self.UNSERVED.format("v2-node1-check"), "publish v2-node1-check ci", "expect v1")

    def test_hosts_get_the_stable_release_and_the_next_job_goes_on(self):
        self.play_in_turn(self.UNSERVED.format("v2"), "add-host node3; delete node1 releases large", "canary v3 50%,100%")

    def test_a_host_repairs_its_release_while_nobody_serves_a_staged_one(self):
        self.play_in_turn("stop node1; stop node2; canary v2 50%,100% ci deadline; wait; heal", "delete node1 releases large")

    def test_a_release_that_does_not_fit_does_not_fail_its_correction(self):
        self.play_in_turn("publish v2-all-size operator nowait", "canary v3 50%,100%", "expect v3")


class Wear(FleetCase):
    def test_a_promoted_release_is_repaired_in_a_containers_volume(self):
        for place in ("link", "exchange"):
            self.play_in_turn("publish-staging v2", "publish v2 ci", "start-container node1; edit node1 releases write",
                              "write-notes node1 releases; delete node1 releases large", fleet=f"staging=1 files=60 place={place}")

    def test_a_rollback_checks_a_release_that_is_not_seeded(self):
        self.play_in_turn("publish v2 ci", "pause 3; delete node1 releases large", "rollback ci", "expect v1", fleet="seed_limits=1")

    def test_a_missing_download_waits_for_its_user(self):
        self.play_in_turn("add node1,node2 c1; wait; delete node1 downloads directories; stop node1; heal; mount-late node2; pause 3")

    def test_edits_and_mounted_data_are_kept(self):
        self.play_in_turn("add node1 c1; wait; edit node1 downloads replace; repeat add; clean node1", "mount-data node2 releases; publish v2 ci")


class Mirrors(FleetCase):
    def test_a_blob_that_was_damaged_on_the_way_from_the_upstream_reaches_no_client(self):
        self.play(Script.parse("fleet hosts=3 kib=4096 mbit=12\ndamage-packets node1\npull node1 c1\npause 1\npull node2,node3 c1\nwait 8\nsettle"))

    def test_objects_are_overwritten_and_deleted_during_reads(self):
        self.play(Script.parse("fleet hosts=3 kib=4096 mbit=12\nread-object node1,node2 c1\npause 1\noverwrite-object c1\nread-object node2,node3 c1\n"
                               "pause 1\ndelete-object c1\nread-object node1 c1\nsettle"))

    def test_a_failed_write_to_the_cache_does_not_change_an_object(self):
        self.play_in_turn(*(f"read-object node1 c{number}; pause {number * 0.3:.1f}; fail-disk node1 write; wait 8" for number in (1, 2, 3)),
                          fleet="hosts=3 kib=2048 mbit=12")


class Hosts(FleetCase):
    def test_a_read_only_disk_fails_its_host_and_holds_up_no_other(self):
        self.play_in_turn("make-read-only node2; canary v2 label=node1,100% ci tolerant; wait", "expect v2")

    @without_vptr_checks()
    def test_a_release_is_repaired_although_its_check_has_failed(self):
        self.play_in_turn("publish v2 ci", "publish v3 ci", "limit-descriptors node1; delete node1 releases large; pause 3")

    def test_a_power_cut_takes_nothing_that_was_called_verified(self):
        self.play_in_turn("push node1 c1", "push node1 c2; get node1 c3; add node1 c4; publish v2 ci; wait; cut-power node1")

    def test_another_user_of_a_host_changes_nothing(self):
        self.play_in_turn("meddle node1", "expect v1")

    def test_a_power_cut_does_not_bring_back_a_deleted_release(self):
        # The pause lets the hosts delete the first release, which they keep for ten seconds.
        self.play_in_turn("publish v2 ci; wait; publish v3 ci; wait; publish v4 ci; wait; pause 13; cut-power node1",
                          "publish v1 ci", "delete node1 releases large")

    def test_a_power_cut_at_the_tracker_does_not_bring_back_a_host_that_has_left(self):
        self.play_in_turn("remove-host node2 unfollow; pause 2; cut-power tracker", "publish v2 ci", "expect v2")

    def test_a_health_check_times_out_although_the_clock_is_set_back(self):
        self.play_in_turn("shift-clock node1 86400; publish v2-node1-health ci; pause 3", "expect v1")

    def test_a_job_skips_no_host_because_its_own_clock_is_set_back(self):
        self.play_in_turn("freeze node2; publish v2-node2-check; pause 3; shift-clock origin -86400; pause 3", "expect v1")

    def test_a_clone_is_forgotten_by_its_id(self):
        self.play_in_turn("add-host node3 node1 same-name", "publish v2 ci", "remove-host node3 forget", "expect v2")

    def test_clones_with_one_name_count_separately(self):
        self.play_in_turn("add-host node3 node1 same-name; add-host node4 node2 same-name", "publish v2-node3-check ci", "expect v1")
