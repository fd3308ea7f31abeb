"""`shoal wait` and the Python module's shoal.wait, for torrents and channels."""

import concurrent.futures
import json
import os
import pathlib
import signal
import sys
import unittest
import unittest.mock

from channel_support import FollowingCase, Machine
from daemon_support import DaemonTest
from shoal_testing.clients import make_torrent
from shoal_testing.content import digest, large_file
from shoal_testing.processes import PATIENCE, Background, free_port, run
from shoal_testing.tools import program

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "packaging" / "python"))

import shoal  # noqa: E402


def start_wait(case, rpc, *words):
    waiting = Background([program("shoal"), "wait", *words, "--rpc", rpc], case.folder / f"wait-{free_port()}.log")
    case.addCleanup(waiting.stop)
    return waiting


class Torrents(DaemonTest):
    def test_waits_for_the_daemon_the_torrent_and_the_content(self):
        content, torrent = self.torrent(1 << 20)
        rpc = f"127.0.0.1:{free_port()}"
        waiting, interrupted = start_wait(self, rpc, "content.bin"), start_wait(self, rpc, "content.bin")
        pool = self.enterContext(concurrent.futures.ThreadPoolExecutor())
        from_python = pool.submit(shoal.wait, torrent, PATIENCE, daemon=shoal.Daemon(rpc))
        interrupted.wait_for("is not reachable")
        self.assertEqual(interrupted.stop(signal.SIGINT), 130)
        waiting.wait_for(f"content.bin: waiting: the daemon at {rpc} is not reachable")
        daemon = self.daemon("--rpc-listen", rpc)
        waiting.wait_for("has no such torrent or channel yet")
        self.shoal(daemon, "add", torrent, "--paused")
        waiting.wait_for("the torrent is paused")
        self.seed(torrent, content).wait_for("listening on")
        daemon.stop()
        waiting.wait_for("(?s)paused.*is not reachable")
        self.shoal(self.daemon("--rpc-listen", rpc), "resume", "all")
        self.assertEqual(waiting.wait(), 0, waiting.output())
        path = self.downloads / "content.bin"
        self.assertEqual(digest(path), digest(content))
        self.assertEqual((waiting.output().splitlines()[-1], from_python.result()), (str(path), str(path)))

    def test_every_kind_of_name(self):
        daemon = self.daemon()
        (self.folder / "ready").mkdir()
        for version in ("v1", "v2", "hybrid"):
            content = large_file(self.folder / "ready" / version, 100_000)
            torrent = self.folder / f"{version}.torrent"
            make_torrent(content, torrent, "--format", version)
            added = json.loads(self.shoal(daemon, "add", torrent, "--dir", content.parent, "--label", f"is-{version}", "--json"))[0]
            link = run([program("torrentgen"), "magnet", torrent]).stdout.strip()
            for name in (version, torrent, link, added["info_hash"], added["info_hash"][:8], str(added["id"]), f"is-{version}"):
                with self.subTest(name=name), unittest.mock.patch.dict(os.environ, SHOAL_RPC=daemon.rpc_address):
                    self.assertEqual(self.shoal(daemon, "wait", name, "--timeout", f"{PATIENCE}s"), f"{content}\n")
                    self.assertEqual(shoal.wait(name, timeout=0), str(content))
        self.assertEqual(json.loads(self.shoal(daemon, "wait", "hybrid", "--json")),
                         {"path": str(content), "name": "hybrid", "info_hash": added["info_hash"]})
        self.assertIn("only a channel has releases", self.shoal(daemon, "wait", "v1", "--release", "2", expect=2))
        self.shoal(daemon, "pause", "all")
        self.assertEqual(self.shoal(daemon, "wait", "hybrid", "--timeout", "0"), f"{content}\n")

    def test_a_name_means_the_version_that_replaces_the_others(self):
        daemon = self.daemon()
        self.downloads.mkdir(exist_ok=True)
        make_torrent(large_file(self.downloads / "content.bin", 100_000), self.folder / "old.torrent")
        self.shoal(daemon, "add", self.folder / "old.torrent")
        self.shoal(daemon, "wait", "content.bin")
        content, torrent = self.torrent(1 << 20)
        self.shoal(daemon, "add", torrent, "--force")
        self.assertIn("timed out", self.shoal(daemon, "wait", "content.bin", "--timeout", "0", expect=4))
        self.seed(torrent, content)
        self.assertEqual(digest(pathlib.Path(self.shoal(daemon, "wait", "content.bin").strip())), digest(content))
        self.assertIn("another torrent replaced", self.shoal(daemon, "wait", self.folder / "old.torrent", expect=6))
        self.shoal(daemon, "remove", "1")
        self.shoal(daemon, "add", self.folder / "old.torrent", "--dir", self.folder / "elsewhere")
        self.assertIn("matches 2 torrents", self.shoal(daemon, "wait", "content.bin", expect=2))

    def test_failures(self):
        daemon = self.daemon()
        remote = shoal.Daemon(daemon.rpc_address)
        self.assertEqual(self.shoal(daemon, "wait", "model", "--timeout", "0", expect=4),
                         "shoal: model: timed out: the daemon has no such torrent or channel yet\n")
        with self.assertRaisesRegex(shoal.TimedOut, "model: timed out: the daemon has no such"):
            shoal.wait("model", timeout=0, daemon=remote)
        _, torrent = self.torrent(1 << 20)
        cut = self.folder / "cut.torrent"
        cut.write_bytes(torrent.read_bytes()[:150])
        for manifest, code in ((cut, 3), (self.folder / "missing.torrent", 5)):
            self.shoal(daemon, "wait", manifest, expect=code)
            with self.assertRaisesRegex(shoal.ShoalError, "not a valid torrent" if code == 3 else "No such file"):
                shoal.wait(manifest, daemon=remote)
        self.downloads.mkdir(exist_ok=True)
        (self.downloads / "content.bin").write_bytes(b"other content")
        self.shoal(daemon, "add", torrent)
        self.assertIn(str(self.downloads / "content.bin"), self.shoal(daemon, "wait", torrent, expect=6))
        with self.assertRaises(shoal.TorrentFailed):
            shoal.wait(torrent, timeout=PATIENCE, daemon=remote)


