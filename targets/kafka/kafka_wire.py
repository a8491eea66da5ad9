"""The few requests of Kafka's protocol that the probes need. A JVM starts too slowly for them."""
import socket
import struct

METADATA, FIND_COORDINATOR, CREATE_TOPICS, REASSIGN, DESCRIBE_QUORUM = 3, 10, 19, 45, 55
NO_TAGS = b"\0"
Address = tuple[str, int]


def string(text: str) -> bytes:
    return struct.pack(">h", len(text)) + text.encode()


def compact(count: int, content: bytes) -> bytes:
    """A string or an array of the flexible versions, with fewer than 127 elements."""
    return bytes([count + 1]) + content


def ints(*numbers: int) -> bytes:
    return struct.pack(f">{len(numbers)}i", *numbers)


class Reader:
    def __init__(self, data: bytes) -> None:
        self.data, self.at = data, 0

    def take(self, form: str) -> tuple[int, ...]:
        values = struct.unpack_from(">" + form, self.data, self.at)
        self.at += struct.calcsize(">" + form)
        return values

    def raw(self, size: int) -> bytes:
        begin, self.at = self.at, self.at + max(size, 0)
        return self.data[begin:self.at]

    def string(self) -> str:
        return self.raw(self.take("h")[0]).decode()

    def count(self) -> int:
        return self.take("i")[0]

    def unsigned(self) -> int:
        byte = self.take("B")[0]
        return byte if byte < 128 else byte - 128 + (self.unsigned() << 7)

    def signed(self) -> int:
        number = self.unsigned()
        return number >> 1 ^ -(number & 1)

    def compact_string(self) -> str:
        return self.raw(self.unsigned() - 1).decode()


class Partition:
    def __init__(self, answer: Reader) -> None:
        _, self.index, self.leader, self.epoch = answer.take("hiii")
        self.replicas, self.in_sync, _ = (list(answer.take(f"{answer.count()}i")) for _ in range(3))


def ask(address: Address, api: int, version: int, body: bytes, timeout: float = 1.5) -> Reader:
    with socket.socket() as link:
        link.settimeout(timeout)
        link.connect(address)
        request = struct.pack(">hhi", api, version, 1) + string("probe") + body
        link.sendall(ints(len(request)) + request)
        with link.makefile("rb") as stream:
            size = stream.read(4)
            if len(size) < 4:
                raise ConnectionError("the node closed the connection")
            return Reader(stream.read(int.from_bytes(size, "big"))[4:])


def metadata(broker: Address) -> tuple[list[int], dict[str, list[Partition]]]:
    """Returns the unfenced brokers, and the partitions of each topic."""
    answer = ask(broker, METADATA, 7, struct.pack(">i?", -1, False))
    answer.take("i")
    brokers = [(answer.count(), answer.string(), answer.count(), answer.string())[0]
               for _ in range(answer.count())]
    answer.string()
    answer.take("i")
    topics = {}
    for _ in range(answer.count()):
        name = (answer.take("h"), answer.string(), answer.take("?"))[1]
        partitions = [Partition(answer) for _ in range(answer.count())]
        topics[name] = sorted(partitions, key=lambda partition: partition.index)
    return brokers, topics


def one_partition(topic: str, fields: bytes) -> bytes:
    return compact(1, compact(len(topic), topic.encode()) + compact(1, fields + NO_TAGS) + NO_TAGS)


def quorum_epoch(controller: Address) -> int:
    """Returns the epoch in which this controller leads, or 0 if it does not."""
    body = NO_TAGS + one_partition("__cluster_metadata", ints(0)) + NO_TAGS
    answer = ask(controller, DESCRIBE_QUORUM, 0, body)
    if answer.take("BhB")[1] != 0:
        return 0
    answer.compact_string()
    _, _, error, _, epoch = answer.take("Bihii")
    return 0 if error else epoch


def create_topic(broker: Address, topic: str, replicas: list[list[int]]) -> None:
    places = b"".join(ints(index, len(nodes), *nodes) for index, nodes in enumerate(replicas))
    body = ints(1) + string(topic) + struct.pack(">ihi", -1, -1, len(replicas)) + places
    ask(broker, CREATE_TOPICS, 4, body + struct.pack(">ii?", 0, 5000, False), 30)


def find_coordinators(broker: Address, key: str) -> None:
    """Makes Kafka create its own topics, for groups and for transactions."""
    for kind in b"\0", b"\1":
        ask(broker, FIND_COORDINATOR, 2, string(key) + kind, 30)


def reassign(broker: Address, topic: str, index: int, replicas: list[int]) -> None:
    change = one_partition(topic, ints(index) + compact(len(replicas), ints(*replicas)))
    answer = ask(broker, REASSIGN, 0, NO_TAGS + ints(5000) + change + NO_TAGS, 10)
    error, message = answer.take("Bih")[2], answer.compact_string()
    if not error:
        answer.take("B")
        answer.compact_string()
        error, message = answer.take("Bih")[2], answer.compact_string()
    if error:
        raise OSError(f"Kafka refused the reassignment with error {error}: {message}")
