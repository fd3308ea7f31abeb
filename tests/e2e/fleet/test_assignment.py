"""Labels, parts of releases, promotion and pins, for an ordinary user and through a real sshd."""

import json
import os
import pathlib
import shutil
import subprocess
import unittest

from shoal_testing.processes import PATIENCE, run, wait_until
from shoal_testing.sshd import DISK, as_user
from test_join import CONTENT, JoinCase

ROOT = pathlib.Path(__file__).resolve().parents[3]
MODULE = ROOT / "packaging/python/shoal.py"
SHARD = 3_000_001


class AssignmentCase(JoinCase):
    def fleet(self, *labels):
        """Joins one host for each text of labels."""
        hosts = self.start(len(labels))
        (self.origin.home / "hosts").write_text("".join(f"node{n + 1} labels={one}\n" for n, one in enumerate(labels)))
        self.shoal("fleet", "join", "--hosts", "@hosts")
        self.background("daemon")
        wait_until(lambda: run(as_user("shoal", "list"), self.origin).returncode == 0, "the origin's daemon answers")
        return hosts

    def background(self, *args):
        process = self.enterContext(self.origin.popen(as_user("shoal", *args), stderr=subprocess.DEVNULL))
        self.addCleanup(process.kill)

    def model(self, name, files):
        for path, data in files.items():
            (self.origin.disk / name / "model" / path).parent.mkdir(parents=True, exist_ok=True)
            (self.origin.disk / name / "model" / path).write_bytes(data)
        os.chmod(self.origin.disk / name, 0o777)
        return f"{DISK}/{name}/model"

    def shards(self, count=2, size=SHARD):
        return {"config.json": os.urandom(100), **{f"shard-{n + 1}": os.urandom(size) for n in range(count)}}

    def content(self, host, folder=CONTENT):
        current = host.home / folder / "current"
        return {str(path.relative_to(current)): path.read_bytes() for path in current.rglob("*") if path.is_file()}

    def await_content(self, host, files, *names):
        wanted = {name: files[name] for name in names or files}
        try:
            wait_until(lambda: self.content(host) == wanted, f"{host.name} has {sorted(wanted)}")
        except AssertionError as failure:
            failure.add_note("".join(log.read_text()[-3000:] for log in host.home.glob(".local/state/shoal/*.log")))
            raise

    def followed(self, host):
        return {view["name"]: view for view in json.loads(self.shoal("follow", "--json", on=host).stdout)}


class Labels(AssignmentCase):
    def test_hosts_start_and_stop_by_their_labels_and_keep_what_is_in_use(self):
        first, second, other = self.fleet("gpu", "gpu,big", "cpu")
        files = self.shards()
        self.assertIn("2 of 2 healthy", self.shoal("publish", "llm/prod", self.model("v1", files), "--label", "gpu").stdout)
        self.assertEqual([self.content(host) for host in (first, second, other)], [files, files, {}])
        self.assertEqual([host["labels"] for host in self.table()], [[], ["gpu"], ["big", "gpu"], ["cpu"]])
        self.shoal("follow", "llm/prod", "--check", "/bin/true", on=first)

        reader = self.enterContext(first.popen(as_user("sh", "-c", f"cd {CONTENT}/current && touch ~/reading && exec sleep 600")))
        self.addCleanup(reader.kill)
        wait_until((first.home / "reading").exists, "a program uses the release")
        self.shoal("channel", "assign", "llm/prod", "--label", "cpu")
        self.await_content(other, files)
        wait_until(lambda: not (second.home / CONTENT).exists(), "the unused copy is deleted")
        self.assertEqual((self.followed(first), self.content(first)), ({}, files))
        first.kill("sleep")
        wait_until(lambda: not (first.home / CONTENT).exists(), "the other copy is deleted")

        self.shoal("follow", "--label", "cpu", on=first)
        self.await_content(first, files)
        self.assertEqual(self.followed(first)["llm/prod"]["check"], "/bin/true")

    def test_a_host_that_was_down_catches_up_and_one_that_follows_by_hand_stays(self):
        down, by_hand = self.fleet("gpu", "gpu")
        files = self.shards()
        self.shoal("publish", "llm/old", self.model("v1", files), "--label", "gpu")
        self.shoal("publish", "llm/prod", self.model("v2", files))
        self.shoal("follow", "llm/prod", on=by_hand)
        down.kill("shoal")
        self.shoal("fleet", "forget", "node1")
        self.shoal("channel", "assign", "llm/old", "--label", "")
        self.shoal("channel", "assign", "llm/prod", "--label", "gpu")
        self.shoal("fleet", "join", "--hosts", "node1")
        self.await_content(down, files)
        wait_until(lambda: list(self.followed(down)) == ["llm/prod"], "the withdrawn channel is left")
        self.shoal("channel", "assign", "llm/prod", "--label", "")
        wait_until(lambda: not self.followed(down), "it follows nothing")
        self.assertEqual((list(self.followed(by_hand)), self.content(by_hand)), (["llm/prod"], files))

    def test_the_tracker_alone_can_neither_assign_nor_withdraw(self):
        (host,) = self.fleet("gpu")
        files = self.shards()
        self.shoal("publish", "llm/prod", self.model("v1", files), "--label", "gpu")
        operator = self.origin.home / ".config/shoal/operator"
        assigning = (operator / "llm-prod.channel").read_bytes()
        self.shoal("channel", "remove", "llm/prod")

        self.shoal("key", "new", "stranger")
        self.shoal("channel", "create", "llm/other", "--root", "stranger.key", "--publisher", "stranger.pub", "-o", "other.channel")
        self.shoal("channel", "register", "other.channel")
        self.assertIn("not seen to follow", self.shoal("channel", "assign", "other.channel", "--root", "stranger.key", "--label", "gpu").stderr)
        self.assertIn("not signed by a root key in the fleet file", self.table()[-1]["problem"])
        self.assertEqual((list(self.followed(host)), self.content(host)), (["llm/prod"], files))
        self.shoal("channel", "remove", "other.channel")

        self.shoal("channel", "register", "llm/prod")
        self.shoal("channel", "assign", "llm/prod", "--label", "")
        wait_until(lambda: not self.followed(host), "it is withdrawn")
        self.shoal("channel", "remove", "llm/prod")
        (self.origin.home / "replayed.channel").write_bytes(assigning)
        self.shoal("channel", "register", "replayed.channel")
        wait_until(lambda: "older than the one that has withdrawn it" in self.table()[-1]["problem"], "the old root is refused")
        self.assertEqual(self.followed(host), {})


