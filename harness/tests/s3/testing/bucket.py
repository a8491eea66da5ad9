"""A bucket in memory, on loopback. Without switches it keeps S3's promises.

A bug acts on every request that it concerns, or on a large share of them, and one that needs a race
waits for a rival. So no test waits for luck.
"""
import hashlib
import itertools
import random
import threading
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import parse_qsl, unquote, urlsplit

NAME = "shop"
GAP = 0.05  # seconds for which a request waits for a rival


def etag(body):
    return f'"{hashlib.md5(body).hexdigest()}"'


def xml(root, *parts, **fields):
    inner = "".join(f"<{name}>{value}</{name}>" for name, value in fields.items())
    return f"<{root}>{inner}{''.join(parts)}</{root}>"


def error(status, code):
    return status, xml("Error", Code=code)


class Bucket(ThreadingHTTPServer):
    request_queue_size = 128

    def __init__(self, *switches):
        super().__init__(("127.0.0.1", 0), Handler)
        self.switches, self.lock = set(switches), threading.Condition()
        self.numbers, self.random = itertools.count(), random.Random(1)
        self.late = None  # a key, and when it will be written
        self.etags, self.changed = {}, {}  # of each key's last change
        self.deciding, self.lagging = [], set()  # keys between condition and write; stale keys
        self.versions = {"neighbour": [("v", b"77")]}  # the newest last; a delete has no body
        self.uploads = {"theirs": ("neighbour", {})}
        self.before = {}  # what each key held before its last change
        self.requests, self.logins, self.most_parts = 0, set(), 0
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def __exit__(self, *_):
        self.shutdown()
        self.server_close()

    def handle_error(self, *_):
        """Clients hang up under faults."""

    def url(self):
        return f"http://localhost:{self.server_address[1]}" + (
            "" if "in-host" in self.switches else f"/{NAME}")

    def contents(self):
        return sorted(self.versions), sorted(self.uploads)

    def has(self, *switches):
        return not self.switches.isdisjoint(switches)

    def chance(self, switch, share):
        return switch in self.switches and self.random.random() < share

    def body_of(self, key):
        return self.versions.get(key, [(None, None)])[-1][1]

    def store(self, key, body):
        self.before[key] = self.body_of(key), self.etags.get(key)
        if "versions" not in self.switches:
            self.versions.pop(key, None)
        if body is not None or "versions" in self.switches:
            self.versions.setdefault(key, []).append((f"v{next(self.numbers):06}", body))
        self.etags[key] = self.new_etag(body or b"")
        self.changed[key] = time.monotonic()
        self.lock.notify_all()

    def new_etag(self, body):
        if self.has("etag-of-length"):
            return etag(b"%d" % len(body))
        opaque = self.has("opaque-etags", "changing-etags")
        return etag(b"#%d" % next(self.numbers) if opaque else body)

    def await_change(self, key):
        """Lets other requests in, until one has changed the object."""
        last = self.changed.get(key)
        self.lock.wait_for(lambda: self.changed.get(key) != last, GAP)

    def is_too_soon(self, key):
        if not self.has("one-write-a-second", "one-attempt-a-second"):
            return False
        if time.monotonic() < self.changed.get(key, -1) + 1:
            return True
        if self.has("one-attempt-a-second"):
            self.changed[key] = time.monotonic()
        return False

    def serve(self, method, key, query, headers, body):
        self.requests += 1
        if self.late and time.monotonic() > self.late[1]:
            self.store(self.late[0], b"1")
            self.late = None
        self.logins.add((headers["Authorization"].split("Credential=")[1].split("/")[0],
                         headers["Authorization"].split("/")[2], headers["X-Amz-Security-Token"]))
        if any(f"denies-{name}" in self.switches for name in [*query, method, "all"]):
            return error(403, "AccessDenied")
        if self.chance("throttles", 1 / 7):
            return error(503, "SlowDown")
        if not key:
            return self.about_bucket(query)
        if method == "DELETE" and not key.endswith("owner"):
            if "keeps-objects" in self.switches:
                return error(500, "InternalError")
            if self.chance("throttles-deletes", 1 / 3):
                return error(503, "SlowDown")
            if self.has("late-write"):  # as from a PUT that has outlived its client
                self.switches.remove("late-write")
                self.late = key + "-late", time.monotonic() + 1
        if method == "GET":
            return self.get(key)
        if "uploads" in query:
            if self.has("no-uploads"):
                return error(501, "NotImplemented")
            upload = f"u{next(self.numbers)}"
            self.uploads[upload] = key, {}
            return 200, xml("InitiateMultipartUploadResult", UploadId=upload)
        if "partNumber" not in query and self.is_too_soon(key):
            return error(429, "TooManyRequests")
        if "uploadId" in query:
            return self.about_upload(method, key, query, headers, body)
        answer = self.put(key, headers, body) if method == "PUT" else self.delete(key, query)
        return error(503, "SlowDown") if self.chance("fails-after-writes", 1 / 15) else answer

    def get(self, key):
        found, tag = self.body_of(key), self.etags.get(key)
        # Only the first read after a change is stale. A write that never shows would be lost.
        if (self.has("stale-reads") or key in self.lagging) and key in self.before:
            found, tag = self.before.pop(key)
        if self.has("etag-of-next-version") and found:
            self.await_change(key)
            tag = self.etags[key] if self.body_of(key) else tag
        if found is None:
            hidden = self.has("hides-absence") or self.has("hides-deleted") and key in self.changed
            return error(403, "AccessDenied") if hidden else error(404, "NoSuchKey")
        if found == self.body_of(key) and self.chance("changing-etags", 1 / 10):
            self.etags[key] = self.new_etag(found)
        if self.chance("damages-reads", 1 / 10):
            found = found[:-1] + bytes([found[-1] ^ 1])
        return 200, found, tag

    def delete(self, key, query):
        if "versionId" in query:
            self.versions[key] = [one for one in self.versions.get(key, [])
                                  if one[0] != query["versionId"]]
            self.versions = {name: kept for name, kept in self.versions.items() if kept}
            return 204, b""
        if not self.has("deletes-skip-lock", "check-then-store"):
            self.lock.wait_for(lambda: key not in self.deciding)
        if self.has("absent-deletes-fail") and self.body_of(key) is None:
            return error(404, "NoSuchKey")
        self.lagging.discard(key)
        self.store(key, None)
        return 204, b""

    def refusal(self, key, match, create):
        old = self.body_of(key)
        if match and not self.has("ignores-if-match"):
            if old is None and not self.has("if-match-on-absent"):
                return error(404, "NoSuchKey")
            if old and match != self.etags[key] or self.has("refuses-if-match"):
                return error(412, "PreconditionFailed")
        exists = old is not None or self.has("marker-blocks-create") and key in self.before
        if create and exists and not self.has("ignores-if-none-match"):
            return error(412, "PreconditionFailed")
        return None

    def put(self, key, headers, body, in_parts=False):
        match, create = headers["If-Match"], headers["If-None-Match"]
        if in_parts and self.has("parts-ignore-conditions"):
            match = create = None
        if match and "no-if-match" in self.switches:
            return error(501, "NotImplemented")
        conditional = bool(match or create)
        if conditional and key in self.deciding and self.chance("conflicts", 1 / 2):
            return error(409, "ConditionalRequestConflict")
        if not self.has("check-then-store") and (conditional or not self.has("puts-skip-lock")):
            self.lock.wait_for(lambda: key not in self.deciding)
        refusal = self.refusal(key, match, create)
        if refusal and not self.chance("refused-puts-happen", 1 / 2):
            return refusal
        if conditional and self.has("conflicts", "check-then-store", "puts-skip-lock",
                                    "deletes-skip-lock"):
            self.deciding.append(key)
            self.await_change(key)
            self.deciding.remove(key)
        lost = (self.has("loses-k0") and key.endswith("_k0")
                or self.has("loses-overwrites") and self.body_of(key) is not None)
        if conditional or not lost:
            self.store(key, body)
        self.lagging.discard(key)
        if self.has("stale-after-conditions") and conditional or (
                self.has("stale-after-uploads") and in_parts):
            self.lagging.add(key)
        return refusal or (200, b"", self.etags.get(key))

    def about_upload(self, method, key, query, headers, body):
        if method == "DELETE" and self.has("denies-abort"):
            return error(403, "AccessDenied")
        if query["uploadId"] not in self.uploads:
            return error(404, "NoSuchUpload")
        parts = self.uploads[query["uploadId"]][1]
        if method == "PUT":
            parts[int(query["partNumber"])] = body
            return 200, b"", etag(body)
        if method == "POST":
            self.most_parts = max(self.most_parts, len(parts))
            whole = b"".join(parts[number] for number in sorted(parts))
            if (answer := self.put(key, headers, whole, in_parts=True))[0] != 200:
                return answer
        self.uploads.pop(query["uploadId"], None)
        return 200, xml("CompleteMultipartUploadResult", ETag=self.etags.get(key))

    def about_bucket(self, query):
        keys = sorted(key for key in self.versions if key.startswith(query.get("prefix", "")))
        if "versioning" in query:
            status = {"Status": "Enabled"} if "versions" in self.switches else {}
            return 200, xml("VersioningConfiguration", **status)
        if "object-lock" in query and "locks" in self.switches:
            return 200, xml("ObjectLockConfiguration",
                            xml("Rule", xml("DefaultRetention", Mode="COMPLIANCE", Days=1)))
        if "object-lock" in query:
            return error(404, "ObjectLockConfigurationNotFoundError")
        if "uploads" in query:  # Like MinIO, it takes the prefix for a whole key.
            return 200, xml("ListMultipartUploadsResult", *(
                xml("Upload", Key=key, UploadId=upload) for upload, (key, _) in self.uploads.items()
                if key == query["prefix"]))
        if "versions" in query:
            return 200, xml("ListVersionsResult", *(
                xml("DeleteMarker" if body is None else "Version", Key=key, VersionId=version)
                for key in keys for version, body in self.versions[key]))
        return self.page([key for key in keys if self.body_of(key) is not None], query)

    def page(self, keys, query):
        after = query.get("continuation-token", " ").partition(" ")[2]
        keys = [key for key in keys if key > after or self.has("ignores-token")]
        if "late-listing" in self.switches and query["prefix"].endswith("/") and keys:
            keys.remove(max(keys, key=lambda key: self.versions[key][-1][0]))
        most = int(query["max-keys"])
        if self.has("short-pages"):
            most = min(most, self.random.choice([0, 2, 5, 5]))
        page = keys[:most]
        if after and self.has("empty-pages-for-ever"):
            page = []
        token = f"{next(self.numbers)} {page[-1] if page else after}"
        if after and self.has("same-token"):
            token = query["continuation-token"]
        more = {} if page == keys or self.has("hides-truncation") and page else {
            "IsTruncated": "true", "NextContinuationToken": "" if self.has("no-token") else token}
        return 200, xml("ListBucketResult", *(xml("Contents", Key=key) for key in page),
                        Name=NAME, **more)


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def log_message(self, *_):
        pass

    def answer(self, status, body, tag=None):
        body = body.encode() if isinstance(body, str) else body
        self.send_response(status)
        self.send_header("Content-Length", str(len(body)))
        if tag:
            self.send_header("ETag", tag)
        self.end_headers()
        self.wfile.write(body)

    def do_GET(self):
        url, length = urlsplit(self.path), int(self.headers.get("Content-Length", 0))
        body, key = self.rfile.read(length), unquote(url.path[1:])
        if len(body) < length:
            return
        if "in-host" not in self.server.switches:
            name, _, key = key.partition("/")
            if name != NAME:
                return self.answer(*(error(404, "NoSuchBucket") if name else
                                     (200, xml("ListAllMyBucketsResult"))))
        with self.server.lock:
            answer = self.server.serve(self.command, key, dict(parse_qsl(url.query, True)),
                                       self.headers, body)
            self.server.lock.notify_all()
        self.answer(*answer)

    do_PUT = do_POST = do_DELETE = do_GET