class Channels(FollowingCase):
    def test_waits_for_the_release_that_the_host_should_have(self):
        machine = Machine(self, "one")
        remote, current = shoal.Daemon(machine.rpc), machine.to / "current"

        def wait(*words, code=0):
            return self.shoal("wait", "camera/latest", "--rpc", machine.rpc, *words, code=code)

        machine.follow("--check", self.script("check", 'test "$SHOAL_HOOK_RELEASE" != 2 || { echo too dark; exit 1; }'))
        self.assertIn("no release is known yet", wait("--timeout", "0", code=4))
        first = self.release(1)
        self.assertEqual(wait(), f"{current}\n")
        self.assertEqual(machine.current(), {"today": first})

        self.release(2)
        self.assertRegex(wait("--release", "2", code=1), "release 2 was rejected: .*too dark")
        with self.assertRaisesRegex(shoal.ReleaseRejected, "too dark"):
            shoal.wait("camera/latest", timeout=PATIENCE, daemon=remote)
        waiting = start_wait(self, machine.rpc, "camera/latest", "--release", "3")
        waiting.wait_for("the newest known release is 2")
        third = self.release(3)
        self.assertEqual(waiting.wait(), 0, waiting.output())
        self.assertEqual(machine.current(), {"today": third})

        self.release(4, "--staged")
        machine.wait("fetched", 4)
        self.assertEqual(json.loads(wait("--json")), {"channel": "camera/latest", "release": 3, "path": str(current)})
        self.assertEqual(shoal.wait("camera/latest", timeout=0, daemon=remote), str(current))
        self.assertIn("release 4 has not been rolled out to this host yet", wait("--release", "4", "--timeout", "0", code=4))

    def test_a_service_that_the_switch_restarts_may_wait(self):
        machine = Machine(self, "one")
        machine.follow("--on-switch", self.script("restart", f"{program('shoal')} wait camera/latest --rpc {machine.rpc} >{self.folder}/path"))
        self.release(1)
        machine.wait("healthy", 1)
        self.assertEqual((self.folder / "path").read_text(), f"{machine.to}/current\n")


if __name__ == "__main__":
    unittest.main()
