"""The databases of runs in a CouchDB that the user runs."""
from urllib.parse import urlencode

import cleave_access as access
from cleave_data import Data, Refusal, main, request


class Databases(Data):
    prefix_pattern = r"([a-z][a-z0-9_-]*)?"

    def create(self, owner: str) -> None:
        request("PUT", f"{access.PLACE}/{access.RUN_PREFIX}db")
        # The read of a set does not list a local document.
        request("PUT", f"{access.PLACE}/{access.RUN_PREFIX}db/_local/owner", {"owner": owner})

    def names(self, start: str) -> list[str]:
        query = urlencode({"start_key": f'"{start}"', "end_key": f'"{start}\ufff0"'})
        found = request("GET", f"{access.PLACE}/_all_dbs", query=f"?{query}")
        if not isinstance(found, list):
            raise Refusal("CouchDB's API is not at this path; a run creates its own database")
        return found

    def owner(self, prefix: str) -> str:
        found = request("GET", f"{access.PLACE}/{prefix}db/_local/owner")
        return str(found["owner"]) if found else ""

    def remove(self, name: str) -> None:
        request("DELETE", f"{access.PLACE}/{name}")


main(Databases)
