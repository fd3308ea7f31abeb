#!/usr/bin/env -S python3 -B
"""Pulls through the daemons' mirrors, beside direct pulls in the same run.

cold        skopeo pulls an image of --size from docker-registry: one host directly, and all hosts through empty mirrors. All hosts also
            pull directly if the registry's link can carry them.
outage      A new host pulls that image from one peer while the registry is down, and one host pulls it directly before.
vanished    A host pulls it after the only host that has it has lost its link.
burst       curl on all hosts gets the same --blobs blobs of 10 KiB, three at a time, through empty mirrors and directly.
first-byte  The time to the first byte of a cold layer's body, and to its first MiB: directly, and for the slowest host when all ask at once.
cached      curl reads a cached file over loopback, alternately from the mirror and from nginx.
memory      The peak resident memory of two daemons that pull one large file at once.

Hosts are network namespaces of one closed fleet, and times are real. `burst`, `cached` and `memory` have unlimited links, and the last two use a
mock hub. The other cases limit the links, so that two cores can carry all hosts.
It needs root, docker-registry, skopeo, nginx and curl, and twice --large-size on disk."""

import argparse
import contextlib
import http.client
import pathlib
import statistics
import sys
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from typing import TypeVar

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1]))

from harness import command, content, machine, options, units  # noqa: E402
from mirror_cases import Figures, run_cases  # noqa: E402
from mirror_hosts import MIRROR, Site, new_site  # noqa: E402
from shoal_testing import namespaces  # noqa: E402
from shoal_testing.network import Host  # noqa: E402
from shoal_testing.processes import PATIENCE, run, wait_until  # noqa: E402
from shoal_testing.registry import Clients, Image, Registry  # noqa: E402
from shoal_testing.tools import tool  # noqa: E402

MIB = 1 << 20
MODEL = f"http://{MIRROR}/up/org/model/resolve/main/model.bin"
Result = TypeVar("Result")


def at_once(hosts: list[Host], task: Callable[[Host], Result]) -> list[Result]:
    with ThreadPoolExecutor(len(hosts)) as pool:
        return list(pool.map(task, hosts))


