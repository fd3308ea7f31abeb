"""Large input is read below its limit and refused above it, under caps on memory and processor time.

The caps are far above what linear work needs, and far below what quadratic work would."""

import os
import resource
import unittest

from daemon_support import DaemonTest
from shoal_testing.processes import run
from shoal_testing.tools import program


def cap(name, pid=0):
    resource.prlimit(pid, resource.RLIMIT_CPU, (120, 120))
    with open(program(name), "rb") as file:
        binary = file.read()
    if b"__asan_init" not in binary and b"__tsan_init" not in binary:  # Sanitizers reserve terabytes.
        resource.prlimit(pid, resource.RLIMIT_DATA, (2 << 30, 2 << 30))


class Limits(DaemonTest):
    def capped(self, name, *arguments):
        return run([program(name), *arguments], cwd=self.folder, preexec_fn=lambda: cap(name))

    def check_config(self):
        return self.capped("shoal-tracker", "--check-config", "--config", "a.toml")

    def test_configurations(self):
        path = self.folder / "a.toml"
        path.write_text("trusted-proxy = [\n" + '"10.0.0.5",\n' * 5000 + "]\n" + "#" * 900_000)
        done = self.check_config()
        self.assertEqual((done.returncode, done.stderr), (0, ""))
        deep = ".".join("a" * 200_000)
        for text in (f"{deep} = 1", f"[{deep}]", f"x = {{{deep} = 1}}", '"=".' * 200_000 + "a = 1", f"[{'a' * 257}]"):
            path.write_text("\n" + text)
            done = self.check_config()
            self.assertEqual(done.returncode, 2)
            self.assertIn("a.toml:2: " + ("the line has more than 4000 dots" if "." in text else "a key is longer than 256 bytes"), done.stderr)
        os.truncate(path, 5 << 30)
        done = self.check_config()
        self.assertEqual(done.returncode, 2)
        self.assertIn("a.toml: the file is larger than 1 MiB", done.stderr)

    def test_paths_in_a_manifest(self):
        def version_1(parts):
            return (b"5:filesld6:lengthi1e4:pathl" + b"1:a" * parts + b"eee4:name1:a12:piece lengthi16384e6:pieces20:" + b"x" * 20)

        def version_2(parts):
            return (b"9:file tree" + (b"d200:" + b"a" * 200) * parts + b"d0:d6:lengthi1e11:pieces root32:" + b"x" * 32 + b"ee" +
                    b"e" * parts + b"12:meta versioni2e4:name1:a12:piece lengthi16384e")

        for info, code in ((version_1(2048), 0), (version_1(2049), 3), (version_1(1_000_000), 3), (version_2(20), 0), (version_2(21), 3)):
            (self.folder / "a.torrent").write_bytes(b"d4:infod" + info + b"e12:piece layersdee")
            done = self.capped("torrentgen", "show", "a.torrent")
            self.assertEqual((done.returncode, "a path is longer than 4095 bytes" in done.stderr), (code, code == 3), done.stderr[:300])

    def test_requests_to_the_daemon(self):
        daemon = self.daemon()
        cap("shoal", daemon.process.pid)
        self.assertEqual(daemon.rpc("session-stats", x=[{}] * 500_000)["torrentCount"], 0)
        self.assertIn("more than 2000000 values", self.refusal(daemon, "session-stats", x=[0] * 2_000_000))

    def test_metrics_have_no_control_characters(self):
        daemon = self.daemon()
        self.shoal(daemon, "add", "--paused", f"magnet:?xt=urn:btih:{1:040}&dn=a%1B%5B2J%07b")
        text = daemon.fetch("/metrics").text
        self.assertIn('name="a?[2J?b"', text)


if __name__ == "__main__":
    unittest.main()
