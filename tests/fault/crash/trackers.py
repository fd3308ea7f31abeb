"""`shoal-tracker` with a database, killed."""

import contextlib
import http.client
import json
import signal

from shoal_testing.processes import PATIENCE
from shoal_testing.programs import Tracker
from shoal_testing.web import bearer

from .followers import Channel
from .scenario import Broken, Scenario, ready, require, reserved_address


class TrackerDatabase(Scenario):
    """`shoal-tracker` with a database: torrents that it said are registered."""

    TOKEN = "a-long-admin-token"

    def prepare(self):
        (self.folder / "target").mkdir()
        self.confirmed = set()
        self.torrents = [self.shared.torrent, self.shared.old_torrent]

    def start(self, log, environment=None):
        return Tracker("--admin-token", self.TOKEN, db=self.folder / "target" / "tracker.db", log=self.folder / log, environment=environment,
                       listen=[reserved_address()], wait=False)

    def steps(self, tracker):
        for torrent in self.torrents:
            with contextlib.suppress(OSError):
                answer = tracker.request("/api/v1/torrents", "POST", torrent.read_bytes(), bearer(self.TOKEN))
                require(answer.status == 201, f"answered {answer.status}")
                self.confirmed.update(answer.json()["info_hashes"])

    def check_again(self, tracker):
        known = tracker.fetch("/api/v1/torrents", headers=bearer(self.TOKEN)).text
        for info_hash in self.confirmed:
            require(info_hash in known, f"a registered torrent is gone: {info_hash}")

    def work(self, environment):
        tracker = self.start("killed.log", environment)
        try:
            if ready(tracker):
                self.steps(tracker)
            if tracker.process.poll() is None:
                tracker.stop()
            code = tracker.process.wait(PATIENCE)
            require(code in (0, -signal.SIGKILL), f"ended with {code}:\n{tracker.output()}")
            return code == -signal.SIGKILL
        finally:
            tracker.stop()

    def go_on(self):
        self.tracker = self.start("again.log")

    def close(self):
        self.tracker.stop()

    def check(self):
        try:
            self.tracker.wait_until_ready()
            self.check_again(self.tracker)
        finally:
            code = self.tracker.stop()
        require(code == 0, f"the second run ended with {code}:\n{self.tracker.output()}")


class TrackerChannels(TrackerDatabase):
    """The life of a channel, up to its removal. After a crash the tracker serves what it did after the last request that it answered,
    or after the one that was on its way; and it takes the rest."""

    REPORT = {"host": "one", "name": "one", "state": "healthy", "why": "", "current": 1, "newest": 1, "sequence": 1, "labels": ["canary"]}

    def __init__(self, shared):
        super().__init__(shared)
        if not hasattr(shared, "channel_life"):
            requests = self.signed_requests()
            shared.channel_life = requests, self.views_after(requests)
        self.requests, self.views = shared.channel_life

    def signed_requests(self):
        """(method, path, body), from what the real commands have sent to another tracker."""
        with contextlib.closing(Channel(self.shared, "life")) as channel:
            requests = [("POST", "", channel.ask("part=root"))]
            for release in (1, 2):
                channel.point(release)
                requests.append(("PUT", "/camera", channel.ask("")))
            # A report is written behind: the next change that is answered takes it to the disk.
            requests.insert(2, ("PUT", "/camera?host", json.dumps(self.REPORT).encode()))
            channel.point(1)
            requests.append(("PUT", "/camera", channel.ask("")))
            channel.shoal("channel", "create", "camera", "--after", "camera.channel", "--root", "root.key", "--publisher", "camera.pub",
                          "--tracker", channel.announce)
            return [*requests, ("POST", "", (channel.folder / "camera.channel").read_bytes()), ("DELETE", "/camera", None)]

    def views_after(self, requests):
        """What a tracker that nothing disturbs serves before the first request, and after each."""
        with Tracker("--admin-token", self.TOKEN) as tracker:
            views = [self.view(tracker)]
            for request in requests:
                self.send(tracker, request)
                views.append(self.view(tracker))
            return views

    def call(self, tracker, method, path, body=None):
        answer = tracker.request(f"/api/v1/channels{path}", method, body, bearer(self.TOKEN))
        return answer.status, answer.body

    def send(self, tracker, request):
        status, said = self.call(tracker, *request)
        require(status in (200, 201), f"{request[:2]}: answered {status}: {said}")

    def view(self, tracker):
        """All that it serves of the channel, but for times. None: there is no such channel."""
        def get(query):
            return self.call(tracker, "GET", f"/camera?{query}")
        status, said = get("status")
        if status == 404:
            return None
        return {"roots": [get("part=root"), get("part=root&version=1")], "publication": get(""),
                "releases": [get(f"release={release['digest']}") for release in json.loads(said)["releases"]],
                "hosts": [{name: host[name] for name in self.REPORT} for host in json.loads(get("hosts")[1])["hosts"]],
                "log": [event["what"] for event in json.loads(get("log")[1])["events"]]}

    def steps(self, tracker):
        with contextlib.suppress(OSError, http.client.HTTPException):
            for request in self.requests:
                self.send(tracker, request)
                self.answered += 1

    def prepare(self):
        super().prepare()
        self.answered = 0

    def check_again(self, tracker):
        found = self.view(tracker)
        promised = self.answered
        if promised and self.requests[promised - 1][1].endswith("?host"):
            promised -= 1
        fitting = [at for at, view in enumerate(self.views) if promised <= at <= self.answered + 1 and view == found]
        if not fitting:
            expected = self.views[self.answered]
            parts = [part for part in found if found[part] != expected[part]] if found and expected else "the channel's being there"
            raise Broken(f"after {self.answered} answers this differs: {parts}; its log: {found and found['log']}")
        for at in range(fitting[0], len(self.requests)):
            self.send(tracker, self.requests[at])
            require(self.view(tracker) == self.views[at + 1], f"request {at + 1} has another outcome after the crash")
