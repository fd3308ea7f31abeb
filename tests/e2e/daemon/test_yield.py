"""With --yield, a daemon lowers the priority of its session only if it leads that."""

import pathlib
import unittest

from daemon_support import DaemonTest, wait_until


def session_priority(process):
    return int(pathlib.Path(f"/proc/{process}/autogroup").read_text().split()[-1])


class Yield(DaemonTest):
    def test_a_service_yields_to_other_sessions_but_its_hook_does_not(self):
        content, torrent = self.torrent(1 << 20)
        self.seed(torrent, content)
        seen = self.folder / "seen"
        hook = self.script("hook", f"cat /proc/self/autogroup >{seen}.new; mv {seen}.new {seen}")
        daemon = self.daemon("--yield", "--on-done", hook, start_new_session=True)
        self.assertEqual(session_priority(daemon.process.pid), 19)
        self.shoal(daemon, "add", torrent)
        wait_until(seen.exists, "the hook")
        self.assertRegex(seen.read_text(), r"nice 0\n")

    def test_the_session_of_its_shell_keeps_its_priority(self):
        before = pathlib.Path("/proc/self/autogroup").read_text()
        self.daemon("--yield")
        self.assertEqual(pathlib.Path("/proc/self/autogroup").read_text(), before)


if __name__ == "__main__":
    unittest.main()
