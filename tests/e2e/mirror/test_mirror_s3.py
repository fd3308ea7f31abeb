"""S3 clients read through the mirror. The store is a mock; tests/seaweedfs has a real one, and real clients."""

import json
import os
import random
from concurrent.futures import ThreadPoolExecutor

from mirror_fleet import MIRROR, MirrorFleet
from shoal_testing import namespaces
from shoal_testing.processes import run, wait_until
from shoal_testing.s3 import ObjectStore
from shoal_testing.tools import program, tool
from shoal_testing.web import WebClient

MIB = 1 << 20
PATH = "/bucket/models/llm/weights"


class StoreCase(MirrorFleet):
    def start_store(self, count=2, size=6 * MIB + 17):
        with namespaces.inside(self.origin.namespace):
            self.store = ObjectStore(at=(self.origin.address, 9000))
        self.addCleanup(self.store.close)
        self.environment = self.store.environment()
        self.data = self.store.objects[PATH] = os.urandom(size)
        self.store.etags[PATH] = "multipart-2"
        self.tracker = self.start_tracker(self.fleet)
        return [self.start_store_mirror(host) for host in self.hosts[:count]]

    def start_store_mirror(self, host):
        return self.start_mirror(host, "--mirror-upstream=s3://bucket/models")

    def get(self, path=PATH, host=0, method="GET", body=None, **headers):
        return WebClient(9180, host=self.hosts[host]).request(path, method, body, {name.replace("_", "-"): value for name, value in headers.items()})

    def assert_error(self, response, status, code):
        self.assertEqual((response.status, f"<Code>{code}</Code>".encode() in response.body), (status, True), response.body[:300])

    def await_cached(self, host=0):
        wait_until(lambda: (blobs := self.cached(self.hosts[host]).values()) and all(blob["complete"] for blob in blobs), "the object is cached")


class Reading(StoreCase):
    def test_parallel_ranges_on_two_hosts_cost_one_copy(self):
        self.start_store()
        ranges = [(host, begin) for begin in range(0, len(self.data), 2 * MIB) for host in (0, 1)]
        with ThreadPoolExecutor(len(ranges)) as pool:
            answers = list(pool.map(lambda one: self.get(host=one[0], Range=f"bytes={one[1]}-{one[1] + 2 * MIB - 1}"), ranges))
        for (_, begin), answer in zip(ranges, answers):
            self.assertEqual((answer.status, answer.body == self.data[begin:begin + 2 * MIB]), (206, True), self.logs())
        self.assertGreater(sum(self.metric(host, 'bytes_total{source="peer"}') for host in self.hosts[:2]), 0, self.logs())
        self.await_cached()
        before = self.store.body_bytes
        self.assertEqual((self.get(Range="bytes=-5").body, self.get().body == self.data), (self.data[-5:], True))
        self.assertEqual(self.store.body_bytes, before)
        self.assertIn("removed 1 blob", self.shoal(self.member, "mirror", "remove", f"s3:/{PATH}"))

    def test_only_the_segments_that_are_read_are_downloaded(self):
        self.start_store(1, 258 * MIB)
        self.assertEqual(self.get(Range="bytes=0-7").body, self.data[:8])
        self.assertEqual(self.cached(self.member), {})
        self.assertTrue(self.get(Range=f"bytes={256 * MIB + 5}-").body == self.data[256 * MIB + 5:])
        self.assertEqual([blob["size"] for blob in self.cached(self.member).values()], [2 * MIB])
        self.assertTrue(self.get(Range=f"bytes={255 * MIB}-{257 * MIB}").body == self.data[255 * MIB:257 * MIB + 1])

    def test_headers_conditions_listings_and_errors_are_those_of_the_store(self):
        self.start_store(1)
        self.store.objects["/bucket/models/a b+ü"] = b""
        self.assertEqual(self.get("/bucket/models/a%20b%2B%C3%BC").status, 200)
        self.store.headers[PATH] = {"x-amz-meta-owner": "training"}
        self.store.checksums[PATH] = {"x-amz-checksum-crc32": "AAAAAA=="}
        whole, part = (self.get(x_amz_checksum_mode="ENABLED", **more) for more in ({}, {"Range": "bytes=1-2"}))
        self.assertEqual([whole.headers[name] for name in ("x-amz-meta-owner", "x-amz-checksum-crc32", "etag")], ["training", "AAAAAA==", '"multipart-2"'])
        self.assertEqual((part.headers["x-amz-checksum-crc32"], part.headers["content-range"]), (None, f"bytes 1-2/{len(self.data)}"))
        self.assertEqual(self.get(method="HEAD").headers["content-length"], str(len(self.data)))
        self.assertEqual(self.get(If_None_Match='"multipart-2"').status, 304)
        self.assert_error(self.get(If_Match='"other"'), 412, "PreconditionFailed")
        self.assert_error(self.get(Range=f"bytes={len(self.data)}-"), 416, "InvalidRange")
        self.assert_error(self.get(PATH + "-missing"), 404, "NoSuchKey")
        self.store.page_size = 1
        self.assertIn(b"<Key>models/a+b%2B%C3%BC</Key>", self.get("/bucket?prefix=models%2F&list-type=2&encoding-type=url").body)
        self.assertIn(b"weights</Key>", self.get("/bucket?prefix=models/&list-type=2&encoding-type=url&continuation-token=%2B%2F%3D/bucket/models/b").body)
        for size in (1, 2 * MIB):
            self.assert_error(self.get(method="PUT", Content_Length=str(size), body=b"x"), 405, "MethodNotAllowed")

    def test_throttling_and_a_broken_connection_are_retried(self):
        self.start_store(1)
        self.store.faults = [("SlowDown", 503), "break"]
        self.assertTrue(self.get().body == self.data)
        self.assertEqual(self.store.faults, [])


