"""Observes what other programs can rely on, as lines "SOURCE | FACT". The same code records a release and examines today's programs."""

import base64
import json
import re
import signal
import time

from cache_fixtures import REMOTE_MODEL, REMOTE_SOURCE, start_hub, start_mirror
from released_push import LARGE_MODEL, MODEL, NEXT_MODEL, add_host, start_push, write_source
from released_support import (ADMIN, ANNOUNCE, CHANNEL, LOCAL, NOISE, RELEASED, ROOT, RPC_PORT, TOKEN, TRACKER_PORT, TREE, announce, api, events,
                              read, scrape, torrents, write)
from shoal_testing.processes import PATIENCE
from shoal_testing.web import RpcClient, WebClient

PROGRAMS = ("shoal", "shoal-tracker", "torrentgen")
TORRENT_FIELDS = """activityDate addedDate bandwidthPriority comment corruptEver creator dateCreated desiredAvailable doneDate downloadDir
    downloadedEver downloadLimit downloadLimited editDate error errorString eta etaIdle file-count files fileStats group hashString haveUnchecked
    haveValid honorsSessionLimits id isFinished isPrivate isStalled labels leftUntilDone magnetLink manualAnnounceTime maxConnectedPeers
    metadataPercentComplete name peer-limit peers peersConnected peersFrom peersGettingFromUs peersSendingToUs percentComplete percentDone
    pieceCount pieces pieceSize primary-mime-type priorities queuePosition rateDownload rateUpload recheckProgress secondsDownloading
    secondsSeeding seedIdleLimit seedIdleMode seedRatioLimit seedRatioMode shoalSlow shoalWebSeeds sizeWhenDone startDate status torrentFile
    totalSize trackerList trackers trackerStats uploadedEver uploadLimit uploadLimited uploadRatio wanted webseeds webseedsSendingToUs""".split()
TORRENT_SETTINGS = {"downloadLimit": 5, "downloadLimited": True, "uploadLimit": 5, "uploadLimited": True, "labels": ["y"], "peer-limit": 9,
                    "seedRatioLimit": 2, "seedRatioMode": 1, "seedIdleLimit": 9, "seedIdleMode": 1, "files-wanted": [0], "files-unwanted": [0],
                    "priority-high": [0], "priority-low": [0], "priority-normal": [0], "honorsSessionLimits": True, "bandwidthPriority": 1,
                    "trackerAdd": [f"{ANNOUNCE}2"], "trackerReplace": [1, f"{ANNOUNCE}3"], "trackerRemove": [1], "trackerList": ANNOUNCE}
# Whether these are null or empty depends on the moment, so only their names count.
VOLATILE = re.compile(r"eta|eta_\w+|\w*[sS]low\w*|stalled\w*|seconds_left|ratio")
KINDS = {dict: "object", list: "array", str: "string", bytes: "string", bool: "boolean", int: "number", float: "number"}


def recorded(part):
    """The facts of the last release, without those whose removal the changelog explains."""
    return set((RELEASED / f"{part}.txt").read_text().splitlines())


def shape(value, path=""):
    """The path and the type of every value in a document."""
    if value is None or VOLATILE.fullmatch(path.rpartition(".")[2]):
        return {path}
    found = {path, f"{path} is {KINDS[type(value)]}"} if path else set()
    members = value.items() if isinstance(value, dict) else [("[]", one) for one in value] if isinstance(value, list) else []
    return found.union(*(shape(inner, f"{path}.{key}") for key, inner in members))


def commands(box, words):
    """Yields the words of each command, and the names of each of its options with whether it takes a value."""
    done = box.run(*words, "--help-all", code=None)
    text = done.stdout if done.returncode == 0 else box.run(*words, "--help").stdout
    option = r"^ {2}(?: {4})?(--?[A-Za-z][\w-]*(?:, ?--?[A-Za-z][\w-]*)*)( (?!\(Env|Excludes|Needs)\S)?"
    yield words, [(re.split(", ?", names), bool(value)) for names, value in re.findall(option, text, re.M)]
    if len(words) == 1 and re.search(r"^Usage:.*\b(SUB)?COMMAND\b", text, re.M):
        lists = re.findall(r"^  ([a-z][a-z-]*(?:, [a-z-]+)*) {2,}\S", text, re.M) + re.findall(r"^  [A-Z].*: ([a-z, ]+)$", text, re.M)
        for name in dict.fromkeys(", ".join(lists).split(", ")):
            yield from commands(box, (*words, name))


