"""A daemon that follows a channel, killed while it fetches a release and switches to it."""

import base64

from shoal_testing.processes import Background, run, wait_until
from shoal_testing.programs import Tracker
from shoal_testing.tools import program

from .daemons import Daemon
from .scenario import require, tree


class Channel:
    """Two releases, the old and the new content of the scenarios: a tracker that has them, and seeds of both."""

    def __init__(self, shared, name="channel"):
        self.folder = shared.folder / name
        self.folder.mkdir()
        token = self.folder / "token"
        token.write_text("a-long-admin-token")
        token.chmod(0o600)
        # Killed followers stay listed for 2.5 intervals. If more than 20 are listed, the tracker's answer may leave out the publisher.
        self.tracker = Tracker("--interval", "5s", "--admin-token-file", token)
        self.announce = self.tracker.announce_url
        self.processes = [self.tracker]
        for name in ("root", "camera"):
            self.shoal("key", "new", name)
        self.shoal("channel", "create", "camera", "--root", "root.key", "--publisher", "camera.pub", "--tracker", self.announce)
        self.shoal("channel", "register", "camera", "--admin-token-file", "token")
        for number, content in enumerate((shared.old_content, shared.content), 1):
            publisher = Background([program("shoal"), "publish", "camera.channel", content, "--key", "camera.key", "--seed-for", "1h", "--no-dht", "--no-lsd",
                                    "--listen", "127.0.0.1:0"], self.folder / f"publisher{number}.log", cwd=self.folder)
            self.processes.append(publisher)
            publisher.wait_for(f"release {number}\\n")
        self.file = base64.b64encode((self.folder / "camera.channel").read_bytes()).decode()

    def shoal(self, *words):
        done = run([program("shoal"), *words], cwd=self.folder)
        require(done.returncode == 0, done.stderr)

    def ask(self, query, put=None):
        return self.tracker.fetch(f"/api/v1/channels/camera?{query}", "PUT" if put else "GET", put).body

    def point(self, release):
        self.shoal("rollback", "camera", "--key", "camera.key", "--release", release)

    def close(self):
        for process in reversed(self.processes):
            process.stop()


class DaemonFollow(Daemon):
    """Whoever opens `current` finds the old release or the new one, whole, and never nothing."""

    PLACE, KEPT = "link", {".release-1", ".release-2"}

    def prepare(self):
        super().prepare()
        if not hasattr(self.shared, "channel"):
            self.shared.channel = Channel(self.shared)
        self.channel = self.shared.channel
        self.channel.point(1)

    def healthy(self, daemon, release):
        def there():
            views = daemon.rpc("channel-get")["channels"]
            return [view["state"] for view in views if view["newest"] == release] == ["healthy"]
        wait_until(there, f"release {release}")

    def steps(self, daemon):
        daemon.rpc("channel-follow", channel=self.channel.file, folder=str(self.target), place=self.PLACE)
        self.confirmed.append("followed")
        self.healthy(daemon, 1)
        self.confirmed.append("old")
        self.channel.point(2)
        self.healthy(daemon, 2)
        self.confirmed.append("new")

    def check_at_once(self):
        if self.power_cut:
            return  # what the disk lost is found and fetched again
        current = self.target / "current"
        there = current.exists()
        require(there or "old" not in self.confirmed, "there is no current release any more")
        if there:
            require(tree(current) in (self.shared.old, self.shared.new), f"a mixture: {sorted(tree(current))}")
            require("new" not in self.confirmed or tree(current) == self.shared.new, "a confirmed switch is undone")

    def check_again(self, daemon):
        if not daemon.rpc("channel-get")["channels"]:
            require("followed" not in self.confirmed, "a confirmed channel is not followed any more")
            return
        self.channel.point(2)  # it may not have been said before the kill
        self.healthy(daemon, 2)
        require(tree(self.target / "current") == self.shared.new, "the new release is not as it was published")
        trees = [path for path in (self.target / "current", self.target / ".tree-1") if path.is_dir() and not path.is_symlink()]
        kept = self.KEPT | {f".linked-{tree.stat().st_ino}" for tree in trees}
        wait_until(lambda: {path.name for path in self.target.glob(".*")} <= kept, "nothing hidden left")


class DaemonExchange(DaemonFollow):
    """The same where `current` is a folder."""

    PLACE, KEPT = "exchange", {".release-1", ".release-2", ".tree-1"}