class Parts(AssignmentCase):
    STAGES = ("--label", "one=*.json,shard-1", "--label", "two=*.json,shard-2")

    def test_each_stage_has_its_part_through_updates_repairs_and_rollbacks(self):
        one, two = self.fleet("one", "two")
        files = self.shards()
        self.shoal("publish", "llm/prod", self.model("v1", files), *self.STAGES)
        for host, shard in ((one, "shard-1"), (two, "shard-2")):
            self.assertEqual(self.content(host), {name: files[name] for name in ("config.json", shard)})

        newer = {**files, "shard-2": os.urandom(SHARD)}
        self.shoal("publish", "llm/prod", self.model("v2", newer))
        self.await_content(two, newer, "config.json", "shard-2")
        self.await_content(one, newer, "config.json", "shard-1")
        with open(two.home / CONTENT / "current/shard-2", "r+b") as damaged:
            damaged.write(b"damaged")
        self.await_content(two, newer, "config.json", "shard-2")
        (one.home / CONTENT / "current/shard-1").unlink()
        self.await_content(one, newer, "config.json", "shard-1")
        self.shoal("rollback", "llm/prod@1", "--wait")
        self.assertEqual(self.content(two), {name: files[name] for name in ("config.json", "shard-2")})
        self.shoal("fleet", "verify", "all", "--wait", "--hosts", "node[1-2]")

        for host in (one, two):
            host.kill("shoal")
        self.shoal("fleet", "join", "--hosts", "node[1-2]", "--label", "two")
        self.await_content(one, files, "config.json", "shard-2")
        wait_until(lambda: not list((one.home / CONTENT).rglob("shard-1")), "the former part is deleted")
        self.assertEqual(list((one.home / CONTENT).glob("*.extra")), [])
        self.shoal("follow", "llm/prod", "--files", "*", on=one)
        self.await_content(one, files)

    def test_a_part_can_change_while_the_earlier_parts_are_still_there(self):
        (host,) = self.fleet("one")
        files = self.shards(3, 100_000)
        self.shoal("publish", "llm/prod", self.model("v1", files), *self.STAGES)
        for name in ("shard-2", "shard-3", "config.json", "shard-2"):
            self.shoal("follow", "llm/prod", "--files", name, on=host)
            self.await_content(host, files, name)
        self.shoal("follow", "llm/prod", "--files", "*", on=host)
        self.await_content(host, files)

    def test_a_pattern_that_matches_nothing_is_an_error(self):
        (host,) = self.fleet("one")
        files = self.shards()
        self.shoal("publish", "llm/prod", self.model("v1", files), *self.STAGES)
        self.assertIn("shard-9", self.shoal("channel", "assign", "llm/prod", "--label", "one=shard-9", code=2).stderr)
        self.assertIn("shard-9", self.shoal("follow", "llm/prod", "--files", "shard-9", on=host, code=2).stderr)
        renamed = self.model("v2", {"config.json": b"{}", "part-1": b"1", "shard-2": b"2"})
        self.assertIn("the label one", self.shoal("publish", "llm/prod", renamed, code=2).stderr)
        self.shoal("follow", "llm/prod", "--files", "shard-1", on=host)
        self.await_content(host, files, "shard-1")
        self.assertIn("shard-1", self.shoal("publish", "llm/prod", renamed, "--label", "one", code=7).stderr)
        self.assertEqual(self.content(host), {"shard-1": files["shard-1"]})


