"""A small object store that is strict about Amazon's Signature Version 4, which it computes by itself."""

import datetime
import gzip
import hashlib
import hmac
import re
import threading
import urllib.parse
from xml.sax.saxutils import escape

from .mock_http import KeepAliveHandler, MockServer

_ALGORITHM = "AWS4-HMAC-SHA256"
_FORM = "%Y%m%dT%H%M%SZ"


def _quoted(text):
    return urllib.parse.quote(text, safe="-_.~")


def signature(secret, region, method, path, query, headers, signed, stamp, payload):
    """Of a request as it came: `path` as it stands in the request, `query` pairs, `headers` with lower-case names."""
    canonical = "\n".join([
        method, path, "&".join(f"{_quoted(name)}={_quoted(value)}" for name, value in sorted(query)),
        *(f"{name}:{' '.join(headers[name].split())}" for name in signed), "", ";".join(signed), payload])
    scope = f"{stamp[:8]}/{region}/s3/aws4_request"
    text = "\n".join([_ALGORITHM, stamp, scope, hashlib.sha256(canonical.encode()).hexdigest()])
    key = f"AWS4{secret}".encode()
    for part in (stamp[:8], region, "s3", "aws4_request", text):
        key = hmac.new(key, part.encode(), hashlib.sha256).digest()
    return key.hex()


class _Refusal(Exception):
    """The Code of S3's error document; its status is 403 unless said otherwise."""

    def __init__(self, code, status=403, message=""):
        super().__init__(code)
        self.code, self.status, self.message = code, status, message


