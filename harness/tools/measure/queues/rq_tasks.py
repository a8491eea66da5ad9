"""rq_tasks.py client|worker: a job of RQ, which is tried again if its worker dies."""
import os
import sys
import time

from redis import Redis
from rq import Queue, Retry, Worker

queue = Queue(connection=Redis.from_url(os.environ["REDIS_URL"]))


def mail(job: int) -> None:
    time.sleep(0.05)
    print(f"done {job}", flush=True)


class Client:
    def enqueue(self, key: str, job: int) -> None:
        queue.enqueue("rq_tasks.mail", job, retry=Retry(max=100))


if __name__ == "__main__" and sys.argv[1] == "client":
    from cleave_client import serve
    serve(Client)
elif __name__ == "__main__":
    Worker([queue], connection=queue.connection).work(logging_level="WARNING")
