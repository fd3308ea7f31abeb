"""SeaweedFS on loopback, with the buckets `private` and `public`."""

import json
import signal
import socket
import urllib.parse

from shoal_testing.processes import Background, run, wait_until
from shoal_testing.tools import tool
from test_origins import CLEAN

PORT = 8333
ENDPOINT = f"http://127.0.0.1:{PORT}"
KEY = {"AWS_ACCESS_KEY_ID": "trial", "AWS_SECRET_ACCESS_KEY": "trial/secret+"}
IDENTITIES = [
    {"name": "anonymous", "actions": ["Read:public"]},
    {"name": "owner", "actions": ["Admin", "Read", "Write", "List"],
     "credentials": [{"accessKey": KEY["AWS_ACCESS_KEY_ID"], "secretKey": KEY["AWS_SECRET_ACCESS_KEY"]}]}]


def put(path, *options):
    return run([tool("curl"), "--silent", "--fail", "--request", "PUT", "--aws-sigv4", "aws:amz:us-east-1:s3", "--user", ":".join(KEY.values()),
                "--header", "x-amz-content-sha256: UNSIGNED-PAYLOAD", *options, ENDPOINT + urllib.parse.quote(path)], env=CLEAN).returncode == 0


def start_seaweedfs(cls, folder):
    assert [name for _, name in socket.if_nameindex()] == ["lo"], "start this with run.sh"
    (folder / "s3.json").write_text(json.dumps({"identities": IDENTITIES}))
    weed = Background([tool("weed"), "server", f"-dir={folder}", "-ip=127.0.0.1", "-ip.bind=127.0.0.1", "-master.telemetry=false",
                       "-master.volumeSizeLimitMB=64", "-volume.max=30", "-s3", f"-s3.port={PORT}", f"-s3.config={folder}/s3.json",
                       f"-s3.localSocket={folder}/s3.sock", f"-filer.localSocket={folder}/filer.sock"], folder / "weed.log", cwd=folder)
    cls.addClassCleanup(weed.stop, signal.SIGKILL)
    for bucket in ("private", "public"):
        wait_until(lambda: put(f"/{bucket}") or weed.process.poll() is not None, "SeaweedFS makes a bucket")
        assert weed.process.poll() is None, weed.output()
