"""`torrentgen create`, `shoal share` and `shoal push` of objects in SeaweedFS and rclone. run.sh starts this in a network namespace."""

import contextlib
import os
import pathlib
import socket
import socketserver
import tempfile
import threading
import unittest

from client_support import MIB, random_file, tree
from shoal_testing.mock_http import MockHandler, MockServer
from shoal_testing.processes import Background, run, wait_until
from shoal_testing.seaweed import KEY, PORT, Seaweed
from shoal_testing.tools import program, tool
from test_origins import CLEAN, OriginTest

ENDPOINT = f"http://127.0.0.1:{PORT}"
NAME = "model v2+.bin"


class Relay(socketserver.ThreadingTCPServer):
    """The store at port 80. It cuts each connection after `limit` bytes of answers, and counts that in `cuts`."""

    daemon_threads = allow_reuse_address = True

    def __init__(self, limit=float("inf")):
        super().__init__(("127.0.0.1", 80), None)
        self.limit, self.cuts = limit, 0
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def finish_request(self, request, client_address):
        with contextlib.suppress(OSError), socket.create_connection(("127.0.0.1", PORT)) as store:
            def forward():
                with contextlib.suppress(OSError):
                    while part := request.recv(65536):
                        store.sendall(part)
                    store.shutdown(socket.SHUT_WR)
            threading.Thread(target=forward, daemon=True).start()
            sent = 0
            while sent < self.limit and (part := store.recv(65536)):
                request.sendall(part)
                sent += len(part)
            self.cuts += sent >= self.limit

    def close(self):
        self.shutdown()
        self.server_close()


