"""Two bugs, below a line that mentions a failed assertion."""
import os
import sys


def cut(log: dict[int, int]) -> int:
    return log[os.getpid()]


def vote() -> int:
    return int("none")


print("an assertion of a client failed", flush=True)
print(cut({}) if sys.argv[1] == "cut" else vote())
