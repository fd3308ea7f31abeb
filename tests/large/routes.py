"""The two kinds of large content, and the routes that carry them."""

import contextlib
import os
import shutil
import time

from shoal_testing.processes import Background, wait_until
from shoal_testing.programs import Daemon, Tracker
from shoal_testing.tools import program
from shoal_testing.web import bearer
from usage import Usage

TOKEN = "a-long-admin-token"
LOCAL = ("--no-dht", "--no-lsd", "--listen", "127.0.0.1:0")


def make_sparse(path, size):
    with open(path, "wb") as file:
        file.truncate(size)


class Model:
    """Shards of up to 5 GB that consist of holes."""

    SENDER_OPTIONS = ("--limit-up", "50MB/s")  # What arrives takes memory.
    IS_DELIVERED = False

    def __init__(self, path, scale):
        self.path, self.files = path, max(1, round(300 * scale))
        self.shard = int(1.5e12 * scale / self.files)
        path.mkdir()
        for number in range(self.files):
            make_sparse(path / f"model-{number:05}.safetensors", self.shard)

    def __str__(self):
        return f"{self.files * self.shard / 1e9:,.1f} GB"


class SmallFiles:
    """Files of 1,000 bytes, a thousand in each directory."""

    SENDER_OPTIONS = ()
    IS_DELIVERED = True

    def __init__(self, path, scale):
        self.path, self.files = path, round(1e6 * scale)
        for number in range(self.files):
            if number % 1000 == 0:
                directory = path / "train" / f"class-{number // 1000:04}"
                directory.mkdir(parents=True)
            make_sparse(f"{directory}/image-{number:09}.jpeg", 1000)

    def __str__(self):
        return f"{self.files:,} files"


class Site(contextlib.ExitStack):
    """Runs and measures the programs of one route, in a directory that has a file system of its own."""

    def __init__(self, directory, content, timeout):
        super().__init__()
        self.directory, self.content, self.timeout = directory, content, timeout
        self.to = directory / "to"
        self.usages = {}
        self.programs = []
        self.environment = {**os.environ, "HOME": str(directory), "XDG_CACHE_HOME": str(directory / "cache")}

    def watch(self, label, pid):
        self.usages[label] = self.enter_context(Usage(pid))

    def add(self, label, running):
        self.programs.append(self.enter_context(running))
        if label:
            self.watch(label, running.process.pid)
        return running

    def start(self, label, name, *words):
        """A program without a label is not measured."""
        log = self.directory / f"{len(self.programs)}.log"
        return self.add(label, Background([program(name), *words], log, cwd=self.directory, env=self.environment))

    def run(self, label, name, *words):
        self.require_success(self.start(label, name, *words))

    def require_success(self, running):
        assert running.wait(self.timeout) == 0, self.logs()

    def logs(self):
        return "\n".join(f"{' '.join(running.args[1:2])}: {running.output()[-500:]}" for running in self.programs)

    def tracker(self):
        return self.add("shoal-tracker", Tracker("--admin-token", TOKEN, db=self.directory / "tracker.db", env=self.environment))

    def daemon(self):
        return self.add("shoal daemon", Daemon(self.directory / "state", self.to, env=self.environment))

    def expect_content(self, receiver, tree):
        """`receiver` is a command that succeeds when `tree` is complete."""
        if self.content.IS_DELIVERED:
            self.require_success(receiver)
            files = sum(len(names) for _, _, names in os.walk(tree))
            assert files == self.content.files, f"{files} files have arrived"
            return
        deadline = time.monotonic() + self.timeout
        while sum(path.lstat().st_blocks * 512 for path in self.to.rglob("*.safetensors")) < 64 << 20:
            assert receiver.process.poll() is None and time.monotonic() < deadline, self.logs()
            time.sleep(0.2)

    def share(self, tracker):
        """Returns the magnet link, and writes content.torrent."""
        share = self.start("shoal share", "shoal", "share", self.content.path, "--tracker", tracker.announce_url, *LOCAL,
                           *self.content.SENDER_OPTIONS)
        return share.wait_for(r"(magnet:\?[^'\s]*)['\s]", self.timeout)[1]


def register(site):
    tracker = site.tracker()
    site.run("torrentgen create", "torrentgen", "create", site.content.path, "--announce", tracker.announce_url, "-o", "content.torrent")
    tracker.fetch("/api/v1/torrents", "POST", (site.directory / "content.torrent").read_bytes(), bearer(TOKEN))


def share(site):
    """Three receivers in turn get the content from one `shoal share`."""
    link = site.share(site.tracker())
    for label, torrent in (("shoal get FILE", "content.torrent"), ("shoal get MAGNET", link)):
        get = site.start(label, "shoal", "get", torrent, "-o", site.to, "--seed-for", "0", *LOCAL)
        site.expect_content(get, site.to / "content")
        get.stop()
        shutil.rmtree(site.to)
    rpc = ("--rpc", site.daemon().rpc_address)
    site.run("shoal add", "shoal", "add", "content.torrent", *rpc)
    site.expect_content(site.start(None, "shoal", "wait", "content", *rpc), site.to / "content")


def publish(site):
    tracker = site.tracker()
    (site.directory / "token").write_text(TOKEN)
    (site.directory / "token").chmod(0o600)
    for key in ("root", "publisher"):
        site.run(None, "shoal", "key", "new", key)
    site.run(None, "shoal", "channel", "create", "large", "--root", "root.key", "--publisher", "publisher.pub", "--tracker", tracker.announce_url)
    site.run(None, "shoal", "channel", "register", "large", "--token-file", "token")
    rpc = ("--rpc", site.daemon().rpc_address)
    site.run(None, "shoal", "follow", "large.channel", "--to", site.to, *rpc)
    site.start("shoal publish", "shoal", "publish", "large", site.content.path, "--key", "publisher.key", "--token-file", "token",
               "--seed-for", "1d", *LOCAL, *site.content.SENDER_OPTIONS).wait_for("published: ", site.timeout)
    site.expect_content(site.start(None, "shoal", "wait", "large", "--release", "1", *rpc), site.to / "current")


def push(site):
    launcher, pid = site.directory / "login", site.directory / "pid"
    launcher.write_text(f'#!/bin/sh\nshift; echo $$ >{pid}.new; mv {pid}.new {pid}; exec sh -c "exec $*"\n')
    launcher.chmod(0o755)
    origin = site.start("the origin", "shoal", "push", site.content.path, "--to", site.to, "--hosts", "127.0.0.1", "--launcher", launcher,
                        "--remote-program", program("shoal"), *site.content.SENDER_OPTIONS)
    wait_until(lambda: pid.exists() or origin.process.poll() is not None, "the host's login", site.timeout)
    assert pid.exists(), site.logs()
    site.watch("the host", int(pid.read_text()))
    site.expect_content(origin, site.to / "content")


ROUTES = {route.__name__: route for route in (register, share, publish, push)}
