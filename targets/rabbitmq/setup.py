"""setup.py PORT "IP…": declares the queue. It gets a member on each node that runs by then."""
import sys
import time
from typing import Any

import pika
from connection import QUEUE, QUORUM


def declare(ip: str, **options: Any) -> None:
    for _ in range(50):
        try:
            with pika.BlockingConnection(pika.ConnectionParameters(ip, int(sys.argv[1]))) as server:
                server.channel().queue_declare(QUEUE, **options)
                return
        except pika.exceptions.AMQPError as error:
            print(ip, repr(error), flush=True)
            time.sleep(0.2)
    sys.exit(1)


nodes = sys.argv[2].split()
declare(nodes[0], durable=True, arguments={**QUORUM, "x-quorum-initial-group-size": len(nodes)})
for node in nodes:  # This fails unless the nodes form one cluster.
    declare(node, passive=True)
