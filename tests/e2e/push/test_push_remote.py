"""`shoal push` of hf://, s3:// and http:// URLs, against a mock hub and a mock object store."""

import base64
import gzip
import json
import os
import signal
import unittest
import zlib

from client_support import MIB
from push_support import by_host, events
from remote_support import RemoteCase, noise
from shoal_testing.content import read_files
from shoal_testing.hub import Fault
from shoal_testing.processes import wait_until


class FromHub(RemoteCase):
    def test_each_version_of_a_file_is_downloaded_once(self):
        self.assertIn(self.commit, self.push("a,b").stdout)
        self.assert_has(self.out("b") / "model")
        self.assertEqual(by_host(self.push("a,c", "--json"), "host_done", "outcome"), {"a": "unchanged", "c": "created"})
        self.assertEqual(self.hub.body_bytes, first := self.size)
        self.upload({"config.json": b"[]", "sub/a b+ü&%41.txt": None, "empty": None, "empty/now": b"1"})
        self.push("a")
        self.assert_has(self.out("a") / "model")
        self.assertFalse((self.out("a") / "model/sub").exists())
        self.assertEqual(self.hub.body_bytes, first + 3)

    def test_revisions_paths_and_filters(self):
        commit = self.hub.commit("datasets/org/data", {"a/x.csv": b"1", "a/y.csv": b"2", "a/z": b"3", "ab": b"4"}, branch="refs/pr/1")
        for host, (url, options, expected) in zip("abc", (
                ("@refs/pr/1", ["--include", "*.csv", "--exclude", "y*"], {"x/a/x.csv": b"1"}),
                (f"@{commit}/a/", [], {"x/x.csv": b"1", "x/y.csv": b"2", "x/z": b"3"}),
                ("@refs%2Fpr%2F1/a/z", [], {"x": b"3"}))):
            self.source = "hf://datasets/org/data" + url
            self.assertNotIn("matches nothing", self.push(host, "--name", "x", *options).stderr)
            self.assertEqual({path: data for path, data in read_files(self.out(host)).items() if path[0] != "."}, expected)
        self.assertEqual(self.hub.body_bytes, 5)

    def test_only_the_hub_gets_the_token(self):
        self.upload({"model.bin": noise(12 * MIB)}, private=True)
        self.assert_refused("set HF_TOKEN")
        self.hub.link_endpoint = self.hub.cdn
        self.launcher(a='tee input | sh -c "$2"; exit')
        self.environment["HF_TOKEN"] = self.hub.token
        done = self.push("a")
        for data in (done.stdout.encode(), done.stderr.encode(), *read_files(self.folder).values()):
            self.assertFalse(self.hub.token.encode() in data)
        self.assertEqual({request.server for request in self.hub.requests if "authorization" in request.headers}, {"hub"})
        self.assertEqual([request.status for request in self.hub.requests if request.status in (302, 403)], [302], "all ranges use one redirect")
        (self.folder / "cache/huggingface").mkdir()
        token = self.environment.pop("HF_TOKEN")
        self.assert_refused("401")
        (self.folder / "cache/huggingface/token").write_text(token + "\n")
        self.push("b")
        self.assert_has(self.out("b") / "model")

    def test_errors_and_broken_connections_cost_no_second_copy(self):
        self.hub.faults += [Fault("/tree/", status=429, retry_after=1), Fault("/lfs/", status=503), Fault("model.bin", cut_at=500_000)]
        self.push("a")
        self.assert_has(self.out("a") / "model")
        self.assertEqual(([fault.times for fault in self.hub.faults], self.hub.body_bytes), ([0, 0, 0], self.size))

    def test_wrong_bytes_are_not_delivered(self):
        self.push("a")
        for name in ("config.json", "model.bin"):
            old = self.files
            self.upload({name: old[name][::-1]})
            self.hub.faults.append(Fault(name, wrong_at=1))
            self.assertIn(f"{name}: the download has the digest", self.push("a", code=6).stderr)
            self.assert_has(self.out("a") / "model", old)
            self.push("a")
            self.assert_has(self.out("a") / "model")

    def test_bad_listings_change_nothing(self):
        self.assert_refused("none of its files is selected", "--include", "*.gguf", code=2)
        self.hub.unlisted.add("config.json")
        self.assert_refused("config.json is missing")
        for names, message in (([], "contains no files"), (["../up"], "is '..'"), (["/root"], "is empty"), (["a", "a.b", "a/b"], "also a file")):
            self.hub.commit("org/model", dict.fromkeys(names, b"x"))
            self.assert_refused(message)
        self.source = "hf://org/model@v9"
        self.assert_refused("RevisionNotFound")
        for self.source in ("hf://model", "hf://org/model@", "hf://org/model@..", "hf://org/model/../other"):
            self.assert_refused("not a valid Hugging Face URL", code=2)
        self.assertFalse(self.cache.exists())

    def test_a_dry_run_downloads_nothing(self):
        def outcome():
            return by_host(self.push("a", "--dry-run", "--json"), "host_done", "outcome")["a"]
        self.assertEqual((outcome(), self.hub.body_bytes, self.cache.exists(), self.out("a").exists()), ("created", 0, False, False))
        self.push("a")
        self.assertEqual(outcome(), "unchanged")
        cached = read_files(self.cache)
        self.upload({"config.json": b"[]"})
        self.assertEqual((outcome(), self.hub.body_bytes), ("replaced", self.size))
        self.assert_has(self.cache, cached)

    def test_the_hub_cache_keeps_other_revisions_and_models(self):
        other = self.out("a") / "models--org--other/refs/main"
        other.parent.mkdir(parents=True)
        other.write_text("kept")
        self.push("a", "--hf-cache")
        old, second = self.files, self.upload({"config.json": b"[]", "copy.bin": self.files["model.bin"]})
        done = self.push("a", "--hf-cache", "--include", "*.json", "--include", "*.bin", "--json")
        self.assertLess(by_host(done, "host_done", "downloaded")["a"], MIB)
        repository = self.out("a") / "models--org--model"
        self.assertEqual(((repository / "refs/main").read_text(), other.read_text()), (second, "kept"))
        self.assert_has(repository / "snapshots" / self.commit, old)
        self.assert_has(repository / "snapshots" / second, {name: self.files[name] for name in ("config.json", "copy.bin", "model.bin")})
        self.assertEqual(self.hub.body_bytes, self.size - MIB + 2)

    def test_the_shared_blobs_of_a_hub_cache_stay_unless_they_are_damaged(self):
        self.push("a", "--hf-cache")
        repository = self.out("a") / "models--org--model"
        link = (repository / "snapshots" / self.commit / "model.bin").resolve()
        shared = self.out("a") / "blobs/ab" / ("ab" * 32)
        shared.parent.mkdir(parents=True)
        (self.out("a") / "blobs/.huggingface-shared-blobs").write_text("1")
        shared.write_bytes(link.read_bytes())
        shared.chmod(0o444)
        link.unlink()
        link.symlink_to(f"../../blobs/ab/{shared.name}")
        before = shared.stat()
        self.assertIn("up to date", self.push("a", "--hf-cache").stdout)
        second = self.upload({"config.json": b"[]"})
        self.assertLess(by_host(self.push("a,b", "--hf-cache", "--json"), "host_done", "downloaded")["a"], MIB // 2)
        self.assertEqual((link.is_symlink(), shared.stat().st_ctime_ns), (True, before.st_ctime_ns))
        self.assert_has(repository / "snapshots" / second)
        shared.chmod(0o644)
        shared.write_bytes(bytes(MIB))
        self.push("a", "--hf-cache")
        self.assert_has(repository / "snapshots" / second)
        self.assertEqual((shared.read_bytes() == bytes(MIB), list(self.out("a").rglob("*.extra"))), (True, []))

    def test_the_hub_cache_gets_the_whole_tree_of_a_commit_or_none(self):
        def tree(host):
            return self.out(host) / f"models--org--model/trees/{self.commit}.json"
        self.push("a", "--hf-cache")
        self.push("b", "--hf-cache", "--exclude", "*.bin")
        self.source = f"{self.hub.endpoint}/org/model/tree/{self.commit}/sub"
        self.push("c", "--hf-cache")
        self.assertEqual((tree("b").exists(), tree("c").read_text()), (False, tree("a").read_text()))
        expected = {entry["path"]: {"size": entry["size"], "blob_id": entry["oid"],
                                    **({"lfs_sha256": entry["lfs"]["oid"], "lfs_size": entry["size"]} if "lfs" in entry else {})}
                    for entry in self.hub.entries(self.hub.repositories["org/model"].commits[self.commit]) if entry["type"] == "file"}
        self.assertEqual(json.loads(tree("a").read_text()), {"format_version": 1, "files": expected})

    def test_addresses_from_a_browser_get_the_token(self):
        self.upload({}, private=True)
        self.environment["HF_TOKEN"] = self.hub.token
        for host, view in zip("ab", ("blob", "resolve")):
            self.source = f"{self.hub.endpoint}/org/model/{view}/main/model.bin?download=true"
            self.push(host)
            self.assertEqual((self.out(host) / "model.bin").read_bytes(), self.files["model.bin"])

    def test_a_file_of_a_large_repository_and_a_space(self):
        self.hub.commit("spaces/org/demo", self.files)
        self.hub.max_siblings = 1
        self.source = "HF://spaces/org/demo/model.bin"
        self.push("a")
        self.assert_has(self.out("a"), {"model.bin": self.files["model.bin"]})
        self.source = "hf://spaces/org/demo/other.bin"
        self.assert_refused("EntryNotFound")

    def test_a_proxy_without_ranges_sends_one_stream(self):
        self.upload({"model.bin": noise(12 * MIB), "second.bin": noise(9 * MIB, 1)})
        self.hub.ranges = False
        self.push("a")
        self.assert_has(self.out("a") / "model")
        self.assertCountEqual([request.headers.get("range") for request in self.hub.requests if request.server == "cdn"], ["bytes=0-0", None] * 2)

    def test_pauses_are_shown_and_waited_out(self):
        limit = {"RateLimit": '"resolvers";r=0;t=1', "X-Error-Message": "Quota reached"}
        self.hub.faults += [Fault("/revision/", status=503, retry_after=2), Fault("model.bin", status=429, headers=limit)]
        warnings = self.push("a").stderr
        self.assertIn("asks for a pause of 2", warnings)
        self.assertRegex(warnings, 'asks for a pause of 1.*429 Too Many Requests "Quota reached"')
        self.assert_has(self.out("a") / "model")

    def test_refusals_are_quoted_with_advice(self):
        for headers, expected in (({"X-Error-Message": "OAuth token has expired"}, '"OAuth token has expired": run \'hf auth whoami\''),
                                  ({"X-Error-Code": "GatedRepo", "X-Error-Message": "Under review"}, '(GatedRepo) "Under review": request access')):
            self.hub.faults.append(Fault(status=401, headers=headers))
            self.assert_refused(expected)
        for self.source, expected in (("hf://buckets/org/data", "buckets of the hub are not supported"), ("gs://models/a", "--s3-endpoint"),
                                      ("ftp://files/a", "this kind of URL is not supported"), ("s3://a--usw2-az1--x-s3/b", "directory buckets")):
            self.environment.pop("AWS_ENDPOINT_URL", None)
            self.assert_refused(expected, code=2)


class WhileDownloading(RemoteCase):
    def start_held(self, *options, **fault):
        """Returns once the hosts have most of a file whose last byte the hub holds back."""
        self.upload({"model.bin": noise(33 * MIB)})
        self.fault = Fault("model.bin", times=None, hold_at=33 * MIB - 1, **fault)
        self.hub.faults.append(self.fault)
        push = self.start("a,b", *options)
        wait_until(lambda: push.process.poll() is not None or any(
            host["bytes_done"] > 20 * MIB for event in events(push.output(), "progress") for host in event["slowest"]), "a host receives data")
        self.assertIsNone(push.process.poll(), push.output())
        self.assertFalse((self.out("a") / "model").exists())
        return push

    def test_hosts_receive_one_commit_while_it_arrives(self):
        push = self.start_held()
        self.hub.commit("org/model", {"other": b"1"})
        self.fault.released.set()
        self.assertEqual(push.wait(), 0, push.output())
        for host in "ab":
            self.assert_has(self.out(host) / "model")
        self.assertLessEqual(self.hub.body_bytes, self.size + 10)
        self.assertEqual(sum("/main" in request.target for request in self.hub.requests), 1)

    def test_wrong_bytes_that_have_spread_are_not_delivered(self):
        push = self.start_held(wrong_at=5)
        self.fault.released.set()
        self.assertEqual(push.wait(), 6, push.output())
        self.assertIn("but the server lists", push.output())
        self.assertEqual(list(self.folder.glob("hosts/*/out/model")), [])
        self.hub.faults.clear()
        self.push("a")
        self.assert_has(self.out("a") / "model")

    def test_a_second_push_waits_and_resumes_the_download(self):
        push = self.start_held()
        second = self.start("a")
        second.wait_for("waiting for another command")
        self.assertEqual(push.stop(signal.SIGINT), 130)
        self.fault.released.set()
        self.assertEqual(second.wait(), 0, second.output())
        self.assert_has(self.out("a") / "model")
        self.assertLess(self.hub.body_bytes, self.size + 14 * MIB)

    def test_an_expired_address_at_the_cdn_is_renewed(self):
        self.upload({"model.bin": noise(30 * MIB)})
        self.hub.faults.append(fault := Fault("model.bin", hold_at=MIB))
        push = self.start("a")
        wait_until(fault.reached.is_set, "the download begins")
        self.hub.signing_key = "new"
        fault.released.set()
        self.assertEqual(push.wait(), 0, push.output())
        self.assert_has(self.out("a") / "model")
        self.assertIn(403, [request.status for request in self.hub.requests])
        self.assertEqual(self.hub.body_bytes, self.size + 1)


class FromStore(RemoteCase):
    def setUp(self):
        super().setUp()
        self.source = "s3://models/model/"

    def test_a_prefix_is_downloaded_once(self):
        self.upload({"model.bin": noise(9 * MIB)})
        self.store.objects.update({"/models/model/": b"", "/models/model/sub/": b"", "/models/model2": b"other"})
        self.push("a")
        self.assert_has(self.out("a") / "model")
        self.upload({"config.json": b"[]"})
        self.push("a")
        self.assert_has(self.out("a") / "model")
        self.assertEqual(self.store.body_bytes, self.size + 2)
        self.assertEqual(sum(bool(asked and etag) for asked, etag in self.store.ranges), 9)

    def test_an_etag_is_checked_only_if_it_is_a_digest(self):
        path = "/models/model/model.bin"
        self.store.etags[path] = "0" * 32
        self.assertIn("--s3-no-md5", self.push("a", code=6).stderr)
        self.push("a", "--s3-no-md5")
        self.store.etags[path] = "0" * 32 + "-2"
        self.push("a")
        self.store.etags[path], self.store.headers[path] = "1" * 32, {"x-amz-server-side-encryption": "aws:kms"}
        self.push("b")
        self.assert_has(self.out("b") / "model")

    def test_the_checksum_of_a_multipart_object_is_checked(self):
        path, data = "/models/model/model.bin", self.files["model.bin"]
        self.store.etags[path] = "0" * 32 + "-2"
        self.store.checksums[path] = {"x-amz-checksum-type": "FULL_OBJECT", "x-amz-checksum-crc32": base64.b64encode(zlib.crc32(data).to_bytes(4)).decode()}
        self.store.headers[path] = {"x-amz-server-side-encryption": "aws:kms"}
        for host, self.source in (("a", "s3://models/model/"), ("b", "s3:/" + path)):
            self.store.objects[path] = data[::-1]
            self.assertIn("but the server lists", self.push(host, code=6).stderr)
            self.assertFalse((self.out(host) / "model").exists() or (self.out(host) / "model.bin").exists())
            self.store.objects[path] = data
            self.push(host)
            self.assertEqual(next(self.out(host).rglob("model.bin")).read_bytes(), data)

    def test_stores_with_their_own_habits(self):
        self.upload({"model.bin": noise(9 * MIB), "packed": gzip.compress(bytes(100_000))})
        self.store.headers["/models/model/packed"] = {"Content-Encoding": "gzip"}
        self.store.objects["/models/model/sub"] = b""
        self.store.decompresses, self.store.partial_status = True, 200
        self.push("a")
        self.assert_has(self.out("a") / "model")
        self.source = "S3://models/model/packed"
        self.push("b", "s3://models/model/model.bin")
        self.assert_has(self.out("b"), {name: self.files[name] for name in ("model.bin", "packed")})

    def test_an_archived_object_is_named(self):
        self.source = "s3://models/model/model.bin"
        self.store.look_faults = [("InvalidObjectState", 403, "Not valid for the object's storage class")]
        self.assert_refused('"Not valid for the object\'s storage class": the object is archived')

    def test_an_outage_longer_than_the_usual_retries_is_waited_out(self):
        self.source = "s3://models/model/model.bin"
        self.store.faults = ["break", *[("SlowDown", 503)] * 6]
        self.assertIn("is tried again for up to 10 minutes: 503 Service Unavailable (SlowDown)", self.push("a").stderr)
        self.assert_has(self.out("a"), {"model.bin": self.files["model.bin"]})

    def test_bad_listings_change_nothing(self):
        for self.store.edit_page, message in (
                (lambda page: page[:-5], "XML error"), (lambda page: "<html/>", "incomplete or invalid"),
                (lambda page: page.replace("NextCont", "Other"), "does not lead to the next"),
                (lambda page: page.replace("+/=", "+/=!"), "pages repeat"), (lambda page: page.replace("sub/", "../"), "is '..'")):
            self.assert_refused(message)
        for self.source, message in (("s3://models/none/", "contains no files"), ("s3://models/model", "must end with a slash")):
            self.assert_refused(message)

    def test_single_files_give_the_hosts_no_url(self):
        self.store.public.add("models")
        self.source = f"{self.store.endpoint}/models/model/model.bin?key=s3cret"
        self.common.insert(0, "s3://models/model/config.json")
        self.push("a,b")
        self.assert_has(self.out("b"), {name: self.files[name] for name in ("model.bin", "config.json")})
        self.assertLess(self.store.body_bytes, MIB + 10)
        self.assertFalse(any(b"s3cret" in data for data in read_files(self.folder).values()))
        self.store.objects.clear()
        self.assertNotIn("s3cret", self.push("a", code=1).stderr)


class Cache(RemoteCase):
    def test_the_least_recently_used_download_is_deleted(self):
        (self.cache / "mine").mkdir(parents=True)
        for name in "xyxz":
            self.hub.commit(f"org/{name}", self.files)
            self.source = f"hf://org/{name}"
            self.push("a", "--cache-size", "2600KiB")
        self.assertCountEqual([path.name for path in self.cache.glob("*/files/*")], "xz")
        self.assertEqual({path.stat().st_mode & 0o777 for path in self.cache.glob("shoal-*")}, {0o700})
        self.assertTrue((self.cache / "mine").exists())
        self.assertEqual(self.hub.body_bytes, 3 * self.size)

    def test_damage_is_repaired(self):
        self.push("a")
        entry, = self.cache.iterdir()
        for host, name in zip("bcd", ("files/model/config.json", "files/model/stray", "state")):
            (entry / name).write_text("xx")
            os.utime(entry / name, (1, 1))
            self.push(host)
            self.assert_has(self.out(host) / "model")
        self.assertEqual(self.hub.body_bytes, 2 * self.size + 2)


if __name__ == "__main__":
    unittest.main()
