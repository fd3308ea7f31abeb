"""Tunnels through the launcher, and what the hosts of a push relay to each other."""

import io
import os
import random
import struct
import tarfile

from client_support import MIB, random_file
from push_support import LauncherCase, by_host, events
from shoal_testing.processes import wait_until
from shoal_testing.sshd import BIN, DISK
from shoal_testing.tools import tool
from test_push_launch import ClusterCase, write_script


def bytes_sent(host):
    return int(host.path("/sys/class/net/eth0/statistics/tx_bytes").read_text())


class FirewallCase(ClusterCase):
    def allow_only_ssh(self, host):
        self.shell(host, f"{tool('nft')} 'add table inet t; add chain inet t in {{ type filter hook input priority 0; }}; "
                         "add rule inet t in tcp sport 22 accept; add rule inet t in iif eth0 tcp dport != 22 drop'")

    def assert_finished(self, hosts):
        for host in hosts:
            self.assert_delivered(host.disk)
        wait_until(lambda: not any(host.processes() for host in hosts), "all processes on the hosts end")

    def enlarge_manifest(self):
        """Returns a size below which the names cannot be compressed."""
        names = random.Random(1)
        for _ in range(1000):
            (self.source / names.randbytes(100).hex()).touch()
        return 100_000


class Tunnels(FirewallCase):
    def test_hosts_behind_a_jump_host_share_what_the_tunnels_bring(self):
        jump, *hosts = self.start(4)
        for number, host in enumerate((jump, *hosts), 1):
            self.shell(host, f"ip address add 10.99.0.{number}/24 dev eth0")
        self.allow_only_ssh(self.origin)
        random_file(self.source / "weights.bin", 16 * MIB)
        result = self.push("10.99.0.[2-4]", "--ssh-option", "ProxyJump=node1", "--peers-from", "10.99.0.0/24", "--json", to=DISK)
        self.assert_finished(hosts)
        self.assertTrue(any(event.get("tunnelled") for event in events(result.stdout, "host_done")))
        done, = events(result.stdout, "done")
        self.assertLess(done["uploaded"], done["downloaded"] - MIB)

    def test_a_tunnel_carries_tls_and_a_draft(self):
        hosts = self.start(1)
        self.allow_only_ssh(hosts[0])
        random_file(self.source / "weights.bin", 32 * MIB)
        result = self.push("node1", "--tls", "--network-threads", "2", "--json", to=DISK)
        self.assertEqual((by_host(result, "host_done", "tunnelled"), events(result.stdout, "warning")), ({"node1": True}, []))
        self.assert_finished(hosts)

    def test_hosts_that_reach_nobody_get_the_program_the_manifest_and_the_content(self):
        hosts = self.start(2, without_shoal=["node1", "node2"])
        for host in hosts:
            self.allow_only_ssh(host)
        self.enlarge_manifest()
        self.assertIn("no direct connection to node[1-2]", self.push("node[1-2]", "--install", to=DISK).stdout)
        self.assert_finished(hosts)


class Relays(FirewallCase):
    def setUp(self):
        super().setUp()
        (self.source / "weights.bin").unlink()  # so that the content does not explain the traffic

    def test_a_large_manifest_goes_from_host_to_host(self):
        hosts = self.start(3)
        size = self.enlarge_manifest()
        for outcome in ("created", "replaced"):
            (self.source / "version").write_text(outcome)
            before = sum(map(bytes_sent, hosts))
            result = self.push("node[1-3]", "--json", to=DISK)
            self.assertEqual(set(by_host(result, "host_done", "outcome").values()), {outcome})
            self.assertGreater(sum(map(bytes_sent, hosts)) - before, size)
            self.assert_finished(hosts)

    def test_the_archive_goes_from_host_to_host_and_a_damaged_one_is_not_unpacked(self):
        hosts = self.start(3, without_shoal=["node1", "node2", "node3"])
        write_script(hosts[2].path(BIN) / "sha256sum", f"echo damaged | tee mark >/proc/$$/fd/0; exec {tool('sha256sum')}")
        self.push("node[1-3]", "--install", to=DISK)
        self.assertTrue((hosts[2].home / "mark").exists())
        self.assertGreater(max(map(bytes_sent, hosts)), 2 * MIB)
        self.assert_finished(hosts)
        for host in hosts:
            installed, = (host.home / ".cache" / "shoal").iterdir()
            self.assertCountEqual(os.listdir(installed), ["bin", "lib"])
            self.assertEqual(list(installed.rglob("libcurl*")), [])
            self.assertEqual(os.listdir(installed / "bin"), ["shoal"])


class Archives(LauncherCase):
    RISCV_HEADER = struct.pack("<16sHH44x", b"\x7fELF\2\1\1", 2, 243)

    def archive(self, name, *versions):
        """shoal takes the architecture from the first version of bin/shoal, and the host runs the last."""
        with tarfile.open(self.folder / name, "w:gz") as archive:
            for content in versions:
                member = tarfile.TarInfo("bin/shoal")
                member.size, member.mode = len(content), 0o755
                archive.addfile(member, io.BytesIO(content))
        return ["--install-archive", self.folder / name]

    def test_a_host_gets_the_archive_for_its_architecture(self):
        write_script(self.folder / "uname", 'echo "Linux ${PWD##*/}"')
        self.launcher(**{"*": f"export PATH={self.folder}:$PATH XDG_CACHE_HOME=$PWD"})
        option = self.archive("other.tar.gz", self.RISCV_HEADER, b'#!/bin/sh\nexec shoal "$@"\n')
        result = self.push("riscv64,vax", *option, "--remote-program", "/nonexistent", code=1)
        self.assertRegex(result.stderr, "vax: the host runs Linux vax, .*Linux riscv64.*--install-archive")
        self.assert_delivered(self.out("riscv64"))

    def test_a_bad_archive_is_refused_before_any_host_starts(self):
        for options, code, text in ((["--install-archive", self.folder / "missing"], 5, "No such file"),
                                    (["--install-archive", self.source / "weights.bin"], 2, "not a portable archive"),
                                    (self.archive("text.tar.gz", b"text"), 2, "known architecture"),
                                    (self.archive("twice.tar.gz", self.RISCV_HEADER) * 2, 2, "second archive for riscv64")):
            self.assertIn(text, self.push("a", *options, code=code).stderr)
        self.assertFalse((self.folder / "hosts").exists())
