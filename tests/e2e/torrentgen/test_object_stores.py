"""Object stores as they are in use: private, overloaded, behind bad connections, and named by profiles of AWS's tools."""

import hashlib
import os
import signal
import unittest

from client_support import random_file
from shoal_testing.processes import Background, wait_until
from shoal_testing.s3 import ObjectStore
from shoal_testing.tools import program
from test_origins import CLEAN, MIB, OriginTest

URL = "s3://models/a.bin"
SLOW_DOWN, INTERNAL = ("SlowDown", 503), ("InternalError", 500)


class StoreTest(OriginTest):
    def store(self, **more):
        """A store with a private object at URL."""
        store = self.serve(ObjectStore(**more))
        self.content = random_file(self.folder / "a.bin", 2 * MIB)
        store.objects["/models/a.bin"] = self.content.read_bytes()
        return store

    def store_at_port_80(self, **more):
        pid = os.getpid()
        return self.store(at=(f"127.{192 + (pid >> 16) % 63}.{pid >> 8 & 255}.{pid & 255}", 80), **more)

    def warnings_of_create(self, environment, *options):
        """Checks that the torrent is the content's."""
        torrent = self.folder / "made.torrent"
        done = self.run_program("torrentgen", "create", URL, "-o", torrent, "--force", *options, env={**CLEAN, **environment})
        self.run_program("torrentgen", "verify", torrent, self.content)
        return done.stderr


class Private(StoreTest):
    def test_share_serves_it_without_a_web_seed_at_any_port(self):
        for number, store in enumerate((self.store(), self.store_at_port_80())):
            here = self.folder / f"here-{number}"
            here.mkdir()
            sharing = self.start("share", URL, "--listen", "127.0.0.1:0", "--no-dht", "--no-lsd", cwd=here, env={**CLEAN, **store.environment()})
            peer = sharing.wait_for(r"listening on (127\.0\.0\.1:\d+)").group(1)
            self.assertIn("is private, so it is not used as a web seed", sharing.output())
            self.assertEqual("--presign" in sharing.output(), number == 1, "advised only where it works")
            self.assertEqual(self.shown(here / "a.bin.torrent")["web_seeds"], [])
            self.assert_got(self.get(here / "a.bin.torrent", here / "target", "--peer", peer, "--seed-for", "0s"))
            self.assertEqual((here / "target/a.bin").read_bytes(), self.content.read_bytes())

    def test_create_goes_on_where_no_url_can_be_signed(self):
        environment = self.store().environment()
        self.assertIn("is private, so it is not used as a web seed", self.warnings_of_create(environment))
        self.assertIn("remove --presign", self.create(URL, "--presign", "1h", expect=2, environment=environment))
        self.assertIn("404 Not Found (NoSuchKey)", self.create("s3://models/other", expect=1, environment=environment))

    def test_a_signature_ends_with_temporary_credentials(self):
        store = self.store_at_port_80(token="temporary")
        self.assertIn("expires with the temporary credentials", self.warnings_of_create(store.environment(), "--presign", "7d"))
        store.token = None
        self.assertIn("signature expires in 7d", self.warnings_of_create(store.environment(), "--presign", "7d"))
        store.faults = [("ExpiredToken", 400)]
        self.assertIn("renew the temporary credentials", self.create(URL, "--presign", "7d", expect=1, environment=store.environment()))


class Retries(StoreTest):
    def test_a_download_resumes_after_errors_and_broken_connections(self):
        store = self.store()
        store.look_faults = [SLOW_DOWN, "break"]
        store.faults = [INTERNAL, "break", SLOW_DOWN, "break"]
        self.warnings_of_create(store.environment())
        etag = f'"{hashlib.md5(self.content.read_bytes()).hexdigest()}"'
        self.assertEqual(store.ranges, [(None, None), (None, None), (f"bytes={MIB}-", etag), (f"bytes={MIB}-", etag), (f"bytes={3 * MIB // 2}-", etag)])

    def test_a_download_that_makes_progress_is_not_given_up(self):
        store = self.store()
        store.faults = ["break"] * 7
        self.warnings_of_create(store.environment())
        self.assertEqual(len(store.ranges), 8)

    def test_two_versions_are_never_joined(self):
        store = self.store()
        store.faults = ["break"]
        store.after_bytes = lambda: store.objects.update({"/models/a.bin": bytes(2 * MIB)})
        self.assertIn("changed while it was read", self.create(URL, expect=6, environment=store.environment()))

    def test_a_store_that_keeps_failing_is_named(self):
        store = self.store()
        store.faults = [SLOW_DOWN] * 100
        self.assertIn("503 Service Unavailable (SlowDown): the server still fails", self.create(URL, expect=1, environment=store.environment()))
        self.assertEqual(len(store.ranges), 6)

    def test_it_can_be_interrupted_between_attempts(self):
        store = self.store()
        store.faults = [SLOW_DOWN] * 100
        with Background([program("torrentgen"), "create", URL, "-o", self.folder / "made.torrent"], self.folder / "create.log",
                        env={**CLEAN, **store.environment()}) as creating:
            wait_until(lambda: store.ranges, "the first attempt")
            self.assertEqual(creating.stop(signal.SIGINT), 130, creating.output())


