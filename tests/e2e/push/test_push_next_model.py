"""A host's older version delays a push only if it has much of the new data."""

import random
import re
import time

from client_support import MIB, random_file, tree
from push_support import WITHOUT_HASHES, LauncherCase, by_host, events
from remote_support import RemoteCase, noise
from shoal_testing.processes import Background, run, wait_until
from shoal_testing.tools import program, tool, traced

SHARD = 20 * MIB


class NextModel(LauncherCase):
    def setUp(self):
        super().setUp()
        self.environment["XDG_CACHE_HOME"] = str(self.folder / "cache")
        self.model = self.out("a") / "model"
        self.shards = [self.source / "shard-1.bin", self.source / "shard-2.bin"]
        self.train(seed=10)
        last_write = self.shards[-1].stat().st_ctime
        wait_until(lambda: time.time() > last_write + 0.1, "the files are old enough to be cached")
        self.push("a")

    def train(self, seed):
        for number, shard in enumerate(self.shards):
            random_file(shard, SHARD, seed=seed + number)

    def downloaded(self, *options):
        downloaded = by_host(self.push("a", "--json", *options), "host_done", "downloaded")["a"]
        self.assert_delivered(self.out("a"))
        return downloaded

    def push_without_hashes(self, *options):
        """Fails unless the host downloads all that it needs before it has the hashes. Returns those bytes."""
        old = tree(self.model)
        self.launcher(a=WITHOUT_HASHES)
        with Background(self.command("a", "out", ["--json", *options]), self.folder / "push.log", self.origin, env=self.environment) as push:
            wait_until(lambda: any(event["percent"] == 100 for event in events(push.output(), "progress")), "the host has all pieces")
            self.assertEqual(tree(self.model), old)
            (self.out("a").parent / "release").touch()
            self.assertEqual(push.wait(), 0, push.output())
        self.assert_delivered(self.out("a"))
        return events(push.output(), "host_done")[0]["downloaded"]

    def test_new_weights_are_sent_at_once_and_cached_files_stay(self):
        inode = (self.model / "weights.bin").stat().st_ino
        self.train(seed=20)
        self.assertLess(self.push_without_hashes(), 2 * SHARD + MIB)
        self.assertEqual((self.model / "weights.bin").stat().st_ino, inode)

    def test_an_unchanged_file_keeps_its_inode_although_it_was_sent_again(self):
        inode = (self.model / "weights.bin").stat().st_ino
        self.train(seed=20)
        self.assertGreaterEqual(self.push_without_hashes("--checksum"), 2 * SHARD + 3 * MIB)
        self.assertEqual((self.model / "weights.bin").stat().st_ino, inode)

    def test_a_new_host_also_gets_the_files_whose_hashes_are_cached(self):
        self.train(seed=20)
        self.assertEqual(by_host(self.push("a,b", "--json"), "host_done", "outcome"), {"a": "replaced", "b": "created"})
        for host in "ab":
            self.assert_delivered(self.out(host))

    def test_a_host_after_the_canary_reads_little_and_asks_for_no_index(self):
        self.train(seed=20)
        last_write = self.shards[-1].stat().st_ctime
        wait_until(lambda: time.time() > last_write + 0.1, "the files are old enough to be cached")
        self.push("canary")
        trace = f"{tool('strace')} -ffyo trace -e trace=pread64,preadv2,mmap,copy_file_range"
        self.launcher(a=f'{trace} sh -c "$2" | tee replies; exit')
        self.assertGreaterEqual(self.downloaded(), 2 * SHARD)
        self.assertNotIn("needs_index", (self.out("a").parent / "replies").read_text())
        calls = [line for log in self.out("a").parent.glob("trace.*") for line in log.read_text().splitlines() if "/out/model/shard" in line]
        self.assertEqual([call for call in calls if not call.startswith("pread")], [])
        done = [call for call in calls if " = -1 EAGAIN " not in call]  # a read that would wait is repeated on another thread
        self.assertIn(sum(int(re.search(r"\) += (\d+)$", call)[1]) for call in done), range(1, SHARD // 2))

    def test_a_partly_rewritten_shard_costs_its_change(self):
        for shard in self.shards:
            with shard.open("r+b") as file:
                file.seek(SHARD // 3)
                file.write(noise(SHARD // 10))
        self.assertLess(self.downloaded(), 2 * SHARD // 10 + MIB)

    def test_data_is_found_after_it_was_divided_into_other_shards(self):
        data = b"".join(shard.read_bytes() for shard in self.shards)
        tensors = [data[at:at + 3_000_001] for at in range(0, len(data), 3_000_001)]
        random.Random(1).shuffle(tensors)
        for shard in self.shards:
            shard.unlink()
        for number in range(3):
            (self.source / f"part-{number}.bin").write_bytes(b"header" + b"".join(tensors[number::3]))
        self.assertLess(self.downloaded(), len(data) // 8)

    def test_a_renamed_shard_is_found_beside_new_ones(self):
        self.shards[0].rename(self.source / "frozen.bin")
        self.train(seed=20)
        self.assertLess(self.downloaded(), 2 * SHARD + MIB)

    def test_the_old_version_is_freed(self):
        self.train(seed=20)
        self.downloaded()
        wait_until(lambda: not any(self.processes().values()), "no process holds the deleted files")

    def test_get_reads_little_of_an_unrelated_version(self):
        self.train(seed=20)
        manifest, log = self.folder / "model.torrent", self.folder / "trace"
        run([program("torrentgen"), "create", self.source, "-o", manifest, "--piece-size", "64KiB", "--chunk-index", "--hidden"]).check_returncode()
        seed = [program("shoal"), "seed", manifest, self.source, "--listen", "127.0.0.1:7001"]
        self.enterContext(Background(seed, self.folder / "seed.log", self.origin))
        get = [program("shoal"), "get", manifest, "-o", self.out("a"), "--force", "--peer", "127.0.0.1:7001", "--seed-for", "0s"]
        inode = (self.model / "weights.bin").stat().st_ino
        run([*traced(log, "copy_file_range"), *get], self.origin).check_returncode()
        self.assertEqual(tree(self.model), tree(self.source))
        self.assertEqual(re.findall(r"/out/model/(\S+\.bin)>", log.read_text()), [], "these were copied")
        self.assertEqual((self.model / "weights.bin").stat().st_ino, inode)


class NextRemoteModel(RemoteCase):
    def test_new_weights_are_sent_while_they_are_downloaded(self):
        self.upload({"model.bin": noise(33 * MIB, seed=1)})
        self.push("a")
        self.upload({"model.bin": noise(33 * MIB, seed=2)})
        self.launcher(a=WITHOUT_HASHES)
        push = self.start("a")
        wait_until(lambda: any(event["percent"] == 100 for event in events(push.output(), "progress")), "the host has all pieces")
        (self.out("a").parent / "release").touch()
        self.assertEqual(push.wait(), 0, push.output())
        self.assert_has(self.out("a") / "model")

    def test_a_shifted_file_costs_its_change(self):
        self.upload({"model.bin": noise(33 * MIB)})
        self.push("a")
        self.upload({"model.bin": b"header" + noise(33 * MIB)})
        self.assertLess(by_host(self.push("a", "--json"), "host_done", "downloaded")["a"], 2 * MIB)
        self.assert_has(self.out("a") / "model")
