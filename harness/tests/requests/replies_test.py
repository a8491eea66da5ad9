"""replies_test.py CLEAVE: the Python clients of Redis take no part of a reply for a whole one."""
import socket
import sys
import unittest
from pathlib import Path

TARGETS = Path(__file__).resolve().parents[3] / "targets"
REPLY = b"*3\r\n+OK\r\n*1\r\n$4\r\na\r\nb\r\n$10\r\n0123456789\r\n"
sys.argv.pop(1)
sys.path.insert(0, str(TARGETS / "clients"))
from cleave_resp import Server  # noqa: E402


class Replies(unittest.TestCase):
    def test_each_cut_is_an_error(self):
        listener = self.enterContext(socket.create_server(("127.0.0.1", 0)))
        for size in range(len(REPLY) + 1):
            read = Server(*listener.getsockname()).read
            with listener.accept()[0] as server:
                server.sendall(REPLY[:size])
            with self.subTest(size=size):
                if size < len(REPLY):
                    self.assertRaises(ConnectionResetError, read)
                else:
                    self.assertEqual(read(), ["OK", ["a\r\nb"], "0123456789"])


unittest.main(warnings="ignore")
