"""`torrentgen create --each`: a manifest for each file and folder of a folder."""

import json
import subprocess
import unittest

from torrentgen_support import TORRENTGEN, TorrentgenCase, noise


class Each(TorrentgenCase):
    """Many manifests in one run."""

    def setUp(self):
        super().setUp()
        for name in ("a.bin", "b.bin", "deep/c.bin"):
            self.write("blobs/" + name, noise(100_000, name))

    def each(self, *arguments, **options):
        return self.run_it("create", "--each", "blobs", "-o", "manifests", "-a", "http://tracker/announce", *arguments, **options)

    def lines(self, *arguments, **options):
        return [json.loads(line) for line in self.out(*arguments, **options).splitlines()]

    def test_makes_a_manifest_for_each_file_and_folder(self):
        self.assertEqual(self.each().stdout.decode(), "manifests: 3 created\n")
        self.assertEqual(sorted(path.name for path in (self.folder / "manifests").glob("*.torrent")),
                         ["a.bin.torrent", "b.bin.torrent", "deep.torrent"])
        self.run_it("create", "blobs/a.bin", "-a", "http://tracker/announce")
        self.assertEqual((self.folder / "a.bin.torrent").read_bytes(), (self.folder / "manifests/a.bin.torrent").read_bytes())

    def test_a_second_run_tells_a_json_line_each(self):
        first = {line["name"]: line for line in map(json.loads, self.each("--json").stdout.decode().splitlines())}
        self.write("blobs/b.bin", noise(5, "other"))
        second = {line["name"]: line for line in map(json.loads, self.each("--json").stdout.decode().splitlines())}
        self.assertEqual({name: line["outcome"] for name, line in second.items()},
                         {"a.bin": "unchanged", "b.bin": "replaced", "deep": "unchanged"})
        self.assertEqual(first["a.bin"]["info_hash_v1"], second["a.bin"]["info_hash_v1"])
        self.assertNotEqual(first["b.bin"]["info_hash_v1"], second["b.bin"]["info_hash_v1"])

    def test_one_bad_blob_is_its_own_error(self):
        self.write("blobs/empty", b"")
        failed = subprocess.run([TORRENTGEN, "create", "--each", "blobs", "-o", "manifests"], cwd=self.folder, capture_output=True)
        self.assertEqual(failed.returncode, 5)
        self.assertEqual(failed.stdout, b"manifests: 3 created, 1 failed\n")
        self.assertRegex(failed.stderr.decode(), r"^torrentgen: empty: there is nothing in it to share.*\n"
                                                 r"torrentgen: warning: 3 manifests: no tracker.*\n"
                                                 r"torrentgen: 1 of 4 manifests: could not be created: .*\n$")

    def test_show_and_verify_take_a_folder_of_manifests(self):
        self.each("-a", "http://127.0.0.1:1/announce")
        shown = self.out("show", "manifests")
        self.assertRegex(shown, r"(?m)^[0-9a-f]{40} +97.66 KiB  deep$")
        self.assertRegex(shown, r"(?m)^3 manifests, 292.97 KiB$")
        self.assertRegex(shown, r"(?m)^unusual +3 manifests: .*\n +a.bin.torrent, b.bin.torrent, deep.torrent$")
        self.assertEqual([line["name"] for line in self.lines("show", "manifests", "--json")], ["a.bin", "b.bin", "deep"])
        self.assertEqual(self.out("verify", "manifests", "blobs"), "manifests: the content of 3 of 3 manifests matches\n")
        (self.folder / "blobs/a.bin").unlink()
        failed = subprocess.run([TORRENTGEN, "verify", "manifests", "blobs"], cwd=self.folder, capture_output=True)
        self.assertEqual(failed.returncode, 6)
        self.assertIn("missing     a.bin", failed.stdout.decode())
        self.assertIn("torrentgen: 1 of 3 manifests: ", failed.stderr.decode())

    def test_show_names_a_few_of_many_that_are_unusual(self):
        for number in range(4):
            self.write(f"blobs/more-{number}", noise(10, str(number)))
        self.each("-a", "http://127.0.0.1:1/announce")
        self.assertRegex(self.out("show", "manifests"), r"(?m)^unusual +7 manifests: .*\n +a.bin.torrent, .*, more-1.torrent and 2 more \(--json lists all\)")

    def test_says_what_does_not_go_with_it(self):
        self.assertIn("needs an output directory for the manifests: specify one with -o", self.err("create", "--each", "blobs", code=2))
        self.assertIn("--name", self.err("create", "--each", "blobs", "-o", "m", "--name", "x", code=2))
        self.assertIn("Not a directory", self.err("create", "--each", "blobs/a.bin", "-o", "m", code=5))


if __name__ == "__main__":
    unittest.main()
