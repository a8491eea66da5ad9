"""login_plugin_test.py CLEAVE: the program answers MySQL's default login with a bundled plugin.

Debian has no MySQL server, so this plays its part up to the client's proof of the password.
"""
import hashlib
import os
import socket
import struct
import subprocess
import sys
import tempfile
from pathlib import Path

NONCE = b"abcdefghijklmnopqrst"
PROTOCOL_41, SECURE_CONNECTION, PLUGIN_AUTH = 1 << 9, 1 << 15, 1 << 19


def exchange(peer: socket.socket, number: int, packet: bytes) -> bytes:
    peer.sendall(struct.pack("<I", len(packet) | number << 24) + packet)
    header = peer.recv(4, socket.MSG_WAITALL)
    return peer.recv(int.from_bytes(header[:3], "little"), socket.MSG_WAITALL)


def sha256(data: bytes) -> bytes:
    return hashlib.sha256(data).digest()


def main() -> None:
    program = Path(sys.argv[1]).resolve()
    flags = 1 | PROTOCOL_41 | SECURE_CONNECTION | PLUGIN_AUTH
    greeting = struct.pack("<B4sI9sHBHHB10x13s", 10, b"8.4", 1, NONCE[:8], flags & 0xffff, 255, 2,
                           flags >> 16, 21, NONCE[8:]) + b"mysql_native_password\0"
    with socket.create_server(("127.0.0.1", 0)) as server, tempfile.TemporaryDirectory() as runs:
        url = f"mysql://me@127.0.0.1:{server.getsockname()[1]}/db?ssl-mode=DISABLED"
        # The loader names each library that it opens.
        environment = os.environ | {"CLEAVE_PASSWORD": "secret", "LD_DEBUG": "files",
                                    "LD_DEBUG_OUTPUT": f"{runs}/loader"}
        with subprocess.Popen([program, "test", "mysql", "--connect", url, "--yes"], cwd=runs,
                              env=environment) as client:
            server.settimeout(60)
            with server.accept()[0] as peer:
                exchange(peer, 0, greeting)
                proof = exchange(peer, 2, b"\xfecaching_sha2_password\0" + NONCE + b"\0")
            server.close()
            client.terminate()
        loaded = "".join(log.read_text() for log in Path(runs).glob("loader.*"))
    hashed = sha256(b"secret")
    assert proof == bytes(a ^ b for a, b in zip(hashed, sha256(sha256(hashed) + NONCE))), proof
    assert f"{program.parents[1]}/lib/cleave-mariadb/caching_sha2_password.so" in loaded


main()
