"""Publishers, followers and a tracker go through seeded random steps. What they print is compared with a model and with the hosts' files.

rollout_steps.py chooses the steps, and rollout_model.py has the invariants. For `test_chosen_seeds`, SHOAL_ROLLOUT_SEED is the first seed,
SHOAL_ROLLOUT_ROUNDS the number of seeds, and SHOAL_ROLLOUT_STEPS the number of steps of each. SHOAL_ROLLOUT_SCRIPT replaces the generated
steps by those that it lists with semicolons between them, so that a failure can be reduced.
"""

import contextlib
import json
import os
import pathlib
import random
import re
import shutil
import sqlite3
import tempfile
import time
import unittest

from channel_support import REFUSED, ChannelCase, Machine
from rollout_model import DEADLINE, STOPPED, Model, describe, require
from rollout_steps import ALL_KINDS, FIRST_HOSTS, Content, Generator, kinds_of
from shoal_testing.processes import PATIENCE, run, wait_until
from shoal_testing.tools import program

SEEDS = (303, 308, 386, 795)
STEPS = 14
CHANNEL = "camera/latest"
USAGE = 2
# A release that --health rejects takes this long to fail, so the hooks cannot have the whole PATIENCE.
HOOK_TIMEOUT = PATIENCE // 30
# Every hook of every host. Its arguments are the host's name and the file that lists what it has switched to.
HOOK = """#!/bin/sh
read -r content <"$SHOAL_HOOK_PATH/content"
if [ "$SHOAL_HOOK_EVENT" = switch ]; then echo "$content" >>"$2"; fi
case $content in
    */"$1/$SHOAL_HOOK_EVENT" | */all/"$SHOAL_HOOK_EVENT") exit 1 ;;
esac
"""


def files_of(content):
    return {"content": f"{content}\n".encode(), "weights": random.Random(content.name).randbytes(100_000)}


def last_number(pattern, text):
    found = re.findall(pattern, text)
    return int(found[-1]) if found else None


