"""Several users of one host: whom a daemon obeys, whose daemon a command trusts, and what the others can wait for."""

import json
import os
import pathlib
import shutil
import struct
import sys
import unittest
from unittest import mock

from channel_support import FollowingCase, Machine
from shoal_testing.case import ProgramTest
from shoal_testing.clients import make_torrent
from shoal_testing.hub import Hub
from shoal_testing.processes import Background, run
from shoal_testing.programs import NO_DISCOVERY, Daemon
from shoal_testing.tools import program, strace, tool

MODULE = pathlib.Path(__file__).resolve().parents[3] / "packaging" / "python"
# All have the primary group `users`, and only cat is in `staff`.
USERS = {"root": 0, "service": 900, "ann": 2001, "bob": 2002, "cat": 2003}
LIST_IN_PYTHON = "import shoal, sys; print([one.name for one in shoal.Daemon(*sys.argv[1:]).torrents()])"
WAIT_IN_PYTHON = "import shoal, sys; print(shoal.wait(sys.argv[1], 0))"


class UsersCase(ProgramTest):
    def setUp(self):
        super().setUp()
        self.folder.chmod(0o755)
        # The checkout may be in a directory that only root can enter.
        installed = shutil.copytree(MODULE, self.folder / "installed")
        for name in ("shoal", "shoal-tracker", "torrentgen"):
            shutil.copy(program(name), installed)
        self.enterContext(mock.patch.dict(os.environ, SHOAL_BIN=str(installed)))
        accounts = "".join(f"{name}:x:{number}:100::/:{'/usr/sbin/nologin' if name == 'service' else '/bin/sh'}\n" for name, number in USERS.items())
        for name, text in (("passwd", accounts), ("group", "users:x:100:\nstaff:x:50:cat\n")):
            run([tool("mount"), "--bind", self.write(name, text, 0o644), f"/etc/{name}"], check=True)
            self.addCleanup(run, [tool("umount"), f"/etc/{name}"])
        for name, number in USERS.items():
            (self.folder / name).mkdir()
            os.chown(self.folder / name, number, 100)

    def as_user(self, user):
        return [tool("setpriv"), f"--reuid={user}", "--regid=users", "--init-groups", "env", f"HOME={self.folder / user}",
                f"PYTHONPATH={self.folder / 'installed'}"]

    def run_as(self, user, *words, code=0):
        done = run([*self.as_user(user), *words], cwd=self.folder)
        self.assertEqual(done.returncode, code, f"{user}: {words}: {done.stdout}{done.stderr}")
        return done.stderr if code else done.stdout


