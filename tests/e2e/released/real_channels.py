"""Channels whose publisher, tracker and followers mix the current programs with those of the release in SHOAL_RELEASED_BIN. run.sh runs these tests.

Every test has two followers. The host "old" has the release, and the host "new" has the current programs.
"""

import json
import os
import random

import channel_support
from channel_support import REFUSED, TOKEN, enter_own_network, start_local_daemon
from named_machine import NamedMachine
from shoal_testing.processes import wait_until
from shoal_testing.programs import Tracker
from shoal_testing.redis import Redis

CURRENT_BIN, RELEASED_BIN = os.environ["SHOAL_BIN"], os.environ["SHOAL_RELEASED_BIN"]
CHANNEL = "camera/latest"
STOPPED = 7


def content(name):
    """Returns the file of a release. Its first line is the name, by which hooks recognise the release without its number."""
    return f"{name}\n".encode() + random.Random(name).randbytes(300_000)


def holds(directory, name):
    try:
        return (directory / "today").read_bytes() == content(name)
    except FileNotFoundError:
        return False


def ask(tracker, query):
    """Returns what the tracker says about the channel, or an empty dictionary if it does not know it."""
    response = tracker.request(f"/api/v1/channels/{CHANNEL}?{query}")
    assert response.status in (200, 404), response
    return response.json() if response.status == 200 else {}


class MixedCase(channel_support.FollowingCase):
    """Each follower has its name as its label. The first release is current on both, and the publisher's daemon serves it."""

    follower_bins = {"old": RELEASED_BIN, "new": CURRENT_BIN}

    def setUp(self):
        enter_own_network()  # a publisher looks for its daemon at the usual port
        self.start_store()
        super().setUp()
        self.daemon = start_local_daemon(self)
        self.followers = {name: NamedMachine(self, name, programs=programs) for name, programs in self.follower_bins.items()}
        for name, follower in self.followers.items():
            follower.follow("--label", name)
        self.first = self.publish_release("first")
        self.wait_for_release("first", self.first)

    def start_store(self):
        """Starts what the tracker needs besides its database."""

    def publish_release(self, name, *words, key="camera", code=0):
        """Returns the number of the new release, or None if a failure was expected."""
        source = self.folder / "sources" / name / "today"
        source.parent.mkdir(parents=True)
        source.write_bytes(content(name))
        output = self.shoal("publish", CHANNEL, source, "--key", f"{key}.key", "--no-dht", "--no-lsd", "--listen", "127.0.0.1:0", "--json", *words,
                            code=code)
        if code:
            return None
        [number] = (event["release"] for event in map(json.loads, output.splitlines()) if event["event"] == "published")
        return number

    def rollout(self, number, canary, code=0):
        self.shoal("rollout", CHANNEL, number, "--key", "camera.key", "--waves", f"label={canary},100%", code=code)

    def roll_back(self, key="camera"):
        """Returns the number of the release that is current afterwards."""
        return json.loads(self.shoal("rollback", CHANNEL, "--key", f"{key}.key", "--json"))["release"]

    def wait(self, condition, what):
        """Like wait_until, with the followers' logs in the failure."""
        try:
            wait_until(condition, what)
        except AssertionError as failure:
            self.fail("\n".join([str(failure), *(f"{name}:\n{one.daemon.output()[-3000:]}" for name, one in self.followers.items())]))

    def wait_for_reports(self, tracker, number):
        def reports():
            return sorted((host["name"], host["labels"], host["state"], host["current"]) for host in ask(tracker, "hosts").get("hosts", []))
        expected = sorted((name, [name], "healthy", number) for name in self.followers)
        self.wait(lambda: reports() == expected, f"the tracker shows {expected}")

    def wait_for_release(self, name, number):
        """Waits until the release is current and healthy on both followers, and the tracker knows that."""
        for host, follower in self.followers.items():
            self.wait(lambda: holds(follower.to / "current", name), f"{host} has the {name} release")
            follower.wait("healthy", number)
        self.wait_for_reports(self.tracker, number)

    def assert_current(self, name):
        self.assertEqual({host: holds(one.to / "current", name) for host, one in self.followers.items()}, dict.fromkeys(self.followers, True))

    def add_check(self, follower):
        """Makes the follower reject each release whose name begins with "broken"."""
        follower.follow("--check", self.script(f"check-{follower.folder.name}", '! grep -rqa ^broken "$SHOAL_HOOK_PATH"'))

    def log_switches(self):
        """Returns a function that lists the hosts that have switched to a release, in the order of their switches."""
        log = self.folder / "switches"
        log.touch()
        for host, follower in self.followers.items():
            follower.follow("--on-switch", self.script(f"switch-{host}", f'echo "{host} $(head -n 1 {follower.to}/current/today)" >>{log}'))
        return lambda name: [host for host, release in map(str.split, log.read_text().splitlines()) if release == name]


