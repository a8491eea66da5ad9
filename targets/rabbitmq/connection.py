"""Opens Pika's connections, with the access of --connect if there is one."""
from typing import Any

import cleave_access as access
import pika

QUEUE = f"{access.RUN_PREFIX}q"
# By default the queue drops a message after 20 deliveries, which would look like a loss.
QUORUM = {"x-queue-type": "quorum", "x-delivery-limit": 10**9}


def connect(host: str, port: int) -> Any:
    server = pika.ConnectionParameters(host, port, access.PLACE or "/", heartbeat=0)
    if access.MECHANISM.upper() == "EXTERNAL":
        server.credentials = pika.credentials.ExternalCredentials()
    elif access.USER:
        server.credentials = pika.PlainCredentials(access.USER, access.PASSWORD)
    elif access.HOST:  # Pika would log in as guest.
        raise PermissionError("RabbitMQ needs a login, as in amqp://USER:PASSWORD@HOST")
    if access.TLS:
        name = access.SERVER_NAME or access.HOST
        server.ssl_options = pika.SSLOptions(access.tls_context(), name)
    return pika.BlockingConnection(server)
