"""How build-images.sh assembles the images, from archives with stand-in programs. packaging/image/test-images.sh runs real ones."""

import io
import json
import pathlib
import re
import tarfile
import tempfile
import unittest

from shoal_testing.processes import run
from shoal_testing.tools import tool

PACKAGING = pathlib.Path(__file__).resolve().parents[3] / "packaging"
VERSION = re.findall(r"\((.*)\)", (PACKAGING / "debian/changelog").read_text())[0]
ELF_MACHINES = {"amd64": 62, "arm64": 183, "s390x": 22}
PROGRAMS = ("shoal", "shoal-tracker", "torrentgen", "curl")


def stand_in(architecture: str, version: str = VERSION) -> bytes:
    return b"\x7fELF".ljust(18, b"\0") + bytes([ELF_MACHINES[architecture], 0]) + version.encode() + b"\0"


class Images(unittest.TestCase):
    def setUp(self) -> None:
        self.directory = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.command = [PACKAGING / "image/build-images.sh", "--out", self.directory]

    def archive(self, architecture: str, version: str = VERSION, libtorrent: str = "2.0.14-2", programs: tuple[str, ...] = PROGRAMS) -> list[str]:
        """Returns the option that names a new archive."""
        names = [f"{directory}/{name}" for directory in ("bin", "lib/shoal/loader") for name in PROGRAMS[:3]]
        members = dict.fromkeys(names + [f"lib/shoal/programs/{name}" for name in programs], stand_in(architecture, version))
        members["lib/shoal/licenses/SOURCES"] = f"libtorrent-rasterbar2.0t64: libtorrent-rasterbar {libtorrent}\n".encode()
        path = self.directory / f"{len(list(self.directory.iterdir()))}.tar.gz"
        with tarfile.open(path, "w:gz") as archive:
            for name, content in members.items():
                member = tarfile.TarInfo(name)
                member.size, member.mode = len(content), 0o755
                archive.addfile(member, io.BytesIO(content))
        return ["--archive", str(path)]

    def test_each_architecture_gets_its_own_programs_from_one_index(self) -> None:
        run([*self.command, *self.archive("amd64"), *self.archive("arm64")], check=True)
        for name in ("shoal", "shoal-tracker"):
            for architecture, machine in (("amd64", "x86_64"), ("arm64", "aarch64")):
                image = self.directory / f"{name}-{architecture}"
                run([tool("skopeo"), "--insecure-policy", "--override-arch", architecture, "copy", f"oci:{self.directory}/images/{name}:{VERSION}",
                     f"dir:{image}"], check=True)
                programs = {}
                for layer in json.loads((image / "manifest.json").read_text())["layers"]:
                    with tarfile.open(image / layer["digest"].removeprefix("sha256:")) as files:
                        programs |= {pathlib.Path(member.name).name: file.read() for member in files
                                     if "lib/shoal/programs/" in member.name and (file := files.extractfile(member))}
                self.assertEqual((programs[name], programs["curl"]), (stand_in(architecture),) * 2)
                for source in (f"dir:{image}", f"docker-archive:{self.directory}/images/{name}-{machine}.tar"):
                    self.assertEqual(json.loads(run([tool("skopeo"), "inspect", source], check=True).stdout)["Architecture"], architecture)

    def test_unsuitable_archives_are_refused(self) -> None:
        for reason, options in (("name the archives of a release", []),
                                ("has libtorrent 2.0.8-1, but the security fixes are in 2.0.14", self.archive("amd64", libtorrent="2.0.8-1")),
                                ("has libtorrent 2.1.0-1, but the security fixes are in 2.1.1", self.archive("amd64", libtorrent="2.1.0-1")),
                                ("has libtorrent of an unknown version", self.archive("amd64", libtorrent="")),
                                (f"is not of version {VERSION}", self.archive("amd64", version="0.0.1")),
                                ("has no curl", self.archive("amd64", programs=PROGRAMS[:3])),
                                ("neither x86-64 nor arm64", self.archive("s390x")),
                                ("the second archive for aarch64", self.archive("arm64") * 2)):
            with self.subTest(reason):
                done = run([*self.command, *options])
                self.assertNotEqual(done.returncode, 0)
                self.assertIn(reason, done.stderr)
                self.assertFalse((self.directory / "images").exists())


if __name__ == "__main__":
    unittest.main()
