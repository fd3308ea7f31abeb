"""Fixtures of the origin's caches of downloads and hashes, and of a mirror's cache. make_fixtures.py calls these functions."""

import http.client
import signal
import struct
import time

from released_push import MODEL, add_host, push, start_push, write_source
from released_support import ANNOUNCE, HASHED_SIZE, LOCAL, PIECE, ROOT, Sandbox, content, read, write
from shoal_testing.hub import Fault, Hub
from shoal_testing.processes import Background, run
from shoal_testing.tools import tool
from shoal_testing.web import WebClient

MIB = 1 << 20
HUB_PORT, MIRROR_PORT = 8000, 8001
REMOTE_SOURCE = "hf://org/model"
# Only a file of more than 8 MiB is downloaded in ranges, and so can be resumed.
REMOTE_MODEL = {"config": content("config", PIECE), "weights": content("weights", 9 * MIB)}
HASHED_MODEL = {"weights": content("weights", HASHED_SIZE)}
# The mirror has all of the first. It has sent the beginning of the others, in the last one with a wrong byte.
BLOBS = {"cached": content("cached", 2 * PIECE), "right": content("right", 3 * MIB), "wrong": content("wrong", 3 * MIB)}


def use_cache(box: Sandbox) -> None:
    box.environment["XDG_CACHE_HOME"] = str(ROOT / "cache")


def start_hub(box: Sandbox, files: dict[str, bytes]) -> Hub:
    hub = Hub(("127.0.0.1", HUB_PORT))
    box.callback(hub.close)
    hub.commit("org/model", files)
    box.environment.update(hub.environment())
    return hub


def start_mirror(box: Sandbox) -> Background:
    daemon: Background = box.daemon("--mirror-listen", f"127.0.0.1:{MIRROR_PORT}", "--mirror-tracker", ANNOUNCE,
                                    "--mirror-upstream", f"hub=http://127.0.0.1:{HUB_PORT}")
    daemon.wait_for("listening for peers")
    return daemon


def pull(box: Sandbox, name: str, start: int = 0) -> http.client.HTTPResponse:
    headers = {"Range": f"bytes={start}-"} if start else {}
    response: http.client.HTTPResponse = box.enter_context(WebClient(MIRROR_PORT).open(f"/org/model/resolve/main/{name}", headers=headers))
    return response


def interrupted_download(box: Sandbox, _: str) -> list[str]:
    """The hub sends all of `config`, and holds back the second MiB of `weights`."""
    use_cache(box)
    start_hub(box, REMOTE_MODEL).faults.append(Fault(times=None, hold_at=MIB))
    add_host(box, "a")
    process = start_push(box, "a", sources=[REMOTE_SOURCE])
    # In CBOR, each file's entry ends with the number of its stored bytes and whether it is verified.
    endings = (struct.pack(">BHB", 0x19, PIECE, 0xf5), struct.pack(">BIB", 0x1a, MIB, 0xf4))
    box.wait(lambda: any(all(ending in read(state) for ending in endings) for state in ROOT.glob("cache/shoal/downloads/*/state")), "the first MiB")
    assert process.stop(signal.SIGINT) == 130, process.output()
    return ["cache"]


def push_hashes(box: Sandbox, _: str) -> list[str]:
    use_cache(box)
    write_source(HASHED_MODEL)
    add_host(box, "a")
    time.sleep(2.1)  # the hashes of a file that has just changed are not kept
    push(box, "a")
    return ["cache/shoal/hashes"]


def start_share(box: Sandbox, *words: str) -> Background:
    use_cache(box)
    share: Background = box.start("shoal", "share", "origin/weights", "--piece-size", "16KiB", "--listen", "127.0.0.1:0", *LOCAL, *words)
    return share


def unfinished_hashes(box: Sandbox, _: str) -> list[str]:
    """`share` is killed while it reads a slow disk."""
    disk, origin = write("disk", HASHED_MODEL), ROOT / "origin"
    origin.mkdir()
    run([tool("bindfs"), "--read-rate=1M", "-o", "direct_io", disk, origin], check=True)
    box.callback(run, [tool("umount"), "--lazy", origin], check=True)
    time.sleep(2.1)  # the hashes of a file that has just changed are not kept
    share = start_share(box)
    box.wait(lambda: list(ROOT.glob("cache/shoal/hashes/*.unfinished")), "the checkpoint")
    share.stop(signal.SIGKILL)
    return ["cache/shoal/hashes"]


def push_mounts(box: Sandbox, _: str) -> list[str]:
    use_cache(box)
    disk = write_source(MODEL) / "sub"
    run([tool("mount"), "-t", "tmpfs", "disk", disk], check=True)
    box.callback(run, [tool("umount"), "--lazy", disk], check=True)
    write_source(MODEL)
    add_host(box, "a")
    push(box, "a")
    return ["cache/shoal/mounts"]


def mirror_answers(box: Sandbox, _: str) -> list[str]:
    """The daemon is killed, so the answers are still in the write-ahead log."""
    start_hub(box, BLOBS)
    box.tracker("--db", ":memory:")
    daemon = start_mirror(box)
    assert pull(box, "cached").read() == BLOBS["cached"]
    box.wait(lambda: list(ROOT.glob("state/mirror/*/record.json")), "the record of the blob")
    daemon.stop(signal.SIGKILL)
    return ["state/mirror"]


def mirror_cache(box: Sandbox, _: str) -> list[str]:
    hub = start_hub(box, BLOBS)
    box.tracker("--db", ":memory:")
    daemon = start_mirror(box)
    assert pull(box, "cached").read() == BLOBS["cached"]
    box.wait(lambda: list(ROOT.glob("state/mirror/*/record.json")), "the record of the blob")
    for name, wrong_at in (("right", None), ("wrong", 5)):
        hub.faults.append(Fault(hold_at=3 * MIB - 1, wrong_at=wrong_at))
        assert len(pull(box, name).read(MIB)) == MIB
    daemon.stop(signal.SIGKILL)
    return ["state/mirror", "state/mirror-prefixes"]