class Profiles(StoreTest):
    def home(self, credentials="", config="", **variables):
        """The environment of a user who has these files."""
        (self.folder / ".aws").mkdir(exist_ok=True)
        (self.folder / ".aws/credentials").write_text(credentials, encoding="utf-8")
        (self.folder / ".aws/config").write_text(config, encoding="utf-8")
        return {"HOME": str(self.folder), "AWS_CONFIG_FILE": "", "AWS_SHARED_CREDENTIALS_FILE": "", **variables}

    @staticmethod
    def key(store):
        token = f"aws_session_token = {store.token}\n" if store.token else ""
        return f"aws_access_key_id = {store.key}\naws_secret_access_key={store.secret}\n{token}"

    def test_the_default_profile_as_an_editor_saves_it(self):
        store = self.store(token="a/token+==")
        credentials = f"\ufeff[default]\n# a comment\n{self.key(store)}\n[other]\naws_access_key_id = wrong\n".replace("\n", "\r\n")
        config = f"[default]\ns3 =\n  region = nested\nregion = {store.region}  ; ours\nendpoint_url = {store.endpoint}\naws_access_key_id = overridden\n"
        self.warnings_of_create(self.home(credentials, config))

    def test_a_named_profile_with_a_services_section(self):
        store = self.store()
        config = (f"[default]\nregion = wrong\n[profile  lab]\nregion = {store.region}\nservices = ours\n{self.key(store)}"
                  f"[services ours]\ns3 =\n  endpoint_url = {store.endpoint}\nsts =\n  endpoint_url = wrong\n")
        self.warnings_of_create(self.home(config=config, AWS_PROFILE="lab"))

    def test_variables_come_first(self):
        store = self.store()
        wrong = "[default]\naws_access_key_id = a\naws_secret_access_key = b\naws_session_token = c\nregion = d\nendpoint_url = e\n"
        self.warnings_of_create(self.home(wrong, **store.environment()))

    def test_a_profile_for_another_store_does_no_harm(self):
        store = self.store(region="us-east-1")
        other = "[default]\naws_access_key_id = a\naws_secret_access_key = b\nregion = eu-west-1\n"
        variables = {name: value for name, value in store.environment().items() if name != "AWS_REGION"}
        self.warnings_of_create(self.home(other, **variables))
        store.public.add("models")
        self.warnings_of_create(self.home(other, **variables))
        self.warnings_of_create(self.home(other, AWS_ENDPOINT_URL=store.endpoint))

    def test_a_profile_without_a_key_is_explained(self):
        store = self.store()
        config = f"[profile sso]\nsso_session = a\n[profile role]\nrole_arn = b\n{self.key(store)}[profile half]\naws_access_key_id = c\n"
        for name, expected in (("", "set AWS_ACCESS_KEY_ID"), ("missing", "the profile 'missing' is neither in"), ("sso", "export-credentials"),
                               ("role", "uses role_arn"), ("half", "both aws_access_key_id and aws_secret_access_key")):
            with self.subTest(name):
                self.assertIn(expected, self.create(URL, expect=1, environment=self.home(config=config, AWS_PROFILE=name, AWS_ENDPOINT_URL=store.endpoint,
                                                                                         PATH=str(self.folder))))

    def test_credentials_that_are_renewed_during_a_download_are_used(self):
        store = self.store(token="first")

        def write_profile():
            return self.home(f"[default]\n{self.key(store)}", AWS_ENDPOINT_URL=store.endpoint, AWS_REGION=store.region)

        def renew():
            store.token = "second"
            write_profile()
        store.faults, store.after_bytes = ["break"], renew
        self.warnings_of_create(write_profile())
        self.assertEqual((store.token, len(store.ranges)), ("second", 2))


if __name__ == "__main__":
    unittest.main()