def takes_setting(box, command, setting):
    program, *words = command.split()
    write("key.toml", "".join([*(f"[{word}]\n" for word in words), setting, "\n"]).encode())
    return box.run(program, "--config", "key.toml", *words, "--help", code=None).returncode == 0


def command_line(box):
    found = set()
    for program in PROGRAMS:
        for words, options in commands(box, (program,)):
            found |= {f"{' '.join(words)} | {name}{' VALUE' * has_value}" for names, has_value in options for name in names}
    return found


class Observer:
    """@param expected  facts that a status page, which is renewed only once a second, is read again for"""

    def __init__(self, box, expected):
        self.box = box
        self.expected = expected
        self.deadline = time.monotonic() + PATIENCE
        self.facts = set()

    def note(self, source, facts):
        self.facts |= {f"{source} | {fact}" for fact in facts if fact}

    def document(self, *words, title=None):
        """Notes nothing where the program lacks the command."""
        done = self.box.run(*words, "--json", code=None)
        if done.stdout:
            self.note(f"{title or ' '.join(words[:2])} --json", shape(json.loads(done.stdout)) | {f"exit code {done.returncode}"})

    def lines(self, source, process, *kinds):
        for kind in kinds:
            self.note(f"{source} --json", shape(self.box.wait(lambda: events(process, kind), f"the event {kind}")[0], kind))

    def all_lines(self, source, process):
        """Of the events so far, those that do not depend on the pace."""
        kinds = {event["event"] for event in events(process)} - {"progress", "checking", "hashing", "resumed", "warning", "seeding", "status"}
        self.lines(source, process, *kinds)

    def call(self, method, arguments=None, title=""):
        answer = RpcClient(RPC_PORT).rpc_answer(method, arguments)
        if answer["result"] == "success":
            self.note(f"RPC {method} {title}".strip(), shape(answer["arguments"]) | {"succeeds"})
        return answer.get("arguments")

    def route(self, port, method, path, body=None, headers=None, title=""):
        server = "tracker" if port == TRACKER_PORT else "daemon"
        source = f"{server} {method} {re.sub('[0-9a-f]{40}', 'HASH', path)} {title}".strip()
        while True:
            with WebClient(port).open(path, method, body, headers) as response:
                if response.status == 404 and not title:
                    return None  # a route of a later release
                self.response(source, response)
            missing = any(fact.startswith(f"{source} | ") for fact in self.expected - self.facts)
            if method != "GET" or not missing or time.monotonic() > self.deadline:
                return None
            time.sleep(0.2)

    def response(self, source, response):
        with response:
            kind = response.headers.get_content_type()
            self.note(source, {f"status {response.status}", f"type {kind}" * (response.status < 300)})
            if kind == "application/json":
                self.note(source, shape(json.load(response)))
            elif kind == "text/event-stream":
                self.note(source, shape(json.loads(next(line for line in response if line.startswith(b"data:"))[5:])))
            elif "/metrics" in source:
                # The later visits add only the metrics of channels and of the mirror.
                text = "".join(line for line in response.read().decode().splitlines(True)
                               if all((topic in line) == (topic in source) for topic in ("channel", "mirror")))
                self.note(source, re.findall(r"^# TYPE (.*)", text, re.M))
                for name, labels in re.findall(r"^(\w+)\{(.*)\}", text, re.M):
                    self.note(source, {f"{name} has the label {label}" for label in re.findall(r'(\w+)="(?:[^"\\]|\\.)*"', labels)})

    def manifests(self):
        write("origin/tree", TREE)
        write("other/tree", {"a": b"other"})
        for form in ("v1", "hybrid", "v2"):
            made = f"{form}.torrent"
            self.document("torrentgen", "create", "origin/tree", "-o", made, "--format", form, "-a", ANNOUNCE, "-w", "http://127.0.0.1:1/",
                          "-c", "comment", "--date", "5")
            for words in (("show", made), ("verify", made, "origin/tree"), ("verify", made, "other/tree"), ("magnet", made), ("edit", made, "-c", "new")):
                self.document("torrentgen", *words)
        self.document("torrentgen", "create", "origin/tree", "--dry-run", title="torrentgen create --dry-run")
        for line in self.box.run("torrentgen", "create", "--each", "origin/tree", "-o", "each", "--json", code=None).stdout.splitlines():
            self.note("torrentgen create --each --json", shape(json.loads(line)))

    def transfers(self):
        box = self.box
        origin = box.start("shoal", "share", write("origin/noise", NOISE * 16), "-o", "noise.torrent", "--piece-size", "64KiB", "--tracker", ANNOUNCE,
                           "--listen", "127.0.0.1:7001", "--json", *LOCAL)
        self.lines("shoal share", origin, "listening")
        self.all_lines("shoal share", origin)
        seed = box.start("shoal", "seed", "v1.torrent", "origin/tree", "--listen", "127.0.0.1:0", "--json", *LOCAL)
        self.lines("shoal seed", seed, "listening")
        self.note("shoal seed", {f"exit code {seed.stop()} after SIGTERM"})
        self.info_hash = box.json("torrentgen", "show", "noise.torrent")["info_hash_v1"]
        box.wait(lambda: (scrape(bytes.fromhex(self.info_hash)) or {}).get("complete"), "the origin's announce")
        words = ("get", "noise.torrent", "-o", "got", "--listen", "127.0.0.1:7002", "--seed-for", "0", "--json", *LOCAL)
        slow = box.start("shoal", *words, "--limit-down", "10kB/s")
        self.lines("shoal get", slow, "progress")
        self.note("shoal get", {f"exit code {slow.stop(signal.SIGINT)} after SIGINT"})
        get = box.start("shoal", *words)
        self.note("shoal get", {f"exit code {get.wait()}"})
        self.all_lines("shoal get", get)
        self.lines("shoal get", box.start("shoal", "get", "missing.torrent", "--json", *LOCAL), "error")

    def daemon_with_a_download(self):
        self.call("session-set", {"speed-limit-down": 10, "speed-limit-down-enabled": True})
        self.document("shoal", "add", "noise.torrent", "--label", "x")
        self.box.wait(lambda: torrents("peers")["noise"]["peers"], "a peer")
        self.box.wait(lambda: self.call("torrent-get", {"fields": TORRENT_FIELDS})["torrents"][0]["peers"], "a peer")
        self.call("torrent-get", {"fields": ["id", "name"], "format": "table", "ids": [1]}, "as a table")
        self.call("torrent-get", {"fields": ["id"], "ids": "recently-active"}, "of the recently active")
        self.box.wait(lambda: scrape(bytes.fromhex(self.info_hash))["incomplete"], "the daemon's announce")
        for words in (("list",), ("status",), ("status", "1"), ("limit",), ("limit", "1", "--up", "1MB/s")):
            self.document("shoal", *words, title=" ".join(("shoal", *words[:2])))
        for action in ("list", "status"):
            self.document("shoal", "fleet", action, "--rpc", "127.0.0.1", title=f"shoal fleet {action}")
        self.document("shoal", "doctor", "--tracker", ANNOUNCE, "--to", ROOT)
        self.facts = {fact for fact in self.facts if not fact.startswith("shoal doctor --json | exit code")}  # it judges the machine
        for path in ("/metrics", "/healthz", "/livez"):
            self.route(RPC_PORT, "GET", path)
        self.route(RPC_PORT, "POST", "/transmission/rpc", b"{}")

    def tracker_routes(self):
        self.route(TRACKER_PORT, "POST", "/api/v1/torrents", b"x", title="without a token")
        self.route(TRACKER_PORT, "POST", "/api/v1/torrents", b"x", ADMIN, title="without a manifest")
        self.route(TRACKER_PORT, "POST", "/api/v1/torrents", read("noise.torrent"), ADMIN)
        self.note("tracker announce", shape(announce(bytes.fromhex(self.info_hash), 9, 1000, "started")))
        self.note("tracker scrape", shape(scrape(bytes.fromhex(self.info_hash))))
        self.box.wait(lambda: [one for one in api("torrents")["torrents"] if one["name"]], "the tracker's list")
        for path in ("/", "/healthz", "/metrics", "/api/v1/torrents", f"/api/v1/torrents/{self.info_hash}", "/api/v1/status", "/api/v1/events"):
            self.route(TRACKER_PORT, "GET", path)
        self.route(TRACKER_PORT, "GET", f"/api/v1/torrents/{'1' * 40}", title="of an unknown torrent")
        self.route(TRACKER_PORT, "DELETE", f"/api/v1/torrents/{self.info_hash}", None, ADMIN)

    def daemon_changes(self):
        self.call("session-set", {"speed-limit-down-enabled": False})
        self.box.wait(lambda: (ROOT / "downloads/noise").exists() and torrents("status")["noise"]["status"] == 6, "the download")
        self.document("shoal", "wait", "noise")
        for name, value in self.call("session-get").items():
            if RpcClient(RPC_PORT).rpc_answer("session-set", {name: value})["result"] == "success":
                self.note("RPC session-set", {f"takes {name}"})
        self.call("session-stats")
        self.call("free-space", {"path": str(ROOT)})
        added = {"metainfo": base64.b64encode(read("v1.torrent")).decode(), "paused": True, "download-dir": str(ROOT / "more")}
        self.call("torrent-add", added)
        self.call("torrent-add", added, "again")
        self.call("torrents-add", {"torrents": [added]})
        self.call("torrent-add", {"filename": f"magnet:?xt=urn:btih:{'2' * 40}", "paused": True}, "of a magnet link")
        for name, value in TORRENT_SETTINGS.items():
            self.call("torrent-set", {"ids": [2], name: value}, name)
        self.call("torrent-set-location", {"ids": [1], "location": str(ROOT / "moved"), "move": True})
        self.box.wait(lambda: torrents("downloadDir")["noise"]["downloadDir"] == str(ROOT / "moved"), "the move")
        for method in ("stop", "start", "start-now", "reannounce", "verify"):
            self.call(f"torrent-{method}", {"ids": [self.info_hash]})
        for command in ("pause", "resume", "verify", "remove"):
            self.document("shoal", command, "1")
        self.call("torrent-remove", {"ids": [2], "delete-local-data": True})

    def channels(self):
        box = self.box
        write("token", TOKEN.encode()).chmod(0o600)
        for name in ("root", "camera"):
            self.document("shoal", "key", "new", name)

        def channel(action, *words):
            self.document("shoal", "channel", action, CHANNEL, *words, title=f"shoal channel {action}")
        channel("create", "--root", "root.key", "--publisher", "camera.pub", "--tracker", ANNOUNCE)
        self.route(TRACKER_PORT, "POST", "/api/v1/channels", read("camera-latest.channel"), ADMIN)
        self.call("channel-follow", {"channel": base64.b64encode(read("camera-latest.channel")).decode(), "folder": str(ROOT / "to"), "labels": ["x"]})
        for number in (1, 2):
            self.lines("shoal publish", box.publish(number, "--json"), "published")
            box.wait_for_release(number)
        box.wait(lambda: [host for host in api(f"channels/{CHANNEL}?hosts")["hosts"] if (host["state"], host["current"]) == ("healthy", 2)], "the report")
        for action in ("show", "latest", "status", "hosts", "log"):
            channel(action)
        channel("export", "-o", "bundle")
        self.document("shoal", "follow")
        self.document("shoal", "wait", CHANNEL, title="shoal wait for a channel")
        self.call("channel-get")
        self.call("channel-import", {"file": base64.b64encode(read("bundle")).decode()})
        self.call("channel-say", {"name": CHANNEL, "items": []})
        for port in (TRACKER_PORT, RPC_PORT):
            self.route(port, "GET", "/metrics", title="with a channel")
        self.route(TRACKER_PORT, "GET", "/api/v1/channels")
        for query in ("", "?status", "?hosts", "?log", "?events=once", *(f"?part={part}" for part in ("root", "head", "manifest", "release", "signature"))):
            self.route(TRACKER_PORT, "GET", f"/api/v1/channels/{CHANNEL}{query}")
        with WebClient(TRACKER_PORT).open(f"/api/v1/channels/{CHANNEL}") as publication:
            self.route(TRACKER_PORT, "PUT", f"/api/v1/channels/{CHANNEL}", publication.read(), ADMIN)
        self.document("shoal", "rollback", CHANNEL, "--key", "camera.key")
        self.call("channel-unfollow", {"name": CHANNEL})
        self.route(TRACKER_PORT, "DELETE", f"/api/v1/channels/{CHANNEL}", None, ADMIN)

    def mirror(self) -> None:
        box = self.box
        start_hub(box, REMOTE_MODEL)
        start_mirror(box)
        self.document("shoal", "mirror", "preheat", REMOTE_SOURCE, title="shoal mirror preheat")
        box.wait(lambda: len(list(ROOT.glob("state/mirror/*/record.json"))) == len(REMOTE_MODEL), "the blobs")
        self.document("shoal", "mirror", "list", title="shoal mirror list")
        self.route(RPC_PORT, "GET", "/metrics", title="with a mirror")
        self.document("shoal", "mirror", "remove", "--all", title="shoal mirror remove")

    def fleet_file(self):
        for words in (("--tracker", ANNOUNCE), ("--add-secret",), ("--retire-secrets",), ("--admit", "nas=127.0.0.2"), ("--revoke", "nas")):
            self.document("shoal", "init", "-o", "fleet", *words, title=f"shoal init {words[0]}")

    def push(self, title, hosts, *words):
        process = start_push(self.box, hosts, *words)
        source = f"shoal push {title}"
        self.note(source, {f"exit code {process.wait()}", *(f"outcome {event['outcome']}" for event in events(process, "host_done"))})
        return source, process

    def pushes(self):
        box = self.box
        add_host(box, "a")
        write(add_host(box, "broken"), b"not a directory")
        write_source(MODEL)
        self.lines(*self.push("of new content", "a"), "host_ready", "host_done", "done")
        self.push("of the same content", "a")
        write_source(NEXT_MODEL)
        self.lines(*self.push("--dry-run", "a", "--dry-run"), "host_done", "done")
        self.push("--dry-run --install", "a", "--dry-run", "--install", "--remote-program", ROOT / "missing")
        self.lines(*self.push("with a failing host", "a,broken"), "host_failed", "error")
        add_host(box, "origin").symlink_to(ROOT / "origin")
        self.push("to the source", "origin")
        write_source(LARGE_MODEL)
        slow = start_push(box, "a", "--limit-up", "10kB/s")
        progress = box.wait(lambda: [event for event in events(slow, "progress") if event["downloaded"]], "the progress of a host")[0]
        self.note("shoal push --json", shape(progress, "progress") | shape(progress["slowest"][0], "progress.slowest.[]"))
        self.note("shoal push", {f"exit code {slow.stop(signal.SIGINT)} after SIGINT"})


def outputs(box, expected=frozenset()):
    """JSON documents and events, RPC methods, metrics and routes."""
    observer = Observer(box, expected)
    box.tracker("--db", ":memory:", "--admin-token", TOKEN, "--tracker-id", "t1", "--site", "hall=127.0.0.0/8")
    observer.manifests()
    observer.transfers()
    daemon = box.daemon()
    observer.daemon_with_a_download()
    observer.tracker_routes()
    observer.daemon_changes()
    observer.channels()
    observer.call("session-close")
    observer.note("RPC session-close", {f"exit code {daemon.wait()}"})
    observer.mirror()
    observer.fleet_file()
    observer.pushes()
    observer.document("shoal", "portable")
    return observer.facts
