"""Another process takes a seed's port between its bind(2) and its listen(2). strace delays or fails that call."""

import socket

from shoal_testing.processes import PATIENCE, Background, wait_until
from shoal_testing.tools import program, strace
from tree_support import TreeCase


class TakenPort(TreeCase):
    def seed(self, injection):
        self.torrentgen("create", self.content, "-a", self.announce, "-o", "today.torrent")
        # With -D, the seed itself is the child of this process.
        command = [*strace("-Df", "-o", self.folder / "trace", "-e", "trace=listen", "-e", f"inject=listen:{injection}"),
                   program("shoal"), "seed", self.folder / "today.torrent", self.content, "--no-dht", "--no-lsd", "--network-threads", "1"]
        return self.enterContext(Background(command, self.folder / "seed.log"))

    def test_it_takes_the_next_port(self):
        seed = self.seed("delay_enter=3s:when=1")
        wait_until(lambda: (self.folder / "trace").exists() and "listen(" in (self.folder / "trace").read_text(), "the seed has bound its port")
        self.enterContext(socket.create_server(("0.0.0.0", 6881)))
        seed.wait_for(r"listening on 127\.0\.0\.1:6882")
        self.get(self.folder / "today.torrent")

    def test_it_fails_if_it_gets_none(self):
        seed = self.seed("error=EADDRINUSE")
        self.assertEqual(seed.process.wait(PATIENCE), 1)
        self.assertIn("cannot listen on", seed.output())
