"""What goes wrong on a machine that nobody looks at: full disks, kill -9, damaged files, files that are no torrents."""

import datetime
import http.client
import random
import resource
import threading
import unittest

from daemon_support import DaemonTest, wait_until
from shoal_testing.clients import make_torrent
from shoal_testing.content import digest, fill_disk, large_file
from shoal_testing.processes import PATIENCE, run
from shoal_testing.tools import program

MIB = 1 << 20


def page(daemon, path):
    response = daemon.request(path)
    return response.status, response.text


class FullDisks(DaemonTest):
    def test_of_the_content(self):
        content, torrent = self.torrent()
        disk = self.small_disk("disk", "8m")
        self.downloads = disk / "downloads"
        daemon = self.daemon()
        self.shoal(daemon, "add", torrent)
        # The daemon has found room by now, so it is a write that fails.
        filler = disk / "filler"
        filler.write_bytes(bytes(4 * MIB))
        self.seed(torrent, content)
        row = wait_until(lambda: [r for r in self.rows(daemon) if r["state"] == "error"], "the stop")[0]
        self.assertRegex(row["error"], r"content\.bin: No space left on device$")
        self.assertIn("No space left on device", daemon.wait_for("torrent stopped .*").group())
        self.assertEqual(page(daemon, "/healthz"), (200, "ok\n"))
        self.assertIn('shoal_torrents_in_trouble{reason="disk_full"} 1\n', daemon.fetch("/metrics").text)
        self.shoal(daemon, "resume", "1")
        self.assertRegex(self.rows(daemon)[0]["error"], r"No space left on device: content\.bin needs .* more")
        # What it has counts: the disk has no room for all of it a second time.
        filler.unlink()
        self.shoal(daemon, "resume", "1")
        wait_until((self.downloads / content.name).exists, "the rest of the download")
        self.assertEqual(digest(self.downloads / content.name), digest(content))
        wait_until(lambda: self.rows(daemon)[0]["state"] == "seeding", "a torrent without an error")

    def errors(self, daemon):
        return {row["name"]: row["error"] for row in self.rows(daemon) if row["state"] == "error"}

    def test_what_does_not_fit_does_not_begin(self):
        content, torrent = self.torrent()
        self.seed(torrent, content)
        self.downloads = self.small_disk("disk", "8m")
        filler = self.downloads / "filler"
        filler.write_bytes(bytes(4 * MIB))
        daemon = self.daemon()
        self.shoal(daemon, "add", torrent)
        refusal = {content.name: f"{self.downloads}: No space left on device: content.bin needs 6.00 MiB more, 4.00 MiB are free: "
                                 "free some space, then 'shoal resume' it"}
        self.assertEqual(self.errors(daemon), refusal)
        self.assertIn('shoal_torrents_in_trouble{reason="disk_full"} 1\n', daemon.fetch("/metrics").text)
        for before in ([], ["pause", "1"]):
            if before:
                self.shoal(daemon, *before)
            self.shoal(daemon, "resume", "1")
            self.assertEqual(self.errors(daemon), refusal)
        daemon.stop()
        daemon = self.daemon()
        self.assertEqual(self.errors(daemon), refusal)
        self.assertEqual(self.rows(daemon)[0]["downloaded"], 0)
        filler.unlink()
        self.shoal(daemon, "resume", "1")
        wait_until(lambda: self.rows(daemon)[0]["state"] == "seeding", "the download")
        wait_until((self.downloads / content.name).exists, "the content in its place")
        self.assertEqual(digest(self.downloads / content.name), digest(content))

    def test_what_does_not_fit_can_be_moved_to_another_disk(self):
        content, torrent = self.torrent()
        self.seed(torrent, content)
        self.downloads = self.small_disk("disk", "4m")
        daemon = self.daemon()
        self.shoal(daemon, "add", torrent)
        self.assertEqual(set(self.errors(daemon)), {content.name})
        roomy = self.folder / "roomy"
        daemon.rpc("torrent-set-location", ids=1, location=str(roomy), move=True)
        daemon.wait_for("content moved")
        self.shoal(daemon, "resume", "1")
        wait_until((roomy / content.name).exists, "the content on the other disk")
        self.assertEqual(digest(roomy / content.name), digest(content))

    def test_what_others_will_take_of_the_same_disk_counts(self):
        first, second, elsewhere = (self.torrent(name=name)[1] for name in ("first", "second", "elsewhere"))
        self.downloads = self.small_disk("disk", "8m")
        daemon = self.daemon()
        self.shoal(daemon, "add", first, second)
        self.shoal(daemon, "add", elsewhere, "--dir", self.small_disk("other", "7m"))
        self.assertEqual(set(self.errors(daemon)), {"second"})
        self.assertIn("other active downloads need 6.02 MiB", self.errors(daemon)["second"])
        self.shoal(daemon, "pause", "first")
        self.shoal(daemon, "resume", "second")
        self.assertEqual(self.errors(daemon), {})
        self.shoal(daemon, "resume", "first")
        self.assertEqual(set(self.errors(daemon)), {"first"})
        self.shoal(daemon, "remove", "second")
        self.shoal(daemon, "resume", "first")
        self.assertEqual(self.errors(daemon), {})

    def test_what_others_have_written_does_not_count_twice(self):
        first, second = (self.torrent(3 * MIB, name)[1] for name in ("first", "second"))
        self.downloads = self.small_disk("disk", "7m")
        daemon = self.daemon()
        self.shoal(daemon, "add", first)
        # Bytes that are in its file, and that the daemon has no news of.
        (next(self.downloads.glob(".shoal-*")) / "content" / "first").write_bytes(bytes(2 * MIB))
        self.shoal(daemon, "add", second)
        self.assertEqual(self.errors(daemon), {})

    def test_files_that_are_not_wanted_need_no_room(self):
        (self.folder / "set").mkdir()
        large_file(self.folder / "set" / "large", 6 * MIB)
        large_file(self.folder / "set" / "small", MIB)
        make_torrent(self.folder / "set", self.folder / "set.torrent")
        self.downloads = self.small_disk("disk", "4m")
        daemon = self.daemon()
        self.shoal(daemon, "add", self.folder / "set.torrent", "--files", "small")
        self.assertEqual(self.errors(daemon), {})

    def test_where_content_is_moved_to(self):
        content, torrent = self.torrent()
        self.downloads.mkdir(exist_ok=True)
        (self.downloads / content.name).write_bytes(content.read_bytes())
        daemon = self.daemon()
        self.shoal(daemon, "add", torrent)
        wait_until(lambda: self.rows(daemon)[0]["state"] == "seeding", "the content that is there")
        daemon.rpc("torrent-set-location", ids=1, location=str(self.small_disk("disk", "1m") / "there"), move=True)
        row = wait_until(lambda: [r for r in self.rows(daemon) if r["state"] == "error"], "the failure")[0]
        self.assertIn("No space left on device", row["error"])
        self.assertEqual(digest(self.downloads / content.name), digest(content))

    def test_of_the_state(self):
        content, torrent = self.torrent()
        _, other = self.torrent(MIB, "other.bin")
        seed = self.withholding_seed(torrent, content, pieces=4)
        disk = self.small_disk("disk", "1m")
        self.state = disk
        daemon = self.daemon()
        self.shoal(daemon, "add", torrent)
        self.save_pieces(daemon)
        filler = fill_disk(disk)
        seed.allow(4)  # for the next periodic save to fail

        def complaint():
            fill_disk(disk)  # also what SQLite gives back when it has to
            return [found for found in [page(daemon, "/healthz")] if found[0] != 200]
        status, text = wait_until(complaint, "the complaint")[0]
        before = self.saved(1)
        self.assertEqual(status, 503)
        self.assertIn("No space left on device", text)
        self.assertEqual(page(daemon, "/livez"), (200, "ok\n"), "a restart would lose the state")
        self.assertRegex(daemon.fetch("/metrics").text, "shoal_state_save_failures_total [1-9]")
        self.assertIn("No space left on device", self.shoal(daemon, "add", other, expect=1))
        self.assertEqual([row["id"] for row in self.rows(daemon)], [1])
        self.assertEqual(self.state_table("SELECT number FROM record WHERE number > 0"), [(1,)])
        self.assertEqual(self.saved(1), before, "what was saved before, whole")

        filler.unlink()
        wait_until(lambda: page(daemon, "/healthz") == (200, "ok\n"), "health again")
        wait_until(lambda: self.saved(1) != before, "the state as it is now")
        self.shoal(daemon, "add", other)
        daemon.kill()
        again = self.daemon()
        self.assertEqual([row["name"] for row in self.rows(again)], ["content.bin", "other.bin"])
        self.assertEqual(daemon.output().count("cannot save the state"), 1, "once is enough in the log")


