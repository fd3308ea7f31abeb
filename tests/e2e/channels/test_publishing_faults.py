"""Publishers that are disturbed between two of their steps. What a publisher asks its tracker comes by a relay, which knows the step."""

import json
import os
import threading
import unittest
import unittest.mock

from channel_support import QUICK, REFUSED, ChannelCase, FollowingCase, Machine, enter_own_network, start_local_daemon
from client_support import random_file
from shoal_testing.mock_http import MockHandler, MockServer
from shoal_testing.processes import PATIENCE, Background
from shoal_testing.tools import program
from shoal_testing.web import WebClient

MISMATCH = 6


class Relay(MockServer):
    """Hands each request on to the tracker, and calls `disturb(number, answered)` before and after those of `methods`."""

    def __init__(self, port, *methods):
        self.tracker_port, self.requests, self.disturb = port, 0, lambda number, answered: None
        self.methods = methods
        self.last_put = 0
        super().__init__(Handler)


class Handler(MockHandler):
    def relay(self):
        body = self.read_body()
        step = self.path.startswith("/api/") and self.command in self.server.methods  # what is served is announced meanwhile
        self.server.requests += step
        number = self.server.requests
        if step and self.command == "PUT":
            self.server.last_put = number
        if step:
            self.server.disturb(number, False)
        headers = {name: self.headers[name] for name in ("Content-Type", "Authorization") if name in self.headers}
        with WebClient(self.server.tracker_port).open(self.path, self.command, body, headers) as answer:
            content = answer.read()
        if step:
            self.server.disturb(number, True)
        self.reply(answer.status, content, Shoal_Version=answer.headers["Shoal-Version"])

    do_GET = do_PUT = do_POST = relay


def run_and_kill(case, relay, words, step, answered):
    """shoal, killed before or after the tracker has answered its request number `step`."""
    moment, started = (relay.requests + step, answered), threading.Event()

    def kill(*reached):
        if reached == moment and started.wait(PATIENCE):
            command.kill()
    relay.disturb = kill
    command = Background([program("shoal"), *words], case.folder / "killed", cwd=case.folder)
    started.set()
    case.assertEqual(command.wait(), -9, command.output())
    relay.disturb = lambda *_: None


class DisturbedCase(ChannelCase):
    def setUp(self):
        super().setUp()
        self.relay = self.enterContext(Relay(self.port, "GET", "PUT", "POST"))
        tracker = self.url
        self.url = self.relay.url
        self.channel()
        self.url = tracker
        self.publish()
        random_file(self.content, 300_000, seed=2)

    def steps(self):
        """How many requests a publication takes until the tracker has it."""
        before = self.relay.requests
        self.publish()
        return self.relay.last_put - before

    def publish_and_kill(self, content, *words, step, answered):
        run_and_kill(self, self.relay, ["publish", "camera/latest", content, "--key", "camera.key", *words], step, answered)


class Disturbed(DisturbedCase):
    def test_killed_anywhere_the_same_command_ends_its_work(self):
        steps = self.steps()
        self.assertGreater(steps, 2)
        moments = [(step, answered) for step in range(1, steps + 1) for answered in (False, True)]
        for number, moment in enumerate(moments, 3):
            with self.subTest(moment=moment):
                random_file(self.content, 300_000, seed=number)
                self.publish_and_kill(self.content, *QUICK, step=moment[0], answered=moment[1])
                self.publish()
                self.assertEqual(self.latest()["release"], number, "one release, whenever it was killed")

    def test_of_two_at_once_one_is_refused(self):
        steps = self.steps()
        random_file(self.content, 300_000, seed=3)
        last = self.relay.requests + steps

        def publish_first(request, answered):
            if (request, answered) == (last, False):
                self.relay.disturb = lambda *_: None
                other = random_file(self.folder / "other", 300_000, seed=4)
                self.shoal("publish", "camera/latest", other, "--key", "camera.key", "--note", "the other", *QUICK)
        self.relay.disturb = publish_first
        self.assertIn("a different head also has sequence 3", self.publish(code=REFUSED))
        self.assertEqual(self.latest()["note"], "the other")
        self.publish()
        self.assertEqual(self.latest()["release"], 4, "who looks again may publish")

    def test_content_that_changes_meanwhile_is_not_published(self):
        steps = self.steps()
        random_file(self.content, 300_000, seed=3)
        last = self.relay.requests + steps

        def write(request, _):
            if request == last - 1:
                with self.content.open("ab") as file:
                    file.write(b"more")
        self.relay.disturb = write
        # With reflinks a snapshot would be published.
        with unittest.mock.patch.dict(os.environ, {"LD_PRELOAD": program("libreflinks.so"), "REFLINKS": "0"}):
            self.assertIn("nothing was published", self.publish(code=MISMATCH))
        self.assertEqual(self.latest()["release"], 2)

    def test_content_that_changes_before_it_is_served_is_not_served(self):
        steps = self.steps()
        random_file(self.content, 300_000, seed=3)
        last = self.relay.requests + steps

        def write(request, answered):
            if (request, answered) == (last, True):
                with self.content.open("ab") as file:
                    file.write(b"more")
        self.relay.disturb = write
        self.assertIn("changed while it was being seeded", self.shoal(
            "publish", "camera/latest", self.content, "--key", "camera.key", "--seed-for", "1h", "--no-dht", "--no-lsd", code=MISMATCH))


class DisturbedWithADaemon(DisturbedCase):
    def setUp(self):
        enter_own_network()
        super().setUp()
        start_local_daemon(self)

    def new_content(self, number):
        return random_file(self.folder / f"content{number}" / "today", 300_000, seed=number)

    def hand_over(self, content):
        """Publishes it, for the daemon to serve."""
        self.shoal("publish", "camera/latest", content, "--key", "camera.key")

    def test_killed_anywhere_the_same_command_ends_its_work(self):
        before = self.relay.requests
        self.hand_over(self.new_content(2))
        steps = self.relay.requests - before
        moments = [(step, answered) for step in range(1, steps + 1) for answered in (False, True)]
        for number, (step, answered) in enumerate(moments, 3):
            with self.subTest(step=step, answered=answered):
                content = self.new_content(number)
                self.publish_and_kill(content, step=step, answered=answered)
                self.hand_over(content)
                self.assertEqual(self.latest()["release"], number)
        served = json.loads(self.shoal("list", "--json"))
        self.assertEqual([one["state"] for one in served], ["seeding"] * 3, "each kept release once")


class DisturbedRollout(FollowingCase):
    def test_killed_around_each_of_its_words_the_same_command_goes_on(self):
        machine = Machine(self, "one")
        machine.follow("--label", "canary")
        self.release(1)
        machine.wait("healthy", 1)
        relay = self.enterContext(Relay(self.port, "PUT"))
        self.url = relay.url
        self.create("--after", "camera-latest.channel")  # the publisher alone knows it
        for number, (wave, answered) in enumerate([(wave, answered) for wave in (1, 2) for answered in (False, True)], 2):
            with self.subTest(wave=wave, answered=answered):
                self.release(number, "--staged")
                machine.wait("fetched", number)
                rollout = ["rollout", "camera/latest", str(number), "--key", "camera.key", "--waves", "label=canary,100%"]
                run_and_kill(self, relay, rollout, wave, answered)
                self.assertIn(f"release {number} is everywhere", self.shoal(*rollout))
                machine.wait("healthy", number)


if __name__ == "__main__":
    unittest.main()
