"""`shoal-tracker` and `shoal daemon` as child processes, for all tests and benchmarks."""

import os
import re
import signal
import tempfile
import urllib.parse
import weakref

from .bittorrent import bdecode, peer_id
from .processes import Background, wait_until
from .tools import program
from .web import RpcClient, WebClient

NO_DISCOVERY = ("--no-dht", "--no-lsd")
LOOPBACK = ("--listen", "127.0.0.1:0", *NO_DISCOVERY, "--rpc-listen", "127.0.0.1:0")


class Server(Background, WebClient):
    """Starts at once, and is stopped by `stop()` or at the end of a `with` block. Requests go to the first of its `addresses`.

    @param log          the file for its output, which each start overwrites; None: a temporary one
    @param host         the test host that it runs on
    @param programs     the directory of the program; None: SHOAL_BIN
    @param prefix       a command that runs it, such as taskset
    @param environment  variables in addition to those of `env`, or else to those of this process
    @param wait         False: return before it listens; `wait_until_ready()` then finds its port
    @param popen        options of subprocess.Popen, such as `cwd` and `env`
    """

    COMMAND: tuple[str, ...]
    READY: str  # the log message that names an address
    PORT_OPTION: str  # each use of it adds an address

    def __init__(self, options, *, log=None, host=None, programs=None, prefix=(), environment=None, wait=True, **popen):
        WebClient.__init__(self, None, host=host)
        self.options = [str(option) for option in options]
        self.log = log or self._temporary_log()
        self.programs, self.prefix, self.environment = programs, prefix, environment
        self._popen = popen
        self.start(wait)

    def start(self, wait=True):
        """Starts it again after `stop()`, with the present values of its attributes."""
        name, *words = self.COMMAND
        env = {**self._popen.get("env", os.environ), **(self.environment or {})}
        Background.__init__(self, [*self.prefix, program(name, self.programs), *words, *self.options], self.log, self.host,
                            **{**self._popen, "env": env})
        self._lines_read = 0
        if wait:
            try:
                self.wait_until_ready()
            except BaseException:
                self.stop(signal.SIGKILL)
                raise

    def wait_until_ready(self):
        line = rf'{self.READY}(?: address=|".*"address":")([^\s"]+)'  # in a text log or a JSON log
        self.wait_for(r"[\s\S]*".join([line] * max(1, self.options.count(self.PORT_OPTION))))
        self.addresses = re.findall(line, self.output())
        address, port = _split(self.addresses[0])
        self.address, self.port = {"0.0.0.0": "127.0.0.1", "::": "127.0.0.1"}.get(address, address), port

    def restart(self, how=signal.SIGTERM):
        self.stop(how)
        self.start()

    def reload(self):
        self.process.send_signal(signal.SIGHUP)

    def unread_lines(self):
        """Returns the complete lines of the log after the one that `next_line` returned last."""
        return self.output().split("\n")[self._lines_read:-1]

    def next_line(self, text):
        """Waits for the next line of the log that contains `text`, and returns it."""
        def find():
            ended = self.process.poll() is not None
            for line in self.unread_lines():
                self._lines_read += 1
                if text in line:
                    return line
            assert not ended, f"the log ended without {text!r}:\n{self.output()}"
        return wait_until(find, f"a log line with {text!r}")

    def _temporary_log(self):
        descriptor, path = tempfile.mkstemp(prefix="shoal-", suffix=".log")
        os.close(descriptor)
        weakref.finalize(self, os.unlink, path)
        return path


class Tracker(Server):
    """`shoal-tracker`.

    @param listen  its addresses; None: a free port of loopback, or the program's default on a test host
    @param db      None: the program's default
    """

    COMMAND, READY, PORT_OPTION = ("shoal-tracker",), "listening", "--listen"

    def __init__(self, *options, listen=None, db=":memory:", host=None, **more):
        if listen is None:
            listen = () if host else ("127.0.0.1:0",)
        addresses = [word for address in listen for word in ("--listen", address)]
        super().__init__([*addresses, *(("--db", db) if db else ()), *options], host=host, **more)

    @property
    def url(self):
        return f"http://{self.host.address}:{self.port}" if self.host else f"http://{self.addresses[0]}"

    @property
    def announce_url(self):
        return f"{self.url}/announce"

    def exchange(self, data, address=None):
        """Sends raw bytes, and returns all that arrives until the tracker closes the connection."""
        client = WebClient(*reversed(_split(address)), self.host) if address else self
        with client.connect().sock as connection, connection.makefile("rb") as answer:
            connection.sendall(data if isinstance(data, bytes) else data.encode())
            return answer.read()

    def get(self, path, headers="", address=None):
        """Returns the status, head and body of an HTTP/1.0 request whose path and header lines are sent unchanged."""
        head, _, body = self.exchange(f"GET {path} HTTP/1.0\r\n{headers}\r\n", address).partition(b"\r\n\r\n")
        return int(head.split()[1]), head.decode(), body

    def announce(self, number=1, info_hash=b"a" * 20, address=None, path="/announce", headers="", **fields):
        """Returns the decoded answer to an announce of peer `number`. A field that is None is left out."""
        query = {"info_hash": info_hash, "peer_id": peer_id(number), "port": 6000 + number, "left": 100, **fields}
        return self._ask(path, [(name, value) for name, value in query.items() if value is not None], headers, address)

    def scrape(self, *hashes):
        return self._ask("/scrape", [("info_hash", one) for one in hashes])

    def _ask(self, path, query, *more):
        status, head, body = self.get(f"{path}?{urllib.parse.urlencode(query, quote_via=urllib.parse.quote)}", *more)
        assert status == 200, head
        return bdecode(body)


class Daemon(Server, RpcClient):
    """`shoal daemon`, whose `port` is its control port.

    @param state, downloads  its directories; None: the program's default
    @param network           its options for addresses and discovery; None: LOOPBACK, or the program's defaults on a test host
    """

    COMMAND, READY, PORT_OPTION = ("shoal", "daemon"), "control port", "--rpc-listen"

    def __init__(self, state, downloads, *options, network=None, host=None, **more):
        if network is None:
            network = () if host else LOOPBACK
        directories = [*(("--state-dir", state) if state else ()), *(("--download-dir", downloads) if downloads else ())]
        super().__init__([*directories, *network, *options], host=host, **more)

    def start(self, wait=True):
        self.session_id = None
        super().start(wait)

    @property
    def rpc_address(self):
        """The value for the option --rpc."""
        return f"{self.address}:{self.port}"


def _split(address):
    host, _, port = address.rpartition(":")
    return host.strip("[]"), int(port)
