"""The network of the contract test. Use it only in the test's own namespaces."""
import contextlib
import select
import socket
import socketserver
import struct
import threading
from pathlib import Path

from testing.staging import client_tls, sh, until


def in_background(work):
    threading.Thread(target=work, daemon=True).start()


class NameServer(socketserver.BaseRequestHandler):
    """Every name has the address 127.0.0.1."""

    def handle(self):
        query, link = self.request
        question = query[12:query.index(0, 12) + 5]
        records = int(question.endswith(b"\0\1\0\1"))
        record = struct.pack(">HHHIH4B", 0xc00c, 1, 1, 60, 4, 127, 0, 0, 1)
        head = query[:2] + struct.pack(">5H", 0x8580, 1, records, 0, 0)
        link.sendto(head + question + record * records, self.client_address)


def open_loopback():
    Path("resolv.conf").write_text("nameserver 127.0.0.1\n")
    Path("hosts").write_text(f"127.0.0.1 localhost {socket.gethostname()}\n")
    sh("ip link set lo up")
    sh("mount --bind resolv.conf /etc/resolv.conf; mount --bind hosts /etc/hosts")
    in_background(socketserver.UDPServer(("127.0.0.1", 53), NameServer).serve_forever)


class Tap:
    """Unlike a relay, it also sees the addresses to which a server sends its clients."""

    def __init__(self):
        self.link = socket.socket(socket.AF_PACKET, socket.SOCK_RAW, socket.htons(0x0800))
        self.link.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 1 << 24)
        self.packets = []
        in_background(self.read)

    def read(self):
        while True:
            packet = self.link.recv(1 << 17)
            self.packets.append(packet)

    def take(self):
        """A mark proves that the tap works, and that it has read all earlier packets."""
        mark = b"the end of a test"
        with socket.socket(type=socket.SOCK_DGRAM) as link:
            until(lambda: link.sendto(mark, ("127.0.0.1", 9)) and mark in b"".join(self.packets))
        seen, self.packets = self.packets, []
        return b"".join(seen)


@contextlib.contextmanager
def relay_without_tls(port):
    """A client that does without TLS would reach a store whose protocol begins with a handshake."""

    class Relay(socketserver.BaseRequestHandler):
        def handle(self):
            relay.used = True
            with contextlib.suppress(OSError), client_tls().wrap_socket(
                    socket.create_connection(("127.0.0.1", port)),
                    server_hostname="localhost") as store:
                store.settimeout(0.1)
                # A store could take the client's handshake for the size of a huge request.
                if self.request.recv(2, socket.MSG_PEEK) != b"\x16\x03":
                    self.copy({store: self.request, self.request: store})

        def copy(self, other):
            while True:
                for link in select.select(other, [], [])[0]:
                    with contextlib.suppress(TimeoutError):
                        if not (data := link.recv(1 << 16)):
                            return
                        other[link].sendall(data)

    with socketserver.ThreadingTCPServer(("127.0.0.1", 0), Relay) as relay:
        relay.used, relay.daemon_threads = False, True
        in_background(relay.serve_forever)
        yield relay
        relay.shutdown()