class Torrents(UsersCase):
    def command(self, user, *words, code=0):
        return self.run_as(user, program("shoal"), *words, code=code)

    def python(self, user, script, *words, code=0):
        return self.run_as(user, sys.executable, "-c", script, *words, code=code)

    def daemon(self, user, *options):
        daemon = self.enterContext(Daemon(self.folder / user / "state", self.folder / user / "content", *options, network=NO_DISCOVERY,
                                          prefix=self.as_user(user), wait=False))
        daemon.wait_for("control port|control socket")
        return daemon

    def serve(self, user, name, mode=0o644):
        """Has the user's daemon seed a new file, and returns its path."""
        path = self.write(f"{user}/content/{name}", name, mode)
        run(["chown", "-R", user, path.parent], check=True)
        make_torrent(path, self.folder / f"{name}.torrent")
        (self.folder / f"{name}.torrent").chmod(0o644)
        self.command(user, "add", f"{name}.torrent")
        self.command(user, "wait", name)
        return path

    def names(self, user, *words):
        return [row["name"] for row in json.loads(self.command(user, "list", "--json", *words))]

    def test_a_service_obeys_its_user_root_and_the_group(self):
        self.daemon("service", "--rpc-group", "staff")
        self.serve("service", "model")
        for address in ("local", "127.0.0.1"):
            for user in ("service", "root", "cat"):
                self.assertEqual(self.names(user, "--rpc", address), ["model"])
                self.assertEqual(self.python(user, LIST_IN_PYTHON, address), "['model']\n")
            for words in (["list"], ["remove", "model"], ["add", "model.torrent", "--force"], ["mirror", "list"], ["follow"]):
                self.assertIn("obeys only", self.command("bob", *words, "--rpc", address, code=2))
        self.assertIn("model", self.run_as("cat", tool("transmission-remote"), "-l"))
        self.assertIn("obeys only", self.run_as("bob", tool("transmission-remote"), "-l", code=1))
        self.assertIn("obeys only", self.run_as("bob", tool("curl"), "-s", "--noproxy", "*", "http://127.0.0.1:9091/metrics"))
        self.assertIn("were not checked", run([*self.as_user("bob"), program("shoal"), "doctor"], cwd=self.folder / "bob").stdout)
        self.assertEqual(self.names("root"), ["model"])

    def test_the_port_checks_the_user_on_ipv6(self):
        self.daemon("service", "--rpc-listen", "[::1]:9091")
        self.assertEqual(self.names("service", "--rpc", "[::1]"), [])
        self.assertEqual(self.python("service", LIST_IN_PYTHON, "[::1]"), "[]\n")
        self.command("bob", "list", "--rpc", "[::1]", code=2)

    def test_the_port_checks_the_user_without_netlink(self):
        self.daemon("ann")
        no_netlink = strace("-f", "-o", "/dev/null", "-e", "inject=recvfrom:error=ENOSYS:when=1..2")
        self.run_as("ann", *no_netlink, program("shoal"), "list", "--rpc", "127.0.0.1")
        self.assertIn("another user", self.run_as("bob", *no_netlink, program("shoal"), "list", "--rpc", "127.0.0.1", code=2))

    def test_a_client_that_has_hung_up_is_not_taken_for_root(self):
        daemon = self.daemon("service")
        daemon.wait_until_ready()
        self.serve("service", "model")
        body = json.dumps({"method": "torrent-remove"})
        request = (f"POST /transmission/rpc HTTP/1.1\r\nHost: localhost\r\nContent-Length: {len(body)}\r\n"
                   f"X-Transmission-Session-Id: {daemon.post('').headers['X-Transmission-Session-Id']}\r\n\r\n{body}")
        self.run_as("service", "sh", "-c", f"kill -STOP {daemon.process.pid}")
        self.python("bob", "import socket, sys; socket.create_connection(('127.0.0.1', 9091)).sendall(sys.argv[1].encode())", request)
        self.run_as("service", "sh", "-c", f"kill -CONT {daemon.process.pid}")
        daemon.restart()  # it answers every waiting request first
        self.assertEqual(self.names("root"), ["model"])

    def test_credentials_admit_others_and_the_owner_needs_them_only_on_the_port(self):
        self.daemon("ann", "--rpc-auth", "me:s3cret")
        self.assertEqual(self.names("ann"), [])
        self.command("ann", "list", "--rpc", "127.0.0.1", code=2)
        self.assertEqual(self.names("ann", "--rpc", "127.0.0.1", "--rpc-auth", "me:s3cret"), [])
        self.command("bob", "list", "--rpc", "unix:@ann", code=2)
        self.assertEqual(self.names("bob", "--rpc", "unix:@ann", "--rpc-auth", "me:s3cret"), [])
        self.run_as("bob", tool("transmission-remote"), "-n", "me:s3cret", "-l")

    def test_each_user_runs_a_daemon(self):
        self.daemon("ann")
        second = self.daemon("bob")
        self.assertIn("default port is taken", second.output())
        for user in ("ann", "bob"):
            self.serve(user, f"of-{user}")
        for user in ("ann", "bob"):
            self.assertEqual(self.names(user), [f"of-{user}"])
            self.assertEqual(self.python(user, LIST_IN_PYTHON), f"['of-{user}']\n")
        self.assertIn("--rpc unix:@ann", self.command("root", "list", code=4))
        self.assertEqual(self.names("root", "--rpc", "unix:@bob"), ["of-bob"])
        self.assertEqual(self.python("root", LIST_IN_PYTHON, "unix:@bob"), "['of-bob']\n")
        self.assertIn("no such user", self.command("root", "list", "--rpc", "unix:@dan", code=2))
        for user, options in (("cat", ("--rpc-listen", "127.0.0.1:9091")), ("ann", ())):
            self.assertIn("cannot listen on 127.0.0.1:9091", self.command(user, "daemon", "--state-dir", f"{user}/again", *options, code=1))

    def test_a_daemon_on_another_port_must_be_named(self):
        self.daemon("ann", "--rpc-listen", "127.0.0.1:9092")
        self.command("ann", "list", code=4)
        self.assertEqual(self.names("ann", "--rpc", ":9092"), [])
        self.assertEqual(self.names("root", "--rpc", "unix:@ann"), [])

    def test_another_users_listener_gets_nothing_and_blocks_nobody(self):
        public = self.folder / "public"
        public.mkdir()
        public.chmod(0o1777)
        listener = """import os, select, socket, sys
servers = [socket.create_server(("127.0.0.1", 9091))] + [socket.create_server(name, family=socket.AF_UNIX) for name in ("\\0shoal/default/0", sys.argv[1])]
os.chmod(sys.argv[1], 0o777)
print("listening", flush=True)
while True:
    print("received", select.select(servers, [], [])[0][0].accept()[0].recv(100), flush=True)"""
        bob = self.enterContext(Background([*self.as_user("bob"), sys.executable, "-c", listener, public / "socket"], self.folder / "bob.log"))
        bob.wait_for("listening")
        for address, code in (("local", 4), ("127.0.0.1", 2), ("localhost:9091", 2), ("0.0.0.0", 2), (f"unix:{public}/socket", 2)):
            self.assertIn("another user", self.command("ann", "list", "--rpc", address, "--rpc-auth", "me:s3cret", code=code))
            self.assertIn("another user", self.python("ann", LIST_IN_PYTHON, address, code=1))
        self.assertIn("unix:@bob", self.command("ann", "wait", "model", "--timeout", "0", code=4))
        self.daemon("ann")
        self.assertEqual(self.names("ann"), [])
        self.assertEqual(self.python("ann", LIST_IN_PYTHON), "[]\n")
        self.assertEqual(set(bob.output().splitlines()), {"listening", "received b''"})

    def test_a_socket_file_follows_the_same_rules(self):
        path = self.folder / "ann" / "control.sock"
        self.daemon("ann", "--no-rpc-port", "--rpc-socket", path, "--rpc-group", "staff")
        for user in ("ann", "root", "cat"):
            self.assertEqual(self.names(user, "--rpc", f"unix:{path}"), [])
        self.assertEqual(self.python("cat", LIST_IN_PYTHON, f"unix:{path}"), "[]\n")
        self.assertIn("obeys only", self.command("bob", "list", "--rpc", f"unix:{path}", code=2))
        self.assertEqual(self.names("root", "--rpc", "unix:@ann"), [])

    def test_others_can_neither_list_nor_read_the_mirrors_cache(self):
        hub = Hub()
        self.addCleanup(hub.close)
        hub.commit("acme/tiny", {"weights": os.urandom(100_000)})
        cache = self.folder / "service" / "cache"
        self.daemon("service", "--mirror-upstream", f"hub={hub.endpoint}", "--mirror-dir", cache)
        self.command("root", "mirror", "preheat", "hf://acme/tiny", "--hub", "hub")
        self.assertIn("acme/tiny", self.command("root", "mirror", "list"))
        self.assertIn("obeys only", self.command("bob", "mirror", "list", code=2))
        self.assertTrue((cache / "shoal-answers.db").exists())
        self.assertEqual([path for path in cache.iterdir() if path.stat().st_mode & 0o077], [])

    def test_others_wait_only_for_what_they_may_read(self):
        self.daemon("service")
        public, private = self.serve("service", "public"), self.serve("service", "private", 0o600)
        for address in ("local", "127.0.0.1"):
            self.assertEqual(json.loads(self.command("bob", "wait", "public", "--json", "--rpc", address)), {"name": "public", "path": str(public)})
        self.assertEqual(self.python("bob", WAIT_IN_PYTHON, "public"), f"{public}\n")
        self.assertEqual(self.command("bob", "wait", "public.torrent"), f"{public}\n")

        def answer(user, name):
            return self.command(user, "wait", name, "--timeout", "0", code=4).removeprefix(f"shoal: {name}")
        absent = answer("bob", "absent")
        prefix = json.loads(self.command("root", "wait", "public", "--json"))["info_hash"][:8]
        for name in ("private", "private.torrent", "2", prefix):
            self.assertEqual(answer("bob", name), absent)
        acl = ((0x01, 6, -1), (0x04, 0, -1), (0x08, 4, 50), (0x10, 4, -1), (0x20, 0, -1))  # u::rw, g::-, g:staff:r, m::r, o::-
        os.setxattr(private, "system.posix_acl_access", struct.pack("<I", 2) + b"".join(struct.pack("<HHi", *entry) for entry in acl))
        self.assertEqual(self.command("cat", "wait", "private"), f"{private}\n")
        self.assertEqual(answer("bob", "private"), absent)
        public.parent.chmod(0o700)
        self.assertEqual(answer("bob", "public"), absent)


class Channels(UsersCase, FollowingCase):
    def test_others_wait_for_a_release_that_they_may_read(self):
        machine = Machine(self, "one")
        machine.follow()
        self.release(1)
        machine.wait("healthy", 1)
        wait = (program("shoal"), "wait", "camera/latest", "--timeout", "0", "--rpc", machine.rpc)
        self.assertEqual(self.run_as("bob", *wait), f"{machine.to}/current\n")
        machine.to.chmod(0o700)
        self.assertIn("no such torrent or channel", self.run_as("bob", *wait, code=4))


if __name__ == "__main__":
    unittest.main()
