#!/usr/bin/env python3
"""Prints two lines for each failed test in a JUnit report of ctest: its name with the place of the failure, and the assertion.

    tests/house/failures.py REPORT
"""

import re
import sys
import xml.etree.ElementTree

MAX_LENGTH = 400
_GOOGLETEST = re.compile(r"([^/\n]+:\d+): Failure\n(.*?)(?=^\[  FAILED|\Z)", re.MULTILINE | re.DOTALL)
_UNITTEST = re.compile(r"^(?:FAIL|ERROR): .*?^-{70}\n(.*?)^[-=]{70}$", re.MULTILINE | re.DOTALL)


def first_failure(output: str) -> tuple[str, str]:
    """The place and the message. After a crash or a timeout, the end of the output stands for the message."""
    if found := _UNITTEST.search(output):
        frames, *message = re.split(r"\n(?=\S)", found[1], maxsplit=1)
        places = re.findall(r'(test_\w+\.py)", line (\d+)', frames)
        return ":".join(places[-1]) if places else "", "".join(message)
    if found := _GOOGLETEST.search(output):
        return found[1], found[2]
    return "no assertion failed", output[-MAX_LENGTH:]


def shorten(message: str) -> str:
    """Keeps both ends, because a message often ends with a program's log."""
    line = " ".join(message.split())
    return line if len(line) <= MAX_LENGTH else f"{line[:MAX_LENGTH // 2]} [...] {line[-MAX_LENGTH // 2:]}"


def main(report: str) -> None:
    for case in xml.etree.ElementTree.parse(report).iterfind("testcase[failure]"):
        place, message = first_failure(case.findtext("system-out", ""))
        print(f"{case.get('name')} ({place})\n    {shorten(message)}")


if __name__ == "__main__":
    main(sys.argv[1])