class SeaweedFs(OriginTest):
    @classmethod
    def setUpClass(cls):
        assert [name for _, name in socket.if_nameindex()] == ["lo"], "start this with run.sh"
        folder = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory(prefix="shoal-seaweedfs-")))
        cls.store = cls.enterClassContext(Seaweed(folder))
        cls.content = random_file(folder / NAME, 12 * MIB + 17)
        for bucket in ("private", "public"):
            wait_until(lambda: cls.store.put(f"/{bucket}/{NAME}", "--upload-file", cls.content), "SeaweedFS takes an object")

    def assert_downloads(self, torrent, *options):
        self.assert_got(self.get(torrent, self.folder / "target", "--seed-for", "0s", "--timeout", "150s", *options))
        self.assertEqual((self.folder / "target" / NAME).read_bytes(), self.content.read_bytes())

    def aws(self, variables, *words):
        return run([tool("aws"), *words], cwd=self.folder, env={**CLEAN, "HOME": str(self.folder), **variables})

    def push(self, url, variables, code=0):
        """To the directory `out` of this machine. Returns all output."""
        launcher = self.script("launch", 'exec sh -c "$2"')
        done = self.run_program("shoal", "push", url, "--to", "out", "--hosts", "a", "--launcher", launcher, "--cache-dir", "cache", code=code,
                                cwd=self.folder,
                                env={**CLEAN, "HOME": str(self.folder), **variables, "PATH": f"{pathlib.Path(program('shoal')).parent}:{os.environ['PATH']}"})
        return done.stdout + done.stderr

    def test_a_public_object_is_a_web_seed(self):
        self.assert_downloads(self.create(f"s3://public/{NAME}", environment={"AWS_ENDPOINT_URL": ENDPOINT, **KEY}))

    def test_a_private_object_is_shared_with_a_profile(self):
        (self.folder / "config").write_text(f"[profile lab]\nendpoint_url = {ENDPOINT}\n" + "".join(f"{name.lower()} = {value}\n" for name, value in KEY.items()))
        sharing = self.start("share", f"s3://private/{NAME}", "--listen", "127.0.0.1:0", "--no-dht", "--no-lsd", cwd=self.folder,
                             env={**CLEAN, "AWS_CONFIG_FILE": str(self.folder / "config"), "AWS_PROFILE": "lab"})
        peer = sharing.wait_for(r"listening on (127\.0\.0\.1:\d+)").group(1)
        self.assertIn("is private, so it is not used as a web seed", sharing.output())
        self.assert_downloads(self.folder / f"{NAME}.torrent", "--peer", peer)

    def test_a_signed_url_is_a_web_seed(self):
        self.serve(Relay())
        self.assert_downloads(self.create(f"s3://private/{NAME}", "--presign", "1h", environment={"AWS_ENDPOINT_URL": "http://127.0.0.1", **KEY}))

    def test_a_broken_download_resumes(self):
        relay = self.serve(Relay(limit=5 * MIB))
        torrent = self.create(f"s3://private/{NAME}", "--presign", "1h", environment={"AWS_ENDPOINT_URL": "http://127.0.0.1", **KEY})
        self.assertEqual(relay.cuts, 2)
        self.assertEqual(run([program("torrentgen"), "verify", torrent, self.content]).returncode, 0)

    def test_a_prefix_of_several_pages_is_pushed_once(self):
        source = self.folder / "set +1"
        for seed, (name, size) in enumerate({NAME: 40 * MIB, "a&b/<ü>%41.txt": 100, "empty": 0}.items()):
            self.assertTrue(self.store.put(f"/private/set +1/{name}", "--upload-file", random_file(source / name, size, seed)))
        uploads = []
        for number in range(1001):
            uploads += ["--upload-file", random_file(source / "many" / str(number), 10, number), f"{ENDPOINT}/private/set%20%2B1/many/{number}"]
        self.assertTrue(self.store.put("/private/set +1/many/1000", *uploads[:-1]))
        for expected in ("40.01 MiB to download", "nothing to download"):
            self.assertIn(expected, self.push("s3://private/set +1/", {**KEY, "AWS_ENDPOINT_URL": ENDPOINT}))
            self.assertEqual(tree(self.folder / "out" / source.name), tree(source))

    def test_a_multipart_upload_of_aws_arrives(self):
        """SeaweedFS 4.18 keeps no checksums, so the request for one must do no harm."""
        variables = {**KEY, "AWS_ENDPOINT_URL": ENDPOINT}
        upload = self.aws(variables, "s3", "cp", self.content, "s3://private/parts")
        self.assertEqual(upload.returncode, 0, upload.stderr)
        self.push("s3://private/parts", variables)
        self.assertEqual((self.folder / "out/parts").read_bytes(), self.content.read_bytes())

    def test_aws_supplies_the_key_of_a_web_identity(self):
        class TokenService(MockHandler):
            def do_POST(self):
                self.read_body()
                self.send_response(200)
                self.end_headers()
                self.wfile.write(b"<AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult><Credentials><AccessKeyId>trial</AccessKeyId>"
                                 b"<SecretAccessKey>trial/secret+</SecretAccessKey><SessionToken/><Expiration>2099-01-01T00:00:00Z</Expiration>"
                                 b"</Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>")
        variables = {"AWS_ENDPOINT_URL": ENDPOINT, "AWS_ENDPOINT_URL_STS": self.serve(MockServer(TokenService)).url, "AWS_REGION": "us-east-1",
                     "AWS_ROLE_ARN": "arn:aws:iam::123456789012:role/reader", "AWS_WEB_IDENTITY_TOKEN_FILE": str(self.folder / "token")}
        self.assertRegex(self.push(f"s3://private/{NAME}", variables, code=1), "export-credentials' ended with code .*No such file")
        (self.folder / "token").write_text("identity")
        self.push(f"s3://private/{NAME}", variables)
        self.assertEqual((self.folder / "out" / NAME).read_bytes(), self.content.read_bytes())

    def test_rclone_as_the_store(self):
        source = random_file(self.folder / "served/bucket/set/model.bin", 20 * MIB).parent
        rclone = self.enterContext(Background([tool("rclone"), "serve", "s3", "--addr", "127.0.0.1:8334", "--auth-key", ",".join(KEY.values()), "--config", "",
                                               self.folder / "served"], self.folder / "rclone.log"))
        rclone.wait_for("127.0.0.1:8334")
        for url in ("s3://bucket/set/", "s3://bucket/set/model.bin"):
            self.push(url, {**KEY, "AWS_ENDPOINT_URL": "http://127.0.0.1:8334"})
        self.assertEqual(tree(self.folder / "out/set"), tree(source))
        self.assertEqual((self.folder / "out/model.bin").read_bytes(), (source / "model.bin").read_bytes())

    def test_refusals_are_named(self):
        for name, variables, expected in ((NAME, {}, "set AWS_ACCESS_KEY_ID"), ("other", KEY, "NoSuchKey"),
                                          (NAME, {**KEY, "AWS_SECRET_ACCESS_KEY": "wrong"}, "SignatureDoesNotMatch")):
            with self.subTest(expected):
                self.assertIn(expected, self.create(f"s3://private/{name}", expect=1, environment={"AWS_ENDPOINT_URL": ENDPOINT, **variables}))


if __name__ == "__main__":
    unittest.main()
