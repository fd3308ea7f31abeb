"""Finding the programs under test and the other clients. A missing tool is a failure, never a skip."""

import contextlib
import os
import pathlib
import shutil
import tempfile

_DEBIAN_PACKAGES = {
    "aria2c": "aria2",
    "bridge": "iproute2",
    "ctr": "containerd",
    "curl": "curl",
    "docker": "docker.io",
    "dockerd": "docker.io",
    "gnuplot": "gnuplot-nox",
    "groff": "groff-base",
    "ip": "iproute2",
    "mkfs.btrfs": "btrfs-progs",
    "mkfs.ext4": "e2fsprogs",
    "mkfs.xfs": "xfsprogs",
    "munged": "munge",
    "mypy": "mypy",
    "nft": "nftables",
    "nginx": "nginx-light",
    "opentracker": "opentracker",
    "parallel-rsync": "pssh",
    "pgrep": "procps",
    "prometheus": "prometheus",
    "promtool": "prometheus",
    "qbittorrent-nox": "qbittorrent-nox",
    "rtorrent": "rtorrent",
    "sbatch": "slurm-client",
    "ssh": "openssh-client",
    "ssh-keygen": "openssh-client",
    "sshd": "openssh-server",
    "systemd-analyze": "systemd",
    "tc": "iproute2",
    "transmission-cli": "transmission-cli",
    "transmission-create": "transmission-cli",
    "transmission-remote": "transmission-cli",
    "transmission-show": "transmission-cli",
}


def program(name, folder=None):
    """The path of one of our programs, from `folder` or else from the build that the tests were configured in."""
    folder = folder or os.environ.get("SHOAL_BIN")
    if not folder:
        raise AssertionError("SHOAL_BIN is not set: run the tests with ctest")
    path = pathlib.Path(folder) / name
    if not path.exists():
        raise AssertionError(f"{path} is not built: cmake --build --preset release --target {name}")
    return str(path)


def as_nobody(test, name):
    """Options of `subprocess.run` that run one of our programs as the user nobody, who may be unable to enter the build directory."""
    folder = test.enterContext(tempfile.TemporaryDirectory(prefix="shoal-nobody-"))
    os.chmod(folder, 0o755)
    return {"user": "nobody", "executable": shutil.copy(program(name), folder)}


def tool(name):
    """The path of another project's program; names the Debian package where it is missing."""
    path = shutil.which(name, path=os.environ.get("PATH", "") + ":/usr/sbin:/sbin")
    if path is None:
        package = _DEBIAN_PACKAGES.get(name, name)
        raise AssertionError(f"{name} is not installed: apt-get install {package}")
    return path


def strace(*options):
    """The prefix of a command that runs under strace, where LeakSanitizer does not work."""
    return [tool("strace"), "-E", "LSAN_OPTIONS=detect_leaks=0", *options]


def traced(log, calls):
    """The prefix of a command that logs these system calls with the paths of their files."""
    return strace("-fyo", log, "-e", f"trace={calls}")


@contextlib.contextmanager
def without_vptr_checks():
    """For programs that run out of descriptors. UBSan then gets no pipe to probe memory with, and calls every polymorphic object invalid."""
    from unittest import mock  # it loads asyncio, which would slow the start of every test

    with tempfile.NamedTemporaryFile(buffering=0) as suppressions:
        suppressions.write(b"vptr:*\n")
        os.chmod(suppressions.name, 0o644)  # a service runs as another user
        with mock.patch.dict(os.environ, UBSAN_OPTIONS=f"{os.environ.get('UBSAN_OPTIONS', '')}:suppressions={suppressions.name}"):
            yield