class Operations:
    """The tests for one mix of publisher and tracker."""

    def test_the_next_release_and_a_rollback(self):
        second = self.publish_release("second")
        self.wait_for_release("second", second)
        shown = json.loads(self.shoal("channel", "status", CHANNEL, "--json"))
        self.assertEqual((shown["release"]["number"], sorted((host["name"], host["state"], host["current"]) for host in shown["hosts"])),
                         (second, [("new", "healthy", second), ("old", "healthy", second)]))
        self.assertEqual(self.roll_back(), self.first)
        self.wait_for_release("first", self.first)

    def test_a_current_publisher_asks_for_another_attempt(self):
        self.shoal("rollout", CHANNEL, self.first, "--key", "camera.key", "--retry", programs=CURRENT_BIN)
        self.wait_for_release("second", self.publish_release("second"))

    def test_a_staged_release_is_rolled_out_in_waves(self):
        switched, previous = self.log_switches(), "first"
        for name, order in (("second", ["old", "new"]), ("third", ["new", "old"])):
            number = self.publish_release(name, "--staged")
            for follower in self.followers.values():
                follower.wait("fetched", number)
            self.assert_current(previous)
            self.rollout(number, canary=order[0])
            self.assert_current(name)
            self.assertEqual(switched(name), order)
            previous = name

    def assert_rejection_stops_the_rollout(self, canary):
        """Only the canary has a check, so the other host would accept the release if the rollout reached it."""
        switched = self.log_switches()
        self.add_check(self.followers[canary])
        self.rollout(self.publish_release("broken", "--staged"), canary, code=STOPPED)
        self.wait_for_release("first", self.first)
        self.rollout(self.publish_release("repaired", "--staged"), canary)
        self.assert_current("repaired")
        self.assertEqual((switched("broken"), sorted(switched("repaired"))), ([], ["new", "old"]))

    def test_a_rejection_by_the_old_follower_stops_a_rollout(self):
        self.assert_rejection_stops_the_rollout("old")

    def test_a_rejection_by_the_new_follower_stops_a_rollout(self):
        self.assert_rejection_stops_the_rollout("new")

    def test_a_publisher_without_a_daemon_ends_once_the_followers_have_the_release(self):
        self.assertEqual(self.daemon.stop(), 0)
        number = self.publish_release("second")
        self.assertEqual({host: holds(one.to / str(number), "second") for host, one in self.followers.items()}, {"old": True, "new": True})
        self.wait_for_release("second", number)

    def test_a_new_key_publishes_after_a_replacement(self):
        self.create("--after", "camera-latest.channel", publisher="other")
        self.register()
        self.publish_release("unauthorised", code=REFUSED)
        self.assert_current("first")
        second = self.publish_release("second", key="other")
        self.wait_for_release("second", second)
        self.wait_for_release("third", self.publish_release("third", key="other"))
        self.assertEqual(self.roll_back(key="other"), second)
        self.wait_for_release("second", second)


class OldPublisherOldTracker(Operations, MixedCase):
    publisher_bin, tracker_bin = RELEASED_BIN, RELEASED_BIN


class OldPublisherNewTracker(Operations, MixedCase):
    publisher_bin, tracker_bin = RELEASED_BIN, CURRENT_BIN


class NewPublisherOldTracker(Operations, MixedCase):
    publisher_bin, tracker_bin = CURRENT_BIN, RELEASED_BIN


class NewPublisherNewTracker(Operations, MixedCase):
    publisher_bin, tracker_bin = CURRENT_BIN, CURRENT_BIN


