// Runs --connect beside real replicas, a subscriber and a pooler, which must work afterwards.
#include "harness/tests/connect/neighbours_test.h"

namespace cleave {
namespace {

struct NeighbourRow {
  const char* arrange;  // shell; it stays in effect for the later rows
  const char* url;      // after the scheme, with the ports of neighbours.sh
  const char* options;
  int exit_code;
  const char* says;
};

struct Neighbourhood {
  const char *store, *target, *scheme;
  std::vector<NeighbourRow> rows;
};

void PrintTo(const Neighbourhood& neighbourhood, std::ostream* out) { *out << neighbourhood.store; }

// Rows without --yes show that the look comes before the question.
const std::vector<NeighbourRow> kBesidePostgres = {
    {"", "app@127.0.0.1:$PRIMARY/shop", "--yes", 0, "VALID"},
    {"publish 'ALL TABLES'", "app@127.0.0.1:$PRIMARY/shop", "--yes", 255,
     "publication feed is FOR ALL TABLES.*another database.*allow=publication"},
    {"", "app@127.0.0.1:$BALANCER/shop", "", 255, "publication feed"},
    {"", "app@127.0.0.1:$PRIMARY/shop?allow=publication", "", 254, "go on although the public"},
    {"", "admin@127.0.0.1:$PRIMARY/postgres", "--yes", 0, "VALID"},
    {"publish 'TABLES IN SCHEMA public, \"Scratch\"'", "own@127.0.0.1:$PRIMARY/shop?schema=Scratch",
     "--yes", 255, "publication feed has all tables of the schema Scratch"},
    {"", "app@127.0.0.1:$PRIMARY/shop", "--yes", 0, "VALID"},
    {"publish 'TABLE orders'", "own@127.0.0.1:$PRIMARY/shop", "--yes", 255,
     "permission denied for schema public.*add .schema=Scratch"},
    {"", "own@127.0.0.1:$PRIMARY/shop?schema=none", "", 255, "schema none does not exist"},
    {"", "own@127.0.0.1:$POOLER/shared?schema=Scratch", "--yes --workload append", 0,
     "in the schema Scratch.*share a pooler"},
    {"", "app@127.0.0.1:$POOLER/session", "--yes --concurrency 10", 255, "--concurrency 4 or less"},
    {"", "app@127.0.0.1:$POOLER/session", "--yes --concurrency 4 --workload set", 0, "VALID"},
    {"", "app@127.0.0.1:$POOLER/shared", "--yes --concurrency 20", 255,
     "max_client_conn.*--concurrency"},
    {"", "few@127.0.0.1:$PRIMARY/shop", "--yes --concurrency 10", 255,
     "CONNECTION LIMIT of the role few.*--concurrency"},
    {"", "few@127.0.0.1:$PRIMARY/shop", "--yes --concurrency 3 --workload set", 0, "VALID"},
    {"", "admin@127.0.0.1:$PRIMARY/shop", "--concurrency 40", 255, "max_connections leaves only"},
    {"", "app@127.0.0.1:$BALANCER/shop", "--yes", 0, "VALID"},
    {"", "app@127.0.0.1:$PRIMARY/shop?reads=replica", "--yes", 255, "needs the URL of a replica"},
    {"", "app@127.0.0.1:$BALANCER/shop?reads=replica",
     "--yes --workload append --consistency snapshot-isolation", 0, "send reads to a replica"},
    {"", "app@127.0.0.1:$POOLER/session", "--yes --workload $HERE/idle_client.py", 255,
     "asks for the search_path cleave_.*pooler or proxy"},
    {"", "app@127.0.0.1:$BALANCER/shop", "--yes --workload $HERE/idle_client.py", 255,
     "also leads to replicas"},
    {"", "admin@127.0.0.1:$POOLER/session?options=-crole%3Dapp", "--yes", 255,
     "asks for the role app, and gets admin"},
    {"", "admin@127.0.0.1:$PRIMARY/shop?options=-crole%3Dapp", "--yes", 0, "VALID"},
    {"standby '*'", "app@127.0.0.1:$PRIMARY/shop", "--yes", 0,
     "WITHOUT KNOWING whether the synchronous standbys.*GRANT pg_read_all_stats TO app.*VALID"},
    {"standby ''; pg $PRIMARY \"SELECT pg_create_logical_replication_slot('cdc', "
     "'test_decoding')\"",
     "app@127.0.0.1:$PRIMARY/shop", "--yes", 255, "logical slot cdc .test_decoding."},
    {"", "admin@127.0.0.1:$PRIMARY/postgres", "", 254, "inactive slot cdc holds back"},
    {R"sh(pg $PRIMARY "SELECT pg_drop_replication_slot('cdc');
        CREATE FUNCTION add() RETURNS event_trigger LANGUAGE plpgsql SECURITY DEFINER AS 'BEGIN
          EXECUTE (SELECT ''ALTER PUBLICATION feed ADD TABLE '' || object_identity
            FROM pg_event_trigger_ddl_commands() WHERE object_type = ''table''); END';
        CREATE EVENT TRIGGER adds ON ddl_command_end WHEN TAG IN ('CREATE TABLE')
          EXECUTE FUNCTION add()")sh",
     "app@127.0.0.1:$PRIMARY/shop", "--yes", 255,
     "fire the event trigger adds.*new tables join the publication feed"},
};

const std::vector<NeighbourRow> kBesideMariadb = {
    {"", "app@127.0.0.1:$BALANCER/shop", "--yes", 0, "binary log.*VALID"},
    {"my replica 'STOP SLAVE; CHANGE MASTER TO MASTER_DELAY = 1; START SLAVE'",
     "app@127.0.0.1:$PRIMARY,127.0.0.1:$REPLICA/shop?reads=replica",
     "--yes --ops 10000 --rate 200", 1, "INVALID"},
    {"my replica 'STOP SLAVE; CHANGE MASTER TO MASTER_DELAY = 0; START SLAVE'; "
     "filter \"replicate_do_db = 'shop'\"",
     "app@127.0.0.1:$PRIMARY/shop", "--yes", 0, "VALID"},
    {"", "app@127.0.0.1:$PRIMARY/shop?schema=scratch", "--yes", 0, "VALID"},
    {"filter \"replicate_ignore_db = 'scratch'\"", "app@127.0.0.1:$PRIMARY/scratch", "--yes", 0,
     "VALID"},
    {"filter \"replicate_wild_do_table = 'shop.%'\"", "app@127.0.0.1:$PRIMARY/shop", "--yes", 0,
     "VALID"},
    {"filter \"replicate_do_table = 'shop.orders'\"", "app@127.0.0.1:$PRIMARY/shop", "--yes", 0,
     "VALID"},
    {"my replica 'DROP DATABASE scratch; CREATE DATABASE other'; "
     "filter \"replicate_rewrite_db = 'scratch->other'\"",
     "own@127.0.0.1:$PRIMARY/shop?schema=scratch", "--yes", 0, "VALID"},
    {"my primary 'SET GLOBAL binlog_format = ROW'; filter \"replicate_do_db = 'shop'\"",
     "app@127.0.0.1:$PRIMARY/shop", "--yes", 0, "VALID"},
    {"my primary 'SET GLOBAL binlog_format = STATEMENT'", "app@127.0.0.1:$PRIMARY/shop",
     "--isolation read-committed", 255, "binlog_format = STATEMENT.*--isolation"},
    {"", "own@127.0.0.1:$PRIMARY/shop", "--yes", 255, "denied.*schema=NAME"},
    {"", "few@127.0.0.1:$PRIMARY/shop", "--concurrency 10", 255,
     "max_user_connections.*--concurrency"},
    {"", "app@127.0.0.1:$PRIMARY/shop", "--concurrency 30", 255, "max_connections.*--concurrency"},
    {"", "metered@127.0.0.1:$PRIMARY/shop", "--yes", 255, "MAX_QUERIES_PER_HOUR"},
    {"", "root@127.0.0.1:$PRIMARY/shop", "--yes --workload $HERE/idle_client.py", 0,
     "client to set the level serializable; its sessions begin with REPEATABLE-READ.*VALID"},
    {"my replica 'SET GLOBAL read_only = 0'", "app@127.0.0.1:$REPLICA/shop", "--yes", 255,
     "a replica without read_only"},
    {"", "app@127.0.0.1:$BALANCER/shop", "--yes", 255, "a replica without read_only"},
};

const std::vector<NeighbourRow> kBesideFilteredLog = {
    {"", "root@127.0.0.1:$PRIMARY/shop", "--yes", 0, "into shop, because binlog-do-db.*VALID"},
    {"", "app@127.0.0.1:$PRIMARY/shop", "--yes", 0,
     "WITHOUT KNOWING whether the binary log.*GRANT BINLOG MONITOR.* TO 'app'@'%'.*VALID"},
};

const std::vector<NeighbourRow> kBesideReader = {
    {"", "root@127.0.0.1:$PRIMARY,127.0.0.1:$REPLICA/mysql?reads=replica", "", 254,
     "send reads to a replica"},
    {"", "root@127.0.0.1:$REPLICA/mysql", "--yes", 255, "every server is a replica or read-only"},
};

const std::vector<NeighbourRow> kBesideRedis = {
    {"", "127.0.0.1:$BALANCER", "--yes", 0, "VALID"},
    {"", "127.0.0.1:$BALANCER?reads=replica", "--yes --workload set --consistency sequential", 0,
     "send reads to a replica"},
    {"", "narrow:narrow-word@127.0.0.1:$PRIMARY", "--yes", 255, "NOPERM.*prefix="},
    {"", "narrow:narrow-word@127.0.0.1:$PRIMARY?prefix=scratch:", "--yes", 0,
     "write keys under scratch:cleave_.*INFO is refused"},
    {"rd CONFIG SET maxclients 8", "127.0.0.1:$PRIMARY", "--concurrency 10", 255,
     "maxclients leaves only.*--concurrency"},
    {"", "narrow:narrow-word@127.0.0.1:$PRIMARY?prefix=scratch:", "--concurrency 10", 255,
     "gave only.*--concurrency"},
    {"rd CONFIG SET maxclients 100; memory 150 allkeys-lru", "127.0.0.1:$PRIMARY", "--yes", 255,
     "could evict your keys"},
    {"memory 150 noeviction", "127.0.0.1:$PRIMARY", "--yes", 255, "refuse your writes"},
    {"", "127.0.0.1:$PRIMARY?allow=rom", "", 254, "did you mean 'room'"},
};

const std::vector<NeighbourRow> kBesideEtcd = {
    {"", "127.0.0.1:$PRIMARY?prefix=/registry/pods/", "--yes", 255, "Kubernetes"},
    {"", "127.0.0.1:$PRIMARY?prefix=/mine/", "--yes", 0, "under /mine/cleave_.*near its quota"},
    {"", "127.0.0.1:$PRIMARY",
     "--yes --workload append --ops 1000000 --rate 500 --concurrency 10 --key-count 100 "
     "--max-txn-length 8 --time-limit 100s",
     0, "ended early, before it could make etcd refuse all writes"},
    {"", "127.0.0.1:$PRIMARY", "--yes", 255, "of its quota are used.*or compact it"},
};

class NeighboursEndToEnd : public StoreWithNeighbours,
                           public testing::WithParamInterface<Neighbourhood> {};

TEST_P(NeighboursEndToEnd, StillWorkAfterEachRunOrRefusal) {
  const Neighbourhood& place = GetParam();
  Serve(place.store);
  for (const NeighbourRow& row : place.rows) {
    const std::string options = row.options;
    std::string line = "\"$CLEAVE\" test " + std::string(place.target) + " --connect \"" +
                       place.scheme + row.url + "\" --op-timeout 20s " + options;
    if (!options.contains("--concurrency")) line += " --concurrency 3";
    if (!options.contains("--ops")) line += " --ops 100 --rate 200";
    SCOPED_TRACE(line);
    if (*row.arrange != '\0') ExpectEnd(row.arrange, 0);
    ExpectEnd(line, row.exit_code, row.says);
    ExpectUnharmed();
  }
}

using HangingSessionsEndToEnd = StoreWithNeighbours;

TEST_F(HangingSessionsEndToEnd, LeaveConnectionsForOthers) {
  Serve("postgres");
  ExpectEnd(R"sh(standby gone
      for user in admin app; do
        "$CLEAVE" test postgres --connect "postgresql://$user@127.0.0.1:$PRIMARY/shop" --yes
      done; standby '')sh",
            0, "standby .gone. is not connected.*standby .gone. is not connected");
  // Without its synchronous standby, each write keeps its session after the client has given up.
  for (const std::string url : {"$PRIMARY/shop", "$POOLER/session"}) {
    ExpectEnd("rm -rf store; url=postgresql://app@127.0.0.1:" + url + R"sh(
      "$CLEAVE" test postgres --connect "$url" --yes --workload set \
        --concurrency 4 --rate 100 --op-timeout 200ms --time-limit 5m &
      eventually grep -q '"ok"' store/latest/history.jsonl && standby gone &&
        eventually grep -q sessions-hang store/latest/history.jsonl &&
        pg $PRIMARY "SELECT 'at most half: ' || (count(*) <= 20) FROM pg_stat_activity
          WHERE usename = 'app' AND state = 'active'"
      standby ''; kill $!; wait)sh",
              0, "at most half: true");
    ExpectUnharmed();
  }
}

