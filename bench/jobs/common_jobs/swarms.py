"""shoal among standard clients, and with a DHT instead of a tracker."""

import contextlib
import functools
import shlex

from harness import content
from shoal_testing.clients import aria2
from shoal_testing.network import host_qdisc, switch_qdisc
from shoal_testing.processes import wait_until
from shoal_testing.sshd import DISK
from shoal_testing.tools import program

from .site import ANNOUNCE, Group, Job, Site, Timing, until

MBIT = 1_000_000


def mixed(site: Site) -> None:
    origin, (slow, *fast) = site.boot(3)
    network = site.cluster.network
    site.tracker()

    def limit(rate: int, *links: object) -> None:
        network.shape_all([(link, host_qdisc(rate), switch_qdisc(rate)) for link in links])

    def last_client(seed: str, ready: str, slow_options: str) -> Timing:
        # New content gives each round its own swarm.
        file, manifest = content.random_file(site.folder / "file", site.scaled(60_000_000)), site.folder / "file.torrent"
        site.sh(origin, f"torrentgen create {file} -a {ANNOUNCE} -f -o {manifest}")
        marks = [site.folder / f"{host.name}.done" for host in fast]
        for host in (slow, *fast):
            site.sh(host, f"rm -rf {DISK}/* {DISK}/.[!.]* {site.folder}/*.done")
        with contextlib.ExitStack() as stack:
            stack.enter_context(site.start(origin, seed.format(manifest=manifest, file=file))).wait_for(ready)
            before = network.traffic()[slow.link.cards[0]].received
            stack.enter_context(site.start(slow, f"shoal get {manifest} -o {DISK} --seed-for 1h {slow_options}"))
            wait_until(lambda: network.traffic()[slow.link.cards[0]].received > before + 200_000, "the slow host downloads")
            for host in fast:
                client = aria2.command(manifest, DISK, "--seed-ratio=0.0", "--quiet", f"--on-bt-download-complete={hook}")
                stack.callback(site.start(host, shlex.join(map(str, client))).kill)
            timing = site.time_once(Job(origin, "; ".join(until(f"[ -e {mark} ]") for mark in marks)))
        return timing

    hook = site.folder / "hook"
    hook.write_text(f"#!/bin/sh\ntouch {site.folder}/$(uname -n).done\n")
    hook.chmod(0o755)
    seeds = (("shoal seed {manifest} {file}", "listening on"), (f"{program('libtorrent_peer')} {{manifest}} {site.folder}", "seeding"))
    limit(400 * MBIT, *(host.link for host in fast))
    for row, origin_rate, slow_rate, options in (("slow-link", 400, 4, ""), ("rate-limit", 400, 400, "--limit-down 4Mbit/s"), ("slow-origin", 100, 4, "")):
        if site.wants(row):
            limit(origin_rate * MBIT, origin.link)
            limit(slow_rate * MBIT, slow.link)
            ours, theirs = (site.median(functools.partial(last_client, *seed, options)) for seed in seeds)
            site.add(row, ours, "a libtorrent seed", theirs)


def dht(site: Site) -> None:
    control, (seed, receiver) = site.boot(2)
    clips = site.folder / "clips"
    clips.mkdir()
    site.tracker()
    site.start(control, "shoal dht-node --listen 10.77.0.1:6881").wait_for("6881")

    def fetch_all(seed_options: str, get_options: str) -> Timing:
        for number in range(site.scaled(40)):
            content.random_file(clips / f"clip{number}", 100_000)
        site.sh(receiver, f"rm -rf {DISK}/* {site.folder}/manifests")
        with site.start(seed, f"shoal share --each {clips} -o {site.folder}/manifests --no-lsd {seed_options}") as sharing:
            sharing.wait_for("listening on")
            site.sh(receiver, "sleep 2")
            return site.time_once(Job(receiver, f"shoal get {site.folder}/manifests -o {DISK} --no-lsd --seed-for 0 --timeout 2m {get_options}"))

    bootstrap = "--dht-bootstrap 10.77.0.1:6881"
    site.add("get", site.median(lambda: fetch_all(bootstrap, bootstrap)), "a tracker", site.median(lambda: fetch_all(f"-t {ANNOUNCE} --no-dht", "--no-dht")))


GROUPS = {
    "mixed": Group("the last of two aria2 clients with 60 MB at 400 Mbit/s, which join after a shoal host with 4 Mbit/s; a slow origin has 100 Mbit/s",
                   ("slow-link", "rate-limit", "slow-origin"), mixed),
    "dht": Group("40 torrents of 100 kB, whose seed has run for two seconds", ("get",), dht),
}
