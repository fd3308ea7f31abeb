"""The steps that seeds leave out, because shoal is known to fail them. `fleet.py --everything` includes them.

Each key is a pattern for the start of a step. Delete an entry together with the fault that it names.
"""

SWITCHED_OFF = {
    r"damage-packets ": "One damaged packet makes a host ban its only source, and fails the mirror pulls of other hosts.",
    r"change-bit \S+ cache": "`verify` skips the mirror's blobs, and one damaged blob fails the pulls of its zone.",
    r"change-source bit pushed-small": "A push caches no hashes for up to 5 MiB, so it takes damage to such a source for an edit.",
    r"fail-disk origin read": "After a read error, the publisher's daemon serves a release again only after `resume` or another `publish`.",
}
