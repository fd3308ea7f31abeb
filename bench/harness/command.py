"""The frame of every bench's command: its exit code, what it says of a mistake, and its line of progress."""

import os
import signal
import subprocess
import sys

from . import REPOSITORY


class UsageError(Exception):
    """What is asked for cannot be. Its text says what to ask instead."""


class Failure(Exception):
    """There is no result, or a wrong one. Its text says why, and what to do."""


def run(name, main, arguments=None):
    """The exit code of `main(arguments)`: what it returns (None is 0), 1 failed, 2 usage, 130 interrupted. `name`: the bench's file."""
    for number in (signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, _interrupt)
    # No bench needs a certificate authority. With this set every program reads all of them as it starts, a hundred on two cores.
    os.environ.pop("SSL_CERT_FILE", None)
    try:
        return main(sys.argv[1:] if arguments is None else arguments) or 0
    except UsageError as error:
        return _refuse(name, error, 2)
    except (Failure, subprocess.SubprocessError) as error:
        return _refuse(name, error, 1)
    except AssertionError as error:  # what shoal_testing says where a program is missing or fails
        if not str(error):
            raise
        return _refuse(name, error, 1)
    except KeyboardInterrupt:
        return _refuse(name, "interrupted; everything is cleaned up", 130)


def title(name):
    """A bench's file as it is called from the top of the repository."""
    return os.path.relpath(os.path.realpath(name), REPOSITORY)


def say(line):
    """One line that is drawn over, on a terminal only; None wipes it."""
    if sys.stderr.isatty():
        print("\r\033[K" + (line or ""), end="", file=sys.stderr, flush=True)


def _refuse(name, error, code):
    say(None)
    said = getattr(error, "stderr", None) or ""
    said = said.decode(errors="replace") if isinstance(said, bytes) else said
    print("\n".join(filter(None, [f"{title(name)}: {error}", said.strip()])), file=sys.stderr)
    return code


def _interrupt(*_):
    raise KeyboardInterrupt
