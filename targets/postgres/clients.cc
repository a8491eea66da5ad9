// PostgreSQL's statements for the client of all SQL databases.
//
// Values are jsonb. So equal values are equal however they were written, and the server can append
// to arrays.
#include "targets/postgres/clients.h"

#include "targets/common/served_by.h"
#include "targets/postgres/primary.h"
#include "targets/sql/client.h"

namespace cleave {
namespace {

constexpr const char* kRead = "SELECT (SELECT value FROM kv WHERE key = $1)";

constexpr const char* kCreatePostgresRows[] = {
    "CREATE SCHEMA IF NOT EXISTS shop",
    "CREATE SCHEMA IF NOT EXISTS bank",
    "CREATE TABLE IF NOT EXISTS shop.orders "
    "(id bigint PRIMARY KEY, version bigint NOT NULL, updated_at timestamptz NOT NULL)",
    "CREATE TABLE IF NOT EXISTS bank.payments "
    "(id bigint PRIMARY KEY, version bigint NOT NULL, updated_at timestamptz NOT NULL)",
    "CREATE TABLE IF NOT EXISTS shop.tickets (id bigserial PRIMARY KEY, number bigint NOT NULL)",
    "CREATE TABLE IF NOT EXISTS shop.products "
    "(id bigint PRIMARY KEY, version bigint NOT NULL, description text NOT NULL)"};

constexpr const char* kAlterPostgresRows[] = {
    "ALTER TABLE shop.orders ADD COLUMN IF NOT EXISTS note text",
    "CREATE INDEX IF NOT EXISTS versions ON shop.orders (version)",
    "DROP INDEX IF EXISTS shop.versions", "ALTER TABLE shop.orders DROP COLUMN IF EXISTS note"};

constexpr const char* kBeginPostgresSnapshot[] = {
    "START TRANSACTION ISOLATION LEVEL REPEATABLE READ, READ ONLY"};

constexpr SqlRowStatements kPostgresRows = {
    .create = kCreatePostgresRows,
    .add_products =
        "INSERT INTO shop.products SELECT id, 1, repeat(md5(id::text), $3::int / 32) "
        "FROM generate_series($1::bigint, $2::bigint) id ON CONFLICT DO NOTHING",
    .replace =
        "(id, version, updated_at) VALUES ($1, $2, now()) ON CONFLICT (id) DO UPDATE "
        "SET version = excluded.version, updated_at = excluded.updated_at",
    .alter = kAlterPostgresRows,
    .begin_snapshot = kBeginPostgresSnapshot,
};

constexpr SqlStatements kPostgresStatements = {
    .create_kv = "CREATE TABLE IF NOT EXISTS kv (key text PRIMARY KEY, value jsonb NOT NULL)",
    .create_elements =
        "CREATE TABLE IF NOT EXISTS elements (key text, element jsonb, PRIMARY KEY (key, element))",
    .begin = "BEGIN",
    // PostgreSQL recommends READ ONLY: at SERIALIZABLE it then refuses fewer transactions.
    .begin_to_read = "BEGIN READ ONLY",
    .read = kRead,
    .read_list = kRead,
    .read_elements =
        "SELECT (SELECT string_agg(element::text, ',' ORDER BY element) FROM elements "
        "WHERE key = $1)",
    .write =
        "INSERT INTO kv VALUES ($1, $2::jsonb) "
        "ON CONFLICT (key) DO UPDATE SET value = excluded.value",
    .append =
        "INSERT INTO kv AS old VALUES ($1, jsonb_build_array($2::jsonb)) "
        "ON CONFLICT (key) DO UPDATE SET value = old.value || excluded.value",
    .add_number =
        "INSERT INTO kv AS old VALUES ($1, $2::jsonb) ON CONFLICT (key) DO UPDATE "
        "SET value = to_jsonb(old.value::bigint + excluded.value::bigint)",
    .add_element = "INSERT INTO elements VALUES ($1, $2::jsonb) ON CONFLICT DO NOTHING",
    .swap =
        "WITH seen AS (SELECT value FROM kv WHERE key = $1), swapped AS "
        "(UPDATE kv SET value = $3::jsonb WHERE key = $1 AND value = $2::jsonb RETURNING 1) "
        "SELECT (SELECT value FROM seen), EXISTS (SELECT FROM swapped)",
    .swap_absent =
        "WITH seen AS (SELECT value FROM kv WHERE key = $1), swapped AS "
        "(INSERT INTO kv VALUES ($1, $2::jsonb) ON CONFLICT DO NOTHING RETURNING 1) "
        "SELECT (SELECT value FROM seen), EXISTS (SELECT FROM swapped)",
    .rows = kPostgresRows,
    .remove = "WITH gone AS (DELETE FROM kv WHERE key = $1) SELECT NULL",
    .stamps = {"CREATE TABLE IF NOT EXISTS stamps (stamp bigserial PRIMARY KEY, k text NOT NULL, "
               "val bigint NOT NULL, UNIQUE (k, stamp))"},
    .postgres = true,
};

constexpr SqlStatements kPlainPostgresStatements = {
    .create_kv = "CREATE TABLE IF NOT EXISTS kv (k text PRIMARY KEY, value text NOT NULL)",
    .create_elements =
        "CREATE TABLE IF NOT EXISTS elements (k text, element text, PRIMARY KEY (k, element))",
    .begin = "BEGIN",
    .begin_to_read = "BEGIN",
    .read = "SELECT value FROM kv WHERE k = $1",
    .read_list = "SELECT '[' || value || ']' FROM kv WHERE k = $1",
    .read_elements = "SELECT element FROM elements WHERE k = $1",
    .write = "INSERT INTO kv VALUES ($1, $2) ON CONFLICT (k) DO UPDATE SET value = excluded.value",
    .append =
        "INSERT INTO kv VALUES ($1, $2) ON CONFLICT (k) DO UPDATE "
        "SET value = kv.value || ',' || excluded.value",
    .add_number =
        "INSERT INTO kv VALUES ($1, $2) ON CONFLICT (k) DO UPDATE "
        "SET value = (kv.value::bigint + excluded.value::bigint)::text",
    .add_element = "INSERT INTO elements VALUES ($1, $2) ON CONFLICT DO NOTHING",
    .rows = kPostgresRows,
    .stamps = kPostgresStatements.stamps,
    .postgres = true,
};

// Writes a record of this transaction to the log. So its commit waits for the standby, which has
// then received everything that the transaction can have seen.
constexpr const char* kConfirmation = "pg_logical_emit_message(true, 'cleave', 'read')";

}  // namespace

const SqlStatements& PostgresStatements() { return kPostgresStatements; }
const SqlStatements& PlainPostgresStatements() { return kPlainPostgresStatements; }

asio::awaitable<void> MakePostgresTables(SqlConnection& connection, const std::string& interface) {
  return MakeSqlTables(connection, kPostgresStatements, interface);
}

std::unique_ptr<Client> MakePostgresClient(const PostgresClientOptions& options) {
  const auto primary = std::make_shared<PostgresPrimary>(options.server, options.other);
  std::unique_ptr<Client> client = MakeSqlClient(
      options.interface,
      {kPostgresStatements, [primary](auto& connection) { return primary->Connect(connection); },
       options.confirm_reads ? kConfirmation : ""});
  if (options.other_node.empty()) return client;
  return std::make_unique<ServedByClient>(std::move(client), [primary, node = options.other_node] {
    return primary->UsesOther() ? node : "";
  });
}

}  // namespace cleave
