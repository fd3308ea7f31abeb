"""A real SeaweedFS with the buckets `private` and `public`. It needs a network namespace of its own.
Only one can run on a machine at a time, because it has sockets with fixed names in /tmp."""

import json
import pathlib
import signal
import urllib.parse
from typing import Any

from .processes import Background, run, wait_until
from .tools import tool

PORT = 8333
KEY = {"AWS_ACCESS_KEY_ID": "trial", "AWS_SECRET_ACCESS_KEY": "trial/secret+"}
_IDENTITIES = [
    {"name": "anonymous", "actions": ["Read:public"]},
    {"name": "owner", "actions": ["Admin", "Read", "Write", "List"],
     "credentials": [{"accessKey": KEY["AWS_ACCESS_KEY_ID"], "secretKey": KEY["AWS_SECRET_ACCESS_KEY"]}]}]


class Seaweed:
    def __init__(self, folder: pathlib.Path, host: Any = None) -> None:
        address = host.address if host else "127.0.0.1"
        self.endpoint, self._host = f"http://{address}:{PORT}", host
        (folder / "s3.json").write_text(json.dumps({"identities": _IDENTITIES}))
        self._weed = Background([tool("weed"), "server", f"-dir={folder}", f"-ip={address}", f"-ip.bind={address}", "-master.telemetry=false",
                                 "-master.volumeSizeLimitMB=64", "-volume.max=60", "-s3", f"-s3.port={PORT}", f"-s3.config={folder}/s3.json",
                                 f"-s3.localSocket={folder}/s3.sock", f"-filer.localSocket={folder}/filer.sock"], folder / "weed.log", host, cwd=folder)

    def __enter__(self) -> "Seaweed":
        wait_until(lambda: (self.put("/private") and self.put("/public")) or self._weed.process.poll() is not None, "SeaweedFS makes its buckets")
        assert self._weed.process.poll() is None, self._weed.output()
        return self

    def __exit__(self, *_: object) -> None:
        self._weed.stop(signal.SIGKILL)

    def put(self, path: str, *options: object) -> bool:
        return run([tool("curl"), "--silent", "--fail", "--noproxy", "*", "--request", "PUT", "--aws-sigv4", "aws:amz:us-east-1:s3",
                    "--user", ":".join(KEY.values()), "--header", "x-amz-content-sha256: UNSIGNED-PAYLOAD", *options,
                    self.endpoint + urllib.parse.quote(path)], self._host).returncode == 0
