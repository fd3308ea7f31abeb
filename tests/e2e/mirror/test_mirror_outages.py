"""Public images outlive their registry, and the fleet spends one counted pull on each."""

from concurrent.futures import ThreadPoolExecutor

from mirror_fleet import MirrorFleet
from shoal_testing.registry import LOGIN, Clients, Image, PullFailed

STALE = 'stale_answers_total{upstream="images"}'


class Outages(MirrorFleet):
    def setUp(self) -> None:
        super().setUp()
        self.registry, self.image = self.start_public_registry(), Image("app")
        self.digest = self.registry.push("app:v1", Image("other", architecture="s390x"), self.image)

    def pull(self, host: int, name: str = "app:v1", login: str = "") -> set[str]:
        return self.clients(host, self.registry, login=login).skopeo(name)

    def fill_first_host(self, count: int, login: str = "") -> list:
        daemons = self.start_mirrors(count, images=self.registry.url)
        self.pull(0, login=login)
        self.wait_until_shared(self.image)
        return daemons

    def test_another_host_pulls_by_tag_and_digest_with_each_client(self) -> None:
        self.fill_first_host(2, LOGIN)
        self.assertEqual(self.metric(self.member, STALE), 0)
        for self.registry.status, pull in ((503, Clients.containerd), (429, Clients.podman), (500, Clients.skopeo)):
            for name in ("app:v1", f"app@{self.digest}"):
                self.assertIn(self.image.id, pull(self.clients(1, self.registry), name))
        self.assert_fetched_once(self.registry, self.image)
        self.assertGreater(self.metric(self.outsider, STALE), 0)
        self.assertIn("serving a stale answer", self.logs())

    def test_only_the_token_service_is_down(self) -> None:
        self.fill_first_host(2)
        self.registry.token_status = 503
        self.assertIn(self.image.id, self.clients(1, self.registry).containerd("app:v1"))
        self.assert_fetched_once(self.registry, self.image)

    def test_a_silent_registry_is_asked_once(self) -> None:
        self.fill_first_host(2)
        self.registry.silent, before = True, len(self.registry.requests)
        self.assertIn(self.image.id, self.pull(1))
        self.assertEqual([request.kind for request in self.registry.requests[before:] if request.kind != "blobs"], [""])

    def test_containerd_waits_only_once_for_a_registry_that_has_never_answered(self) -> None:
        self.start_mirror(self.member, images=self.registry.url)
        self.registry.silent = True
        for path in ("manifests/v1", "manifests/v1", f"blobs/{self.image.id}", f"referrers/{self.digest}"):
            self.assertEqual(self.ask_mirror(self.member, f"/v2/app/{path}?ns=images")[0], 502)
        self.assertEqual(len(self.registry.requests), 1)
        self.assertEqual(self.metric(self.member, 'failed_requests_total{upstream="images",cause="timeout"}'), 4)
        # Other clients may have no other host, so they still reach the registry, and its answer ends the refusals.
        self.registry.silent = False
        for query in ("", "?ns=images"):
            self.assertEqual(self.ask_mirror(self.member, f"/v2/app/manifests/v1{query}")[0], 401)

    def test_the_newest_tag_in_the_fleet_wins(self) -> None:
        self.fill_first_host(2)
        self.registry.push("app:v1", new := Image("new"))
        self.assertIn(new.id, self.pull(1))
        self.wait_until_shared(new)
        self.registry.status = 503
        self.assertIn(new.id, self.pull(0))

    def test_private_content_needs_the_registry(self) -> None:
        digest = self.registry.push("team/secret:v1", secret := Image("secret"))
        self.start_mirrors(1, images=self.registry.url)
        self.pull(0, "team/secret:v1", LOGIN)
        self.pull(0)
        self.registry.status = 503
        for login in ("", LOGIN):
            self.assertRaises(PullFailed, self.pull, 0, f"team/secret@{digest}", login)
        for repository in ("team/secret", "app"):
            self.assertEqual(self.ask_mirror(self.member, f"/v2/images/{repository}/blobs/{secret.id}")[0], 503)
        self.assertFalse(any(secret.id.encode() in path.read_bytes() for path in self.folder.glob("state*/mirror/shoal-answers.db*")))

    def test_a_repository_that_became_private_stays_so(self) -> None:
        self.fill_first_host(1)
        self.registry.private.add("app")
        self.registry.tokens.clear()
        self.assertIn(self.image.id, self.pull(0, login=LOGIN))
        self.assertRaises(PullFailed, self.pull, 0)
        self.registry.status = 503
        self.assertRaises(PullFailed, self.pull, 0, f"app@{self.digest}")
        self.assertEqual(self.ask_mirror(self.member, f"/v2/images/app/blobs/{self.image.id}")[0], 503)

    def test_a_deleted_tag_stays_deleted(self) -> None:
        self.fill_first_host(1)
        for self.registry.status in (404, 503):
            self.assertRaises(PullFailed, self.pull, 0)
        self.assertEqual(self.metric(self.member, STALE), 0)

    def test_an_operator_turns_it_off(self) -> None:
        self.start_tracker(self.fleet)
        self.start_mirror(self.member, "--mirror-no-stale", images=self.registry.url)
        self.pull(0)
        self.registry.status = 503
        self.assertRaises(PullFailed, self.pull, 0, f"app@{self.digest}")
        self.assertGreater(self.metric(self.member, 'failed_requests_total{upstream="images",cause="server_error"}'), 0)

    def test_outside_a_closed_fleet_a_host_trusts_only_its_own_tags(self) -> None:
        self.start_tracker("none")
        for host in self.hosts[:2]:
            self.start_mirror(host, "--no-dht", "--mirror-tracker", self.tracker_url, fleet="none", images=self.registry.url)
        self.pull(0)
        self.wait_until_shared(self.image)
        self.registry.status = 503
        self.assertRaises(PullFailed, self.pull, 1)
        self.assertIn(self.image.id, self.pull(1, f"app@{self.digest}") & self.pull(0))

    def test_the_fleet_spends_one_pull_on_each_manifest(self) -> None:
        self.start_mirrors(3, images=self.registry.url)
        pulls = (Clients.containerd, Clients.podman, Clients.skopeo)
        with ThreadPoolExecutor() as pool:
            self.assertTrue(all(pool.map(lambda n: self.image.id in pulls[n](self.clients(n, self.registry), "app:v1"), range(3))))
        # The index and one manifest. On a busy machine, a host may stop waiting for another.
        self.assertLessEqual(self.registry.pulls(), 3)
        self.registry.pull_limit = 0
        for number in range(3):
            self.assertIn(self.image.id, pulls[number - 1](self.clients(number, self.registry), "app:v1"))
        self.assertEqual([request for request in self.registry.requests if request.status == 429 or not request.from_mirror], [])
