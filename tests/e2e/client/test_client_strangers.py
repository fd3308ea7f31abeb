"""Connections that complete the handshake, say that they are interested, and never ask for anything."""

import asyncio
import json
import os
import resource
import socket
import threading
import unittest

from client_support import MIB, ClientTest, random_file
from daemon_support import DaemonTest
from shoal_testing.processes import PATIENCE, run, wait_until
from shoal_testing.tools import program

ADDRESSES = 100
CONNECTIONS = 400


class Strangers:
    """From many addresses of this machine; whoever is hung up on comes back."""

    def __init__(self, port, info_hash):
        self.connected = 0
        self.hung_up = 0
        self._hello = (b"\x13BitTorrent protocol" + bytes(8) + info_hash + b"-XX0001-", b"\x00\x00\x00\x01\x02")
        self._port = port
        self._loop = asyncio.new_event_loop()
        self._thread = threading.Thread(target=self._run, daemon=True)
        self._thread.start()

    def _run(self):
        self._loop.run_until_complete(self._all())

    async def _all(self):
        self._stop = asyncio.Event()
        tasks = [asyncio.ensure_future(self._one(n)) for n in range(CONNECTIONS)]
        await self._stop.wait()
        for task in tasks:
            task.cancel()
        await asyncio.gather(*tasks, return_exceptions=True)

    async def _one(self, number):
        source = f"127.0.1.{1 + number % ADDRESSES}"
        while True:
            try:
                reader, writer = await asyncio.open_connection("127.0.0.1", self._port, local_addr=(source, 0))
                try:
                    writer.write(self._hello[0] + os.urandom(12) + self._hello[1])
                    if await reader.read(68):
                        self.connected += 1
                        try:
                            while await reader.read(4096):
                                pass
                        finally:
                            self.connected -= 1
                            self.hung_up += 1
                finally:
                    writer.close()
            except OSError:
                pass
            await asyncio.sleep(0.5)

    def stop(self):
        self._loop.call_soon_threadsafe(self._stop.set)
        self._thread.join(PATIENCE)


class PlacesAtASeed(ClientTest):
    def test_are_kept_for_those_who_take_something(self):
        soft, hard = resource.getrlimit(resource.RLIMIT_NOFILE)
        resource.setrlimit(resource.RLIMIT_NOFILE, (min(hard, 4096), hard))
        self.addCleanup(resource.setrlimit, resource.RLIMIT_NOFILE, (soft, hard))
        content = random_file(self.folder / "origin" / "model.bin", 4 * MIB)
        torrent = self.make_torrent(content)
        _, address = self.seed(torrent, content)
        shown = json.loads(run([program("torrentgen"), "show", torrent, "--json"]).stdout)
        strangers = Strangers(int(address.rpartition(":")[2]), bytes.fromhex(shown["info_hash_v1"]))
        self.addCleanup(strangers.stop)
        wait_until(lambda: strangers.hung_up > 2 * ADDRESSES, "strangers that had to go")
        for number in range(3):
            self.assert_got(self.get(torrent, self.folder / f"target-{number}", "--peer", address, "--timeout", "150s"))


class PlacesInADaemon(DaemonTest):
    SLACK = 10  # libtorrent lets in so many more, to make room for them

    def test_max_peers_counts_those_who_dial_it(self):
        content, torrent = self.torrent(1 * MIB)
        daemon = self.daemon("--max-peers", "30", "--max-peers-per-torrent", "300")
        self.shoal(daemon, "add", torrent, "--dir", content.parent)
        wait_until(lambda: self.rows(daemon)[0]["state"] == "seeding", "a seed")
        port = int(daemon.wait_for(r"listening for peers address=127\.0\.0\.1:(\d+)").group(1))
        shown = json.loads(run([program("torrentgen"), "show", torrent, "--json"]).stdout)
        hello = b"\x13BitTorrent protocol" + bytes(8) + bytes.fromhex(shown["info_hash_v1"]) + b"-XX0001-"
        guests = []
        for number in range(120):
            guest = socket.create_connection(("127.0.0.1", port), PATIENCE, (f"127.0.1.{1 + number}", 0))
            self.addCleanup(guest.close)
            try:
                guest.sendall(hello + f"{number:012}".encode())
                if guest.recv(68):
                    guests.append(guest)
            except ConnectionError:
                pass
        self.assertGreaterEqual(len(guests), 30)
        self.assertLessEqual(len([guest for guest in guests if self.is_open(guest)]), 30 + self.SLACK)

    @staticmethod
    def is_open(guest):
        """Whatever else was said to it is read."""
        guest.setblocking(False)
        try:
            while guest.recv(4096):
                pass
            return False
        except BlockingIOError:
            return True
        except ConnectionError:
            return False


if __name__ == "__main__":
    unittest.main()
