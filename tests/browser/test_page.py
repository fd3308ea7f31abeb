"""The tracker's page in a real browser. With SHOAL_SCREENSHOTS=FOLDER it leaves pictures there to look at."""

import contextlib
import hashlib
import json
import os
import random
import sqlite3
import tempfile
import time
import unittest

from channel_fleet import ChannelFleet
from chromium import Chromium
from shoal_testing.programs import Tracker
from shoal_testing.web import bearer

TOKEN = "a-long-admin-token"
GIB = 1 << 30
PHONE = (390, 844)
DESKTOP = (1400, 1000)

# Of every element with text of its own: the lowest ratio of its colour to what is behind it (WCAG 2).
CONTRAST = """(() => {
  const parse = text => text.match(/[\\d.]+/g).map(Number);
  const light = rgb => rgb.slice(0, 3).map(v => v / 255).map(v => v <= .03928 ? v / 12.92 : ((v + .055) / 1.055) ** 2.4)
      .reduce((sum, v, i) => sum + v * [.2126, .7152, .0722][i], 0);
  const ground = element => {
    for (; element; element = element.parentElement) {
      const rgb = parse(getComputedStyle(element).backgroundColor);
      if (rgb.length < 4 || rgb[3] > 0) return rgb;
    }
    return [255, 255, 255];
  };
  let worst = {ratio: 99};
  for (const element of document.body.querySelectorAll("*")) {
    const text = [...element.childNodes].some(node => node.nodeType === 3 && node.data.trim());
    if (!text || !element.getClientRects().length || ["SCRIPT", "STYLE"].includes(element.tagName)) continue;
    const [a, b] = [light(parse(getComputedStyle(element).color)), light(ground(element))];
    const ratio = (Math.max(a, b) + .05) / (Math.min(a, b) + .05);
    if (ratio < worst.ratio) worst = {ratio, text: element.textContent.slice(0, 40)};
  }
  return worst;
})()"""

# Cells that are too narrow for their text, and elements that stick out of the card they are in, or of the window.
OVERFLOW = """[...document.querySelectorAll("body *")].filter(element => {
  const box = element.getBoundingClientRect();
  const around = (element.closest("article") || document.documentElement).getBoundingClientRect();
  return box.width > 0 && (element.tagName === "TD" && element.scrollWidth > element.clientWidth + 1 ||
      box.right > around.right + 1 || box.left < around.left - 1);
}).map(element => element.tagName + ": " + element.textContent.slice(0, 60))"""


# Rows of figures that are not full.
ORPHANS = """[...document.querySelectorAll(".figures")].filter(list => {
  const rows = {};
  for (const box of list.children) rows[Math.round(box.getBoundingClientRect().top)] = (rows[Math.round(box.getBoundingClientRect().top)] || 0) + 1;
  return list.getClientRects().length && new Set(Object.values(rows)).size > 1;
}).map(list => list.textContent)"""


