"""`shoal push` with the settings that real S3 accounts have. A script stands in for `aws`; tests/seaweedfs runs the real one."""

import datetime
import json
import unittest

from remote_support import RemoteCase
from shoal_testing.nginx import Nginx


class Accounts(RemoteCase):
    def setUp(self) -> None:
        super().setUp()
        self.source = "s3://models/model/"
        (self.folder / "home/.aws").mkdir(parents=True)
        self.environment["PATH"] = f"{self.folder}/home:{self.environment['PATH']}"

    def configure(self, settings: str) -> None:
        (self.folder / "home/.aws/config").write_text(f"[default]\n{settings}\n")

    def program(self, name: str, code: str) -> None:
        """Replaces the key in the environment by a program, which records its arguments in `calls`."""
        for variable in ("AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY"):
            self.environment.pop(variable, None)
        (self.folder / "home" / name).write_text(f'#!/bin/sh\necho "$*" >>{self.folder}/calls\n{code}\n')
        (self.folder / "home" / name).chmod(0o755)

    def print_key(self, token: str | None = None, seconds: int = 3600) -> str:
        expiry = datetime.datetime.now(datetime.timezone.utc) + datetime.timedelta(seconds=seconds)
        key = {"Version": 1, "AccessKeyId": self.store.key, "SecretAccessKey": self.store.secret, "SessionToken": token, "Expiration": expiry.isoformat()}
        return f"echo '{json.dumps(key)}'"

    def calls(self) -> list[str]:
        return list((self.folder / "calls").read_text().splitlines())

    def assert_delivers(self, host: str, *options: str) -> None:
        self.push(host, *options)
        self.assert_has(self.out(host) / "model")

    def test_the_region_that_the_store_names_is_used(self) -> None:
        self.store.names_region = True
        self.environment["AWS_REGION"] = "elsewhere"
        self.assert_delivers("a")
        self.source = "s3://models/model/model.bin"
        self.push("b")
        self.assertEqual([how for _, _, how in self.store.asked].count("AuthorizationHeaderMalformed"), 2)

    def test_the_addressing_style(self) -> None:
        self.store.virtual_only = True
        # libcurl resolves every name below localhost by itself.
        self.environment["AWS_ENDPOINT_URL"] = self.store.endpoint.replace("127.0.0.1", "localhost")
        self.assert_refused("s3.addressing_style virtual")
        self.configure("s3 =\n    addressing_style = virtual")
        self.assert_delivers("a")

    def test_a_private_authority(self) -> None:
        nginx = Nginx(self.folder, self.folder, f"location / {{ proxy_pass {self.store.endpoint}; proxy_set_header Host $http_host; }}", True, self.origin)
        self.addCleanup(nginx.close)
        self.environment["AWS_ENDPOINT_URL"] = nginx.url
        self.assert_refused("AWS_CA_BUNDLE")
        self.configure(f"ca_bundle = {nginx.authority}")
        self.assert_delivers("a")
        self.configure("")
        self.environment["AWS_CA_BUNDLE"] = str(nginx.authority)
        self.assert_delivers("b")

    def test_a_bucket_that_charges_its_readers_needs_consent(self) -> None:
        self.store.requester_pays = True
        self.assert_refused("--s3-requester-pays")
        self.assert_delivers("a", "--s3-requester-pays")

    def test_a_misspelt_profile_sends_no_request(self) -> None:
        self.store.public.add("models")
        self.environment["AWS_PROFILE"] = "defualt"
        self.assert_refused("the profile 'defualt' is neither in")
        self.assertEqual(self.store.asked, [])

    def test_the_key_of_a_process_is_renewed_when_it_expires(self) -> None:
        self.script("get-key", f"if [ $(wc -l <{self.folder}/calls) = 1 ]; then {self.print_key('old', 0)}; else {self.print_key('new')}; fi")
        self.configure('credential_process = get-key "a #b"')

        def expire(page: str) -> str:
            self.store.token = "new"
            return page
        self.store.token, self.store.edit_page = "old", expire
        self.assert_delivers("a")
        self.assertEqual(self.calls(), ["a #b"] * 2)

    def test_a_process_that_fails_is_quoted_without_its_output(self) -> None:
        self.configure("credential_process = get-key")
        for code, expected in (("echo s3cret; echo log in first >&2; exit 3", "ended with code 3: log in first"), ("echo s3cret", "printed no valid key")):
            self.script("get-key", code)
            errors = self.push("a", code=1).stderr
            self.assertIn(expected, errors)
            self.assertNotIn("s3cret", errors)
        self.store.public.add("models")
        self.assert_delivers("a")

    def test_the_aws_cli_is_asked_for_other_kinds_of_key(self) -> None:
        self.script("aws", self.print_key())
        self.assert_refused("set AWS_ACCESS_KEY_ID")
        for host, settings, variables in (("a", "sso_session = work", {}), ("b", "role_arn = r\naws_access_key_id = a\naws_secret_access_key = b", {}),
                                          ("c", "", {"AWS_WEB_IDENTITY_TOKEN_FILE": "/token"}),
                                          ("d", "", {"AWS_WEB_IDENTITY_TOKEN_FILE": "", "AWS_EC2_METADATA_DISABLED": ""})):
            self.configure(settings)
            self.environment.update(variables)
            self.assert_delivers(host)
        self.assertEqual(self.calls(), ["configure export-credentials --format process"] * 4)
        self.configure("sso_session = work")
        self.script("aws", "echo 'usage: aws [options] <command>' >&2; exit 2")
        self.assert_refused("install a current version 2 of the AWS CLI")


if __name__ == "__main__":
    unittest.main()
