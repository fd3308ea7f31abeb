"""What runs on the host during an update of the property test, and the comparison of inodes, owners and ACLs with rsync's."""

import contextlib
import dataclasses
import os

from push_site import DIRECTORY, FILE, LINK, ROOT, require, require_same, snapshot
from shoal_testing.access import ACCESS_ACL, DEFAULT_ACL, access_of, bind_mount, set_acl

SERVICE = 4242


def give_to_others(random, top, as_root):
    """Gives some entries ACLs and extended attributes. Only root can update the files of another owner."""
    for path, entry in snapshot(top).items():
        if as_root and random.random() < 0.3:
            os.lchown(top / path, SERVICE + random.randrange(2), SERVICE + random.randrange(2))
        if entry.kind != LINK and random.random() < 0.25:
            set_acl(top / path, SERVICE + random.randrange(9))
        if entry.kind == DIRECTORY and random.random() < 0.25:
            set_acl(top / path, SERVICE + random.randrange(9), DEFAULT_ACL)
        if entry.kind != LINK and random.random() < 0.2:
            os.setxattr(top / path, "user.note", b"of the host")


def accesses(top):
    return {path: access_of(top / path) for path in snapshot(top)}


class HostInUse(contextlib.ExitStack):
    """Holds every directory open, has the root as a volume, and opens the files that rsync leaves alone for appending.

    Only changes within the `with` block are expected."""

    def __init__(self, site, expected):
        super().__init__()
        self.site, self.expected = site, expected
        self.old_access = accesses(site.target)
        self.volume = self.enter_context(bind_mount(site.target, site.folder / "volume")) if expected.old else None
        # Open descriptors also keep the inode numbers of deleted entries from being used again.
        self.directories = {path: self.open(path, os.O_DIRECTORY) for path, entry in expected.old.items() if entry.kind == DIRECTORY}
        self.logs = {path: self.open(path, os.O_WRONLY | os.O_APPEND) for path in expected.untouched if expected.old[path].kind == FILE}

    def open(self, path, flags):
        descriptor = os.open(self.site.target / path, flags)
        self.callback(os.close, descriptor)
        return descriptor

    def check(self, new):
        expected = self.expected
        for path in expected.untouched:
            require(new[path].inode == expected.old[path].inode, f"{path} has another inode, which rsync keeps")
            if path in self.directories:
                require(sorted(os.listdir(self.directories[path])) == sorted(os.listdir(self.site.target / path)), f"the open {path} is stale")
        if ROOT in expected.untouched:
            require_same(snapshot(self.volume), new, "the volume differs from the tree")
        require_same(accesses(self.site.target), {path: self.expected_access(path, new) for path in new}, "the owners or ACLs are wrong")
        if self.logs:
            self.check_appending(min(self.logs), new)

    def expected_access(self, path, new):
        """Unlike rsync, shoal gives a replaced file the owner, the group and the ACL of the old one."""
        old = self.expected.old.get(path)
        if path not in self.expected.untouched and path not in self.expected.displaced and old and old.kind == new[path].kind:
            access = self.old_access[path]
            return dataclasses.replace(access, attributes={name: value for name, value in access.attributes.items() if name == ACCESS_ACL})
        access = self.expected.access[path]
        if path in self.expected.untouched:
            return access
        return dataclasses.replace(access, owner=self.site.user.pw_uid, group=self.site.user.pw_gid)  # root has run rsync

    def check_appending(self, path, new):
        os.write(self.logs[path], b"appended")
        require((self.site.target / path).read_bytes() == new[path].data + b"appended", f"what was appended to {path} is lost")
        os.ftruncate(self.logs[path], len(new[path].data))
        os.utime(self.logs[path], ns=(new[path].modified, new[path].modified))
