"""audit.py FOLDER prints the records in a node's segment files, because only leaders serve."""
import json
import os
import sys
from pathlib import Path

from kafka_wire import Reader

BATCH_HEADER, CONTROL_BATCH, NOT_READY = 61, 32, 75


def dump_segment(log: str, segment: Reader) -> None:
    while segment.at + BATCH_HEADER <= len(segment.data):
        base, size = segment.take("qi")
        batch = Reader(segment.raw(size))
        if len(batch.data) < size:
            sys.exit(NOT_READY)  # The broker is writing it.
        epoch, _, _, flags, *_, count = batch.take("ibIhiqqqhii")
        for _ in range(count):
            record = Reader(batch.raw(batch.signed()))
            offset = base + (record.take("b"), record.signed(), record.signed())[2]
            key, value = record.raw(record.signed()), record.raw(record.signed())
            kind, text = "record", value.decode(errors="replace")
            if flags & CONTROL_BATCH:
                kind, text = "marker", "commit" if key[3] else "abort"
            print(json.dumps({"name": f"{kind}/{log}/{offset}", "key": log,
                              "value": f"{text} in epoch {epoch}"}))


for folder in sorted(Path(sys.argv[1]).iterdir()):
    topic, _, index = folder.name.rpartition("-")
    if topic == os.environ["KAFKA_TOPIC"] and index.isdigit():
        print(json.dumps({"shard": "k" + index}))
        for file in sorted(folder.glob("*.log")):
            dump_segment("k" + index, Reader(file.read_bytes()))
