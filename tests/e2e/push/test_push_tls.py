"""What someone on the network path sees of `shoal push`."""

import pathlib
import re
import signal
import subprocess

from client_support import MIB, random_file
from extra_ports import ExtraPorts
from push_support import LauncherCase, by_host
from shoal_testing.capture import Capture
from shoal_testing.processes import run
from shoal_testing.tools import program, tool

TLS_RECORD = b"\x17\x03\x03"


class Tls(LauncherCase):
    """The host `far` is behind the captured link. Other hosts share the origin's namespace."""

    def setUp(self) -> None:
        super().setUp()
        self.far = f'exec {tool("ip")} netns exec {self.other.namespace} sh -c "$2"'
        self.launcher(far=self.far)

    def captured_push(self, hosts: str, *options: str, encrypted: bool = True) -> subprocess.CompletedProcess[str]:
        with Capture(self.other.namespace) as capture:
            result: subprocess.CompletedProcess[str] = self.push(hosts, "--json", *options)
        for host in hosts.split(","):
            self.assert_delivered(self.out(host))
        self.assertGreater(len(capture.data), self.size)
        info_hash = re.findall(r'"info_hash":"(\w{40})"', result.stdout)[0]
        self.assertNotIn(info_hash.encode(), capture.data)
        seen = {"content": any(capture.shows(file.read_bytes()) for file in self.source.glob("*.bin")),
                "handshake": b"BitTorrent protocol" in capture.data,
                "info-hash": bytes.fromhex(info_hash) in capture.data,
                "no records": capture.data.count(TLS_RECORD) < self.size >> 15}
        self.assertEqual(seen, dict.fromkeys(seen, not encrypted))
        return result

    def test_it_is_the_default(self) -> None:
        self.captured_push("far")

    def test_tls_uses_the_chosen_port(self) -> None:
        result = self.captured_push("far,near", "--tls", "--port", "7000")
        self.assertEqual(by_host(result, "host_ready", "address")["far"], f"{self.other.address}:7000")

    def test_also_for_stripes(self) -> None:
        random_file(self.source / "large.bin", 8 * MIB, seed=3)
        ports = ExtraPorts(self, 2, self.origin)
        self.captured_push("far", "--limit-up", "5MB/s", *ports.options)
        self.assertGreater(min(ports.sent()), MIB)

    def test_a_rebuilt_libtorrent_works_without_the_tuning(self) -> None:
        library = pathlib.Path(re.findall(r"=> (\S*libtorrent\S*)", run([tool("ldd"), program("shoal")]).stdout)[0])
        build_id = bytes.fromhex(re.findall(r"Build ID: (\w+)", run([tool("readelf"), "--notes", library]).stdout)[0])
        log = self.folder / "far.log"
        for host, new_id in (("far", bytes(len(build_id))), ("near", build_id)):
            (self.folder / library.name).write_bytes(library.read_bytes().replace(build_id, new_id))
            self.launcher(**{host: f"export LD_LIBRARY_PATH={self.folder}; {self.far} 2>{log}"})
            self.captured_push(host, "--tls")
            self.assertEqual("another build of libtorrent" in log.read_text(), new_id != build_id)

    def test_no_tls_turns_it_off(self) -> None:
        self.captured_push("far", "--no-tls", encrypted=False)

    def test_resuming_and_updates_do_not_depend_on_the_credentials(self) -> None:
        def downloaded(option: str) -> int:
            result = self.push("far", "--json", option)
            self.assert_delivered(self.out("far"))
            return int(by_host(result, "host_done", "downloaded")["far"])

        self.assertEqual(self.start_slow_push("far", "--tls", rate="500kB/s").stop(signal.SIGINT), 130)
        self.assertLess(downloaded("--tls"), self.size)
        self.assertEqual(downloaded("--no-tls"), 0)
        with open(self.source / "large.bin", "r+b") as file:
            file.write(b"changed")
        self.assertIn(downloaded("--tls"), range(1, 2 * MIB))
