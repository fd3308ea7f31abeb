"""Users compile the units that are tested, CI runs the README's commands, and configuring explains an unsuitable library."""

import json
import os
import pathlib
import re
import shutil
import tempfile
import unittest

import house
import tidy
from shoal_testing.processes import run
from shoal_testing.tools import tool


class Build(unittest.TestCase):
    def configure(self, *options):
        build = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory())).resolve()
        return build, run([tool("cmake"), "-S", house.ROOT, "-B", build, *options])

    def units(self, *options):
        """For each translation unit of the three programs, the sources that it includes."""
        build, done = self.configure(*options)
        self.assertEqual((done.returncode, done.stderr), (0, ""))
        units = {}
        for entry in json.loads((build / "compile_commands.json").read_text()):
            name = entry["file"].removeprefix(f"{build}/").removeprefix(f"{house.ROOT}/")
            if not name.startswith(("tests/", "bench/", "CMakeFiles/")):  # the last has the precompiled headers
                text = pathlib.Path(entry["file"]).read_text().replace(str(build), "")
                units[name] = re.findall(r'^#include "(.*\.cpp)"', text, re.MULTILINE)
        return units

    def test_users_compile_the_units_that_are_tested(self):
        tested = self.units("--preset", "release")
        self.assertGreater(sum(map(len, tested.values())), 300)
        self.assertEqual([name for name in tested if re.search(r"unity_[1-9]", name)], [], "a target has a second batch")
        self.assertEqual(self.units("-DSHOAL_BUILD_TESTS=OFF"), tested)

    def test_the_tests_do_not_compile_again_what_the_quickstart_has_built(self):
        def commands(*options):
            build, _ = self.configure("--preset", "release", *options)
            return {entry["command"].replace(str(build), "") for entry in json.loads((build / "compile_commands.json").read_text())}

        quickstart = commands("-DSHOAL_BUILD_TESTS=OFF")
        self.assertGreater(len(quickstart), 40)
        self.assertEqual(quickstart - commands(), set())

    def test_ci_runs_the_first_two_commands_of_the_readme(self):
        commands = re.findall(r"^    (\S+)", (house.ROOT / "README.md").read_text(), re.MULTILINE)[:2]
        self.assertEqual(commands, ["examples/quickstart.sh", "tests/run.sh"])
        parts = re.findall(r'^part "[^"]+" (.*)$', (house.ROOT / ".ci" / "run").read_text(), re.MULTILINE)
        self.assertEqual(parts[0], commands[0])
        self.assertIn(f"{commands[1]} --all", parts)

    def test_clang_tidy_is_given_every_checked_file(self):
        build, _ = self.configure("--preset", "release")
        new_test, old_header = house.ROOT / "tests/client/session/fanout/torrent_policy_test.cpp", house.ROOT / "tests/client/session/loopback_swarm.hpp"
        self.assertNotIn(new_test.relative_to(house.ROOT), house.unchecked())
        [unit] = tidy.inputs(build, {new_test})
        self.assertIn(new_test, tidy.includes(unit))
        self.assertEqual(tidy.inputs(build, {new_test, old_header}), [unit], "a header is checked where it is included")
        self.assertEqual(tidy.inputs(build, {old_header}), [old_header], "or else on its own")
        self.assertTrue(tidy.is_affected(unit, {old_header}))
        self.assertFalse(tidy.is_affected(unit, {house.ROOT / "torrentgen/main.cpp"}))

    def test_an_unsuitable_libtorrent_is_named_with_the_needed_versions(self):
        for version in ("2.0.5", "2.2.0"):
            with self.subTest(version):
                package = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
                (package / "LibtorrentRasterbarConfig.cmake").touch()
                (package / "LibtorrentRasterbarConfigVersion.cmake").write_text(f"set(PACKAGE_VERSION {version})\n")
                _, done = self.configure(f"-DLibtorrentRasterbar_DIR={package}")
                self.assertEqual(done.returncode, 1)
                self.assertIn(f"LibtorrentRasterbar: found {version}, needs 2.0.8 or later, but earlier than 2.2\n", done.stderr)
                self.assertNotIn("apt-get install", done.stderr)

    def test_missing_libraries_are_named_with_their_packages(self):
        _, done = self.configure("-DCMAKE_DISABLE_FIND_PACKAGE_CLI11=ON", "-DCMAKE_DISABLE_FIND_PACKAGE_CURL=ON")
        self.assertEqual(done.returncode, 1)
        self.assertIn("apt-get install libcli11-dev libcurl4-openssl-dev\n", done.stderr)
        self.assertIn("CURL: not found, needs 7.87 or later\n", done.stderr)

    def test_an_unsuitable_c_library_is_named(self):
        header = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory())) / "features.h"
        for text, found in (("#define\t__GLIBC_MINOR__\t28\n", "found 2.28"), ("#define _FEATURES_H\n", "not found")):
            with self.subTest(found):
                header.write_text(text)
                _, done = self.configure(f"-DSHOAL_LIBC_FEATURES={header}")
                self.assertEqual(done.returncode, 1)
                self.assertIn(f"glibc: {found}, needs 2.34 or later\n", done.stderr)

    def test_a_user_without_apt_or_root_is_pointed_to_the_archive(self):
        path = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        path.chmod(0o755)
        script = shutil.copy(house.ROOT / "packaging/install-deps.sh", path)
        # Each step adds a program. Without dpkg-query all packages count as missing, and this sudo refuses the user.
        for name, target, reason in (("id", "id", "has no apt-get"), ("apt-get", "false", "run as root: apt-get install g++ "),
                                     ("sudo", "false", "run as root: apt-get install g++ ")):
            with self.subTest(name):
                (path / name).symlink_to(tool(target))
                done = run([tool("bash"), script], env={"PATH": str(path)}, user="nobody" if os.getuid() == 0 else None)
                self.assertEqual(done.returncode, 1)
                self.assertIn(reason, done.stderr)
                self.assertIn("The release archive runs on any Linux without root", done.stderr)

    def test_the_commit_comes_from_git_or_from_an_export(self):
        tree = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        shutil.copytree(house.ROOT / "cmake", tree / "cmake")
        shutil.copy(house.ROOT / ".gitattributes", tree)
        (tree / "cmake/commit.txt").write_text("$Format:%H$\n")

        def git(*arguments):
            return run([tool("git"), "-c", "user.name=test", "-c", "user.email=test@example.org", *arguments], cwd=tree, check=True).stdout

        def commit(directory):
            run([tool("cmake"), f"-DOUTPUT={tree}/commit.cpp", "-P", directory / "cmake/Commit.cmake"], check=True)
            return re.search(r'return "(.*)"', (tree / "commit.cpp").read_text())[1]

        self.assertEqual(commit(tree), "unknown")
        git("init")
        git("add", "cmake", ".gitattributes")
        git("commit", "-m", "Begin")
        git("tag", "-a", "-m", "A tag must not replace the commit", "v1")
        expected = git("rev-parse", "HEAD")[:12]
        self.assertEqual(commit(tree), expected)
        written = (tree / "commit.cpp").stat().st_mtime_ns
        self.assertEqual((commit(tree), (tree / "commit.cpp").stat().st_mtime_ns), (expected, written), "every build would link again")
        git("archive", "-o", "export.tar", "HEAD")
        shutil.unpack_archive(tree / "export.tar", tree / "export")
        self.assertEqual(commit(tree / "export"), expected)
        (tree / ".gitattributes").write_text("")
        self.assertEqual(commit(tree), f"{expected}-dirty")
