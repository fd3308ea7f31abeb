"""How the page reaches its tracker: passwords, a real proxy, and failures."""

from channel_support import TOKEN, ChannelCase
from page_case import DESKTOP, Browsing
from shoal_testing.nginx import Nginx
from shoal_testing.programs import Tracker

READ_TOKEN = "a-long-token-that-reads"


class Connection(Browsing, ChannelCase):
    def setUp(self):
        super().setUp()
        self.channel()

    def proxy(self):
        """Returns the URL of the tracker below a prefix of an HTTPS server. Its clients are not local, so they need a token."""
        nginx = Nginx(self.folder, self.folder, f"""location /ops/shoal/ {{
            proxy_pass {self.url}/; proxy_set_header X-Forwarded-For $remote_addr; }}""", tls=True)
        self.addCleanup(nginx.close)
        self.browser.call("Security.setIgnoreCertificateErrors", ignore=True)
        return f"{nginx.url}/ops/shoal"

    def assert_fleet_is_shown(self):
        self.wait_for_state("live")
        self.assertEqual(self.rows("#channels", "channel"), ["camera/latest"])
        self.assertEqual(self.text("#alerts"), "")

    def test_it_notices_a_frozen_and_a_stopped_tracker(self):
        self.open()
        for stop, state, resume in ((self.tracker.freeze, "stale", self.tracker.thaw), (self.tracker.stop, "disconnected", self.tracker.start)):
            stop()
            self.wait_for_state(state)
            self.assertIn("The figures below are from", self.text("#alerts"))
            self.picture(state)
            resume()
            self.assert_fleet_is_shown()

    def test_the_password_dialog_and_a_bad_gateway_behind_nginx(self):
        self.browser.answer_dialogs("a-wrong-password", TOKEN)
        url = self.proxy()
        self.open(url=url)
        self.assert_fleet_is_shown()
        self.assertEqual(len(self.browser.named("Fetch.authRequired")), 2)
        self.assertEqual(self.browser.evaluate("document.querySelector('footer a:last-child').href"), f"{url}/metrics")
        self.tracker.stop()
        self.shows("HTTP status 502", "#alerts")
        self.tracker.start()
        self.assert_fleet_is_shown()

    def test_it_says_that_a_replaced_token_is_refused(self):
        self.browser.answer_dialogs(TOKEN)
        self.open(url=self.proxy())
        self.tracker.options[self.tracker.options.index(TOKEN)] = "another-long-token"
        self.tracker.restart()
        self.wait_for_state("token refused")
        self.agree(lambda: self.text("h1"), "Not signed in")
        self.picture("refused")
        self.browser.answer_dialogs(*["another-long-token"] * 5)  # each request may ask
        self.click("#sign-in")
        self.assert_fleet_is_shown()

    def test_a_token_in_the_url(self):
        self.open(url=self.proxy().replace("://", f"://me:{TOKEN}@"))
        self.assert_fleet_is_shown()

    def test_a_local_reader_without_a_token_gets_the_reason(self):
        self.tracker.options += ["--token-file", str(self.write("tokens", f"read {READ_TOKEN} viewer\n", 0o600))]
        self.tracker.restart()
        self.browser.answer_dialogs()
        self.open(state="token refused")
        self.agree(lambda: self.text("h1"), "Overview")
        self.assertIn("not everything can be shown", self.text("#alerts"))
        self.browser.answer_dialogs(*[READ_TOKEN] * 5)
        self.click("#sign-in")
        self.assert_fleet_is_shown()

    def test_a_closed_fleet_needs_its_read_token(self):
        self.shoal("init", "--tracker", f"{self.url}/announce", "-o", "fleet")
        tracker = self.enterContext(Tracker("--fleet", self.folder / "fleet/fleet.toml"))
        self.assertEqual(tracker.request("/page/main.js").status, 401)
        self.browser.answer_dialogs((self.folder / "fleet/operator/read.token").read_text().strip())
        self.browser.open(tracker.url, *DESKTOP, "light")
        self.agree(lambda: self.text("h1"), "Nothing here yet")
        self.assertEqual(len(self.browser.named("Fetch.authRequired")), 1)
