"""HTTP requests to a server on loopback or on a test host."""

import contextlib
import http.client
import json
import re
import typing

from . import namespaces
from .processes import PATIENCE


def bearer(token):
    return {"Authorization": f"Bearer {token}"}


class Response(typing.NamedTuple):
    status: int
    headers: http.client.HTTPMessage
    body: bytes

    @property
    def text(self):
        return self.body.decode()

    def json(self):
        return json.loads(self.body)


class WebClient:
    """Sends requests from the namespace of `host`, if there is one. `tls` is an ssl.SSLContext for HTTPS. It uses no proxy."""

    def __init__(self, port, address="127.0.0.1", host=None, tls=None):
        self.port, self.address, self.host, self.tls = port, address, host, tls

    def connect(self):
        if self.tls:
            connection = http.client.HTTPSConnection(self.address, self.port, timeout=PATIENCE, context=self.tls)
        else:
            connection = http.client.HTTPConnection(self.address, self.port, timeout=PATIENCE)
        with namespaces.inside(self.host.namespace) if self.host else contextlib.nullcontext():
            connection.connect()
        return connection

    @contextlib.contextmanager
    def open(self, path, method="GET", body=None, headers=None):
        """Yields the response with its body unread, on a connection of its own."""
        with contextlib.closing(self.connect()) as connection:
            connection.request(method, path, body, headers or {})
            with connection.getresponse() as response:
                yield response

    def request(self, path, method="GET", body=None, headers=None):
        """Returns the response, whatever its status. Of an event stream it has only the first event."""
        with self.open(path, method, body, headers) as response:
            is_stream = response.getheader("Content-Type") == "text/event-stream"
            return Response(response.status, response.headers, response.readline() + response.readline() if is_stream else response.read())

    def fetch(self, path, method="GET", body=None, headers=None):
        """Returns the response, which must be a success."""
        response = self.request(path, method, body, headers)
        if response.status >= 300:
            raise AssertionError(f"{method} {path}: {response.status} {response.body}")
        return response

    def metric(self, name):
        """Returns the value of a Prometheus sample, which must exist. `name` includes the labels."""
        found = re.search(rf"^{re.escape(name)} (\S+)$", self.fetch("/metrics").text, re.MULTILINE)
        if not found:
            raise AssertionError(f"there is no metric {name}")
        return int(found[1]) if found[1].isdigit() else float(found[1])


class RpcClient(WebClient):
    """A client of the Transmission RPC. In the name of a keyword argument, an underscore stands for a hyphen."""

    session_id = None

    def post(self, body, **headers):
        """Returns the response to one request, to which no session id is added."""
        return self.request("/transmission/rpc", "POST", body.encode(), _with_hyphens(headers))

    def rpc_answer(self, method, arguments=None, **named):
        """Returns the whole answer, whatever its result. The session id is requested once, as clients do."""
        body = json.dumps({"method": method, "arguments": {**(arguments or {}), **_with_hyphens(named)}})
        if self.session_id is None:
            challenge = self.post(body)
            assert challenge.status == 409, challenge
            self.session_id = challenge.headers["X-Transmission-Session-Id"]
        response = self.post(body, X_Transmission_Session_Id=self.session_id)
        assert response.status == 200, response
        return response.json()

    def rpc(self, method, arguments=None, **named):
        """Returns the arguments of the answer, which must be a success."""
        answer = self.rpc_answer(method, arguments, **named)
        if answer["result"] != "success":
            raise AssertionError(f"{method} {arguments or named}: {answer['result']}")
        return answer["arguments"]


def _with_hyphens(named):
    return {name.replace("_", "-"): value for name, value in named.items()}
