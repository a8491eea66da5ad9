"""The collections of runs in a MongoDB that the user runs."""
import warnings

import cleave_access as access
from cleave_data import SECONDS, Data, Refusal, main
from connection import COLLECTION, DATABASE, DIRECT, TLS, connect
from pymongo.errors import OperationFailure

warnings.simplefilter("error", UserWarning)  # The driver would drop an option with a bad value.


class Collections(Data):
    def __init__(self) -> None:
        self.node = connect([access.SERVER], directConnection=True, serverSelectionTimeoutMS=9000)
        self.hello = self.node.admin.command("hello")
        name = self.hello.get("setName")
        if access.OPTIONS.get("replicaSet", name) != name:
            raise Refusal(f"the server is not in the replica set {access.OPTIONS['replicaSet']}")
        servers = [access.SERVER] if DIRECT else access.HOSTS
        self.database = connect(servers, w="majority", timeoutMS=SECONDS * 1000)[DATABASE]

    @staticmethod
    def explain(error: Exception) -> str:
        """The driver would add the whole reply, or the whole topology."""
        if not isinstance(error, OperationFailure) or "codeName" not in (error.details or {}):
            return Data.explain(error).partition(" (configured timeouts")[0]
        name, text = error.details["codeName"], error.details["errmsg"].partition(", lsid: ")[0]
        if name == "AuthenticationFailed" and access.PLACE and "authSource" not in access.OPTIONS:
            text += f" If the user is not of the database {access.PLACE}, add ?authSource=admin."
        return f"{name}: {text}"

    def check(self) -> list[str]:
        if "setName" not in self.hello and self.hello.get("msg") != "isdbgrid":
            raise Refusal("the server is neither a member of a replica set nor a router")
        users = self.node.admin.command("connectionStatus")["authInfo"]["authenticatedUsers"]
        self.account = users[0]["user"] if users else ""
        chosen = {name for name, value in access.OPTIONS.items() if value == "true"}
        if chosen & {"tlsInsecure", "tlsAllowInvalidCertificates"}:
            self.tls = "unverified"
        elif TLS:
            self.tls = "authority" if "tlsAllowInvalidHostnames" in chosen else "verified"
        plan = [*super().check(), f"use the database {DATABASE}"]
        if not DIRECT and "hosts" in self.hello:
            plan.append(f"follow the primary among {', '.join(self.hello['hosts'])}")
        return plan

    def create(self, owner: str) -> None:
        self.database[f"{access.RUN_PREFIX}owner"].insert_one({"owner": owner})
        self.database.create_collection(COLLECTION)

    def shows_run(self) -> bool:
        return bool(self.node[DATABASE][f"{access.RUN_PREFIX}owner"].find_one())

    def names(self, start: str) -> list[str]:
        return list(self.database.list_collection_names())

    def owner(self, prefix: str) -> str:
        return str((self.database[f"{prefix}owner"].find_one() or {}).get("owner", ""))

    def remove(self, name: str) -> None:
        self.database.drop_collection(name)


main(Collections)
