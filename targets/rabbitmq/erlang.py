"""Evaluates Erlang on a node, for api.py and audit.py.

`rabbitmqctl eval` does the same, but needs seconds to start. erl_call comes with Erlang.
"""
import os
import shutil
import subprocess
import sys

COOKIE, CLUSTER_PORT = "cleave", 25672  # as in server.sh and rabbitmq.json


def evaluate(ip: str, expressions: str) -> str:
    """Returns what the expressions print. Raises FileNotFoundError if Erlang is not here."""
    # `cleave install` puts Erlang beside the Python that has Pika.
    folders = os.pathsep.join([os.path.dirname(sys.executable), *os.get_exec_path()])
    folder = os.path.dirname(os.path.realpath(shutil.which("erl", path=folders) or "erl"))
    done = subprocess.run([f"{folder}/erl_call", "-c", COOKIE, "-address", f"{ip}:{CLUSTER_PORT}",
                           "-R", "-e", "-fetch_stdout", "-no_result_term"],
                          input=expressions + "\n", capture_output=True, text=True)
    if done.returncode != 0:
        raise ConnectionError((done.stderr + done.stdout)[-300:])
    return done.stdout
