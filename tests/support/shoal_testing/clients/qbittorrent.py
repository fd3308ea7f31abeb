import pathlib
import tempfile

from ..tools import tool
from .client import Client, first_line


def command(profile, *arguments, **sections):
    """qbittorrent-nox with settings of its own in the folder `profile`. `sections`: lines besides those that keep it from searching for
    peers outside, by their section of qBittorrent.conf."""
    config = profile / "qBittorrent" / "config" / "qBittorrent.conf"
    if not config.exists():  # it keeps its torrents' states there too
        config.parent.mkdir(parents=True)
        lines = {"LegalNotice": ["Accepted=true"], "BitTorrent": ["Session\\DHTEnabled=false", "Session\\LSDEnabled=false"],
                 "Network": ["PortForwardingEnabled=false"]}
        for section, more in sections.items():
            lines[section] = [*lines.get(section, []), *more]
        config.write_text("".join(f"[{section}]\n" + "".join(f"{line}\n" for line in some) for section, some in lines.items()),
                          encoding="utf-8")
    return ["/usr/bin/env", f"HOME={profile.parent}", tool("qbittorrent-nox"), f"--profile={profile}", *arguments]


class QBittorrent(Client):
    """`utp`: False makes it talk TCP alone."""

    name = "qbittorrent"

    def __init__(self, utp=True):
        self._protocol = [] if utp else ["Session\\BTProtocol=TCP"]

    def version(self):
        with tempfile.TemporaryDirectory() as home:  # it creates its directories even for this
            return first_line(["/usr/bin/env", f"HOME={home}", f"XDG_CACHE_HOME={home}", tool("qbittorrent-nox"), "--version"])

    def seed(self, place):
        place.take_source()
        return self._command(place)

    def leech(self, place):
        return self._command(place, AutoRun=["enabled=true", f'program="{place.done_hook()}"'])

    def _command(self, place, **sections):
        chosen = ["Session\\Encryption=1"] if place.choices.encrypted else []
        unwanted = [pathlib.PurePath(path).name for path, take in place.choices.files.items() if not take]
        if unwanted:
            chosen += ["ExcludedFileNamesEnabled=true", f"Session\\ExcludedFileNames={', '.join(unwanted)}"]
        return command(place.folder / "profile", f"--save-path={place.target}", "--skip-dialog=true", place.torrent,
                       BitTorrent=["Session\\Port=6881", *self._protocol, *chosen], **sections)
