"""The probes, the set-up and the moves: admin.py ready|groups|setup|restore ID, or reassign ID LOG.

ID is the node to ask. The first nodes are the brokers, and the last three are the controllers.
"""
import os
import sys
import time

import kafka_wire as wire

TOPIC = os.environ["KAFKA_TOPIC"]
NODES = [peer.rpartition(":")[0] for peer in os.environ["KAFKA_NODES"].split(",")]
BROKERS = list(range(1, int(os.environ["KAFKA_BROKERS"]) + 1))
CONTROLLERS = list(range(len(NODES) - 2, len(NODES) + 1))
# The group of a log has its name, so that the story of a lost record can tell its leaders.
GROUPS = {TOPIC: "k", "__consumer_offsets": "offsets-", "__transaction_state": "transactions-"}

NODE = int(sys.argv[2])
BROKER = NODES[NODE - 1], int(os.environ["KAFKA_PORT"])
CONTROLLER = NODES[NODE - 1], int(os.environ["KAFKA_CONTROLLER_PORT"])


def ready() -> None:
    if NODE not in BROKERS:
        wire.quorum_epoch(CONTROLLER)
    elif NODE not in wire.metadata(BROKER)[0]:
        sys.exit("the broker is fenced")


def group(name: str, members: list[int], leader: int, term: int) -> str:
    """Importing the module json would double the cost of this frequent probe."""
    return f'{{"name": "{name}", "members": {members}, "leader": {leader}, "term": {max(term, 0)}}}'


def groups() -> None:
    epoch = wire.quorum_epoch(CONTROLLER) if NODE in CONTROLLERS else 0
    found = [group("controllers", CONTROLLERS, NODE if epoch else -1, epoch)]
    topics = wire.metadata(BROKER)[1] if NODE in BROKERS else {}
    for topic, prefix in GROUPS.items():
        found += [group(f"{prefix}{one.index}", one.replicas, one.leader, one.epoch)
                  for one in topics.get(topic, [])]
    print(f"[{', '.join(found)}]")


def usual_replicas(index: int) -> list[int]:
    """They are the same in each run, so that a schedule can name the leader: n1 leads k0."""
    return [BROKERS[(index + step) % len(BROKERS)] for step in range(3)]


def partition_count() -> int:
    count = os.environ["KAFKA_PARTITIONS"]
    if not count.isdigit() or int(count) < 1:
        sys.exit(f"the setting partitions must be a whole number from 1, not {count!r}")
    return int(count)


def setup() -> None:
    count = partition_count()
    while True:
        try:
            brokers, topics = wire.metadata(BROKER)
            if all(name in topics and all(p.leader > 0 for p in topics[name]) for name in GROUPS):
                return
            if len(brokers) == len(BROKERS):
                wire.create_topic(BROKER, TOPIC, [usual_replicas(i) for i in range(count)])
                wire.find_coordinators(BROKER, TOPIC)
        except TimeoutError:
            print("the broker is slow to answer")
        time.sleep(0.1)


def partitions() -> list[wire.Partition]:
    return wire.metadata(BROKER)[1].get(TOPIC) or sys.exit("the broker does not know the topic")


def move(index: int, replicas: list[int]) -> None:
    wire.reassign(BROKER, TOPIC, index, replicas)
    while True:
        now = partitions()[index]
        if set(now.replicas) == set(now.in_sync) == set(replicas):
            print(f"k{index} is on the brokers {replicas}")
            return
        time.sleep(0.05)


def reassign() -> None:
    """Without a spare broker, the old leader drops its replica, and then copies a new one."""
    before = partitions()[int(sys.argv[3].removeprefix("k"))]
    staying = [node for node in before.replicas if node != before.leader]
    after = ([node for node in BROKERS if node not in before.replicas][:1] + staying)[:3]
    move(before.index, after)
    if len(after) < 3:
        move(before.index, after + [before.leader])


def restore() -> None:
    """A move that was cut short may have left a partition with two replicas."""
    for one in partitions():
        if len(one.replicas) < 3:
            wire.reassign(BROKER, TOPIC, one.index, usual_replicas(one.index))


try:
    {f.__name__: f for f in (ready, groups, setup, reassign, restore)}[sys.argv[1]]()
except OSError as error:
    sys.exit(str(error))
