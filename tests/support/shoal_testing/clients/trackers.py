"""Trackers, ours and opentracker, and the manifests that name them."""

import contextlib
import http.client
import json
import os
import pathlib
import urllib.parse

from ..fleet_keys import derived
from .. import namespaces
from ..processes import Background, run
from ..programs import Tracker
from ..tools import program, tool

TRACKER_PORT = 6969


def announce_url(host):
    return f"http://{host.address}:{TRACKER_PORT}/announce"


def shoal_tracker(folder, host):
    """shoal-tracker on every address of `host`; ready on return."""
    folder = pathlib.Path(folder)
    return Tracker("--interval", "5s", listen=(f"0.0.0.0:{TRACKER_PORT}", f"[::]:{TRACKER_PORT}"), db=folder / "tracker.db",
                   log=folder / "tracker.log", host=host)


def opentracker(folder, host, info_hash, **options):
    """opentracker on `host`, for one torrent; ready on return."""
    folder = pathlib.Path(folder)
    tracker = Background(opentracker_command(folder, [info_hash], host.address, TRACKER_PORT), folder / "opentracker.log", host, **options)
    wait_for_port(host, TRACKER_PORT)
    return tracker


def opentracker_command(folder, info_hashes, address, port):
    """Debian's opentracker serves only the info-hashes (40 hex digits each) of its whitelist, which is written to `folder`."""
    whitelist = pathlib.Path(folder) / "whitelist"
    whitelist.write_text("".join(f"{info_hash}\n" for info_hash in info_hashes), encoding="ascii")
    # Started as root it drops to `nobody` and makes the folder its root, so the whitelist is named from there.
    pathlib.Path(folder).chmod(0o755)
    return [tool("opentracker"), "-i", address, "-p", str(port), "-P", str(port), "-d", str(folder), "-w",
            f"/{whitelist.name}" if os.geteuid() == 0 else whitelist.name]


def wait_for_port(host, port):
    """Until somebody accepts connections there, seen from `host` itself."""
    run(["python3", "-c", _WAIT_FOR_PORT, host.address, str(port)], host=host).check_returncode()


_WAIT_FOR_PORT = """
import socket, sys, time
for attempt in range(300):
    try:
        socket.create_connection((sys.argv[1], int(sys.argv[2])), 1).close()
        sys.exit(0)
    except OSError:
        time.sleep(0.05)
sys.exit("nothing listens on %s:%s" % tuple(sys.argv[1:]))
"""


def make_torrent(path, torrent, *options):
    """The manifest of `path`; its info-hash as trackers know it (40 hex digits)."""
    done = run([program("torrentgen"), "create", path, "-o", torrent, *options])
    if done.returncode != 0:
        raise AssertionError(f"torrentgen create failed: {done.stderr}")
    shown = run([program("torrentgen"), "show", torrent, "--json"])
    hashes = json.loads(shown.stdout)
    return hashes.get("info_hash_v1") or hashes["info_hash_v2"][:40]


def seeds(host, info_hash):
    """How many seeds of that torrent the tracker on `host` knows; 0 where it does not answer."""
    fleet = os.environ.get("SHOAL_FLEET", "none")
    key = "" if fleet == "none" else "/" + derived(pathlib.Path(fleet), "announce")
    query = f"/scrape{key}?info_hash=" + urllib.parse.quote(bytes.fromhex(info_hash), safe="")
    after = b""
    with contextlib.closing(http.client.HTTPConnection(host.address, TRACKER_PORT, timeout=5)) as connection, contextlib.suppress(OSError):
        with namespaces.inside(host.namespace):
            connection.connect()
        connection.request("GET", query)
        _, _, after = connection.getresponse().read().partition(b"8:completei")
    return int(after.split(b"e")[0]) if after else 0
