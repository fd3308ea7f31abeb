"""What the tests of the page share. With SHOAL_SCREENSHOTS=FOLDER they leave pictures there to look at."""

import os
import time

from chromium import Chromium
from shoal_testing.processes import PATIENCE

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

# Elements that stick out of their card or of the window, and text that is cut off.
OVERFLOW = """[...document.querySelectorAll("main *, header *")].filter(element => {
  const box = element.getBoundingClientRect();
  const around = (element.closest(".card") || document.documentElement).getBoundingClientRect();
  const isCut = element.textContent && element.clientWidth > 0 && element.scrollWidth > element.clientWidth + 1;
  return box.width > 0 && !element.closest(".bar") && (isCut || box.right > around.right + 1 || box.left < around.left - 1);
}).map(element => element.tagName + ": " + element.textContent.slice(0, 60))"""


class Browsing:
    """For a test case. It fails if a script throws or breaks the content security policy."""

    def setUp(self):
        super().setUp()
        self.browser = self.enterContext(Chromium())
        self.addCleanup(self._assert_no_errors)

    def _assert_no_errors(self):
        self.assertEqual(self.browser.named("Runtime.exceptionThrown"), [])
        self.assertEqual([one for one in self.browser.named("Log.entryAdded") if one["entry"]["source"] == "security"], [])

    def open(self, view="", size=DESKTOP, scheme="light", url=None, state="live"):
        self.browser.open(f"{url or self.tracker.url}/{view}", *size, scheme)
        self.wait_for_state(state)

    def wait_for_state(self, state):
        self.browser.wait_for(f"document.getElementById('link')?.textContent === {state!r}")

    def texts(self, selector):
        shown = self.browser.evaluate(f"[...document.querySelectorAll({selector!r})].map(one => one.innerText)")
        return [text.replace("\u00a0", " ") for text in shown]

    def text(self, selector="main"):
        return "\n".join(self.texts(selector))

    def rows(self, within, *columns):
        """These cells of each row of the tables in an element."""
        rows = self.browser.evaluate(f"""[...document.querySelectorAll({within + " tbody tr"!r})].map(row =>
            Object.fromEntries([...row.cells].map(cell => [cell.dataset.key, cell.innerText.replaceAll("\\u00a0", " ")])))""")
        return [tuple(row.get(column, "") for column in columns) if len(columns) > 1 else row.get(columns[0], "") for row in rows]

    def fact(self, term):
        return self.text(f'.facts [data-key="{term}"] dd')

    def click(self, selector, text=""):
        self.browser.wait_for(f"""(found => (found?.click(), !!found))(
            [...document.querySelectorAll({selector!r})].find(one => one.textContent.startsWith({text!r})))""")

    def agree(self, shown, expected):
        """Waits until the function `shown` returns `expected`, which may be a function too."""
        end = time.monotonic() + PATIENCE
        while True:
            pair = shown(), expected() if callable(expected) else expected
            if pair[0] == pair[1] or time.monotonic() > end:
                return self.assertEqual(*pair, self.text("body"))
            self.browser.evaluate("0")  # answers the requests that wait for answer_dialogs()
            time.sleep(0.2)

    def shows(self, words, selector="main"):
        self.agree(lambda: words in self.text(selector), True)

    def picture(self, name):
        if folder := os.environ.get("SHOAL_SCREENSHOTS"):
            self.browser.screenshot(os.path.join(folder, name + ".png"))

    def assert_readable(self, name, view):
        """At both widths and in both colour schemes."""
        self.open(view)
        for window, size in (("desktop", DESKTOP), ("tablet", (980, 1000)), ("phone", PHONE)):
            grounds = set()
            for scheme in ("light", "dark"):
                with self.subTest(view=view, window=window, scheme=scheme):
                    self.browser.emulate(*size, scheme)
                    self.picture(f"{name}-{window}-{scheme}")
                    self.assertEqual(self.browser.evaluate(OVERFLOW), [])
                    self.assertLessEqual(self.browser.evaluate("document.documentElement.scrollWidth"), size[0])
                    worst = self.browser.evaluate(CONTRAST)
                    self.assertGreaterEqual(worst["ratio"], 4.5, worst["text"])
                    grounds.add(self.browser.evaluate("getComputedStyle(document.body).backgroundColor"))
            self.assertEqual(len(grounds), 2)
