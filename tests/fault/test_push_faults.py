"""`shoal push` with kills, full disks and late write errors. crash/pushes.py has the scenarios and the invariants.

A step is a change that the host's shoal makes on disk (see crash_point.cpp). The tests try a sample of the steps, and all of them
with SHOAL_PUSH_STEPS=all."""

import concurrent.futures
import contextlib
import errno
import itertools
import os
import pathlib
import re
import shutil
import tempfile
import unittest

from crash.pushes import FirstPush, Update, UpdateAroundExcluded, UpdateInPrivateDirectory, UpdateKeepingOld, UpdateOfASubdirectory, UpdateOfModes
from crash_points import sample
from push_site import NAME, Site, errors, event, listing, snapshot
from shoal_testing import namespaces
from shoal_testing.late_errors import LateErrors
from shoal_testing.network import Network
from shoal_testing.processes import Background, run, wait_until
from shoal_testing.tools import as_nobody, program, tool

ALL_STEPS = os.environ.get("SHOAL_PUSH_STEPS") == "all"
RENAME_OF_AN_ENTRY = re.compile(rf" rename .*/(out/{NAME}|old|transit)\b")
# A call, and the tree in the work directory that it changes.
KIND_OF_STEP = re.compile(r" (\w+) .*\.work/(\d[^/]*/(?:update/)?[a-z.-]+)")


@contextlib.contextmanager
def mounted(*command):
    run(command).check_returncode()
    try:
        yield
    finally:
        run([tool("umount"), "--lazy", command[-1]]).check_returncode()


def local_disk(site):
    return contextlib.nullcontext()


def small_disk(site):
    return mounted(tool("mount"), "-t", "tmpfs", "-o", "size=4m,nr_inodes=200,mode=755", "shoal", site.directory)


def without_exchange(site):
    (site.folder / "stored").mkdir()
    return mounted(tool("bindfs"), site.folder / "stored", site.directory)


def late_errors(site):
    return LateErrors(site.directory, site.folder / "stored")


class PushFaultCase(unittest.TestCase):
    def setUp(self):
        self.agent = as_nobody(self, "shoal")["executable"]
        self.library = shutil.copy(program("libcrash_point.so"), os.path.dirname(self.agent))

    @contextlib.contextmanager
    def prepared(self, kind, disk):
        """Yields a scenario for the caller to disturb, and then requires that the next push succeeds."""
        with tempfile.TemporaryDirectory(prefix="shoal-push-") as folder, Network(1) as network:
            # An ordinary user cannot write in read-only directories. LateErrors, however, gives every new file to root.
            site = Site(pathlib.Path(folder), network.hosts[0], "root" if disk is late_errors else "nobody", self.agent)
            with disk(site) as file_system:
                site.give_to_user(site.directory)
                try:
                    scenario = kind(site, site.directory if disk in (local_disk, small_disk) else site.folder / "stored")
                    yield scenario, file_system
                    scenario.push_again()
                except Exception as failure:
                    failure.add_note("\n".join([*self.steps(site)[-12:], listing(snapshot(site.directory))]))
                    raise

    def preload(self, site, at):
        return {"LD_PRELOAD": self.library, "CRASH_UNDER": site.directory, "CRASH_AT": at, "CRASH_LOG": site.home / "steps"}

    @staticmethod
    def steps(site):
        return (site.home / "steps").read_text().splitlines() if (site.home / "steps").exists() else []

    def at_steps(self, fault, kind, disk=local_disk, most=5, after_renames=False, each_kind=False):
        """Calls `fault(scenario, step)` on a new host for each chosen step. It returns whether it disturbed the push.

        `most` steps are spread evenly. `after_renames` adds the step after each rename of an old or a new entry, and
        `each_kind` the first step of each call in each tree of the work directory."""
        with self.prepared(kind, disk) as (scenario, _):
            result = scenario.site.push(*scenario.options, **self.preload(scenario.site, 0))
            self.assertEqual(result.returncode, 0, errors(result))
            scenario.check(result.stdout)
            steps = self.steps(scenario.site)
        chosen = set(sample(len(steps), len(steps) if ALL_STEPS else most))
        if after_renames:
            chosen |= {at + 1 for at, step in enumerate(steps, 1) if RENAME_OF_AN_ENTRY.search(step)}
        if each_kind:
            chosen |= set({found.groups(): at for at, step in reversed(list(enumerate(steps, 1))) if (found := KIND_OF_STEP.search(step))}.values())

        def attempt(at):
            with self.prepared(kind, disk) as (scenario, _):
                return fault(scenario, at)

        with concurrent.futures.ThreadPoolExecutor(6) as pool:
            attempts = {at: pool.submit(attempt, at) for at in sorted(chosen)}
        disturbed = 0
        for at, one in attempts.items():
            with self.subTest(kind.__name__, step=steps[at - 1]):
                disturbed += one.result()
        self.assertGreater(disturbed, 0)

    @contextlib.contextmanager
    def paused(self, scenario, at):
        """Yields the origin while the host waits before this step. Then it lets both finish, and checks the host."""
        site = scenario.site
        pause = site.home / "paused"
        with Background(site.command(*scenario.options, **self.preload(site, at), CRASH_PAUSE=pause), site.folder / "log", site.host) as origin:
            wait_until(lambda: pause.exists() or origin.process.poll() is not None, "the host reaches the step")
            yield origin
            pause.unlink(missing_ok=True)
            origin.wait()
        wait_until(lambda: not namespaces.processes([site.host.namespace]), "shoal exits on the host")
        scenario.check(origin.output())

    def assert_disk_error(self, code, output, reason):
        self.assertEqual(code, 5, output)
        self.assertIsNone(event(output, "host_done"))
        self.assertRegex(event(output, "host_failed")["message"], reason)


