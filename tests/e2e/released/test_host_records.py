"""What `shoal fleet join` and `shoal unfollow` of earlier releases left on a host, and a publisher's `.sample`. See released/README.md."""

import json

from host_fixtures import JOINED_DIRECTORY, UNFOLLOWED_CONTENT, join
from publisher_fixtures import publish_weights
from released_support import FLEET, ROOT, read, rpc
from shoal_testing.processes import run
from shoal_testing.tools import tool
from test_stored_formats import SEVENTH_RELEASE, FixtureCase, replace_in, unpacked


class Joined(FixtureCase):
    def test_the_host_keeps_its_directory_and_its_identity(self):
        def check(box):
            box.environment.update(FLEET)
            box.tracker("--db", ":memory:")
            identity = read(JOINED_DIRECTORY / ".shoal-state/channels/host")
            join(box)
            self.assertEqual(rpc("session-get")["download-dir"], str(JOINED_DIRECTORY))
            self.assertEqual(read(JOINED_DIRECTORY / ".shoal-state/channels/host"), identity)
        self.for_each("joined", check, SEVENTH_RELEASE)


class Unfollowed(FixtureCase):
    def test_the_release_is_known_and_can_be_deleted(self):
        def check(box):
            box.environment.update(FLEET)
            stamp = run([tool("stat"), "--printf", "%i %.9W", ROOT / "to/1"], check=True).stdout
            replace_in("to/.release-1", json.loads(read("to/.release-1"))["directory"].encode(), stamp.encode())
            box.daemon()
            self.assertEqual(read("to/current/today"), UNFOLLOWED_CONTENT)
            rpc("channel-clean", {"delete": "all"})
            self.assertFalse((ROOT / "to/1").exists())
        self.for_each("unfollowed", check, SEVENTH_RELEASE)


class Sample(FixtureCase):
    def other_weights_get_chunk_ids(self, box):
        box.environment.update(FLEET)
        box.tracker("--db", "tracker.db")
        return b"chunk index" in publish_weights(box, 2)

    def test_it_shows_that_other_weights_share_nothing(self):
        self.for_each("sample", lambda box: self.assertFalse(self.other_weights_get_chunk_ids(box)), SEVENTH_RELEASE)

    def test_newer_sample_is_ignored(self):
        with unpacked(f"sample-{SEVENTH_RELEASE}") as box:
            [sample] = ROOT.glob("fleet/operator/*.sample")
            title = read(sample).partition(b"\n")[0]
            replace_in(sample, title, title[:-1] + b"2")
            self.assertTrue(self.other_weights_get_chunk_ids(box))