class Page(unittest.TestCase):
    def setUp(self):
        self.tracker = self.enterContext(Tracker(
            "--admin-token", TOKEN, "--trusted-proxy", "127.0.0.1", "--interval", "1h", "--site", "hall-1=10.1.0.0/16",
            "--site", "hall-2=10.2.0.0/16"))
        self.random = random.Random(7)
        self.browser = self.enterContext(Chromium())

    def register(self, name, size):
        info_hash = hashlib.sha1(name.encode()).digest()
        body = json.dumps({"info_hash": info_hash.hex(), "name": name, "size": size})
        self.assertEqual(self.tracker.request("/api/v1/torrents", "POST", body, bearer(TOKEN)).status, 201)
        return info_hash

    def announce(self, number, info_hash, left, **fields):
        address = f"10.{1 + number % 2}.{number // 250}.{1 + number % 250}"
        return self.tracker.announce(number, info_hash=info_hash, left=left, port=6881,
                                     headers=f"X-Forwarded-For: {address}\r\n", **fields)

    def a_fleet(self):
        """Four torrents and 30 strangers' swarms: one torrent on its way, one nearly done, one done, one lately registered."""
        model = self.register("llama-70b-q4.safetensors", 42 * GIB)
        video = self.register("camera-07-2026-11-20.tar", 5 * GIB)
        image = self.register("node-image-2026.11.3.qcow2", 3 * GIB)
        self.register("weights-next.safetensors", 90 * GIB)
        self.announce(0, model, 0, event="completed")
        left = {}
        for number in range(1, 300):
            left[number] = int(42 * GIB * min(0.98, abs(self.random.gauss(0.55, 0.12))))
            self.announce(number, model, left[number] + int(GIB * self.random.uniform(0.10, 0.14)))
        for number in range(120):
            self.announce(1000 + number, video, 0 if number < 103 else int(5 * GIB * self.random.uniform(0.05, 0.4)))
            self.announce(3000 + number, image, 0)
        for number in range(30):
            self.announce(2000 + number, hashlib.sha1(b"stranger%d" % number).digest(), (1 - number % 2) * 90_000 + 10_000)
        time.sleep(1.1)  # a rate needs two announces at different seconds
        for number in range(1, 300):
            self.announce(number, model, left[number])
        for _ in range(3):
            self.tracker.get("/announce")

    def open(self, size=DESKTOP, scheme="light"):
        self.browser.open(self.tracker.url + "/", *size, scheme)
        self.browser.wait_for("document.readyState === 'complete' && document.getElementById('link').textContent === 'live'")

    def text(self, selector):
        return self.browser.evaluate(f"document.querySelector({selector!r}).innerText")

    def picture(self, name):
        folder = os.environ.get("SHOAL_SCREENSHOTS")
        if folder:
            self.browser.screenshot(os.path.join(folder, name + ".png"))

    def test_every_window_and_colour_scheme(self):
        self.a_fleet()
        grounds = {}
        for window, size in (("desktop", DESKTOP), ("phone", PHONE)):
            for scheme in ("light", "dark"):
                with self.subTest(window=window, scheme=scheme):
                    self.open(size, scheme)
                    self.assertEqual(self.browser.evaluate("document.querySelectorAll('#own article').length"), 4)
                    self.assertEqual(self.browser.evaluate("document.querySelectorAll('#others article').length"), 10)
                    self.browser.wait_for("document.getElementById('announces').textContent !== '–'")
                    self.picture(f"{window}-{scheme}")
                    self.assertEqual(self.browser.evaluate(OVERFLOW), [])
                    self.assertEqual(self.browser.evaluate(ORPHANS), [])
                    self.assertLessEqual(self.browser.evaluate("document.documentElement.scrollWidth"), size[0])
                    worst = self.browser.evaluate(CONTRAST)
                    self.assertGreaterEqual(worst["ratio"], 4.5, worst["text"])
                    grounds[scheme] = self.browser.evaluate("getComputedStyle(document.body).backgroundColor")
        self.assertNotEqual(grounds["light"], grounds["dark"])

    def test_it_asks_nobody_but_its_tracker(self):
        self.a_fleet()
        self.open()
        asked = [one["request"]["url"] for one in self.browser.named("Network.requestWillBeSent")]
        self.assertIn(self.tracker.url + "/api/v1/events", asked)
        self.assertEqual([url for url in asked if not url.startswith((self.tracker.url + "/", "data:", "about:"))], [])
        self.assertEqual(self.browser.named("Log.entryAdded"), [])
        self.assertEqual(self.browser.named("Runtime.exceptionThrown"), [])

    def test_it_is_live(self):
        self.open()
        self.assertIn("No swarm yet", self.text("#empty"))
        # What a reload would wipe out.
        self.browser.evaluate("window.mark = 1")
        info_hash = self.register("model.bin", 1000)
        self.browser.wait_for("document.querySelector('h3')?.innerText === 'model.bin'")
        self.announce(1, info_hash, 0)
        self.announce(2, info_hash, 1000)
        done = "document.querySelector('article dd').innerText.replaceAll('\\u00a0', ' ')"
        self.browser.wait_for(f"document.querySelector('article dd') && {done} === '1 of 2'")
        bar = "Number(document.querySelector('[role=progressbar]').getAttribute('aria-valuenow'))"
        self.assertEqual(self.browser.evaluate(bar), 50)
        self.assertIn("10.1.0.3", self.text("article table:last-child"))
        self.announce(2, info_hash, 500)
        self.browser.wait_for(f"{bar} === 75")
        self.announce(2, info_hash, 0, event="completed")
        self.browser.wait_for("document.querySelector('article.line .said')?.innerText.replaceAll('\\u00a0', ' ') === '2 of 2 done'")
        self.assertEqual(self.browser.evaluate("document.querySelectorAll('#own tr').length"), 0, "nobody is behind")
        self.assertEqual(self.browser.evaluate("window.mark"), 1)

    def test_it_says_when_the_tracker_is_gone(self):
        self.open()
        self.tracker.stop()
        self.browser.wait_for("document.getElementById('link').textContent.startsWith('connection lost')")

    def test_a_name_is_text_and_nothing_else(self):
        name = "<img src=x onerror='window.hurt=1'><script>window.hurt=1<script>"
        self.register(name, 1000)
        self.open()
        self.browser.wait_for("document.querySelector('h3') !== null")
        self.assertEqual(self.text("h3"), name)
        self.assertIsNone(self.browser.evaluate("window.hurt"))

    def test_strangers_do_not_push_out_what_is_registered(self):
        for number in range(60):
            self.register(f"model-{number:02}", 1000)
        for number in range(120):
            self.announce(number, hashlib.sha1(b"stranger%d" % number).digest(), 50)
        self.open()
        own = "[...document.querySelectorAll('#own h3')].map(one => one.innerText)"
        self.browser.wait_for(f"{own}.length === 50 && document.querySelectorAll('#others article').length === 10")
        self.assertEqual(self.text("#own-more"), "10 more")
        self.assertEqual(self.text("#others-more"), "110 more")
        self.assertIn("60", self.text("#own-count"))
        self.assertEqual(self.text("#rate")[0], "≥", "what those receive that are not shown is not in the sum")
        self.browser.evaluate("document.querySelector('#own-more button').click()")
        self.browser.wait_for(f"{own}.length === 60")
        self.assertEqual(sorted(self.browser.evaluate(own)), [f"model-{number:02}" for number in range(60)])
        self.assertEqual(self.browser.evaluate("document.getElementById('own-more').hidden"), True)

    def filter(self, text):
        self.browser.evaluate(f"(box => {{ box.value = {text!r}; box.dispatchEvent(new Event('input')); }})(document.getElementById('filter'))")

    def test_the_filter_asks_the_tracker(self):
        for number in range(60):
            self.register(f"model-{number:02}", 1000)
        self.announce(1, b"q" * 20, 50)
        self.open()
        self.filter("MODEL-0")
        own = "[...document.querySelectorAll('#own h3')].map(one => one.innerText)"
        self.browser.wait_for(f"{own}.length === 10")
        self.assertEqual(sorted(self.browser.evaluate(own)), [f"model-0{number}" for number in range(10)])
        self.assertEqual(self.browser.evaluate("document.getElementById('others-part').hidden"), True)
        self.filter("7171")
        self.browser.wait_for("document.querySelectorAll('#others article').length === 1")
        self.assertIn("fits this filter", self.text("#own-none"))
        self.filter("")
        self.browser.wait_for(f"{own}.length === 50")

    def test_a_link_leads_to_all_hosts_of_a_swarm(self):
        model = self.register("model.bin", 1000)
        self.announce(0, model, 0)
        for number in range(1, 251):
            self.announce(number, model, 500 + number)
        self.open()
        self.browser.wait_for("document.querySelector('#own caption a') !== null")
        link = "document.querySelector('#own table:last-child caption a')"
        self.browser.evaluate(f"window.link = {link}")
        seen = self.text("#about")
        self.browser.wait_for(f"document.getElementById('about').innerText !== {seen!r}")
        self.assertTrue(self.browser.evaluate(f"window.link === {link}"), "a click that has begun outlives an event")
        self.browser.evaluate("window.link.click()")
        rows = "document.querySelectorAll('#peers tbody tr').length"
        self.browser.wait_for(f"{rows} === 100")
        self.picture("hosts")
        self.assertEqual(self.browser.evaluate(OVERFLOW), [])
        self.assertEqual(self.text("#range"), "1 to 100 of 250")
        self.assertIn("10.1.1.1", self.text("#peers tbody tr"), "who has least comes first")
        self.assertIn(model.hex(), self.text("#single-card"))
        self.browser.evaluate("document.getElementById('next').click()")
        self.browser.wait_for("document.getElementById('range').textContent === '101 to 200 of 250'")
        press = "[...document.querySelectorAll('#states button')].find(one => one.textContent.startsWith(%r)).click()"
        self.browser.evaluate(press % "done")
        self.browser.wait_for(f"{rows} === 1")
        self.browser.evaluate(press % "downloading")
        self.browser.wait_for(f"{rows} === 100")
        self.browser.evaluate(press % "hall-1")
        self.browser.wait_for("document.getElementById('range').textContent === '1 to 100 of 125'")
        self.browser.evaluate("document.querySelector('#single .section a').click()")
        self.browser.wait_for("!document.getElementById('overview').hidden && document.querySelector('#own article') !== null")

    def test_a_channel_shows_its_rollout(self):
        fleet = ChannelFleet(self.tracker, self.enterContext(tempfile.TemporaryDirectory()), TOKEN)
        self.open()
        self.browser.wait_for("document.querySelector('#channels h3')?.innerText === 'camera/latest'")
        self.assertIn("no release yet", self.text("#channels article"))
        fleet.roll_out(1000)
        self.browser.wait_for("[...document.querySelectorAll('#channels .trouble.bad')].map(one => one.innerText).join() === '2 failed,1 silent'")
        # After some seconds, the 98 downloads that have less than half count too.
        self.browser.wait_for("/101.hosts need attention/.test(document.querySelector('#channels article').innerText)")
        shown = self.text("#channels article").replace("\u00a0", " ")
        for words in ("release 2", "new lens", "canary", "18 of 1,000", "too dark", "stopped reporting", "1.5 %", "112.0 MB/s"):
            self.assertIn(words, shown)
        self.assertEqual(self.host_names("#channels")[:4], ["node018", "node019", "node021", "node995"], "failed, silent, then the slowest")
        for folded in ("the morning", "camera/latest 1"):
            self.assertNotIn(folded, self.text("main"))
        self.browser.evaluate("document.querySelectorAll('main summary').forEach(one => one.click())")
        fleet.report(22, "failed", 2, 3, 1)
        self.browser.wait_for("document.querySelector('#channels .trouble.bad').innerText === '3 failed'")
        for unfolded in ("the morning", "camera/latest 1"):
            self.assertIn(unfolded, self.text("main"), "what was opened stays open")
        for window, size in (("desktop", DESKTOP), ("tablet", (980, 1000)), ("phone", PHONE)):
            for scheme, view in (("light", ""), ("dark", ""), ("dark", "#channel/camera/latest")):
                with self.subTest(window=window, scheme=scheme, view=view):
                    self.browser.open(f"{self.tracker.url}/{view}", *size, scheme)
                    self.browser.wait_for("[...document.querySelectorAll('.hosts td')].some(one => one.getClientRects().length)"
                                          f" && location.hash === {view!r}")
                    self.picture(f"channel-{window}-{scheme}{'-hosts' if view else ''}")
                    self.assertEqual(self.browser.evaluate(OVERFLOW), [])
                    self.assertEqual(self.browser.evaluate(ORPHANS), [])
                    self.assertGreaterEqual(self.browser.evaluate(CONTRAST)["ratio"], 4.5)
        self.assertEqual(self.browser.named("Runtime.exceptionThrown"), [])

    def test_a_normal_download_shows_progress_and_needs_no_attention(self):
        ChannelFleet(self.tracker, self.enterContext(tempfile.TemporaryDirectory()), TOKEN).download(hosts=4)
        self.open()
        self.browser.wait_for("/% downloaded, .* left/.test(document.body.innerText)")
        self.assertNotIn("attention", self.text("body"))

    def test_the_grid_has_a_cell_for_each_of_a_thousand_hosts(self):
        ChannelFleet(self.tracker, self.enterContext(tempfile.TemporaryDirectory()), TOKEN).download(with_faults=True)
        for name, size, scheme in (("fleet", DESKTOP, "light"), ("fleet-phone", PHONE, "dark")):
            self.open(size, scheme)
            self.browser.wait_for("document.querySelectorAll('.cells .cell').length === 1000")
            self.assertEqual(self.browser.evaluate("[...document.querySelectorAll('.cells')].map(zone => zone.children.length)"), [250] * 4)
            self.assertRegex(self.browser.evaluate("document.querySelector('.cells .failed').title"), "node317.*Read-only")
            self.assertTrue(self.browser.evaluate("document.documentElement.scrollWidth <= innerWidth"))
            self.picture(name)

    def host_names(self, within):
        return self.browser.evaluate(f"[...document.querySelectorAll('{within} td.name')].map(one => one.innerText.split(' ')[0])")

    def test_a_link_leads_to_all_hosts_of_a_channel(self):
        fleet = ChannelFleet(self.tracker, self.enterContext(tempfile.TemporaryDirectory()), TOKEN)
        fleet.roll_out(250)
        self.open()
        self.browser.wait_for("document.querySelector('#channels .counts')?.innerText.includes('1 silent')")
        self.assertLess(*(self.browser.evaluate(f"document.getElementById('{name}').getBoundingClientRect().top") for name in ("channels", "fleet")))
        self.browser.evaluate("document.querySelector('#channels caption a').click()")
        self.browser.wait_for("document.getElementById('range').innerText === '1 to 100 of 250'")
        self.assertEqual(self.host_names("#host-list")[:3], ["node018", "node019", "node021"])
        self.browser.evaluate("document.getElementById('next').click(); document.getElementById('next').click()")
        self.assertEqual(self.text("#range"), "201 to 250 of 250")
        self.browser.evaluate("(box => { box.value = 'CANARY'; box.dispatchEvent(new Event('input')); })(document.getElementById('host-filter'))")
        self.assertEqual(len(self.host_names("#host-list")), 20)
        self.browser.evaluate("[...document.querySelectorAll('#host-states button')].find(one => one.textContent === 'failed 2').click()")
        self.assertEqual(self.host_names("#host-list"), ["node018", "node019"])
        self.browser.evaluate("location.hash = '#channel/none'")
        self.browser.wait_for("!document.getElementById('channel-none').hidden")

    def test_a_channel_shows_what_waits_for_a_rollout(self):
        fleet = ChannelFleet(self.tracker, self.enterContext(tempfile.TemporaryDirectory()), TOKEN)
        fleet.publish(1 << 20, keys=("camera",))
        self.open()
        self.browser.wait_for("document.querySelector('#channels h3')?.innerText === 'camera/latest 1 waits for a rollout'")
        fleet.publish(2 << 20)
        self.browser.wait_for("document.querySelector('#channels h3')?.innerText === 'camera/latest release 2; 1 waits for a rollout'")

    def test_a_hybrid_torrent_is_one_card(self):
        both = [letter * 20 for letter in (b"a", b"b")]
        body = json.dumps({"info_hashes": [one.hex() for one in both], "name": "model.bin", "size": 1000})
        self.assertEqual(self.tracker.request("/api/v1/torrents", "POST", body, bearer(TOKEN)).status, 201)
        for info_hash in both:  # as clients do that know both versions
            self.announce(1, info_hash, 500)
        self.open()
        self.browser.wait_for("document.querySelector('#own article dd') !== null")
        self.assertEqual(self.browser.evaluate("document.querySelectorAll('#own article').length"), 1)
        self.assertEqual((self.text("#torrents"), self.text("#own-count")), ("1", "1"))
        self.assertTrue(self.browser.evaluate("document.getElementById('others-part').hidden"), "nor is its other swarm one of strangers")
        self.browser.evaluate("document.querySelector('#own h3 a').click()")
        self.browser.wait_for("document.querySelector('#single-card .hash a') !== null")
        self.browser.evaluate("document.querySelector('#single-card .hash a').click()")
        self.browser.wait_for(f"document.querySelector('#single-card article')?.dataset.hash === {both[1].hex()!r}")

    def test_lost_hosts_are_named(self):
        tracker = self.enterContext(Tracker("--admin-token", TOKEN, "--trusted-proxy", "127.0.0.1", "--interval", "1s"))
        self.tracker.stop()
        self.tracker = tracker
        model = self.register("model.bin", 1000)
        self.announce(4, model, 300)
        self.open()
        self.browser.wait_for("document.querySelector('article .trouble.bad')?.innerText === '1 lost'")
        self.assertIn("10.1.0.5:6881", self.text("#own table"))
        self.assertIn("lost", self.text("#own tbody tr td.n:nth-child(6)"))
        self.assertEqual(self.browser.evaluate("document.querySelectorAll('#own th').length"), 8, "heads")

    def test_it_says_what_was_refused_and_when_it_was_written(self):
        self.tracker.get("/announce")
        self.tracker.get("/announce")
        self.open()
        self.assertEqual(self.text("#refused"), "2")
        self.browser.evaluate("document.getElementById('reasons').open = true")
        self.assertIn("info_hash is missing", self.text("#reasons"))
        self.assertEqual(self.text("#saved"), "kept in memory only")
        folder = self.enterContext(tempfile.TemporaryDirectory())
        self.tracker.stop()
        self.tracker = self.enterContext(Tracker(db=os.path.join(folder, "db")))
        self.tracker.announce(1)
        self.open()
        self.browser.wait_for("/^last write \\d+\\u00a0s ago$/.test(document.getElementById('saved').textContent)")
        self.assertEqual(self.browser.evaluate("document.getElementById('alert').hidden"), True)

    def test_a_name_cannot_turn_the_direction_of_writing(self):
        folder = self.enterContext(tempfile.TemporaryDirectory())
        database = os.path.join(folder, "db")
        self.tracker.stop()
        self.tracker = Tracker("--admin-token", TOKEN, db=database)
        with self.tracker:
            self.register("model.bin", 1000)
            self.tracker.stop()
        with contextlib.closing(sqlite3.connect(database)) as older:  # older versions took such names
            older.execute("UPDATE swarm SET name = ?", ("\u202efdp.exe",))
            older.commit()
        self.tracker = self.enterContext(Tracker(db=database))
        self.open()
        self.browser.wait_for("document.querySelector('h3') !== null")
        self.assertEqual(self.text("h3"), "\ufffdfdp.exe")


if __name__ == "__main__":
    unittest.main()
