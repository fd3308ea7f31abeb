from ..tools import program
from .client import Client, first_line
from .place import changed_at

# Longer than any race: a host stays until the last one is done, as in the other clients' races.
_STAY = "24h"


class Shoal(Client):
    """`path` is that of another build's program."""

    def __init__(self, name="shoal", path=None):
        self.name = name
        self._path = path

    def version(self):
        return first_line([self._program(), "--version"])

    def seed(self, place):
        return [self._program(), "seed", place.torrent, place.source, *self._options(place)]

    def leech(self, place):
        rack = [] if place.host.rack is None else ["--zone", f"rack-{place.host.rack}"]
        files = [word for path, take in place.choices.files.items() if take for word in ("--files", path)]
        return [self._program(), "get", place.torrent, "-o", place.target, "--seed-for", _STAY, *self._options(place), *rack, *files]

    def _program(self):
        return self._path or program("shoal")

    def _options(self, place):
        encryption = ["--encryption", "required"] if place.choices.encrypted else []
        return ["--no-dht", "--no-lsd", "--json", *encryption, *place.choices.shoal_options]

    def done_at(self, place):
        # It moves the content into place when all of it is verified, and the move sets the change time.
        return changed_at(place.content)
