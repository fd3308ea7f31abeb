"""The release archives, used by an ordinary user on old and minimal systems. run.sh creates the systems and runs these tests."""

import json
import os
import pathlib
import re
import shlex
import shutil
import tempfile
import unittest

from shoal_testing import content
from shoal_testing.nginx import Nginx
from shoal_testing.processes import PATIENCE, Background, free_port, run, wait_until
from shoal_testing.tools import tool

USER = 1000
HOME = "/home/user"
PROGRAMS = ("shoal", "shoal-tracker", "torrentgen")
SIZE = 6_000_003


def archive_of(architecture: str) -> pathlib.Path:
    [archive] = pathlib.Path(os.environ["SHOAL_ARCHIVES"]).glob(f"shoal-*-linux-{architecture}.tar.gz")
    return archive


class ArchiveTests:
    """The tests of one system. Each begins in a new home directory, where the user has unpacked the archive into ~/.local."""

    system: str
    architecture: str

    def setUp(self) -> None:
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.root = pathlib.Path(os.environ["SHOAL_SYSTEMS"]) / f"{self.system}-{self.architecture}"
        for name, *source in (("home", "-t", "tmpfs", "none"), ("tmp", "-t", "tmpfs", "none"), ("proc", "-t", "proc", "none"),
                              ("dev", "--rbind", "/dev")):
            (self.root / name).mkdir(exist_ok=True)
            run([tool("mount"), *source, self.root / name], check=True)
            self.addCleanup(run, [tool("umount"), "--lazy", self.root / name], check=True)
        self.home = self.root / HOME[1:]
        self.home.mkdir()
        os.chown(self.home, USER, USER)
        shutil.copyfile(archive_of(self.architecture), self.home / "shoal.tar.gz")
        self.model = content.large_file(self.home / "model.bin", SIZE)
        # A host is a home directory in the same system, without shoal in its PATH.
        self.write_script(self.home / "launcher", f'export HOME={HOME}/"$1" PATH=/usr/bin:/bin\nmkdir -p "$HOME" && cd && exec sh -c "$2"')
        self.shell("umask 077 && mkdir -p .local/share")
        self.assertEqual(self.shell("tar -xzf shoal.tar.gz -C ~/.local 2>&1"), "")

    def write_script(self, path: pathlib.Path, text: str) -> None:
        path.write_text(f"#!/bin/sh\n{text}\n")
        path.chmod(0o755)

    def as_user(self) -> list[str]:
        """The words that run a shell command in the system."""
        return [tool("unshare"), f"--root={self.root}", f"--wd={HOME}", f"--setuid={USER}", f"--setgid={USER}", "/bin/sh", "-c"]

    def command(self, line: str) -> list[str]:
        return [tool("env"), "-i", f"HOME={HOME}", f"PATH={HOME}/.local/bin:/usr/bin:/bin", *self.as_user(), line]

    def shell(self, line: str) -> str:
        done = run(self.command(line))
        self.assertEqual(done.returncode, 0, f"{line}\n{done.stdout}{done.stderr}")
        return done.stdout

    def start(self, line: str, log: str) -> Background:
        process = self.enterContext(Background(self.command(f"exec {line}"), self.folder / log))
        process.wait_for("listening")
        return process

    def assert_copy(self, path: str) -> None:
        self.assertEqual(content.digest(self.home / path), content.digest(self.model), path)

    def test_the_programs_start(self) -> None:
        self.assertEqual(self.shell("id -u; uname -m; [ -w /bin ] || echo read-only").split(), [str(USER), self.architecture, "read-only"])
        version = archive_of(self.architecture).name.split("-")[1]
        for name in PROGRAMS:
            self.assertRegex(self.shell(f"{name} --version"),
                             rf"^{name} {re.escape(version)} \(libtorrent .*\)\ncommit [0-9a-f]{{12}}(-dirty)?, {self.architecture}\n$")
        checks = json.loads(self.shell("shoal doctor --json"))["checks"]
        self.assertEqual([check["state"] for check in checks if check["check"] == "libtorrent"], ["ok"])

    def test_the_other_files(self) -> None:
        prefix = self.home / ".local"
        for name in PROGRAMS:
            for path in (f"man/man1/{name}.1", f"bash-completion/completions/{name}", f"zsh/site-functions/_{name}",
                         f"fish/vendor_completions.d/{name}.fish"):
                self.assertIn(name, (prefix / "share" / path).read_text().replace("\\-", "-"), path)
        self.assertIn("--install", (prefix / "share/man/man1/shoal-push.1").read_text().replace("\\-", "-"))
        for name in ("shoal", "shoal-tracker", "shoal-watch@"):
            self.assertIn("\nExecStart=/usr/local/bin/shoal", (prefix / f"lib/systemd/system/{name}.service").read_text())
        self.shell("shoal daemon --config .local/share/doc/shoal/examples/shoal-daemon.toml --check-config")
        self.shell("shoal-tracker --config .local/share/doc/shoal/examples/shoal-tracker.toml --check-config")

        licenses = prefix / "lib/shoal/licenses"
        versions = dict(re.findall(r"(?m)^(\S+): (\S+ \d\S*)$", (licenses / "SOURCES").read_text()))
        self.assertLessEqual({"libc6", "libcli11-dev"}, set(versions))
        self.assertEqual({path.stem for path in licenses.glob("*.copyright")}, {"shoal", *versions})

    def test_unpacking_again_keeps_the_users_files_and_modes(self) -> None:
        self.shell("mkdir -p .local/etc/shoal && echo mine >.local/etc/shoal/daemon.toml")
        self.assertEqual(self.shell("tar -xzf shoal.tar.gz -C ~/.local 2>&1"), "")
        self.assertEqual(self.shell("cat .local/etc/shoal/daemon.toml; stat -c %a .local .local/share").split(), ["mine", "700", "700"])
        self.shell("shoal --version")

    def test_a_push_installs_shoal(self) -> None:
        push = "shoal push model.bin --hosts a,b --launcher ./launcher --peers-from 127.0.0.0/8"
        self.shell(f"{push} --to first --install")
        self.shell(f"{push} --to second --tls")  # with the copies that the first push has left
        for host in "ab":
            self.assertEqual(len(list((self.home / host).glob(".cache/shoal/*/bin/shoal"))), 1)
            self.assert_copy(f"{host}/first/model.bin")
            self.assert_copy(f"{host}/second/model.bin")

    def test_a_push_from_an_https_source(self) -> None:
        server = Nginx(self.folder, self.home, tls=True)
        self.addCleanup(server.close)
        shutil.copyfile(server.authority, self.home / "authority.pem")
        push = f"shoal push {server.url}/model.bin --to models --hosts a --launcher ./launcher --peers-from 127.0.0.0/8 --install"
        refused = run(self.command(push))
        self.assertNotEqual(refused.returncode, 0)
        self.assertIn("certificate", refused.stderr)
        self.shell(f"SSL_CERT_FILE=authority.pem {push}")
        self.assert_copy("a/models/model.bin")

    def test_a_push_from_the_other_architecture(self) -> None:
        shutil.unpack_archive(archive_of({"x86_64": "aarch64", "aarch64": "x86_64"}[self.architecture]), self.folder)
        self.write_script(self.folder / "launcher", f'exec env -i HOME={HOME} PATH=/usr/bin:/bin {shlex.join(self.as_user())} "$2"')
        done = run([self.folder / "bin/shoal", "push", self.model, "--to", "models", "--hosts", "a", "--launcher", self.folder / "launcher",
                    "--peers-from", "127.0.0.0/8", "--install-archive", archive_of(self.architecture)],
                   env={"PATH": os.environ["PATH"], "HOME": str(self.folder)})
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        self.assert_copy("models/model.bin")

    def test_the_daemon_downloads_through_the_tracker(self) -> None:
        tracker, rpc = f"127.0.0.1:{free_port()}", f"127.0.0.1:{free_port()}"
        peer = "--listen 127.0.0.1:0 --no-dht --no-lsd"
        self.shell(f"torrentgen create model.bin --announce http://{tracker}/announce -o model.torrent")
        services = [self.start(f"shoal-tracker --listen {tracker} --db tracker.db --interval 5s", "tracker.log"),
                    self.start(f"shoal seed model.torrent model.bin {peer}", "seed.log"),
                    self.start(f"shoal daemon --state-dir state --download-dir downloads --rpc-listen {rpc} {peer}", "daemon.log")]
        wait_until(lambda: run(self.command(f"shoal status --rpc {rpc}")).returncode == 0, "the daemon answers")
        self.shell(f"shoal add model.torrent --rpc {rpc} && shoal wait model.bin --timeout {PATIENCE}s --rpc {rpc}")
        self.assert_copy("downloads/model.bin")
        self.assertEqual([service.stop() for service in reversed(services)], [0, 0, 0])


class DebianX86(ArchiveTests, unittest.TestCase):
    system, architecture = "debian", "x86_64"


class BusyBoxX86(ArchiveTests, unittest.TestCase):
    system, architecture = "busybox", "x86_64"


class DebianArm(ArchiveTests, unittest.TestCase):
    system, architecture = "debian", "aarch64"


class BusyBoxArm(ArchiveTests, unittest.TestCase):
    system, architecture = "busybox", "aarch64"
