"""A follower with a host name of its own. It needs root, for the UTS namespace."""

from channel_support import Machine
from shoal_testing.tools import tool


class NamedMachine(Machine):
    def start(self, environment=None):
        self.box = (tool("unshare"), "--uts", "sh", "-c", f'echo {self.folder.name} >/proc/sys/kernel/hostname && exec "$@"', "sh")
        super().start(environment)
