"""A torrent that is added again gains the new trackers, web seeds and metadata."""

import json
import unittest

from client_support import Tracker, tree
from daemon_support import DaemonTest, wait_until
from shoal_testing.clients import make_torrent
from shoal_testing.content import large_file
from shoal_testing.nginx import Nginx
from shoal_testing.processes import run
from shoal_testing.tools import program


class AddingAgain(DaemonTest):
    def setUp(self):
        super().setUp()
        self.content = large_file(self.folder / "content.bin", 1 << 20)
        self.old, self.new = Tracker(interval=1800), Tracker(interval=1800)
        self.addCleanup(self.old.close)
        self.addCleanup(self.new.close)

    def manifest(self, name, *options, content=None):
        path = self.folder / f"{name}.torrent"
        make_torrent(content or self.content, path, "--piece-size", "256KiB", *options)
        return path

    def magnet(self, manifest):
        return run([program("torrentgen"), "magnet", manifest]).stdout.strip()

    def tracker_urls(self, daemon):
        return [tracker["announce"] for tracker in self.get(daemon, 1, "trackers")]

    def wait_for_content(self, daemon):
        wait_until(lambda: self.rows(daemon)[0]["state"] == "seeding", "the complete download")
        self.shoal(daemon, "wait", "1")

    def test_a_download_finds_its_seed_at_the_new_tracker(self):
        daemon = self.daemon()
        self.shoal(daemon, "add", self.manifest("old", "--announce", self.old.url))
        wait_until(lambda: self.old.heard, "an announce to the old tracker")
        new = self.manifest("new", "--announce", self.new.url)
        self.seed(new, self.content)
        wait_until(lambda: self.new.heard, "the seed's announce")
        self.assertEqual(self.shoal(daemon, "add", new), f"already present 1 content.bin\n  merged tracker {self.new.url}\n")
        self.wait_for_content(daemon)
        self.assertEqual(self.shoal(daemon, "add", new), "already present 1 content.bin\n")

    def test_a_dormant_torrent_announces_to_the_new_tracker_also_after_a_kill(self):
        self.downloads = self.folder
        options = ("--dormant-after", "1s", "--log-level", "debug")
        daemon = self.daemon(*options)
        self.shoal(daemon, "add", self.manifest("old", "--announce", self.old.url))
        daemon.wait_for("torrent is dormant")
        [added] = json.loads(self.shoal(daemon, "add", "--json", self.magnet(self.manifest("new", "--announce", self.new.url))))
        self.assertTrue(added["duplicate"])
        self.assertEqual(added["merged"], {"trackers": [self.new.url], "web_seeds": [], "metadata": False, "ignored": []})
        wait_until(lambda: self.new.heard, "an announce to the new tracker")
        daemon.process.kill()
        daemon.process.wait()
        self.new.heard.clear()
        daemon = self.daemon(*options)
        wait_until(lambda: self.new.heard, "an announce after the restart")
        self.assertEqual(self.tracker_urls(daemon), [self.new.url, self.old.url])

    def test_a_magnet_link_gets_its_metadata_from_the_manifest(self):
        self.downloads = self.folder
        manifest = self.manifest("old", "--announce", self.old.url)
        daemon = self.daemon()
        self.shoal(daemon, "add", self.magnet(manifest))
        self.assertIn("merged metadata", self.shoal(daemon, "add", manifest))
        self.wait_for_content(daemon)

    def test_a_file_and_a_directory_come_from_a_new_web_seed(self):
        root = self.folder / "www"
        (root / "tree").mkdir(parents=True)
        large_file(root / "tree" / "a", 300_000)
        large_file(root / "tree" / "b", 400_000)
        large_file(root / "file", 500_000)
        server = Nginx(self.folder, root)
        self.addCleanup(server.close)
        daemon = self.daemon()
        for name in ("file", "tree"):
            self.shoal(daemon, "add", self.manifest(name, "--web-seed", f"{server.url}/gone/", content=root / name))
            added = self.shoal(daemon, "add", self.manifest(f"{name}-new", "--web-seed", f"{server.url}/", content=root / name))
            self.assertIn(f"merged web seed {server.url}/", added)
            self.shoal(daemon, "wait", name)
        wait_until(lambda: tree(self.downloads) == tree(root), "only the content in the download directory")

    def test_a_private_torrent_keeps_its_tracker_and_add_warns(self):
        daemon = self.daemon()
        self.shoal(daemon, "add", self.manifest("old", "--private", "--announce", self.old.url))
        new = self.manifest("new", "--private", "--announce", self.new.url)
        done = run([program("shoal"), "add", new, "--rpc", f"127.0.0.1:{daemon.port}"])
        self.assertEqual((done.returncode, done.stdout), (0, "already present 1 content.bin\n"))
        self.assertIn(f"{self.new.url} is not used: the torrent is private", done.stderr)
        self.assertEqual(self.tracker_urls(daemon), [self.old.url])

    def test_a_closed_fleet_takes_no_foreign_tracker(self):
        made = run([program("shoal"), "init", "--tracker", self.old.url, "-o", self.folder / "fleet", "--no-tls"])  # The mock has no TLS.
        self.assertEqual(made.returncode, 0, made.stderr)
        daemon = self.daemon("--fleet", self.folder / "fleet" / "fleet.toml")
        self.shoal(daemon, "add", self.manifest("none"))
        [added] = json.loads(self.shoal(daemon, "add", "--json", self.manifest("both", "--announce", self.new.url, "--announce", self.old.url)))
        self.assertEqual(added["merged"]["trackers"], [self.old.url])
        self.assertEqual(added["merged"]["ignored"], [{"url": self.new.url, "why": "the tracker is not in the fleet file"}])
        wait_until(lambda: self.old.heard, "an announce to the fleet's tracker")
        self.assertEqual(self.tracker_urls(daemon), [self.old.url])
        self.assertEqual(self.new.heard, [])

    def test_the_watch_directory_accepts_a_duplicate_that_adds_something(self):
        watch = self.folder / "watch"
        daemon = self.daemon("--watch-dir", watch)
        self.shoal(daemon, "add", self.manifest("old", "--announce", self.old.url))
        self.manifest("new", "--announce", self.new.url).rename(watch / "new.torrent")
        wait_until((watch / "added" / "new.torrent").exists, "the accepted file")
        self.assertEqual(self.tracker_urls(daemon), [self.new.url, self.old.url])


if __name__ == "__main__":
    unittest.main()
