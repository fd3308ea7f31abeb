"""What the mirror answers to single requests."""

import hashlib
import http.client
import json
import unittest
import urllib.parse

from mirror_site import FILE, MIB, WEIGHTS, MirrorSite
from shoal_testing.hub import Hub
from shoal_testing.processes import run, wait_until
from shoal_testing.tools import program

PRIVATE = "/org/private/resolve/main/weights"


class Requests(MirrorSite):
    def test_files_have_the_hubs_metadata_and_nothing_leads_past_the_mirror(self):
        host = self.host()
        head = host.open("/hub" + FILE, "HEAD")
        self.assertEqual([head.status, *map(head.getheader, ("ETag", "Content-Length", "X-Repo-Commit", "X-Xet-Hash", "Location", "Link"))],
                         [200, f'"{hashlib.sha256(WEIGHTS).hexdigest()}"', str(len(WEIGHTS)), self.commit, None, None, None])
        self.assertEqual(self.hub.body_bytes, 0)
        self.assert_body(host.open("/org/model/resolve/main/config.json"), b"{}")
        self.assert_body(host.open("/org/model/resolve/main/empty"), b"")
        missing = host.open("/org/model/resolve/main/absent", "HEAD")
        self.assertEqual((missing.status, missing.getheader("X-Error-Code")), (404, "EntryNotFound"))

        link = urllib.parse.urlsplit(host.open("/hub/api/models/org/model/tree/main?recursive=true").getheader("Link")[1:].split(">")[0])
        self.assertEqual(link.port, host.port)
        for response in (host.open(f"{link.path}?{link.query}"), host.open("/api/models/org/model/paths-info/main", "POST", "paths=weights")):
            self.assertEqual([(entry["path"], "xetHash" in entry) for entry in json.load(response)], [("weights", False)])

    def test_a_large_blob_leaves_the_link_to_a_small_one_of_another_repository(self):
        self.hub.commit("org/model", {"weights": b"x" * (64 * MIB)})
        self.hub.commit("org/urgent", {"weights": WEIGHTS * 3})
        host = self.host("a", "--limit-down", "1MiB/s")
        self.begin(host)
        [large] = host.files()
        small = host.open("/org/urgent/resolve/main/weights")
        before = large.read_bytes().count(b"x")
        self.assertEqual(small.read(len(WEIGHTS)), WEIGHTS)
        meanwhile = large.read_bytes().count(b"x") - before
        self.assertGreater(meanwhile, 0)
        self.assertLess(meanwhile, len(WEIGHTS) / 2)

    def test_every_type_of_repository(self):
        host = self.host()
        for kind in ("datasets", "spaces", "kernels"):
            commit = self.hub.commit(f"{kind}/org/model", {"name": kind.encode()})
            self.assertEqual(json.load(host.open(f"/api/{kind}/org/model/revision/main"))["sha"], commit)
            self.assert_body(host.open(f"/{kind}/org/model/resolve/{commit}/name"), kind.encode())

    def test_the_size_of_a_very_large_file_is_left_out(self):
        self.hub.blobs[hashlib.sha256(WEIGHTS).hexdigest()].size = 60 * 10**9
        head = self.host().open(method="HEAD")
        self.assertEqual((head.status, head.getheader("Content-Length")), (200, None))

    def test_a_small_range_of_a_cold_file_does_not_download_it(self):
        host = self.host()
        for asked, part in (("0-100000", WEIGHTS[:100001]), ("-5", WEIGHTS[-5:])):
            self.assert_body(host.open(Range=f"bytes={asked}"), part, 206)
        self.assertEqual((self.hub.body_bytes, host.files()), (100006, []))

    def test_a_permission_lasts_briefly_and_only_for_its_connection_and_credentials(self):
        path = f"/org/private/resolve/{self.hub.commit('org/private', {'weights': WEIGHTS}, private=True)}/weights"
        host, token = self.host(), {"Authorization": f"Bearer {self.hub.token}"}
        self.assert_body(host.open(path, **token))
        connection = http.client.HTTPConnection("127.0.0.1", host.port)
        self.addCleanup(connection.close)

        def read(begin=0, **headers):
            connection.request("GET", path, headers={"Range": f"bytes={begin}-{begin + 199_999}", **headers})
            response = connection.getresponse()
            self.assertEqual(response.read() == WEIGHTS[begin:begin + 200_000], response.status == 206)
            return response.status
        asked = len(self.hub.requests)
        self.assertEqual({read(begin, **token) for begin in range(0, 2 * MIB, 40_001)}, {206})
        self.assertLess(len(self.hub.requests) - asked, 25)
        self.assertEqual((read(), read(Authorization="Bearer other"), read(Origin="http://page.example", **token)), (401, 401, 403))
        self.assertEqual(read(**token), 206)
        self.hub.token = "replaced"
        self.assertEqual(host.open(path, **token).status, 401)
        wait_until(lambda: read(**token) == 401, "the permission has ended")

    def test_ranges_of_a_cold_and_of_a_cached_file(self):
        host = self.host()
        for asked, part in ((f"{MIB}-{2 * MIB}", WEIGHTS[MIB:2 * MIB + 1]), ("0-0", WEIGHTS[:1]), ("7-", WEIGHTS[7:]), ("-5", WEIGHTS[-5:])):
            self.assert_body(host.open(Range=f"bytes={asked}"), part, 206)
        self.assert_body(host.open(Range="bytes=7-", If_Range='"another"'))
        beyond = host.open(Range=f"bytes={len(WEIGHTS)}-")
        self.assertEqual((beyond.status, beyond.getheader("Content-Range")), (416, f"bytes */{len(WEIGHTS)}"))
        self.assertEqual(self.hub.body_bytes, len(WEIGHTS))

    def test_a_moved_branch_is_seen_at_once(self):
        host = self.host()
        self.assert_body(host.open())
        self.hub.commit("org/model", {"weights": WEIGHTS[::-1]})
        self.assert_body(host.open(), WEIGHTS[::-1])

    def test_refused_requests_reach_no_upstream(self):
        other = Hub()
        self.addCleanup(other.close)
        host = self.host()
        for status, path, more in ((405, FILE, {"method": "PUT"}), (405, "/v2/a/blobs/uploads/", {"method": "POST"}),
                                   (405, "/api/models/org/model/commit/main", {"method": "POST"}),
                                   (400, "/api/models/%2e%2e/../settings", {}), (404, "/settings/tokens", {}), (404, "/v2/_catalog", {}),
                                   (404, "/v2/a/manifests/v1?ns=" + other.endpoint.removeprefix("http://"), {}),
                                   (403, FILE, {"Host": "rebound.example"}), (403, FILE, {"Origin": "http://page.example"})):
            with self.subTest(path):
                self.assertEqual(host.open(path, **more).status, status)
        self.assertEqual(self.hub.requests + other.requests, [])
        self.assert_body(host.open(other.endpoint + FILE))  # It is no proxy: only the path counts.
        self.assertEqual(other.requests, [])

    def test_the_hub_authorises_cache_hits(self):
        self.hub.commit("org/private", {"weights": WEIGHTS}, private=True)
        token = f"Bearer {self.hub.token}"
        for host in (self.host("a"), self.host("b")):
            self.assert_body(host.open(PRIVATE, Authorization=token))
            self.assertEqual(host.open(PRIVATE).status, 401)
        self.assertEqual(self.hub.body_bytes, len(WEIGHTS))
        self.hub.token = "renewed"
        self.assertEqual(host.open(PRIVATE, Authorization=token).status, 401)
        host.daemon.stop()
        self.assertEqual([path for path in (*self.folder.glob("*.log"), *host.state.rglob("*.json")) if token[7:] in path.read_text()], [])
        self.assertEqual(len(host.files()), 1)
        host.options = ("--fleet", "none")
        host.start()
        self.assertEqual(host.files(), [])

    def test_a_token_for_another_host_reaches_no_upstream(self):
        host = self.host()
        self.assertEqual(host.open("/other.example" + FILE, Authorization="Bearer other").status, 404)
        self.assertEqual((self.hub.requests, host.metric('failed_requests_total{upstream="",cause="unknown_upstream"}')), ([], 1))


