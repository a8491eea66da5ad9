"""The commands of admin.py on a cluster that the user runs. They change only the run's topic."""
import struct
import sys
import time

import kafka_wire as wire

DELETE_TOPICS, DELETE_GROUPS = 20, 42
UNKNOWN_TOPIC, GROUP_NOT_FOUND = 3, 69
PATIENCE = 20  # seconds


def change(broker: wire.Address, api: int, version: int, name: str, rest: bytes = b"") -> int:
    """Sends a request about one topic or group, and returns its error code."""
    answer = wire.ask(broker, api, version, wire.ints(1) + wire.string(name) + rest, PATIENCE)
    answer.take("ii")
    answer.string()
    return answer.take("h")[0]


def setup(broker: wire.Address, topic: str, partitions: int) -> None:
    """The topic gets the cluster's own settings, because those are what the user tests."""
    replicas = min(3, len(wire.metadata(broker)[0]))
    layout = struct.pack(">ihiii?", partitions, replicas, 0, 0, 10_000, False)
    if error := change(broker, wire.CREATE_TOPICS, 4, topic, layout):
        sys.exit(f"Kafka refused to create the topic {topic}, with error {error}")


def delete_group(broker: wire.Address, group: str) -> int:
    answer = wire.ask(broker, wire.FIND_COORDINATOR, 0, wire.string(group), PATIENCE)
    error = answer.take("hi")[0]
    return error or change((answer.string(), answer.count()), DELETE_GROUPS, 1, group)


def cleanup(broker: wire.Address, topic: str) -> None:
    error = change(broker, DELETE_TOPICS, 3, topic, wire.ints(10_000))
    if error not in (0, UNKNOWN_TOPIC):
        sys.exit(f"Kafka refused to delete the topic {topic}, with error {error}")
    # A group is not empty until the sessions of its members have ended.
    end = time.monotonic() + PATIENCE
    while (error := delete_group(broker, f"{topic}-group")) not in (0, GROUP_NOT_FOUND):
        if time.monotonic() > end:
            sys.exit(f"Kafka refused to delete the group {topic}-group, with error {error}")
        time.sleep(0.5)


def run(command: str, broker: wire.Address, topic: str, partitions: int) -> None:
    if command == "setup":
        setup(broker, topic, partitions)
    elif command == "cleanup":
        cleanup(broker, topic)
    elif command == "ready":
        found = wire.metadata(broker)[1].get(topic)
        if not found or any(one.leader < 0 for one in found):
            sys.exit(f"the broker knows no leader of some partition of {topic}")
    elif command == "groups":
        print("[]")  # The ids of the brokers need not be the numbers of their URLs.
    else:
        sys.exit(f"{command} is only for a cluster that Cleave has started")
