"""The requests of the workload `api` for RabbitMQ: the methods of AMQP 0-9-1, and administration.

Each line of a request is a method of Pika's channel with its arguments in JSON, and each request
has a new channel. The method `eval` stands for `rabbitmqctl eval`, and calls the function behind a
command such as `set_policy`. Shovels and federation are left out, because they open connections.
"""
from __future__ import annotations

import json
from typing import Any

import pika
from cleave_api import Api, Connection, Rejected, Scope, kind
from erlang import evaluate

Table = dict[str, Any]

DAY = 86_400_000  # milliseconds
# A stream begins each segment with a list of its last 255 writers, which takes up to 14 kB. If that
# list fills the segment, the stream makes new segments until the disk is full:
# https://github.com/rabbitmq/osiris/issues/170
SEGMENT_BYTES = 16_000
ACTOR = "api"  # the user who gets the blame in the log


class Client(Connection):
    def __init__(self, store: Any) -> None:
        self.host = store.host
        self.server = pika.BlockingConnection(
            pika.ConnectionParameters(store.host, int(store.port), heartbeat=0))
        self.close = self.server.close

    def administer(self, call: str) -> None:
        try:
            answer = evaluate(self.host, f'io:format("~0P", [catch {call}, 20]).')
        except FileNotFoundError:
            answer = "Erlang's erl_call is not on this machine"
        if not answer.startswith(("ok", "{ok")):
            raise Rejected(answer)

    def send(self, text: str) -> None:
        steps = [(line.split()[0], json.loads(line.split(" ", 1)[1])) for line in text.split("\n")]
        if steps[0][0] == "eval":
            return self.administer(steps[0][1]["call"])
        try:
            with self.server.channel() as channel:
                for method, arguments in steps:
                    if "properties" in arguments:
                        arguments["properties"] = pika.BasicProperties(**arguments["properties"])
                    if method == "basic_consume":
                        arguments["on_message_callback"] = lambda *_: None
                    getattr(self.server if method == "sleep" else channel, method)(**arguments)
        except pika.exceptions.AMQPChannelError as error:
            raise Rejected(repr(error))
        except pika.exceptions.ConnectionClosedByBroker as error:
            if error.reply_code in (320, 541):  # shutdown, internal error
                raise
            rejection = Rejected(error)
            rejection.reconnect = True
            raise rejection


def call(method: str, **arguments: Any) -> str:
    return f"{method} {json.dumps(arguments, ensure_ascii=False)}"


def erlang(function: str, *arguments: Any) -> str:
    """A text becomes a binary, and a table becomes JSON."""
    def term(value: Any) -> str:
        if isinstance(value, dict):
            return term(json.dumps(value))
        return f"<<{json.dumps(value)}>>" if isinstance(value, str) else json.dumps(value)

    return call("eval", call=f"{function}({', '.join(map(term, arguments))})")


def options(r: Scope, choices: Table) -> Table:
    return {name: value for name, value in choices.items() if r.feature(name)}


def queue(r: Scope) -> str:
    return f"{r.name}-{r.one('a', 'a', 'b')}"


def exchange(r: Scope) -> str:
    return f"{r.name}-{r.one('x', 'x', 'y')}"


def type_of(r: Scope, name: str) -> str:
    return r.fixed(name, "quorum", "quorum", "quorum", "classic", "stream")


def limits(r: Scope, type_: str) -> Table:
    """The keys of a policy. With `x-`, they are the arguments of a queue."""
    if type_ == "stream":
        return options(r, {"max-length-bytes": 2000,
                           "stream-max-segment-size-bytes": SEGMENT_BYTES})
    choices = options(r, {
        "max-length": r.small(), "max-length-bytes": r.one(10, 5000), "expires": DAY,
        "message-ttl": r.one(0, 50, DAY), "overflow": r.one("drop-head", "reject-publish"),
        "dead-letter-exchange": exchange(r)})
    if type_ == "quorum":
        choices |= options(r, {"delivery-limit": r.one(-1, 0, 1, 3)})
        # At least once, a cycle of dead letters would never end.
        if r.feature("at-least-once"):
            choices |= {"dead-letter-strategy": "at-least-once", "overflow": "reject-publish",
                        "dead-letter-exchange": "", "dead-letter-routing-key": f"{r.name}-dead"}
    return choices


def declare_queue(r: Scope, name: str) -> str:
    type_ = type_of(r, name)
    arguments = {"x-" + key: value for key, value in limits(r, type_).items()} | options(r, {
        "quorum": {"x-single-active-consumer": True, "x-quorum-initial-group-size": r.one(1, 2)},
        "classic": {"x-single-active-consumer": True, "x-max-priority": r.small()},
        "stream": {"x-initial-cluster-size": r.one(1, 2)}}[type_])
    return r.fixed("declaration of " + name, call("queue_declare", queue=name, durable=True,
                                                  arguments={"x-queue-type": type_, **arguments}))


def declare_exchange(r: Scope, name: str) -> str:
    extras = options(r, {"auto_delete": True, "arguments": {"alternate-exchange": exchange(r)}})
    return r.fixed("declaration of " + name, call(
        "exchange_declare", exchange=name, durable=True,
        exchange_type=r.one("direct", "fanout", "topic", "headers"), **extras))


