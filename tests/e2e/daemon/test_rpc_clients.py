"""What clients of Transmission expect of the control port, and `shoal add` of a daemon that has only Transmission's methods."""

import base64
import json
import pathlib
import unittest

from daemon_support import wait_until
from shoal_testing.mock_http import MockHandler, MockServer
from test_daemon_rpc import RpcTest


class Clients(RpcTest):
    def test_a_get_gives_the_session_id_and_session_get_repeats_it(self):
        daemon = self.daemon()
        answer = daemon.request("/transmission/rpc")
        self.assertEqual(answer.status, 409)
        daemon.session_id = answer.headers["X-Transmission-Session-Id"]
        self.assertEqual(daemon.rpc("session-get")["session-id"], daemon.session_id)
        daemon.reload()
        daemon.wait_for("configuration reloaded")
        self.assertEqual(daemon.rpc("session-get", fields=["session-id"]), {"session-id": daemon.session_id})
        daemon.rpc("session-set", session_id="of an earlier process")

    def test_an_announce_that_one_socket_skips_has_succeeded(self):
        _, torrent = self.torrent(1 << 20)
        daemon = self.daemon("--listen", "[::1]:0")
        number = self.add(daemon, torrent)
        wait_until(lambda: self.get(daemon, number, "trackerStats")[0]["leecherCount"] == 1, "the tracker's answer")
        [stats] = self.get(daemon, number, "trackerStats")
        self.assertEqual((stats["lastAnnounceSucceeded"], stats["lastAnnounceResult"]), (True, "Success"))

    def test_what_sonarr_sends(self):
        content, torrent = self.torrent(1 << 20)
        self.seed(torrent, content)
        daemon = self.daemon()
        category = daemon.rpc("session-get")["download-dir"] + "/tv-sonarr"
        added = daemon.rpc("torrent-add", metainfo=base64.b64encode(torrent.read_bytes()).decode(), paused=False, download_dir=category)
        ids = [added["torrent-added"]["hashString"].upper()]
        daemon.rpc("torrent-set", ids=ids, seedRatioLimit=1.0, seedRatioMode=1, seedIdleLimit=60, seedIdleMode=1)
        daemon.rpc("queue-move-top", ids=ids)
        wait_until(lambda: self.get(daemon, ids, "status", "leftUntilDone") == [6, 0], "the download")
        self.assertEqual(self.get(daemon, ids, "downloadDir", "totalSize", "errorString", "seedRatioLimit", "bandwidthPriority"),
                         [category, 1 << 20, "", 1.0, 1])
        daemon.rpc("torrent-remove", ids=ids, delete_local_data=True)
        wait_until(lambda: not pathlib.Path(category, content.name).exists(), "the deletion")

    def test_what_flexget_sends(self):
        content, torrent = self.folder_torrent()
        self.seed(torrent, content)
        daemon = self.daemon()
        place = self.folder / "series"
        ids = [daemon.rpc("torrent-add", metainfo=base64.b64encode(torrent.read_bytes()).decode(), paused=True, download_dir=str(place),
                          peer_limit=30, bandwidthPriority=-1)["torrent-added"]["id"]]
        daemon.rpc("torrent-set", ids=ids, files_wanted=[0], files_unwanted=[1, 2], uploadLimit=50, uploadLimited=True, seedRatioLimit=2.0,
                   seedRatioMode=1, queuePosition=0, honorsSessionLimits=True, labels=["tv"])
        daemon.rpc("torrent-start-now", ids=ids)
        wait_until((place / "set/a.bin").exists, "the download")
        # Its next run moves a known torrent, even to where it is.
        daemon.rpc("torrent-set-location", ids=ids, location=str(place), move=True)
        self.assertEqual(self.get(daemon, ids, "wanted", "downloadDir", "error"), [[1, 0, 0], str(place), 0])

    def test_a_magnet_link_can_be_moved_before_it_has_metadata(self):
        content, torrent = self.torrent(1 << 20)
        daemon = self.daemon()
        number = self.add(daemon, self.run_program("torrentgen", "magnet", torrent).stdout.strip())
        daemon.rpc("torrent-set-location", ids=[number], location=str(self.folder / "series"), move=True)
        self.seed(torrent, content)
        wait_until((self.folder / "series" / content.name).exists, "the download")
        self.assertFalse((self.downloads / content.name).exists())

    def test_availability(self):
        root, torrent = self.folder_torrent()
        daemon = self.daemon()
        number = self.add(daemon, torrent, paused=True, files_unwanted=[1, 2])
        self.assertEqual(self.get(daemon, number, "availability"), [0] * 12)
        self.seed(torrent, root, "--limit-up", "1kB")
        daemon.rpc("torrent-start", ids=[number])
        wait_until(lambda: self.get(daemon, number, "availability")[4:] == [1] * 8, "the seed has what is not wanted")
        content, other = self.torrent(1 << 20)
        self.seed(other, content)
        number = self.add(daemon, other)
        wait_until(lambda: self.get(daemon, number, "availability") == [-1] * 4, "the daemon has each piece")

    def test_torrent_file_names_the_manifest_until_the_torrent_is_removed(self):
        _, torrent = self.torrent(1 << 20)
        daemon = self.daemon()
        number = self.add(daemon, torrent, paused=True)
        path = pathlib.Path(self.get(daemon, number, "torrentFile"))
        self.assertEqual(path.read_bytes(), torrent.read_bytes())
        path.write_bytes(bytes(path.stat().st_size))
        self.assertEqual(self.get(daemon, number, "torrentFile"), str(path))
        self.assertEqual(path.read_bytes(), torrent.read_bytes())
        daemon.rpc("torrent-remove", ids=[number])
        wait_until(lambda: not path.exists(), "the copy is removed")
        self.assertEqual(self.get(daemon, self.add(daemon, "magnet:?xt=urn:btih:" + "ab" * 20, paused=True), "torrentFile"), "")

    def test_add_of_several_at_a_daemon_without_torrents_add(self):
        daemon = self.daemon()

        class Older(MockHandler):
            """Passes requests on to the daemon, which then does not know that method."""

            def do_POST(self):
                request = json.loads(self.read_body())
                method = request["method"].replace("torrents-add", "unknown")
                body = json.dumps(daemon.rpc_answer(method, request["arguments"])).encode()
                self.reply(200, body)

        older = self.enterContext(MockServer(Older))
        torrents = [self.torrent(1 << 20, name)[1] for name in ("a", "b")]
        self.shoal(older, "add", *torrents, "--paused")
        self.assertEqual(sorted(row["name"] for row in self.rows(daemon)), ["a", "b"])


if __name__ == "__main__":
    unittest.main()
