"""tiny_redis.py IP: speaks the Redis protocol, but has only strings and no replication."""
import socketserver
import sys

data = {}


def answer(name, key=None, value=None, *_):
    if name == b"PING":
        return b"+PONG"
    if name == b"GET":
        value = data.get(key)
        return b"$-1" if value is None else b"$%d\r\n%s" % (len(value), value)
    if name != b"SET":
        return b"-ERR unknown command '%s'" % name
    data[key] = value
    return b"+OK"


class Handler(socketserver.StreamRequestHandler):
    def handle(self):
        for line in self.rfile:
            name, *words = [self.rfile.read(int(self.rfile.readline()[1:]) + 2)[:-2]
                            for _ in range(int(line[1:]))]
            self.wfile.write(answer(name.upper(), *words) + b"\r\n")


socketserver.ThreadingTCPServer.request_queue_size = 64
socketserver.ThreadingTCPServer((sys.argv[1], 6379), Handler).serve_forever()
