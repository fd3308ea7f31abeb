"""get, seed and share with several network threads, which divide a large torrent into stripes."""

import contextlib
import hashlib
import json
import mmap
import os
import re
import signal
import socket
import ssl
import tempfile
import time
import unittest

from client_support import MIB, ClientTest, Tracker, digest, random_file, tree
from extra_ports import ExtraPorts, consecutive_ports
from shoal_testing.bittorrent import bdecode, bencode
from shoal_testing.certificates import RSA, make_certificate
from shoal_testing.clients import aria2
from shoal_testing.network import Network
from shoal_testing.processes import PATIENCE, Background, free_port, run, wait_until
from shoal_testing.tools import tool

SIZE = 16 * MIB  # enough for four stripes
PIECES = ("--piece-size", "256KiB")
# The ordinary connection transfers until the stripes have connected. Without a limit it could finish first.
SLOWLY = ("--limit-up", "6MB/s")
THREADS = ("--network-threads", "4")
UNREACHABLE = "additional ports are unreachable"


class StripesTest(ClientTest):
    def setUp(self):
        super().setUp()
        self.content = random_file(self.folder / "origin" / "model.bin", SIZE)
        self.torrent = self.make_torrent(self.content, *PIECES)
        self.target = self.folder / "target"

    def striped_seed(self, *options, threads=4, limit=SLOWLY):
        """Starts `origin`, which listens on `address` and `ports`."""
        self.ports = ExtraPorts(self, threads)
        self.origin, self.address = self.seed(self.torrent, self.content, *self.ports.options, *limit, *options)

    def start_withheld(self, pieces):
        """Returns a withholding seed, and a get that has received so many pieces over each stripe."""
        seed = self.withholding_seed(self.torrent, self.content, *THREADS, stripe_pieces=pieces)
        self.origin, self.address = seed.process, seed.address
        get = self.start(*self.striped_args())
        get.wait_for(f'"pieces_done":{4 * pieces},')
        return seed, get

    def striped_args(self, *options, target=None):
        return self.get_args(self.torrent, target or self.target, "--peer", self.address, *THREADS, "--seed-for", "0", *options)

    def download(self, *options, source=None, threads=THREADS, target=None):
        """Runs a get that must deliver the content, and returns its `done` event."""
        target = target or self.target
        result = self.get(source or self.torrent, target, "--peer", self.address, *threads, "--seed-for", "0", "--timeout", "60s", *options)
        done = self.assert_got(result)
        self.errors = result[2]
        self.assertEqual(tree(target), tree(self.content.parent))
        self.assertEqual(self.hidden(target), [])
        return done

    def assert_striped(self, ports=None):
        """Every stripe has carried a good part of its share. The samples miss the end of each connection."""
        sent = (ports or self.ports).sent()
        self.assertGreater(min(sent), SIZE / len(sent) / 4, sent)


