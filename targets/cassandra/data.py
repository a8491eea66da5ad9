"""The keyspaces or tables of runs in a Cassandra that the user runs."""
import cleave_access as access
from cassandra.encoder import cql_quote
from cleave_data import Data, Refusal, main
from coordinator import Coordinator, Row
from login import Login
from schema import create_keyspace, create_table, place_of, quoted

# The driver cannot tell that another member is down, and waits this long for its schema.
SCHEMA_SECONDS = 3


class Tables(Data):
    prefix_pattern = r"\w{0,13}"  # A name has at most 48 characters.
    password_needs_user = False  # cqlshrc may have it.

    def __init__(self) -> None:
        self.node = Coordinator(access.HOST, str(access.PORT), SCHEMA_SECONDS)
        self.account, self.tls = self.node.login.user, self.node.login.tls
        if access.PLACE and access.PLACE not in self.keyspaces():
            raise Refusal(f"there is no keyspace {access.PLACE}")

    @staticmethod
    def read() -> None:
        Login(access.HOST)

    def keyspaces(self) -> list[str]:
        rows = self.node.run("SELECT keyspace_name FROM system_schema.keyspaces")
        return [row["keyspace_name"] for row in rows]

    def comments(self, keyspace: str) -> Row:
        rows = self.node.run("SELECT table_name, comment FROM system_schema.tables "
                             f"WHERE keyspace_name = {cql_quote(keyspace)}")
        return {row["table_name"]: row["comment"] for row in rows}

    def check(self) -> list[str]:
        plan = [f"use the keyspace {access.PLACE} with its own replication" if access.PLACE
                else "create a keyspace, because the URL's path names none"]
        link = self.node.cluster.control_connection.get_connections()[0]
        if self.account and not link.authenticator.server_authenticator_class:
            plan.append(f"ignore the user {self.account}, because the server asks for no login")
            self.account = ""
        return plan + [f"read {access.CONFIG}"] * bool(access.CONFIG)

    def create(self, owner: str) -> None:
        members = [row for one in ("local", "peers") for row in
                   self.node.run(f"SELECT data_center, release_version, tokens FROM system.{one}")]
        if not access.PLACE:
            self.node.run(create_keyspace([row["data_center"] for row in members if row["tokens"]]))
        oldest = min(int((row["release_version"] or "0").split(".")[0]) for row in members)
        # The drop would leave a snapshot on the user's disks.
        more = " AND allow_auto_snapshot = false" if oldest >= 5 else ""
        self.node.run(f"CREATE TABLE {quoted(*place_of('owner'))} (p int PRIMARY KEY) "
                      f"WITH comment = {cql_quote(owner)}{more}")
        if statement := create_table():
            self.node.run(statement + more)

    def names(self, start: str) -> list[str]:
        return list(self.comments(access.PLACE)) if access.PLACE else self.keyspaces()

    def owner(self, prefix: str) -> str:
        keyspace, table = place_of("owner", prefix)
        return str(self.comments(keyspace).get(table, ""))

    def remove(self, name: str) -> None:
        self.node.run(f"DROP TABLE {quoted(access.PLACE, name)}" if access.PLACE
                      else f"DROP KEYSPACE {quoted(name)}")


main(Tables)
