#!/usr/bin/env -S python3 -B
"""S3 clients read from SeaweedFS through the daemons' mirrors, and directly.

sync        All hosts run `aws s3 sync` of eight shards, beside one host that does so directly.
no-mirror   All hosts do so directly.
one-shard   All hosts copy the same one of those shards.
first-byte  curl waits for the first byte of a range in the middle of an uncached object. The links are unlimited.
cached      curl reads that object from the cache, and from nginx on the same host.

Hosts are network namespaces of one closed fleet. Every link has the same rate, also the store's. It needs root, weed, aws, nginx and curl."""

import argparse
import contextlib
import os
import pathlib
import statistics
import sys
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1]))

from harness import command, content, machine, options, units  # noqa: E402
from mirror_cases import Figures, run_cases  # noqa: E402
from mirror_hosts import MIRROR, Site, new_site  # noqa: E402
from shoal_testing.network import Host  # noqa: E402
from shoal_testing.processes import run, wait_until  # noqa: E402
from shoal_testing.seaweed import KEY, Seaweed  # noqa: E402
from shoal_testing.tools import tool  # noqa: E402

MIB, SHARDS = 1 << 20, 8


@contextlib.contextmanager
def store_site(folder: pathlib.Path, hosts: int, sizes: list[int], rate: int = 0) -> Iterator[tuple[Site, str]]:
    """Yields the site and its store's endpoint. The objects are private/models/0 and so on."""
    with new_site(folder, hosts) as site:
        if hosts > 1:
            site.keep_files_in_memory()
        store = site.stack.enter_context(Seaweed(site.folder, site.server))
        for number, size in enumerate(sizes):
            file = content.random_file(site.folder / "model.bin", size)
            wait_until(lambda: store.put(f"/private/models/{number}", "--upload-file", file), "SeaweedFS takes an object")  # noqa: B023
        if rate:
            site.limit_links(rate, rate)
        site.variables = {**KEY, "AWS_ENDPOINT_URL": store.endpoint, "AWS_REGION": "us-east-1", "AWS_EC2_METADATA_DISABLED": "true"}
        site.start_mirrors("s3://private/models")
        os.sync()  # the uploads would still be written during the measurement
        yield site, store.endpoint


def aws(site: Site, hosts: list[Host], endpoint: str, *words: str) -> tuple[float, int]:
    """Returns the seconds until the last host has finished, and the bytes that the store's link has sent."""
    def download(host: Host) -> None:
        done = run([tool("aws"), "s3", *words, f"copy-{began}-{host.number}/", "--only-show-errors"], host, cwd=site.folder, timeout=3600,
                   env={**site.variables, "AWS_ENDPOINT_URL": endpoint, "HOME": str(site.folder)})
        if done.returncode != 0:
            raise command.Failure(f"aws failed with {endpoint}: {done.stderr[-1000:]}")

    def sent() -> int:
        return int(next(iter(site.network.traffic().values())).sent)

    before, began = sent(), time.monotonic()
    with ThreadPoolExecutor(len(hosts)) as pool:
        list(pool.map(download, hosts))
    return time.monotonic() - began, sent() - before


def sync(asked: argparse.Namespace, folder: pathlib.Path) -> Figures:
    with store_site(folder, asked.hosts, [asked.size // SHARDS] * SHARDS, asked.rate) as (site, store):
        alone, one_copy = aws(site, site.hosts[:1], store, "sync", "s3://private/models")
        processors = machine.Processors()
        mirrored, sent = aws(site, site.hosts, f"http://{MIRROR}", "sync", "s3://private/models")
        return {"one host directly, s": alone, "all hosts through mirrors, s": mirrored, "mirrors / one host": mirrored / alone,
                "copies sent by the store": sent / one_copy, "processors busy": processors.busy()[0]}


def no_mirror(asked: argparse.Namespace, folder: pathlib.Path) -> Figures:
    with store_site(folder, asked.hosts, [asked.size // SHARDS] * SHARDS, asked.rate) as (site, store):
        return {"all hosts directly, s": aws(site, site.hosts, store, "sync", "s3://private/models")[0]}


def one_shard(asked: argparse.Namespace, folder: pathlib.Path) -> Figures:
    with store_site(folder, asked.hosts, [asked.size // SHARDS] * SHARDS, asked.rate) as (site, _):
        return {"copies sent by the store": aws(site, site.hosts, f"http://{MIRROR}", "cp", "s3://private/models/3")[1] / asked.size}


def curl(host: Host, url: str, figure: str, *more: str) -> float:
    return float(run([tool("curl"), "-sSf", "--noproxy", "*", "-o", "/dev/null", "-w", f"%{{{figure}}}", "--aws-sigv4", "aws:amz:us-east-1:s3",
                      "--user", ":".join(KEY.values()), "--header", "x-amz-content-sha256: UNSIGNED-PAYLOAD", *more, url], host, check=True).stdout)


def first_byte(asked: argparse.Namespace, folder: pathlib.Path) -> Figures:
    with store_site(folder, 1, [asked.large_size]) as (site, store):
        figures = {}
        for name, begin, length in (("64 KiB", asked.large_size // 3, 64 << 10), ("8 MiB", 2 * asked.large_size // 3, 8 * MIB)):
            for how, server in (("directly", store), ("through the mirror", f"http://{MIRROR}")):
                seconds = curl(site.hosts[0], f"{server}/private/models/0", "time_starttransfer", "--range", f"{begin}-{begin + length - 1}")
                figures[f"{name} {how}, ms"] = 1000 * seconds
        return figures


def cached(asked: argparse.Namespace, folder: pathlib.Path) -> Figures:
    with store_site(folder, 1, [asked.large_size]) as (site, _):
        site.start_nginx(site.hosts[0])
        urls = (f"http://{MIRROR}/private/models/0", "http://127.0.0.1/model.bin")
        # The first pairs fill the caches.
        pairs = [[curl(site.hosts[0], url, "time_total") for url in urls] for _ in range(7)][2:]
        mirror, nginx = (statistics.median(pair[side] for pair in pairs) for side in (0, 1))
        return {"mirror, s": mirror, "nginx, s": nginx, "mirror / nginx": mirror / nginx}


CASES = {"sync": sync, "no-mirror": no_mirror, "one-shard": one_shard, "first-byte": first_byte, "cached": cached}


def main(arguments: list[str]) -> None:
    parser = options.parser(__file__, __doc__, rounds=1, size=128 * MIB, dir=True)
    parser.add_argument("--cases", type=options.names("case", CASES), default=list(CASES), help="with commas between them (all)")
    for name, parse, default, what in (("--hosts", options.whole, "8", "that read at once"), ("--rate", units.rate, "30Mbit/s", "of each link"),
                                       ("--large-size", units.size, "1GB", "of the object in `first-byte` and `cached`")):
        parser.add_argument(name, type=options.checked(parse), default=default, help=f"{what} (%(default)s)")
    asked = options.parse(parser, arguments)
    run_cases(CASES, asked)


if __name__ == "__main__":
    sys.exit(command.run(__file__, main))