class Transfers(StripesTest):
    def test_equal_thread_counts(self):
        self.striped_seed()
        done = self.download()
        self.assert_striped()
        self.assertNotIn(UNREACHABLE, self.errors)
        self.assertGreaterEqual(done["downloaded"], SIZE)
        self.assertLess(done["downloaded"], 1.5 * SIZE)
        self.assertEqual(self.origin.stop(), 0)
        self.assertGreaterEqual(float(self.origin.wait_for(r"stopped, ([\d.]+) MiB sent").group(1)), SIZE / MIB)

    def test_fewer_threads_than_the_seed(self):
        self.striped_seed()
        self.download(threads=("--network-threads", "3"))
        self.assert_striped()

    def test_more_threads_than_the_seed(self):
        self.striped_seed(threads=2)
        self.download()
        self.assert_striped()

    def test_more_threads_than_the_torrent_has_stripes(self):
        self.striped_seed(threads=6)
        self.download(threads=("--network-threads", "8"))
        self.assertEqual([sent > MIB for sent in self.ports.sent()], [True] * 4 + [False] * 2)

    def test_share_and_its_magnet_link(self):
        tracker = self.serve(Tracker())
        self.ports = ExtraPorts(self, 3)
        share = self.start("share", self.content, "--tracker", tracker.url, "--listen", "127.0.0.1:0", "--no-dht", "--no-lsd", "--json",
                           *PIECES, *SLOWLY, *self.ports.options, cwd=self.folder)
        magnet = json.loads(share.wait_for('.*"event":"shared".*').group(0))["magnet"]
        self.address = share.wait_for(r"127\.0\.0\.1:\d+(?=\")").group(0)
        self.download(source=magnet)
        self.assert_striped()

    def test_a_directory_with_small_and_empty_files(self):
        self.content = self.folder / "tree" / "set"
        sizes = [0, 1, 5 * MIB + 3, 0, 16383, 16385, *range(1000, 90_000, 1500), 9 * MIB + 77, 0, 5]
        for number, size in enumerate(sizes):
            random_file(self.content / f"part-{number // 10}" / f"{number:02}.bin", size, seed=number)
        self.torrent = self.make_torrent(self.content, *PIECES, name="set.torrent")
        self.striped_seed()
        self.download()
        self.assert_striped()

    def test_a_choice_of_files_gets_no_others(self):
        self.content = self.folder / "tree" / "set"
        wanted = random_file(self.content / "a.bin", 4 * MIB + 1)
        random_file(self.content / "b.bin", SIZE, seed=2)
        self.torrent = self.make_torrent(self.content, *PIECES, name="set.torrent")
        self.striped_seed()
        done = self.assert_got(self.get(self.torrent, self.target, "--peer", self.address, *THREADS, "--seed-for", "0", "--files", "a.bin"))
        self.assertEqual(tree(self.target), {"set/a.bin": digest(wanted)})
        self.assertLess(done["downloaded"], 6 * MIB)

    def test_a_finished_get_serves_stripes_from_the_final_place(self):
        self.striped_seed()
        ports, port = ExtraPorts(self, 4), free_port()
        first = self.start("get", self.torrent, "-o", self.folder / "first", "--peer", self.address, "--listen", f"127.0.0.1:{port}",
                           "--no-dht", "--no-lsd", "--json", "--seed-for", "1h", *SLOWLY, *ports.options)
        first.wait_for('"event":"seeding"')
        self.origin.stop()
        self.address = f"127.0.0.1:{port}"
        self.download()
        self.assert_striped(ports)

    def test_a_small_torrent_opens_no_stripe_connection(self):
        random_file(self.content, 8 * MIB - 1)
        self.torrent = self.make_torrent(self.content, *PIECES, name="small.torrent")
        self.striped_seed()
        self.download()
        self.assertEqual(self.ports.sent(), [0] * 4)


