"""What works directly with a public registry works through the mirror, and credentials reach only their own registry."""

import base64
import json
from concurrent.futures import ThreadPoolExecutor

from mirror_fleet import MIRROR, MirrorFleet
from shoal_testing.processes import PATIENCE, run
from shoal_testing.public_registry import IDENTITY_TOKEN
from shoal_testing.registry import LOGIN, Clients, Image, PullFailed
from shoal_testing.tools import tool
from shoal_testing.web import WebClient


def logins(registry) -> set[str]:
    return {request.login for request in registry.requests if request.from_mirror} - {""}


class Credentials(MirrorFleet):
    def test_a_password_for_another_registry_does_not_reach_the_only_upstream(self) -> None:
        upstream, other = self.start_public_registry(), self.start_public_registry(5001)
        other.push("team/secret:v1", image := Image("other"))
        self.start_mirrors(1, images=upstream.url)
        for pull in (Clients.skopeo, Clients.containerd):
            self.assertIn(image.id, pull(self.clients(0, other, "other.example", LOGIN), "team/secret:v1"))
        user, password = LOGIN.split(":")
        run([tool("skopeo"), "login", "--tls-verify=false", "--authfile", self.folder / "auth.json", "-u", user, "-p", password,
             f"{MIRROR}/other.example"], self.member, check=True)
        self.assertEqual(upstream.requests, [])
        self.assertGreater(self.metric(self.member, 'failed_requests_total{upstream="",cause="unknown_upstream"}'), 0)

    def test_a_token_is_valid_only_for_its_upstream(self) -> None:
        first, second = self.start_public_registry(), self.start_public_registry(5001)
        self.start_mirrors(1, first=first.url, second=second.url)
        basic = {"Authorization": "Basic " + base64.b64encode(LOGIN.encode()).decode()}
        token = json.loads(self.ask_mirror(self.member, "/v2/token?scope=repository:first/app:pull", headers=basic)[1])["token"]
        statuses = [self.ask_mirror(self.member, f"/v2/{name}/app/manifests/v1", headers={"Authorization": f"Bearer {token}"})[0] for name in ("first", "second")]
        self.assertEqual((statuses, logins(first), logins(second)), ([404, 401], {LOGIN}, set()))

    def test_an_identity_token(self) -> None:
        registry = self.start_public_registry()
        registry.push("team/secret:v1", image := Image("secret"))
        self.start_mirrors(1, images=registry.url)
        clients = Clients(self.member, self.folder, registry, f"{MIRROR}/images", identity_token=IDENTITY_TOKEN)
        self.assertIn(image.id, clients.skopeo("team/secret:v1"))
        self.assert_fetched_once(registry, image)

    def test_a_wrong_password_is_tried_once_and_counted(self) -> None:
        registry = self.start_public_registry()
        self.start_mirrors(1, images=registry.url)
        self.assertRaises(PullFailed, self.clients(0, registry, login="alice:wrong").skopeo, "team/secret:v1")
        self.assertEqual([request.login for request in registry.requests if request.from_mirror and request.login], ["alice:wrong"])
        self.assertEqual(self.metric(self.member, 'failed_requests_total{upstream="images",cause="denied"}'), 1)

    def test_the_target_of_a_redirect_gets_its_own_token_and_no_password(self) -> None:
        registry, target = self.start_public_registry(), self.start_public_registry(5001)
        registry.redirect = target.url
        target.push("app:v1", image := Image("app"))
        self.start_mirrors(1, images=registry.url)
        for pull in (Clients.containerd, Clients.skopeo):
            self.assertIn(image.id, pull(self.clients(0, registry, login=LOGIN), "app:v1"))
        self.assert_fetched_once(target, image)
        self.assertEqual(logins(target), set())


