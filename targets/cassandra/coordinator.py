"""A session of the official driver that uses one node, and never repeats a request."""
from __future__ import annotations

import os
from typing import Any

from cassandra import ConsistencyLevel
from cassandra.cluster import EXEC_PROFILE_DEFAULT, Cluster, ExecutionProfile
from cassandra.policies import FallthroughRetryPolicy, WhiteListRoundRobinPolicy
from cassandra.query import SimpleStatement, dict_factory
from login import Login

Row = dict[str, Any]
# The driver has no name for the level that reads only the node's own replica.
LEVELS = {**ConsistencyLevel.name_to_value, "NODE_LOCAL": 11}


class Coordinator:
    def __init__(self, host: str, port: str, schema_seconds: int = 0) -> None:
        profile = ExecutionProfile(WhiteListRoundRobinPolicy([host]), FallthroughRetryPolicy(),
                                   row_factory=dict_factory)
        self.login = Login(host)
        self.cluster = Cluster(
            [host], int(port), execution_profiles={EXEC_PROFILE_DEFAULT: profile},
            protocol_version=4, schema_metadata_enabled=False, token_metadata_enabled=False,
            max_schema_agreement_wait=schema_seconds, **self.login.options,
            monitor_reporting_enabled=False, connect_timeout=20, control_connection_timeout=20)
        self.session = self.cluster.connect()
        self.session.use_client_timestamp = os.environ["STAMPS"] == "client"

    def run(self, text: str, level: str = "ONE", seconds: float = 60) -> list[Row]:
        # Each page would be a read of its own.
        statement = SimpleStatement(text, consistency_level=LEVELS[level], fetch_size=None)
        return list(self.session.execute(statement, timeout=seconds))

    def close(self) -> None:
        self.cluster.shutdown()
