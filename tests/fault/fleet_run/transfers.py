"""The jobs that deliver content without a channel: get, the daemon's downloads, mirror pulls and pushes."""

import functools
import json
import os
import shutil

from shoal_testing.processes import Background, run
from shoal_testing.tools import tool

from . import checker, content
from .checker import RECOVERY, TRUTH, require
from .machine import CONTROLS, DOWNLOADS, GOT, PUSHED
from .script import action

_MIN_PIECES = 48


class Transfers:
    def __init__(self, testbed, jobs):
        self._testbed, self._jobs = testbed, jobs
        self.info_hashes = {}  # of the content that the origin seeds, by name
        self.hashed_sources = []  # directories on the origin
        self._seeds = {}
        self._pushed = []  # machines
        self._versions = {}  # by name: the bytes that an object has had, in order; None while it was deleted
        self._objects_may_be_damaged = False  # on their way from the store, which has no TLS; they have no digest either
        self._piece_size = max(16, 1 << (testbed.configuration.kib // _MIN_PIECES).bit_length() - 1) << 10
        self._last_attempts = {}  # by target: what the operator runs once the faults have ended
        self._confirmed = set()  # the downloads that daemons have accepted, as pairs of machine and name
        self._finished = set()  # those of them that are complete, and on which no job works
        self._missing = set()  # those of these whose directory is gone

    def _start(self, kind, work, hosts, name, *words):
        works = []
        for machine in self._testbed.named(hosts):
            machine.has_transfers = True
            target = ("add" if kind == "remove" else kind, machine, name)
            self._last_attempts[target] = functools.partial(work, machine, name, *words)
            works.append((self._last_attempts[target], {target}))
        self._jobs.start(kind, *works)

    def piece_count(self):
        return (self._testbed.configuration.kib << 10) // self._piece_size + 1

    def pushes_to(self, machine):
        return machine in self._pushed

    def finished_downloads(self, machine):
        return sorted(f"{DOWNLOADS}/{name}" for one, name in self._finished if one is machine)

    def note_missing(self, machine):
        self._missing = {(one, name) for one, name in self._finished if (
            not machine.path(f"{DOWNLOADS}/{name}").exists() if one is machine else (one, name) in self._missing)}

    def check_missing(self):
        """A power cut may undo the deletion."""
        for machine, name in self._missing & self._finished:
            require(machine.rebooted or not machine.path(f"{DOWNLOADS}/{name}").exists(), RECOVERY,
                    f"{machine.name} has downloaded the missing {name} again, although nobody resumed it")

    def _begin_work(self, machine, name):
        self._finished.discard((machine, name))
        self._missing.discard((machine, name))

    @staticmethod
    def _confirm_copy(claim, machine, directory, files):
        """A disk without power cannot be read. Its copies are checked when it is back."""
        machine.delivered.add(directory)
        if machine.has_power:
            checker.check_copy(claim, machine, directory, files)

    def _manifest(self, name):
        return self._testbed.folder / f"{name}.torrent"

    def _seed(self, name):
        origin = self._testbed.origin
        while not origin.responds:
            yield
        source = self._testbed.source(origin, name, name)
        if name not in self.info_hashes:
            created = run([self._testbed.programs / "torrentgen", "create", source, "-o", self._manifest(name), "--force", "--json",
                           "--announce", self._testbed.announce_url, "--piece-size", self._piece_size], origin.host, check=True)
            self.info_hashes[name] = json.loads(created.stdout)["info_hash_v1"]
            self.hashed_sources.append(source)
        self._keep_seeding(name)

    def _keep_seeding(self, name):
        origin, seed = self._testbed.origin, self._seeds.get(name)
        if seed and seed.process.poll() is None:
            return
        if seed:
            checker.check_exit(seed.log.name, seed.process.returncode, seed.output(), signalled=origin.rebooted)
            checker.check_reason(seed.log.name, seed.output(), origin.suffered)
        self._seeds[name] = Background([*origin.environment(), self._testbed.programs / "shoal", "seed", self._manifest(name),
                                        self._testbed.source(origin, name, name), "--no-dht", *origin.network_options()],
                                       self._testbed.new_log("origin-seed"), origin.host)

    def restart_seeds(self, all_of_them):
        for name, seed in list(self._seeds.items()):
            if all_of_them and seed.process.poll() is None:
                self._seeds.pop(name).kill()
            self._keep_seeding(name)

    def _link(self, name, by):
        return f"magnet:?xt=urn:btih:{self.info_hashes[name]}&tr={self._testbed.announce_url}" if by == "magnet" else self._manifest(name)

    @action
    def get(self, hosts, name, by="manifest", selection="all"):
        self._start("get", self._get, hosts, name, by, selection)

    def _get(self, machine, name, by, selection, job, repair=False):
        yield from self._seed(name)
        files = {file: data for file, data in self._testbed.files(name).items() if selection in ("all", file)}
        options = [*([] if selection == "all" else ["--files", selection]), *(["--force"] if repair else [])]
        yield from job.run(machine, "get", self._link(name, by), "-o", GOT, "--no-dht", *machine.network_options(), *options)
        if job.code == 0:
            self._confirm_copy(f"{job} succeeded", machine, f"{GOT}/{name}", files)
        job.require_reason(machine)

    @action
    def add(self, hosts, name, by="manifest"):
        self._start("add", self._add, hosts, name, by)

    def _add(self, machine, name, by, job, repair=False):
        self._begin_work(machine, name)
        yield from self._seed(name)
        info_hash = self.info_hashes[name]
        if repair and (machine, name) in self._confirmed:
            require((yield from job.run(machine, "status", info_hash)) == 0, TRUTH, f"{machine.name} has lost the download {name}")
        if (yield from job.run(machine, "add", self._link(name, by), *(["--force"] if repair else []))) == 0:
            if not job.concurrent:
                self._confirmed.add((machine, name))
            for _ in range(2 if repair else 1):  # the first may only reveal the damage, whose repair the second then permits
                yield from job.run(machine, "resume", info_hash)
                if (yield from job.run(machine, "wait", info_hash)) == 0:
                    break
        if job.code == 0 and not any(other.kind == "remove" for other in job.concurrent):
            self._confirm_copy(f"{job} succeeded", machine, f"{DOWNLOADS}/{name}", self._testbed.files(name))
            if not job.concurrent:
                self._finished.add((machine, name))
        job.require_reason(machine)

    @action
    def remove(self, hosts, name):
        self._start("remove", self._remove, hosts, name)

    def _remove(self, machine, name, job, repair=False):
        self._begin_work(machine, name)
        yield from self._seed(name)
        self._confirmed.discard((machine, name))
        machine.delivered.discard(f"{DOWNLOADS}/{name}")
        self._cancel_adds(job)
        yield from job.run(machine, "remove", self.info_hashes[name], "--delete-content")
        if job.code == 0 and "deleted" in job.output and all(other.cancelled for other in job.concurrent) and not machine.lost_files:
            require(not machine.path(f"{DOWNLOADS}/{name}").exists(), TRUTH, f"{job} has not deleted {name}")
        self._cancel_adds(job)  # those that have started meanwhile

    @staticmethod
    def _cancel_adds(removal):
        """Their `wait` would wait for the download to be added again."""
        for other in removal.concurrent:
            if other.kind == "add" and not other.cancelled:
                other.cancel()

    @action
    def pull(self, hosts, name):
        self._testbed.hub.commit(f"org/{name}", self._testbed.files(name))
        self._start("pull", self._pull, hosts, name)

    def _pull(self, machine, name, job, repair=False):
        copy = f"pulled-{id(job)}"
        url = f"http://127.0.0.1:9180/hub/org/{name}/resolve/main/{content.WEIGHTS}"
        if (yield from job.run(machine, "-fsSL", "--noproxy", "*", "-o", f"{CONTROLS}/{copy}", url, program=tool("curl"))) == 0:
            wrong = checker.difference(machine.path(CONTROLS), {copy: self._testbed.files(name)[content.WEIGHTS]})
            require(not wrong, TRUTH, f"{job} succeeded, but {wrong}")
        machine.control(copy).unlink(missing_ok=True)
        # curl does not print the mirror's reason.
        if not (machine.suffered or self._testbed.tracker.suffered or self._got_damaged_download(machine, name)):
            job.require_reason()

    @action
    def read_object(self, hosts, name):
        if name not in self._versions:
            self.overwrite_object(name)
        self._start("read-object", self._read_object, hosts, name)

    @action
    def overwrite_object(self, name):
        data = self._testbed.store.objects[f"/bucket/{name}"] = os.urandom(self._testbed.configuration.kib << 10)
        self._versions.setdefault(name, []).append(data)

    @action
    def delete_object(self, name):
        self._testbed.store.objects.pop(f"/bucket/{name}", None)
        self._versions.setdefault(name, []).append(None)

    def _read_object(self, machine, name, job, repair=False):
        """Even a response that breaks off has only bytes of one version, which the store had during the read."""
        if repair and self._versions[name][-1] is None:
            self.overwrite_object(name)
        copy, first = machine.control(f"read-{id(job)}"), len(self._versions[name]) - 1
        yield from job.run(machine, "-fsS", "--noproxy", "*", "-o", f"{CONTROLS}/{copy.name}", f"http://127.0.0.1:9180/bucket/{name}", program=tool("curl"))
        got, versions = copy.read_bytes() if copy.exists() else b"", self._versions[name][first:]
        copy.unlink(missing_ok=True)
        self._objects_may_be_damaged |= any(other.damaged_packets for other in self._testbed.machines.values())
        right = got in versions if job.code == 0 else any((version or b"").startswith(got) for version in versions)
        require(right or self._objects_may_be_damaged, TRUTH, f"{job} has received {len(got)} bytes that are of no current version of {name}")
        if not (machine.suffered or self._testbed.tracker.suffered or len(versions) > 1 or versions[0] is None):
            job.require_reason()

    def _got_damaged_download(self, machine, name):
        """The upstream has no TLS, so the host that downloads a blob cannot detect damaged packets before it passes the pieces on."""
        def has_logged(host, text):
            return host.server and text in host.server.output()

        source = f"hub/org/{name}/{content.WEIGHTS}"
        return any(other.damaged_packets and has_logged(other, f"from the upstream source={source} ") and
                   has_logged(machine, f"{source}: the content does not match") for other in self._testbed.machines.values())

    @action
    def push(self, hosts, name):
        machines = self._testbed.named(hosts)
        for machine in machines:
            machine.has_transfers = True
        self._pushed = list(dict.fromkeys(self._pushed + machines))
        self._last_attempts["push", None, None] = functools.partial(self._push, self._pushed, name)
        self._jobs.start("push", (functools.partial(self._push, machines, name), {("push", machine) for machine in machines}))

    def _push(self, machines, name, job, repair=False):
        origin = self._testbed.origin
        while not origin.responds:
            yield
        source = self._testbed.source(origin, name)
        audit = repair and any(machine.damaged for machine in machines)
        yield from job.run(origin, "push", source, "--to", PUSHED, "--hosts", ",".join(machine.name for machine in machines), "--json",
                           *origin.network_options(), *(["--checksum"] if audit else []),
                           *([] if self._testbed.configuration.security == "tls" else ["--no-tls"]))
        events = [json.loads(line) for line in job.output.splitlines() if line.startswith("{") and line.endswith("}")]
        done = {event["host"] for event in events if event["event"] == "host_done"}
        if job.code == 0:
            self.hashed_sources.append(source)
        for machine in machines:
            if machine.name not in done:
                require(job.code != 0, TRUTH, f"{job} succeeded without {machine.name}")
                job.require_reason(origin, machine)
            elif audit:
                wrong = checker.difference(machine.path(f"{PUSHED}/model"), self._testbed.files(name))
                require(not wrong, TRUTH, f"after {job} with --checksum, {wrong} on {machine.name}")
            elif not job.concurrent:
                self._confirm_copy(f"{job} reported it as verified", machine, f"{PUSHED}/model", self._testbed.files(name))

    def check_final_names(self):
        """Whatever became of a job, no wrong file has a final name."""
        for kind, machine, name in self._last_attempts:
            if kind in ("get", "add"):
                directory = machine.path(GOT if kind == "get" else DOWNLOADS) / name
                wrong = checker.difference(directory, self._testbed.files(name), machine.damaged | machine.edited, may_lack=True)
                require(not wrong, TRUTH, f"{kind} has delivered {name} to {machine.name}, but {wrong}")

    def repeat_all(self):
        for target, work in self._last_attempts.items():
            self._jobs.start(target[0], (functools.partial(work, repair=True), {target}))

    def remove_all(self):
        for kind, machine, name in list(self._last_attempts):
            if kind == "get":
                machine.delivered.discard(f"{GOT}/{name}")
                shutil.rmtree(machine.path(GOT) / name)
            elif kind == "add":
                self.remove(machine.name, name)
            elif kind in ("pull", "read-object"):
                self._jobs.start("evict", (lambda job, machine=machine: job.run(machine, "mirror", "remove", "--all"), set()))

    def remove_edits(self):
        """The daemons leave those to the user."""
        for machine in self._testbed.machines.values():
            for path in machine.path(DOWNLOADS).glob("c*") if machine.edited else ():
                machine.delivered.discard(f"{DOWNLOADS}/{path.name}")
                shutil.rmtree(path)

    def sync_removals(self):
        """A power cut in the next round could bring back a staging directory, whose command nobody would repeat."""
        for machine in self._testbed.machines.values():
            if machine.has_transfers:
                run([tool("sync"), machine.path(GOT), machine.path(PUSHED), machine.path(DOWNLOADS)], check=True)

    def stop_seeds(self):
        for seed in self._seeds.values():
            seed.wait_for("listening on")
            require(seed.stop() == 0, RECOVERY, f"{seed.log.name} does not stop in order: {seed.output()[-600:]}")
        for state in (self._seeds, self._pushed, self.info_hashes, self.hashed_sources, self._last_attempts):
            state.clear()
        self._objects_may_be_damaged = False
        self._jobs.forget("get", "add", "remove", "pull", "read-object", "push")
