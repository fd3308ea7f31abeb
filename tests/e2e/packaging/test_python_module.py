"""packaging/python/shoal.py: its types, and what it does with real programs."""

import json
import os
import pathlib
import shutil
import subprocess
import sys

from daemon_support import DaemonTest
from shoal_testing.content import digest
from shoal_testing.processes import PATIENCE, run, wait_until
from shoal_testing.programs import Tracker
from shoal_testing.tools import program, tool
from tree_support import LOCAL, TreeCase

FOLDER = pathlib.Path(__file__).resolve().parents[3] / "packaging" / "python"
sys.path.insert(0, str(FOLDER))

import shoal  # noqa: E402

TOKEN = "a-long-admin-token"


class PublishWithoutADaemon(TreeCase):
    def host(self, *options):
        self.channel()
        machine = self.follower("one", *options)
        wait_until(lambda: json.loads(self.shoal("channel", "hosts", "camera/latest", "--json")), "the tracker knows the host")
        return machine

    def publish(self, *options):
        return shoal.publish(self.folder / "camera-latest.channel", self.content, key=self.folder / "camera.key", program=program("shoal"),
                             options=[*LOCAL, *options])

    def test_it_returns_once_the_hosts_have_the_release(self):
        machine = self.host()
        self.publish("--staged").stop()
        self.assertEqual((machine.to / "1" / "today").read_bytes(), self.content.read_bytes())
        with self.publish() as release:
            self.assertEqual((release.number, machine.current()), (1, {"today": self.content.read_bytes()}))
        status = shoal.channel_status(self.folder / "camera-latest.channel", program=program("shoal"))
        self.assertEqual(status["name"], "camera/latest")

    def test_it_raises_if_a_host_rejects_the_release(self):
        self.host("--check", "/bin/false")
        self.assertRaisesRegex(shoal.ReleaseRejected, "hosts have failed", self.publish)

    def test_it_raises_at_the_deadline(self):
        self.channel()
        self.assertRaisesRegex(shoal.TimedOut, "before the deadline", self.publish, "--deadline", "1s")


class Package(TreeCase):
    def pip(self, *words):
        done = run([sys.executable, "-m", "pip", *words, "--no-index", "--no-build-isolation", "--no-cache-dir"], cwd=self.folder)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)

    def test_pip_installs_a_typed_package_from_a_wheel_and_from_git(self):
        clone = self.folder / "clone"
        shutil.copytree(FOLDER, clone / "packaging/python", symlinks=True)
        for words in (["init"], ["add", "."], ["-c", "user.name=test", "-c", "user.email=test@localhost", "commit", "-m", "test"]):
            run([tool("git"), *words], cwd=clone).check_returncode()
        self.pip("wheel", clone / "packaging/python")
        wheel = f"shoal-{self.shoal('--version').split()[1]}-py3-none-any.whl"
        for target, source in (("from-wheel", wheel), ("from-git", f"git+file://{clone}#subdirectory=packaging/python")):
            self.pip("install", "--target", target, source)
            self.assertTrue((self.folder / target / "shoal/py.typed").exists())
            used = run([sys.executable, "-c", "import shoal; print(shoal.Daemon.__module__)"], cwd=self.folder / target)
            self.assertEqual(used.stdout, "shoal\n", used.stderr)

    def test_push_returns_its_hosts_or_names_those_that_failed(self):
        launcher = self.folder / "launcher"
        launcher.write_text('#!/bin/sh\n[ "$1" = good ] && shift && exec sh -c "$*"\n')
        launcher.chmod(0o755)
        options = {"program": program("shoal"), "options": ["--launcher", str(launcher), "--remote-program", str(program("shoal"))]}
        self.assertEqual(list(shoal.push(self.content, self.folder / "pushed", "good", **options)), ["good"])
        self.assertEqual(digest(self.folder / "pushed/today"), digest(self.content))
        with self.assertRaises(shoal.PushFailed) as raised:
            shoal.push(self.content, self.folder / "pushed", ["good", "bad"], **options)
        self.assertEqual(list(raised.exception.failed), ["bad"])