class NamedReleases(AssignmentCase):
    def test_a_release_is_compared_promoted_and_downloaded_without_its_source(self):
        both, production = self.fleet("staging,prod", "prod")
        files = self.shards()
        newer = {"config.json": files["config.json"], "shard-1": os.urandom(SHARD), "shard-3": os.urandom(SHARD)}
        self.shoal("publish", "llm/prod", self.model("v1", files), "--label", "prod")
        source = self.model("v2", newer)
        changes = [("shard-1", "changed"), ("shard-2", "removed"), ("shard-3", "added")]
        planned = self.shoal("publish", "llm/prod", source, "--dry-run", "--json").stdout.splitlines()[-1]
        self.shoal("publish", "llm/staging", source, "--label", "staging", "--note", "tuned", "--no-daemon")
        for output in (planned, self.shoal("channel", "diff", "llm/prod@1", "llm/staging@1", "--json").stdout):
            self.assertEqual([(one["path"], one["change"]) for one in json.loads(output)["files"]], changes)
        self.assertEqual(self.content(production), files)

        shutil.rmtree(self.origin.disk / "v2")
        self.assertIn("choose one of 1", self.shoal("publish", "llm/prod", "llm/staging@2", code=1).stderr)
        self.assertIn("release 2: 2 of 2 healthy", self.shoal("publish", "llm/prod", "llm/staging@1").stdout)
        self.assertEqual([self.content(both), self.content(production)], [newer, newer])
        self.assertTrue((both.home / CONTENT / "current/shard-1").samefile(both.home / CONTENT / "../llm-staging/current/shard-1"))
        self.assertIn("promoted from llm/staging@1: tuned", self.shoal("channel", "log", "llm/prod").stdout)

        self.shoal("get", "llm/prod@1", "--files", "shard-2", "-o", f"{DISK}/got", "--seed-for", "0")
        self.assertEqual({path.name: path.read_bytes() for path in (self.origin.disk / "got/model").iterdir()}, {"shard-2": files["shard-2"]})

    def test_a_pinned_host_stays_serves_and_is_named(self):
        pinned, free = self.fleet("gpu", "gpu")
        versions = [self.shards(1, 100_000) for _ in range(3)]
        self.shoal("publish", "llm/prod", self.model("v1", versions[0]), "--label", "gpu", "--no-daemon")
        self.shoal("publish", "llm/prod", self.model("v2", versions[1]))
        self.assertIn("is not on this host", self.shoal("follow", "llm/prod@9", on=pinned, code=1).stderr)
        self.assertIn("names no release", self.shoal("follow", "llm/prod@v1", on=pinned, code=2).stderr)
        self.shoal("follow", "llm/prod@1", on=pinned)
        self.await_content(pinned, versions[0])
        pinned.kill("shoal")
        self.shoal("fleet", "join", "--hosts", "node1")

        self.shoal("publish", "llm/prod", self.model("v3", versions[2]), "--staged")
        self.assertIn("1 of 1 healthy; 1 pinned: node1", self.shoal("rollout", "llm/prod@3", "--waves", "100%", "--soak", "0s").stdout)
        self.assertEqual([self.content(pinned), self.content(free)], [versions[0], versions[2]])
        hosts = json.loads(self.shoal("channel", "hosts", "llm/prod", "--json").stdout)
        self.assertEqual(sorted((host["name"], host["state"], host["current"]) for host in hosts), [("node1", "pinned", 1), ("node2", "healthy", 3)])
        self.shoal("fleet", "status")
        free.kill("shoal")
        self.shoal("get", "llm/prod@1", "-o", f"{DISK}/got", "--seed-for", "0")

        self.shoal("follow", "llm/prod@latest", on=pinned)
        self.shoal("wait", "llm/prod@3", on=pinned)
        self.assertEqual(self.content(pinned), versions[2])

    def test_python_has_typed_results(self):
        self.fleet("gpu")
        shutil.copy(MODULE, self.origin.home)
        first, second = self.model("v1", {"a": b"1", "b": b"2"}), self.model("v2", {"a": b"1", "b": b"33"})
        script = f"""import shoal
shoal.publish("llm/prod", "{first}").stop()
print(shoal.assign("llm/prod", {{"gpu": ["b"]}}))
shoal.publish("llm/prod", "{first}").stop()
with shoal.publish("llm/prod", "{second}", options=["--staged"]) as staged:
    print(staged.record.outcome, staged.record.slowest[0].name, staged.record.origin_copies is not None)
print(shoal.diff("llm/prod@1", "llm/prod@2"))
print(done := shoal.rollout("llm/prod", 2, waves="100%", options=["--soak", "0s"]), [wave.name for wave in done.record.waves])
print(back := shoal.rollback("llm/prod"), back.record.outcome)
print(shoal.follow("llm/prod@2", files="a").files, shoal.wait("llm/prod@2").endswith("/current"))
"""
        done = run(as_user("python3", "-c", script), self.origin)
        self.assertEqual(done.stdout.splitlines(), ["Assignment(hosts=('node1',), missing=())", "staged node1 True",
                                                    "[FileChange(path='a', change='unknown', size=1), FileChange(path='b', change='changed', size=2)]",
                                                    "Rollout(channel='llm/prod', release=2, healthy=1, skipped=(), pinned=()) ['staging', 'everybody']",
                                                    "Rollback(channel='llm/prod', release=1, before=2, already=False) finished", "('a',) True"], done.stderr)