def binding(r: Scope) -> Table:
    return {"routing_key": r.one("a", "b", "#", "*.a", ""),
            **options(r, {"arguments": {"x-match": r.one("all", "any"), "h": r.word()}})}


def publish(r: Scope) -> str:
    route = r.one({"exchange": "", "routing_key": queue(r)},
                  {"exchange": exchange(r), "routing_key": r.one("a", "b", "b.a")})
    properties = options(r, {"priority": r.one(0, 1, 5, 255), "expiration": r.one("0", "50"),
                             "headers": {"h": r.word(), "CC": [r.word()]}})
    return call("basic_publish", **route, body=r.text(), **options(r, {"mandatory": True}),
                properties={"delivery_mode": 2, **properties})


def settle(r: Scope) -> list[str]:
    """Without any of these, the end of the channel returns the messages."""
    requeue = r.one(True, False)
    return r.one([], [call("basic_ack", delivery_tag=0, multiple=True)],
                 [call("basic_nack", delivery_tag=0, multiple=True, requeue=requeue)],
                 [call("basic_reject", delivery_tag=1, requeue=requeue)],
                 [call("basic_recover", requeue=True)])


def user(r: Scope) -> str:
    return f"{r.name}-u"


class Requests(Api):
    suffix = ".py"
    head = """import subprocess
import pika


def run(*steps):
    if steps[0][0] == "eval":
        return subprocess.call(["rabbitmqctl", "eval", steps[0][1]["call"] + "."])
    try:
        with pika.BlockingConnection() as server, server.channel() as channel:
            for method, arguments in steps:
                if "properties" in arguments:
                    arguments["properties"] = pika.BasicProperties(**arguments["properties"])
                if method == "basic_consume":
                    arguments["on_message_callback"] = print
                getattr(server if method == "sleep" else channel, method)(**arguments)
    except pika.exceptions.AMQPError as error:
        print(repr(error))

"""
    threads = 2
    length = 200
    scopes = 20  # Each quorum queue is a Raft group.

    def line(self, text: str) -> str:
        steps = (line.split(" ", 1) for line in text.split("\n"))
        return "run(" + ",\n    ".join(repr((name, json.loads(body))) for name, body in steps) + ")"

    def begin(self, r: Scope) -> list[str]:
        x, a = f"{r.name}-x", f"{r.name}-a"
        return [declare_exchange(r, x), declare_exchange(r, f"{r.name}-y"),
                declare_queue(r, a), declare_queue(r, f"{r.name}-b"),
                call("queue_declare", queue=f"{r.name}-dead", durable=True),
                call("queue_bind", queue=a, exchange=x, routing_key="a")]

    @kind(weight=8, always=True)
    def publish(self, r: Scope) -> str:
        return "\n".join([call("confirm_delivery"), *(publish(r) for _ in range(r.one(1, 1, 5)))])

    @kind(weight=2)
    def publish_without_confirms(self, r: Scope) -> str:
        return "\n".join(publish(r) for _ in range(r.one(1, 5, 30)))

    @kind(weight=4)
    def get(self, r: Scope) -> str:
        gets = [call("basic_get", queue=queue(r))] * r.one(1, 1, 3)
        return "\n".join(gets + settle(r))

    @kind()
    def get_without_ack(self, r: Scope) -> str:
        return call("basic_get", queue=queue(r), auto_ack=True)

    @kind(weight=4)
    def consume(self, r: Scope) -> str:
        name = queue(r)
        arguments = options(r, {"x-priority": r.small()})
        if type_of(r, name) == "stream":
            arguments = {"x-stream-offset": r.one("first", "last", "next", r.small())}
        cancel = [call("basic_cancel", consumer_tag="c")] if r.feature("cancel") else []
        return "\n".join([
            call("basic_qos", prefetch_count=r.one(1, 2, 100)),
            call("basic_consume", queue=name, consumer_tag="c", arguments=arguments),
            call("sleep", duration=0.02), *cancel, *settle(r)])

    @kind(weight=2)
    def transaction(self, r: Scope) -> str:
        taken = [call("basic_get", queue=queue(r)), *settle(r)] if r.feature("get") else []
        return "\n".join([call("tx_select"), publish(r), *taken, publish(r),
                          call(r.one("tx_commit", "tx_commit", "tx_rollback"))])

    @kind(weight=0.5, always=True)
    def declare(self, r: Scope) -> str:
        return r.one(declare_queue(r, queue(r)), declare_exchange(r, exchange(r)))

    @kind(weight=0.3)
    def queue_delete(self, r: Scope) -> str:
        name = queue(r)
        again = [declare_queue(r, name)] if r.one(True, False) else []
        return "\n".join([call("queue_delete", queue=name), *again])

    @kind(weight=0.5)
    def queue_purge(self, r: Scope) -> str:
        return call("queue_purge", queue=queue(r))

    @kind(weight=0.3)
    def exclusive_queue(self, r: Scope) -> str:
        name = f"{r.name}-exclusive"
        return "\n".join([call("queue_declare", queue=name, exclusive=True),
                          call("queue_bind", queue=name, exchange=exchange(r), **binding(r))])

    @kind(weight=0.2)
    def exchange_delete(self, r: Scope) -> str:
        return call("exchange_delete", exchange=exchange(r), **options(r, {"if_unused": True}))

    @kind(weight=2)
    def queue_bind(self, r: Scope) -> str:
        return call(r.one("queue_bind", "queue_bind", "queue_unbind"), queue=queue(r),
                    exchange=exchange(r), **binding(r))

    @kind()
    def exchange_bind(self, r: Scope) -> str:
        return call(r.one("exchange_bind", "exchange_unbind"), destination=exchange(r),
                    source=exchange(r), **binding(r))

    @kind()
    def set_policy(self, r: Scope) -> str:
        name = queue(r)
        return erlang("rabbit_policy:parse_set", "/", f"{r.name}-{r.word()}", f"^{name}$",
                      limits(r, type_of(r, name)) or {"max-length": 9}, str(r.small()), "queues",
                      ACTOR)

    @kind(weight=0.5)
    def set_operator_policy(self, r: Scope) -> str:
        return erlang("rabbit_policy:parse_set_op", "/", r.name, f"^{r.name}-",
                      {r.one("max-length", "delivery-limit"): r.small()}, "0", "queues", ACTOR)

    @kind(weight=0.5)
    def clear_policy(self, r: Scope) -> str:
        return r.one(erlang("rabbit_policy:delete", "/", f"{r.name}-{r.word()}", ACTOR),
                     erlang("rabbit_policy:delete_op", "/", r.name, ACTOR))

    @kind(weight=0.5)
    def user(self, r: Scope) -> str:
        module = "rabbit_auth_backend_internal:"
        return r.one(erlang(module + "add_user", user(r), r.word(), ACTOR),
                     erlang(module + "change_password", user(r), r.word(), ACTOR),
                     erlang(module + "set_user_limits", user(r), {"max-channels": 9}, ACTOR),
                     erlang(module + "delete_user", user(r), ACTOR))

    @kind(weight=0.5)
    def permissions(self, r: Scope) -> str:
        module, who = "rabbit_auth_backend_internal:", (user(r), r.one("/", "/", r.name))
        return r.one(erlang(module + "add_user", user(r), r.word(), ACTOR),
                     erlang(module + "set_permissions", *who, r.word(), ".*", "", ACTOR),
                     erlang(module + "set_topic_permissions", *who, exchange(r), "a", "b", ACTOR),
                     erlang(module + "clear_permissions", *who, ACTOR))

    @kind(weight=0.2)
    def virtual_host(self, r: Scope) -> str:
        return erlang("rabbit_vhost:" + r.one("add", "delete"), r.name, ACTOR)

    @kind(weight=0.3)
    def change_members(self, r: Scope) -> str:
        """Adds or removes the replica of the node that gets the request."""
        change = r.one("add_member(<<\"/\">>, <<\"{}\">>, node(), promotable, 1000)",
                       "delete_member(<<\"/\">>, <<\"{}\">>, node())")
        return call("eval", call="rabbit_quorum_queue:" + change.format(queue(r)))

    @kind(weight=0.3)
    def change_stream(self, r: Scope) -> str | None:
        """Adds or removes the replica of the node that gets the request, or elects a writer."""
        name = queue(r)
        if type_of(r, name) != "stream":
            return None
        function, last = r.one(("add_replica", "node()"), ("delete_replica", "node()"),
                               ("restart_stream", "#{preferred_leader_node => node()}"))
        return call("eval", call=f'rabbit_stream_queue:{function}(<<"/">>, <<"{name}">>, {last})')

    @kind(weight=0.3)
    def take_leadership(self, r: Scope) -> str | None:
        """The node that gets the request becomes the queue's leader, as after `rebalance`."""
        name = queue(r)
        if type_of(r, name) != "quorum":
            return None
        member = f"{{'%2F_{name}', node()}}"
        return call("eval", call=f"ra:transfer_leadership({member}, {member})")

    @kind(weight=0.1)
    def reclaim_memory(self, r: Scope) -> str:
        return erlang("rabbit_quorum_queue:reclaim_memory", "/", queue(r))

    @kind(weight=0.3)
    def parameter(self, r: Scope) -> str:
        module = "rabbit_runtime_parameters:"
        return r.one(erlang(module + "parse_set_global", r.name, {"a": r.small()}, ACTOR),
                     erlang(module + "clear_global", r.name, ACTOR),
                     erlang("rabbit_vhost_limit:parse_set", r.name, {"max-queues": 9}, ACTOR),
                     erlang("rabbit_policy:parse_set", "/", f"{r.name}-x", f"^{exchange(r)}$",
                            {"alternate-exchange": exchange(r)}, "0", "exchanges", ACTOR))

    @kind(weight=0.3)
    def force_checkpoint(self, r: Scope) -> str:
        return call("eval", call=f'element(2, hd(rabbit_quorum_queue:force_checkpoint(<<"/">>, '
                                 f'<<"^{r.name}-">>)))')
