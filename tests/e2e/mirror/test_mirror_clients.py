"""The real containerd, podman and skopeo pull from the real docker-registry through the mirrors of a fleet."""

import re
from concurrent.futures import ThreadPoolExecutor

from mirror_fleet import MirrorFleet
from shoal_testing import namespaces
from shoal_testing.processes import wait_until
from shoal_testing.redis import Redis
from shoal_testing.registry import LOGIN, Clients, Image, PullFailed, auth_file

PULLS = (Clients.containerd, Clients.podman, Clients.skopeo)


class PublicImages(MirrorFleet):
    def test_three_hosts_pull_at_once(self):
        registry = self.start_registry()
        self.start_mirrors(3, images=registry.url)
        with ThreadPoolExecutor() as pool:
            self.assert_shared(registry, "team/app:v1", lambda: pool.map(lambda n: PULLS[n](self.clients(n, registry), "team/app:v1"), range(3)))

    def test_a_moved_tag_is_seen_at_once(self):
        registry, old, new = self.start_registry(), Image("old"), Image("new")
        self.start_mirrors(1, images=registry.url)
        for image in (old, new):
            registry.push("app:prod", image)
            for pull in (Clients.containerd, Clients.skopeo):
                self.assertIn(image.id, pull(self.clients(0, registry), "app:prod"))
        self.assert_fetched_once(registry, old, new)

    def test_only_the_requested_architectures_of_an_index_are_fetched(self):
        registry, native, other = self.start_registry(), Image("native"), Image("other", architecture="s390x")
        index = registry.push("app:v1", other, native)
        self.start_mirrors(1, images=registry.url)
        for pull in PULLS:
            self.assertIn(native.id, pull(self.clients(0, registry), "app:v1"))
        self.assert_fetched_once(registry, native)
        self.assertEqual(self.clients(0, registry).skopeo(f"app@{index}", "--all"), {*native.blobs, *other.blobs})
        self.assert_fetched_once(registry, native, other)

    def test_two_registries_of_which_one_requires_anonymous_tokens(self):
        plain, tokens = self.start_registry(), self.start_registry("token", 5001)
        self.start_mirrors(1, plain=plain.url, tokens=tokens.url)
        for name, registry in (("plain", plain), ("tokens", tokens)):
            image = Image(name)
            registry.push("public/app:v1", image)
            for pull in PULLS:
                self.assertIn(image.id, pull(self.clients(0, registry, name), "public/app:v1"))
            self.assert_fetched_once(registry, image)

    def start_mirrors_that_share_redis(self, registry):
        with namespaces.inside(self.origin.namespace):
            redis = self.enterContext(Redis())
        for host, port in zip(self.hosts, (6969, 6970)):
            address = f"{self.origin.address}:{port}"
            self.start_tracker("none", "--shared", redis.url(), "--listen", address)
            self.start_mirror(host, "--no-lsd", "--no-dht", "--mirror-tracker", f"http://{address}/announce", fleet="none", images=registry.url)
        return redis

    def test_hosts_use_different_trackers_that_share_redis(self):
        registry = self.start_registry()
        self.start_mirrors_that_share_redis(registry)
        with ThreadPoolExecutor() as pool:
            self.assert_shared(registry, "app:v1", lambda: pool.map(lambda n: self.clients(n, registry).skopeo("app:v1"), range(2)))

    def test_no_host_waits_for_a_manifest_that_goes_to_another_tracker(self):
        registry = self.start_registry()
        registry.push("app:v1", Image("app"))
        redis = self.start_mirrors_that_share_redis(registry)
        for host in self.hosts[:2]:
            self.assertEqual(self.ask_mirror(host, "/v2/images/app/manifests/v1", headers={"Accept": "application/vnd.oci.image.manifest.v1+json"})[0], 200)

        def leases():
            """Those that are held and those that have expired."""
            with namespaces.inside(self.origin.namespace):
                expired = int(re.search(rb"expired_keys:(\d+)", redis.command("INFO", "stats"))[1])
                return expired + redis.command("KEYS", "shoal:lease:*").count(b"shoal:lease:")
        wait_until(lambda: leases() >= 2, "each host has had a lease of its own")


class PrivateImages(MirrorFleet):
    def check(self, auth):
        registry = self.start_registry(auth)
        self.start_mirrors(2, images=registry.url)
        image = self.assert_shared(registry, "team/secret:v1",
                                   lambda: [PULLS[n](self.clients(n % 2, registry, login=LOGIN), "team/secret:v1") for n in range(3)])
        self.assertIn(image.layers[0], self.cached(self.member))
        for login in ("", "alice:wrong"):
            self.assertRaises(PullFailed, self.clients(0, registry, login=login).skopeo, "team/secret:v1")
        for headers in ({}, {"Authorization": "Bearer expired"}):
            path = f"/v2/images/team/secret/blobs/{image.layers[0]}"
            self.assertEqual(self.request(self.member, path, headers=headers, server=("127.0.0.1", 9180))[0], 401)
        self.assertNotRegex(self.logs(), "registry-password|Basic |Bearer ")

    def test_tokens(self):
        self.check("token")

    def test_htpasswd(self):
        self.check("htpasswd")

    def test_an_open_fleet_caches_only_public_images(self):
        registry, public, secret = self.start_registry("token"), Image("public"), Image("secret")
        self.start_tracker("none")
        self.start_mirror(self.member, "--no-dht", "--mirror-tracker", self.tracker_url, fleet="none", images=registry.url)
        for name, image in (("public/app:v1", public), ("team/secret:v1", secret)):
            registry.push(name, image)
            self.assertIn(image.id, self.clients(0, registry, login=LOGIN).containerd(name))
        self.assertEqual(set(self.cached(self.member)), set(public.blobs))
        self.assert_fetched_once(registry, public, secret)
        self.assertIn("did not keep", self.shoal(self.member, "mirror", "preheat", "images/team/secret:v1", "--auth-file",
                                                 auth_file(self.folder / "auth.json", {registry.address: LOGIN}), code=1))
