"""Each client does the same with Transmission 4.1 and with the daemon, and must see the same. See run.sh."""

import contextlib
import json
import os
import pathlib
import pty
import select
import subprocess
import sys
import unittest

import transmission_rpc
from daemon_support import DaemonTest, wait_until
from shoal_testing.clients import make_torrent, transmission
from shoal_testing.content import large_file
from shoal_testing.processes import Background, free_port, run
from shoal_testing.web import RpcClient, WebClient

UNPACKED = pathlib.Path(os.environ["SHOAL_TRANSMISSION"])
FLOOD = pathlib.Path(os.environ["SHOAL_FLOOD"]) / "node_modules/flood/dist/index.js"
# What Transmission's answers have and the daemon's lack. docs/daemon.md names them too.
ABSENT = {"anti_brute_force_threshold", "reqq", "begin_piece", "end_piece", "downloader_count"}


def newer(name):
    """The command for a program of Debian testing, which needs its own libraries."""
    [loader] = UNPACKED.glob("usr/lib/*/ld-linux*.so.*")
    return [loader, "--library-path", loader.parent, UNPACKED / "usr/bin" / name]


def listens(client, path):
    with contextlib.suppress(OSError):
        return client.request(path)


def shape(value):
    """The names and types."""
    if isinstance(value, dict):
        return {name: shape(member) for name, member in value.items() if name not in ABSENT and not name.startswith(("shoal", "network_options"))}
    if isinstance(value, list):
        return [shape(element) for element in value[:1]]
    return "number" if type(value) in (int, float) else type(value).__name__