class WithoutAFleet(MirrorSite):
    closed = False

    def test_only_public_files_are_cached(self):
        self.hub.commit("org/private", {"weights": WEIGHTS[::-1]}, private=True)
        host = self.host()
        self.assert_body(host.open(PRIVATE, Authorization=f"Bearer {self.hub.token}"), WEIGHTS[::-1])
        self.assertEqual(host.files(), [])
        self.assert_body(host.open(Authorization=f"Bearer {self.hub.token}"))
        self.assertEqual(len(host.files()), 1)


class Options(unittest.TestCase):
    def test_mistakes_are_named(self):
        for words, message in (("--mirror-listen 127.0.0.1:1", "add --mirror-upstream"), ("--mirror-upstream hub.example", "use the form https://HOST"),
                               ("--mirror-upstream https://me:hunter2@hub.example", "contains credentials"),
                               ("--mirror-upstream A/B=https://hub.example", "name cannot be used"),
                               ("--mirror-upstream http://a.example:1 --mirror-upstream http://a.example:2", "NAME=URL"),
                               ("--mirror-upstream http://a.example --mirror-tracker udp://a.example:1", "HTTP URL")):
            done = run([program("shoal"), "daemon", "--check-config", "--fleet", "none", *words.split()])
            self.assertEqual(done.returncode, 2, words)
            self.assertIn(message, done.stderr)
            self.assertNotIn("hunter2", done.stderr)
