"""One connection to one bucket. botocore only signs the requests. So no write is sent twice, and no
redirection or proxy leads to a server that the user has not named."""
from __future__ import annotations

import http.client
import select
import time
from typing import Callable, Iterator, Mapping, NamedTuple
from urllib.parse import quote, urlsplit
from xml.etree import ElementTree

import cleave_access as access
from botocore.auth import S3SigV4Auth
from botocore.awsrequest import AWSRequest

from .login import authority, login, region

Query = Mapping[str, object]
# An empty object of this name and a key says that the key may have open uploads. MinIO lists
# uploads only by their whole key, so the clean-up must know the keys.
UPLOADS = f"{access.RUN_PREFIX}uploads/"
MOST_EMPTY_PAGES = 1000
PAUSES_OF_PAGE = (0.01, 0.02, 0.04)  # seconds


class Reply(NamedTuple):
    etag: str
    body: bytes

    def xml(self, root: str) -> ElementTree.Element:
        """A server that does not know a request may answer another one instead."""
        page = _parsed(self.body)
        if page is None or page.tag.rpartition("}")[2] != root:
            raise OtherAnswer(f"the answer is no {root}: {self.body[:200]!r}")
        return page


class OtherAnswer(Exception):
    """The status says success, but the body does not belong to the request."""


class Endless(OtherAnswer):
    """The pages of a listing lead to no last one."""


class NotSent(ConnectionError):
    """There was no connection."""


class StoreError(Exception):
    """Its text leaves out the rest of the body, which may repeat the request with its token."""

    def __init__(self, request: str, reply: http.client.HTTPResponse, body: bytes) -> None:
        page = _parsed(body)
        self.status, self.code = reply.status, text_at(page, "Code")
        self.region = reply.getheader("x-amz-bucket-region") or text_at(page, "Region")
        words = f"{request}: {self.status} {self.code or reply.reason}: {text_at(page, 'Message')}"
        super().__init__(words.removesuffix(": "))
        self.absent = self.code == "NoSuchKey"  # Another 404 says nothing about the object.


def is_throttled(error: BaseException) -> bool:
    return isinstance(error, StoreError) and error.status in (429, 503)


def _parsed(body: bytes) -> ElementTree.Element | None:
    try:
        return ElementTree.fromstring(body.strip())
    except ElementTree.ParseError:
        return None


def text_at(element: ElementTree.Element | None, name: str) -> str:
    return "" if element is None else element.findtext(f"{{*}}{name}", "")


class Bucket:
    def __init__(self, seconds: Callable[[], float], url: str = "") -> None:
        """`url` is that of a local cluster. `seconds` gives the time limit of each request."""
        self.seconds = seconds
        self.name = (access.PLACE if access.HOST else urlsplit(url).path).strip("/")
        server = (access.SERVER if access.HOST else urlsplit(url).netloc).removesuffix(":0")
        self.host = server.removesuffix(":443" if access.TLS else ":80")
        self.http = http.client.HTTPConnection(self.host)
        if access.TLS:
            self.http = http.client.HTTPSConnection(self.host,
                                                    context=access.tls_context(authority()))

    def close(self) -> None:
        self.http.close()

    def connect(self) -> None:
        # An idle connection is readable only if the server has closed it.
        if self.http.sock and select.select([self.http.sock], [], [], 0)[0]:
            self.close()
        self.http.timeout = max(self.seconds(), 0.001)
        try:
            if not self.http.sock:
                self.http.connect()
        except OSError as error:
            self.close()
            raise NotSent(f"{self.host}: {error}") from error
        self.http.sock.settimeout(self.http.timeout)

    def ask(self, method: str, key: str = "", query: Query | None = None, body: bytes = b"",
            headers: Mapping[str, str] | None = None) -> Reply:
        """Without a key it asks the bucket itself. Raises StoreError unless it has succeeded."""
        if method != "GET" and access.HOST and not key.startswith(access.RUN_PREFIX or "\0"):
            raise ValueError(f"{key!r} does not belong to this run")
        path = quote("/" + "/".join(filter(None, [self.name, key])))
        if query:
            path += "?" + "&".join(f"{k}={quote(str(v), safe='')}" for k, v in query.items())
        request = AWSRequest(method, f"{'https' if access.TLS else 'http'}://{self.host}{path}",
                             {"Host": self.host, **(headers or {})}, body)
        S3SigV4Auth(login(), "s3", region()).add_auth(request)
        self.connect()
        try:
            self.http.request(method, path, body or None, dict(request.headers))
            reply = self.http.getresponse()
            answer = reply.read()
        except BaseException:
            self.close()
            raise
        # The end of an upload can fail after the status 200.
        if reply.status < 300 and not (method == "POST" and text_at(_parsed(answer), "Code")):
            return Reply(reply.getheader("ETag", ""), answer)
        if body:
            self.close()  # MinIO hangs up after it has refused a body, and does not say so.
        names = [name for name, value in (query or {}).items() if value == ""]
        raise StoreError(" ".join([method, *(f"?{name}" for name in names),
                                   *(f"with {name}" for name in headers or {})]), reply, answer)

    def page(self, root: str, query: Query) -> ElementTree.Element:
        """Asks again if the store throttles, or a listing of many pages would hardly ever end."""
        for pause in PAUSES_OF_PAGE:
            try:
                return self.ask("GET", query=query).xml(root)
            except StoreError as error:
                if not is_throttled(error) or self.seconds() < 1:
                    raise
            time.sleep(pause)
        return self.ask("GET", query=query).xml(root)

    def pages(self, root: str, query: Query, markers: Mapping[str, str],
              most_empty: int = MOST_EMPTY_PAGES) -> Iterator[ElementTree.Element]:
        """`markers` has the parameters of the next page, each with the element that gives it."""
        onward: dict[str, str] = {}
        listed: set[tuple[str, ...]] = set()
        empty: list[dict[str, str]] = []  # the markers of the empty pages since the last entry
        while True:
            page = self.page(root, {**query, **onward})
            yield page
            if text_at(page, "IsTruncated") != "true":
                return
            following = {name: text for name, element in markers.items()
                         if (text := text_at(page, element))}
            entries = {tuple(text_at(entry, name) for name in ("Key", "VersionId", "UploadId"))
                       for entry in page if text_at(entry, "Key")}
            if not following:
                raise Endless("a truncated page named no further one")
            if entries and entries <= listed or not entries and following in (onward, *empty):
                raise Endless("a page only repeated an earlier one")
            empty = [] if entries else [*empty, following]
            if len(empty) > most_empty:
                raise Endless(f"{len(empty)} pages in a row were empty")
            listed |= entries
            onward = following

    def keys(self, prefix: str, page_size: int = 1000, after: str = "",
             most_empty: int = MOST_EMPTY_PAGES) -> Iterator[str]:
        query = {"list-type": 2, "prefix": prefix, "max-keys": page_size}
        if after:
            query["start-after"] = after
        for page in self.pages("ListBucketResult", query,
                               {"continuation-token": "NextContinuationToken"}, most_empty):
            yield from (text_at(entry, "Key") for entry in page.iterfind("{*}Contents"))

    def uploads(self, prefix: str) -> Iterator[tuple[str, str]]:
        """The keys and ids of the open uploads."""
        markers = {"key-marker": "NextKeyMarker", "upload-id-marker": "NextUploadIdMarker"}
        for page in self.pages("ListMultipartUploadsResult", {"uploads": "", "prefix": prefix},
                               markers):
            for entry in page.iterfind("{*}Upload"):
                yield text_at(entry, "Key"), text_at(entry, "UploadId")
