"""audit.py IP: one node's own definitions, and the content of each queue of which it has a replica.

A classic queue shows a message only to a consumer, so the dump has only its counts and bytes.
"""
from __future__ import annotations

import base64
import json
import pathlib
import re
import sys
from typing import Any, Iterator

from erlang import evaluate

NOT_OFFERED, NOT_READY = 69, 75
# The sections of the definitions, and the fields that name an object.
NAMES = {"vhosts": ["name"], "users": ["name"], "permissions": ["vhost", "user"],
         "topic_permissions": ["vhost", "user", "exchange"], "policies": ["vhost", "name"],
         "parameters": ["vhost", "component", "name"], "global_parameters": ["name"],
         "queues": ["vhost", "name"], "exchanges": ["vhost", "name"],
         "bindings": ["vhost", "source", "destination_type", "destination", "routing_key",
                      "arguments"]}


def entry(name: str, value: Any) -> dict[str, Any]:
    scope = re.search(r"api\d{3}", name)
    return {"name": name, "value": value, "key": scope[0] if scope else name}


def objects(state: Any) -> Iterator[dict[str, Any]]:
    definitions = state["definitions"]
    lasting = {(section[:-1], item["vhost"], item["name"]) for section in ("queues", "exchanges")
               for item in definitions[section] if item["durable"] and not item["auto_delete"]}
    for section, fields in NAMES.items():
        for item in definitions.get(section, []):
            words = (item[field] if isinstance(item[field], str)
                     else json.dumps(item[field], sort_keys=True) for field in fields)
            needs = []
            if section in ("queues", "exchanges"):
                needs = [(section[:-1], item["vhost"], item["name"])]
            elif section == "bindings":
                needs = [("exchange", item["vhost"], item["source"]),
                         (item["destination_type"], item["vhost"], item["destination"])]
            yield {**entry("/".join([section, *words]), item),
                   "transient": not lasting.issuperset(needs)}
    for queue in state["queues"]:
        name = f"{queue['vhost']}/{queue['name']}"
        if queue["content"] and ("queue", queue["vhost"], queue["name"]) in lasting:
            content = queue["content"][0]
            if listed := content.pop("listed", None):
                # Each replica applies the retention limits at its own time, so the messages are
                # compared among those that still have all of them.
                if not listed["transient"]:
                    yield {"shard": f"messages of {name}"}
                yield entry(f"messages/{name}", None) | listed
            yield {"shard": name}
            yield entry(f"content/{name}", content)


def leave(code: int, why: object) -> None:
    print(why, file=sys.stderr)
    sys.exit(code)


try:
    printed = evaluate(sys.argv[1], pathlib.Path(__file__).with_name("dump.erl").read_text())
    if not printed or printed.startswith("!"):
        leave(NOT_READY, printed[1:] or "the node does not answer")
    print("\n".join(map(json.dumps, objects(json.loads(base64.b64decode(printed))))))
except FileNotFoundError:
    leave(NOT_OFFERED, "Erlang's erl_call is not on this machine")
except ConnectionError as problem:
    leave(NOT_READY, problem)
