"""audit.py IP HTTP_PORT: prints the streams and consumers of one server, for the audit.

The monitoring page shows the server's own replicas. It has their counts and sequence numbers, but
not the messages, and no request for a message is sure to be answered by a given replica.
"""
from __future__ import annotations

import http.client
import json
import os
import sys
from typing import Any

NOT_READY = 75
SERVERS = len(os.environ["STORE_HOSTS"].split(","))


def settings_of(config: dict[str, Any]) -> dict[str, Any]:
    """Each server adds its own version to the metadata."""
    own = {k: v for k, v in (config.get("metadata") or {}).items() if not k.startswith("_nats.")}
    return {**config, "metadata": own}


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
    objects = [one for account in page.get("account_details") or []
               for stream in account.get("stream_detail") or [] for one in objects_of(stream)]
    # What has fewer replicas than there are servers is compared among those that have it.
    for replicas, one in sorted(objects, key=lambda pair: pair[0] < SERVERS):
        if replicas < SERVERS:
            print(json.dumps({"shard": one["name"]}))
        print(json.dumps(one))


if __name__ == "__main__":
    main()