class Kills(DaemonTest):
    def test_at_random_moments_lose_no_torrent(self):
        randomly = random.Random(5)
        torrents = [self.torrent(1 << 16, f"{n}.bin")[1] for n in range(40)]
        answered, removed = {}, set()
        for round_number in range(6):
            daemon = self.daemon("--add-paused")
            names = {row["id"]: row["name"] for row in self.rows(daemon)}
            self.assertEqual({i: n for i, n in names.items() if i in answered}, answered, daemon.output())
            self.assertFalse(removed & names.keys(), "what was removed came back")
            self.assertNotIn("damaged", daemon.output())
            # One whose answer was lost in the kill may be there or not, but as a whole.
            self.assertLessEqual(len(names), len(answered) + 1)
            answered = names
            self.work_until_killed(daemon, torrents, answered, removed, randomly.randrange(1, 12))
        self.assertGreater(len(answered), 6)

    def work_until_killed(self, daemon, torrents, answered, removed, after):
        """Adds and removes; the daemon is killed while it works on the next request, or shortly after the last answer."""
        done = threading.Semaphore(0)

        def work():
            try:
                for number, torrent in enumerate(torrents):
                    if number % 4 == 3 and answered:
                        victim = min(answered)
                        name = answered.pop(victim)  # from here on either is right
                        daemon.rpc("torrent-remove", ids=[victim])
                        removed.add(victim)
                        torrents.append(self.folder / f"{name}.torrent")
                    else:
                        added = daemon.rpc("torrent-add", filename=str(torrent))
                        if "torrent-added" in added:
                            answered[added["torrent-added"]["id"]] = added["torrent-added"]["name"]
                    done.release()
            except (OSError, http.client.HTTPException):
                pass  # killed
        worker = threading.Thread(target=work)
        worker.start()
        for _ in range(after):
            self.assertTrue(done.acquire(timeout=PATIENCE), daemon.output())
        daemon.kill()
        worker.join(PATIENCE)

    def test_in_a_check_of_content_that_was_there_before_change_nothing_of_it(self):
        content, torrent = self.torrent()
        self.seed(torrent, content).wait_for("listening on")
        place = self.downloads / content.name
        place.parent.mkdir()
        theirs = bytearray(content.read_bytes())
        theirs[MIB:2 * MIB] = bytes(MIB)  # the same torrent's, but somebody works on it
        place.write_bytes(theirs)
        daemon = self.daemon()
        self.shoal(daemon, "add", torrent)
        for number in range(2):
            row = wait_until(lambda: [r for r in self.rows(daemon) if r["state"] == "error"], "the refusal to overwrite it")[0]
            self.assertIn("already exists with different content", row["error"])
            wait_until(lambda: self.saved(1)["foreign"], "a note of it in the state folder")
            daemon.kill()
            daemon = self.daemon()
        wait_until(lambda: [r for r in self.rows(daemon) if r["state"] == "error"], "the refusal after a restart")
        self.assertEqual(place.read_bytes(), theirs)
        self.shoal(daemon, "resume", "1")
        wait_until(lambda: self.rows(daemon)[0]["state"] == "seeding", "the difference downloaded")
        self.assertEqual(digest(place), digest(content))


