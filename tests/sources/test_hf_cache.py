"""The real huggingface_hub uses what `shoal push --hf-cache` delivers. hf_cache.sh starts this."""

import os
import pathlib
import unittest

from remote_support import RemoteCase, noise
from shoal_testing.processes import run


class HubCache(RemoteCase):
    def evaluate(self, expression, offline=True):
        done = run([os.environ["HF_PYTHON"], "-c", f"import huggingface_hub as hub; print(hub.{expression})"], self.origin,
                   env={**self.environment, "HF_HUB_CACHE": str(self.out("a")), "HF_HUB_OFFLINE": str(int(offline))})
        self.assertEqual(done.returncode, 0, done.stderr)
        return done.stdout.strip()

    def snapshot(self, arguments="'org/model'", offline=True):
        return pathlib.Path(self.evaluate(f"snapshot_download({arguments})", offline))

    def test_a_model_and_a_dataset_need_no_download(self):
        self.upload({"model.bin": noise(33 << 20)})
        self.hub.commit("datasets/org/data", {"a.csv": b"1"}, branch="v1")
        self.push("a", "hf://datasets/org/data@v1", "--hf-cache")
        self.assert_has(self.snapshot())
        self.assert_has(self.snapshot("'org/data', repo_type='dataset', revision='v1'"), {"a.csv": b"1"})
        self.assert_has(self.snapshot(offline=False))
        self.assertEqual(self.hub.body_bytes, self.size + 2, "the dataset's byte, and one that shows whether the hub has ranges")
        self.assertEqual(self.evaluate("scan_cache_dir().warnings"), "[]")

    def test_a_pinned_commit_and_a_part_of_a_branch_load_offline(self):
        self.source = f"hf://org/model@{self.commit}"
        self.push("a", "--hf-cache")
        self.assert_has(self.snapshot(f"'org/model', revision='{self.commit}'"))
        self.upload({"model.onnx": b"1"})
        self.source = "hf://org/model"
        self.push("a", "--hf-cache", "--exclude", "*.onnx")
        self.assert_has(self.snapshot(), {path: data for path, data in self.files.items() if path != "model.onnx"})

    def test_what_the_library_has_downloaded_stays(self):
        self.commit = self.upload({"\U0001F600": b"1"})
        old = self.files
        model = self.snapshot(offline=False).parents[1]
        inodes = {blob: blob.stat().st_ino for blob in (model / "blobs").iterdir()}
        if not (model / "trees").exists():  # version 0 of the library does not store the listing, so the push adds it
            self.assertIn("updated", self.push("a", "--hf-cache").stdout)
        self.assertIn("up to date", self.push("a", "--hf-cache").stdout)
        self.assertEqual({blob: blob.stat().st_ino for blob in (model / "blobs").iterdir()}, inodes)
        self.upload({"config.json": b"[]"})
        self.push("a", "--hf-cache")
        self.assert_has(self.snapshot())
        self.assert_has(self.snapshot(f"'org/model', revision='{self.commit}'"), old)
        self.assertEqual(self.evaluate("scan_cache_dir().warnings"), "[]")


if __name__ == "__main__":
    unittest.main()
