"""Which folder may include which, and which may see which library: the rules in include_rules.ini."""

import collections
import configparser
import graphlib
import re
import unittest

import house

DOCUMENT = "tests/house/include_rules.ini"
OURS = ("lib", "torrentgen", "tracker", "client", "bench")
BASE = {"common/base", "common/net", "common/posix", "common/text"}


def included(path):
    """(line number, name, whether in quotes)"""
    for number, line in enumerate((house.ROOT / path).read_text().split("\n"), 1):
        found = re.match(r'\s*#\s*include\s+(["<])([^">]+)[">]', line)
        if found:
            yield number, found.group(2), found.group(1) == '"'


def directory_of(path):
    """As an #include names it: lib/ is on the include path."""
    return str(path.parent).removeprefix("lib/")


class Arrows(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        rules = configparser.ConfigParser()
        rules.optionxform = str
        rules.read_string((house.ROOT / DOCUMENT).read_text())
        cls.allowed = {directory: set(names.split()) for directory, names in rules["directories"].items()}
        cls.libraries = {library: set(names.split()) for library, names in rules["libraries"].items()}
        cls.sources = [path for path in house.sources() if path.parts[0] in OURS]

    def may_include(self, folder):
        return self.allowed.get(folder, set()) | (set() if folder in BASE else BASE)

    def test_there_is_something_to_check(self):
        self.assertGreater(len(self.sources), 300)
        self.assertGreater(len(self.allowed), 20)
        self.assertGreater(len(self.libraries), 4)

    def test_every_include_is_an_allowed_arrow(self):
        for path in self.sources:
            folder = directory_of(path)
            for number, name, quoted in included(path):
                if not quoted:
                    continue
                target = str(house.ROOT.joinpath(name).relative_to(house.ROOT).parent)
                if target == folder:
                    continue
                with self.subTest(f"{path}:{number}"):
                    self.assertFalse(name.startswith("lib/"), f"{name}: leave out lib/")
                    self.assertTrue((house.ROOT / name).is_file() or (house.ROOT / "lib" / name).is_file(),
                                    f"{name}: headers are named from the root of the repository, or from lib/")
                    self.assertIn(target, self.may_include(folder),
                                  f"{folder} may not include {target}: move the code, or allow it in {DOCUMENT}")

    def test_every_allowed_arrow_is_used(self):
        used = collections.defaultdict(set)
        for path in self.sources:
            used[directory_of(path)].update(name.rpartition("/")[0] for _, name, quoted in included(path) if quoted)
        for folder, arrows in self.allowed.items():
            with self.subTest(folder):
                self.assertEqual(arrows - used[folder], set(), f"take them out of {DOCUMENT}")

    def test_the_directories_form_no_cycle(self):
        graphlib.TopologicalSorter({folder: self.may_include(folder) for folder in self.allowed}).prepare()

    def test_libraries_stay_in_their_rooms(self):
        used = collections.defaultdict(set)
        for path in self.sources:
            for number, name, _ in included(path):
                for library, rooms in self.libraries.items():
                    if not name.startswith(f"{library}/"):
                        continue
                    used[library].add(directory_of(path))
                    with self.subTest(f"{path}:{number}"):
                        self.assertIn(directory_of(path), rooms, f"{library} is not for this room: see {DOCUMENT}")
        for library, rooms in self.libraries.items():
            with self.subTest(library):
                self.assertEqual(rooms - used[library], set(), f"take them out of {DOCUMENT}")

    def test_only_one_directory_includes_libtorrents_internal_headers(self):
        internal = re.compile(r"libtorrent/(aux_/.*|(bt_)?peer_connection|peer_list|piece_picker|stat|torrent|torrent_peer)\.hpp")
        users = {directory_of(path) for path in self.sources for _, name, _ in included(path) if internal.fullmatch(name)}
        self.assertEqual(users, {"client/session/internals"})

    def test_a_file_that_calls_fmt_join_includes_its_header(self):
        """fmt 11 declares it only in <fmt/ranges.h>, whereas older versions also compile without that header."""
        callers = [path for path in house.sources() if "fmt::join" in (house.ROOT / path).read_text()]
        self.assertGreater(len(callers), 10)
        missing = [str(path) for path in callers if "fmt/ranges.h" not in (name for _, name, _ in included(path))]
        self.assertEqual(missing, [], "include <fmt/ranges.h>")

    def test_each_class_is_defined_in_one_source(self):
        files = collections.defaultdict(set)
        for path in self.sources:
            if path.suffix == ".cpp":
                text = (house.ROOT / path).read_text()
                for name in re.findall(r"^(?:\S[^(=\n]* )?([A-Z]\w*(?:::[A-Z]\w*)*)::~?\w+\(", text, re.MULTILINE):
                    files[path.parent, name].add(path.name)
        self.assertGreater(len(files), 100)
        self.assertEqual({key: names for key, names in files.items() if len(names) > 1}, {}, "split the class, not only its file")

    def test_the_client_reads_the_time_of_day_in_one_way(self):
        """In `shoal` the standard library's clocks of the day never jump: see common/base/time_of_day.hpp."""
        for path in self.sources:
            if path.parts[0] in ("tracker", "bench") or str(path) == "client/session/internals/timer_clock.cpp":
                continue
            with self.subTest(str(path)):
                calls = re.findall(r"(?:system_clock|file_clock|file_time_type::clock)::now", (house.ROOT / path).read_text())
                self.assertEqual(calls, [], "call time_of_day()")

    def test_tests_link_no_program(self):
        for path in house.sources():
            if path.parts[0] != "tests":
                continue
            for number, name, quoted in included(path):
                with self.subTest(f"{path}:{number}"):
                    self.assertFalse(quoted and name.endswith("/app.hpp"), "a test links a core, never a program")