using SafetyChecksEndToEnd = StoreWithNeighbours;

TEST_F(SafetyChecksEndToEnd, InterruptedLoginsStayFarBelowMaxConnectErrors) {
  Serve("reader");
  ExpectEnd(R"sh(
      echo '{"faults": [{"at": 0.5, "f": "start-client-reset", "value": {"percent": 100}},
                        {"at": 2.5, "f": "stop-client-reset"}]}' >resets.json
      "$CLEAVE" test mariadb --connect "mysql://root@127.0.0.1:$PRIMARY/shop" --yes \
        --concurrency 40 --schedule resets.json --time-limit 3s
      grep -q backing-off store/latest/history.jsonl &&
        my primary "SELECT IF(variable_value < 60, 'few', variable_value)
          FROM information_schema.global_status WHERE variable_name = 'Aborted_connects'")sh",
            0, "\nfew");
  ExpectUnharmed();
}

TEST_F(SafetyChecksEndToEnd, ARunEndsWhenItCanNoLongerWatchTheRoom) {
  Serve("redis");
  ExpectEnd(R"sh(rd CONFIG SET maxmemory 1gb; rd ACL SETUSER narrow +info
      "$CLEAVE" test redis --yes --rate 50 --time-limit 2m \
        --connect "redis://narrow:narrow-word@127.0.0.1:$PRIMARY?prefix=scratch:" &
      eventually grep -q '"ok"' store/latest/history.jsonl && rd ACL SETUSER narrow -info
      wait $!)sh",
            0, "ended early, because the store no longer tells its room");
  ExpectUnharmed();
}

