"""Joining hosts to a fleet, and the releases of a channel."""

import functools
import itertools
import json
import os
import pathlib

from harness import content
from shoal_testing.sshd import BIN, DISK, SshHost
from shoal_testing.web import WebClient

from .site import Group, Job, Site, on_each, small_files, until

_INIT = "shoal init --tracker http://10.77.0.1:6969/announce"


def join_command(nodes: list[SshHost]) -> str:
    return f"shoal fleet join --hosts 'node[1-{len(nodes)}]' --follow a/b"


def rsync_release(source: pathlib.Path, nodes: list[SshHost]) -> str:
    """What stands for a channel without shoal: a copy beside the last one, and a new link."""
    return "new=$RANDOM$RANDOM; " + on_each(nodes, f"rsync -a --link-dest=../current/ {source}/ $host:{DISK}/$new/ && "
                                                   f"ssh -n $host ln -sfn $new {DISK}/current")


def new_link(control: SshHost, nodes: list[SshHost]) -> Job:
    return Job(control, on_each(nodes, f"ssh -n $host ln -sfn older {DISK}/link"))


def join(site: Site) -> None:
    control, nodes = site.boot(8, ordinary_user=True, bare=True)
    site.sh(control, _INIT)
    login = Job(control, on_each(nodes, "ssh -n $host true"))
    site.compare("first", Job(control, join_command(nodes), once=True),
                 "scp of the program", Job(control, on_each(nodes, f"scp {BIN}/shoal $host:{DISK} && ssh -n $host true"), once=True), needed=True)
    site.compare("again", Job(control, join_command(nodes)), "a login", login)
    site.compare("status", Job(control, "shoal fleet status"), "a login", login)
    site.compare("leave", Job(control, f"shoal fleet leave --hosts 'node[1-{len(nodes)}]' --delete-content", once=True), "a login", login)


def release_tiny(site: Site) -> None:
    control, nodes = site.boot(4, ordinary_user=True)
    site.sh(control, f"{_INIT}; {join_command(nodes)}")
    source, numbers = site.folder / "model", itertools.count(1)
    source.mkdir()

    def change() -> int:
        """Returns the number that the release will have."""
        content.random_file(source / "file", 4000)
        site.sh(control, "sleep 1")  # rsync compares whole seconds, and publish waits for a file that has just changed
        return next(numbers)

    def publish(options: str) -> None:
        site.sh(control, f"echo {change()} >number; shoal publish a/b {source} {options}")

    def stage() -> None:
        publish("--staged")
        site.sh(control, "shoal rollout a/b $(<number) --staged")

    ours, link = Job(control, f"shoal publish a/b {source} --wait", change), new_link(control, nodes)
    rsync = Job(control, rsync_release(source, nodes), lambda: content.random_file(source / "file", 4000))
    site.compare("publish", ours, "rsync and ln", rsync, needed=True)
    site.start(control, "shoal daemon")
    site.sh(control, until("shoal list"))
    site.compare("by-daemon", Job(control, ours.script, change), "rsync and ln", rsync)
    site.compare("rollout", Job(control, "shoal rollout a/b $(<number)", stage), "ssh and ln", link)
    site.compare("waves", Job(control, "shoal rollout a/b $(<number) --waves 25%,50%,100%", stage, once=True), "ssh and ln", link)
    site.compare("rollback", Job(control, "shoal rollback a/b --wait", lambda: publish("--wait")), "ssh and ln", link)


def release_tree(site: Site) -> None:
    control, nodes = site.boot(2, ordinary_user=True)
    site.sh(control, f"{_INIT}; {join_command(nodes)}")
    source = small_files(site.folder / "model", site.scaled(50_000), 2000)
    once = functools.partial(Job, control, before=os.sync, once=True)
    for size, row in enumerate(("first", "one-changed"), 100):
        content.random_file(source / "config", size)
        ours, theirs = (site.time_once(once(script)) for script in (f"shoal publish a/b {source} --wait", rsync_release(source, nodes)))
        site.add(row, ours, "rsync --link-dest and ln", theirs)
    site.compare("rollback", once("shoal rollback a/b --wait"), "ssh and ln", new_link(control, nodes))


def status(site: Site) -> None:
    host, _ = site.boot(0, ordinary_user=True)
    site.sh(host, _INIT)
    site.start(host, "shoal-tracker --db :memory:").wait_for("listening")
    site.sh(host, f"shoal publish a/b {content.random_file(site.folder / 'file', 4000)} --seed-for 0s")
    bearer = "Bearer " + (host.home / ".config/shoal/operator/admin.token").read_text().strip()
    tracker = WebClient(6969, host=host)
    for number in range(site.scaled(1000)):
        who = {"host": f"{number:016x}", "name": f"gpu{number}"}
        report = json.dumps({**who, "labels": [], "state": "healthy", "why": "", "current": 1, "newest": 1, "sequence": 1})
        body = json.dumps({**who, "zone": f"zone{number % 25}", "reports": [{"channel": "a/b", "body": report}]})
        tracker.fetch("/api/v1/hosts", "POST", body.encode(), {"Authorization": bearer})
    curl = Job(host, f"curl -sf -H 'Authorization: {bearer}' 127.0.0.1:6969/api/v1/hosts")
    for row, words in (("channel", "channel status a/b"), ("hosts", "channel hosts a/b"), ("fleet", "fleet status")):
        site.compare(row, Job(host, f"shoal {words}"), "curl of the host list", curl)


GROUPS = {
    "join": Group("8 hosts without shoal", ("first", "again", "status", "leave"), join),
    "release-tiny": Group("4 kB to 4 followers", ("publish", "by-daemon", "rollout", "waves", "rollback"), release_tiny),
    "release-tree": Group("50,000 files of 2 kB to 2 followers", ("first", "one-changed", "rollback"), release_tree),
    "status": Group("the reports of 1,000 hosts", ("channel", "hosts", "fleet"), status),
}
