"""A fleet among other systems: a reverse proxy, a network file system, Prometheus, a CI job, and programs that are too old."""

import fcntl
import http.server
import json
import os
import threading
import unittest.mock

from fleet_support import FleetCase, derived
from shoal_testing.case import ProgramTest
from shoal_testing.nginx import Nginx
from shoal_testing.processes import Background, run, wait_until
from shoal_testing.programs import Daemon, Tracker
from shoal_testing.tools import program, tool
from shoal_testing.web import bearer

CHANNEL = "llm/prod"


class InAFleet(FleetCase):
    def setUp(self):
        super().setUp()
        self.tracker = self.start_tracker(self.fleet)
        for action in ("create", "register"):
            self.shoal(self.origin, "channel", action, CHANNEL, fleet=self.fleet)
        self.copy = self.distribute("member")
        (self.folder / "model").write_text("weights")

    def follow(self):
        daemon = self.start_daemon(self.member, self.copy)
        self.shoal(self.member, "follow", CHANNEL, fleet=self.copy)
        wait_until(lambda: "waiting" in self.shoal(self.origin, "channel", "hosts", CHANNEL, fleet=self.fleet), "the host's report")
        return daemon

    def hosts(self):
        return json.loads(self.request(self.origin, "/api/v1/hosts", headers=bearer(self.token("read")))[1])["hosts"]

    def test_a_publish_token_only_publishes_and_prometheus_sees_the_release(self):
        self.follow()
        self.shoal(self.origin, "init", "--publish-token", "ci", fleet=self.fleet)
        token = self.folder / "token"
        token.write_text(self.token("ci.publish"))
        token.chmod(0o600)
        job = ("--token-file", token, "--key", self.operator / "publisher.key")
        self.shoal(self.outsider, "publish", CHANNEL, "model", *job, fleet=self.copy)
        self.assertRegex(self.request(self.origin, "/metrics", headers=bearer(self.token("read")))[1].decode(),
                         r'shoal_tracker_host_release\{channel="llm/prod",host="[^"]+",id="\w+"\} 1\n')
        self.assertEqual(self.request(self.outsider, f"/api/v1/channels/{CHANNEL}", method="DELETE", headers=bearer(token.read_text()))[0], 401)
        self.shoal(self.origin, "init", "--revoke", "ci", fleet=self.fleet)
        wait_until(lambda: self.request(self.outsider, "/api/v1/hosts", headers=bearer(token.read_text()))[0] == 401, "the token is refused")

    def test_a_host_that_unfollows_and_stops_is_not_missed(self):
        daemon = self.follow()
        self.assertEqual(daemon.stop(), 0)
        self.assertEqual(len(self.hosts()), 1)
        daemon = self.start_daemon(self.member, self.copy)
        self.shoal(self.member, "unfollow", CHANNEL, fleet=self.copy)
        self.assertEqual(daemon.stop(), 0)
        self.assertEqual(self.hosts(), [])

    def test_an_old_host_is_listed_and_told_how_to_upgrade(self):
        old = {**bearer(derived(self.copy, "api")), "User-Agent": "shoal/0.6.0"}
        status, body = self.request(self.member, f"/api/v1/channels/{CHANNEL}?events=once", headers=old)
        self.assertEqual((status, b"shoal fleet join" in body), (426, True))
        report = json.dumps({"host": "1", "name": "gpu1", "version": "0.6.0"}).encode()
        self.assertEqual(self.request(self.member, "/api/v1/hosts", method="POST", body=report, headers=old)[0], 200)
        self.assertIn("runs shoal 0.6.0, which is too old", self.hosts()[0]["problem"])
        self.shoal(self.origin, "fleet", "status", fleet=self.fleet, code=1)


class OldServer(http.server.BaseHTTPRequestHandler):
    """Answers as the daemon and the tracker of 0.6.0 do, which name their version in no header."""

    def do_POST(self):
        self.server.requests.append(json.loads(self.rfile.read(int(self.headers["Content-Length"])))["method"])
        answer = {"result": "success", "arguments": {"version": "4.0.0 (shoal 0.6.0)"}}
        self.answer(200 if self.headers["X-Transmission-Session-Id"] else 409, answer)

    def do_GET(self):
        self.answer(200, {"channels": []})

    def answer(self, status, document):
        body = json.dumps(document).encode()
        self.send_response(status)
        self.send_header("X-Transmission-Session-Id", "id")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


class OnOneMachine(ProgramTest):
    def shoal(self, *words, code=0):
        done = run([program("shoal"), *words], cwd=self.folder)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def test_old_servers_are_refused_before_they_change_anything(self):
        server = self.enterContext(http.server.ThreadingHTTPServer(("127.0.0.1", 0), OldServer))
        server.requests = []
        threading.Thread(target=server.serve_forever).start()
        self.addCleanup(server.shutdown)
        address = f"127.0.0.1:{server.server_port}"
        self.assertIn("too old: upgrade it with 'shoal fleet join'", self.shoal("limit", "--up", "1MB/s", "--rpc", address, code=2))
        self.assertEqual(server.requests[1:], ["session-get"])  # The first request lacked the session id.
        self.assertIn("the tracker is too old", self.shoal("channel", "list", "--tracker", f"http://{address}/announce", code=1))

    def test_nginx_with_its_default_buffers_and_limits(self):
        proxy = Nginx(self.folder, self.folder, "location / { proxy_pass http://127.0.0.1:6969; proxy_set_header X-Forwarded-For $remote_addr; }", tls=True)
        self.addCleanup(proxy.close)
        self.enterContext(unittest.mock.patch.dict(os.environ, SSL_CERT_FILE=str(proxy.authority)))
        self.shoal("init", "--tracker", f"{proxy.url}/announce", "-o", "fleet")
        fleet = ("--fleet", self.folder / "fleet/fleet.toml")
        self.enterContext(Tracker(*fleet, "--trusted-proxy", "127.0.0.1", listen=["127.0.0.1:6969"]))
        self.enterContext(Daemon(self.folder / "state", self.folder / "downloads", *fleet, network=()))
        for words in (("channel", "create"), ("channel", "register"), ("follow",)):
            self.shoal(*words, CHANNEL, *fleet)
        (self.folder / "model").mkdir()
        for number in range(5000):
            (self.folder / "model" / f"{number:0230}").write_text("x")
        self.shoal("publish", CHANNEL, "model", "--no-daemon", "--no-wait", "--seed-for", "0", *fleet)
        self.assertIn(413, [status for status, _, _ in proxy.requests()])
        wait_until(lambda: json.loads(self.shoal("follow", "--json"))[0]["newest"] == 1, "the host hears of the release")
        self.assertEqual([target for _, _, target in proxy.requests() if target.endswith("events=once")], [])

    def test_on_a_network_file_system_the_database_has_no_flock_and_one_tracker(self):
        """NFS would turn flock(2) into a lock on all bytes, and so block SQLite."""
        server, mount = self.folder / "server", self.folder / "mount"
        server.mkdir()
        mount.mkdir()
        self.enterContext(Background([tool("bindfs"), "-f", server, mount], self.folder / "bindfs.log"))
        wait_until(mount.is_mount, "the mount")
        self.enterContext(Tracker(db=mount / "tracker.db"))
        with open(mount / "tracker.db", "rb") as database:
            fcntl.flock(database, fcntl.LOCK_EX | fcntl.LOCK_NB)
        second = run([program("shoal-tracker"), "--db", mount / "tracker.db", "--listen", "127.0.0.1:0"])
        self.assertIn("another tracker is using this database", second.stderr)
