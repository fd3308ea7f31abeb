"""push, get and the mirror, and the commands that only read local files."""

import contextlib
import functools
import hashlib
import os
import re

from harness import REPOSITORY, command, content, machine
from shoal_testing.nginx import Nginx
from shoal_testing.sshd import DISK, SshHost
from shoal_testing.tools import tool

from .site import ANNOUNCE, Group, Job, Site, Timing, on_each, small_files, until

# The module keeps its bytecode between runs, as an installed one does.
PYTHON = f"PYTHONPATH={REPOSITORY}/packaging/python PYTHONPYCACHEPREFIX=$TMPDIR/compiled PYTHONDONTWRITEBYTECODE= python3"


def serve_files(site: Site, host: SshHost) -> None:
    """nginx serves the directory www on port 8080."""
    server = Nginx(site.folder, site.folder / "www", "listen 8080; access_log off; sendfile on;", host=host)
    site.stack.enter_context(contextlib.closing(server))


def push_tiny(site: Site) -> None:
    control, nodes = site.boot(8)
    file = site.folder / "file"
    change = functools.partial(content.random_file, file, 4000)
    for count in (1, 8):
        site.compare(f"hosts-{count}", Job(control, f"shoal push {file} --to {DISK}/{count} --hosts 'node[1-{count}]'", change),
                     "rsync", Job(control, on_each(nodes[:count], f"rsync -aI {file} $host:{DISK}/rsync"), change))


def get_file(size: int, site: Site) -> None:
    control, (node,) = site.boot(1)
    (site.folder / "www").mkdir()
    file, manifest = content.random_file(site.folder / "www/file", site.scaled(size)), site.folder / "file.torrent"
    site.tracker()
    serve_files(site, control)
    site.compare("create", Job(control, f"torrentgen create {file} -a {ANNOUNCE} -f -o {manifest}", os.sync),
                 "mktorrent", Job(control, f"rm -f other.torrent; mktorrent -o other.torrent {file}"), needed=True)
    site.start(control, f"shoal seed {manifest} {file}").wait_for("listening on")

    def empty() -> None:
        site.sh(node, f"shoal remove all --delete-content || true; {until(f'rm -rf {DISK}/* {DISK}/.[!.]*')}; sync")

    # shoal flushes what it delivers.
    curl = Job(node, f"curl -sfo {DISK}/file control:8080/file; sync {DISK}/file", empty)
    get = f"shoal get {manifest} -o {DISK}"
    site.compare("get", Job(node, get, empty), "curl and sync", curl)
    site.compare("again", Job(node, get, lambda: site.sh(node, get)), "sha1sum", Job(node, f"sha1sum {DISK}/file", once=True))
    magnet = site.sh(control, f"torrentgen magnet {manifest}").strip()
    site.compare("magnet", Job(node, f"shoal get '{magnet}' -o {DISK}", empty), "curl and sync", curl)
    site.daemon(node)
    commands = Job(node, f"shoal add {manifest}; shoal wait file", empty)
    site.compare("daemon", commands, "curl and sync", curl)
    site.compare("python", Job(node, f"{PYTHON} -c 'import shoal; d = shoal.Daemon(); d.wait(d.add(\"{manifest}\").hash)'", empty),
                 "shoal add and wait", commands)


def get_tree(site: Site) -> None:
    control, (node,) = site.boot(1)
    tree, manifest = small_files(site.folder / "model", site.scaled(50_000), 2000), site.folder / "model.torrent"
    site.tracker()
    site.start(control, f"shoal share {tree} -t {ANNOUNCE} -o {manifest}").wait_for("listening on")
    once = functools.partial(Job, before=os.sync, once=True)
    rsync, get = once(control, f"rsync -a {tree} node1:{DISK}/rsync"), f"shoal get {manifest} -o {DISK}/get"
    site.compare("get", once(node, get), "rsync", rsync, needed=site.wants("again"))
    site.compare("again", once(node, get), "rsync -c", Job(control, f"rsync -ac {tree} node1:{DISK}/rsync", lambda: site.time(rsync), once=True))
    site.daemon(node)
    site.compare("daemon", once(node, f"shoal add {manifest}; shoal wait model"), "rsync", rsync, needed=site.wants("remove"))
    site.compare("remove", once(node, "shoal remove all --delete-content; " + until(f"[ ! -e {DISK}/model ]")),
                 "rm", Job(node, f"rm -r {DISK}/rsync", lambda: site.time(rsync), once=True))


