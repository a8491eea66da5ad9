// See neighbours.h. Logical replication copies rows but no CREATE TABLE. A subscriber that gets a
// row of a table that it lacks stops for good, and its slot then holds back the publisher's WAL.
// https://www.postgresql.org/docs/15/logical-replication-restrictions.html
#include "targets/postgres/neighbours.h"

#include <algorithm>
#include <optional>

#include "harness/base/format.h"
#include "harness/base/words.h"
#include "targets/postgres/standbys.h"
#include "targets/sql/questions.h"
#include "targets/sql/scope.h"

namespace cleave {
namespace {

constexpr const char* kStopsSubscribers = ", and a subscriber stops at a table that it lacks";
constexpr const char* kOtherDatabase = "test in another database of this server";
constexpr const char* kWhetherPublished = "a publication would get the run's tables";
constexpr const char* kRiskOfPublication = "a subscriber stops at a table that it lacks";

/// A question whose rows are names. Its words stand before and after each name.
struct PostgresNeighbour {
  const char* sql;
  const char *before, *after;
  std::optional<Hazard> hazard;  // none: it is only noticed
  const char *whether, *risk;    // see OpenQuestion
};

constexpr PostgresNeighbour kPostgresNeighbours[] = {
    {"SELECT pubname FROM pg_publication WHERE puballtables", "the publication ",
     " is FOR ALL TABLES, and a subscriber stops at a table that it lacks", Hazard::kPublication,
     kWhetherPublished, kRiskOfPublication},
    // These two plugins send only the tables that somebody has listed.
    {"SELECT slot_name || ' (' || plugin || ')' FROM pg_replication_slots "
     "WHERE database = current_database() AND plugin NOT IN ('pgoutput', 'pglogical_output')",
     "the logical slot ", " captures every table, and its consumer may fail on a new one",
     Hazard::kChangeCapture, "a logical slot captures every table",
     "its consumer may fail on a new table"},
    {"SELECT slot_name FROM pg_replication_slots WHERE NOT active AND restart_lsn IS NOT NULL",
     "add to the WAL that the inactive slot ", " holds back", std::nullopt,
     "an inactive slot holds back WAL", "the run's writes would stay on the server's disk"},
    {"SELECT evtname FROM pg_event_trigger WHERE evtenabled IN ('O', 'A')",
     "fire the event trigger ", " when it creates and drops tables", std::nullopt,
     "the database has event triggers", "they would fire for the run's tables"},
};

/// This catalog came with PostgreSQL 15, as did publications of schemas.
constexpr const char* kSchemaPublications =
    "SELECT pubname, nspname FROM pg_publication_namespace "
    "JOIN pg_namespace n ON n.oid = pnnspid JOIN pg_publication p ON p.oid = pnpubid";

constexpr const char* kWantedStandbys =
    "SELECT current_setting('synchronous_commit') NOT IN ('off', 'local'), "
    "current_setting('synchronous_standby_names'), quote_ident(current_user)";
constexpr const char* kWalSenders =
    "SELECT coalesce(application_name, ''), coalesce(sync_state, '') FROM pg_stat_replication";

/// Superusers may use the reserved connections, but Cleave leaves them to administrators.
constexpr const char* kTightestPostgresLimit =
    "WITH sessions AS (SELECT datid, usesysid FROM pg_stat_activity "
    "  WHERE datid IS NOT NULL AND usesysid IS NOT NULL), "
    "me AS (SELECT * FROM pg_roles WHERE rolname = session_user AND NOT rolsuper) "
    "SELECT room, name FROM ("
    "SELECT current_setting('max_connections')::int "
    "  - current_setting('superuser_reserved_connections')::int "
    "  - coalesce(current_setting('reserved_connections', true)::int, 0) "
    "  - (SELECT count(*) FROM sessions) AS room, 'max_connections' AS name "
    "UNION ALL SELECT rolconnlimit - (SELECT count(*) FROM sessions WHERE usesysid = me.oid), "
    "  'the CONNECTION LIMIT of the role ' || rolname FROM me WHERE rolconnlimit >= 0 "
    "UNION ALL SELECT datconnlimit - (SELECT count(*) FROM sessions WHERE datid = d.oid), "
    "  'the CONNECTION LIMIT of the database ' || datname FROM pg_database d, me "
    "  WHERE datname = current_database() AND datconnlimit >= 0"
    ") limits ORDER BY room LIMIT 1";

constexpr const char* kWritableSchemas =
    "SELECT nspname FROM pg_namespace WHERE has_schema_privilege(oid, 'CREATE') "
    "AND has_schema_privilege(oid, 'USAGE') AND nspname !~ '^(pg_|information_schema$)' ORDER BY 1";

/// Everybody may read these catalogs, unless an administrator has taken that away on purpose.
void RefuseHiddenCatalog(const SqlReply& reply, Hazard hazard, StoreFindings* findings) {
  if (!reply.Denied()) return;
  findings->Refuse(hazard, "this user may not read which tables are replicated",
                   "grant SELECT on the catalogs pg_publication* and pg_replication_slots");
}

/// Yes has the name of a publication.
asio::awaitable<SafetyAnswer> IsSchemaPublished(SqlConnection& connection, std::string schema,
                                                StoreFindings* findings) {
  const SqlReply reply = co_await AskServer(connection, kSchemaPublications);
  if (reply.Unknown()) co_return SafetyAnswer::No();
  RefuseHiddenCatalog(reply, Hazard::kPublication, findings);
  const auto publications = reply.Column(), schemas = reply.Column(1);
  if (!publications || !schemas) co_return reply.CannotTell();
  const auto found = std::ranges::find(*schemas, schema);
  if (found == schemas->end()) co_return SafetyAnswer::No();
  co_return SafetyAnswer::Yes(publications->at(found - schemas->begin()));
}

asio::awaitable<void> RefuseMissingStandby(SqlConnection& connection, StoreFindings* findings) {
  SafetyCheck check = {"the synchronous standbys are connected",
                       "without them every commit hangs, and keeps its session"};
  const SqlReply wanted = co_await AskServer(connection, kWantedStandbys);
  const std::string setting = wanted.Value(1).value_or("");
  if (!findings->Holds(wanted.IsOn(), check) || setting.empty()) co_return;
  const SqlReply senders = co_await AskServer(connection, kWalSenders);
  const auto names = senders.Column(), states = senders.Column(1);
  check.remedy = Format("GRANT pg_read_all_stats TO {}", wanted.Value(2).value_or("USER"));
  const SafetyAnswer lacks =
      names && states ? LacksSynchronousStandby(setting, *names, *states) : senders.CannotTell();
  if (!findings->Holds(lacks, check)) co_return;
  throw StoreRefused(
      Format("every commit would hang, because a synchronous standby ({}) is not connected\n"
             "  start the standby first",
             setting));
}

asio::awaitable<PostgresPlaces> PlacesForTables(SqlConnection& connection, std::string schema,
                                                StoreFindings* findings) {
  const SafetyCheck of_publication = {kWhetherPublished, kRiskOfPublication};
  const SafetyCheck of_rights = {"this user may create the tables",
                                 "the run would fail at its start"};
  PostgresPlaces places;
  places.new_schema = schema.empty();
  if (schema.empty()) {
    const SqlReply session =
        co_await AskServer(connection,
                           "SELECT NOT has_database_privilege(current_database(), 'CREATE'), "
                           "coalesce(current_schema(), '')");
    places.new_schema = !findings->Holds(session.IsOn(), of_rights);
    if (!session.Value(1)) findings->LeaveOpen(session.CannotTell(), of_publication);
    schema = session.Value(1).value_or("");
  }
  const SqlReply rights = co_await AskServer(connection, kWritableSchemas);
  const auto writable = rights.Column();
  if (!writable) findings->LeaveOpen(rights.CannotTell(), of_rights);
  const bool permitted = !writable || std::ranges::contains(*writable, schema);
  const SafetyAnswer publication = co_await IsSchemaPublished(connection, schema, findings);
  const bool published = findings->Holds(publication, of_publication);
  if (places.new_schema) {
    places.existing_schema = permitted && !published;
    co_return places;
  }
  if (!permitted) {
    const SqlReply schemas = co_await AskServer(connection, "SELECT nspname FROM pg_namespace");
    const auto all = schemas.Column();
    const bool exists = !all || std::ranges::contains(*all, schema);
    std::string why = exists ? Format("permission denied for schema {}", schema)
                             : Format("the schema {} does not exist", schema);
    if (schema.empty()) why = "the search_path has no schema";
    if (writable->empty()) {
      throw StoreRefused(
          Format("{}\n"
                 "  grant this user CREATE on the database, or on a schema that ?schema=NAME in "
                 "the URL then names",
                 why));
    }
    throw StoreRefused(Format("{}\n  add ?schema={} to the URL; this user may create tables in: {}",
                              why, writable->front(), Join(*writable)));
  }
  if (published) {
    findings->Refuse(Hazard::kPublication,
                     Format("the publication {} has all tables of the schema {}{}",
                            publication.why(), schema, kStopsSubscribers),
                     Format("name another schema with ?schema=NAME, or {}", kOtherDatabase));
  }
  co_return places;
}

}  // namespace

asio::awaitable<PostgresPlaces> InspectPostgres(SqlConnection& connection, std::string schema,
                                                StoreFindings* findings) {
  for (const PostgresNeighbour& neighbour : kPostgresNeighbours) {
    const SqlReply reply = co_await AskServer(connection, neighbour.sql);
    if (neighbour.hazard) RefuseHiddenCatalog(reply, *neighbour.hazard, findings);
    const SafetyAnswer names = reply.HasNames();
    if (!findings->Holds(names, {neighbour.whether, neighbour.risk})) continue;
    const std::string words = neighbour.before + names.why() + neighbour.after;
    if (neighbour.hazard) {
      findings->Refuse(*neighbour.hazard, words, kOtherDatabase);
    } else {
      findings->Notice(words);
    }
  }
  // The run's first table does not exist yet. This shows whether that later check will work.
  co_await RefusePublishedTable(connection, "", findings);
  co_await RefuseMissingStandby(connection, findings);
  co_return co_await PlacesForTables(connection, std::move(schema), findings);
}

asio::awaitable<void> RefusePublishedTable(SqlConnection& connection, std::string scope,
                                           StoreFindings* findings) {
  const std::string sql =
      Format("SELECT pubname FROM pg_publication_tables WHERE tablename = '{}_run'", scope);
  const SqlReply reply = co_await AskServer(connection, sql);
  const SafetyAnswer names = reply.HasNames();
  if (!findings->Holds(names, {kWhetherPublished, kRiskOfPublication})) co_return;
  findings->Refuse(Hazard::kPublication,
                   Format("no row was written, because new tables join the publication {}{}",
                          names.why(), kStopsSubscribers),
                   kOtherDatabase);
}

asio::awaitable<ConnectionRoom> PostgresConnectionsLeft(SqlConnection& connection) {
  const SqlReply tightest = co_await AskServer(connection, kTightestPostgresLimit);
  ConnectionRoom room;
  room.left = tightest.Number().value_or(0);
  room.limit = tightest.Value(1).value_or("");
  if (!tightest.Number()) room.limited = tightest.CannotTell();
  co_return room;
}

}  // namespace cleave