class Fleet(ChannelCase):
    """The real programs, with a method for each kind of step."""

    # After it has lost its state, the tracker learns of the seeds only when they announce again.
    tracker_options = ("--interval", "2s", "--max-interval", "2s")

    def play(self, title, steps):
        self.model = Model()
        self.hosts = {}
        self.key = "camera"
        self.restored_at = 0
        self.transcript = []
        self.hook = self.write("hook", HOOK, 0o755)
        self.channel()
        self.origin = Machine(self, "origin")
        for host in FIRST_HOSTS:
            self.add_host_step(host)
        for count, step in enumerate(steps, 1):
            self.transcript.append(f"== {step}")
            name, *words = step.split()
            try:
                getattr(self, f"{name}_step")(*words)
                self.check_tracker()
            except AssertionError as failure:
                raise AssertionError("\n".join([
                    f"{title}, step {count}: {failure}", f"SHOAL_ROLLOUT_SCRIPT='{'; '.join(steps[:count])}'", *self.transcript,
                    *(f"{host}: {self.hosts[host].view()}" for host in sorted(self.model.running))])) from failure

    # Observations

    def disk(self, host):
        folder = (self.hosts[host].to / "current").resolve()
        if not folder.exists():
            return None
        files = {path.name: path.read_bytes() for path in folder.iterdir()}
        content = Content.parse(files["content"].decode().strip())
        require(files == files_of(content), "'current' is a whole release", f"{host} has a damaged {content}")
        return content

    def disks(self):
        return {host: self.disk(host) for host in self.hosts}

    def has_switched_to(self, host, content):
        return str(content) in (self.hosts[host].folder / "switches").read_text().split()

    def ask_tracker(self, query):
        status, body = self.call("GET", query)
        self.assertEqual(status, 200, body)
        return json.loads(body)

    def listed_hosts(self):
        """The tracker's rows by host. They show when to go on, and add to what the commands must count, but never excuse a command."""
        rows = {row["labels"][0]: row for row in self.ask_tracker("?hosts")["hosts"]}
        self.model.counted |= set(rows)
        return rows

    def check_tracker(self):
        status = self.ask_tracker("?status")
        rows = self.listed_hosts()
        disks = self.disks()
        if status["release"] is None or self.ask_tracker("?status")["sequence"] != status["sequence"]:
            return
        for host, row in rows.items():
            # A restored tracker cannot know that a report in its backup is out of date.
            if row["state"] == "healthy" and row["seen_at"] > self.restored_at:
                self.model.check_healthy(host, status["release"]["number"], disks[host])

    def is_settled(self, host):
        view = self.hosts[host].view()
        row = self.listed_hosts().get(host)
        if row is None or not self.model.has_arrived(host, self.disk(host)):
            return False
        if self.model.expired:
            return view["current"] != 0 or view["sequence"] != 0 or "expired" in row["why"]
        if not self.model.has_head:
            return True
        state = (self.ask_tracker("?status")["sequence"], view["state"], view["current"])
        return view["state"] in ("healthy", "failed", "fetched") and all(
            (one["sequence"], one["state"], one["current"]) == state for one in (view, row))

    def settle(self):
        """Waits until each running host has done what the head asks for, and has reported that."""
        for host in sorted(self.model.running):
            try:
                wait_until(lambda: self.is_settled(host), f"{host} has settled")
            except AssertionError as failure:
                require(False, "no standstill", f"{failure}; {self.model.assigned} is assigned, and {describe(self.disks())}")
            self.model.note_arrival(host, self.disk(host))

    # Commands

    def command(self, directory, *words):
        """The exit code and the output. A CI job has only the channel file and the key."""
        folder = self.folder
        if directory == "ci":
            folder = pathlib.Path(tempfile.mkdtemp(prefix="job-", dir=self.folder))
            shutil.copy(self.folder / "camera-latest.channel", folder)
        done = run([program("shoal"), *words, "--key", self.folder / f"{self.key}.key"], cwd=folder)
        output = done.stdout + done.stderr
        self.transcript.append(f"{output}exit code {done.returncode}")
        return done.returncode, output

    def deadline(self):
        """A stopped host makes a command wait until its deadline."""
        return ("--deadline", "2s" if self.model.stopped else f"{PATIENCE}s")

    def publish_content(self, content, directory, *words):
        """The release's number, the exit code and the output."""
        source = self.folder / "sources" / content.name / "model"
        if not source.exists():
            source.mkdir(parents=True)
            for name, data in files_of(content).items():
                (source / name).write_bytes(data)
        previous = self.model.content_in_use(self.disks())
        code, output = self.command(directory, "publish", CHANNEL, source, "--rpc", self.origin.rpc, "--no-dht", "--no-lsd",
                                    "--listen", "127.0.0.1:0", *words)
        number = last_number(r"published: \S+ release (\d+)", output)
        require(number is not None, "no standstill", f"{content} was not published")
        self.model.note_release(number, content, previous)
        return number, code, output

    def check_wait(self, content, code, output, tolerated=0):
        healthy = last_number(r"(\d+) of \d+ healthy", output) or 0
        self.model.check_wait(content, code, healthy, self.disks(), tolerated)

    def follow_outcome(self, content, code, output):
        """Tells the model where a `publish` or `rollout` has left the channel."""
        back = last_number(r"all hosts return to release (\d+)", output)
        if back is not None:
            self.model.go_back(back)
            return
        if code == STOPPED:
            self.model.require_no_way_back()
        self.model.assign(content)

    # Steps

    def publish_step(self, text, mode, directory):
        content = Content.parse(text)
        words = {"alone": ("--no-daemon", *self.deadline()), "wait": ("--wait", *self.deadline()), "nowait": (),
                 "tolerant": ("--stop-at", "1", *self.deadline())}[mode]
        if mode == "alone" and self.model.stopped:
            words = words[1:]  # the only seed must not leave at the short deadline
        _, code, output = self.publish_content(content, directory, *words)
        if mode == "nowait":
            self.assertEqual(code, 0)
        else:
            self.check_wait(content, code, output, tolerated=1 if mode == "tolerant" else 0)
        self.follow_outcome(content, code, output)
        self.settle()

    def publish_in_haste_step(self, text, directory):
        """The next step begins while the hosts are still busy with this release."""
        content = Content.parse(text)
        _, code, _ = self.publish_content(content, directory)
        self.assertEqual(code, 0)
        self.model.assign(content)
        if content.rejecter != "all":
            self.model.forget_releases()  # whether the fleet gets to use it is a race

    def stage_step(self, text, directory):
        content = Content.parse(text)
        untried = [host for host in self.hosts if not self.has_switched_to(host, content)]
        number, code, output = self.publish_content(content, directory, "--staged")
        self.assertEqual(code, 0)
        if "already published" not in output:
            self.model.stage(number)
        self.settle()
        if self.model.staged == number:
            switched = [host for host in untried if self.has_switched_to(host, content)]
            require(not switched, "no host switches to a staged release", switched)

    def rollout_step(self, waves, directory):
        if self.model.staged is None:
            return  # the content was the current one already, so nothing was staged
        content = self.model.releases[self.model.staged]
        untried = [host for host in self.hosts if not self.has_switched_to(host, content)]
        code, output = self.command(directory, "rollout", CHANNEL, self.model.staged, "--waves", waves, "--rpc", self.origin.rpc,
                                    *self.deadline())
        if code == USAGE and waves.startswith("label=host1") and "host1" not in self.model.counted:
            return  # a tracker that has lost its state has not heard of the canary yet, so the refusal is right
        self.check_wait(content, code, output)
        require(" 0 of 0 " not in output, "a wave has a host", waves)
        if code == DEADLINE or (code == STOPPED and "all hosts return" not in output):
            if code == STOPPED:
                self.model.require_no_way_back()
            self.model.stay_at_wave()
        else:
            self.follow_outcome(content, code, output)
        self.settle()
        if waves.startswith("label=host1") and content.is_rejected_by("host1"):
            switched = [host for host in untried if host != "host1" and self.has_switched_to(host, content)]
            require(not switched, "the canary protects the other hosts", switched)

    def rollback_step(self, mode, directory):
        words = ("--wait", *self.deadline()) if mode == "wait" else ()
        code, output = self.command(directory, "rollback", CHANNEL, "--rpc", self.origin.rpc, *words)
        number = last_number(r"rolled back: \S+ to release (\d+)", output)
        if number is None:
            self.assertEqual(code, USAGE)
            self.model.require_no_way_back()
            return
        self.model.go_back(number)
        if mode == "wait":
            self.check_wait(self.model.assigned, code, output)
        else:
            self.assertEqual(code, 0)
        self.settle()

    def add_host_step(self, host):
        machine = self.hosts[host] = Machine(self, host)
        switches = machine.folder / "switches"
        switches.touch()
        hook = f"{self.hook} {host} {switches}"
        machine.follow("--label", host, "--check", hook, "--on-switch", hook, "--health", hook, "--hook-timeout", f"{HOOK_TIMEOUT}s")
        self.model.start(host)
        self.settle()

    def stop_host_step(self, host):
        self.assertEqual(self.hosts[host].daemon.stop(), 0)
        self.model.stop(host)

    def start_host_step(self, host):
        self.hosts[host].start()
        self.model.start(host)
        self.settle()

    def back_up_step(self):
        with contextlib.closing(sqlite3.connect(self.folder / "db", timeout=PATIENCE)) as live:
            with contextlib.closing(sqlite3.connect(self.folder / "backup")) as backup:
                live.backup(backup)

    def restore_step(self):
        self.replace_database(self.folder / "backup")

    def lose_tracker_step(self):
        self.replace_database(None)

    def replace_database(self, backup):
        self.tracker.stop()
        for path in self.folder.glob("db*"):
            path.unlink()
        if backup:
            shutil.copy(backup, self.folder / "db")
        self.restored_at = time.time()
        self.tracker.start()
        self.register()  # a backup may lack the newest root
        self.model.lose_tracker_state()
        # Precondition: the tracker knows of a follower with a head. Until then, nothing can tell this channel from a new one.
        has_head = any(self.hosts[host].view()["sequence"] for host in self.model.running)
        wait_until(lambda: any(row["sequence"] or not has_head for row in self.listed_hosts().values()), "the tracker lists a host")

    def replace_key_step(self, key):
        self.shoal("key", "new", key)
        self.create("--after", "camera-latest.channel", publisher=key)
        self.register()
        self.key = key
        self.model.revoke_releases()

    def set_lifetime(self, duration):
        self.shoal("channel", "set", CHANNEL, "--expires", duration, "--root", "root.key", "--admin-token-file", "token")

    def expire_step(self):
        """Replaces the head by a short-lived one, and waits for its end."""
        seconds = 2
        while True:
            self.set_lifetime(f"{seconds}s")
            code, output = self.command("operator", "channel", "renew", CHANNEL)
            if code != REFUSED or "expired" not in output or seconds > PATIENCE:
                break
            seconds *= 4  # on a busy machine, the head can expire on its way to the tracker
        require(code == 0, "a head can be renewed", f"exit code {code}")
        expires = self.ask_tracker("?status")["release"]["expires"]
        self.set_lifetime("7d")
        wait_until(lambda: time.time() > expires + 1, "the head has expired")
        self.model.expired = True

    def renew_step(self, directory):
        code, _ = self.command(directory, "channel", "renew", CHANNEL)
        require(code == 0, "a head can be renewed", f"exit code {code}")
        self.model.expired = False
        self.settle()