class DamagedState(DaemonTest):
    def test_of_one_torrent_leaves_the_others(self):
        torrents = [self.torrent(1 << 16, f"{n}.bin")[1] for n in range(4)]
        daemon = self.daemon("--add-paused")
        self.shoal(daemon, "add", *torrents)
        self.assertEqual(daemon.stop(), 0)
        self.state_table("UPDATE record SET text = substr(text, 1, 200) WHERE number = 1")
        self.state_table("UPDATE manifest SET bytes = ? WHERE number = 2", b"d4:infode")
        self.state_table("DELETE FROM manifest WHERE number = 3")
        again = self.daemon("--add-paused")
        wait_until(lambda: {row["id"]: row["state"] for row in self.rows(again)} == {2: "error", 3: "error", 4: "paused"},
                   "the fourth torrent's check, and the others' errors")
        rows = {row["id"]: row for row in self.rows(again)}
        self.assertIn("not a valid torrent", rows[2]["error"])
        self.assertIn("add it again", rows[3]["error"])
        self.assertTrue((self.state / "torrents" / "1.json.damaged").exists())
        self.shoal(again, "remove", "2", "3")
        self.shoal(again, "add", torrents[0], torrents[2])
        self.assertEqual([row["id"] for row in self.rows(again)], [4, 5, 6])

    def test_a_file_in_the_place_of_the_control_socket_stays(self):
        precious = self.folder / "precious"
        precious.write_text("precious")
        refused = self.run_program("shoal", "daemon", "--state-dir", self.state, "--download-dir", self.downloads, "--no-rpc-port", "--rpc-socket",
                                   precious, "--listen", "127.0.0.1:0", "--no-dht", "--no-lsd", code=1)
        self.assertIn("precious: Address already in use", refused.stderr)
        self.assertEqual(precious.read_text(), "precious")

    def test_two_daemons_do_not_share_a_state_folder(self):
        self.daemon()
        second = self.run_program("shoal", "daemon", "--state-dir", self.state, "--no-rpc-port", code=1)
        self.assertIn("another daemon is using this state directory", second.stderr)