class Correctness(StoreCase):
    def test_an_overwritten_object_is_never_mixed_and_a_deleted_one_is_gone(self):
        self.start_store(1)
        newer = os.urandom(len(self.data))

        def overwrite():
            # A client that has received nothing yet would rightly get the newer version.
            wait_until((self.folder / "first").exists, "curl has received bytes")
            self.store.objects[PATH], self.store.etags[PATH] = newer, "multipart-3"
        self.store.after_bytes, self.store.faults = overwrite, ["break"]
        done = run([tool("curl"), "--silent", "--output", self.folder / "first", MIRROR + PATH], self.member)
        self.assertNotEqual(done.returncode, 0)
        self.assertTrue(self.data.startswith((self.folder / "first").read_bytes()))
        self.assert_error(self.get(Range="bytes=9-", If_Match='"multipart-2"'), 412, "PreconditionFailed")
        self.assertTrue(self.get().body == newer)
        del self.store.objects[PATH]
        self.assert_error(self.get(Range="bytes=9-"), 404, "NoSuchKey")

    def test_the_cache_survives_a_restart_and_its_damage_reaches_no_client(self):
        (daemon,) = self.start_store(1)
        self.get()
        wait_until(lambda: list(self.folder.glob("state*/mirror/*/record.json")), "the segment is stored")
        daemon.stop()
        self.start_store_mirror(self.member)
        before = self.store.body_bytes
        self.assertTrue(self.get().body == self.data)
        self.assertEqual(self.store.body_bytes, before + 1)  # it looks for the bucket's region with one byte
        self.assertIn("1 of 1", self.shoal(self.member, "verify", "all", "--wait"))
        with open(next(self.folder.glob("state*/mirror/*/segment-*")), "r+b") as cached:
            cached.seek(random.randrange(len(self.data) - 7))
            cached.write(b"damaged")
        self.assertTrue(self.get().body == self.data)


class Access(StoreCase):
    def curl(self, *options, path=PATH):
        """As a user whom the daemon does not obey. Returns the status, and the body of an error."""
        done = run([tool("setpriv"), "--reuid=65534", "--regid=65534", "--clear-groups", tool("curl"), "--disable", "--silent", "--range", "0-0",
                    "--write-out", "\n%{http_code}", *options, f"http://{MIRROR}{path}"], self.member, errors="replace")
        body, _, status = done.stdout.rpartition("\n")
        return int(status), body if int(status) >= 400 else ""

    def signed(self, key, secret, *options):
        return self.curl("--aws-sigv4", "aws:amz:any-region:s3", "--user", f"{key}:{secret}", "--header", "x-amz-content-sha256: UNSIGNED-PAYLOAD", *options)

    def test_another_user_needs_the_key_even_for_a_cached_object(self):
        self.start_store(1)
        self.get()
        self.assertEqual(self.get(Range="bytes=0-0").status, 206)
        self.assertEqual(self.signed(self.store.key, self.store.secret), (206, ""))
        self.assertIn("SignatureDoesNotMatch", self.signed(self.store.key, "wrong")[1])
        self.assertIn("sign the request with the daemon's access key", self.signed("OTHER", "key")[1])
        self.assertEqual(self.curl("--header", 'If-Match: "multipart-2"')[0], 403)
        self.assertEqual(self.curl(path="/bucket?list-type=2&prefix=models/&encoding-type=url")[0], 403)
        self.store.public.add("bucket")
        self.assertEqual(self.curl(), (206, ""))

    def test_nothing_outside_the_prefix_is_reached(self):
        self.start_store(1)
        for path in ("/", "/other/models/a", "/bucket/secret", "/bucket/models-secret/a", "/bucket?list-type=2", "/bucket?prefix=models",
                     "/bucket?prefix=models/&prefix=secret/", "/bucket?policy", "/bucket?location&prefix=secret"):
            self.assert_error(self.get(path), 403, "AccessDenied")
        for path in ("/bucket/models/../secret", "/bucket/models%2F%2E%2E%2Fsecret", "/bucket?prefix=models/../"):
            self.assert_error(self.get(path), 400, "InvalidURI")
        for path in (PATH + "?acl", "/bucket?policy&prefix=models/"):
            self.assert_error(self.get(path), 501, "NotImplemented")
        self.assertEqual(self.store.asked, [])

    def test_without_a_fleet_nothing_is_cached_and_a_loop_is_refused(self):
        self.start_store(0)
        self.start_mirror(self.member, "--mirror-upstream=s3://bucket", fleet="none")
        self.assertTrue(self.get().body == self.data)
        self.assertEqual(json.loads(self.shoal(self.member, "mirror", "list", "--json"))[0]["blobs"], [])
        self.environment["AWS_ENDPOINT_URL"] = f"http://{MIRROR}"
        done = run([program("shoal"), "daemon", "--state-dir", "looped", "--mirror-upstream=s3://bucket"], self.outsider, **self.options("none"))
        self.assertEqual((done.returncode, "its own mirror" in done.stderr), (2, True), done.stderr)
