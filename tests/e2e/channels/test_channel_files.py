"""Keys and channels as files: made by shoal, read by minisign, and the reverse."""

import json
import os
import re
import unittest

from shoal_testing.bittorrent import bdecode, bencode
from shoal_testing.case import ProgramTest
from shoal_testing.processes import run
from shoal_testing.tools import tool

TRACKER = "http://10.0.0.1:6969/announce"
REFUSED = 9


class ChannelCase(ProgramTest):
    def shoal(self, *words, code=0):
        done = self.run_program("shoal", *words, code=code, cwd=self.folder)
        if code:
            self.assertRegex(done.stderr, r"\Ashoal: [^\n]+\n\Z", "an error is one line")
            return done.stderr
        return done.stdout

    def minisign(self, *words, code=0):
        done = run([tool("minisign"), *map(str, words)], cwd=self.folder)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stdout

    def keys(self, *names):
        for name in names:
            self.shoal("key", "new", name)

    def create(self, *words, name="camera/latest", root="root", code=0):
        return self.shoal("channel", "create", name, "--root", f"{root}.key", "--publisher", "camera.pub",
                          "--tracker", TRACKER, *words, code=code)


    def sign(self, key, path="camera-latest.channel", code=0):
        return self.shoal("channel", "sign", path, "--root", f"{key}.key", code=code)

    def follow(self, path):
        return self.shoal("follow", path, "--to", "to", code=REFUSED)


class Keys(ChannelCase):
    def test_the_secret_half_is_its_owners_alone_and_nothing_is_replaced(self):
        self.keys("root")
        secret, public = self.folder / "root.key", self.folder / "root.pub"
        self.assertEqual(secret.stat().st_mode & 0o777, 0o600)
        before = secret.read_bytes(), public.read_bytes()
        self.assertIn("root.key: already exists", self.shoal("key", "new", "root", code=5))
        self.assertEqual((secret.read_bytes(), public.read_bytes()), before)
        secret.unlink()
        self.assertIn("root.pub: already exists", self.shoal("key", "new", "root", code=5))
        self.assertFalse(secret.exists())

    def test_an_old_secret_key_is_never_handed_out_as_a_new_one(self):
        self.keys("root", "other")
        (self.folder / "root.pub").unlink()
        self.assertIn("root.key: already exists", self.shoal("key", "new", "root", code=5))
        (self.folder / "other.pub").rename(self.folder / ".root.pub.unfinished")
        self.assertIn("root.key: already exists", self.shoal("key", "new", "root", code=5))
        self.assertFalse((self.folder / "root.pub").exists())

    def test_says_what_it_made(self):
        told = json.loads(self.shoal("key", "new", "root", "--json"))
        self.assertEqual((told["secret"], told["public"]), ("root.key", "root.pub"))
        self.assertIn(told["key"], (self.folder / "root.pub").read_text())

    def test_errors_name_what_to_do(self):
        self.assertIn("Permission denied" if os.geteuid() else "No such file", self.shoal("key", "new", "no/such/root", code=5))
        self.shoal("key", "new", "x/", code=2)
        self.shoal("key", "old", "x", code=2)

    def test_minisign_signs_and_verifies_with_our_key(self):
        self.keys("camera")
        (self.folder / "f").write_bytes(b"content")
        self.minisign("-S", "-s", "camera.key", "-m", "f")
        self.assertIn("verified", self.minisign("-V", "-p", "camera.pub", "-m", "f"))
        self.minisign("-R", "-s", "camera.key", "-p", "again.pub")
        # minisign 0.12 pads the key's ID in the comment with zeros, and 0.11 does not.
        again = re.sub("public key 0+", "public key ", (self.folder / "again.pub").read_text())
        self.assertEqual(again, (self.folder / "camera.pub").read_text())


