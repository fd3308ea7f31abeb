"""shoal mirror list, remove and preheat."""

import hashlib
import json
import random

from mirror_fleet import MIRROR, MirrorFleet
from shoal_testing.hub import Fault
from shoal_testing.processes import PATIENCE, wait_until
from shoal_testing.registry import LOGIN, Image, auth_file


class Commands(MirrorFleet):
    def mirror(self, *words, code=0):
        return self.shoal(self.member, "mirror", *words, code=code)

    def idle_blobs(self):
        wait_until(lambda: all(blob["complete"] and not blob["readers"] for blob in self.cached(self.member).values()), "the pulls end")
        return set(self.cached(self.member))

    def test_preheat_list_and_remove_images(self):
        registry = self.start_registry()
        native, other, second = Image("native"), Image("other", architecture="s390x"), Image("second")
        index = registry.push("team/app:v1", other, native)
        registry.push("team/app2:latest", second)
        self.start_mirrors(1, images=registry.url)
        self.assertEqual(json.loads(self.mirror("preheat", "images/team/app:v1", "--json")),
                         [{"reference": "images/team/app:v1", "blobs": 3, "size": native.size}])
        self.clients(0, registry).skopeo("team/app:v1")
        self.assert_fetched_once(registry, native)
        self.assertIn("linux/s390x", self.mirror("preheat", "images/team/app:v1", "--platform", "linux/mips", code=2))
        self.assertIn("404", self.mirror("preheat", "images/team/app:v2", code=1))
        self.mirror("preheat", f"images/team/app@{index}", f"{registry.address}/team/app2", "--platform", "linux/s390x")
        self.assertIn("6 blobs", self.mirror("preheat", "images/team/app:v1", "--platform", "all"))
        self.assert_fetched_once(registry, native, other, second)

        self.assertEqual(self.idle_blobs(), {*native.blobs, *other.blobs, *second.blobs})
        self.assertIn("\n3 blobs, 1.47 MiB of ", self.mirror("list", "images/team/app2"))
        short = native.layers[0][7:19]
        self.assertRegex(self.mirror("list"), rf"{short} +1\.44 MiB +cached .* images/team/app\n")
        self.assertEqual(json.loads(self.mirror("remove", short, "--json")), [{"removed": native.layers[:1], "busy": []}])
        for nothing in (short, "", "sha256:", "images/te"):
            self.assertIn("matches no cached blob", self.mirror("remove", nothing, code=2))
        self.assertEqual(self.mirror("remove", "images/team/app"), "removed 5 blobs\n")
        self.assertEqual(self.idle_blobs(), set(second.blobs))
        self.mirror("remove", "--all")
        self.assertRegex(self.mirror("list"), "^0 blobs, 0 B of ")
        self.mirror("preheat", "images/team/app2")
        self.assert_fetched_once(registry, native, other, second, second)

    def test_preheat_uses_the_credentials_of_podman_and_docker(self):
        tokens, basic = self.start_registry("token"), self.start_registry("htpasswd", 5001)
        self.start_mirrors(1, tokens=tokens.url, basic=basic.url)
        for name, registry, file, key in (("tokens", tokens, "containers/auth.json", f"{tokens.address}/team"),
                                          ("basic", basic, ".docker/config.json", f"{basic.url}/v1/")):
            image = Image(name)
            registry.push("team/app:v1", image)
            self.assertIn("podman login", self.mirror("preheat", f"{name}/team/app:v1", code=1))
            auth_file(self.folder / file, {key: "alice:wrong"})
            self.assertIn("stored credentials", self.mirror("preheat", f"{name}/team/app:v1", code=1))
            auth_file(self.folder / file, {key: LOGIN, f"{registry.address}/team/a": "alice:wrong"})
            self.mirror("preheat", f"{name}/team/app:v1")
            auth_file(self.folder / file, {f"{MIRROR}/{name}": LOGIN})
            self.mirror("preheat", f"{name}/team/app:v1")
            self.assert_fetched_once(registry, image)

    def test_preheat_a_private_model(self):
        hub = self.start_hub(page_size=2)
        files = {".gitattributes": b"{}", "empty": b"", "weights/a b.bin": random.randbytes(1_500_000)}
        hub.commit("org/model", files, branch="v1", private=True)
        self.start_mirrors(1, models=hub.endpoint)
        self.environment = {"HF_TOKEN": hub.token, "http_proxy": "http://127.0.0.1:1"}
        self.assertIn("--hub", self.mirror("preheat", "hf://org/model@v1", code=2))
        self.assertEqual(hub.requests, [])
        self.assertIn("2 blobs", self.mirror("preheat", "hf://org/model@v1", "--hub", "models"))
        for endpoint in (hub.endpoint, f"http://{MIRROR}/models/", f"http://{MIRROR}"):
            self.environment["HF_ENDPOINT"] = endpoint
            self.mirror("preheat", "hf://org/model@v1")
        self.assertEqual(hub.body_bytes, sum(map(len, files.values())))

    def test_preheat_a_fleet_from_a_host_without_a_daemon(self):
        registry, hub, private = self.start_registry("token"), self.start_hub(), Image("private")
        registry.push("team/secret:v1", private)
        hub.commit("org/model", {"config.json": b"{}"})
        auth_file(self.folder / "containers/auth.json", {registry.address: LOGIN})
        (self.folder / "rpc.token").write_text("token-of-the-test")
        (self.folder / "rpc.token").chmod(0o600)
        self.environment = {"http_proxy": f"http://{self.origin.address}:1", "no_proxy": self.origin.address}
        self.start_tracker(self.fleet)
        for host in self.hosts[:2]:
            self.start_mirror(host, "--rpc-listen", "0.0.0.0:9091", "--rpc-token-file", "rpc.token", images=registry.url, models=hub.endpoint)
        addresses = [host.address for host in self.hosts[:2]]

        def preheat(*words, code=0, more=()):
            return self.shoal(self.origin, "mirror", "preheat", *words, "--rpc", ",".join([*addresses, *more]), "--rpc-token-file", "rpc.token", code=code)

        def pull_everywhere():
            self.assertEqual([(one["host"], one["blobs"]) for one in json.loads(preheat("images/public/app:v1", "--json"))],
                             [(address, 3) for address in addresses])
            listed = self.shoal(self.origin, "mirror", "list", "--json", "--rpc", ",".join(addresses), "--rpc-token-file", "rpc.token")
            return [{blob["digest"] for blob in mirror["blobs"]} for mirror in json.loads(listed)]

        self.assert_shared(registry, "public/app:v1", pull_everywhere)
        self.assertIn("--send-credentials", preheat("images/team/secret:v1", code=1))
        self.assertEqual(preheat("images/team/secret:v1", "hf://org/model", "--hub", "models", "--send-credentials").count(": preheated"), 4)
        self.assertIn("1 of 3 daemons", preheat("images/public/app:v1", code=1, more=[self.origin.address]))
        self.assertNotIn("registry-password", self.logs())

    def test_doctor_tries_each_upstream(self):
        registry, hub = self.start_public_registry(), self.start_hub()
        self.start_mirrors(1, images=registry.url, models=hub.endpoint, gone=f"http://{self.origin.address}:1")

        def states():
            self.shoal(self.member, "doctor", "--json", code=1)
            checks = json.JSONDecoder().raw_decode(self.outputs[-1])[0]["checks"]
            return {check["check"]: check["state"] for check in checks if check["check"].startswith("upstream")}

        self.assertEqual(states(), {"upstream images": "ok", "upstream models": "ok", "upstream gone": "fail"})
        registry.token_status = 503
        self.assertEqual(states()["upstream images"], "fail")

    def test_remove_keeps_ambiguous_and_busy_blobs(self):
        hub = self.start_hub(lfs_from=1)
        twins = [content for content in (b"%d" % n for n in range(1000)) if hashlib.sha256(content).hexdigest().startswith("5ef6")][:2]
        hub.commit("org/twins", dict(zip("ab", twins, strict=True)))
        hub.commit("org/model", {"model.bin": bytes(100_000)})
        self.start_mirrors(1, models=hub.endpoint)
        self.mirror("preheat", "hf://org/twins", "--hub", "models")
        self.assertIn("matches several blobs", self.mirror("remove", "models/org/twins/a", "5ef6", code=2))
        self.assertEqual(len(self.idle_blobs()), 2)

        hub.faults.append(held := Fault("model.bin", times=None, hold_at=50_000))
        pull = self.start(self.member, "mirror", "preheat", "hf://org/model", "--hub", "models")
        self.assertTrue(held.reached.wait(PATIENCE))
        self.assertIn("being read", self.mirror("remove", "--all", code=1))
        held.released.set()
        self.assertEqual(pull.wait(), 0, pull.output())
        self.assertEqual(len(self.idle_blobs()), 1)

    def test_mistakes(self):
        self.start_mirrors(1, images=f"http://{self.origin.address}:5000")
        for words, message in (("remove", "--all"), ("remove abcd --all", "either"), ("list --all", "only"), ("list --hub x", "only"),
                               ("lsit", "'list'"), ("preheat", "no image"), ("preheat app:v1", "full name"),
                               ("preheat images/../app", "full name"), ("preheat other/app", "images")):
            self.assertIn(message, self.mirror(*words.split(), code=2), words)
        self.assertIn("502", self.mirror("preheat", "images/app", code=1))
        self.start_daemon(self.origin, self.fleet)
        self.assertIn("--mirror-upstream", self.shoal(self.origin, "mirror", "list", code=1))
