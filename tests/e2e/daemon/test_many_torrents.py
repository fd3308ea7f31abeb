"""Many torrents at once: made, added to a daemon and downloaded, with some that are bad among them."""

import fcntl
import json
import os
import pty
import resource
import select
import signal
import struct
import subprocess
import termios
import unittest

from blobs_support import COUNT, BlobsTest
from daemon_support import DaemonTest, wait_until
from shoal_testing.processes import PATIENCE, run
from shoal_testing.tools import program, without_vptr_checks


class ManyTorrents(BlobsTest):
    def test_added_to_a_daemon_with_bad_ones_among_them(self):
        origin = self.origin()
        (self.manifests / "broken.torrent").write_text("no manifest")
        names = self.folder / "list"
        names.write_text(f"# ours\n{self.manifests}\n\n{self.folder}/missing.torrent\n")
        self.state, self.downloads = self.folder / "other-state", self.folder / "copies"
        daemon = self.daemon()
        failed = self.run_program("shoal", "add", "--from-list", names, "--json", "--rpc", daemon.rpc_address, code=1)
        self.assertIn("missing.torrent", failed.stderr)
        self.assertIn(f"2 of {COUNT + 2} torrents: could not be added", failed.stderr.splitlines()[-1])
        listed = json.loads(failed.stdout)
        self.assertEqual([entry["source"] for entry in listed if "id" in entry], sorted(map(str, self.manifests.glob("blob-*"))))
        errors = {os.path.basename(entry["source"]): entry["error"] for entry in listed if "id" not in entry}
        self.assertEqual(set(errors), {"broken.torrent", "missing.torrent"})
        self.assertIn("not a valid torrent", errors["broken.torrent"])
        self.assertIn("No such file", errors["missing.torrent"])
        wait_until(lambda: [row["state"] for row in self.rows(daemon)] == ["seeding"] * COUNT, "all of them here too")
        wait_until(lambda: not list(self.downloads.glob(".shoal-*")), "the hidden folders are gone")
        self.assert_copied(self.downloads)
        daemon.kill()
        again = self.daemon()
        self.assertEqual(len(self.rows(again)), COUNT)
        self.assertEqual(origin.stop(), 0)

    def test_a_magnet_link_longer_than_a_files_name_is_added(self):
        daemon = self.daemon()
        link = f"magnet:?xt=urn:btih:{'ab' * 20}&dn=far" + "&tr=http%3A%2F%2F10.0.0.1%2Fannounce" * 8
        names = self.folder / "list"
        names.write_text(f"{link}\n{self.manifests}/blob-00.torrent\n")
        self.shoal(daemon, "add", "--from-list", names)
        self.assertEqual({row["name"] for row in self.rows(daemon)}, {"far", "blob-00"})

    def test_a_torrent_that_is_named_twice_is_downloaded_once(self):
        origin = self.origin()
        (self.manifests / "again.torrent").write_bytes((self.manifests / "blob-00.torrent").read_bytes())
        target = self.folder / "got"
        done = self.run_program("shoal", "get", self.manifests, "-o", target, "--no-dht", "--no-lsd", "--listen", "127.0.0.1:0")
        self.assertIn("specified more than once", done.stderr)
        self.assert_copied(target)
        self.assertEqual(origin.stop(), 0)

    def test_downloaded_a_few_at_a_time(self):
        self.origin()
        (self.manifests / "broken.torrent").write_text("no manifest")
        target = self.folder / "target"
        get = [program("shoal"), "get", self.manifests, "-o", target, "--parallel", "3", "--seed-for", "0", "--json", "--listen", "127.0.0.1:0",
               "--no-dht", "--no-lsd"]
        for already in (False, True):
            done = run(get)
            self.assertEqual(done.returncode, 3, done.stderr)
            events = [json.loads(line) for line in done.stdout.splitlines()]
            self.assertEqual([event["already_complete"] for event in events if event["event"] == "done"], [already] * COUNT)
            self.assertEqual([event["code"] for event in events if event["event"] == "error"], [3])
            self.assert_copied(target)

    def test_torrents_of_several_pieces_share_the_origin(self):
        for blob in self.blobs.iterdir():
            blob.write_bytes(os.urandom(100_000))
        self.run_program("torrentgen", "create", "--each", self.blobs, "-o", self.manifests, "--piece-size", "16KiB", "--force", "-a",
                         self.tracker.announce_url)
        self.origin()
        hosts = {}
        for name in ("one", "two", "three"):
            self.state, self.downloads = self.folder / f"{name}-state", self.folder / name
            hosts[self.downloads] = self.daemon()
        for host in hosts.values():
            self.shoal(host, "add", self.manifests)
        for folder, host in hosts.items():
            wait_until(lambda: [row["state"] for row in self.rows(host)] == ["seeding"] * COUNT, f"all of them in {folder}")
            wait_until(lambda: not list(folder.glob(".shoal-*")), "the hidden folders are gone")
            self.assert_copied(folder)

    def test_get_names_what_is_wrong_and_fetches_the_rest(self):
        self.origin()
        self.twin("blob-07")
        (self.manifests / "broken.torrent").write_text("no manifest")
        (self.manifests / "README").write_text("no torrent at all")
        (self.manifests / "z-again.torrent").write_bytes((self.manifests / "blob-00.torrent").read_bytes())
        names = self.folder / "list"
        names.write_text(f"{self.manifests}\nno such line\n")
        target = self.folder / "got"
        done = self.get("--from-list", names, target=target)
        self.assertEqual(done.returncode, 3, done.stderr)
        self.assertRegex(done.stderr, r"broken\.torrent: not a valid torrent")
        self.assertRegex(done.stderr, r"no such line: No such file")
        self.assertRegex(done.stderr, r"twin\.torrent: has the same content name, blob-07, as .*/blob-07\.torrent:")
        self.assertRegex(done.stderr, r"z-again\.torrent: was specified more than once")
        self.assertNotIn("README", done.stderr)
        self.assert_copied(target)

    def test_add_names_the_torrent_that_is_refused(self):
        daemon = self.daemon("--add-paused")
        (self.manifests / "broken.torrent").write_text("no manifest")
        refused = self.shoal(daemon, "add", self.manifests, "--reuse", "/no/such/folder", expect=2)
        self.assertIn("--reuse", refused)
        refused = self.shoal(daemon, "add", self.manifests, "--dir", "/proc/nowhere", expect=1)
        self.assertRegex(refused, r"broken\.torrent: not a valid torrent")
        for number in range(COUNT):
            self.assertRegex(refused, rf"blob-{number:02}\.torrent: /proc/nowhere")

    def test_the_json_of_add_has_what_failed_however_few_they_are(self):
        daemon = self.daemon("--add-paused")
        one, two, broken = (str(self.manifests / f"{name}.torrent") for name in ("blob-00", "blob-01", "broken"))
        (self.manifests / "broken.torrent").write_text("no manifest")
        reasons = {one: "/proc/nowhere", two: "/proc/nowhere", broken: "not a valid torrent"}
        for torrents, code in [([one, two], 1), ([broken, one], 1), ([one], 1), ([broken], 3)]:
            done = self.run_program("shoal", "add", *torrents, "--dir", "/proc/nowhere", "--json", "--rpc", daemon.rpc_address, code=code)
            listed = json.loads(done.stdout)
            self.assertEqual([entry["source"] for entry in listed], torrents)
            for entry in listed:
                self.assertEqual(set(entry), {"source", "error"})
                self.assertIn(reasons[entry["source"]], entry["error"])
                self.assertEqual(done.stderr.count(entry["error"]), 1, done.stderr)

    def test_a_list_comes_from_standard_input(self):
        origin = self.origin()
        names = f"# two of them\n{self.manifests}/blob-03.torrent\n\n{self.manifests}/blob-05.torrent\n"

        def piped(*args):
            done = subprocess.run([program("shoal"), *args, "--from-list", "-"], input=names, capture_output=True, text=True, timeout=PATIENCE)
            self.assertEqual(done.returncode, 0, done.stderr)

        target = self.folder / "got"
        piped("get", "-o", target, "--seed-for", "0", "--listen", "127.0.0.1:0", "--no-dht", "--no-lsd")
        self.assert_copied(target, 2)
        self.assertEqual(origin.stop(), 0)
        daemon = self.other_daemon(self.folder / "copies", "--add-paused")
        piped("add", "--rpc", daemon.rpc_address)
        self.assertEqual([row["name"] for row in self.rows(daemon)], ["blob-03", "blob-05"])

    def test_list_sorts_and_turns_pages(self):
        daemon = self.daemon("--add-paused")
        _, large = self.torrent(1 << 20, "a-large")
        self.shoal(daemon, "add", self.manifests, large)

        def names(*options):
            return [row["name"] for row in json.loads(self.shoal(daemon, "list", "--json", *options))]

        self.assertEqual(names("--limit", "2"), ["blob-00", "blob-01"])
        self.assertEqual(names("--from", str(COUNT)), [f"blob-{COUNT - 1}", "a-large"])
        self.assertEqual(names("--sort", "size", "--limit", "2"), ["a-large", "blob-00"])
        self.assertEqual(names("--sort", "name", "--from", "3", "--limit", "2"), ["blob-01", "blob-02"])
        self.assertEqual(names("--from", "1000"), [])
        page = self.shoal(daemon, "list", "--from", "11", "--limit", "10").splitlines()
        self.assertEqual([line.split()[-1] for line in page[1:-1]], [f"blob-{number}" for number in range(10, 20)])
        self.assertEqual(page[-1], f"11 to 20 of {COUNT + 1}")
        self.assertIn("--sort", self.shoal(daemon, "list", "--sort", "colour", expect=2))
        self.assertIn("--limit", self.shoal(daemon, "list", "--limit", "0", expect=2))

    def test_top_sorts_and_turns_pages(self):
        daemon = self.daemon("--add-paused")
        _, large = self.torrent(1 << 20, "a-large")
        self.shoal(daemon, "add", self.manifests, large)
        ours, theirs = pty.openpty()
        self.addCleanup(os.close, ours)
        fcntl.ioctl(theirs, termios.TIOCSWINSZ, struct.pack("HHHH", 30, 120, 0, 0))
        # It draws only for a key, so what is shown next is that key's screen.
        top = subprocess.Popen([program("shoal"), "top", "--sort", "id", "--interval", "1h", "--rpc", daemon.rpc_address],
                               stdin=theirs, stdout=theirs)
        self.addCleanup(top.wait)
        self.addCleanup(top.kill)
        os.close(theirs)

        def press(key, name):
            """What is drawn up to the row of that name."""
            os.write(ours, key)
            shown = b""
            while name not in shown:
                self.assertTrue(select.select([ours], [], [], PATIENCE)[0], shown)
                shown += os.read(ours, 1)
            return shown

        press(b"", b"blob-00")
        press(b"n", b"a-large")
        press(b"p", b"blob-00")
        self.assertNotIn(b"blob-39", press(b"s", b"a-large"), "by name it comes first")
        os.write(ours, b"q")
        self.assertEqual(top.wait(PATIENCE), 0)

    def test_a_daemon_refuses_the_second_of_one_name_and_goes_on(self):
        self.origin()
        self.twin("blob-07")
        daemon = self.other_daemon(self.folder / "copies")
        # In the middle, so that there are some to go on with.
        (self.manifests / "twin.torrent").rename(self.manifests / "blob-07.twin.torrent")
        refused = self.shoal(daemon, "add", self.manifests, expect=1)
        self.assertRegex(refused, r"blob-07\.twin\.torrent: .*blob-07: is the destination of another download")
        self.assertIn(f"1 of {COUNT + 1} torrents: could not be added", refused)
        self.wait_for_all_blobs(daemon)
        wait_until(lambda: not list(self.downloads.glob(".shoal-*")), "the hidden folders are gone")
        self.assert_copied(self.downloads)

    def wait_for_full_disk(self, daemon, name):
        row = wait_until(lambda: [row for row in self.rows(daemon) if (row["name"], row["state"]) == (name, "error")], "the full disk")[0]
        self.assertRegex(row["error"], rf"{name}: No space left on device$")

    def test_a_daemon_names_the_blob_whose_disk_is_full_and_finishes_the_others(self):
        self.origin()
        content, large = self.torrent(8 << 20, "large")
        daemon = self.other_daemon(self.folder / "copies")
        disk = self.small_disk("disk", "12m")
        self.shoal(daemon, "add", large, "--dir", disk)
        # The daemon has found room by now, so it is a write that fails.
        (disk / "filler").write_bytes(bytes(8 << 20))
        self.seed(large, content)
        self.shoal(daemon, "add", self.manifests)
        self.wait_for_full_disk(daemon, "large")
        self.wait_for_all_blobs(daemon)
        self.assertRegex(self.shoal(daemon, "list", "--state", "error"), r"^.*\n.* large .*No space left on device.*\n$")
        wait_until(lambda: not list(self.downloads.glob(".shoal-*")), "the hidden folders are gone")
        self.assert_copied(self.downloads)

    def test_a_daemon_fills_a_small_disk_with_whole_blobs(self):
        self.origin()
        _, large = self.torrent(1 << 20, "large")
        daemon = self.other_daemon(self.small_disk("disk", "400k"))
        self.shoal(daemon, "add", large, self.manifests)
        wait_until(lambda: {row["state"] for row in self.rows(daemon)} == {"seeding", "error"}, "each done or refused")
        refused = {row["name"]: row["error"] for row in self.rows(daemon) if row["state"] == "error"}
        for name, error in refused.items():
            self.assertIn(f"No space left on device: {name} needs", error)
        fitting = {*os.listdir(self.blobs), "large"} - set(refused)
        self.assertGreater(len(fitting), 5)
        wait_until(lambda: set(os.listdir(self.downloads)) == fitting, "those that fit, and nothing of the others")
        self.shoal(daemon, "remove", "large")
        subprocess.run(["mount", "-o", "remount,size=8m", self.downloads], check=True)
        self.shoal(daemon, "resume", "all")
        self.wait_for_all_blobs(daemon)
        wait_until(lambda: not list(self.downloads.glob(".shoal-*")), "the hidden folders are gone")
        self.assert_copied(self.downloads)

    def share_each(self, *options):
        return self.start_program("shoal", "share", "--each", self.blobs, "-o", self.folder / "shared", "--tracker", self.tracker.announce_url,
                                  "--listen", "127.0.0.1:0", "--no-dht", "--no-lsd", *options)

    def test_share_each_names_a_bad_blob_at_once_and_serves_the_rest(self):
        (self.blobs / "empty").touch()
        share = self.share_each()
        share.wait_for("listening on")
        self.assertRegex(share.output(), r"shoal: .*empty: there is nothing in it to share")
        self.assertIn(f"{COUNT} torrents in ", share.output())
        got = self.get(self.folder / "shared", target=self.folder / "got")
        self.assertEqual(got.returncode, 0, got.stderr)
        self.assert_copied(self.folder / "got")
        self.assertEqual(share.stop(), 5)
        self.assertIn(f"shoal: 1 of {COUNT + 1} torrents: could not be shared", share.output().splitlines()[-1])

    def test_share_each_tells_of_all_in_one_json_line(self):
        share = self.share_each("--json")
        share.wait_for('"event":"listening"')
        self.assertEqual(self.get(self.folder / "shared", target=self.folder / "got").returncode, 0)
        share.wait_for(r'"uploaded":[1-9]')
        self.assertEqual(share.stop(), 0)
        events = [json.loads(line) for line in share.output().splitlines()]
        self.assertEqual(sorted(event["name"] for event in events if event["event"] == "shared"), sorted(os.listdir(self.blobs)))
        self.assertEqual({(event["name"], event["torrents"], event["bytes"]) for event in events if event["event"] == "seeding"},
                         {("blobs", COUNT, COUNT * 20_000)})
        self.assertEqual(events[-1]["event"], "stopped")

    def test_share_each_drops_a_blob_that_is_changed_while_it_is_served(self):
        share = self.share_each("--json")
        share.wait_for(f'"torrents":{COUNT}')
        with open(self.blobs / "blob-11", "ab") as blob:
            blob.write(b"more")
        share.wait_for(r'"event":"error","name":"blob-11".*"code":6')
        share.wait_for(f'"torrents":{COUNT - 1}')
        self.assertEqual(share.stop(), 6)

    def test_share_each_of_a_folder_that_is_not_there(self):
        failed = self.run_program("shoal", "share", "--each", self.folder / "nowhere", "--json", code=5)
        self.assertIn("nowhere: No such file", json.loads(failed.stdout)["message"])

    def test_get_fills_a_small_disk_with_whole_blobs(self):
        self.origin()
        disk = self.small_disk("disk", "400k")
        full = self.get(self.manifests, "--parallel", str(COUNT), target=disk)
        self.assertEqual(full.returncode, 5, full.stderr)
        here = {path.name for path in disk.iterdir() if not path.name.startswith(".")}
        self.assertGreater(len(here), 5, full.stderr)
        self.assertLess(len(here), COUNT)
        for number in range(COUNT):
            name = f"blob-{number:02}"
            self.assertEqual(name in full.stderr, name not in here, name)
        subprocess.run(["mount", "-o", "remount,size=8m", disk], check=True)
        self.assertEqual(self.get(self.manifests, target=disk).returncode, 0)
        self.assert_copied(disk)

    def test_get_opens_no_more_files_than_it_may(self):
        self.origin()
        target = self.folder / "got"
        few = self.get(self.manifests, target=target, preexec_fn=lambda: resource.setrlimit(resource.RLIMIT_NOFILE, (64, 64)))
        self.assertEqual(few.returncode, 0, few.stderr)
        self.assert_copied(target)

    def test_a_daemon_opens_no_more_files_than_it_may(self):
        self.origin()
        daemon = self.other_daemon(self.folder / "copies", preexec_fn=lambda: resource.setrlimit(resource.RLIMIT_NOFILE, (80, 80)))
        self.shoal(daemon, "add", self.manifests)
        self.assertEqual(self.stopped_blobs(daemon), {})
        wait_until(lambda: not list(self.downloads.glob(".shoal-*")), "the hidden folders are gone")
        self.assert_copied(self.downloads)

    def test_an_origin_opens_no_more_files_than_it_may(self):
        origin = self.origin(preexec_fn=lambda: resource.setrlimit(resource.RLIMIT_NOFILE, (80, 80)))
        daemon = self.other_daemon(self.folder / "copies")
        self.shoal(daemon, "add", self.manifests)
        self.wait_for_all_blobs(daemon)
        self.assertEqual({row["state"] for row in self.rows(origin)}, {"seeding"})

    def stopped_blobs(self, daemon):
        """Their errors by name, once all the others are complete."""
        wait_until(lambda: {row["state"] for row in self.rows(daemon)} <= {"seeding", "error"}, "each done or stopped")
        return {row["name"]: row["error"] for row in self.rows(daemon) if row["state"] == "error"}

    @without_vptr_checks()
    def test_a_daemon_that_runs_out_of_descriptors_names_each_blob_and_goes_on(self):
        daemon = self.other_daemon(self.folder / "copies")
        pid = daemon.process.pid
        plenty = resource.prlimit(pid, resource.RLIMIT_NOFILE)
        # Nobody sends them yet, so each keeps the descriptor of its lock.
        resource.prlimit(pid, resource.RLIMIT_NOFILE, (len(os.listdir(f"/proc/{pid}/fd")) + COUNT // 2, plenty[1]))
        done = run([program("shoal"), "add", self.manifests, "--json", "--rpc", daemon.rpc_address])
        resource.prlimit(pid, resource.RLIMIT_NOFILE, plenty)
        self.assertEqual(done.returncode, 1, done.stderr)
        listed = json.loads(done.stdout)
        refused = [entry for entry in listed if "error" in entry]
        self.assertEqual(len(listed), COUNT)
        self.assertLess(len(refused), COUNT)
        for entry in refused:
            self.assertRegex(entry["error"], r"blob-\d\d\.torrent: .*Too many open files")
        self.assertEqual([row["name"] for row in self.rows(daemon)], [entry["name"] for entry in listed if "id" in entry])
        self.share_each()
        self.assertEqual(self.stopped_blobs(daemon), {})
        self.shoal(daemon, "add", *(entry["source"] for entry in refused))
        self.wait_for_all_blobs(daemon)
        wait_until(lambda: not list(self.downloads.glob(".shoal-*")), "the hidden folders are gone")
        self.assert_copied(self.downloads)

    def test_get_does_not_read_again_what_it_has_put_into_place(self):
        self.origin()
        disk = self.mount(self.folder / "disk", "-o", "bind,strictatime", self.folder / "disk")  # on tmpfs, everything is read again
        get = self.start_program("shoal", "get", self.manifests, "-o", disk, "--parallel", "4", "--limit-down", "200kB/s", "--seed-for", "0",
                                 "--listen", "127.0.0.1:0", "--no-dht", "--no-lsd")
        get.wait_for(r"(?s)(verified.*){5}")
        get.stop(signal.SIGKILL)
        # The kill may come between the renaming of a further file and the note that it is verified.
        reported = "".join(line for line in get.output().splitlines() if "verified" in line)
        here = [path for path in disk.iterdir() if path.name in reported]
        self.assertGreaterEqual(len(here), 5)
        touched = here.pop()
        touched.write_bytes(touched.read_bytes())
        os.utime(touched, ns=(1, 1))
        for path in here:
            path.stat()
        before = {path: path.stat().st_atime_ns for path in [*here, touched]}
        self.assertEqual(self.get(self.manifests, target=disk).returncode, 0)
        self.assertEqual({path.name: path.stat().st_atime_ns for path in here}, {path.name: before[path] for path in here})
        self.assertNotEqual(touched.stat().st_atime_ns, before[touched], "somebody wrote to it")
        self.assert_copied(disk)

    def test_the_largest_first(self):
        self.origin()
        (self.folder / "large").write_bytes(os.urandom(400_000))
        self.run_program("torrentgen", "create", self.folder / "large", "-o", self.manifests / "z-large.torrent")
        done = self.get(self.manifests, "--sort", "size", "--parallel", "1", "--timeout", "2s", "--json", target=self.folder / "got")
        first = next(event for event in map(json.loads, done.stdout.splitlines()) if event["event"] == "metadata")
        self.assertEqual(first["name"], "large")

    def test_add_begins_with_the_largest(self):
        _, large = self.torrent(1 << 20, "large")
        daemon = self.daemon("--add-paused")
        self.shoal(daemon, "add", self.manifests, large, "--sort", "size")
        self.assertEqual([row["name"] for row in self.rows(daemon)], ["large", *sorted(os.listdir(self.blobs))])
        self.assertIn("--sort", self.shoal(daemon, "add", large, "--sort", "colour", expect=2))

    def test_get_begins_with_those_that_are_named_before_their_folder(self):
        self.origin()
        urgent = ["blob-31", "blob-17"]
        done = self.get(*(self.manifests / f"{name}.torrent" for name in urgent), self.manifests, "--parallel", "1", "--json",
                        target=self.folder / "got")
        self.assertEqual(done.returncode, 0, done.stderr)
        events = [json.loads(line) for line in done.stdout.splitlines()]
        self.assertEqual([event["name"] for event in events if event["event"] == "done"],
                         urgent + sorted(set(os.listdir(self.blobs)) - set(urgent)))
        self.assertNotIn("specified more than once", done.stdout + done.stderr)

    def test_priorities_are_shown_changed_and_kept(self):
        daemon = self.daemon("--add-paused")
        self.shoal(daemon, "add", self.manifests / "blob-00.torrent", "--priority", "high")
        self.shoal(daemon, "add", self.manifests / "blob-01.torrent")
        self.assertIn("changed 2 blob-01", self.shoal(daemon, "limit", "blob-01", "--priority", "low"))
        self.assertIn("no torrent was specified", self.shoal(daemon, "limit", "--priority", "low", expect=2))
        self.assertRegex(self.shoal(daemon, "status", "blob-00"), r"priority +high")
        self.remote(daemon, "-t", "2", "-Bn")
        self.assertEqual([row["priority"] for row in self.rows(daemon)], ["high", "normal"])
        wait_until(lambda: self.saved(2)["settings"]["priority"] == 0, "the change is saved")
        daemon.kill()
        again = self.daemon()
        self.assertEqual([row["priority"] for row in self.rows(again)], ["high", "normal"])


class MoreThanAreUnderWay(DaemonTest):
    """Torrents that nobody has: two hundred are under way for a while, the others wait."""

    def setUp(self):
        super().setUp()
        blobs = self.folder / "blobs"
        blobs.mkdir()
        for number in range(260):
            (blobs / f"blob-{number:03}").write_bytes(b"%d" % number)
        self.manifests = self.folder / "manifests"
        self.run_program("torrentgen", "create", "--each", blobs, "-o", self.manifests)
        self.blobs = blobs

    def test_one_is_removed_and_one_is_urgent_while_they_wait(self):
        urgent = self.folder / "urgent"
        urgent.write_bytes(b"now")
        self.run_program("torrentgen", "create", urgent, "-o", self.folder / "urgent.torrent")
        daemon = self.daemon()
        # One request, and none of the daemon's ticks in between.
        self.shoal(daemon, "add", self.manifests, self.folder / "urgent.torrent", "--priority", "normal")
        self.shoal(daemon, "remove", "blob-259")
        self.shoal(daemon, "limit", "urgent", "--priority", "high")
        wait_until(lambda: {row["name"]: row["state"] for row in self.rows(daemon)}["urgent"] == "no peers", "the urgent one under way")
        wait_until(lambda: {row["state"] for row in self.rows(daemon)} == {"no peers"}, "the others too")
        self.assertEqual(len(self.rows(daemon)), 260)

    def test_all_come_through_a_watch_folder(self):
        watch = self.folder / "watch"
        watch.mkdir()
        (self.manifests / "blob-200.broken.torrent").write_text("no manifest")
        manifests = sorted(self.manifests.glob("*.torrent"))
        # Some wait for the daemon, the others come while it runs.
        for manifest in manifests[:100]:
            manifest.rename(watch / manifest.name)
        daemon = self.daemon("--watch-dir", watch)
        for manifest in manifests[100:]:
            manifest.rename(watch / manifest.name)
        wait_until(lambda: not list(watch.glob("*.torrent")), "all are put away")
        self.assertEqual(sorted(row["name"] for row in self.rows(daemon)), sorted(os.listdir(self.blobs)))
        self.assertEqual(len(os.listdir(watch / "added")), 260)
        self.assertEqual([path.name for path in (watch / "refused").glob("*.torrent")], ["blob-200.broken.torrent"])


if __name__ == "__main__":
    unittest.main()