class RolloutModel(Fleet):
    def play_seed(self, seed, count=STEPS):
        self.play(f"seed {seed} with {count} steps", Generator(seed).steps(count))

    def test_the_fixed_seeds_cover_every_kind_of_step(self):
        covered = {kind for seed in SEEDS for step in Generator(seed).steps(STEPS) for kind in kinds_of(step)}
        self.assertEqual(covered, ALL_KINDS)

    def test_first_seed(self):
        self.play_seed(SEEDS[0])

    def test_second_seed(self):
        self.play_seed(SEEDS[1])

    def test_third_seed(self):
        self.play_seed(SEEDS[2])

    def test_chosen_seeds(self):
        if script := os.environ.get("SHOAL_ROLLOUT_SCRIPT"):
            self.play("the script", [step.strip() for step in script.split(";")])
            return
        first = int(os.environ.get("SHOAL_ROLLOUT_SEED", SEEDS[3]))
        for seed in range(first, first + int(os.environ.get("SHOAL_ROLLOUT_ROUNDS", "1"))):
            if seed != first:
                self.doCleanups()
                self.setUp()
            with self.subTest(SHOAL_ROLLOUT_SEED=seed):
                self.play_seed(seed, int(os.environ.get("SHOAL_ROLLOUT_STEPS", STEPS)))