class Swarms(StripesTest):
    def setUp(self):
        super().setUp()
        self.tracker = self.serve(Tracker(interval=2, min_interval=1))
        self.torrent = self.make_torrent(self.content, *PIECES, "-a", self.tracker.url, name="tracked.torrent")

    def aria2(self, target, *options):
        process = Background(aria2.command(self.torrent, target, f"--listen-port={free_port()}", "--interface=127.0.0.1", "--disable-ipv6",
                                           "--bt-tracker-interval=1", *options), self.folder / "aria2.log")
        self.addCleanup(process.stop)
        return process

    def leecher(self, name, *options):
        return self.start(*self.get_args(self.torrent, self.folder / name, "--seed-for", "1h", *options))

    def assert_arrives(self, process, name):
        process.wait_for('"event":"done"')
        self.assertEqual(digest(self.folder / name / "model.bin"), digest(self.content))

    def test_the_tracker_hears_of_each_host_once(self):
        self.striped_seed()
        port = free_port()
        self.assert_arrives(self.start("get", self.torrent, "-o", self.target, "--listen", f"127.0.0.1:{port}", "--no-dht", "--no-lsd",
                                       "--json", *THREADS), "target")
        self.assert_striped()
        hosts = {(query["info_hash"], query["peer_id"], int(query["port"])) for query in self.tracker.heard}
        self.assertEqual(sorted(host[2] for host in hosts), sorted([port, int(self.address.split(":")[1])]))
        self.assertEqual(len({host[0] for host in hosts}), 1)

    def test_announces_count_the_stripes(self):
        def announced(event, total):
            return max((int(query[total]) for query in list(self.tracker.heard) if query.get("event") == event), default=0)
        self.striped_seed()
        self.assert_arrives(self.leecher("striped", *THREADS), "striped")
        self.assert_striped()
        self.tracker_port_of_completed()
        self.assertAlmostEqual(announced("completed", "downloaded"), 1.2 * SIZE, delta=0.3 * SIZE)
        wait_until(lambda: announced(None, "uploaded") >= SIZE, "the seed announces its upload")

    def test_other_clients_download_beside_stripes(self):
        self.striped_seed(limit=("--limit-up", "8MB/s"))
        striped, single = self.leecher("striped", *THREADS), self.leecher("single", "--network-threads", "1")
        standard = self.aria2(self.folder / "standard", "--seed-time=0")
        self.assert_arrives(striped, "striped")
        self.assert_arrives(single, "single")
        self.assertEqual(standard.wait(), 0, standard.output())
        self.assertEqual(digest(self.folder / "standard" / "model.bin"), digest(self.content))
        self.assertGreater(sum(self.ports.sent()), MIB)

    def test_stripes_pass_on_what_a_standard_client_sends(self):
        self.aria2(self.content.parent, "--seed-ratio=0.0", "--bt-seed-unverified=true", "--max-upload-limit=6M")
        wait_until(lambda: self.tracker.swarm, "the announce of aria2")
        self.assert_passed_on()

    def test_stripes_pass_on_what_one_thread_sends(self):
        self.seed(self.torrent, self.content, "--network-threads", "1", *SLOWLY)
        wait_until(lambda: self.tracker.swarm, "the announce of the seed")
        self.assert_passed_on()

    def assert_passed_on(self):
        ports = ExtraPorts(self, 4)
        first = self.leecher("first", "--no-pex", *SLOWLY, *ports.options)
        self.assert_arrives(first, "first")
        self.address = "127.0.0.1:" + self.tracker_port_of_completed()
        self.download(source=self.folder / "content.torrent")  # the same info-hash without the tracker
        self.assert_striped(ports)

    def tracker_port_of_completed(self):
        return wait_until(lambda: [query["port"] for query in list(self.tracker.heard) if query.get("event") == "completed"], "completed")[0]

    def test_three_leechers_exchange_stripes(self):
        self.striped_seed(limit=("--limit-up", "4MB/s"))
        ports = {name: ExtraPorts(self, 4) for name in "abc"}
        for name, process in [(name, self.leecher(name, *ports[name].options)) for name in ports]:
            self.assert_arrives(process, name)
        self.assertGreater(sum(sum(one.sent()) for one in ports.values()), SIZE / 8)


class UnreachablePorts(StripesTest):
    def test_a_firewall_that_drops_them(self):
        origin, host = self.enterContext(Network(2)).hosts
        ports = ExtraPorts(self, 4, origin)
        # Packets for those ports go to a router that does not exist, so that the connections time out.
        for rule in ("neigh add 10.77.99.1 lladdr 02:77:99:99:99:99 dev eth0", "route add default via 10.77.99.1 table 7",
                     f"rule add ipproto tcp dport {ports.ports[0]}-{ports.ports[-1]} table 7"):
            run([tool("ip"), *rule.split()], host=host).check_returncode()
        self.start("seed", self.torrent, self.content, "--no-dht", "--no-lsd", "--limit-up", "2500kB/s", *ports.options,
                   host=origin).wait_for("listening on")
        get = self.start("get", self.torrent, "-o", self.target, "--peer", f"{origin.address}:6881", "--no-dht", "--no-lsd", "--seed-for", "0",
                         *THREADS, host=host)
        self.assertEqual(get.wait(), 0, get.output())
        self.assertEqual(tree(self.target), tree(self.content.parent))
        self.assertEqual(get.output().count(UNREACHABLE), 1, get.output())
        self.assertIn(",".join(map(str, ports.ports)), get.output())
        self.assertEqual(ports.sent(), [0] * 4)

    def seed_with_taken_ports(self, count, *options):
        ports = consecutive_ports(4)
        for port in ports[:count]:
            self.enterContext(socket.create_server(("127.0.0.1", port)))
        self.origin, self.address = self.seed(self.torrent, self.content, *THREADS, "--extra-ports", str(ports[0]), *options)
        return ports

    def test_all_are_taken(self):
        self.seed_with_taken_ports(4, "--limit-up", "2500kB/s")
        self.download()
        self.assertIn(UNREACHABLE, self.errors)

    def test_one_is_taken(self):
        self.seed_with_taken_ports(1, "--limit-up", "12MB/s")
        self.download()

    def test_the_host_names_its_port_that_is_taken(self):
        ports = self.seed_with_taken_ports(1)
        self.download()
        self.origin.stop()
        self.assertRegex(self.origin.output(), rf"(?m)^(?=.*\b{ports[0]}\b).*already in use")


