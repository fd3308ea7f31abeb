"""The clients of the field and their trackers, each started in one place, for tests and benches alike.

`CLIENTS` and `ALL` seed and download in folders of their own on a host (`Place`), each with its own defaults. What is set is what the
conditions need (ports, folders, no search for peers outside), nothing that makes a client slower or faster; where one would stop seeding
by itself it is told not to. The functions below start a program on a host, as the tests of other projects' clients want them."""

import pathlib

from ..processes import Background
from ..tools import program
from . import aria2, transmission
from .aria2 import Aria2
from .deluge import Deluge
from .libtorrent import Libtorrent
from .qbittorrent import QBittorrent
from .rtorrent import RTorrent
from .shoal import Shoal
from .trackers import TRACKER_PORT, announce_url, make_torrent, opentracker, seeds, shoal_tracker, wait_for_port
from .transmission import Transmission, TransmissionDaemon

__all__ = ["ALL", "CLIENTS", "TRACKER_PORT", "announce_url", "make_torrent", "opentracker", "seeds", "shoal_tracker", "start_aria2", "start_shoal",
           "start_transmission", "wait_for_port"]

# One command each, which the races start.
CLIENTS = {client.name: client for client in (Shoal(), Aria2(), Transmission(), QBittorrent(), RTorrent(), Libtorrent())}

# Also those that are a daemon and an order to it.
ALL = {client.name: client for client in (
    CLIENTS["shoal"], CLIENTS["aria2"], CLIENTS["transmission"], TransmissionDaemon(),
    CLIENTS["qbittorrent"], CLIENTS["rtorrent"], Deluge(), CLIENTS["libtorrent"])}


def start_aria2(folder, torrent, target, host, seed=False):
    """aria2 downloading `torrent` into `target`, with the tracker as its only way to find peers."""
    return Background(
        aria2.command(torrent, target, f"--seed-time={9999 if seed else 0}", "--enable-peer-exchange=false", "--bt-tracker-interval=2",
                       "--check-integrity=true"),
        pathlib.Path(folder) / f"aria2-{pathlib.Path(target).name}.log", host)


def start_transmission(folder, torrent, target, host):
    """transmission-cli on `torrent`: it seeds what it finds in `target` and downloads the rest."""
    name = f"transmission-{pathlib.Path(target).name}"
    folder = pathlib.Path(folder)
    return Background(transmission.command(torrent, target, folder / name, "--no-uplimit", "--no-downlimit"), folder / f"{name}.log", host)


def start_shoal(folder, command, *args, host=None):
    """`shoal COMMAND ...` in the background."""
    name = f"shoal-{command}-{host.address if host else 'local'}.log"
    return Background([program("shoal"), command, *args], pathlib.Path(folder) / name, host)
