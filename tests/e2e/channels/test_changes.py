"""What a channel records about its changes, and what its publisher leaves behind."""

import json
import os
import pwd
import re
import signal
import socket

from channel_support import QUICK, enter_own_network, start_local_daemon
from client_support import random_file
from test_waiting import SERVING, STOPPED, WaitingCase


class History(WaitingCase):
    def change(self):
        change = json.loads(self.shoal("channel", "status", "camera/latest", "--json"))["change"]
        return change["state"], change["stable"], change["desired"]

    def test_a_return_explains_itself_after_a_renewal_and_a_restart(self):
        self.host("one")
        self.publish_and_wait(1)
        self.assertEqual(self.change(), ("finished", 1, 1))
        self.bad.write_text("2\n")
        self.publish_and_wait(2, "--note", "at night", code=STOPPED)
        self.shoal("channel", "renew", "camera/latest", "--key", "camera.key")
        self.tracker.restart(signal.SIGKILL)
        self.assertEqual(self.change(), ("undone", 1, 2))
        machine, user = socket.gethostname(), pwd.getpwuid(os.geteuid()).pw_name
        line = f"publish of release 2 (today: at night) by {user}@{machine}: undone, back to release 1; failed: {machine} (--check"
        for action in ("status", "log"):
            self.assertRegex(self.shoal("channel", action, "camera/latest"), re.escape(line) + ".*too dark")
        self.assertIn("already rolled back: camera/latest to release 1 from 2", self.roll_back("--wait"))
        self.assertEqual(self.call("POST", "?change", b"unsigned")[0], 403)

    def test_a_tolerated_rejection_lasts_until_the_operator_asks_again(self):
        strict = self.host("strict")
        self.host("other").follow("--check", "")
        self.await_hosts("waiting", 2)
        self.publish_and_wait(1)
        self.bad.write_text("2\n")
        self.publish_and_wait(2, "--stop-at", "1")
        self.bad.write_text("")
        self.shoal("channel", "renew", "camera/latest", "--key", "camera.key")
        self.assertIn("the channel stays as it is", self.publish_and_wait(2, code=STOPPED))
        self.assert_runs(strict, 1)
        self.assertIn("2 of 2 healthy", self.publish_and_wait(2, "--retry"))
        self.assert_runs(strict, 2)
        self.assertIn("to release 1 from 2", self.roll_back())

    def test_a_silent_host_is_skipped_by_name(self):
        self.host("one")
        report = {"host": "7", "name": "gone", "labels": [], "state": "waiting", "why": "", "current": 0, "newest": 0, "sequence": 0, "interval": 1}
        self.call("PUT", "?host", json.dumps(report))
        self.publish("--max-unavailable", "some", code=2)
        events = map(json.loads, self.publish_and_wait(1, "--max-unavailable", "1", "--json").splitlines())
        (result,) = (event for event in events if event["event"] == "healthy")
        self.assertEqual((result["healthy"], result["skipped"], result["skipped_hosts"]), (1, 1, ["gone"]))
        self.assertIn("finished; skipped: gone", self.shoal("channel", "log", "camera/latest"))
        self.assertIn("release 1 is everywhere except on 1 silent host; 1 skipped: gone",
                      self.shoal("rollout", "camera/latest", 1, "--key", "camera.key", "--max-unavailable", "1"))


class Publisher(WaitingCase):
    def setUp(self):
        enter_own_network()
        super().setUp()

    def test_its_daemon_serves_only_what_some_channel_keeps(self):
        daemon = start_local_daemon(self)

        def served():
            return {os.path.basename(one["downloadDir"]): one["labels"] for one in daemon.rpc("torrent-get", fields=["downloadDir", "labels"])["torrents"]}

        self.shoal("channel", "create", "second", "--root", "root.key", "--publisher", "camera.pub", "--tracker", f"{self.url}/announce")
        self.shoal("channel", "register", "second", "--token-file", "token")
        self.shoal("publish", "second", self.version(1), "--key", "camera.key", *SERVING)
        for seed in range(1, 6):
            self.publish_and_wait(seed)
        self.assertEqual(served(), {"v1": ["second"], **dict.fromkeys(("v3", "v4", "v5"), ["camera/latest"])})
        self.shoal("channel", "remove", "camera/latest", "--token-file", "token")
        self.assertEqual(served(), {"v1": ["second"]})
        self.assertEqual(len(list(self.folder.glob("v?/today"))), 5)

    def test_its_daemon_keeps_what_another_job_is_about_to_publish(self):
        daemon = start_local_daemon(self)
        other, manifest = self.version(2), self.folder / "other.torrent"
        self.run_program("torrentgen", "create", other, "-o", manifest)
        daemon.rpc("torrent-add", filename=str(manifest), labels=["camera/latest"], source=True, **{"download-dir": str(other.parent)})
        self.publish_and_wait(1)
        served = daemon.rpc("torrent-get", fields=["downloadDir"])["torrents"]
        self.assertCountEqual([os.path.basename(one["downloadDir"]) for one in served], ["v1", "v2"])

    def test_the_checkpoint_of_an_interrupted_run_is_no_content(self):
        directory = random_file(self.folder / "model/weights", 1000).parent
        channel = self.write("model/camera-latest.channel", (self.folder / "camera-latest.channel").read_bytes())
        self.write("model/camera-latest.channel.hashes.unfinished", "interrupted")
        self.run_program("shoal", "publish", "camera/latest", ".", "--key", "../camera.key", *QUICK, cwd=directory)
        self.assertEqual(self.latest()["bytes"], 1000 + channel.stat().st_size)
