"""`shoal-tracker` with a database, killed."""

import contextlib
import http.client
import json
import signal
import time
import urllib.error
import urllib.request

from shoal_testing.processes import PATIENCE, Background
from shoal_testing.tools import program

from .followers import Channel
from .scenario import Broken, Scenario, require


class TrackerDatabase(Scenario):
    """`shoal-tracker` with a database: torrents that it said are registered."""

    TOKEN = "a-long-admin-token"

    def request(self, port, body=None):
        return urllib.request.Request(f"http://127.0.0.1:{port}/api/v1/torrents", data=body, headers={"Authorization": f"Bearer {self.TOKEN}"})

    def prepare(self):
        (self.folder / "target").mkdir()
        self.confirmed = set()
        self.torrents = [self.shared.torrent, self.shared.old_torrent]

    def start(self, log, environment=None):
        return Background([program("shoal-tracker"), "--listen", "127.0.0.1:0", "--db", self.folder / "target" / "tracker.db",
                           "--admin-token", self.TOKEN], self.folder / log, env=environment)

    def port(self, tracker):
        end = time.monotonic() + PATIENCE
        while "listening" not in tracker.output():
            if tracker.process.poll() is not None:
                require(tracker.process.returncode == -signal.SIGKILL, f"ended with {tracker.process.returncode}:\n{tracker.output()}")
                return None
            require(time.monotonic() < end, "does not start:\n" + tracker.output())
            time.sleep(0.005)
        return int(tracker.wait_for(r"listening .*127\.0\.0\.1:(\d+)").group(1))

    def steps(self, port):
        for torrent in self.torrents:
            with contextlib.suppress(urllib.error.URLError, ConnectionError, OSError):
                with urllib.request.urlopen(self.request(port, torrent.read_bytes()), timeout=PATIENCE) as answer:
                    require(answer.status == 201, f"answered {answer.status}")
                    self.confirmed.update(json.loads(answer.read())["info_hashes"])

    def check_again(self, port):
        with urllib.request.urlopen(self.request(port), timeout=PATIENCE) as answer:
            known = answer.read().decode()
        for info_hash in self.confirmed:
            require(info_hash in known, f"a registered torrent is gone: {info_hash}")

    def work(self, environment):
        tracker = self.start("killed.log", environment)
        try:
            port = self.port(tracker)
            if port:
                self.steps(port)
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
            self.check_again(self.port(self.tracker))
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
        tracker = Background([program("shoal-tracker"), "--listen", "127.0.0.1:0", "--db", ":memory:", "--admin-token", self.TOKEN],
                             self.shared.folder / "undisturbed.log")
        try:
            port = self.port(tracker)
            views = [self.view(port)]
            for request in requests:
                self.send(port, request)
                views.append(self.view(port))
            return views
        finally:
            tracker.stop()

    def call(self, port, method, path, body=None):
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", port, timeout=PATIENCE)) as connection:
            connection.request(method, f"/api/v1/channels{path}", body, {"Authorization": f"Bearer {self.TOKEN}"})
            answer = connection.getresponse()
            return answer.status, answer.read()

    def send(self, port, request):
        status, said = self.call(port, *request)
        require(status in (200, 201), f"{request[:2]}: answered {status}: {said}")

    def view(self, port):
        """All that it serves of the channel, but for times. None: there is no such channel."""
        def get(query):
            return self.call(port, "GET", f"/camera?{query}")
        status, said = get("status")
        if status == 404:
            return None
        return {"roots": [get("part=root"), get("part=root&version=1")], "publication": get(""),
                "releases": [get(f"release={release['digest']}") for release in json.loads(said)["releases"]],
                "hosts": [{name: host[name] for name in self.REPORT} for host in json.loads(get("hosts")[1])["hosts"]],
                "log": [event["what"] for event in json.loads(get("log")[1])["events"]]}

    def steps(self, port):
        with contextlib.suppress(OSError, http.client.HTTPException):
            for request in self.requests:
                self.send(port, request)
                self.answered += 1

    def prepare(self):
        super().prepare()
        self.answered = 0

    def check_again(self, port):
        found = self.view(port)
        promised = self.answered
        if promised and self.requests[promised - 1][1].endswith("?host"):
            promised -= 1
        fitting = [at for at, view in enumerate(self.views) if promised <= at <= self.answered + 1 and view == found]
        if not fitting:
            expected = self.views[self.answered]
            parts = [part for part in found if found[part] != expected[part]] if found and expected else "the channel's being there"
            raise Broken(f"after {self.answered} answers this differs: {parts}; its log: {found and found['log']}")
        for at in range(fitting[0], len(self.requests)):
            self.send(port, self.requests[at])
            require(self.view(port) == self.views[at + 1], f"request {at + 1} has another outcome after the crash")
