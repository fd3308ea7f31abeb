"""Each client gets the content of a torrent that a daemon has put aside, because nobody wanted it."""

import unittest

from shoal_testing import clients, content
from shoal_testing.case import ProgramTest
from shoal_testing.clients.place import Place
from shoal_testing.network import Network
from shoal_testing.processes import Background, run, wait_until
from shoal_testing.programs import NO_DISCOVERY, Daemon
from shoal_testing.tools import program

SIZE = 8 * 1024 * 1024 + 12345


class IdleTorrents(ProgramTest):
    """A tracker on one host, the daemon on another, and a client that knows the tracker alone on a third."""

    def setUp(self):
        super().setUp()
        network = self.enterContext(Network(3))
        self.tracker_host, self.daemon_host, self.leech_host = network.hosts
        source = self.folder / "source"
        source.mkdir()
        self.content = content.large_file(source / "model.bin", SIZE)
        self.torrent = self.folder / "model.torrent"
        clients.make_torrent(self.content, self.torrent, "-a", clients.announce_url(self.tracker_host))
        self.enterContext(clients.shoal_tracker(self.folder, self.tracker_host))
        self.daemon = self.enterContext(Daemon(self.folder / "state", source, *NO_DISCOVERY, "--dormant-after", "1s", "--log-level", "debug",
                                               log=self.folder / "daemon.log", host=self.daemon_host))
        run([program("shoal"), "add", self.torrent], host=self.daemon_host).check_returncode()
        self.daemon.wait_for("torrent is dormant")

    def client_gets_it(self, name):
        client = clients.CLIENTS[name]
        place = Place(self.leech_host, self.folder / name, self.content.name, self.torrent)
        self.enterContext(Background(client.leech(place), place.log, place.host, cwd=place.folder))
        expected = content.digest(self.content)
        try:
            # qBittorrent can skip its completion hook after a short download.
            wait_until(lambda: place.content.exists() and content.digest(place.content) == expected, f"{name} has it")
        except AssertionError as timeout:
            logs = [place.log, *self.folder.rglob("*.log")]
            self.fail("\n".join([str(timeout), *(f"{log}:\n{log.read_text(errors='replace')}" for log in logs)]))

    def test_shoal(self):
        self.client_gets_it("shoal")

    def test_aria2(self):
        self.client_gets_it("aria2")

    def test_transmission(self):
        self.client_gets_it("transmission")

    def test_qbittorrent(self):
        self.client_gets_it("qbittorrent")

    def test_rtorrent(self):
        self.client_gets_it("rtorrent")


if __name__ == "__main__":
    unittest.main()
