"""A closed fleet whose three hosts can each run a mirror. The tracker and the upstreams run on `origin`."""

import hashlib
import json
import os

from fleet_support import FleetCase
from shoal_testing import namespaces
from shoal_testing.hub import Hub
from shoal_testing.processes import wait_until
from shoal_testing.public_registry import PublicRegistry
from shoal_testing.registry import Clients, Image, Registry
from shoal_testing.web import WebClient, bearer

MIRROR = "127.0.0.1:9180"


class MirrorFleet(FleetCase):
    def setUp(self):
        self.environment = {}
        super().setUp()
        self.hosts = [self.member, self.outsider, self.origin]

    def options(self, fleet):
        """Leaves out the machine's own proxies, tokens and registry credentials."""
        kept = {name: value for name, value in os.environ.items() if name == "PATH" or name.endswith("SAN_OPTIONS")}
        return {"cwd": self.folder, "env": {**kept, "HOME": self.folder, "XDG_RUNTIME_DIR": self.folder, "SHOAL_FLEET": fleet, **self.environment}}

    def start_registry(self, auth="", port=5000):
        return self.enterContext(Registry(self.origin, self.folder / f"registry{port}", auth, port))

    def start_public_registry(self, port=5000, **options):
        return self.enterContext(PublicRegistry(self.origin, self.folder / f"registry{port}", port, **options))

    def start_hub(self, **options):
        with namespaces.inside(self.origin.namespace):
            hub = Hub((self.origin.address, 8000), **options)
        self.addCleanup(hub.close)
        return hub

    def start_mirror(self, host, *options, fleet=None, **upstreams):
        daemon = self.start_daemon(host, fleet or self.fleet, *(f"--mirror-upstream={name}={url}" for name, url in upstreams.items()), *options)
        daemon.wait_for("listening for peers")
        return daemon

    def start_mirrors(self, count, **upstreams):
        self.tracker = self.start_tracker(self.fleet)
        return [self.start_mirror(host, **upstreams) for host in self.hosts[:count]]

    def ask_mirror(self, host, path, **more):
        return self.request(host, path, server=("127.0.0.1", 9180), **more)

    def metric(self, host, name):
        return WebClient(9091, host=host).metric(f"shoal_mirror_{name}")

    def wait_until_shared(self, image):
        """Until the tracker has the answers for the blobs of an image, which a mirror sends in the background after those for its manifest."""
        for digest in image.blobs:
            path = "/api/v1/answers/" + hashlib.sha1(f"blob {digest}".encode()).hexdigest()
            wait_until(lambda: self.request(self.origin, path, headers=bearer(self.token("read")))[1], f"the tracker has {digest}")

    def wait_until_seeded(self, image):
        """Until the tracker lists a seed for each blob of the fleet's only image. Without a database, it forgets them when it restarts."""
        def seeded():
            torrents = json.loads(self.request(self.origin, "/api/v1/torrents", headers=bearer(self.token("read")))[1])["torrents"]
            return sum(torrent["seeds"] > 0 for torrent in torrents)
        wait_until(lambda: seeded() == len(image.blobs), "the seeds have announced")

    def clients(self, number, registry, name="images", login=""):
        return Clients(self.hosts[number], self.folder, registry, f"{MIRROR}/{name}", login)

    def cached(self, host):
        """The blobs by digest."""
        return {blob["digest"]: blob for blob in json.loads(self.shoal(host, "mirror", "list", "--json"))[0]["blobs"]}

    def upstream_bytes(self, registry, least):
        """Clients fall back to the registry silently, so a successful pull alone proves nothing."""
        wait_until(lambda: registry.blob_bytes() + registry.blob_bytes(to_mirrors=False) >= least, "the registry logs its responses")
        self.assertEqual(registry.blob_bytes(to_mirrors=False), 0, "a client bypassed the mirror\n" + self.logs())
        return registry.blob_bytes()

    def assert_fetched_once(self, registry, *images):
        size = sum(image.size for image in images)
        self.assertEqual(self.upstream_bytes(registry, size), size, self.logs())

    def assert_shared(self, registry, name, pull_everywhere):
        """Pushes and returns an image that several hosts pull with one upstream copy. `pull_everywhere` yields the result of each pull.

        A mirror rightly goes upstream when its peers stall for seconds, as they may on a busy machine. So a second image may be tried."""
        for seed in ("first", "second"):
            image = Image(seed)
            registry.push(name, image)
            expected = registry.blob_bytes() + image.size
            for pulled in pull_everywhere():
                self.assertIn(image.id, pulled)
            if self.upstream_bytes(registry, expected) == expected:
                return image
            print(f"the {seed} image was fetched more than once:\n{self.logs()}")
        self.fail("the hosts do not share blobs")

    def logs(self):
        return "\n".join(program.output() for program in self.programs)