class Module(DaemonTest):
    def remote(self, daemon, **options):
        return shoal.Daemon(daemon.rpc_address, **options)

    def test_types(self):
        checked = run([tool("mypy"), "--strict", "--python-version", "3.9", f"--cache-dir={self.folder}", "shoal.py", "example.py"], cwd=FOLDER)
        self.assertEqual(checked.returncode, 0, checked.stdout + checked.stderr)

    def test_a_download_from_add_to_remove(self):
        content, torrent = self.torrent()
        seed = self.withholding_seed(torrent, content, pieces=4)
        remote = self.remote(self.daemon())
        self.assertTrue(remote.healthy())
        self.assertEqual(remote.torrents(), [])
        added = remote.add(torrent, labels=["nightly", "eu"], folder=str(self.folder / "there"))
        self.assertEqual((added.name, added.labels, added.complete, added.folder), (content.name, ("nightly", "eu"), False, str(self.folder / "there")))
        self.assertEqual(remote.add(torrent).id, added.id)  # which it has already
        looks = []

        def look(torrent):
            looks.append(torrent)
            seed.release()
        done = remote.wait(added.hash, timeout=PATIENCE, every=0.05, progress=look)
        self.assertEqual((done.complete, done.progress, done.left, done.size, done.error), (True, 1.0, 0, content.stat().st_size, ""))
        self.assertGreater(done.done, 0)
        self.assertEqual(digest(self.folder / "there" / content.name), digest(content))
        self.assertLess(looks[0].progress, 1)
        self.assertEqual([one.hash for one in remote.torrents("eu")], [added.hash])
        self.assertEqual(remote.torrents("no such label"), [])
        remote.label(added.id, ["daily"])
        remote.limit(added.hash, up=1_000_000)
        self.assertEqual(remote.call("torrent-get", {"fields": ["uploadLimit", "uploadLimited", "downloadLimited"]})["torrents"],
                         [{"uploadLimit": 1000, "uploadLimited": True, "downloadLimited": False}])
        self.assertEqual(remote.status(added.id).labels, ("daily",))
        remote.pause(added.hash)
        self.assertEqual(remote.status(added.hash).state, "stopped")
        remote.verify(added.hash)
        remote.resume(added.hash)
        self.assertTrue(remote.wait(added.hash, timeout=PATIENCE).complete)
        remote.remove(added.hash, delete_content=True)
        with self.assertRaisesRegex(shoal.NotFound, "there is no torrent"):
            remote.status(added.hash)
        wait_until(lambda: not (self.folder / "there" / content.name).exists(), "the content is deleted")

    def test_a_torrent_that_waits_for_its_turn_is_not_stopped(self):
        row = {**dict.fromkeys(shoal._FIELDS, 0), "labels": [], "status": 3}
        self.assertEqual(shoal.Torrent._of(row).state, "queued")

    def test_what_goes_wrong_is_named(self):
        content, torrent = self.torrent()
        secret = self.write("secret", "me:secret", 0o600)
        socket = self.folder / "control.sock"
        daemon = self.daemon("--rpc-auth-file", secret, "--rpc-socket", socket)
        with self.assertRaisesRegex(shoal.Refused, "401: a valid user name and password") as refused:
            self.remote(daemon).torrents()
        self.assertEqual(refused.exception.status, 401)
        remote = self.remote(daemon, user="me", password="secret")
        with self.assertRaisesRegex(shoal.ShoalError, "No such file"):
            remote.add(self.folder / "nothing.torrent")
        with self.assertRaisesRegex(shoal.Refused, "not a valid torrent"):
            remote.add(secret)
        with self.assertRaisesRegex(shoal.Refused, "method name not recognized"):
            remote.call("no-such-method")
        added = remote.add(torrent)
        with self.assertRaisesRegex(shoal.TimedOut, "timed out with 0% downloaded") as late:
            remote.wait(added.hash, timeout=0.2, every=0.1)
        self.assertEqual(late.exception.torrent.hash, added.hash)
        self.assertEqual([one.hash for one in shoal.Daemon(f"unix:{socket}").torrents()], [added.hash])
        remote.remove(added.hash)
        with self.assertRaises(shoal.NotFound):
            remote.pause(added.hash)
        self.downloads.mkdir(exist_ok=True)
        (self.downloads / content.name).write_bytes(bytes(content.stat().st_size))
        taken = remote.add(torrent)
        with self.assertRaisesRegex(shoal.TorrentFailed, "already exists with different content"):
            remote.wait(taken.hash, timeout=PATIENCE)
        daemon.stop()
        self.assertFalse(remote.healthy())
        with self.assertRaisesRegex(shoal.Unreachable, "check that the server is running"):
            remote.torrents()
        with self.assertRaisesRegex(shoal.ShoalError, "not a valid address: use HOST"):
            shoal.Daemon("ftp://host")

    def test_a_tracker(self):
        content, torrent = self.torrent()
        address = self.enterContext(Tracker("--admin-token", TOKEN)).addresses[0]
        tracker = shoal.Tracker(address, token=TOKEN)
        info_hash, = tracker.register(torrent)
        self.assertEqual([one["name"] for one in tracker.torrents()], [content.name])
        self.assertEqual(tracker.torrent(info_hash)["size"], content.stat().st_size)
        self.assertEqual(tracker.status()["registered"], 1)
        with self.assertRaisesRegex(shoal.Refused, "send the admin token") as refused:
            shoal.Tracker(f"http://{address}").register(torrent)
        self.assertEqual(refused.exception.status, 401)
        tracker.unregister(info_hash)
        self.assertEqual(tracker.torrents(), [])
        self.assertEqual([one["registered"] for one in tracker.torrents(registered=False)], [False])
        with self.assertRaises(shoal.NotFound):
            tracker.unregister(info_hash)

    def test_a_release(self):
        content, _ = self.torrent()
        tracker = self.enterContext(Tracker("--admin-token", TOKEN, db=":memory:"))
        token = self.write("token", TOKEN, 0o600)
        channel = self.folder / "camera-latest.channel"
        for words in (("key", "new", "camera"),
                      ("channel", "create", "camera/latest", "--root", "camera.key", "--publisher", "camera.pub", "--tracker", f"{tracker.url}/announce"),
                      ("channel", "register", "camera/latest", "--admin-token-file", token)):
            self.run_program("shoal", *words, cwd=self.folder)

        def publish(key="camera.key"):
            return shoal.publish(channel, content, key=self.folder / key, note="the morning", program=program("shoal"),
                                 options=["--listen", "127.0.0.1:0", "--no-dht", "--no-lsd"])

        with publish() as release:
            self.assertEqual((release.channel, release.number, release.name, release.new), ("camera/latest", 1, content.name, True))
            remote = self.remote(self.daemon())
            added = remote.add(f"{tracker.url}/api/v1/channels/camera/latest?part=manifest")
            self.assertEqual(added.hash, release.hash)
            self.assertTrue(remote.wait(added.hash, timeout=PATIENCE).complete)
        with publish() as again:
            self.assertEqual((again.number, again.new), (1, False))
        with self.assertRaisesRegex(shoal.ShoalError, "No such file"):
            publish("nothing.key")
        with self.assertRaisesRegex(shoal.ShoalError, "install the package shoal"):
            shoal.publish(channel, content, key="camera.key", program=self.folder / "shoal")

    def test_the_example(self):
        content, torrent = self.torrent()
        self.seed(torrent, content).wait_for("listening on")
        daemon = self.daemon()
        done = subprocess.run([sys.executable, FOLDER / "example.py", torrent, daemon.rpc_address, "127.0.0.1:1"], capture_output=True,
                              text=True, timeout=PATIENCE, env={**os.environ, "PYTHONDONTWRITEBYTECODE": "1"})
        self.assertEqual(done.returncode, 1)
        self.assertEqual(done.stdout, f"127.0.0.1:{daemon.port}: {content.name} is in {self.downloads}\n")
        self.assertRegex(done.stderr, r"^127\.0\.0\.1:1: .*check that the server is running\n$")
