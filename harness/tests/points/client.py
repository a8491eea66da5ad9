"""client.py IP: the client of ledger.py, with a connection for each request."""
import json
import socket
import sys

for line in sys.stdin:
    try:
        with socket.create_connection((sys.argv[1], 7000)) as server:
            server.sendall(line.encode())
            answer = json.loads(server.makefile().readline())
    except ConnectionRefusedError:
        answer = {"id": json.loads(line)["id"], "type": "fail"}
    except (OSError, ValueError):
        answer = {"id": json.loads(line)["id"], "type": "info"}
    print(json.dumps(answer), flush=True)