class Limits(StripesTest):
    RATE = 5_000_000

    def assert_limited(self, *options):
        start = time.monotonic()
        self.download(*options)
        # A limit lets through up to a second's worth at the start.
        self.assertGreater(time.monotonic() - start, SIZE / self.RATE - 1)
        self.assert_striped()

    def test_the_upload_limit_holds_for_the_sum(self):
        self.striped_seed(limit=("--limit-up", f"{self.RATE}B/s"))
        self.assert_limited()

    def test_the_download_limit_holds_for_the_sum(self):
        self.striped_seed(limit=())
        self.assert_limited("--limit-down", f"{self.RATE}B/s")

    def test_a_limit_beyond_31_bits(self):
        self.striped_seed(limit=("--limit-up", "20Gbit/s"))
        self.download("--limit-down", "20Gbit/s")

    def test_part_of_a_piece_counts_as_progress(self):
        random_file(self.content, 2 * SIZE)
        self.torrent = self.make_torrent(self.content, "--piece-size", "1MiB", name="large-pieces.torrent")
        self.striped_seed(limit=("--limit-up", "400kB/s"))
        get = self.start(*self.striped_args("--timeout", "4s"))
        # Each stripe needs ten seconds for a piece.
        wait_until(lambda: get.process.poll() is not None or sum(self.ports.sent()) > 2.5 * MIB, "six seconds of transfer")
        self.assertIsNone(get.process.poll(), get.output())


