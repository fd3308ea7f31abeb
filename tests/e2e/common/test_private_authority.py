"""Each of the usual variables makes every kind of request trust a private certificate authority."""

import os
import unittest

from client_support import MIB, ClientTest, Tracker, random_file
from shoal_testing.nginx import Nginx
from shoal_testing.processes import run
from shoal_testing.tools import program, tool

FILES = ("SSL_CERT_FILE", "CURL_CA_BUNDLE", "REQUESTS_CA_BUNDLE")
UNSET = dict.fromkeys((*FILES, "SSL_CERT_DIR"), "")


class PrivateAuthority(ClientTest):
    def setUp(self) -> None:
        super().setUp()
        self.content = random_file(self.folder / "served/model.bin", MIB)
        self.tracker = self.serve(Tracker())
        self.nginx = self.serve(Nginx(self.folder, self.content.parent, f"location /announce {{ proxy_pass {self.tracker.url}; }}", tls=True))
        self.url = self.nginx.url + "/model.bin"
        self.settings = {**dict.fromkeys(FILES, str(self.nginx.authority)), "SSL_CERT_DIR": f"/missing:{self.nginx.authority.parent}"}

    def create(self, url: str, code: int = 0, **variables: str) -> str:
        done = self.run_program("torrentgen", "create", url, "-o", self.folder / "made.torrent", "--force", code=code,
                                env={**os.environ, **UNSET, **variables})
        return str(done.stderr)

    def test_a_source_a_manifest_a_web_seed_and_a_tracker(self) -> None:
        self.assertEqual(run([tool("curl"), "-fsI", "--noproxy", "*", self.url], env={"CURL_CA_BUNDLE": self.settings["CURL_CA_BUNDLE"]}).returncode, 0)
        self.make_torrent(self.content, "-w", self.url, "-a", self.nginx.url + "/announce", name="served/model.torrent")
        for name, value in self.settings.items():
            with self.subTest(name):
                self.create(self.url, 0, **{name: value})
                self.tracker.heard.clear()
                self.assert_got(self.get(self.nginx.url + "/model.torrent", self.folder / name, "--seed-for", "1s", env={**UNSET, name: value}))
                self.assertEqual((self.folder / name / "model.bin").read_bytes(), self.content.read_bytes())
                self.assertTrue(self.tracker.heard)

    def test_a_system_without_authorities_of_its_own(self) -> None:
        hidden = [tool("unshare"), "--mount", "sh", "-c", 'mount -t tmpfs none /etc/ssl/certs && exec "$@"', "sh", program("shoal")]
        self.make_torrent(self.content, "-w", self.url, name="served/model.torrent")
        for name, value in self.settings.items():
            with self.subTest(name):
                done = run([*hidden, *self.get_args(self.nginx.url + "/model.torrent", self.folder / name)],
                           env={**os.environ, **UNSET, name: value})
                self.assertEqual(done.returncode, 0, done.stderr)
                self.assertEqual((self.folder / name / "model.bin").read_bytes(), self.content.read_bytes())

    def test_all_files_count(self) -> None:
        other = self.serve(Nginx(self.folder, self.content.parent, tls=True))
        for server in (self.nginx, other):
            self.create(server.url + "/model.bin", SSL_CERT_FILE=str(other.authority), CURL_CA_BUNDLE="/missing",
                        REQUESTS_CA_BUNDLE=str(self.nginx.authority))

    def test_a_refusal_names_the_settings_and_their_faults(self) -> None:
        refusal = self.create(self.url, 1, SSL_CERT_FILE="/missing.pem", CURL_CA_BUNDLE=str(self.content))
        for words in (*self.settings, "SSL_CERT_FILE was ignored (/missing.pem: No such file", "model.bin: contains no PEM certificate"):
            self.assertIn(words, refusal)
        self.assertIn("certificate", self.create(self.url.replace("127.0.0.1", "localhost"), 1, **self.settings))
        for option, url in (("-w", self.url), ("-a", self.nginx.url + "/announce")):
            torrent = self.make_torrent(self.content, option, url, name=f"with{option}.torrent")
            self.get_in_vain(torrent, self.folder / "target", reason="SSL_CERT_FILE")
        self.assertEqual(self.nginx.requests(), [])


if __name__ == "__main__":
    unittest.main()
