"""The page's views, search, layout and keyboard, with hosts that exist only as announces and reports."""

import contextlib
import hashlib
import json
import sqlite3
import time

from channel_fleet import ChannelFleet
from page_case import Browsing
from shoal_testing.case import ProgramTest
from shoal_testing.programs import Tracker
from shoal_testing.web import bearer

TOKEN = "a-long-admin-token"
GIB = 1 << 30
FOCUS = "document.activeElement"


class PageCase(Browsing, ProgramTest):
    def setUp(self):
        super().setUp()
        self.tracker = self.enterContext(Tracker("--admin-token", TOKEN, "--trusted-proxy", "127.0.0.1", "--interval", "1h",
                                                 "--site", "hall-1=10.1.0.0/16", "--site", "hall-2=10.2.0.0/16"))

    def register(self, name, size):
        info_hash = hashlib.sha1(name.encode()).digest()
        body = json.dumps({"info_hash": info_hash.hex(), "name": name, "size": size})
        self.assertEqual(self.tracker.request("/api/v1/torrents", "POST", body, bearer(TOKEN)).status, 201)
        return info_hash

    def announce(self, number, info_hash, left, **fields):
        address = f"10.{1 + number % 2}.{number // 250}.{1 + number % 250}"
        return self.tracker.announce(number, info_hash=info_hash, left=left, port=6881, headers=f"X-Forwarded-For: {address}\r\n", **fields)

    def search(self, text):
        self.browser.evaluate("document.activeElement.blur()")
        self.browser.press("/", *text)
        self.agree(lambda: self.text("h1"), f"Search for “{text}”")


