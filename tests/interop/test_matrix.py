"""Most cells of the matrix in docs/interop.md for Debian's clients, each client with opentracker too, and that the document has all cells."""

import concurrent.futures
import unittest

import matrix

# Both of a client's roles in each. Left out: a shoal that demands encryption beside qBittorrent and Deluge, which dial plainly, so that the
# cell waits for an announce; and some kinds of Transmission, each cell of which waits for a timer of ten seconds.
_CELLS = {
    "aria2": ("private", "magnet", "encrypted", "shoal-encrypted", "some-files", "web-seed", "ipv6"),
    "Transmission": ("private", "magnet", "encrypted", "some-files", "web-seed"),
    "qBittorrent": ("hybrid", "v2", "private", "magnet", "encrypted", "some-files", "web-seed", "ipv6"),
    "rTorrent": ("v1", "hybrid", "private", "magnet", "encrypted", "shoal-encrypted", "some-files", "ipv6"),
    "Deluge": ("v1", "hybrid", "v2", "private", "magnet", "encrypted", "some-files", "web-seed"),
}
_AT_ONCE = 3  # they wait most of the time


class Cells(unittest.TestCase):
    def try_cells(self, client):
        wanted = [cell for cell in matrix.cells([client], _CELLS[client], ["shoal-tracker"]) if cell.lacks() is None]
        self.assertGreater(len(wanted), len(_CELLS[client]))
        wanted += matrix.cells([client], ["v1"], ["opentracker"])
        with concurrent.futures.ThreadPoolExecutor(_AT_ONCE) as pool:
            for row in pool.map(matrix.try_cell, wanted):
                with self.subTest(tracker=row["tracker"], role=row["role"], kind=row["kind"]):
                    self.assertEqual(row["outcome"], "same", row["why"])

    def test_aria2(self):
        self.try_cells("aria2")

    def test_transmission(self):
        self.try_cells("Transmission")

    def test_qbittorrent(self):
        self.try_cells("qBittorrent")

    def test_rtorrent(self):
        self.try_cells("rTorrent")

    def test_deluge(self):
        self.try_cells("Deluge")


class Document(unittest.TestCase):
    def test_has_an_outcome_or_a_reason_for_every_cell(self):
        written = matrix.DOCUMENT.read_text(encoding="utf-8").split(matrix.BEGIN)[1].split(matrix.END)[0]
        record = {"date": "", "versions": {}, "cells": [
            {"client": cell.client, "role": cell.role, "kind": cell.kind, "tracker": cell.tracker, "seconds": 0.0, "why": cell.lacks(),
             "outcome": "lacks" if cell.lacks() else "same"} for cell in matrix.cells()]}
        self.assertEqual(written.strip().splitlines()[:-1], matrix.table(record).splitlines()[:-1], "all but the versions")


if __name__ == "__main__":
    unittest.main()