class ObjectStore:
    """Objects in memory below /BUCKET/KEY; those whose bucket is in `public` are for everybody. `asked` keeps (method, path, how)."""

    def __init__(self, key="AKID", secret="s3cr/et+", region="hall-1", token=None, at=("127.0.0.1", 0)):
        self.key, self.secret, self.region, self.token = key, secret, region, token
        self.objects, self.public, self.asked = {}, set(), []
        self.after_bytes = None  # called once, when the first half of an object is sent
        # What happens to the next requests for more than one byte: None (nothing), an error's (code, status), or "break" (the
        # connection ends in the middle of the answer). `look_faults` is the same for requests for the first byte.
        self.faults, self.look_faults = [], []
        self.ranges = []  # (Range, If-Match) of the requests for more than one byte
        self.etags, self.headers = {}, {}  # by path: the ETag if it is not to be the MD5 digest, and further response headers
        self.checksums = {}  # by path: the headers that a request for the whole object gets with x-amz-checksum-mode
        self.names_region = False  # as Amazon does, when it refuses the signature for another one
        self.virtual_only = self.requester_pays = False
        self.decompresses = False  # objects with Content-Encoding, as Google does unless the request accepts gzip
        self.partial_status = 206  # `rclone serve s3` sends 200
        self.page_size = 1000
        self.edit_page = lambda page: page  # may change the XML of a listing
        self.body_bytes = 0  # of the responses with content
        self._lock = threading.Lock()
        store = self

        class Handler(KeepAliveHandler):
            def do_GET(self):
                store._get(self)

            do_HEAD = do_GET

        self._server = MockServer(Handler, at)
        host, port = self._server.server_address
        self.endpoint = f"http://{host}" if port == 80 else f"http://{host}:{port}"

    def close(self):
        self._server.close()

    def environment(self):
        """As the tools of AWS take it."""
        more = {"AWS_SESSION_TOKEN": self.token} if self.token else {}
        return {"AWS_ENDPOINT_URL": self.endpoint, "AWS_REGION": self.region, "AWS_ACCESS_KEY_ID": self.key,
                "AWS_SECRET_ACCESS_KEY": self.secret, "AWS_EC2_METADATA_DISABLED": "true", **more}

    def _get(self, handler):
        parts = urllib.parse.urlsplit(handler.path)
        query = urllib.parse.parse_qsl(parts.query, keep_blank_values=True)
        headers = {name.lower(): value for name, value in handler.headers.items()}
        try:
            bucket = re.match(r"([a-z]+)\.", headers["host"])
            if self.virtual_only and not bucket:
                raise _Refusal("SecondLevelDomainForbidden")
            how = self._verify(handler.command, parts.path, query, headers)
            if self.requester_pays and (how == "not at all" or headers.get("x-amz-request-payer") != "requester"):
                raise _Refusal("AccessDenied")
            self.asked.append((handler.command, parts.path, how))
            self._send(handler, f"/{bucket[1]}{parts.path}" if self.virtual_only else parts.path, how, dict(query))
        except _Refusal as refusal:
            self.asked.append((handler.command, parts.path, refusal.code))
            details = f"<Message>{escape(refusal.message)}</Message>" if refusal.message else ""
            if self.names_region and refusal.code == "AuthorizationHeaderMalformed":
                details += f"<Region>{self.region}</Region>"
            body = f"<?xml version='1.0'?><Error><Code>{refusal.code}</Code>{details}</Error>".encode()
            handler.reply(refusal.status, body)

    def _verify(self, method, path, query, headers):
        """How the request is signed: "header", "query" or "not at all"."""
        fields = dict(query)
        if "X-Amz-Signature" in fields:
            given = fields["X-Amz-Signature"]
            credential, stamp, how, payload = fields["X-Amz-Credential"], fields["X-Amz-Date"], "query", "UNSIGNED-PAYLOAD"
            signed, token = fields["X-Amz-SignedHeaders"].split(";"), fields.get("X-Amz-Security-Token")
            query = [pair for pair in query if pair[0] != "X-Amz-Signature"]
            allowed = int(fields["X-Amz-Expires"])
        elif "authorization" in headers:
            found = re.fullmatch(rf"{_ALGORITHM} Credential=([^,]+), ?SignedHeaders=([^,]+), ?Signature=([0-9a-f]{{64}})", headers["authorization"])
            if not found:
                raise _Refusal("AuthorizationHeaderMalformed", 400)
            credential, signed, given = found[1], found[2].split(";"), found[3]
            stamp, how, payload, token = headers["x-amz-date"], "header", headers["x-amz-content-sha256"], headers.get("x-amz-security-token")
            allowed = 15 * 60
            if {name for name in headers if name.startswith("x-amz-")} - set(signed):
                raise _Refusal("AccessDenied")  # a header of theirs that is not signed
        else:
            return "not at all"
        if self.names_region and credential.split("/")[2] != self.region:
            raise _Refusal("AuthorizationHeaderMalformed", 400, f"the region is wrong; expecting '{self.region}'")
        if credential != f"{self.key}/{stamp[:8]}/{self.region}/s3/aws4_request" or "host" not in signed:
            raise _Refusal("InvalidAccessKeyId")
        if token != self.token:
            raise _Refusal("InvalidToken", 400)
        age = datetime.datetime.now(datetime.timezone.utc) - datetime.datetime.strptime(stamp, _FORM).replace(tzinfo=datetime.timezone.utc)
        if not -15 * 60 < age.total_seconds() < allowed:
            raise _Refusal("RequestTimeTooSkewed")
        if not hmac.compare_digest(given, signature(self.secret, self.region, method, path, query, headers, signed, stamp, payload)):
            raise _Refusal("SignatureDoesNotMatch")
        return how

    def _etag(self, path, data):
        return f'"{self.etags.get(path) or hashlib.md5(data).hexdigest()}"'

    def _list(self, handler, bucket, query):
        after = query.get("continuation-token", "").removeprefix("+/=")
        paths = sorted(path for path in self.objects if path.startswith(bucket + query.get("prefix", "")) and path > after)
        page, more = paths[:self.page_size], len(paths) > self.page_size
        parts = [f"<Contents><Key>{urllib.parse.quote_plus(path.removeprefix(bucket), '/')}</Key><ETag>{self._etag(path, self.objects[path])}</ETag>"
                 f"<Size>{len(self.objects[path])}</Size></Contents>".replace('"', "&quot;") for path in page]
        parts.append(f"<EncodingType>{query['encoding-type']}</EncodingType><IsTruncated>{str(more).lower()}</IsTruncated>")
        if more:
            parts.append(f"<NextContinuationToken>+/={escape(page[-1])}</NextContinuationToken>")
        body = self.edit_page(f"<?xml version='1.0'?><ListBucketResult>{''.join(parts)}</ListBucketResult>").encode()
        handler.reply(200, body)

    def _send_head(self, handler, key, size, etag):
        handler.send_response(200)
        checksums = self.checksums.get(key, {}) if handler.headers.get("x-amz-checksum-mode") == "ENABLED" else {}
        for name, value in {"Content-Length": size, "ETag": etag, **self.headers.get(key, {}), **checksums}.items():
            handler.send_header(name, value)
        handler.end_headers()

    def _send_decompressed(self, handler, data, etag):
        """Without a length and without ranges."""
        handler.send_response(200)
        handler.send_header("ETag", etag)
        handler.send_header("Connection", "close")
        handler.end_headers()
        handler.wfile.write(gzip.decompress(data))

    def _send(self, handler, path, how, query):
        key = urllib.parse.unquote(path)
        if how == "not at all" and key.split("/")[1] not in self.public:
            raise _Refusal("AccessDenied")
        if query.get("list-type") == "2":
            self._list(handler, key, query)
            return
        data = self.objects.get(key)
        if data is None:
            raise _Refusal("NoSuchKey", 404)
        etag = self._etag(key, data)  # a test may replace the object during the answer
        if handler.headers.get("If-None-Match") == etag:
            handler.send_response(304)
            handler.send_header("ETag", etag)
            handler.end_headers()
            return
        if handler.command == "HEAD":
            if handler.headers.get("If-Match", etag) != etag:
                raise _Refusal("PreconditionFailed", 412)
            self._send_head(handler, key, len(data), etag)
            return
        if self.decompresses and "Content-Encoding" in self.headers.get(key, {}) and "gzip" not in handler.headers.get("Accept-Encoding", ""):
            self._send_decompressed(handler, data, etag)
            return
        is_look = handler.headers.get("Range") == "bytes=0-0"
        faults = self.look_faults if is_look else self.faults
        fault = faults.pop(0) if faults else None
        if not is_look:
            self.ranges.append((handler.headers.get("Range"), handler.headers.get("If-Match")))
        if fault and fault != "break":
            raise _Refusal(*fault)
        if handler.headers.get("If-Match", etag) != etag:
            raise _Refusal("PreconditionFailed", 412)
        begin, end, status = 0, len(data), 200
        asked = re.fullmatch(r"bytes=(\d+)-(\d*)", handler.headers.get("Range", ""))
        if asked:
            begin, end, status = int(asked[1]), min(int(asked[2] or len(data)) + 1, len(data)), self.partial_status
            if begin >= len(data):
                raise _Refusal("InvalidRange", 416)
        body = memoryview(data)[begin:end]
        with self._lock:
            self.body_bytes += len(body)
        handler.send_response(status)
        for name, value in self.headers.get(key, {}).items():
            handler.send_header(name, value)
        handler.send_header("Content-Length", str(len(body)))
        handler.send_header("ETag", etag)
        handler.send_header("Accept-Ranges", "bytes")
        if asked:
            handler.send_header("Content-Range", f"bytes {begin}-{end - 1}/{len(data)}")
        handler.end_headers()
        half = len(body) // 2
        try:
            handler.wfile.write(body[:half])
            if not asked and self.after_bytes:
                happens, self.after_bytes = self.after_bytes, None
                happens()
            if fault:
                handler.close_connection = True
            else:
                handler.wfile.write(body[half:])
        except (BrokenPipeError, ConnectionResetError):
            handler.close_connection = True