class Torrents(PageCase):
    def test_it_is_live_and_asks_only_its_tracker(self):
        self.open()
        self.assertEqual(self.text("h1"), "Nothing here yet")
        model = self.register("model.bin", 1000)
        self.announce(1, model, 0)
        for left, shown in ((1000, ("1 of 2 done", "0.0 %")), (500, ("1 of 2 done", "50.0 %")), (0, ("2 of 2 done", ""))):
            self.announce(2, model, left)
            self.agree(lambda: self.rows("#torrents", "hosts", "progress"), [shown])
        asked = [one["request"]["url"] for one in self.browser.named("Network.requestWillBeSent")]
        self.assertEqual(asked.count(self.tracker.url + "/"), 1)
        self.assertEqual([url for url in asked if not url.startswith((self.tracker.url + "/", "data:", "about:"))], [])
        self.assertEqual(self.browser.named("Log.entryAdded"), [])

    def test_another_clients_figures_are_unknown_or_have_their_age(self):
        model = self.register("model.bin", 60_000_000)
        self.announce(1, model, 16384, peer_id=b"-qB4520-" + b"x" * 12)
        self.open("#" + model.hex())
        self.assertEqual(self.rows("#peers", "progress", "rate"), [("unknown", "unknown")])
        self.assertEqual(self.fact("total rate"), "unknown")
        first = self.rows("#peers", "as of")
        self.agree(lambda: self.rows("#peers", "as of") != first, True)

    def test_users_text_is_text(self):
        name = "<img src=x onerror='window.hurt=1'><script>window.hurt=1<script>"
        self.register(name, 1000)
        fleet = ChannelFleet(self.tracker, self.folder, TOKEN)
        fleet.machine(1, "a&b=<c>#?%", host="x/y?z#%41", name=name, problem=name)
        self.open()
        self.assertEqual(self.rows("#torrents", "torrent"), [name])
        self.click(".zone > a")
        self.agree(lambda: (self.text("h1"), self.rows("main", "zone")), ("Hosts", ["a&b=<c>#?%"]))
        self.click("td.name a")
        self.agree(lambda: self.fact("ID"), "x/y?z#%41")
        self.assertIsNone(self.browser.evaluate("window.hurt"))

    def test_a_name_cannot_turn_the_direction_of_writing(self):
        self.tracker = self.enterContext(Tracker("--admin-token", TOKEN, db=self.folder / "db"))
        self.register("model.bin", 1000)
        self.tracker.stop()
        with contextlib.closing(sqlite3.connect(self.folder / "db")) as older:  # older versions took such names
            older.execute("UPDATE swarm SET name = ?", ("\u202efdp.exe",))
            older.commit()
        self.tracker.start()
        self.open()
        self.assertEqual(self.rows("#torrents", "torrent"), ["\ufffdfdp.exe"])

    def test_strangers_do_not_push_out_what_is_registered(self):
        for number in range(60):
            self.register(f"model-{number:02}", 1000)
        for number in range(120):
            self.announce(number, hashlib.sha1(b"stranger%d" % number).digest(), 50)
        self.open()
        self.assertEqual([name.endswith("unregistered") for name in self.rows("#torrents", "torrent")], [False] * 20 + [True] * 10)
        self.assertEqual(self.text("#torrents h2"), "Torrents 180")
        self.click("#torrents .heading a")
        self.shows("1 to 100 of 180")
        self.click(".tabs a", "registered")
        self.agree(lambda: sorted(self.rows("main", "torrent")), [f"model-{number:02}" for number in range(60)])
        self.search("MODEL-0")
        self.assertEqual(sorted(self.rows("#torrents", "torrent")), [f"model-0{number}" for number in range(10)])
        self.search(hashlib.sha1(b"stranger7").hexdigest()[:8])
        self.assertEqual(len(self.rows("#torrents", "torrent")), 1)

    def test_a_link_leads_to_all_hosts_of_a_swarm(self):
        model = self.register("llama-70b-q4.safetensors", 42 * GIB)
        self.announce(0, model, 0)
        for ahead in (0, GIB // 8):
            time.sleep(1.1)  # a rate needs two announces at different seconds
            for number in range(1, 251):
                self.announce(number, model, 10 * GIB + number * GIB // 16 - ahead)
        self.assert_readable("torrent", "#" + model.hex())
        self.open()
        self.click("#torrents td a")
        self.shows("1 to 100 of 251")
        self.assertEqual(self.rows("#peers", "host")[0], "10.1.1.1:6881", "who has least comes first")
        self.click(".pager a", "Next")
        self.shows("101 to 200 of 251")
        self.click(".tabs a", "done")
        self.agree(lambda: self.rows("#peers", "state"), ["done"])
        self.click(".tabs a", "downloading")
        self.shows("1 to 100 of 250")
        self.click(".tabs a", "hall-1")
        self.shows("1 to 100 of 125")

    def test_a_hybrid_torrent_is_one_row(self):
        both = [letter * 20 for letter in (b"a", b"b")]
        body = json.dumps({"info_hashes": [one.hex() for one in both], "name": "model.bin", "size": 1000})
        self.assertEqual(self.tracker.request("/api/v1/torrents", "POST", body, bearer(TOKEN)).status, 201)
        for info_hash in both:
            self.announce(1, info_hash, 500)
        self.open()
        self.assertEqual((self.text("#torrents h2"), self.rows("#torrents", "torrent")), ("Torrents 1", ["model.bin"]))
        self.click("#torrents td a")
        self.click("#summary code a")
        self.agree(lambda: self.text("#summary code a"), both[0].hex())

    def test_it_says_what_was_refused_and_when_it_was_written(self):
        self.tracker.get("/announce")
        self.open()
        self.click("#refused summary")
        self.tracker.get("/announce")
        self.shows("2 × info_hash is missing", "footer")
        self.assertIn("kept in memory only", self.text("footer"))
        self.tracker = self.enterContext(Tracker(db=self.folder / "db"))
        self.tracker.announce(1)
        self.open()
        self.shows("last write", "footer")
        self.assertEqual(self.text("#alerts"), "")
        (self.folder / "other").write_text("not the database")
        (self.folder / "other").rename(self.folder / "db")
        self.tracker.announce(2)
        self.shows("a restart would lose recent changes", "#alerts")


class Channels(PageCase):
    def setUp(self):
        super().setUp()
        self.fleet = ChannelFleet(self.tracker, self.folder, TOKEN)

    def test_a_thousand_hosts_and_two_hundred_channels(self):
        self.fleet.add_channels(f"team{number}/models" for number in range(1, 200))
        self.fleet.download(with_faults=True)
        self.open()
        self.assertEqual(self.browser.evaluate("[...document.querySelectorAll('.cells')].map(zone => zone.children.length)"), [250] * 4)
        self.assertEqual(self.rows("#problems", "host", "zone", "reason")[0], ("node317", "hall-2", "camera/latest: /srv/shoal: Read-only file system"))
        self.assertIn("attention", self.text(".legend"))
        for name, view in (("overview", ""), ("channel", "#channel/camera/latest"), ("hosts", "#hosts?zone=hall-2"), ("channels", "#channels")):
            self.assert_readable(name, view)
        self.assertEqual(self.rows("main", "channel")[:13], ["camera/latest", *(f"team{number}/models" for number in range(1, 13))])

    def test_long_text_can_be_read(self):
        name, zone, note = "research/" + "m" * 55, "z" * 64, "A note that goes on. " * 19 + "N" * 100
        self.fleet.add_channels([name])
        self.fleet.publish(1 << 20, "--note", note)
        self.fleet.machine(1, zone, name="h" * 64)
        self.fleet.report(1, "failed", 1, 1, 0, "/" + "w" * 400, ["l" * 30], name="h" * 64)
        for picture, view in (("long", ""), ("long-host", f"#host/{1:016x}"), ("long-channel", "#channel/camera/latest")):
            self.assert_readable(picture, view)
        self.assertIn(note, self.text("#summary"))
        self.assertEqual(self.rows("#releases", "note"), [note])

    def test_a_rollout_shows_its_failures_first(self):
        self.fleet.roll_out(250)
        self.open("#channel/camera/latest")
        self.agree(lambda: self.rows("#hosts", "host", "state")[:3], [("node018 canary", "failed"), ("node019 canary", "failed"), ("node021", "silent")])
        self.assertIn("too dark", self.rows("#hosts", "reason")[0])
        self.assertIn("label canary", self.text("#summary"))
        self.assertEqual(self.rows("#releases", "release", "note"), [("2", "new lens"), ("1", "the morning")])
        self.click(".pager a", "Next")
        self.shows("21 to 40 of 250")
        self.click(".tabs a", "failed 2")
        self.agree(lambda: len(self.rows("#hosts", "host")), 2)
        self.click("#hosts .label")
        self.click(".tabs a", "all 20")
        self.agree(lambda: len(self.rows("#hosts", "host")), 20)
        self.assert_readable("rollout", "#channel/camera/latest?state=attention")
        self.open("#channel/none")
        self.assertIn("no such channel", self.text())

    def test_a_normal_download_is_no_alarm_and_its_total_is_the_sum_of_its_rows(self):
        self.fleet.download(hosts=4)
        self.open()
        self.assertEqual(self.text("h1"), "Nothing needs attention")
        self.assertRegex(self.rows("#channels", "hosts")[0], "% downloaded, .* left")
        self.click("#channels td a")
        self.agree(lambda: self.rows("#hosts", "rate"), ["112.0 MB/s"] * 4)
        self.assertEqual(self.text(".total"), "448.0 MB/s in total, to 4 hosts")

    def test_a_dead_watcher_and_a_full_state_disk_are_problems_of_the_channel(self):
        self.fleet.publish(1 << 20)
        for number in (1, 2):
            self.fleet.report(number, "healthy", 1, 1, 1)
        self.fleet.machine(2, "hall", problem="the state cannot be written: No space left on device", affects_channels=True)
        heartbeat = json.dumps({"name": "camera7", "problem": "", "stopped": False, "interval": 1})
        self.assertEqual(self.tracker.request("/api/v1/channels/camera/latest?watcher", "POST", heartbeat, bearer(TOKEN)).status, 200)
        self.open()
        self.shows("camera7", "#problems")
        self.assertIn("node002", self.text("#problems .item"))
        self.assertEqual(self.rows("#channels", "state", "hosts"), [("problem", "1 of 2 healthy")])

    def test_a_channel_shows_what_waits_for_a_rollout(self):
        self.fleet.publish(1 << 20, keys=("camera",))
        self.open()
        self.assertEqual(self.rows("#channels", "release"), ["1 waits for a rollout"])
        self.fleet.publish(2 << 20)
        self.agree(lambda: self.rows("#channels", "release"), ["2, 1 waits for a rollout"])

    def test_one_search_finds_everything_and_survives_a_reload(self):
        self.fleet.publish(1 << 20)
        self.register("camera-07.tar", 1000)
        for number, zone, labels in ((1, "camera-room", []), (2, "hall", ["camera"]), (3, "hall", [])):
            self.fleet.machine(number, zone, labels=labels)
            self.fleet.report(number, "healthy", 1, 1, 1, labels=labels)
        self.open()
        self.search("Camera")
        self.browser.evaluate("document.getElementById('link').textContent = ''")
        self.browser.call("Page.reload")
        self.wait_for_state("live")
        self.assertEqual(self.browser.evaluate("document.getElementById('search').value"), "Camera")
        self.assertEqual(self.texts("#groups a"), ["zone camera-room 1 host", "label camera 1 host"])
        self.assertEqual(self.rows("#channels", "channel"), ["camera/latest"])
        self.assertEqual(self.rows("#hosts", "host"), ["node001", "node002 camera"])
        self.assertEqual(sorted(self.rows("#torrents", "torrent")), ["camera-07.tar", "camera/latest 1"])
        self.assert_readable("search", "#search?q=camera")
        self.search("node003")
        self.browser.press("Enter", "Enter")
        self.agree(lambda: self.rows("#releases", "channel", "release", "state"), [("camera/latest", "1", "healthy")])
        self.assertEqual(self.fact("zone"), "hall")
        self.search("nothing")
        self.assertIn("No host, zone, label, channel or torrent matches.", self.text())

    def test_the_keyboard_reaches_every_host_and_keeps_its_focus(self):
        self.fleet.download(hosts=40)
        self.open()
        for _ in range(30):
            if not self.browser.evaluate(f"{FOCUS}.matches('.cell')"):
                self.browser.press("Tab")
        self.browser.press("Tab")
        self.assertEqual(self.text(":focus"), "hall-2", "a zone is one stop")
        self.browser.press("Tab", "End", "ArrowLeft")
        self.fleet.report(18, "failed", 1, 1, 0, "no space")
        self.agree(lambda: self.browser.evaluate(f"{FOCUS}.title")[:15], "node018: failed")
        self.browser.press("Enter")
        self.agree(lambda: self.text("h1"), "node018")
        self.open("#channel/camera/latest")
        for selector, number in ((".tabs [data-key=failed]", 5), ("#hosts tbody tr:nth-child(9) a", None)):
            self.browser.evaluate(f"(window.kept = document.querySelector({selector!r})).focus()")
            before = self.text(".tabs [data-key=failed]")
            self.fleet.report(number or int(self.text(":focus")[4:]), "failed", 1, 1, 0, "no space")
            self.agree(lambda before=before: self.text(".tabs [data-key=failed]") != before, True)
            self.assertTrue(self.browser.evaluate(f"{FOCUS} === window.kept"), selector)
