#!/usr/bin/python3
"""coordinator.py IP PORT LOG: saves each order in PostgreSQL and MariaDB by one transaction."""
import os
import sys
import time
import uuid

import shop


def write(postgres, mariadb, order, version):
    name = uuid.uuid4().hex
    postgres.execute("BEGIN")
    shop.save(postgres, order, version)
    postgres.execute("PREPARE TRANSACTION %s", [name])
    mariadb.execute("XA START %s", [name])
    shop.save(mariadb, order, version)
    mariadb.execute("XA END %s", [name])
    mariadb.execute("XA PREPARE %s", [name])
    # Now both databases are able to commit, even after a crash. So this decides the transaction.
    if log == "fsync":
        decisions.write(f"{name}\n".encode())
        os.fsync(decisions.fileno())
    postgres.execute("COMMIT PREPARED %s", [name])
    shop.travel()
    mariadb.execute("XA COMMIT %s", [name])


def resolve(postgres, mariadb):
    """Ends what a crash has left prepared: commits what was decided, and rolls back the rest."""
    decisions.seek(0)
    decided = decisions.read().decode().replace("\0", " ").split()
    postgres.execute("SELECT gid FROM pg_prepared_xacts")
    for name, in postgres.fetchall():
        end = "COMMIT" if name in decided else "ROLLBACK"
        postgres.execute(f"{end} PREPARED %s", [name])
    mariadb.execute("XA RECOVER")
    for *_, name in mariadb.fetchall():
        end = "COMMIT" if name.decode() in decided else "ROLLBACK"
        mariadb.execute(f"XA {end} %s", [name])


ip, port, log = sys.argv[1:]
decisions = open("decisions", "ab+", buffering=0)
os.fsync(os.open(".", os.O_RDONLY))  # Otherwise a power loss may take the new file's name.
while True:
    try:
        resolve(*shop.connect())
        break
    except Exception as error:  # Connections from before the crash may still hold a transaction.
        print(error, file=sys.stderr, flush=True)
        time.sleep(0.1)
shop.serve(ip, port, write)
