"""`shoal push` of a file on nginx, which is set up as real download servers are."""

import os
import signal
import unittest

from client_support import MIB
from push_support import events
from remote_support import RemoteCase, noise
from shoal_testing.content import read_files
from shoal_testing.nginx import Nginx
from shoal_testing.processes import run, wait_until
from shoal_testing.tools import tool


class FromNginx(RemoteCase):
    def setUp(self) -> None:
        super().setUp()
        self.files = {"data.tar": noise(9 * MIB)}
        self.served = self.folder / "served"
        self.served.mkdir()
        (self.served / "data.tar").write_bytes(self.files["data.tar"])

    def serve(self, directives: str) -> Nginx:
        nginx = Nginx(self.folder, self.served, directives, host=self.origin)
        self.addCleanup(nginx.close)
        self.source = nginx.url + "/data.tar"
        return nginx

    def assert_delivers(self, host: str) -> None:
        self.push(host)
        self.assert_has(self.out(host))

    def test_a_limit_of_connections(self) -> None:
        for host, limit, status in (("a", 2, 503), ("b", 1, 403)):
            nginx = self.serve(f"limit_conn clients {limit}; limit_conn_status {status}; limit_rate 4m;")
            self.assert_delivers(host)
            self.assertIn(status, [status for status, _, _ in nginx.requests()])
            self.assertLess(sum(size for status, size, _ in nginx.requests() if status == 206), 9 * MIB + 10)

    def test_a_server_without_ranges_sends_one_stream(self) -> None:
        nginx = self.serve("max_ranges 0;")
        self.assert_delivers("a")
        nginx.close()
        self.assertEqual(len(nginx.requests()), 2)

    def test_a_redirect_is_followed_once(self) -> None:
        mirrors = [self.serve("etag off;"), self.serve("")]
        redirector = self.serve(f"if ($http_range = bytes=0-0) {{ return 302 {mirrors[0].url}$uri; }} return 302 {mirrors[1].url}$uri;")
        self.assert_delivers("a")
        self.assertEqual((len(redirector.requests()), mirrors[1].requests()), (1, []))

    def serve_replicas(self, other: bytes) -> Nginx:
        """Every second connection reaches a file with these bytes, and with another ETag and time."""
        replica = self.folder / "served-replica/data.tar"
        replica.parent.mkdir()
        replica.write_bytes(other)
        os.utime(replica, (1, 1))
        return self.serve('set $replica ""; if ($connection ~ "[13579]$") { set $replica -replica; } '
                          f"location / {{ root {self.served}$replica; }}")

    def test_replicas_with_different_etags_send_the_rest_in_one_stream(self) -> None:
        self.files["data.tar"] = noise(40 * MIB)
        (self.served / "data.tar").write_bytes(self.files["data.tar"])
        nginx = self.serve_replicas(self.files["data.tar"])
        self.source += "?download=1"
        self.assert_delivers("a")
        self.assertIn(412, [status for status, _, _ in nginx.requests()])
        self.assertGreater(max(size for _, size, _ in nginx.requests()), 20 * MIB)

    def test_replicas_with_different_bytes_are_never_mixed(self) -> None:
        other = noise(9 * MIB, seed=1)
        self.serve_replicas(other)
        self.push("a")
        self.assertTrue((self.out("a") / "data.tar").read_bytes() in (self.files["data.tar"], other))

    def test_the_download_limit_applies_to_the_server(self) -> None:
        self.serve("")
        push = self.start("a", "--limit-down", "20kB/s")
        wait_until(lambda: len(events(push.output(), "progress")) >= 3, "the push has run for a while")
        copy, = self.cache.glob("*/files/data.tar")
        self.assertLess(copy.stat().st_blocks * 512, 5 * MIB)
        self.assertEqual(push.stop(signal.SIGINT), 130, push.output())

    def test_a_renewed_link_resumes(self) -> None:
        nginx = self.serve('set $asked $arg_Signature$http_range; if ($asked ~ "^oldbytes=[5-9]\\d{6}") '
                           '{ return 403 "<Error><Code>AccessDenied</Code><Message>Request has expired</Message></Error>"; }')
        self.source = nginx.url + "/data.tar?Expires=1&Signature=old"
        self.assertIn('"Request has expired": run the command again with a new link', self.push("a", code=1).stderr)
        self.source = nginx.url + "/data.tar?Expires=2&Signature=new"
        self.assert_delivers("a")
        self.assertLess(sum(size for _, size, target in nginx.requests() if target.endswith("new")), 9 * MIB)

    def test_a_password_goes_only_to_its_server(self) -> None:
        (self.folder / "users").write_text("ops:{PLAIN}s3cret@\n")
        storage = self.serve("if ($http_authorization) { return 400; }")
        nginx = self.serve(f"auth_basic files; auth_basic_user_file {self.folder}/users; try_files /none @storage; "
                           f"location @storage {{ return 302 {storage.url}$uri; }}")
        self.assert_refused("~/.netrc")
        self.source = nginx.url.replace("//", "//ops:wrong@") + "/data.tar"
        self.assert_refused("401 Unauthorized")
        self.source = nginx.url.replace("//", "//ops:s3cret%40@") + "/data.tar"
        done = self.push("a", "--json")
        self.assert_has(self.out("a"))
        self.assertFalse(any(b"s3cret" in data for data in (done.stdout.encode(), done.stderr.encode(), *read_files(self.cache).values())))
        (self.folder / "home").mkdir(exist_ok=True)
        (self.folder / "home/.netrc").write_text("machine 127.0.0.1 login ops password s3cret@\n")
        self.source = nginx.url + "/data.tar"
        self.assertEqual(run([tool("curl"), "-fsnI", self.source], self.origin, env=self.environment).returncode, 0)
        self.push("b", "--cache-dir", self.folder / "other-cache")
        self.assert_has(self.out("b"))

    def test_a_web_page_never_replaces_a_file(self) -> None:
        nginx = self.serve("types {} default_type text/html;")
        self.assert_delivers("a")
        for name in ("data.tar", "index.html"):
            (self.served / name).write_text("\n<!DOCTYPE html><title>Sign in</title>")
        self.assertIn("sends a web page instead of a file", self.push("a", code=1).stderr)
        self.assert_has(self.out("a"))
        self.source = nginx.url + "/index.html"
        self.push("b")


if __name__ == "__main__":
    unittest.main()
