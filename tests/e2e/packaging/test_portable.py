"""The portable archive. Creating one takes seconds, so each test checks several properties of it."""

import hashlib
import json
import os
import pathlib
import shutil
import subprocess
import tempfile
import unittest

from shoal_testing import content
from shoal_testing.certificates import make_certificate
from shoal_testing.processes import Background, free_port, run
from shoal_testing.tools import program, tool

PROGRAMS = ["shoal", "shoal-tracker", "torrentgen"]


class Portable(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory())).resolve()

    def succeed(self, args, **options):
        done = run(args, **options)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        return done

    def unpack(self, directory):
        """Creates an archive and unpacks it. Returns its bytes."""
        archive = self.folder / "shoal.tar.gz"
        result = json.loads(self.succeed([program("shoal"), "portable", "-o", archive, "--json"]).stdout)
        data = archive.read_bytes()
        self.assertEqual(result, {"path": str(archive), "size": len(data), "id": hashlib.sha256(data).hexdigest()[:16]})
        directory.mkdir(parents=True, exist_ok=True)
        with open(archive, "rb") as file:
            done = subprocess.run([tool("tar"), "-xz"], stdin=file, cwd=directory, capture_output=True)
        self.assertEqual((done.returncode, done.stderr), (0, b""))
        return data

    def test_warns_about_licenses_without_dpkg(self):
        done = self.succeed([program("shoal"), "portable", "-o", self.folder / "shoal.tar.gz"], env={"PATH": str(self.folder)})
        self.assertIn("lacks the licenses", done.stderr)

    def test_transfers_in_an_empty_root_directory(self):
        root = self.folder / "root"
        self.unpack(root / "opt" / "a b:$LIB;'")
        for name in PROGRAMS:
            (root / name).symlink_to(f"opt/a b:$LIB;'/bin/{name}")
        source = content.large_file(root / "model.bin", 3 << 20)
        jail = [tool("chroot"), root]

        def start(name, *args):
            process = self.enterContext(Background([*jail, f"/{name}", *args], self.folder / f"{name}.log", env={}))
            process.wait_for("listening")
            return process

        def transfer(url, target, *tracker_options):
            self.succeed([*jail, "/torrentgen", "create", "/model.bin", "--announce", f"{url}/announce", "-o", "/t.torrent", "--force"], env={})
            with start("shoal-tracker", "--listen", f"127.0.0.1:{port}", "--db", "/tracker.db", "--interval", "5s", *tracker_options), \
                    start("shoal", "seed", "/t.torrent", "/model.bin", "--listen", f"127.0.0.1:{free_port()}"):
                self.succeed([*jail, "/shoal", "get", "/t.torrent", "-o", f"/{target}", "--listen", f"127.0.0.1:{free_port()}", "--seed-for", "0"],
                             env={})
                fetched = run([*jail, "/shoal", "get", f"{url}/missing.torrent", "-o", "/missing"], env={})
            self.assertEqual(content.digest(root / target / "model.bin"), content.digest(source))
            self.assertIn("404", fetched.stderr)

        port = free_port()
        transfer(f"http://127.0.0.1:{port}", "plain")

        # Names and TLS, with the certificate authorities where RHEL keeps them. The host's configurations name modules that it lacks.
        authorities = "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem"
        for name, text in {authorities: "", "/etc/hosts": "127.0.0.1 tracker.test\n", "/etc/nsswitch.conf": "hosts: sss\n",
                           "/usr/lib/ssl/openssl.cnf": "openssl_conf=a\n[a]\nproviders=b\n[b]\nfips=c\n[c]\nactivate=1\n"}.items():
            (root / name[1:]).parent.mkdir(parents=True, exist_ok=True)
            (root / name[1:]).write_text(text)
        make_certificate(root / authorities[1:], root / "key", name="tracker.test", alt_name="DNS:tracker.test")
        transfer(f"https://tracker.test:{port}", "secure", "--tls-cert", authorities, "--tls-key", "/key")

    def test_behaves_like_the_installed_programs_and_reproduces_itself(self):
        prefix = self.folder / "local"
        data = self.unpack(prefix)
        shoal = prefix / "bin" / "shoal"
        self.assertEqual(sorted(os.listdir(prefix / "bin")), PROGRAMS)
        self.assertEqual(os.listdir(prefix / "lib"), ["shoal"])
        licenses = prefix / "lib" / "shoal" / "licenses"
        self.assertLessEqual({"shoal.copyright", "libc6.copyright", "common-licenses"}, set(os.listdir(licenses)))
        self.assertRegex((licenses / "SOURCES").read_text(), r"(?m)^libc6: glibc 2\.")

        # The host's library path must not replace a library of the archive, and hooks get it unchanged.
        (self.folder / "libtorrent-rasterbar.so.2.0").write_text("not a library")
        environment = {"PATH": os.environ["PATH"], "LD_LIBRARY_PATH": str(self.folder)}
        for args in (["--version"], ["get", "--unknown"]):
            ours, installed = run([shoal, *args], env=environment), run([program("shoal"), *args])
            self.assertEqual((ours.returncode, ours.stdout, ours.stderr), (installed.returncode, installed.stdout, installed.stderr))
        source = content.large_file(self.folder / "model.bin", 1 << 16)
        self.succeed([prefix / "bin" / "torrentgen", "create", source, "-o", self.folder / "t.torrent"])
        hook = self.folder / "hook"
        hook.write_text(f"#!/bin/sh\n{{ cat /proc/$PPID/comm; env | grep -E '^(LD_|SSL_|OPENSSL_)'; }} >{self.folder}/seen\n")
        hook.chmod(0o755)
        self.succeed([shoal, "get", self.folder / "t.torrent", "-o", self.folder, "--on-done", f"exec {hook}", "--seed-for", "0", "--listen",
                      f"127.0.0.1:{free_port()}"], env=environment)
        self.assertEqual((self.folder / "seen").read_text(), f"shoal\nLD_LIBRARY_PATH={self.folder}\n")

        (prefix / "lib" / "unrelated").touch()
        self.succeed([shoal, "portable"], cwd=self.folder, umask=0o077, env={**environment, "TAR_OPTIONS": "--exclude=bin"})
        self.assertTrue((self.folder / "shoal-portable.tar.gz").read_bytes() == data, "the second archive differs")

        copied = run([shutil.copy(shoal, self.folder), "--version"])
        self.assertEqual(copied.returncode, 1)
        self.assertRegex(copied.stderr, "^shoal: .*/lib/shoal/loader/shoal: No such file or directory: unpack the whole archive")

    def test_failures_leave_no_files(self):
        existing = self.folder / "old"
        existing.write_text("kept")
        for output, variables, code, message in [(existing, {}, 5, "--force"), (self.folder, {}, 2, "must name a file"),
                                                 (self.folder / "missing" / "new", {}, 5, "o such file or directory")]:
            with self.subTest(message):
                done = run([program("shoal"), "portable", "-o", output], env={"TMPDIR": str(self.folder), **variables})
                self.assertEqual(done.returncode, code, done.stderr)
                self.assertIn(message, done.stderr)
                self.assertEqual((os.listdir(self.folder), existing.read_text()), (["old"], "kept"))