class FewDescriptors(DaemonTest):
    def test_at_the_start_are_named(self):
        daemon = [program("shoal"), "daemon", "--state-dir", self.state, "--download-dir", self.downloads]
        tracker = [program("shoal-tracker"), "--db", self.folder / "tracker.db"]
        content, torrent = self.torrent(1 << 16)
        seed = [program("shoal"), "seed", torrent, content]
        share = [program("shoal"), "share", content, "-o", self.folder / "shared.torrent"]
        for command in (daemon, tracker, seed, share):
            done = run([*command, "--listen", "127.0.0.1:0"], preexec_fn=lambda: resource.setrlimit(resource.RLIMIT_NOFILE, (18, 18)))
            self.assertEqual(done.returncode, 1, done.stderr)
            self.assertIn("the open file limit is too low: it is 18, but at least 64 are needed: raise it", done.stderr)

    def test_at_the_end_lose_no_torrent(self):
        content, torrent = self.torrent(1 << 16)
        daemon = self.daemon("--add-paused")
        self.shoal(daemon, "add", torrent)
        resource.prlimit(daemon.process.pid, resource.RLIMIT_NOFILE, (3, 3))
        self.assertEqual(daemon.stop(), 0)
        self.assertEqual([row["name"] for row in self.rows(self.daemon())], [content.name])


class WatchFolder(DaemonTest):
    def test_refuses_with_a_reason(self):
        _, torrent = self.torrent(1 << 16)
        _, secret = self.torrent(1 << 16, "secret.bin")
        watch = self.folder / "watch"
        daemon = self.daemon("--watch-dir", watch, "--add-paused")
        (watch / "link.torrent").symlink_to(secret)
        (watch / "notes.txt").write_text("not for the daemon")
        (watch / "empty.torrent").touch()
        (watch / "bad.magnet").write_text("magnet:?xt=urn:btih:short\n")
        (watch / "one.torrent").write_bytes(torrent.read_bytes())
        wait_until((watch / "added" / "one.torrent").exists, "the good one")
        (watch / "twice.torrent").write_bytes(torrent.read_bytes())
        for name, words in [("empty.torrent", "not a valid torrent"), ("bad.magnet", "magnet"), ("twice.torrent", "already has this torrent")]:
            # The daemon writes the reason first, and moves the file then.
            wait_until((watch / "refused" / name).exists, name)
            self.assertIn(words, (watch / "refused" / f"{name}.reason.txt").read_text())
        self.assertEqual(sorted(p.name for p in watch.iterdir()), ["added", "link.torrent", "notes.txt", "refused"])
        self.assertEqual([row["name"] for row in self.rows(daemon)], ["content.bin"])
        wait_until(lambda: 'shoal_watch_files_total{result="refused"} 3\n' in daemon.fetch("/metrics").text, "the count")

    def test_takes_what_lay_there_before_it_started(self):
        _, torrent = self.torrent(1 << 16)
        watch = self.folder / "watch"
        watch.mkdir()
        (watch / "early.torrent").write_bytes(torrent.read_bytes())
        daemon = self.daemon("--watch-dir", watch, "--add-paused")
        wait_until((watch / "added" / "early.torrent").exists, "the look at the whole folder")
        self.assertEqual([row["name"] for row in self.rows(daemon)], ["content.bin"])


class Rates(DaemonTest):
    def test_by_time_of_day(self):
        content, torrent = self.torrent()
        self.seed(torrent, content)
        now = datetime.datetime.now(datetime.timezone.utc)
        rules = [f"{(now + datetime.timedelta(hours=begin)):%H:00}-{(now + datetime.timedelta(hours=end)):%H:00}"
                 for begin, end in [(-2, 3), (6, 9)]]
        config = self.folder / "daemon.toml"

        def rule(span):
            config.write_text(f'[daemon]\nrate = ["{span} down=1kB/s"]\nlimit-down = "50MB/s"\n')
        rule(rules[0])
        daemon = self.daemon("--config", config, environment={"TZ": "UTC"})
        self.shoal(daemon, "add", torrent)
        wait_until(lambda: self.get(daemon, 1, "peersConnected") == 1, "the seed")
        wait_until(lambda: self.get(daemon, 1, "rateDownload") > 0 or self.get(daemon, 1, "haveUnchecked") > 0, "the first block")
        # A hundred minutes to go: what is there now came in at the rule's rate.
        self.assertLess(self.get(daemon, 1, "haveValid"), content.stat().st_size // 2)
        self.assertEqual(daemon.rpc("session-get")["speed-limit-down"], 50_000)
        rule(rules[1])
        daemon.reload()
        daemon.wait_for("configuration reloaded")
        wait_until((self.downloads / content.name).exists, "the download, once the rule is for another hour")


if __name__ == "__main__":
    unittest.main()
