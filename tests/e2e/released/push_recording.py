"""The lines that the origin and the agent of a released `shoal push` sent to each other. See README.md."""

import json
import pathlib

# The commits of 0.2.0, 0.3.0 and 0.4.0, whose agents have these revisions.
REVISION_1, REVISION_2, REVISION_3 = "df1f779", "ee33dae", "9eb86eb"
WITH_ZONES = "b4ed26c"  # 0.5.0, which added fields to revision 3
WITH_YIELD = "b8fa7f6"  # 0.6.0
MARKER = "@shoal "


def decode(line):
    return json.loads(line.removeprefix(MARKER))


def encode(message):
    return MARKER + json.dumps(message, separators=(",", ":"))


def recording(scenario=None, release=REVISION_1):
    """Returns the (sender, line) pairs of one scenario or of all. The sender is "origin" or "agent", or "command" for the shell command."""
    text = pathlib.Path(__file__).with_name(f"protocol-{release}.txt").read_text()
    rows = [row.split(" | ", 2) for row in text.splitlines()]
    lines = [(sender, line) for name, sender, line in rows if scenario in (None, name)]
    assert lines, f"the scenario {scenario} was not recorded"
    return lines


def messages(lines, sender, kind=None):
    found = [decode(line) for who, line in lines if who == sender]
    return [message for message in found if kind in (None, message["type"])]


def reduced(value, examples):
    """Returns `value` with only the fields that the examples have. The release needs all of them, so a missing or retyped one is an error."""
    assert all(type(value) is type(example) for example in examples), f"{value!r} has another type than {examples[0]!r}"
    if isinstance(value, dict) and examples:
        assert examples[0].keys() <= value.keys(), f"{value} lacks {examples[0].keys() - value.keys()}"
        return {key: reduced(value[key], [example[key] for example in examples]) for key in examples[0]}
    if isinstance(value, list):
        return [reduced(element, sum(examples, [])) for element in value]
    return value


def as_released(sender, message, release=REVISION_1):
    """Returns the part of a message that the release knows, or None if the recording has no message of this type."""
    examples = messages(recording(release=release), sender, message["type"])
    if not examples:
        return None
    known = reduced(message, examples)
    if message["type"] == "hello" and "revision" in known:
        known["revision"] = examples[0]["revision"]
    return known