class KilledHost(PushFaultCase):
    def kill(self, scenario, at):
        result = scenario.site.push(*scenario.options, **self.preload(scenario.site, at), CRASH_TEAR=1)
        self.assertEqual(result.returncode, 0 if event(result.stdout, "host_done") else 4, errors(result))
        scenario.check(result.stdout)
        return result.returncode != 0

    def kill_at_steps(self, kind, disk=local_disk):
        self.at_steps(self.kill, kind, disk, after_renames=True)

    def test_first_push(self):
        self.kill_at_steps(FirstPush)

    def test_update(self):
        self.at_steps(self.kill, Update, after_renames=True, each_kind=True)

    def test_update_of_a_subdirectory(self):
        self.at_steps(self.kill, UpdateOfASubdirectory, after_renames=True, each_kind=True)

    def test_while_it_finishes_a_killed_update(self):
        class Killed(Update):
            def __init__(inner, site, stored):
                super().__init__(site, stored)
                self.assertEqual(site.push(**self.preload(site, aside)).returncode, 4)
                (site.home / "steps").unlink()

        with self.prepared(Update, local_disk) as (scenario, _):
            scenario.site.push(**self.preload(scenario.site, 0))
            aside = next(at for at, step in enumerate(self.steps(scenario.site), 1) if re.search(r" rename .*stand-ins.extra/old$", step))
        self.at_steps(self.kill, Killed, most=2, after_renames=True)

    def test_update_around_excluded_files(self):
        self.kill_at_steps(UpdateAroundExcluded)

    def test_update_in_a_private_directory(self):
        self.kill_at_steps(UpdateInPrivateDirectory)

    def test_update_of_modes(self):
        self.at_steps(self.kill, UpdateOfModes, most=20)

    def test_keep_old(self):
        self.kill_at_steps(UpdateKeepingOld)

    def test_without_rename_exchange(self):
        for kind in (Update, UpdateKeepingOld):
            self.kill_at_steps(kind, without_exchange)
        for kind in (FirstPush, UpdateAroundExcluded):
            self.at_steps(self.kill, kind, without_exchange, most=4)


class KilledOrigin(PushFaultCase):
    def test_update(self):
        def kill(scenario, at):
            with self.paused(scenario, at) as origin:
                origin.process.kill()
                return origin.wait() != 0

        for kind in (Update, UpdateAroundExcluded):
            self.at_steps(kill, kind, most=4)


class BusyHost(PushFaultCase):
    def test_a_file_that_is_created_during_the_push_is_not_lost(self):
        def create(scenario, at):
            with self.paused(scenario, at) as origin:
                scenario.create_late_files()
            self.assertEqual(origin.wait(), 0, origin.output())
            return True

        for kind in (Update, UpdateAroundExcluded):
            self.at_steps(create, kind, most=4)


class FullDisk(PushFaultCase):
    def fill(self, directory, size):
        """Fills the disk with files of this size."""
        with self.assertRaises(OSError) as full:
            for number in itertools.count():
                (directory / str(number)).write_bytes(bytes(size))
        self.assertEqual(full.exception.errno, errno.ENOSPC)

    def fill_at_steps(self, size):
        def fill(scenario, at):
            filler = scenario.site.directory / "filler"
            filler.mkdir()
            with self.paused(scenario, at) as origin:
                self.fill(filler, size)
            shutil.rmtree(filler)
            if origin.wait() != 0:
                self.assert_disk_error(origin.wait(), origin.output(), "space|inodes")
            return origin.wait() != 0

        for kind in (Update, UpdateAroundExcluded):
            self.at_steps(fill, kind, small_disk, most=6)

    def test_before_the_push(self):
        for kind, size in itertools.product((FirstPush, UpdateKeepingOld), (0, 1 << 20)):
            with self.subTest(kind.__name__, size=size), self.prepared(kind, small_disk) as (scenario, _):
                with tempfile.TemporaryDirectory(dir=scenario.site.directory) as filler:
                    self.fill(pathlib.Path(filler), size)
                    result = scenario.site.push(*scenario.options)
                self.assert_disk_error(result.returncode, result.stdout, "space|inodes")
                scenario.check(result.stdout)

    def test_no_bytes(self):
        self.fill_at_steps(1 << 20)

    def test_no_inodes(self):
        self.fill_at_steps(0)


class LateWriteErrors(PushFaultCase):
    def lose(self, *options, **loss):
        for kind in (FirstPush, Update, UpdateAroundExcluded):
            with self.subTest(kind.__name__), self.prepared(kind, late_errors) as (scenario, file_system):
                file_system.lose(**loss)
                result = scenario.site.push(*scenario.options, *options)
                self.assert_disk_error(result.returncode, result.stdout, "quota")
                scenario.check(result.stdout)
                file_system.heal()

    def test_at_close(self):
        self.lose(names="weights", beyond=30_000, at_fsync=False)

    def test_at_fsync(self):
        self.lose(names="weights", beyond=30_000, at_close=False)

    def test_in_every_file(self):
        self.lose()
