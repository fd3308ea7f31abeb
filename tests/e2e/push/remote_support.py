"""What the tests of pushes from a URL share."""

import random

from client_support import MIB
from push_support import LauncherCase
from shoal_testing import namespaces
from shoal_testing.content import read_files
from shoal_testing.hub import Hub
from shoal_testing.processes import Background
from shoal_testing.s3 import ObjectStore


def noise(size, seed=0):
    return random.Random(seed).randbytes(size)


class RemoteCase(LauncherCase):
    """The hub has `files` as org/model, and the store has them below models/model/. Both are in the origin's namespace."""

    def setUp(self):
        super().setUp()
        with namespaces.inside(self.origin.namespace):
            self.hub, self.store = Hub(page_size=2), ObjectStore()
        self.addCleanup(self.hub.close)
        self.addCleanup(self.store.close)
        self.store.page_size = 2
        self.cache = self.folder / "cache/shoal/downloads"
        self.environment = {"PATH": self.environment["PATH"], "HOME": str(self.folder / "home"), "XDG_CACHE_HOME": str(self.folder / "cache"),
                            **self.hub.environment(), **self.store.environment()}
        self.source = "hf://org/model"
        self.files = {}
        self.commit = self.upload({".gitattributes": b"*.bin", "config.json": b"{}", "empty": b"", "sub/a b+ü&%41.txt": b"text", "model.bin": noise(MIB)})

    def upload(self, changes, **options):
        """None deletes a file."""
        self.files = {path: data for path, data in {**self.files, **changes}.items() if data is not None}
        self.size = sum(map(len, self.files.values()))
        self.store.objects = {f"/models/model/{path}": data for path, data in self.files.items()}
        return self.hub.commit("org/model", self.files, **options)

    def start(self, hosts, *options):
        return self.enterContext(Background(self.command(hosts, "out", ["--json", *options]), self.folder / f"{hosts}.log", self.origin,
                                            env=self.environment))

    def assert_has(self, directory, files=None):
        found = read_files(directory)
        self.assertCountEqual(found, files or self.files)
        self.assertTrue(found == (files or self.files), "the bytes differ")

    def assert_refused(self, message, *options, code=1):
        """No host is even started."""
        self.assertIn(message, self.push("untouched", *options, code=code).stderr)
        self.assertFalse(self.out("untouched").parent.exists())