class FailingChecksEndToEnd : public StoreWithNeighbours,
                              public testing::WithParamInterface<Neighbourhood> {};

TEST_P(FailingChecksEndToEnd, NeverGoOnInSilence) {
  Serve(GetParam().store);
  ExpectEnd(R"(python3 "$HERE/failing_checks.py" "$CLEAVE" )" + std::string(GetParam().target) +
                " $PRIMARY",
            0, "[1-9][0-9]* refused, [1-9][0-9]* open, 0 silent");
}

INSTANTIATE_TEST_SUITE_P(Stores, FailingChecksEndToEnd,
                         testing::Values(Neighbourhood{"postgres", "postgres", "", {}},
                                         Neighbourhood{"reader", "mariadb", "", {}},
                                         Neighbourhood{"redis", "redis", "", {}},
                                         Neighbourhood{"etcd", "etcd", "", {}}),
                         [](const auto& test) { return std::string(test.param.target); });

INSTANTIATE_TEST_SUITE_P(
    Stores, NeighboursEndToEnd,
    testing::Values(Neighbourhood{"postgres", "postgres", "postgresql://", kBesidePostgres},
                    Neighbourhood{"mariadb", "mariadb", "mysql://", kBesideMariadb},
                    Neighbourhood{"logged", "mariadb", "mysql://", kBesideFilteredLog},
                    Neighbourhood{"reader", "mariadb", "mysql://", kBesideReader},
                    Neighbourhood{"redis", "redis", "redis://", kBesideRedis},
                    Neighbourhood{"etcd", "etcd", "http://", kBesideEtcd}),
    [](const auto& test) { return std::string(test.param.store); });

}  // namespace
}  // namespace cleave
