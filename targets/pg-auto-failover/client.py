"""client.py INTERFACE HOSTS: connects to the first of the hosts that accepts writes.
It asks all at once. libpq would ask them in their order, and wait for a frozen one in every attempt."""
import json
import queue
import sys
import threading

import psycopg2

interface, hosts = sys.argv[1:]
connection = None


def try_host(host, answers):
    try:
        answers.put(psycopg2.connect(host=host, user="daemon", dbname="postgres", target_session_attrs="read-write",
                                     connect_timeout=2))
    except psycopg2.Error as error:
        answers.put(error)


def first_writable():
    answers = queue.SimpleQueue()
    for host in hosts.split(","):
        threading.Thread(target=try_host, args=(host, answers), daemon=True).start()
    for _ in hosts.split(","):
        found = answers.get()
        if not isinstance(found, psycopg2.Error):
            return found
    raise found


def connect():
    """Keeps a connection for as long as it works. Creates the tables if they do not exist."""
    global connection
    if connection is None or connection.closed:
        fresh = first_writable()
        fresh.autocommit = True
        with fresh.cursor() as cursor:
            cursor.execute("select pg_advisory_lock(1)")  # "if not exists" is no protection against another client
            cursor.execute("create table if not exists register (key text primary key, value int)")
            cursor.execute("create table if not exists element (value int)")
            cursor.execute("select pg_advisory_unlock(1)")
        connection = fresh
    connection.notices.clear()
    return connection.cursor()


def ask(cursor, f, key, value):
    if f == "add":
        cursor.execute("insert into element values (%s)", [value])
    elif f == "read" and interface == "set":
        cursor.execute("select value from element")
        return {"type": "ok", "value": [row[0] for row in cursor]}
    elif f == "read":
        cursor.execute("select value from register where key = %s", [key])
        row = cursor.fetchone()
        return {"type": "ok", "value": row and row[0]}
    elif f == "write":
        cursor.execute("insert into register values (%s, %s) on conflict (key) do update set value = excluded.value",
                       [key, value])
    elif value[0] is None:
        cursor.execute("insert into register values (%s, %s) on conflict do nothing", [key, value[1]])
        if cursor.rowcount == 0:
            return {"type": "fail", "error": "mismatch"}
    else:
        cursor.execute("update register set value = %s where key = %s and value = %s", [value[1], key, value[0]])
        if cursor.rowcount == 0:
            return {"type": "fail", "error": "mismatch"}
    return {"type": "ok"}


def answer(request):
    try:
        cursor = connect()
    except psycopg2.Error as error:
        return {"type": "fail", "error": "unreachable", "text": str(error)}
    try:
        result = ask(cursor, request["f"], request["key"], request["value"])
    except psycopg2.Error as error:
        survived = error.diag.severity_nonlocalized == "ERROR"  # a FATAL may follow the commit
        if survived and error.pgcode in ("25006", "40001", "40P01"):  # read-only, or rolled back
            result = {"type": "fail", "error": "temporarily-unavailable", "text": str(error)}
        else:
            result = {"type": "info", "error": "connection-closed", "text": str(error)}
        connection.close()
        return result
    # "canceling wait for synchronous replication": committed on this server, and perhaps on no other.
    if any("synchronous replication" in notice for notice in connection.notices):
        return {"type": "info", "error": "crash", "text": connection.notices[-1]}
    return {**result, "host": connection.info.host}


for line in sys.stdin:
    request = json.loads(line)
    print(json.dumps({"id": request["id"], **answer(request)}), flush=True)
