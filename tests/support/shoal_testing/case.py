"""The base class of tests that run the real programs."""

import itertools
import os
import pathlib
import tempfile
import unittest

from .processes import Background, run
from .tools import program, tool


class ProgramTest(unittest.TestCase):
    """Has a temporary `folder`. The programs that it starts and the file systems that it mounts last until the test ends."""

    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="shoal-test-", ignore_cleanup_errors=True)))
        self._log_numbers = itertools.count(1)

    def write(self, name, content, mode=None):
        """Writes text or bytes to a file below `folder`, and returns its path."""
        path = self.folder / name
        path.parent.mkdir(parents=True, exist_ok=True)
        with path.open("wb") as file:
            # A program that watches the directory may move the file as soon as it is closed.
            if mode is not None:
                os.fchmod(file.fileno(), mode)
            file.write(content.encode() if isinstance(content, str) else content)
        return path

    def script(self, name, commands):
        return self.write(name, f"#!/bin/sh\n{commands}\n", 0o755)

    def run_program(self, name, *words, code=0, programs=None, **options):
        """Runs one of our programs, which must exit with `code`. `programs` is its directory, and `options` are those of `run`."""
        done = run([program(name, programs), *words], **options)
        self.assertEqual(done.returncode, code, f"{name} {words}: {done.stdout}{done.stderr}")
        return done

    def start_program(self, name, *words, programs=None, **options):
        """Starts one of our programs. `options` are those of Background."""
        log = self.folder / f"{name}-{next(self._log_numbers)}.log"
        return self.enterContext(Background([program(name, programs), *words], log, **options))

    def mount(self, point, *options):
        """Creates the directory `point`, mounts on it with these options of mount(8), and returns it. Needs root."""
        point.mkdir(parents=True, exist_ok=True)
        run([tool("mount"), *options, point], check=True)
        self.addCleanup(run, [tool("umount"), "--lazy", point])
        return point

    def small_disk(self, name, size):
        """Mounts a file system of this size at a path, which may be relative to `folder`, and returns the path."""
        return self.mount(self.folder / name, "-t", "tmpfs", "-o", f"size={size}", "tmpfs")
