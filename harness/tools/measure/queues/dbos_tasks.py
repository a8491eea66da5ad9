"""dbos_tasks.py client|worker|migrate: a workflow of DBOS with two steps."""
import os
import sys
import threading
import time
from importlib.metadata import version

from dbos import DBOS, DBOSClient, Queue

URL, OLD = os.environ["DATABASE_URL"], version("dbos") < "2"


class Client:
    def __init__(self) -> None:
        self.dbos = DBOSClient(URL) if OLD else DBOSClient(system_database_url=URL)

    def enqueue(self, key: str, job: int) -> None:
        self.dbos.enqueue({"workflow_name": "mail", "queue_name": "mail",
                           "workflow_id": f"job-{job}"}, job)


def render(job: int) -> None:
    time.sleep(0.02)


def send(job: int) -> None:
    time.sleep(0.03)
    print(f"done {job}", flush=True)


def launch() -> None:
    DBOS(config={"name": "mail", "run_admin_server": False,
                 "database_url" if OLD else "system_database_url": URL})
    steps = [DBOS.step()(render), DBOS.step()(send)]

    def mail(job: int) -> None:
        for step in steps:
            step(job)
    mail.__qualname__ = "mail"
    DBOS.workflow()(mail)
    if OLD:
        Queue("mail")
    DBOS.launch()
    if not OLD:
        DBOS.register_queue("mail")


if sys.argv[1] == "client":
    from cleave_client import serve
    serve(Client)
else:
    launch()
    if sys.argv[1] == "worker":
        threading.Event().wait()
    os._exit(0)