class Peculiarities(MirrorFleet):
    def setUp(self) -> None:
        super().setUp()
        self.registry, self.image = self.start_public_registry(), Image("app")
        self.registry.push("library/app:v1", self.image)

    def test_a_registry_that_refuses_the_head_of_a_blob(self) -> None:
        self.start_mirrors(1, images=self.registry.url)
        for self.registry.blob_head_status in (401, 404, 405):
            self.assertIn(self.image.id, self.clients(0, self.registry).skopeo("library/app:v1"))
        self.assertEqual(self.upstream_bytes(self.registry, 0), self.image.size + 3 * len(self.image.blobs))

    def test_a_registry_that_states_no_sizes(self) -> None:
        self.registry.sizes = False
        self.start_mirrors(1, images=self.registry.url)
        self.assertIn(self.image.id, self.clients(0, self.registry).skopeo("library/app:v1"))
        self.assertEqual(self.registry.blob_bytes(to_mirrors=False), 0)

    def test_a_cache_that_keeps_a_registry_below_a_path(self) -> None:
        self.registry.push("proxy/library/app:v1", image := Image("cached"))
        self.start_mirrors(1, **dict.fromkeys(("images", self.registry.address), f"{self.registry.url}/v2/proxy"))
        for pull in (Clients.skopeo, Clients.containerd):
            self.assertIn(image.id, pull(self.clients(0, self.registry), "library/app:v1"))
        self.assert_fetched_once(self.registry, image)
        self.assertEqual({name for names in self.registry.tokens.values() for name in names}, {"proxy/library/app"})

    def test_the_end_of_a_layer_that_does_not_fit_costs_only_its_bytes(self) -> None:
        self.start_mirror(self.member, "--mirror-cache-size=1MiB", images=self.registry.url)
        token = json.loads(self.ask_mirror(self.member, "/v2/token?scope=repository:images/library/app:pull")[1])["token"]
        layer, headers = self.image.layers[0], {"Authorization": f"Bearer {token}", "Range": "bytes=1400000-"}
        end = self.image.blobs[layer][1400000:]
        self.assertEqual(self.ask_mirror(self.member, f"/v2/images/library/app/blobs/{layer}", headers=headers), (206, end))
        self.assertEqual(self.registry.blob_bytes(), len(end))

    def test_a_layer_that_begins_after_more_than_twenty_seconds(self) -> None:
        self.start_mirrors(1, images=self.registry.url)
        hold = self.registry.hold(self.image.layers[0], 0)
        with ThreadPoolExecutor() as pool:
            pull = pool.submit(self.clients(0, self.registry).skopeo, "library/app:v1")
            self.assertTrue(hold.reached.wait(PATIENCE))
            self.assertRaises(TimeoutError, pull.result, 23)
            hold.released.set()
            self.assertIn(self.image.id, pull.result())
        self.assert_fetched_once(self.registry, self.image)

    def test_docker_engine_with_several_upstreams(self) -> None:
        self.start_mirrors(1, models=self.start_hub().endpoint, **{"docker.io": self.registry.url})
        self.assertEqual(self.clients(0, self.registry).docker("app:v1"), {self.image.id})
        self.assert_fetched_once(self.registry, self.image)

    def test_ollama_gets_its_registry_and_an_address_for_its_ranges(self) -> None:
        registry = self.start_registry(port=5001)
        registry.push("library/model:v1", self.image)
        self.start_mirrors(1, **{"docker.io": self.registry.url, "registry.ollama.ai": registry.url})
        path = f"/v2/library/model/blobs/{self.image.id}"
        with WebClient(9180, host=self.member).open(path, headers={"User-Agent": "ollama/0.5.7"}) as response:
            location = response.getheader("Location").removeprefix(f"http://{MIRROR}")
        # It requests the ranges with Go's own User-Agent.
        self.assertEqual(self.ask_mirror(self.member, location, headers={"Range": "bytes=0-9"}), (206, self.image.blobs[self.image.id][:10]))
        self.assertEqual(self.registry.requests, [])


class AnyRegistry(MirrorFleet):
    def test_containerd_names_a_registry_whose_blobs_are_kept_apart(self) -> None:
        named, other = self.start_public_registry(), self.start_public_registry(5001, tls=True)
        image = Image("both")
        self.environment = {"SSL_CERT_FILE": other.certificate}
        self.start_tracker(self.fleet)
        for host in self.hosts[:2]:
            self.start_mirror(host, "--mirror-upstream=*", "--mirror-listen=0.0.0.0:9180", images=named.url)
        for registry in (named, other):
            registry.push("app:v1", image)
            self.assertIn(image.id, self.clients(0, registry).containerd("app:v1"))
            self.assert_fetched_once(registry, image)
        self.assert_shared(other, "app:v2", lambda: [self.clients(number, other).containerd("app:v2") for number in range(2)])
        self.assertIn("3 blobs", self.shoal(self.member, "mirror", "preheat", f"{other.address}/app:v1"))
        self.assertEqual(self.request(self.origin, f"/v2/app/manifests/v1?ns={other.address}", server=(self.member.address, 9180))[0], 403)

    def test_an_unknown_authority_is_counted(self) -> None:
        registry = self.start_public_registry(tls=True)
        self.start_mirror(self.member, "--mirror-upstream=*")
        self.assertEqual(self.ask_mirror(self.member, f"/v2/app/manifests/v1?ns={registry.address}")[0], 502)
        self.assertEqual(self.metric(self.member, 'failed_requests_total{upstream="*",cause="tls"}'), 1)
        self.assertRaisesRegex(PullFailed, "502 shoal mirror: .*certificate", self.clients(0, registry).containerd, "app:v1")
