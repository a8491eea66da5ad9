"""A bucket in memory, on loopback. Without switches it keeps S3's promises.

Each switch acts on every request that it concerns, so no test waits for luck.
"""
import hashlib
import itertools
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import parse_qsl, unquote, urlsplit

NAME = "shop"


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
        self.switches, self.lock, self.numbers = set(switches), threading.Lock(), itertools.count()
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

    def body_of(self, key):
        return self.versions.get(key, [(None, None)])[-1][1]

    def store(self, key, body):
        self.before[key] = self.body_of(key)
        if "versions" not in self.switches:
            self.versions.pop(key, None)
        if body is not None or "versions" in self.switches:
            self.versions.setdefault(key, []).append((f"v{next(self.numbers):06}", body))

    def serve(self, method, key, query, headers, body):
        self.requests += 1
        self.logins.add((headers["Authorization"].split("Credential=")[1].split("/")[0],
                         headers["Authorization"].split("/")[2], headers["X-Amz-Security-Token"]))
        if any(f"denies-{name}" in self.switches for name in [*query, method, "all"]):
            return error(403, "AccessDenied")
        if not key:
            return self.about_bucket(query)
        if method == "DELETE" and not key.endswith("owner"):
            if "keeps-objects" in self.switches:
                return error(500, "InternalError")
            if "throttles-deletes" in self.switches and self.requests % 3 == 0:
                return error(503, "SlowDown")
        of_run = not key.endswith("owner") and "uploads/" not in key and method != "DELETE"
        if "throttles" in self.switches and of_run and self.requests % 7 == 0:
            return error(503, "SlowDown")
        if "uploads" in query:
            upload = f"u{next(self.numbers)}"
            self.uploads[upload] = key, {}
            return 200, xml("InitiateMultipartUploadResult", UploadId=upload)
        if "uploadId" in query:
            return self.about_upload(method, key, query, headers, body)
        if method == "PUT":
            return self.put(key, headers, body)
        if method == "DELETE" and "versionId" in query:
            self.versions[key] = [one for one in self.versions[key] if one[0] != query["versionId"]]
            self.versions = {name: kept for name, kept in self.versions.items() if kept}
        elif method == "DELETE":
            self.store(key, None)
        if method == "DELETE":
            return 204, b""
        # Only the first read after a change is stale. A write that never shows would be lost.
        stale = "stale-reads" in self.switches and of_run and key in self.before
        found = self.before.pop(key) if stale else self.body_of(key)
        return error(404, "NoSuchKey") if found is None else (200, found, etag(found))

    def put(self, key, headers, body):
        old, match, create = self.body_of(key), headers["If-Match"], headers["If-None-Match"]
        if match and "no-if-match" in self.switches:
            return error(501, "NotImplemented")
        if (match or create) and "throttles" in self.switches and self.requests % 5 == 0:
            return error(409, "ConditionalRequestConflict")
        if match and "ignores-if-match" not in self.switches:
            if old is None:
                return error(404, "NoSuchKey")
            if match != etag(old) or "refuses-if-match" in self.switches:
                return error(412, "PreconditionFailed")
        if create and old is not None and "ignores-if-none-match" not in self.switches:
            return error(412, "PreconditionFailed")
        if not ("loses-k0" in self.switches and key.endswith("_k0") and not (match or create)):
            self.store(key, body)
        return 200, b"", etag(body)

    def about_upload(self, method, key, query, headers, body):
        parts = self.uploads[query["uploadId"]][1]
        if method == "PUT":
            parts[int(query["partNumber"])] = body
            return 200, b"", etag(body)
        if method == "POST":
            self.most_parts = max(self.most_parts, len(parts))
            whole = b"".join(parts[number] for number in sorted(parts))
            if (answer := self.put(key, headers, whole))[0] != 200:
                return answer
        del self.uploads[query["uploadId"]]
        return 200, xml("CompleteMultipartUploadResult", ETag=etag(self.body_of(key) or b""))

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
        keys = [key for key in keys
                if key > query.get("continuation-token", "") and self.body_of(key) is not None]
        if "late-listing" in self.switches and query["prefix"].endswith("/") and keys:
            keys.remove(max(keys, key=lambda key: self.versions[key][-1][0]))
        page = keys[:int(query["max-keys"])]
        more = {"IsTruncated": "true", "NextContinuationToken": page[-1]} if page != keys else {}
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
        self.answer(*answer)

    do_PUT = do_POST = do_DELETE = do_GET
