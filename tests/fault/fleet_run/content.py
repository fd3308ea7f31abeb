"""The content that the fleet distributes. Its bytes follow from its name.

The name also says which hosts reject it as a release: `v3-node2-check` fails that hook on that host, `v3-all-health` on every host, and
`v3-all-size` is larger than every disk.
"""

import functools
import random

WEIGHTS = "weights"


def rejects(host, name):
    return name.split("-")[1:2] in ([host], ["all"])


@functools.lru_cache(maxsize=12)
def files_of(name, configuration):
    """Most files are the same in all contents, so that updates have something to reuse."""
    size = configuration.kib << 10
    return {"version": f"{name}\n".encode(),
            **{f"layers/{number // 50}/{number}": b"%d\n" % number for number in range(configuration.files)},
            "vocabulary": random.Random(0).randbytes(size // 4 + 1),
            WEIGHTS: random.Random(name).randbytes(configuration.disk_size if name.endswith("-size") else size * 3 // 4)}


def read(path):
    """Returns None for a file that is missing, or whose disk has failed."""
    try:
        return path.read_bytes()
    except OSError:
        return None


def name_at(directory):
    version = read(directory / "version")
    return version.decode(errors="replace").strip() if version else None