class Trust(StripesTest):
    def first_stripe(self):
        """Returns the info-hash of the first of four stripes, derived as every host derives it."""
        info = bdecode(self.torrent.read_bytes())["info"]
        hashes = b"".join(info["pieces"][at:at + 20] for at in range(0, len(info["pieces"]), 4 * 20))
        stripe = {key: info[key] for key in ("piece length", "private", "ssl-cert") if key in info}
        stripe |= {"name": f"{hashlib.sha1(bencode(info)).hexdigest()}.0.4", "length": SIZE // 4, "pieces": hashes}
        return hashlib.sha1(bencode(stripe)).digest()

    def handshake(self):
        return b"\x13BitTorrent protocol" + bytes(8) + self.first_stripe() + b"-XX0001-" + os.urandom(12)

    def answers_plain_handshake(self, source="127.0.0.1"):
        """Asks the seed's first extra port for its stripe."""
        with socket.create_connection(("127.0.0.1", self.ports.ports[0]), PATIENCE, (source, 0)) as peer:
            with contextlib.suppress(ConnectionError):
                peer.sendall(self.handshake())
                return self.first_stripe() in peer.recv(68, socket.MSG_WAITALL)
        return False

    def transfer(self, *options):
        """Leaves the seed's stripes running: they end only after they have been idle for a while."""
        self.download(*options)
        self.assert_striped()

    def test_peers_from(self):
        self.striped_seed("--peers-from", "127.0.0.1")
        self.transfer()
        self.assertTrue(self.answers_plain_handshake())
        self.assertFalse(self.answers_plain_handshake("127.0.0.2"))

    def test_required_encryption(self):
        self.striped_seed("--encryption", "required")
        # libtorrent 2.0.8 can fail an encrypted handshake whose shared secret begins with a zero byte, which is one in 256.
        # The download then ends before that stripe connects again.
        for attempt in range(3):
            self.download("--encryption", "required", target=self.folder / f"target{attempt}")
            if min(self.ports.sent()) >= 16 << 10:  # a failed handshake sends some bytes too
                break
        self.assert_striped()
        self.assertFalse(self.answers_plain_handshake())

    def certificate(self, name, authority=None, common_name="*"):
        pem, key = self.folder / f"{name}.pem", self.folder / f"{name}.key"
        signer = authority and (self.folder / f"{authority}.pem", self.folder / f"{authority}.key")
        make_certificate(pem, key, name=common_name if authority else name, algorithm=RSA, authority=signer)
        return pem, key

    def answers_over_tls(self, certificate):
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
        if certificate:
            context.load_cert_chain(*certificate)
        with socket.create_connection(("127.0.0.1", self.ports.ports[0]), PATIENCE) as plain, contextlib.suppress(ssl.SSLError, ConnectionError):
            with context.wrap_socket(plain, server_hostname=self.first_stripe().hex()) as peer:
                peer.sendall(self.handshake())
                return self.first_stripe() in peer.recv(68)
        return False

    def test_an_ssl_torrent(self):
        authority, _ = self.certificate("fleet")
        self.certificate("strangers")
        member = self.certificate("member", "fleet", "model.bin")
        options = ("--cert", member[0], "--key", member[1])
        self.torrent = self.make_torrent(self.content, *PIECES, "--ssl-ca", authority, name="ssl.torrent")
        self.striped_seed(*options)
        self.transfer(*options)
        self.assertTrue(self.answers_over_tls(member))
        self.assertTrue(self.answers_over_tls(self.certificate("any", "fleet")))
        self.assertFalse(self.answers_over_tls(self.certificate("other", "fleet", "other.bin")))
        self.assertFalse(self.answers_over_tls(self.certificate("stranger", "strangers")))
        self.assertFalse(self.answers_over_tls(None))
        self.assertFalse(self.answers_plain_handshake())


class Interruptions(StripesTest):
    def stop_half_way(self, how):
        seed, get = self.start_withheld(6)
        code = get.stop(how)
        seed.release()
        self.assertFalse((self.target / "model.bin").exists())
        return code

    def test_resumes_after_ctrl_c_without_a_check(self):
        self.assertEqual(self.stop_half_way(signal.SIGINT), 130)
        result = self.get(self.torrent, self.target, "--peer", self.address, *THREADS, "--seed-for", "0")
        self.assertLess(self.assert_got(result)["downloaded"], SIZE - 2 * MIB)
        self.assertNotIn("checking", [event["event"] for event in result[1]])
        self.assertEqual(tree(self.target), tree(self.content.parent))

    def test_resumes_with_one_thread_after_a_kill(self):
        self.assertEqual(self.stop_half_way(signal.SIGKILL), -signal.SIGKILL)
        self.assertLess(self.download(threads=("--network-threads", "1"))["downloaded"], SIZE - 2 * MIB)

    def test_a_seed_that_restarts_with_other_ports(self):
        listen = ("--listen", f"127.0.0.1:{free_port()}", "--no-dht", "--no-lsd")
        self.address = listen[1]
        ports = ExtraPorts(self, 4)
        seed = self.start("seed", self.torrent, self.content, *listen, "--limit-up", "2MB/s", *ports.options)
        seed.wait_for("listening on")
        get = self.start(*self.striped_args("--timeout", "60s"))
        ports.wait_for_transfer()
        seed.stop(signal.SIGKILL)
        ports = ExtraPorts(self, 4)
        self.start("seed", self.torrent, self.content, *listen, *SLOWLY, *ports.options)
        self.assertEqual(get.wait(), 0, get.output())
        self.assertEqual(tree(self.target), tree(self.content.parent))
        self.assert_striped(ports)


class Damage(StripesTest):
    def assert_seed_fails_after(self, change):
        seed, _ = self.start_withheld(1)
        change()
        seed.allow(stripe_pieces=8)
        self.assertEqual(self.origin.wait(), 6, self.origin.output())
        self.assertRegex(self.origin.output(), r"model\.bin.*changed while it was being seeded")
        self.assertFalse((self.target / "model.bin").exists())

    def test_a_source_that_is_cut(self):
        self.assert_seed_fails_after(lambda: os.truncate(self.content, MIB))

    def test_a_source_that_is_changed(self):
        def change():
            with open(self.content, "r+b") as file:
                file.write(b"changed")
        self.assert_seed_fails_after(change)

    def corrupt_seed(self, *options):
        """Starts a seed whose disk returns other bytes after its check. Returns its address."""
        # On tmpfs only the first write to a mapped page changes the file's times, by which a seed notices a change.
        file = self.enterContext(tempfile.NamedTemporaryFile(dir="/dev/shm", prefix="shoal-corrupt-"))
        file.truncate(SIZE)
        mapping = self.enterContext(mmap.mmap(file.fileno(), SIZE))
        mapping[:] = self.content.read_bytes()
        _, address = self.seed(self.torrent, file.name, *options)
        mapping[:] = bytes(SIZE)
        return address

    def assert_only_blamed(self, corrupt_ports, *options):
        result = self.get(self.torrent, self.target, "--peer", self.address, *options, *THREADS, "--seed-for", "0", "--timeout", "30s")
        self.assert_got(result)
        self.assertEqual(tree(self.target), tree(self.content.parent))
        said = [event for event in result[1] if event["event"] != "progress"], result[2]
        blamed = {int(port) for event in result[1] if event["event"] == "warning" for port in re.findall(r"127\.0\.0\.1:(\d+)", str(event))}
        self.assertTrue(blamed, said)
        self.assertLessEqual(blamed, set(corrupt_ports), said)

    def test_corrupt_stripes_beside_an_honest_ordinary_peer(self):
        ports = ExtraPorts(self, 4)
        corrupt = self.corrupt_seed(*ports.options, *SLOWLY)
        _, self.address = self.seed(self.torrent, self.content, "--network-threads", "1", *SLOWLY)
        self.assert_only_blamed([*ports.ports, int(corrupt.split(":")[1])], "--peer", corrupt)

    def test_a_corrupt_ordinary_peer_beside_honest_stripes(self):
        corrupt = self.corrupt_seed("--network-threads", "1", *SLOWLY)
        self.striped_seed()
        self.assert_only_blamed([int(corrupt.split(":")[1])], "--peer", corrupt)
        self.assert_striped()

    def test_a_disk_that_fills_up(self):
        self.small_disk(self.target, "24m")
        seed, get = self.start_withheld(1)
        with self.assertRaises(OSError):
            (self.target / "other").write_bytes(bytes(24 * MIB))
        seed.release()
        self.assertEqual(get.wait(), 5, get.output())
        self.assertIn("No space left on device", get.output())
        (self.target / "other").unlink()
        self.download()


class Options(ClientTest):
    def test_bad_values(self):
        for command in (["get", "x.torrent"], ["seed", "x.torrent", "x"], ["share", "x"], ["daemon"]):
            for option, values in (("--network-threads", ("0", "-1", "1000", "many")), ("--extra-ports", ("0", "65535", "70000", "7000-7003"))):
                for value in values:
                    with self.subTest(command=command[0], option=option, value=value):
                        done = self.run_program("shoal", *command, f"{option}={value}", code=2, cwd=self.folder)
                        self.assertRegex(done.stderr, rf"\Ashoal: .*{option}.*\n\Z")

    def test_extra_ports_that_include_the_ordinary_port(self):
        content = random_file(self.folder / "model.bin", MIB)
        ports = consecutive_ports(4)
        done = self.run_program("shoal", "seed", self.make_torrent(content), content, "--listen", f"127.0.0.1:{ports[2]}", "--no-dht", "--no-lsd",
                                "--seed-for", "1s", *THREADS, "--extra-ports", ports[0], code=2)
        self.assertIn("--extra-ports", done.stderr)


if __name__ == "__main__":
    unittest.main()