class Traffic(AssignmentCase):
    def measure(self, *args):
        """Returns the bytes that each machine has sent and received during a command, the origin first."""
        before = self.network.traffic()
        self.shoal(*args)
        return [tuple(now - then for then, now in zip(*pair)) for pair in zip(before.values(), self.network.traffic().values())]

    def test_hosts_receive_only_what_is_assigned_to_them(self):
        self.fleet(*(f"stage{n % 4 + 1}" + ",few" * (n < 3) + f" zone=hall-{n // 3}" for n in range(8)))
        size = 4 * 12_000_000
        stages = [f"--label=stage{n}=*.json,shard-{n}" for n in (1, 2, 3, 4)]
        few = self.measure("publish", "llm/staging", self.model("v1", self.shards(4, size // 4)), "--label", "few")
        promoted = self.measure("publish", "llm/prod", "llm/staging@1", "--label", "few")
        parts = self.measure("publish", "llm/parts", self.model("v2", self.shards(4, size // 4)), *stages)
        self.assertLess(max(max(host) for host in few[4:]), 100_000)
        self.assertLess(max(max(host) for host in promoted), 1_000_000)
        self.assertLess(max(received for _, received in parts[1:]), 0.3 * size)


class SeveralWriters(AssignmentCase):
    def test_the_guides_pushes_gather_a_checkpoint(self):
        hosts = self.fleet("gpu", "gpu", "gpu")
        command = run([ROOT / "tests/docs/block.sh", "docs/tasks.md", "Gather a checkpoint on all hosts"], cwd=ROOT, check=True).stdout
        shards = {f"rank-{host.name}": os.urandom(SHARD) for host in hosts}
        for host in hosts:
            (host.home / "out/step-100").mkdir(parents=True)
            (host.home / f"out/step-100/rank-{host.name}").write_bytes(shards[f"rank-{host.name}"])
        ranks = [self.enterContext(host.popen(as_user("env", "ALL_HOSTS=node[1-3]", "sh", "-c", command))) for host in hosts]
        self.assertEqual([rank.wait(PATIENCE) for rank in ranks], [0, 0, 0])
        for host in hosts:
            self.assertEqual({path.name: path.read_bytes() for path in (host.home / "checkpoints/step-100").iterdir()}, shards)

    def test_a_second_watcher_is_refused_and_removes_nothing(self):
        (host,) = self.fleet("gpu")
        self.shoal("fleet", "join", "--hosts", "node1", "--follow", "llm/prod")
        watch = ("publish", "llm/prod", "--watch", "--settle", "1s", "--settle-unseen", "1s")
        self.background(*watch, self.model("site1", {"a.mp4": b"a"}))
        self.await_content(host, {"a.mp4": b"a"})
        self.assertIn("already publishes another directory", self.shoal(*watch, self.model("site2", {"b.mp4": b"b"}), code=9).stderr)
        self.assertEqual(self.content(host), {"a.mp4": b"a"})


if __name__ == "__main__":
    unittest.main()
