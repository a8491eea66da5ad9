// MariaDB's statements for the client of all SQL databases.
//
// Values are stored as JSON text, always written in the same way. Lists are stored without their
// brackets, so that the server can append to them. Both tables have a primary key, because Galera
// replicates no others.
#include "targets/mariadb/clients.h"

#include <utility>

#include "targets/sql/client.h"

namespace cleave {
namespace {

constexpr const char* kCreateMariadbRows[] = {
    "CREATE DATABASE IF NOT EXISTS shop",
    "CREATE DATABASE IF NOT EXISTS bank",
    "CREATE TABLE IF NOT EXISTS shop.orders "
    "(id BIGINT PRIMARY KEY, version BIGINT NOT NULL, updated_at TIMESTAMP(6) NOT NULL)",
    "CREATE TABLE IF NOT EXISTS bank.payments "
    "(id BIGINT PRIMARY KEY, version BIGINT NOT NULL, updated_at TIMESTAMP(6) NOT NULL)",
    "CREATE TABLE IF NOT EXISTS shop.tickets "
    "(id BIGINT AUTO_INCREMENT PRIMARY KEY, number BIGINT NOT NULL)",
    "CREATE TABLE IF NOT EXISTS shop.products "
    "(id BIGINT PRIMARY KEY, version BIGINT NOT NULL, description TEXT NOT NULL)"};

// Only MariaDB reads the comments. MySQL refuses a change that was made already.
constexpr const char* kAlterMariadbRows[] = {
    "ALTER TABLE shop.orders ADD COLUMN /*M! IF NOT EXISTS */ note VARCHAR(20)",
    "CREATE INDEX /*M! IF NOT EXISTS */ versions ON shop.orders (version)",
    "DROP INDEX /*M! IF EXISTS */ versions ON shop.orders",
    "ALTER TABLE shop.orders DROP COLUMN /*M! IF EXISTS */ note"};

// The isolation level comes first, because at SERIALIZABLE every SELECT would lock what it reads.
constexpr const char* kBeginMariadbSnapshot[] = {
    "SET TRANSACTION ISOLATION LEVEL REPEATABLE READ",
    "START TRANSACTION WITH CONSISTENT SNAPSHOT, READ ONLY"};

constexpr SqlRowStatements kMariadbRows = {
    .create = kCreateMariadbRows,
    .add_products =
        "INSERT IGNORE INTO shop.products WITH RECURSIVE ids (n) AS "
        "(SELECT CAST($1 AS SIGNED) UNION ALL SELECT n + 1 FROM ids WHERE n < $2) "
        "SELECT n, 1, REPEAT(LEFT(SHA2(n, 256), 32), $3 DIV 32) FROM ids",
    .replace =
        "(id, version, updated_at) VALUES ($1, $2, NOW(6)) ON DUPLICATE KEY UPDATE "
        "version = VALUES(version), updated_at = VALUES(updated_at)",
    .alter = kAlterMariadbRows,
    .begin_snapshot = kBeginMariadbSnapshot,
};

constexpr SqlStatements kMariadbStatements = {
    .create_kv =
        "CREATE TABLE IF NOT EXISTS kv (k VARCHAR(100) COLLATE utf8mb4_bin PRIMARY KEY, "
        "value LONGTEXT NOT NULL) ENGINE = InnoDB CHARSET utf8mb4",
    .create_elements =
        "CREATE TABLE IF NOT EXISTS elements (k VARCHAR(100) COLLATE utf8mb4_bin, "
        "element VARCHAR(100) COLLATE utf8mb4_bin, PRIMARY KEY (k, element)) "
        "ENGINE = InnoDB CHARSET utf8mb4",
    .begin = "START TRANSACTION",
    .begin_to_read = "START TRANSACTION",
    .read = "SELECT value FROM kv WHERE k = $1",
    .read_list = "SELECT CONCAT('[', value, ']') FROM kv WHERE k = $1",
    .read_elements = "SELECT element FROM elements WHERE k = $1",
    .write = "INSERT INTO kv VALUES ($1, $2) ON DUPLICATE KEY UPDATE value = VALUES(value)",
    .append =
        "INSERT INTO kv VALUES ($1, $2) "
        "ON DUPLICATE KEY UPDATE value = CONCAT(value, ',', VALUES(value))",
    .add_number =
        "INSERT INTO kv VALUES ($1, $2) ON DUPLICATE KEY UPDATE "
        "value = CAST(value AS SIGNED) + CAST(VALUES(value) AS SIGNED)",
    .add_element =
        "INSERT INTO elements VALUES ($1, $2) ON DUPLICATE KEY UPDATE element = VALUES(element)",
    .rows = kMariadbRows,
    .stamps = {"CREATE TABLE IF NOT EXISTS stamps (stamp BIGINT AUTO_INCREMENT PRIMARY KEY, "
               "k VARCHAR(100) NOT NULL, val BIGINT NOT NULL, KEY (k)) ENGINE = InnoDB",
               "SELECT LAST_INSERT_ID()"},
};

asio::awaitable<void> ConnectToMariadb(MariadbServer server,
                                       std::unique_ptr<SqlConnection>& connection) {
  if (!connection) connection = co_await MariadbConnection::Open(std::move(server));
}

}  // namespace

const SqlStatements& MariadbStatements() { return kMariadbStatements; }

asio::awaitable<void> MakeMariadbTables(SqlConnection& connection, const std::string& interface) {
  return MakeSqlTables(connection, kMariadbStatements, interface);
}

std::unique_ptr<Client> MakeMariadbClient(const std::string& interface,
                                          const MariadbServer& server) {
  return MakeSqlClient(interface, {kMariadbStatements, [server](auto& connection) {
                                     return ConnectToMariadb(server, connection);
                                   }});
}

}  // namespace cleave