class Channels(ChannelCase):
    def test_minisign_verifies_a_channel_that_we_sign(self):
        self.keys("root", "camera")
        self.create()
        channel = bdecode((self.folder / "camera-latest.channel").read_bytes())
        (self.folder / "f").write_bytes(channel["root"])
        (self.folder / "f.minisig").write_bytes(channel["signatures"][0])
        told = self.minisign("-V", "-p", "root.pub", "-m", "f")
        self.assertIn("Trusted comment: shoal root camera/latest 1", told)
        (self.folder / "f").write_bytes(channel["root"] + b"e")
        self.minisign("-V", "-p", "root.pub", "-m", "f", code=1)

    def test_we_take_a_channel_that_minisign_has_signed_with_its_own_keys(self):
        self.minisign("-G", "-W", "-s", "root.key", "-p", "root.pub")
        self.minisign("-G", "-W", "-s", "camera.key", "-p", "camera.pub")
        self.create()
        path = self.folder / "camera-latest.channel"
        channel = bdecode(path.read_bytes())
        (self.folder / "f").write_bytes(channel["root"])
        self.minisign("-S", "-s", "root.key", "-m", "f", "-t", "by hand")
        signature = (self.folder / "f.minisig").read_bytes()
        path.write_bytes(bencode({"root": channel["root"], "signatures": [signature]}))
        self.assertIn("camera/latest, root 1", self.shoal("channel", "show", path))

    def test_says_what_it_made_and_shows_it_again(self):
        self.keys("root", "camera")
        made = self.create("--keep", "5", "--expires", "2d", "--json")
        self.assertEqual(json.loads(made)["keep"], 5)
        self.assertEqual(json.loads(made)["head_lifetime"], 2 * 86400)
        self.assertEqual(self.shoal("channel", "show", "camera-latest.channel", "--json"), made)

    def test_a_changed_or_foreign_channel_is_refused(self):
        self.keys("root", "camera", "thief")
        self.create()
        path = self.folder / "camera-latest.channel"
        good = path.read_bytes()
        path.write_bytes(good.replace(b"10.0.0.1", b"10.0.0.2"))
        self.assertIn("does not match this root", self.shoal("channel", "show", path, code=REFUSED))
        self.assertIn("signed by 0 of its own root keys, but needs 1: get a new copy of the .channel file", self.follow(path))
        path.write_bytes(good[:-1])
        self.shoal("channel", "show", path, code=REFUSED)
        path.write_bytes(b"")
        self.shoal("channel", "show", path, code=REFUSED)
        self.assertIn("No such file", self.shoal("channel", "show", "other.channel", code=5))

    def test_a_new_root_needs_the_old_ones_key(self):
        self.keys("root", "camera", "next")
        self.create()
        path = self.folder / "camera-latest.channel"
        old = path.read_bytes()
        self.assertIn("File exists", self.create(code=5))
        self.assertIn("not replaced, because the next root lacks signatures: pass all keys",
                      self.create("--after", path, root="next", code=REFUSED))
        self.assertEqual(path.read_bytes(), old)
        self.assertIn("root 2", self.create("--after", path, "--former-root", "root.key", root="next"))
        self.assertIn("root 2", self.shoal("channel", "show", path))
        self.assertNotEqual(path.read_bytes(), old)

    def test_root_keys_on_different_machines_sign_one_after_the_other(self):
        self.keys("root", "second", "third", "camera")
        path = self.folder / "camera-latest.channel"
        made = self.create("--root", "second.pub", "--root", "third.pub", "--threshold", "2")
        self.assertIn("signed     1 of 2 signatures", made)
        self.assertIn("next       shoal channel sign camera-latest.channel --root KEY.key", made)
        how = "add a signature with 'shoal channel sign FILE --root KEY.key'"
        self.assertIn(how, self.follow(path))
        self.assertIn(how, self.shoal("channel", "register", path, code=REFUSED))
        self.assertIn(how, self.shoal("publish", path, path, "--key", "camera.key", code=REFUSED))
        before = path.read_bytes()
        self.assertIn("not a root key of 'camera/latest'", self.sign("camera", code=REFUSED))
        self.assertIn("second.pub: not a minisign secret key", self.shoal("channel", "sign", path, "--root", "second.pub", code=2))
        self.assertIn("--root: it is missing", self.shoal("channel", "sign", path, code=2))
        self.assertEqual(path.read_bytes(), before)
        self.assertIn("signed     1 of 2 signatures", self.sign("root"), "it has signed already")
        self.assertIn("signed     by all required keys\nnext       shoal channel register camera-latest.channel", self.sign("third"))
        self.assertTrue(json.loads(self.shoal("channel", "show", path, "--json"))["complete"])

    def test_the_old_roots_keys_sign_the_next_one_later(self):
        self.keys("root", "second", "next", "camera")
        self.create("--root", "second.key", "--threshold", "2")
        made = self.create("--after", "camera-latest.channel", "--threshold", "1", "--former-root", "second.pub", "-o", "next.channel", root="next")
        self.assertIn("signed     1 of 1 signatures\nsigned     0 of 2 signatures by root 1's keys; not yet by ", made)
        self.sign("root", "next.channel")
        self.assertIn("shoal channel sign", self.shoal("channel", "register", "next.channel", code=REFUSED))
        self.assertIn("by all required keys", self.sign("second", "next.channel"))
        self.assertIn("root 2", self.shoal("channel", "show", "next.channel"))

    def test_a_new_root_keeps_what_nobody_changes(self):
        self.keys("root", "second", "camera")
        said = ("threshold", "keep", "head_lifetime")
        self.create("--root", "second.key", "--threshold", "2", "--keep", "5", "--expires", "2d")
        made = json.loads(self.create("--root", "second.key", "--after", "camera-latest.channel", "--json"))
        self.assertEqual([made[name] for name in said], [2, 5, 2 * 86400])
        made = json.loads(self.create("--root", "second.key", "--after", "camera-latest.channel", "--keep", "4", "--json"))
        self.assertEqual([made[name] for name in said], [2, 4, 2 * 86400])

    def test_errors_name_what_to_do(self):
        self.keys("root", "camera")
        self.assertIn("--root: it is missing", self.shoal("channel", "create", "a", code=2))
        self.assertIn("the name has a component that is empty", self.create(name="a//b", code=2))
        self.assertIn("'keep'", self.create("--keep", "1", code=2))
        self.assertIn("threshold", self.create("--threshold", "2", code=2))
        self.assertIn("--expires: it is less than a second", self.create("--expires", "1ms", code=2))
        self.assertIn("camera.key: not a minisign public key", self.shoal(
            "channel", "create", "a", "--root", "root.key", "--publisher", "camera.key", "--tracker", TRACKER, code=2))
        self.assertEqual([path.name for path in self.folder.glob("*.channel")], [])


if __name__ == "__main__":
    unittest.main()
