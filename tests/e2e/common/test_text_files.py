"""Files as editors save them give the same result as clean ones, in every command that reads one."""

import base64
import json
import unittest

from daemon_support import DaemonTest, wait_until
from shoal_testing.processes import run
from shoal_testing.tools import program


def saved_forms(*lines):
    """The bytes of a file with these lines, by the way in which it was saved."""
    windows = "\ufeff" + "".join(line + "\r\n" for line in lines)
    return {"BOM and CRLF": windows.encode(),
            "UTF-16": windows.encode("utf-16-le"),
            "CR": "\r".join(lines).encode(),
            "blanks and comments": ("# user:password\n" + "".join(f" {line} \t\n  \n" for line in lines) + "# the end\n").encode()}


def magnet(number):
    return f"magnet:?xt=urn:btih:{number:040}&dn=name-{number}"


class TextFiles(DaemonTest):
    def write(self, name, content):
        return super().write(name, content, 0o600)

    def output(self, name, *arguments):
        return self.run_program(name, *arguments, cwd=self.folder).stdout

    def test_lists_of_hosts_and_torrents(self):
        daemon = self.daemon()
        for form, content in saved_forms(daemon.rpc_address, f"localhost:{daemon.port}").items():
            with self.subTest(form):
                self.shoal(daemon, "add", "--paused", "--from-list", self.write("list", saved_forms(magnet(1), magnet(2))[form]))
                rows = json.loads(self.output("shoal", "list", "--json", "--rpc", f"@{self.write('hosts', content)}"))
                self.assertEqual([row["name"] for row in rows], ["name-1", "name-2"] * 2)
                self.shoal(daemon, "remove", "all")

    def test_list_of_files(self):
        (self.folder / "tree").mkdir()
        for name in ("a", "é", "#b", "c ", "unlisted"):
            self.write(f"tree/{name}", b"content")
        cases = [(content, ["a", "é"]) for content in saved_forms("a", "é").values()] + [(b"#b\nc \n", ["#b", "c "])]
        for content, paths in cases:
            with self.subTest(content):
                made = self.output("torrentgen", "create", "tree", "--from-list", self.write("list", content), "--dry-run", "--json")
                self.assertEqual([file["path"] for file in json.loads(made)["files"]], paths)

    def test_the_trackers_configuration_and_lists(self):
        for form, content in saved_forms("no-udp = true", "key-file = 'keys'").items():
            with self.subTest(form):
                self.write("keys", saved_forms("first-key hall1", "first-key hall2")[form])
                done = run([program("shoal-tracker"), "--check-config", "--config", self.write("a.toml", content)], cwd=self.folder)
                self.assertRegex(done.stderr, r"^shoal-tracker: keys:\d: this key is listed twice")

    def test_a_comment_is_no_secret(self):
        daemon = self.daemon("--rpc-auth-file", self.write("auth", saved_forms("fleet:pass#word")["blanks and comments"]),
                             "--rpc-token-file", self.write("token", saved_forms("a-long-token")["UTF-16"]))

        def status(authorization):
            return daemon.request("/metrics", headers={"Authorization": authorization}).status

        self.assertEqual(status("Basic " + base64.b64encode(b"fleet:pass#word").decode()), 200)
        self.assertEqual(status("Bearer a-long-token"), 200)
        self.assertEqual(status("Basic " + base64.b64encode(b"# user:password").decode()), 401)

    def test_watched_magnet_files(self):
        watch = self.folder / "watch"
        daemon = self.daemon("--watch-dir", watch, "--add-paused")
        for number, form in enumerate(saved_forms(), start=1):
            self.write(f"watch/{number}.magnet", saved_forms(magnet(number))[form])
        self.write("watch/hash.magnet", f"{5:040}\n".encode())
        self.write("watch/two.magnet", f"{magnet(6)}\n{magnet(7)}\n".encode())
        wait_until(lambda: not list(watch.glob("*.magnet")), "all files to be moved")
        self.assertEqual(sorted(int(row["info_hash"]) for row in self.rows(daemon)), [1, 2, 3, 4, 5])
        self.assertIn("two.magnet:2: the file has more than one magnet link", (watch / "refused/two.magnet.reason.txt").read_text())

    def test_keys_and_channel_files(self):
        self.output("shoal", "key", "new", "k")
        lines, public = ((self.folder / name).read_text().splitlines() for name in ("k.key", "k.pub"))
        for number, content in enumerate(saved_forms(*lines).values()):
            self.output("shoal", "channel", "create", f"c{number}/latest", "--root", self.write("k.key", content),
                        "--publisher", self.write("k.pub", list(saved_forms(*public).values())[number]),
                        "--tracker", self.tracker.announce_url)
        path = next(self.folder.glob("c0*.channel"))
        clean, shown = path.read_bytes(), self.output("shoal", "channel", "show", path)
        path.write_bytes(b"\xef\xbb\xbf" + clean + b"\r\n\n")
        self.assertEqual(self.output("shoal", "channel", "show", path), shown)
        path.write_bytes(clean.replace(b"\n", b"\r\n"))
        done = self.run_program("shoal", "channel", "show", path, code=9)
        self.assertIn("its line breaks were converted", done.stderr)


if __name__ == "__main__":
    unittest.main()
