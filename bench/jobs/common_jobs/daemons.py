"""The start of each program, and a daemon with many torrents."""

import hashlib
import os
import pathlib

from shoal_testing.sshd import DISK, HOME, SshHost

from .site import ANNOUNCE, Group, Job, Site, Timing, until
from .transfers import PYTHON

_SHOAL = f"shoal daemon --download-dir {DISK} --state-dir {HOME}/shoal"
_TRANSMISSION = f"transmission-daemon --foreground --no-portmap --no-dht -w {DISK} -g {HOME}/transmission"


def complete_torrents(site: Site, host: SshHost, count: int) -> pathlib.Path:
    """Puts their content on the host's disk, and returns the directory of their manifests."""
    manifests = site.folder / "manifests"
    manifests.mkdir()
    for number in range(count):
        name, data = b"clip%05d" % number, os.urandom(1000)
        (host.disk / name.decode()).write_bytes(data)
        info = b"d6:lengthi1000e4:name9:%s12:piece lengthi16384e6:pieces20:%se" % (name, hashlib.sha1(data).digest())
        (manifests / f"{number}.torrent").write_bytes(b"d8:announce%d:%s4:info%se" % (len(ANNOUNCE), ANNOUNCE.encode(), info))
    os.sync()
    return manifests


def listing(site: Site) -> None:
    _, (node,) = site.boot(1)
    site.tracker()
    manifests = complete_torrents(site, node, site.scaled(10_000))
    site.daemon(node)
    site.sh(node, f"shoal add {manifests}; " + until("shoal list --state incomplete | grep 'no matching'", 0.5))
    everything = Job(node, "transmission-remote -l")
    site.compare("list", Job(node, "shoal list"), "transmission-remote", everything)
    site.compare("list-20", Job(node, "shoal list --limit 20"), "transmission-remote", everything)
    site.compare("status", Job(node, "shoal status clip00000"), "transmission-remote by ID", Job(node, "transmission-remote -t 1 -i"))


def torrents(site: Site) -> None:
    _, (node,) = site.boot(1)
    site.tracker()
    count = site.scaled(2000)
    manifests = complete_torrents(site, node, count)

    def measure(daemon: str, add: str, show: str) -> tuple[Timing, Timing]:
        with site.start(node, daemon):
            site.sh(node, until(show))
            adding = site.time_once(Job(node, f"{add}; " + until(f"[ $({show} | grep -c ' 100[.0 ]*%') = {count} ]", 0.2)))
        with site.start(node, daemon):
            return adding, site.time_once(Job(node, until(f"[ $({show} | grep -c clip) = {count} ]", 0.05)))

    ours = measure(_SHOAL, f"shoal add {manifests}", "shoal list")
    theirs = measure(_TRANSMISSION, f"find {manifests} -type f -printf '-a %p\\n' | xargs -n 1000 transmission-remote", "transmission-remote -l")
    for row, our, their in zip(("add", "restart"), ours, theirs, strict=True):
        site.add(row, our, "transmission-daemon", their)


def start_up(site: Site) -> None:
    host, _ = site.boot(0)

    def often(script: str) -> Job:
        return Job(host, f"for _ in {{1..10}}; do {script}; done", repeats=10)

    def start_and_stop(daemon: str, show: str) -> Job:
        return Job(host, f"{daemon} 2>/dev/null & {until(show, 0.005)}; kill $!; wait")

    for name in ("shoal", "shoal-tracker", "torrentgen"):
        site.compare(name, often(f"{name} --version"), "curl --version", often("curl --version"))
    site.compare("daemon", start_and_stop(_SHOAL, "shoal list"), "transmission-daemon", start_and_stop(_TRANSMISSION, "transmission-remote -l"))
    site.daemon(host)
    site.compare("list", often("shoal list"), "transmission-remote", often("transmission-remote -l"))
    site.compare("python", often(f"{PYTHON} -c 'import shoal; shoal.Daemon().torrents()'"),
                 "Python with http.client", often("python3 -c 'import http.client, json'"))


GROUPS = {
    "listing": Group("a daemon with 10,000 torrents, which transmission-remote asks too", ("list", "list-20", "status"), listing),
    "torrents": Group("2,000 complete torrents; Transmission 3.00 sleeps for 0.1 s whenever it checks one", ("add", "restart"), torrents),
    "start-up": Group("--version, and an empty daemon", ("shoal", "shoal-tracker", "torrentgen", "daemon", "list", "python"), start_up),
}
