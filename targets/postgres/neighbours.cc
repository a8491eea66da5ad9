// See neighbours.h. Logical replication copies rows but no CREATE TABLE. A subscriber that gets a
// row of a table that it lacks stops for good, and its slot then holds back the publisher's WAL.
// https://www.postgresql.org/docs/15/logical-replication-restrictions.html
#include "targets/postgres/neighbours.h"

#include <algorithm>
#include <cstdlib>

#include "harness/base/words.h"
#include "targets/sql/running.h"

namespace cleave {
namespace {

using CatalogNames = std::vector<std::string>;

constexpr const char* kStopsSubscribers = ", and a subscriber stops at a table that it lacks";
constexpr const char* kOtherDatabase = "test in another database of this server";

/// A question whose rows are names. Its words stand before and after each name.
struct PostgresNeighbour {
  const char* sql;
  const char *before, *after;
  std::optional<Hazard> hazard;  // none: it is only noticed
};

constexpr PostgresNeighbour kPostgresNeighbours[] = {
    {"SELECT pubname FROM pg_publication WHERE puballtables", "the publication ",
     " is FOR ALL TABLES, and a subscriber stops at a table that it lacks", Hazard::kPublication},
    // These two plugins send only the tables that somebody has listed.
    {"SELECT slot_name || ' (' || plugin || ')' FROM pg_replication_slots "
     "WHERE database = current_database() AND plugin NOT IN ('pgoutput', 'pglogical_output')",
     "the logical slot ", " captures every table, and its consumer may fail on a new one",
     Hazard::kChangeCapture},
    {"SELECT slot_name FROM pg_replication_slots WHERE NOT active AND restart_lsn IS NOT NULL",
     "add to the WAL that the inactive slot ", " holds back", std::nullopt},
    {"SELECT evtname FROM pg_event_trigger WHERE evtenabled IN ('O', 'A')",
     "fire the event trigger ", " when it creates and drops tables", std::nullopt},
};

/// Each row has a schema in quotes, and a publication. They came with PostgreSQL 15.
constexpr const char* kSchemaPublications =
    R"(SELECT '"' || replace(nspname, '"', '""') || '" ' || pubname FROM pg_publication_namespace )"
    "JOIN pg_namespace n ON n.oid = pnnspid JOIN pg_publication p ON p.oid = pnpubid";

constexpr const char* kMissingStandby =
    "SELECT current_setting('synchronous_standby_names') "
    "WHERE current_setting('synchronous_commit') NOT IN ('off', 'local') "
    "AND NOT EXISTS (SELECT FROM pg_stat_replication)";

/// Superusers may use the reserved connections, but Cleave leaves them to administrators.
constexpr const char* kTightestPostgresLimit =
    "WITH sessions AS (SELECT datid, usesysid FROM pg_stat_activity "
    "  WHERE datid IS NOT NULL AND usesysid IS NOT NULL), "
    "me AS (SELECT * FROM pg_roles WHERE rolname = session_user AND NOT rolsuper) "
    "SELECT room || ' ' || name FROM ("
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

asio::awaitable<CatalogNames> NamesInCatalog(SqlConnection& connection, std::string sql,
                                             std::optional<Hazard> hazard,
                                             StoreFindings* findings) {
  std::string why;
  const auto names = co_await SqlColumn(connection, std::move(sql), 0, &why);
  if (hazard && why == "sqlstate-42501") {
    findings->Refuse(*hazard, "this user may not read which tables are replicated",
                     "grant SELECT on the catalogs pg_publication* and pg_replication_slots");
  }
  co_return names.value_or(CatalogNames());
}

asio::awaitable<CatalogNames> PublicationsOfSchema(SqlConnection& connection, std::string schema,
                                                   StoreFindings* findings) {
  const CatalogNames pairs =
      co_await NamesInCatalog(connection, kSchemaPublications, Hazard::kPublication, findings);
  const std::string start = QuotedSqlName(schema, '"') + " ";
  CatalogNames publications;
  for (const std::string& pair : pairs) {
    if (pair.starts_with(start)) publications.push_back(pair.substr(start.size()));
  }
  co_return publications;
}

asio::awaitable<PostgresPlaces> PlacesForTables(SqlConnection& connection, std::string schema,
                                                StoreFindings* findings) {
  PostgresPlaces places;
  const bool chosen = !schema.empty();
  const std::string may_create =
      co_await SqlFact(connection, "SELECT has_database_privilege(current_database(), 'CREATE')");
  places.new_schema = !chosen && may_create != "f";
  if (!chosen) schema = co_await SqlFact(connection, "SELECT current_schema()");
  const auto writable = co_await SqlColumn(connection, kWritableSchemas);
  const CatalogNames publications = co_await PublicationsOfSchema(connection, schema, findings);
  const bool permitted = !writable || std::ranges::count(*writable, schema) > 0;
  if (places.new_schema) {
    places.existing_schema = permitted && publications.empty();
    co_return places;
  }
  if (!permitted) {
    const auto all = co_await SqlColumn(connection, "SELECT nspname FROM pg_namespace");
    const bool exists = !all || std::ranges::count(*all, schema) > 0;
    std::string why = exists ? "permission denied for schema " + schema
                             : "the schema " + schema + " does not exist";
    if (schema.empty()) why = "the search_path has no schema";
    if (writable->empty()) {
      throw StoreRefused(why + "\n  grant this user CREATE on the database, or on a schema that " +
                         "?schema=NAME in the URL then names");
    }
    throw StoreRefused(why + "\n  add ?schema=" + writable->front() +
                       " to the URL; this user may create tables in: " + Join(*writable));
  }
  for (const std::string& name : publications) {
    findings->Refuse(
        Hazard::kPublication,
        "the publication " + name + " has all tables of the schema " + schema + kStopsSubscribers,
        "name another schema with ?schema=NAME, or " + std::string(kOtherDatabase));
  }
  co_return places;
}

}  // namespace

asio::awaitable<PostgresPlaces> InspectPostgres(SqlConnection& connection, std::string schema,
                                                StoreFindings* findings) {
  for (const PostgresNeighbour& neighbour : kPostgresNeighbours) {
    const CatalogNames names =
        co_await NamesInCatalog(connection, neighbour.sql, neighbour.hazard, findings);
    if (names.empty()) continue;
    const std::string words = neighbour.before + Join(names, " and ") + neighbour.after;
    if (neighbour.hazard) {
      findings->Refuse(*neighbour.hazard, words, kOtherDatabase);
    } else {
      findings->Notice(words);
    }
  }
  const std::string standbys = co_await SqlFact(connection, kMissingStandby);
  if (!standbys.empty()) {
    throw StoreRefused("every commit would hang, because no synchronous standby (" + standbys +
                       ") is connected\n  start the standby first");
  }
  co_return co_await PlacesForTables(connection, std::move(schema), findings);
}

asio::awaitable<void> RefusePublishedTable(SqlConnection& connection, std::string scope,
                                           StoreFindings* findings) {
  const std::string sql =
      "SELECT pubname FROM pg_publication_tables WHERE tablename = '" + scope + "_run'";
  const CatalogNames names = co_await NamesInCatalog(connection, sql, std::nullopt, findings);
  for (const std::string& name : names) {
    findings->Refuse(
        Hazard::kPublication,
        "no row was written, because new tables join the publication " + name + kStopsSubscribers,
        kOtherDatabase);
  }
}

asio::awaitable<std::optional<ConnectionRoom>> PostgresConnectionsLeft(SqlConnection& connection) {
  const std::string tightest = co_await SqlFact(connection, kTightestPostgresLimit);
  if (tightest.empty()) co_return std::nullopt;
  ConnectionRoom room;
  room.left = std::strtoll(tightest.c_str(), nullptr, 10);
  room.limit = tightest.substr(tightest.find(' ') + 1);
  co_return room;
}

}  // namespace cleave
