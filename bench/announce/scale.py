#!/usr/bin/env -S python3 -B
"""A million peers: memory, the file, and how soon a tracker that was killed answers again with all of them.

Needs the release build with its load: cmake --build --preset release --target shoal-tracker udp_load"""

import pathlib
import sys
import time

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1]))

import trackers  # noqa: E402
from harness import command, options, results  # noqa: E402
from shoal_testing.tools import program  # noqa: E402


def main(arguments):
    parser = options.parser(__file__, __doc__, dir=True)
    parser.add_argument("--swarms", type=options.checked(options.whole), default=1000, help="(%(default)s)")
    parser.add_argument("--peers", type=options.checked(options.whole), default=1_000_000, help="(%(default)s)")
    asked = options.parse(parser, arguments)
    program("udp_load")
    record = results.begin()
    # An interval that a slow machine does not outlive while it lets everybody in.
    with options.folder(asked) as folder, trackers.shoal_tracker(folder, "--interval", "10m") as tracker:
        empty = tracker.resident_bytes()
        begin = time.monotonic()
        tracker.load("udp", 0, asked.swarms, asked.peers)
        joined = time.monotonic() - begin
        while tracker.metric("shoal_tracker_store_records_total") < asked.peers:
            if time.monotonic() - begin > 170:
                raise command.Failure("the file does not fill")
            time.sleep(0.2)
        written = time.monotonic() - begin
        time.sleep(2)
        live = tracker.peers()
        resident = tracker.resident_bytes()
        tracker.running.kill()
        file_bytes = sum(path.stat().st_size for path in folder.glob("swarms.db*"))
        with trackers.shoal_tracker(folder, "--interval", "10m", port=tracker.port) as again:
            answer = again.fetch(f"/announce?info_hash={trackers.escaped(1)}&peer_id=-SC0001-000000000000&port=1&left=1").body
            restart = time.monotonic() - again.started
            restart_cpu = again.cpu_seconds()
            restored = again.peers() - 1
            resident_again = again.resident_bytes()
    row = {"swarms": asked.swarms, "peers": live, "join_seconds": joined, "written_seconds": written,
           "resident_bytes": resident, "bytes_a_peer": (resident - empty) / live, "file_bytes": file_bytes,
           "restart_seconds": restart, "restart_cpu_seconds": restart_cpu, "restored_peers": restored, "bytes_a_peer_after_restart":
           (resident_again - empty) / max(restored, 1), "first_answer_has_peers": b"5:peers300:" in answer}
    print(f"{live} peers of {asked.swarms} swarms joined in {joined:.1f} s and were in the file after {written:.1f} s")
    print(f"resident {resident / 2**20:.0f} MiB, {row['bytes_a_peer']:.0f} bytes a peer; after the restart "
          f"{row['bytes_a_peer_after_restart']:.0f}; the file {file_bytes / 2**20:.0f} MiB")
    print(f"killed and started again: first answer after {restart:.2f} s ({restart_cpu:.2f} s of processor time), with {restored} peers restored"
          + (" and 50 of them in it" if row["first_answer_has_peers"] else ""))
    results.write(asked.json, {**record, **row})


if __name__ == "__main__":
    sys.exit(command.run(__file__, main))
