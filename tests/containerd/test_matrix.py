"""A test for each file in platforms/ and each release of containerd that it lists. run.sh names the programs in SHOAL_CONTAINERD."""

import os
import pathlib
from collections.abc import Callable

from containerd_node import PLATFORMS, ContainerdNode, read_platform
from shoal_testing.processes import run

PROGRAMS = {run([path, "--version"], check=True).stdout.split()[2].lstrip("v"): pathlib.Path(path) for path in os.environ["SHOAL_CONTAINERD"].split(":")}


class Matrix(ContainerdNode):
    pass


def comparison(platform: str, release: str) -> Callable[[Matrix], None]:
    def test(self: Matrix) -> None:
        found = [path for version, path in PROGRAMS.items() if version.startswith(f"{release}.")]
        self.assertTrue(found, f"containerd {release} is not among {list(PROGRAMS)}")
        self.compare_pulls(platform, found[0])
    return test


for file in PLATFORMS.glob("*.toml"):
    for listed in read_platform(file.stem)["containerd"]:
        name = f"test_{file.stem}_with_{listed}".replace("-", "_").replace(".", "_")
        setattr(Matrix, name, comparison(file.stem, listed))
