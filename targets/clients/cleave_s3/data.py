"""The objects of runs in a bucket that the user owns, with their versions and open uploads."""
from __future__ import annotations

import collections
import itertools
import time
from typing import Iterable, Iterator
from xml.etree.ElementTree import Element

import cleave_access as access
from cleave_data import Data, Page, Refusal, main

from .bucket import MOST_EMPTY_PAGES, Endless, NotSent, OtherAnswer, StoreError, text_at
from .login import authority, login, region
from .removal import PatientBucket, Removal, Remover

ADDRESS = ("name the bucket as the path, as in https://HOST/BUCKET, or in the host, as in "
           "https://BUCKET.HOST, and a folder in it with ?prefix=")
KEYS_OF_PAGE = 10_000
# A PUT that waits for its object's lock outlives a killed client, on SeaweedFS by up to 1.7 s.
LATE_WRITES = 2.0  # seconds


class Denied(Exception):
    """The account may not ask that."""


def is_unknown_request(error: Exception) -> bool:
    return not isinstance(error, StoreError) or error.status in (400, 404, 405, 501)


class Objects(Data):
    # A step "." or ".." would lead out of the prefix on a store that tidies paths.
    prefix_pattern = r"([\w=-][\w.=-]*/)*([\w=-][\w.=-]*)?"

    def __init__(self) -> None:
        self.bucket = PatientBucket()
        self.account = f"{login().access_key} (from {login().source})"
        self.removals: dict[str, list[Removal]] = {}  # of each key that was listed
        self.remover = Remover()
        self.endless: Endless | None = None  # if it has cut the last listing short
        if "/" in self.bucket.name:
            raise Refusal(f"the URL's path has more than a bucket: {ADDRESS}")
        # Without a bucket in the URL, a PUT of an object would create a bucket.
        query = {"list-type": 2, "prefix": access.RUN_PREFIX, "max-keys": 1}
        try:
            listed = text_at(self.bucket.ask("GET", query=query).xml("ListBucketResult"), "Name")
        except OtherAnswer:
            raise Refusal(f"the URL leads to no bucket: {ADDRESS}") from None
        if listed and self.bucket.name and listed != self.bucket.name:
            raise Refusal(f"the host is the bucket {listed}, so the URL takes no path: {ADDRESS}")

    @staticmethod
    def read() -> None:
        login()
        region()
        if access.TLS:
            access.tls_context(authority())

    def setting(self, name: str, root: str) -> Element | None:
        """None if the store has no such setting."""
        try:
            return self.bucket.ask("GET", query={name: ""}).xml(root)
        except (StoreError, OtherAnswer) as error:
            if isinstance(error, StoreError) and error.status == 403:
                raise Denied() from None
            if is_unknown_request(error):
                return None
            raise

    def versions(self, prefix: str) -> Iterable[tuple[str, str]] | None:
        """The keys and ids of all versions and delete markers. None if the bucket keeps none."""
        try:
            if not text_at(self.setting("versioning", "VersioningConfiguration"), "Status"):
                return None
            doubt = "the bucket keeps versions"
        except Denied:
            doubt = "the account lacks s3:GetBucketVersioning, so the bucket may keep versions"
        markers = {"key-marker": "NextKeyMarker", "version-id-marker": "NextVersionIdMarker"}
        pages: list[Element] = []
        try:
            for page in self.bucket.pages("ListVersionsResult", {"versions": "", "prefix": prefix},
                                          markers):
                pages.append(page)
        except Endless as error:
            self.endless = error
        except (StoreError, OtherAnswer) as error:
            raise Refusal(f"{doubt}, and a run could not remove its own: {error}. The account "
                          "needs s3:ListBucketVersions and s3:DeleteObjectVersion") from None
        return [(text_at(entry, "Key"), text_at(entry, "VersionId")) for page in pages
                for kind in ("Version", "DeleteMarker") for entry in page.iterfind(f"{{*}}{kind}")]

    def check(self) -> list[str]:
        self.demand_absence(f"{access.RUN_PREFIX}owner")
        plan = [f"sign each request for the region {region()}"]
        if self.versions(access.RUN_PREFIX) is not None:
            plan.append("remove each version of those objects too")
        try:
            lock = self.setting("object-lock", "ObjectLockConfiguration")
        except Denied:
            return [*plan, "not know whether Object Lock will keep those objects for good, because "
                    "the account lacks s3:GetBucketObjectLockConfiguration"]
        if lock is not None and lock.find("{*}Rule/{*}DefaultRetention/{*}Mode") is not None:
            raise Refusal("the bucket has Object Lock with a default retention, so a run could not "
                          "remove its objects. Use another bucket")
        return plan

    def demand_absence(self, key: str) -> None:
        """A GET that still finds the object is left to the test."""
        try:
            self.bucket.ask("GET", key)
        except StoreError as error:
            if error.status in (403, 404) and not error.absent:
                raise Refusal(f"the bucket does not say NoSuchKey for an absent object ({error}), "
                              "so a GET that misses a write would look like an error. The account "
                              "needs s3:GetObject, and s3:ListBucket on the whole bucket") from None

    def create(self, owner: str) -> None:
        """It also tries a removal, so that a run without that right leaves only one object."""
        key = f"{access.RUN_PREFIX}owner"
        self.bucket.ask("PUT", key, body=owner.encode())
        list(self.names(key))
        self.remove(key)
        self.demand_absence(key)
        self.bucket.ask("PUT", key, body=owner.encode())

    def names(self, start: str) -> Iterable[str]:
        return (key for keys, _ in self.listing(start, "") for key in keys)

    def pages(self, start: str, cursor: str) -> Iterator[Page]:
        """A faulty listing may end early, and a write may land late. So a drop lists again until
        that shows nothing which it has not removed."""
        done, calm = self.remover.done, time.monotonic() + LATE_WRITES
        while True:
            before = len(done)
            for keys, after in self.listing(start, cursor):
                yield [key for key in keys if not done.issuperset(self.removals[key])], after
            failure = self.remover.finish() or self.endless
            if len(done) == before and failure:
                raise failure
            if len(done) == before and not (cursor and start == access.RUN_PREFIX):
                return
            cursor = ""
            time.sleep(max(calm - time.monotonic(), 0))

    def listing(self, start: str, cursor: str) -> Iterator[tuple[list[str], str]]:
        """A store may not know the marker of a removed version, so versions are one page."""
        most_empty = 3 if self.endless else MOST_EMPTY_PAGES
        self.removals, self.endless = collections.defaultdict(list), None
        versions = self.versions(start)
        for key, version in versions or ():
            self.removals[key].append((key, "versionId" if version else "", version))
        if versions is not None:
            yield list(self.removals), cursor
            return
        while True:
            self.removals = {}
            try:
                listed = self.bucket.keys(start, after=cursor, most_empty=most_empty)
                for key in itertools.islice(listed, KEYS_OF_PAGE):
                    self.removals[key] = [(key, "", "")]
            except Endless as error:
                self.endless = error
            keys = list(self.removals)
            if len(keys) < KEYS_OF_PAGE:
                yield keys, cursor
                return
            cursor = keys[-1]
            yield keys, cursor

    def owner(self, prefix: str) -> str:
        try:
            return self.bucket.ask("GET", f"{prefix}owner").body.decode(errors="replace")
        except StoreError as error:
            if error.absent:
                return ""
            raise

    def remove(self, name: str) -> None:
        remove = self.remover.now if name.endswith("owner") else self.remover.soon
        remove(name, self.removals.get(name) or [(name, "", "")])

    @staticmethod
    def explain(error: Exception) -> str:
        if isinstance(error, StoreError) and error.region not in ("", region()):
            return (f"{error}. The bucket is in the region {error.region}: add "
                    f"?region={error.region}, and use the host of that region")
        known = isinstance(error, (StoreError, OtherAnswer, NotSent))
        return str(error) if known else Data.explain(error)


main(Objects)
