"""The queues of runs in a RabbitMQ that the user runs.

AMQP cannot list queues, and an application's account seldom has the management API. So each run
keeps a message in one shared queue, which the last run deletes.
"""
import atexit
import contextlib
from typing import Any, Iterator

import cleave_access as access
import pika
from cleave_data import Data, Page, Refusal, main
from connection import QUEUE, QUORUM, connect
from pika.exceptions import ChannelClosedByBroker

RUNS, LOCK = f"{access.PREFIX}cleave_runs", f"{access.PREFIX}cleave_lock"


class Queues(Data):
    def __init__(self) -> None:
        mechanism = access.MECHANISM.upper() or "PLAIN"
        if mechanism not in ("PLAIN", "EXTERNAL"):
            raise Refusal("the mechanism must be PLAIN or EXTERNAL")
        self.account = access.USER if mechanism == "PLAIN" else "the owner of the certificate"
        self.server = connect(access.HOST, access.PORT)
        self.owners: dict[str, str] = {}
        atexit.register(self.server.close)

    def declares(self, queue: str, unless: str, **options: bool) -> bool:
        try:
            with self.server.channel() as channel:
                channel.queue_declare(queue, **options)
            return True
        except ChannelClosedByBroker as error:
            if not error.reply_text.startswith(unless):
                raise
            return False

    def exists(self, queue: str) -> bool:
        """The broker also answers NOT_FOUND if the queue's node is down, but in other words."""
        return self.declares(queue, "NOT_FOUND - no queue ", passive=True)

    @contextlib.contextmanager
    def runs(self) -> Iterator[tuple[Any, dict[str, tuple[int, str]]]]:
        """Yields a channel, and each run's tag and owner. The caller keeps these up to date.

        A get hides its message, so others must wait until all messages are back.
        """
        while not self.declares(LOCK, "RESOURCE_LOCKED", exclusive=True):
            self.server.sleep(0.1)
        channel = self.server.channel()
        channel.confirm_delivery()
        channel.queue_declare(RUNS, durable=True, arguments={"x-queue-type": "classic"})
        found = {}
        try:
            while (message := channel.basic_get(RUNS))[0]:
                found[str(message[1].message_id)] = message[0].delivery_tag, message[2].decode()
            yield channel, found
        finally:
            if channel.is_open:
                channel.close()
            channel = self.server.channel()
            while channel.queue_declare(RUNS, passive=True).method.message_count < len(found):
                self.server.sleep(0.05)
            if not found:
                channel.queue_delete(RUNS, if_empty=True)
            channel.queue_delete(LOCK)

    def check(self) -> list[str]:
        self.exists(QUEUE)
        return [f"note the run in the queue {RUNS} while it lasts, guarded by the queue {LOCK}"]

    def create(self, owner: str) -> None:
        with self.runs() as (channel, found):
            marks = pika.BasicProperties(delivery_mode=2, message_id=access.RUN_PREFIX)
            channel.basic_publish("", RUNS, owner, marks, mandatory=True)
            found[access.RUN_PREFIX] = 0, owner
        self.server.channel().queue_declare(QUEUE, durable=True, arguments=QUORUM)

    def shows_run(self) -> bool:
        return self.exists(QUEUE)

    def names(self, start: str) -> list[str]:
        if self.exists(RUNS):
            with self.runs() as (_, found):
                self.owners = {prefix: owner for prefix, (_, owner) in found.items()}
        return [f"{prefix}owner" for prefix in self.owners] + [QUEUE] * self.exists(QUEUE)

    def pages(self, start: str, cursor: str) -> Iterator[Page]:
        """The run's queue goes even while the node of the shared one is down."""
        yield [QUEUE] * self.exists(QUEUE), ""
        yield self.names(start), ""

    def owner(self, prefix: str) -> str:
        return self.owners.get(prefix, "")

    def remove(self, name: str) -> None:
        if name == QUEUE:
            self.server.channel().queue_delete(name)
            return
        with self.runs() as (channel, found):
            channel.basic_ack(found.pop(access.RUN_PREFIX)[0])


main(Queues)
