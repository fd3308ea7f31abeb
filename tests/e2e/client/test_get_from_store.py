"""`shoal get` of s3:// and hf:// URLs."""

import concurrent.futures
import json
import os
import random
import unittest

from shoal_testing.case import ProgramTest
from shoal_testing.content import read_files
from shoal_testing.hub import Fault, Hub
from shoal_testing.processes import PATIENCE
from shoal_testing.s3 import ObjectStore


class GetFromStore(ProgramTest):
    def setUp(self):
        super().setUp()
        self.hub, self.store = Hub(), ObjectStore()
        self.addCleanup(self.hub.close)
        self.addCleanup(self.store.close)
        self.place = self.folder / "out/llm"
        self.upload({".hidden": b"1", "sub/config": b"{}", "weights": random.Random(1).randbytes(300_000)})

    def upload(self, files):
        self.files = files
        self.store.objects = {f"/models/llm/{path}": data for path, data in files.items()}
        self.hub.commit("org/llm", files, private=True)

    def get(self, *words, code=0):
        """Returns the last event, or the error."""
        done = self.run_program("shoal", "get", *words, "-o", "out", "--json", code=code, cwd=self.folder,
                                env={**os.environ, **self.hub.environment(token=True), **self.store.environment()})
        return done.stderr if code else json.loads(done.stdout.splitlines()[-1])

    def check_later_runs(self, url):
        self.assertEqual((self.get(url)["path"], read_files(self.place)), (str(self.place), self.files))
        self.assertTrue(self.get(url)["already_complete"])
        old = self.files
        self.upload({"sub/config": b"[ ]", "weights": old["weights"]})
        self.assertIn("--force", self.get(url, code=6))
        self.assertEqual(read_files(self.place), old)
        self.assertEqual((self.get(url, "--force")["downloaded"], read_files(self.place)), (3, self.files))
        (self.place / "sub/config").write_bytes(b"[x]")
        self.get(url, code=6)
        self.assertEqual((self.get(url, "--force")["downloaded"], read_files(self.place)), (3, self.files))
        (self.place / "notes").write_text("mine")
        self.assertTrue(self.get(url)["already_complete"])
        self.assertEqual((self.get(url, "--force")["downloaded"], read_files(self.place)), (0, self.files))
        self.assertEqual((self.place / "weights").stat().st_nlink, 1)

    def test_a_prefix(self):
        self.check_later_runs("s3://models/llm/")

    def test_a_repository(self):
        self.check_later_runs("hf://org/llm")

    def test_a_program_that_works_in_the_directory_sees_the_update(self):
        self.get("s3://models/llm/")
        directory = os.open(self.place, os.O_DIRECTORY)
        self.addCleanup(os.close, directory)
        self.upload({"sub/config": b"[ ]", "weights": self.files["weights"], "new": b"n"})
        self.get("s3://models/llm/", "--force")
        self.assertEqual(sorted(os.listdir(directory)), ["new", "sub", "weights"])
        self.assertEqual(read_files(self.place), self.files)

    def test_one_file_and_a_selection(self):
        self.get("s3://models/llm/weights")
        self.assertEqual((self.folder / "out/weights").read_bytes(), self.files["weights"])
        self.assertTrue(self.get("s3://models/llm/weights")["already_complete"])
        self.get("hf://org/llm", "--files", "sub/*")
        self.assertEqual(read_files(self.place), {"sub/config": b"{}"})
        (self.place / "notes").write_bytes(b"mine")
        self.get("hf://org/llm", "--files", "weights")
        self.assertTrue(self.get("hf://org/llm", "--files", "sub/*")["already_complete"])
        self.upload({**self.files, "sub/config": b"[]"})
        self.get("hf://org/llm", "--files", "sub/*", code=6)
        self.get("hf://org/llm", "--files", "sub/*", "--force")
        self.assertEqual(read_files(self.place), {"notes": b"mine", "sub/config": b"[]", "weights": self.files["weights"]})

    def test_private_content_stays_private_and_a_link_is_refused(self):
        self.get("hf://org/llm")
        modes = {self.place: 0o700, self.place / "sub": 0o750, self.place / "sub/config": 0o600}
        for path, mode in modes.items():
            path.chmod(mode)
        self.upload({**self.files, "sub/config": b"[]"})
        self.get("hf://org/llm", "--force")
        self.assertEqual(({path: path.stat().st_mode & 0o777 for path in modes}, read_files(self.place)), (modes, self.files))
        self.place.symlink_to(self.place.rename(self.folder / "elsewhere"))
        self.assertIn("symbolic link", self.get("hf://org/llm", "--force", code=5))
        self.assertTrue(self.place.is_symlink())

    def test_a_directory_that_appears_during_the_download_stays(self):
        self.hub.faults.append(hold := Fault("weights", hold_at=1000))
        with concurrent.futures.ThreadPoolExecutor() as pool:
            error = pool.submit(self.get, "hf://org/llm", code=5)
            self.assertTrue(hold.reached.wait(PATIENCE))
            self.place.mkdir()
            (self.place / "notes").write_bytes(b"mine")
            hold.released.set()
        self.assertIn("exists", error.result())
        self.assertEqual(read_files(self.place), {"notes": b"mine"})

    def test_wrong_bytes_get_no_name(self):
        self.hub.faults.append(Fault("config", wrong_at=0))
        self.assertIn("but the server lists", self.get("hf://org/llm", code=6))
        self.assertFalse(self.place.exists())

    def test_what_needs_a_torrent_is_refused(self):
        self.assertIn("need a torrent", self.get("hf://org/llm", "--on-done", "true", code=2))
        self.assertIn("separately", self.get("hf://org/llm", "s3://models/llm/", code=2))


if __name__ == "__main__":
    unittest.main()