def local(is_tree: bool, site: Site) -> None:
    host, _ = site.boot(0)
    model, manifest = f"{DISK}/model", "model.torrent"
    if is_tree:
        small_files(host.disk / "model", site.scaled(200_000), 1000)
    else:
        content.random_file(host.disk / "model", site.scaled(2_000_000_000))
    job = functools.partial(Job, host, before=os.sync, once=is_tree)
    sha1sum, du = job(f"find {model} -type f -print0 | xargs -0 sha1sum", once=True), Job(host, f"du -s {DISK}")
    site.compare("create", job(f"torrentgen create {model} -a {ANNOUNCE} -f -o {manifest}"), "sha1sum", sha1sum, needed=True)
    site.compare("verify", job(f"torrentgen verify {manifest} {model}"), "sha1sum", sha1sum)
    site.compare("show", Job(host, f"torrentgen show {manifest}"), "transmission-show", job(f"transmission-show {manifest}"))
    site.compare("edit", Job(host, f"torrentgen edit {manifest} --add-announce udp://10.77.0.1:1 -f -o edited"),
                 "transmission-edit", job(f"cp {manifest} edited; transmission-edit -a udp://10.77.0.1:1 edited"))
    site.tracker()
    site.daemon(host)
    site.compare("add", job(f"shoal add {manifest}; shoal wait model", once=True), "sha1sum", sha1sum,
                 needed=site.wants("daemon-verify", "disk", "clean"))
    site.compare("daemon-verify", job("shoal verify all --wait"), "sha1sum", sha1sum)
    for name in ("disk", "clean") if is_tree else ():
        site.compare(name, Job(host, f"shoal {name} {DISK}"), "du", du)


def mirror(site: Site) -> None:
    control, (node,) = site.boot(1)
    blobs, paths = site.folder / "www/v2/app/blobs", {}
    blobs.mkdir(parents=True)
    for name, size in (("small", 4000), ("large", site.scaled(256_000_000))):
        with content.random_file(blobs / name, size).open("rb") as file:
            digest = f"sha256:{hashlib.file_digest(file, 'sha256').hexdigest()}"
        paths[name] = (blobs / name).rename(blobs / digest).relative_to(site.folder / "www")
    site.tracker()
    for host in (control, node):
        serve_files(site, host)
    site.daemon(node, "--mirror-upstream", "http://control:8080", "--mirror-tracker", ANNOUNCE)

    def curl(server: str, blob: str) -> str:
        return f"curl -sfo /dev/null {server}/{paths[blob]}"

    def one_response(server: str, blob: str, words: str) -> Timing:
        processors = machine.Processors()
        report = site.sh(node, f"{tool('wrk')} -t1 -d1s {words} http://{server}/{paths[blob]}")
        found = re.search(r"(\d+) requests in.*Requests/sec: +([\d.]+)", report, re.DOTALL)
        if not found or found[1] == "0" or "Non-2xx" in report:
            raise command.Failure(report)
        return Timing(1 / float(found[2]), processors.busy()[1] / int(found[1]))

    ours, nginx = "127.0.0.1:9180", "127.0.0.1:8080"
    for blob in paths:
        site.compare(f"cold-{blob}", Job(node, curl(ours, blob), os.sync, once=True), "the upstream", Job(node, curl("control:8080", blob)), needed=True)
    for clients in (1, 8):
        whole = [Job(node, on_each([node] * clients, curl(server, "large")), os.sync) for server in (ours, nginx)]
        site.compare(f"whole-{clients}", whole[0], "nginx", whole[1])
    for row, blob, header in (("small", "small", ""), ("range", "large", "-H 'Range: bytes=1000000-1065535'")):
        for clients in (1, 32):
            if site.wants(f"{row}-{clients}"):
                timings = [site.median(functools.partial(one_response, server, blob, f"-c{clients} {header}")) for server in (ours, nginx)]
                site.add(f"{row}-{clients}", timings[0], "nginx", timings[1])


_GET = ("create", "get", "again", "magnet", "daemon", "python")
_LOCAL = ("create", "verify", "show", "edit", "add", "daemon-verify")
GROUPS = {
    "push-tiny": Group("a changed file of 4 kB", ("hosts-1", "hosts-8"), push_tiny),
    "get-small": Group("1 MB", _GET, functools.partial(get_file, 1_000_000)),
    "get-large": Group("1 GB", _GET, functools.partial(get_file, 1_000_000_000)),
    "get-tree": Group("50,000 files of 2 kB", ("get", "again", "daemon", "remove"), get_tree),
    "local-file": Group("2 GB", _LOCAL, functools.partial(local, False)),
    "local-tree": Group("200,000 files of 1 kB", (*_LOCAL, "disk", "clean"), functools.partial(local, True)),
    "mirror": Group("blobs of 4 kB and 256 MB and ranges of 64 kB, by the number of clients; wrk gives the time for each response",
                    ("cold-small", "cold-large", "whole-1", "whole-8", "small-1", "small-32", "range-1", "range-32"), mirror),
}