class ShortSequences(Fleet):
    """Orders of steps that the fixed seeds do not reach."""

    def play_after_first_release(self, *steps):
        self.play("the sequence", ["publish v1 alone operator", *steps])

    def test_a_host_without_a_head_does_not_confirm_a_lost_tracker(self):
        self.play_after_first_release("expire", "add_host host3", "add_host host4", "lose_tracker", "publish v2 wait ci")

    def test_numbers_that_one_recovery_has_skipped_count_in_the_next(self):
        self.play_after_first_release("renew ci", "renew ci", "back_up", "lose_tracker", "publish v2 wait ci",
                                      "publish v3/all/check wait ci", "restore", "publish v4 wait ci")

    def test_a_rollout_goes_back_after_the_tracker_was_lost(self):
        self.play_after_first_release("stage v2/all/check operator", "lose_tracker", "rollout label=host1,100% ci")

    def test_a_new_host_gets_the_release_in_use_after_the_tracker_was_lost(self):
        self.play_after_first_release("stage v2 operator", "lose_tracker", "add_host host3")

    def test_staging_does_not_hide_that_hosts_have_rejected_a_release(self):
        self.play_after_first_release("publish v2/host1/check nowait operator", "stage v3 ci", "rollback nowait ci")

    def test_a_rejected_release_is_no_way_back_when_the_tracker_has_no_other(self):
        self.play_after_first_release("publish v2/all/check nowait operator", "lose_tracker", "stage v3 operator", "rollback nowait ci")

    def test_one_quick_host_does_not_make_a_release_the_previous_one(self):
        self.play_after_first_release("publish_in_haste v2/host2/health operator", "publish v3/all/check wait ci")


if __name__ == "__main__":
    unittest.main()
