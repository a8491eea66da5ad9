"""Reads the messages of a stream from a server's own files, for the audit."""
from __future__ import annotations

import hashlib
import struct
from pathlib import Path

HEAD = struct.Struct("<IQ")  # the length of the record, and its sequence number
HAS_HEADERS, NO_MESSAGE = 1 << 31, 3 << 62  # flags in these; the second: erased, or a tombstone
CHECKSUM, SHORTEST = 8, 30


def messages(folder: Path, first: int, last: int) -> dict[int, str]:
    """A digest of the time, subject, headers and body of each message in this range.

    A deleted message stays in its block until the server compacts that.
    """
    found = {}
    for block in folder.glob("msgs/*.blk"):
        data, at = block.read_bytes(), 0
        while at + SHORTEST <= len(data):
            length, number = HEAD.unpack_from(data, at)
            length &= ~HAS_HEADERS
            if length < SHORTEST or at + length > len(data):
                break
            if not number & NO_MESSAGE and first <= number <= last:
                content = data[at + HEAD.size:at + length - CHECKSUM]
                found[number] = hashlib.sha1(content).hexdigest()[:12]
            at += length
    return found
