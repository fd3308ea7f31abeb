"""Commands are run into their errors. A message names only options that its command has, or says which other command has them."""

import functools
import re
import unittest

from channel_support import QUICK, ChannelCase, Machine, enter_own_network
from shoal_testing.processes import run
from shoal_testing.programs import Tracker
from shoal_testing.tools import program

OPTION = r"(?<![\w/-])(?:--[a-z][a-z0-9-]*|-[a-z]\b)"
LOCAL = " ".join(QUICK)


def setUpModule():
    enter_own_network()


@functools.cache
def options_of(command):
    """Only the left column of the help counts, not what an explanation mentions."""
    name, *words = command.split()
    text = run([program(name), *words, "--help-all"]).stdout
    columns = re.findall(r"^ {2,6}(-[\w-]+(?:, -[\w-]+)*)", text, re.M)
    return {"--help", *re.findall(OPTION, " ".join(columns))}


class Advice(ChannelCase):
    def execute(self, line):
        name, *words = line.split()
        return run([program(name), *words], cwd=self.folder)

    def check(self, line, expected):
        """`expected` is a part of the message, which proves that the command reached the intended error."""
        with self.subTest(line):
            done = self.execute(line)
            self.assertNotEqual(done.returncode, 0)
            self.assertIn(expected, done.stderr)
            for option in re.finditer(OPTION, done.stderr):
                quoted = re.search(r"'((?:shoal|torrentgen) [a-z-]+|shoal-tracker) [^']*$", done.stderr[:option.start()])
                self.assertIn(option[0], options_of(quoted[1] if quoted else re.match(r"\S+ (channel )?\S+", line)[0]), done.stderr)

    def test_commands_that_read_content(self):
        self.channel()
        for name in ("empty", "links", "keys"):
            (self.folder / name).mkdir()
        (self.folder / "links/outside").symlink_to(self.folder / "empty")
        (self.folder / "keys/copy").write_bytes((self.folder / "camera.key").read_bytes())
        (self.folder / "list").write_text("a\n")
        (self.folder / "today.torrent").write_text("other")
        create, share, publish = "torrentgen create", f"shoal share {LOCAL}", f"shoal publish camera/latest --key camera.key {LOCAL}"
        for command in (create, share, publish):
            self.check(f"{command} empty", "--include")
        for command in (create, share, publish, "shoal push --hosts 127.0.0.1 --to out"):
            self.check(f"{command} links --symlinks keep", "--symlinks follow-outside")
            self.check(f"{command} list --from-list list", "needs a directory")
        for command in (share, publish):
            self.check(f"{command} keys", "--exclude")
        for command in (create, share):
            self.check(f"{command} today", "--force")
            self.check(f"{command} today -o new --piece-size 1000", "--piece-size")
            self.check(f"{command} today -o new --web-seed nowhere", "is not a URL")
            self.check(f"{command} {self.url}/file --presign 1d", "only to s3://")

    def test_commands_that_take_torrents(self):
        rpc = f"--rpc {Machine(self, 'host').rpc}"
        self.assertEqual(self.execute("torrentgen create today").returncode, 0)
        get, add = f"shoal get {LOCAL}", f"shoal add {rpc}"
        for command in (get, add):
            self.check(command, "--from-list")
            self.check(f"{command} today.torrent --files nothing", "--files")
        for command in (get, add, f"shoal wait {rpc}", f"shoal doctor {rpc}"):
            self.check(f"{command} s3://bucket/a.torrent", "--web-seed")
        self.check(f"{get} today.torrent -o new --timeout 1s", "--peer")
        self.content.write_text("other")
        self.check(f"{get} today.torrent", "--force")

    def test_commands_that_call_a_daemon(self):
        rpc = Machine(self, "host", "--rpc-auth", "user:password").rpc
        for command in ("list", "status 1", "top --once", "pause 1", "resume 1", "remove 1", "verify 1", "limit --up 1MB/s", "wait a",
                        "follow", "unfollow a/b"):
            self.check(f"shoal {command} --rpc {rpc}", "--rpc-auth-file")
            self.check(f"shoal {command} --rpc a/b", "not a valid address")
        self.check("shoal fleet list", "--tracker")
        self.check(f"shoal fleet list --rpc {rpc} --site nowhere", "--site")

    def test_channel_commands(self):
        self.check("shoal channel create a/b", "--root")
        self.create()
        self.check("shoal channel register camera/latest", "--token-file")
        self.register()
        for command in (f"publish camera/latest today {LOCAL}", "rollout camera/latest 1", "rollback camera/latest"):
            self.check(f"shoal {command}", "--key")
        self.check("shoal rollout camera/latest 1 --key camera.key", "--staged")
        self.check(f"shoal follow camera/latest --rpc {Machine(self, 'host').rpc}", "--to")

    def test_a_tracker_that_refuses_the_fleet_file(self):
        self.create()
        for name in ("right", "wrong"):
            self.shoal("init", "--tracker", self.url, "-o", name)
        self.tracker.stop()
        self.enterContext(Tracker("--fleet", str(self.folder / "right/fleet.toml"), listen=(f"127.0.0.1:{self.port}",)))
        for command in (f"follow a/b --rpc {Machine(self, 'host').rpc}", "channel latest camera/latest"):
            self.check(f"shoal {command} --fleet wrong/fleet.toml", "copy the current fleet file")

    def test_publish_cannot_create_a_channel_without_the_public_key(self):
        self.shoal("init", "--tracker", self.url, "-o", "fleet", "--no-tls")  # This tracker has no fleet file.
        (self.folder / "fleet/operator/publisher.pub").unlink()
        self.check(f"shoal publish a/b today --fleet fleet/fleet.toml {LOCAL}", "publisher.pub")


if __name__ == "__main__":
    unittest.main()
