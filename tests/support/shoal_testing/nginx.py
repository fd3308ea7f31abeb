"""Debian's nginx as the server of a source, on the loopback address."""

import pathlib
from typing import Any

from .certificates import make_certificate
from .processes import Background, free_port, run, wait_until
from .tools import tool


def private_certificate(folder: pathlib.Path) -> tuple[pathlib.Path, pathlib.Path]:
    """Returns a certificate for 127.0.0.1 that is its own authority, and its key. The certificate is alone in an indexed directory."""
    certificate, key = folder / "authorities/private.pem", folder / "private.key"
    certificate.parent.mkdir()
    make_certificate(certificate, key, name="private", alt_name="IP:127.0.0.1")
    run([tool("openssl"), "rehash", certificate.parent]).check_returncode()
    return certificate, key


class Nginx:
    """Serves `root`, with further directives for its server block. `limit_conn clients N` counts the requests of each address."""

    def __init__(self, folder: pathlib.Path, root: pathlib.Path, directives: str = "", tls: bool = False, host: Any = None) -> None:
        port = free_port()
        self.url = f"http{'s' * tls}://127.0.0.1:{port}"
        self.folder = folder / f"nginx-{port}"
        self.folder.mkdir()
        if tls:
            self.authority, key = private_certificate(self.folder)
            directives += f" ssl_certificate {self.authority}; ssl_certificate_key {key};"
        temporary = " ".join(f"{name}_temp_path {self.folder};" for name in ("client_body", "proxy", "fastcgi", "uwsgi", "scgi"))
        (self.folder / "conf").write_text(f"""
            pid {self.folder}/pid; error_log stderr; daemon off; user root; events {{}}
            http {{
                log_format sent '$status $body_bytes_sent $request_uri'; access_log {self.folder}/requests sent; {temporary}
                limit_conn_zone $binary_remote_addr zone=clients:1m;
                server {{ listen 127.0.0.1:{port} {'ssl' * tls}; root {root}; {directives} }}
            }}""")
        self._server = Background([tool("nginx"), "-c", self.folder / "conf"], self.folder / "log", host)
        wait_until(lambda: (self.folder / "pid").exists() or self._server.process.poll() is not None, "nginx runs or has failed")
        if self._server.process.poll() is not None:
            raise AssertionError(self._server.output())

    def close(self) -> None:
        self._server.stop()

    def requests(self) -> list[tuple[int, int, str]]:
        """The status, the size of the body and the target of each finished request."""
        return [(int(status), int(size), target) for status, size, target in map(str.split, (self.folder / "requests").read_text().splitlines())]
