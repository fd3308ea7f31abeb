"""Real S3 clients read from SeaweedFS through the mirror. What they get from the store itself is the oracle."""

import os
import pathlib
import re
import shutil
import socket
import tempfile
import unittest

from client_support import MIB, tree
from shoal_testing.processes import run
from shoal_testing.programs import Daemon, Tracker
from shoal_testing.seaweed import KEY, PORT, Seaweed
from shoal_testing.tools import program, tool

ENDPOINT, MIRROR = f"http://127.0.0.1:{PORT}", "http://127.0.0.1:9180"
OBJECTS = {"config.json": 100, "empty": 0, "deep/a b+ü=%.bin": MIB + 1, "shard-1": 21 * MIB + 17, **{f"many/{n}": 10 for n in range(7)}}
BOTO3 = """import boto3, hashlib
s3 = boto3.client("s3")
for page in s3.get_paginator("list_objects_v2").paginate(Bucket="private", Prefix="models/", PaginationConfig={"PageSize": 3}):
    for one in page["Contents"]:
        whole = s3.get_object(Bucket="private", Key=one["Key"], ChecksumMode="ENABLED")
        print(one, hashlib.md5(whole.pop("Body").read()).hexdigest(), {name: whole[name] for name in whole if name != "ResponseMetadata"})
key = {"Bucket": "private", "Key": "models/shard-1"}
etag = s3.head_object(**key)["ETag"]
for more in ({"Range": "bytes=-9"}, {"Range": "bytes=9000000-9000009", "IfMatch": etag}, {"IfMatch": '"1"'}, {"IfNoneMatch": etag},
             {"Range": "bytes=99999999-"}, {"Key": "models/missing"}):
    try:
        print(s3.get_object(**{**key, **more})["Body"].read())
    except s3.exceptions.ClientError as error:
        print(error.response["Error"]["Code"])
"""


class RealClients(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.folder = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory(prefix="shoal-seaweedfs-")))
        cls.folder.chmod(0o777)
        assert [name for _, name in socket.if_nameindex()] == ["lo"], "start this with run.sh"
        store = cls.enterClassContext(Seaweed(cls.folder))
        for name, size in OBJECTS.items():
            (cls.folder / "models" / name).parent.mkdir(parents=True, exist_ok=True)
            (cls.folder / "models" / name).write_bytes(os.urandom(size))
        cls.client(ENDPOINT, "aws", "s3", "sync", "models", "s3://private/models")
        assert store.put("/private/secret", "--data", "secret")
        run([program("shoal"), "init", "--tracker", "http://127.0.0.1:6969/announce", "-o", cls.folder / "etc"], check=True)
        environment = {**cls.environment(ENDPOINT), "SHOAL_FLEET": str(cls.folder / "etc/fleet.toml")}
        cls.enterClassContext(Tracker(listen=("127.0.0.1:6969",), env=environment))
        cls.enterClassContext(Daemon(cls.folder / "state", None, "--mirror-upstream", "s3://private/models", env=environment))

    @classmethod
    def environment(cls, endpoint):
        return {"PATH": os.environ["PATH"], "HOME": str(cls.folder / "home"), "AWS_ENDPOINT_URL": endpoint, "S3_ENDPOINT_URL": endpoint,
                "AWS_REGION": "us-east-1", "AWS_EC2_METADATA_DISABLED": "true", "LANG": "C.UTF-8", "RCLONE_S3_ENDPOINT": endpoint,
                "RCLONE_S3_PROVIDER": "Other", "RCLONE_S3_ENV_AUTH": "true", **KEY}

    @classmethod
    def client(cls, endpoint, name, *words, check=True):
        """Runs as a user whom the daemon does not obey, so only the signature admits it."""
        return run([tool("setpriv"), "--reuid=65534", "--regid=65534", "--clear-groups", shutil.which(name), *words],
                   cwd=cls.folder, env=cls.environment(endpoint), check=check)

    def test_each_client_downloads_the_prefix(self):
        for name, *words in (("aws", "s3", "sync", "s3://private/models", "aws"), ("s5cmd", "cp", "--part-size", "5", "s3://private/models/*", "s5cmd/"),
                             ("rclone", "copy", "--multi-thread-cutoff", "5M", ":s3:private/models", "rclone")):
            with self.subTest(name):
                self.client(MIRROR, name, *words)
                self.assertEqual(tree(self.folder / name), tree(self.folder / "models"))

    def test_each_client_sees_what_the_store_shows(self):
        for words in (("aws", "s3", "ls", "--recursive", "--page-size", "2", "s3://private/models/"), ("s5cmd", "ls", "--etag", "s3://private/models/*"),
                      ("aws", "s3api", "head-object", "--bucket", "private", "--key", "models/shard-1", "--checksum-mode", "ENABLED"),
                      ("rclone", "lsjson", "--hash", ":s3:private/models/deep"), ("rclone", "md5sum", ":s3:private/models/config.json"),
                      (pathlib.Path(tool("aws")).with_name("python"), "-c", BOTO3)):
            with self.subTest(words[0]):
                self.assertEqual(self.client(MIRROR, *words).stdout, self.client(ENDPOINT, *words).stdout)

    def test_a_presigned_url_is_only_for_its_object(self):
        url = self.client(MIRROR, "aws", "s3", "presign", "s3://private/models/many/1").stdout.strip()
        self.client(MIRROR, "curl", "--fail", "--output", "presigned", url)
        self.assertEqual((self.folder / "presigned").read_bytes(), (self.folder / "models/many/1").read_bytes())
        for forged in (url.replace("many/1", "many/2"), re.sub(r"Expires=\d+", "Expires=9999", url)):
            self.assertIn("SignatureDoesNotMatch", self.client(MIRROR, "curl", forged).stdout)

    def test_writes_and_other_keys_are_refused_clearly(self):
        for source in ("config.json", "deep/a b+ü=%.bin", "shard-1"):
            self.assertIn("read-only", self.client(MIRROR, "aws", "s3", "cp", f"models/{source}", "s3://private/models/new", check=False).stderr)
        refused = self.client(MIRROR, "aws", "s3api", "get-object", "--bucket", "private", "--key", "secret", "secret", check=False)
        self.assertIn("serves only s3://private/models/", refused.stderr)
