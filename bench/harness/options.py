"""The command line: options that mean the same in every bench, and parsers for those of one."""

import argparse
import contextlib
import inspect
import os
import pathlib
import shlex
import tempfile

from . import REPOSITORY, units
from .command import Failure, title


def checked(parse):
    """A parser of ours as argparse wants it, its message kept."""
    def parsed(text):
        try:
            return parse(text)
        except ValueError as error:
            raise argparse.ArgumentTypeError(str(error)) from None
    return parsed


def whole(text):
    """A number of things of which there is at least one."""
    if not text.isdecimal() or int(text) < 1:
        raise ValueError(f"'{text}' is not a whole number of 1 or more")
    return int(text)


def counts(what, least=1):
    """A parser of several such numbers with commas between them."""
    def parse(text):
        words = text.split(",")
        if not all(word.isdecimal() and int(word) >= least for word in words):
            raise ValueError(f"'{text}' is not a number of {what}, or several with commas between them")
        return [int(word) for word in words]
    return checked(parse)


def names(what, known):
    """A parser of some of the names in `known`, with commas between them."""
    def parse(text):
        asked = text.split(",")
        unknown = [name for name in asked if name not in known]
        if unknown:
            raise ValueError(f"no {what} {unknown[0]}: there are {', '.join(known)}")
        return asked
    return checked(parse)


def add_shared(parser, rounds=None, size=None, dir=False):
    """--bin and --json, and of the others those that are given: `rounds` and `size` (in bytes) are their defaults, and
    `dir` may name a folder."""
    if size is not None:
        parser.add_argument("--size", type=checked(units.size), metavar="SIZE", default=size, help=f"of the content ({units.show_size(size)})")
    if rounds is not None:
        parser.add_argument("--rounds", type=checked(whole), metavar="N", default=rounds, help="measure so many times; tables show medians (%(default)s)")
    if dir:
        place = None if dir is True else dir
        parser.add_argument("--dir", metavar="DIR", default=place, help=f"where the content and its copies are (a new folder below {place or 'TMPDIR'})")
    parser.add_argument("--bin", metavar="DIR", help="the programs to measure (SHOAL_BIN, or build/release/bin)")
    parser.add_argument("--json", metavar="FILE", help="write every figure")


def add_shoal_options(parser: argparse.ArgumentParser) -> None:
    parser.add_argument("--shoal-options", type=checked(shlex.split), metavar="OPTIONS", default=[],
                        help="for shoal's `seed` and `get`, written with '=': --shoal-options='--encryption required'")


def parser(file, text, **shared):
    """Of the bench in `file`, whose docstring `text` is its help. `shared`: see `add_shared`."""
    first, _, rest = inspect.cleandoc(text).partition("\n\n")
    made = argparse.ArgumentParser(prog=title(file), description=first, epilog=rest, formatter_class=argparse.RawDescriptionHelpFormatter)
    add_shared(made, **shared)
    return made


def parse(made, arguments):
    """What is asked for. From then on `program` of shoal_testing.tools finds the programs to measure."""
    asked = made.parse_args(arguments)
    asked.bin = use_programs(asked.bin)
    return asked


def use_programs(folder):
    """Sets SHOAL_BIN to `folder` or its default, and returns it."""
    folder = pathlib.Path(folder or os.environ.get("SHOAL_BIN") or REPOSITORY / "build" / "release" / "bin")
    if not folder.is_dir():
        raise Failure(f"{folder} is not there: build first (cmake --preset release && cmake --build --preset release), or name the folder "
                      "of the programs with --bin")
    os.environ["SHOAL_BIN"] = str(folder.resolve())
    return os.environ["SHOAL_BIN"]


@contextlib.contextmanager
def folder(asked):
    """A new folder below --dir, which is removed at the end."""
    if asked.dir:
        os.makedirs(asked.dir, exist_ok=True)
    with tempfile.TemporaryDirectory(prefix="shoal-bench-", dir=asked.dir, ignore_cleanup_errors=True) as path:
        yield pathlib.Path(path)
