"""The tasks of Celery. As a program, this is their client."""
import os
import time

from celery import Celery

ACKS = os.environ["ACKS"]
app = Celery("tasks", broker=os.environ["REDIS_URL"])
app.conf.update(task_acks_late=ACKS == "late", task_reject_on_worker_lost=ACKS == "late",
                worker_redirect_stdouts=False)
if "DEFAULT_TIMEOUT" not in os.environ:
    app.conf.broker_transport_options = {"visibility_timeout": 5}


def mail(job: int) -> None:
    time.sleep(0.05)
    print(f"done {job}", flush=True)


task = app.task(mail, name="mail")


class Client:
    def __init__(self) -> None:
        with app.producer_or_acquire() as producer:
            producer.connection.ensure_connection(max_retries=0)

    def enqueue(self, key: str, job: int) -> None:
        task.apply_async([job], retry=False)


if __name__ == "__main__":
    from cleave_client import serve
    serve(Client)