class UpgradeInPlace(MixedCase):
    """Every machine has the release at first. The host "old" keeps it."""

    publisher_bin, tracker_bin = RELEASED_BIN, RELEASED_BIN
    follower_bins = {"old": RELEASED_BIN, "new": RELEASED_BIN}

    def logged_events(self):
        events = {(event["at"], event["what"]) for event in ask(self.tracker, "log")["events"]}
        self.assertTrue(events)
        return events

    def test_the_database_and_the_state_with_hooks_continue(self):
        switched, upgraded = self.log_switches(), self.followers["new"]
        self.add_check(upgraded)
        second = self.publish_release("second")
        self.wait_for_release("second", second)
        logged = self.logged_events()
        for process in (self.daemon, *(follower.daemon for follower in self.followers.values()), self.tracker):
            self.assertEqual(process.stop(), 0)

        # No follower runs, so the hosts can only come from the database.
        self.tracker = self.enterContext(Tracker("--admin-token", TOKEN, listen=(f"127.0.0.1:{self.port}",), db=self.folder / "db",
                                                 programs=CURRENT_BIN))
        self.wait_for_reports(self.tracker, second)
        self.assertLessEqual(logged, self.logged_events())

        upgraded.programs = self.publisher_bin = CURRENT_BIN
        for follower in self.followers.values():
            follower.start()
        self.wait_for_release("second", second)
        self.assertEqual(sorted(switched("second")), ["new", "old"], "a restart must not run the hook again")

        # The publisher's daemon is stopped, so the first release can only come from what the followers have kept.
        self.assertEqual(self.roll_back(), self.first)
        self.wait_for_release("first", self.first)

        self.daemon = start_local_daemon(self)
        self.rollout(self.publish_release("broken", "--staged"), "new", code=STOPPED)
        self.wait_for_release("third", self.publish_release("third"))
        self.assertEqual((switched("broken"), sorted(switched("third"))), ([], ["new", "old"]))


class UnchangedContent(channel_support.ChannelCase):
    def setUp(self):
        enter_own_network()
        super().setUp()

    def test_it_stays_the_current_release_although_its_piece_size_would_differ(self):
        self.channel()
        for number, sizes in enumerate(([300_000], [3_000_000, 1000, 4_000_000]), 1):
            self.content = self.folder / f"tree{number}"
            self.content.mkdir()
            for size in sizes:
                (self.content / str(size)).write_bytes(random.Random(size).randbytes(size))
            for self.publisher_bin in (RELEASED_BIN, CURRENT_BIN):
                self.publish()
                self.assertEqual(len(ask(self.tracker, "status")["releases"]), number)


class SharedRedis:
    """The channel names only one tracker, so the other learns everything through Redis."""

    def start_store(self):
        self.tracker_options = ("--shared", self.enterContext(Redis()).url())

    def start_other_tracker(self):
        return self.enterContext(Tracker("--admin-token", TOKEN, *self.tracker_options, programs=self.other_bin))

    def assert_shown(self, trackers, current, releases):
        def shown(tracker):
            status = ask(tracker, "status")
            return status and (status["release"]["number"], {release["number"] for release in status["releases"]})
        for tracker in trackers:
            self.wait(lambda: shown(tracker) == (current, releases), f"the tracker shows release {current} of {releases}")
            self.wait_for_reports(tracker, current)

    def test_both_trackers_show_the_channel_and_its_hosts(self):
        # The other tracker loads the first release when it starts, and receives the later changes while it runs.
        trackers = (self.tracker, self.start_other_tracker())
        self.assert_shown(trackers, self.first, {self.first})
        second = self.publish_release("second")
        self.wait_for_release("second", second)
        self.assert_shown(trackers, second, {self.first, second})
        self.assertEqual(self.roll_back(), self.first)
        self.wait_for_release("first", self.first)
        self.assert_shown(trackers, self.first, {self.first, second})


class OldTrackerWritesToRedis(SharedRedis, MixedCase):
    tracker_bin, other_bin = RELEASED_BIN, CURRENT_BIN


class NewTrackerWritesToRedis(SharedRedis, MixedCase):
    tracker_bin, other_bin = CURRENT_BIN, RELEASED_BIN