def serve_image(site: Site, asked: argparse.Namespace) -> tuple[Registry, Image]:
    registry = site.stack.enter_context(Registry(site.server, site.folder / "registry"))
    image = Image("bench", (asked.size // asked.layers,) * asked.layers)
    registry.push("app:v1", image)
    site.limit_links(asked.rate, asked.upstream_rate)
    site.start_mirrors(registry.url)
    return registry, image


def download_rate(host: Host, url: str, size: int) -> float:
    """In MB/s."""
    done = run([tool("curl"), "-sSf", "--noproxy", "*", "-o", "/dev/null", "-w", "%{size_download} %{time_total}", url], host, check=True)
    received, seconds = map(float, done.stdout.split())
    if received != size:
        raise command.Failure(f"{url} has {received:.0f} bytes instead of {size}")
    return size / seconds / 1e6


def pull(site: Site, registry: Registry, hosts: list[Host], mirror: str = f"{MIRROR}/up") -> float:
    """The seconds until the last host has the image."""
    began = time.monotonic()
    at_once(hosts, lambda host: Clients(host, site.folder, registry, mirror).skopeo("app:v1", layout="oci"))
    return time.monotonic() - began


def upstream_copies(registry: Registry, image: Image) -> float:
    """Call it before any direct pull."""
    wait_until(lambda: registry.blob_bytes() + registry.blob_bytes(to_mirrors=False) >= image.size, "the registry logs its responses")
    if registry.blob_bytes(to_mirrors=False):
        raise command.Failure("skopeo fell back to the registry")
    return registry.blob_bytes() / image.size


def cold(asked: argparse.Namespace, folder: pathlib.Path) -> Figures:
    with new_site(folder, asked.hosts) as site:
        site.keep_files_in_memory()
        registry, image = serve_image(site, asked)
        processors = machine.Processors()
        mirrored = pull(site, registry, site.hosts)
        busy, _ = processors.busy()
        copies = upstream_copies(registry, image)
        alone = pull(site, registry, site.hosts[:1], "")
        together = {"all hosts directly, s": pull(site, registry, site.hosts, "")} if asked.upstream_rate >= asked.hosts * asked.rate else {}
        return {"one host directly, s": alone, **together, "all hosts through mirrors, s": mirrored, "mirrors / one host": mirrored / alone,
                "upstream copies": copies, "processors busy": busy}


def second_host(asked: argparse.Namespace, folder: pathlib.Path, failure: Callable[[Site, Registry], object]) -> tuple[float, float]:
    """The seconds of a direct pull before the failure, and of a pull through the mirror after it. Another host has the image."""
    with new_site(folder, 2) as site:
        site.keep_files_in_memory()
        registry, _ = serve_image(site, asked)
        pull(site, registry, site.hosts[:1])
        direct = pull(site, registry, site.hosts[1:], "")
        failure(site, registry)
        return direct, pull(site, registry, site.hosts[1:])


def outage(asked: argparse.Namespace, folder: pathlib.Path) -> Figures:
    direct, mirrored = second_host(asked, folder, lambda _, registry: registry.server.stop())
    return {"directly, s": direct, "during the outage, s": mirrored, "outage / directly": mirrored / direct}


def vanished(asked: argparse.Namespace, folder: pathlib.Path) -> Figures:
    direct, mirrored = second_host(asked, folder, lambda site, _: run([tool("ip"), "link", "set", "eth0", "down"], site.hosts[0], check=True))
    return {"directly, s": direct, "through the mirror, s": mirrored, "difference, s": mirrored - direct}


def burst(asked: argparse.Namespace, folder: pathlib.Path) -> Figures:
    with new_site(folder, asked.hosts) as site:
        site.keep_files_in_memory()
        registry = site.stack.enter_context(Registry(site.server, site.folder / "registry"))
        image = Image("burst", (4096,) * (asked.blobs - 1))
        registry.push("app:v1", image)
        site.start_mirrors(registry.url)

        def blobs_a_second(server: str) -> float:
            # skopeo would need more processor time than the mirrors.
            urls = site.folder / "urls"
            urls.write_text("".join(f"url = http://{server}/v2/app/blobs/{digest}\noutput = /dev/null\n" for digest in image.blobs))

            def get_all(host: Host) -> None:
                run([tool("curl"), "-sSf", "--noproxy", "*", "--fail-early", "--parallel", "--parallel-immediate", "--parallel-max", "3", "--config", urls],
                    host, check=True)

            began = time.monotonic()
            at_once(site.hosts, get_all)
            return len(site.hosts) * len(image.blobs) / (time.monotonic() - began)

        processors = machine.Processors()
        mirrored = blobs_a_second(MIRROR)
        busy, _ = processors.busy()
        copies = upstream_copies(registry, image)
        return {"through mirrors, blobs/s": mirrored, "directly, blobs/s": blobs_a_second(registry.address), "upstream copies": copies,
                "processors busy": busy}


def first_byte(asked: argparse.Namespace, folder: pathlib.Path) -> Figures:
    with new_site(folder, asked.hosts) as site:
        registry, image = serve_image(site, asked)

        def read(host: Host, server: str = MIRROR) -> tuple[float, float]:
            # The connections stay open, so that no host gives up the download while others wait for it.
            client = site.stack.enter_context(contextlib.closing(http.client.HTTPConnection(server, timeout=PATIENCE)))
            began = time.monotonic()
            with namespaces.inside(host.namespace):
                client.request("GET", f"/v2/app/blobs/{image.layers[0]}")
            answer = client.getresponse()
            body = answer.read(1)
            first = time.monotonic() - began
            if body + answer.read(MIB - 1) != image.blobs[image.layers[0]][:MIB]:
                raise command.Failure(f"{server} answered {answer.status} with other bytes than the layer's")
            if server != MIRROR:
                client.close()
            return first, time.monotonic() - began

        direct = read(site.hosts[0], registry.address)
        first_bytes, first_mibs = zip(*at_once(site.hosts, read))
        return {"directly, s": direct[0], "fastest mirror, s": min(first_bytes), "slowest mirror, s": max(first_bytes),
                "first MiB directly, s": direct[1], "first MiB of the slowest mirror, s": max(first_mibs)}


def cached(asked: argparse.Namespace, folder: pathlib.Path) -> Figures:
    with new_site(folder, 1) as site:
        host, size = site.hosts[0], asked.cached_size
        hub = site.start_hub(content.random_file(site.folder / "model.bin", size))
        site.start_mirrors(hub.endpoint)
        site.start_nginx(host)
        # The first pair fills the caches.
        pairs = [(download_rate(host, MODEL, size), download_rate(host, "http://127.0.0.1/model.bin", size)) for _ in range(6)][1:]
        mirror, nginx = (statistics.median(rates) for rates in zip(*pairs))
        return {"mirror, MB/s": mirror, "nginx, MB/s": nginx, "mirror / nginx": mirror / nginx, "upstream copies": hub.body_bytes / size}


def memory(asked: argparse.Namespace, folder: pathlib.Path) -> Figures:
    with new_site(folder, 2) as site:
        size = asked.large_size
        with open(site.folder / "model.bin", "wb") as sparse:
            sparse.truncate(size)
        hub = site.start_hub(site.folder / "model.bin")
        daemons = site.start_mirrors(hub.endpoint, "--mirror-cache-size", str(2 * size))
        rates = at_once(site.hosts, lambda host: download_rate(host, MODEL, size))
        peaks = [machine.memory(daemon.process.pid)["VmHWM"] / MIB for daemon in daemons]
        return {"larger peak, MiB": max(peaks), "smaller peak, MiB": min(peaks), "slower host, MB/s": min(rates), "upstream copies": hub.body_bytes / size}


CASES = {"cold": cold, "outage": outage, "vanished": vanished, "burst": burst, "first-byte": first_byte, "cached": cached, "memory": memory}


def main(arguments: list[str]) -> None:
    parser = options.parser(__file__, __doc__, rounds=1, size=48 * MIB, dir=True)
    parser.add_argument("--cases", type=options.names("case", CASES), default=list(CASES), help="with commas between them (all)")
    for name, parse, default, what in (("--hosts", options.whole, "20", "that pull at once"), ("--layers", options.whole, "1", "of the image"),
                                       ("--rate", units.rate, "40Mbit/s", "of each host's link"),
                                       ("--upstream-rate", units.rate, "400Mbit/s", "of the registry's link"),
                                       ("--cached-size", units.size, "512MiB", "of the file in `cached`"),
                                       ("--blobs", options.whole, "1000", "in `burst`"),
                                       ("--large-size", units.size, "10GB", "of the file in `memory`")):
        parser.add_argument(name, type=options.checked(parse), default=default, help=f"{what} (%(default)s)")
    asked = options.parse(parser, arguments)
    print(f"{asked.hosts} hosts at {units.show_rate(asked.rate)}, registry at {units.show_rate(asked.upstream_rate)}; image of "
          f"{units.show_size(asked.size)}, cached file of {units.show_size(asked.cached_size)}, large file of {units.show_size(asked.large_size)}\n")
    run_cases(CASES, asked)


if __name__ == "__main__":
    sys.exit(command.run(__file__, main))
