"""Daemons, the tracker and the registry die while the real clients pull through mirrors."""

import signal
from concurrent.futures import Future, ThreadPoolExecutor

from mirror_fleet import MirrorFleet
from shoal_testing.processes import PATIENCE, wait_until
from shoal_testing.registry import LOGIN, Clients, Image, PullFailed

HELD_AT = 1 << 20


class Pulls(MirrorFleet):
    def setUp(self) -> None:
        super().setUp()
        self.pool = self.enterContext(ThreadPoolExecutor())
        self.registry, self.image = self.start_public_registry(), Image("app", (1_500_000,))
        for name in ("app:v1", "team/secret:v1"):
            self.registry.push(name, self.image)
        self.daemons = self.start_mirrors(3, images=self.registry.url)

    def begin_pulls(self, *pulls, name: str = "app:v1", login: str = "") -> list[Future]:
        """The first host downloads the layer, which pauses when all hosts have its beginning."""
        self.hold = self.registry.hold(self.image.layers[0], HELD_AT)
        started = []
        for number, pull in enumerate(pulls):
            started.append(self.pool.submit(pull, self.clients(number, self.registry, login=login), name))
            self.assertTrue(self.hold.reached.wait(PATIENCE))
            wait_until(lambda: sum(self.metric(self.hosts[number], f'bytes_total{{source="{source}"}}') for source in ("upstream", "peer")) >= HELD_AT,
                       f"host {number} waits for the rest")
        return started

    def assert_finished(self, pulls: list[Future], copies: float = 1) -> None:
        for pull in pulls:
            self.assertIn(self.image.id, pull.result())
        self.assertLessEqual(self.upstream_bytes(self.registry, 0), copies * self.image.size, self.logs())

    def test_the_downloading_host_dies_after_the_tokens_have_expired(self) -> None:
        first, *others = self.begin_pulls(Clients.skopeo, Clients.skopeo, Clients.containerd, name="team/secret:v1", login=LOGIN)
        self.registry.tokens.clear()
        self.daemons[0].stop(signal.SIGKILL)
        self.assertRaises(PullFailed, first.result)
        self.assert_finished(others, 1.5)

    def test_the_downloading_host_is_stopped_in_order(self) -> None:
        pulls = self.begin_pulls(Clients.podman, Clients.skopeo)
        self.daemons[0].process.terminate()
        self.daemons[0].wait_for("waiting for the mirror's running pulls")
        self.hold.released.set()
        self.assert_finished(pulls, 1.5)
        self.assertEqual(self.daemons[0].wait(), 0)

    def test_the_tracker_dies(self) -> None:
        pulls = self.begin_pulls(Clients.skopeo, Clients.containerd)
        self.tracker.stop(signal.SIGKILL)
        self.hold.released.set()
        self.assert_finished(pulls, 1.5)

    def test_a_frozen_tracker_is_awaited_once_and_used_again(self) -> None:
        self.tracker.freeze()
        self.addCleanup(self.tracker.thaw)
        self.assert_finished([self.pool.submit(self.clients(0, self.registry).skopeo, "app:v1")])
        log = self.daemons[0].output()
        self.assertLess(log.index("cannot use a tracker"), log.index("downloading a blob"))
        self.assertNotIn("uses a tracker again", log)
        self.tracker.thaw()
        self.wait_until_shared(self.image)

    def test_the_registry_dies_while_a_second_host_begins_and_the_first_finishes(self) -> None:
        pulls = self.begin_pulls(Clients.podman)  # which gets the configuration first
        self.wait_until_shared(self.image)
        self.registry.status = 503
        pulls.append(self.pool.submit(self.clients(1, self.registry).podman, "app:v1"))
        wait_until(lambda: self.metric(self.outsider, 'bytes_total{source="peer"}') >= HELD_AT, "the second host has the beginning")
        self.hold.released.set()
        self.assert_finished(pulls)

    def test_everything_is_killed_and_the_registry_stays_down(self) -> None:
        self.clients(0, self.registry).skopeo("app:v1")
        wait_until(lambda: len(list(self.folder.glob("state*/mirror/*/record.json"))) == len(self.image.blobs), "the blobs are stored")
        self.registry.close()
        for program in (self.tracker, *self.daemons):
            program.stop(signal.SIGKILL)
        self.start_mirrors(2, images=self.registry.url)
        self.wait_until_shared(self.image)
        self.assert_finished([self.pool.submit(self.clients(1, self.registry).containerd, "app:v1")])

    def test_a_restarted_tracker_gets_the_answers_again(self) -> None:
        self.clients(0, self.registry).skopeo("app:v1")
        self.wait_until_shared(self.image)
        self.registry.status = 503
        self.tracker.stop(signal.SIGKILL)
        self.start_tracker(self.fleet)
        self.wait_until_shared(self.image)
        self.wait_until_seeded(self.image)
        self.assert_finished([self.pool.submit(self.clients(1, self.registry).skopeo, "app:v1")])

    def test_the_only_seed_is_killed(self) -> None:
        self.clients(0, self.registry).skopeo("app:v1")
        self.daemons[0].stop(signal.SIGKILL)
        self.assert_finished([self.pool.submit(self.clients(1, self.registry).skopeo, "app:v1")], 2)
