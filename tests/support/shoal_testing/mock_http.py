"""The base classes of the tests' own HTTP servers."""

import contextlib
import http.server
import socketserver
import ssl
import sys
import threading

from . import namespaces
from .web import with_hyphens


class MockHandler(http.server.BaseHTTPRequestHandler):
    def log_message(self, *_):
        pass

    def read_body(self):
        return self.rfile.read(int(self.headers.get("Content-Length", 0)))

    def reply(self, status, body=b"", **headers):
        """Sends a whole response. In the name of a header, an underscore stands for a hyphen."""
        self.send_response(status)
        for name, value in with_hyphens({"Content_Length": len(body), **headers}).items():
            self.send_header(name, str(value))
        self.end_headers()
        if self.command != "HEAD":
            self.wfile.write(body)


class KeepAliveHandler(MockHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True


class MockServer(socketserver.ThreadingTCPServer):
    """Serves from its construction until `close()` or the end of a `with` block.

    @param host  the test host in whose namespace it listens
    @param tls   the files of a certificate and of its key
    """

    allow_reuse_address = daemon_threads = True
    request_queue_size = 256

    def __init__(self, handler, at=("127.0.0.1", 0), host=None, tls=None):
        with namespaces.inside(host.namespace) if host else contextlib.nullcontext():
            super().__init__(at, handler)
        if tls:
            context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            context.load_cert_chain(*tls)
            self.socket = context.wrap_socket(self.socket, server_side=True, do_handshake_on_connect=False)
        address, self.port = self.server_address
        self.url = f"{'https' if tls else 'http'}://{address}:{self.port}"
        threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()

    def __exit__(self, *_):
        self.close()

    def close(self):
        self.shutdown()
        self.server_close()

    def handle_error(self, request, client_address):
        """Clients may leave in the middle of a request, or refuse the certificate."""
        if not isinstance(sys.exception(), (ConnectionError, ssl.SSLError)):
            super().handle_error(request, client_address)
