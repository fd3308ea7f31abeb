"""A magnet link's `xs=` supplies the manifest to `get` and to the daemon."""

import json
import threading
import unittest
import urllib.parse

from daemon_support import DaemonTest, wait_until
from shoal_testing.clients import make_torrent
from shoal_testing.content import digest
from shoal_testing.mock_http import MockHandler, MockServer
from shoal_testing.network import Network
from shoal_testing.programs import NO_DISCOVERY


class ExactSources(DaemonTest):
    def server(self, **place):
        """Serves the test's directory. /hang never answers, and /to/URL redirects."""
        test, ended = self, threading.Event()
        self.asked = []

        class Handler(MockHandler):
            def do_GET(self):
                test.asked.append(self.path)
                file = test.folder / self.path[1:].partition("?")[0]
                if self.path == "/hang":
                    ended.wait()
                elif self.path.startswith("/to/"):
                    self.reply(302, Location=self.path[4:])
                else:
                    self.reply(*((200, file.read_bytes()) if file.is_file() else (404,)))

        server = self.enterContext(MockServer(Handler, **place))
        self.addCleanup(ended.set)
        return server

    def link(self, torrent, *sources):
        """It names no tracker."""
        shown = json.loads(self.run_program("torrentgen", "show", torrent, "--json").stdout)
        topic = f"btih:{shown['info_hash_v1']}" if shown.get("info_hash_v1") else f"btmh:1220{shown['info_hash_v2']}"
        return f"magnet:?xt=urn:{topic}" + "".join(f"&xs={urllib.parse.quote(url, safe='')}" for url in sources)

    def start_get(self, link, *options, **more):
        return self.start_program("shoal", "get", link, "-o", self.downloads, "--seed-for", "0", *NO_DISCOVERY, *options, **more)

    def test_the_first_source_that_matches_the_info_hash_is_used(self):
        content, torrent = self.torrent(1 << 20)
        other = self.torrent(1 << 19, "other.bin")[1]
        self.seed(torrent, content)
        url = self.server().url
        get = self.start_get(self.link(torrent, "dchub://hub.example", f"{url}/gone?X-Amz-Signature=secret", f"{url}/{other.name}", f"{url}/{content.name}",
                                       f"{url}/{torrent.name}"))
        self.assertEqual(get.wait(), 0, get.output())
        self.assertEqual([path.name for path in self.downloads.iterdir()], [content.name])
        self.assertEqual(digest(self.downloads / content.name), digest(content))
        self.assertRegex(get.output(), r"(?s)404.*does not match the link's info-hash")
        self.assertNotIn("secret", get.output())

    def test_each_kind_of_manifest(self):
        content, url = self.torrent(1 << 20)[0], self.server().url
        for kind in (["--private"], ["--format", "hybrid"], ["--format", "v2"]):
            with self.subTest(kind):
                torrent = self.folder / f"{kind[-1]}.torrent"
                make_torrent(content, torrent, "--announce", self.tracker.announce_url, "--piece-size", "256KiB", *kind)
                self.seed(torrent, content)
                get = self.start_get(self.link(torrent, f"{url}/{torrent.name}"))
                self.assertEqual(get.wait(), 0, get.output())
                self.assertEqual(digest(self.downloads / content.name), digest(content))
                (self.downloads / content.name).unlink()

    def test_a_silent_source_does_not_delay_the_peers(self):
        content, torrent = self.torrent(1 << 20)
        self.seed(torrent, content)
        get = self.start_get(self.link(torrent, f"{self.server().url}/hang"), "--tracker", self.tracker.announce_url)
        self.assertEqual(get.wait(), 0, get.output())
        self.assertNotIn("xs", get.output().replace("&xs=", ""))

    def test_the_daemon_asks_once_the_torrent_is_started(self):
        content, torrent = self.torrent(1 << 20)
        self.seed(torrent, content)
        daemon = self.daemon()
        daemon.rpc("torrent-add", filename=self.link(torrent, f"{self.server().url}/{torrent.name}"), paused=True)
        daemon.restart()
        self.assertEqual(self.asked, [])
        daemon.rpc("torrent-start")
        wait_until((self.downloads / content.name).exists, "the download")
        self.assertEqual(self.asked, [f"/{torrent.name}"])

    def test_the_rules_for_web_seeds_apply(self):
        _, torrent = self.torrent(1 << 20)

        def layout(network):
            network.hosts[0].add_card("bridge0", "10.77.0.1/24")
            network.hosts[0].add_address("eth0", "198.51.100.1/24")

        [host] = self.enterContext(Network(1, layout=layout)).hosts
        port = self.server(at=("0.0.0.0", 0), host=host).port
        private = f"http://10.77.0.1:{port}/{torrent.name}"
        for url, options, why in ((private, ["--peers-from", "198.51.100.0/24"], "10.77.0.1 is not allowed by --peers-from"),
                                  (private + "?a=b", ["--profile", "internet"], "forbids URLs with a query on private addresses"),
                                  (f"http://198.51.100.1:{port}/to/{private}", ["--profile", "internet"], "forbids a redirect")):
            with self.subTest(why), self.start_get(self.link(torrent, url), *options, host=host) as get:
                get.wait_for(why)
        self.assertEqual(self.asked, [f"/to/{private}"])


if __name__ == "__main__":
    unittest.main()