class Clients(DaemonTest):
    maxDiff = None

    def setUp(self):
        super().setUp()
        content = self.folder / "set"
        content.mkdir()
        for name in ("a.bin", "b.bin"):
            large_file(content / name, 1 << 18)
        self.manifest = self.folder / "set.torrent"
        make_torrent(content, self.manifest, "--announce", self.tracker.announce_url, "--piece-size", "256KiB")
        port = free_port()
        config = transmission.configure(self.folder / "config", rpc_port=port, download_dir=str(self.downloads))
        self.enterContext(Background([*newer("transmission-daemon"), "--foreground", "--config-dir", config], self.folder / "transmission.log"))
        self.oracle, self.ours = RpcClient(port), self.daemon()
        wait_until(lambda: listens(self.oracle, "/transmission/rpc"), "Transmission listens")

    def assert_same(self, scenario):
        expected = scenario(self.oracle)
        self.assertEqual(scenario(self.ours), expected)
        return expected

    def add_paused(self, server):
        server.rpc("torrent-add", filename=str(self.manifest), paused=True)

    def send(self, server, body):
        session = server.post("{}").headers["X-Transmission-Session-Id"]
        return server.post(json.dumps(body), X_Transmission_Session_Id=session)

    def test_json_rpc_has_the_same_names_and_types(self):
        fields = [name for name in transmission_rpc.constants.TORRENT_GET_ARGS] + ["bytesCompleted", "sequentialDownload"]
        fields = ["".join(f"_{c.lower()}" if c.isupper() else c for c in name).replace("-", "_") for name in fields]
        for method, params in (("torrent_add", {"filename": str(self.manifest), "paused": True}), ("torrent_add", {"filename": str(self.manifest)}),
                               ("torrent_get", {"fields": fields}), ("torrent_get", {"fields": ["id"], "ids": "recently_active"}),
                               ("session_get", {}), ("session_stats", {}), ("free_space", {"path": "/"}), ("group_get", {}),
                               ("queue_move_top", {"ids": [1]}), ("torrent_remove", {"ids": [1]})):
            with self.subTest(method):
                self.assert_same(lambda server: shape(self.send(server, {"jsonrpc": "2.0", "method": method, "params": params, "id": 1}).json()))

    def test_json_rpc_has_the_same_errors(self):
        call = {"jsonrpc": "2.0", "method": "session_set"}

        def outcome(answer):
            return [outcome(one) for one in answer] if isinstance(answer, list) else (answer["id"], answer.get("error", {}).get("code"))

        for body in ({**call, "id": None}, {**call, "id": [1]}, {**call, "id": "a", "method": "dance"}, [1, call, {**call, "id": 2.5}],
                     [{"method": "session-get"}], {**call, "id": 1, "method": "torrent_add"}, {**call, "id": 1, "method": "torrent_get"},
                     {**call, "id": 1, "params": {"version": "1", "units": 2, "config_dir": "/x", "rpc_version": 3, "unknown": 4}}):
            with self.subTest(body):
                self.assert_same(lambda server: outcome(self.send(server, body).json()))
        self.assert_same(lambda server: [self.send(server, body).status for body in (call, [call])])

    def test_transmission_remote(self):
        def scenario(server):
            def remote(*words):
                done = run([*newer("transmission-remote"), f"127.0.0.1:{server.port}", *words])
                self.assertEqual(done.returncode, 0, f"{words}: {done.stdout}{done.stderr}")
                return done.stdout + done.stderr
            remote("--start-paused", "--add", self.manifest)
            remote("-t", "1", "--no-get", "0", "--priority-high", "1", "--labels", "a,b", "--uplimit", "70")
            self.assertIn('"jsonrpc"', remote("--debug", "--session-stats"))
            self.assertIn("Upload Limit: 70", remote("-t", "1", "--info"))
            for words in (["--session-info"], ["-t", "1", "--info-trackers"], ["-t", "1", "--info-peers"], ["-t", "1", "--info-pieces"]):
                remote(*words)
            self.assertRegex(remote("--list"), r"1 +0.00% .* Stopped +set\n")
            return remote("-t", "1", "--files")
        self.assert_same(scenario)

    def test_python(self):
        def scenario(server):
            client = transmission_rpc.Client(port=server.port)
            number = client.add_torrent(self.manifest.read_bytes(), paused=True, labels=["tv"], peer_limit=20).id
            client.change_torrent(number, files_unwanted=[0], upload_limit=5, upload_limited=True, seed_ratio_limit=1.5, seed_ratio_mode=1,
                                  tracker_list=[["http://127.0.0.1:1/announce"], ["udp://127.0.0.1:2"]])
            client.queue_top(number)
            wait_until(lambda: client.get_torrent(number).size_when_done == 1 << 18, "only the wanted file counts")
            client.set_session(speed_limit_down=100, speed_limit_down_enabled=True)
            torrent, session = client.get_torrent(number), client.get_session()
            seen = [torrent.name, torrent.hash_string, torrent.status, torrent.labels, torrent.total_size, torrent.peer_limit,
                    torrent.upload_limit, torrent.seed_ratio_limit, torrent.tracker_list, [(file.name, file.selected) for file in torrent.get_files()],
                    session.speed_limit_down, client.session_stats().torrent_count, client.free_space("/") > 0, client.get_groups()]
            client.remove_torrent(number, delete_data=True)
            return seen, client.get_torrents()
        self.assert_same(scenario)

    def test_tremc(self):
        # Two threads of tremc 0.9.6 can read the same response, and it exits if one gets nothing.
        without_threads = "import runpy, sys, threading as t; t.Thread.start = t.Thread.run; del sys.argv[0]; runpy.run_path(sys.argv[0], run_name='__main__')"

        def scenario(server):
            self.add_paused(server)
            terminal, its_end = pty.openpty()
            self.addCleanup(os.close, terminal)
            process = self.enterContext(subprocess.Popen(
                [sys.executable, "-c", without_threads, UNPACKED / "usr/bin/tremc", "-c", f"127.0.0.1:{server.port}"],
                stdin=its_end, stdout=its_end, stderr=its_end,
                env={"TERM": "xterm", "LINES": "40", "COLUMNS": "120", "HOME": str(self.folder), "LC_ALL": "C.UTF-8"}))
            self.addCleanup(process.kill)
            self.addCleanup(os.close, its_end)

            def press(keys, until):
                os.write(terminal, keys)
                screen = bytearray()

                def done():
                    while select.select([terminal], [], [], 0)[0]:
                        screen.extend(os.read(terminal, 1 << 16))
                    self.assertNotIn(b"Traceback", screen, screen[-2000:].decode(errors="replace"))
                    return until in screen if isinstance(until, bytes) else until()
                wait_until(done, f"the effect of {keys}")

            press(b"", b"set")
            press(b"jp", lambda: self.get(server, 1, "status") != 0)
            press(b"+", lambda: self.get(server, 1, "bandwidthPriority") == 1)
            press(b"\n", self.get(server, 1, "hashString").encode())
            press(b"f", b"b.bin")
            press(b"t", b"127.0.0.1")
            press(b"qq", lambda: process.poll() is not None or not os.write(terminal, b"q"))
            return process.returncode
        self.assertEqual(self.assert_same(scenario), 0)

    def test_flood(self):
        def scenario(server):
            web = WebClient(free_port())
            self.enterContext(Background(["node", FLOOD, "--port", web.port, "--auth", "none", "--rundir", self.folder / f"flood-{web.port}",
                                          "--trurl", f"http://127.0.0.1:{server.port}/transmission/rpc", "--truser", "", "--trpass", ""],
                                         self.folder / f"flood-{web.port}.log"))
            cookie = wait_until(lambda: listens(web, "/api/auth/verify"), "Flood listens").headers["Set-Cookie"].partition(";")[0]

            def api(path, method="GET", **body):
                headers = {"Cookie": cookie, **({"Content-Type": "application/json"} if body else {})}
                return json.loads(web.fetch(f"/api/{path}", method, json.dumps(body).encode() if body else None, headers).body or "null")

            self.add_paused(server)
            self.assertEqual(api("client/connection-test"), {"isConnected": True})
            [name] = wait_until(lambda: api("torrents")["torrents"], "Flood lists the torrent")
            api("client/settings", "PATCH", throttleGlobalUpSpeed=1 << 20)
            api("torrents/tags", "PATCH", hashes=[name], tags=["tv"])
            api("torrents/priority", "PATCH", hashes=[name], priority=3)
            api(f"torrents/{name}/contents", "PATCH", indices=[0], priority=0)
            seen = [api("client/settings")["throttleGlobalUpSpeed"], api(f"torrents/{name}/contents"), [one["url"] for one in api(f"torrents/{name}/trackers")],
                    self.get(server, 1, "labels", "bandwidthPriority")]
            api("torrents/start", "POST", hashes=[name])
            wait_until(lambda: self.get(server, 1, "status") != 0, "the start")
            api("torrents/delete", "POST", hashes=[name], deleteData=True)
            return seen, server.rpc("torrent-get", fields=["id"])
        self.assert_same(scenario)


if __name__ == "__main__":
    unittest.main()
