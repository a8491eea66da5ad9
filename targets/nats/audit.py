"""audit.py IP HTTP_PORT: prints the streams and consumers of one server, for the audit.

The monitoring page shows the server's own replicas. It has their counts and sequence numbers. No
request for a message is sure to be answered by a given replica, so those come from its files.
"""
from __future__ import annotations

import http.client
import json
import os
import sys
from pathlib import Path
from typing import Any

from blocks import messages

NOT_READY = 75
MESSAGES_OF_PAGE = 1000
SERVERS = len(os.environ["STORE_HOSTS"].split(","))


def settings_of(config: dict[str, Any]) -> dict[str, Any]:
    """Each server adds its own version to the metadata."""
    own = {k: v for k, v in (config.get("metadata") or {}).items() if not k.startswith("_nats.")}
    return {**config, "metadata": own}


def message_lines(account: str, stream: dict[str, Any]) -> list[dict[str, Any]]:
    name, config, state = stream["name"], stream["config"], stream["state"]
    folder = Path(os.environ["STORE_DATA"], "jetstream", account, "streams", name)
    if config["storage"] != "file" or config.get("compression", "none") != "none":
        return []
    if not state.get("messages"):
        return []
    first, last = state["first_seq"], state["last_seq"]
    found = messages(folder, first, last) if folder.is_dir() else {}
    whole = config["retention"] == "limits" and not state.get("num_deleted")
    if whole and not (config.get("mirror") or config.get("sources")):
        # A shard is compared only among the nodes that name it, so an empty page is named too.
        pages: dict[int, dict[str, str]] = {
            page: {} for page in range(first // MESSAGES_OF_PAGE, last // MESSAGES_OF_PAGE + 1)}
        for number in sorted(found):
            pages[number // MESSAGES_OF_PAGE][str(number)] = found[number]
        return [line for page, digests in pages.items() for line in (
            {"shard": f"messages/{name}/{page}"},
            {"name": f"messages/{name}/{page}", "key": name, "value": digests})]
    # Each replica drops deleted messages at its own time. So each of the newest messages is
    # compared among the replicas that still have it.
    return [line for number in sorted(found)[-MESSAGES_OF_PAGE:] for line in (
        {"shard": f"kept/{name}/{number}"},
        {"name": f"kept/{name}/{number}", "key": name, "value": found[number]})]


def objects_of(stream: dict[str, Any]) -> list[tuple[int, dict[str, Any]]]:
    """Each with the number of its replicas."""
    name, config, state = stream["name"], stream["config"], stream["state"]
    fields = ["last_seq"]
    # Otherwise each replica removes acknowledged messages by itself, which may take minutes.
    if config["retention"] == "limits":
        # An empty stream may begin at 0, or after its end.
        fields += ["messages", "first_seq", "bytes"] if state.get("messages") else ["messages"]
    counts = {field: state.get(field, 0) for field in fields}
    replicas = config["num_replicas"]
    # A copy follows its origin at its own pace, also after a restart.
    kind = "copy" if config.get("mirror") or config.get("sources") else "stream"
    objects = [(replicas, {"name": f"{kind}/{name}", "value": {"state": counts}}),
               (replicas, {"name": f"settings/{name}", "value": settings_of(config)})]
    for consumer in stream.get("consumer_detail") or []:
        own = consumer["config"]
        if not own.get("durable_name"):
            continue  # It ends by itself when it is idle.
        objects.append((own.get("num_replicas") or replicas, {
            "name": f"consumer/{name}/{consumer['name']}", "key": name, "value": {
                "settings": settings_of(own),
                "delivered": consumer["delivered"]["consumer_seq"],
                "unacknowledged": consumer["num_ack_pending"]}}))
    return objects


def main() -> None:
    try:
        server = http.client.HTTPConnection(sys.argv[1], int(sys.argv[2]), timeout=20)
        server.request("GET", "/jsz?accounts=1&streams=1&consumers=1&config=1")
        page = json.load(server.getresponse())
    except (OSError, http.client.HTTPException) as error:
        print(error, file=sys.stderr)
        sys.exit(NOT_READY)
    streams = [(account["name"], stream) for account in page.get("account_details") or []
               for stream in account.get("stream_detail") or []]
    objects = [one for _, stream in streams for one in objects_of(stream)]
    # What has fewer replicas than there are servers is compared among those that have it.
    for replicas, one in sorted(objects, key=lambda pair: pair[0] < SERVERS):
        if replicas < SERVERS:
            print(json.dumps({"shard": one["name"]}))
        print(json.dumps(one))
    try:
        for account, stream in streams:
            for line in message_lines(account, stream):
                print(json.dumps(line))
    except FileNotFoundError as error:  # The server has just removed a block.
        print(error, file=sys.stderr)
        sys.exit(NOT_READY)


if __name__ == "__main__":
    main()
