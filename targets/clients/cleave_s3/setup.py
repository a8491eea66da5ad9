"""setup URL: makes the bucket of a new local cluster, and waits until it takes writes."""
import sys
import time

from .bucket import Bucket, StoreError

WRITES_IN_A_ROW = 10


def set_up(bucket: Bucket) -> None:
    try:
        bucket.ask("PUT")
    except StoreError as error:
        if not error.code.startswith("BucketAlready"):
            raise
    for _ in range(WRITES_IN_A_ROW):
        bucket.ask("PUT", "ready", body=b"1")


while True:  # Cleave ends it after "start_timeout".
    try:
        set_up(Bucket(lambda: 5, sys.argv[1]))
        break
    except (StoreError, OSError) as failure:
        print(failure, flush=True)
        time.sleep(0.5)
