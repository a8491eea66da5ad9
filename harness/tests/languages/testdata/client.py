"""The client of languages_test.py, which says what it does."""
import os
import sys
import time

from cleave_client import Fail, serve, serve_all


class Client:
    served_by = "n2"

    def __init__(self):
        with open("connections", "a") as file:
            file.write(".")
            self.number = file.tell()
        if os.path.exists("refuse"):
            raise ConnectionRefusedError()
        while os.path.exists("stall"):
            time.sleep(100)
        while os.path.exists("slow"):
            time.sleep(0.01)

    async def read(self, key, value):
        print("noise")
        return self.number

    def txn(self, key, value):
        return [str(key), value]

    def cas(self, key, value):
        if key == "empty":
            raise Fail("mismatch", observed=None)
        return False

    def write(self, key, value):
        if key == "typo":
            misspelled()  # noqa: F821
        while key == "hang":
            try:
                time.sleep(100)
            except Exception:
                pass
        errors = {"fail": Fail("conflict"), "definite": KeyError(), "other": ValueError(),
                  "reset": ConnectionResetError()}
        if key in errors:
            raise errors[key]
        return self


if "shared" in sys.argv:
    serve_all(lambda words: Client(), {KeyError: "abort"})
else:
    serve(Client, {KeyError: "abort"})
