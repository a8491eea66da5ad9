// See sql_text.h. A table's name always stands between blanks, commas or brackets, so that
// targets/sql/scope.h finds it.
#include "workloads/types/sql/sql_text.h"

#include <algorithm>

#include "harness/base/format.h"
#include "harness/base/words.h"

namespace cleave::predicates {
namespace {

using std::to_string;

constexpr const char* kColumnNames[] = {"id", "grp", "val"};

/// More transactions than the server has room to remember: that is ten for each of its processes.
constexpr const char* kCrowdOfPostgres =
    "DO $$ BEGIN FOR i IN 1 .. 10 * current_setting('max_connections')::int + 1000 LOOP COMMIT; "
    "SET TRANSACTION ISOLATION LEVEL SERIALIZABLE; PERFORM 1; END LOOP; END $$";

std::string InRange(const std::string& what, int low, int high) {
  if (low == high) return Format("{} = {}", what, to_string(low));
  return Format("{} BETWEEN {} AND {}", what, to_string(low), to_string(high));
}

std::string WithParity(const Predicate& where) {
  return where.parity < 0 ? "" : Format(" AND val % 2 = {}", to_string(where.parity));
}

std::string RowValues(const Tuple& row, int tag) {
  return Format("({}, {}, {}, '{}')", to_string(row[kId]), to_string(row[kGroup]),
                to_string(row[kValue]), to_string(tag));
}

}  // namespace

std::string TableName(int table) { return "sql_" + to_string(table); }

/// With padding, a few rows fill a page. Locks on pages then hide fewer bugs.
std::string SqlText::Columns() const {
  std::string text =
      "id int NOT NULL, grp int NOT NULL, val int NOT NULL, log varchar(600) NOT NULL";
  if (Has(kPadding)) text += ", pad varchar(1800) NOT NULL DEFAULT (repeat('x', 1800))";
  text += Has(kUniqueKey) ? ", n serial, PRIMARY KEY (n), UNIQUE" : ", PRIMARY KEY";
  text += Has(kDescending) && !Postgres() ? " (id DESC)" : " (id)";
  if (Postgres() && Has(kPadding)) text += " INCLUDE (pad)";
  if (!Postgres() && Has(kIndexes)) {
    text += Has(kCoveringIndex) ? ", KEY by_grp (grp, id, val, log)"
            : Has(kPadding)     ? ", KEY by_grp (grp, pad)"
                                : ", KEY by_grp (grp)";
  }
  if (Has(kForeignKey)) text += Format(", FOREIGN KEY (grp) REFERENCES {}_groups (code)", name);
  return text;
}

std::string SqlText::IndexOfPostgres() const {
  const std::string pad = Has(kPadding) ? " INCLUDE (pad)" : "";
  switch (features & kIndexes) {
    case kCoveringIndex: return "(grp, id, val, log)" + pad;
    case kSpreadIndex: return "((grp % 100), grp)" + pad;  // a cell's groups are on different pages
    case kHashIndex: return "USING hash (grp)";
    case kGinIndex: return "USING gin ((ARRAY[grp]))";
    case kGistIndex: return "USING gist (int4range(grp, grp, '[]'))";
    case kSpgistIndex: return "USING spgist (int4range(grp, grp, '[]'))";
    case kBrinIndex: return "USING brin (grp)";
    default: return (Has(kDescending) ? "(grp DESC)" : "(grp)") + pad;
  }
}

std::vector<std::string> SqlText::Create(const SqlTable& table) const {
  std::vector<std::string> sql, groups, rows;
  for (int cell = 0; cell < std::max(table.cells, table.cell + 1); ++cell) {
    if (cell >= table.cells && cell != table.cell) continue;
    for (int code = cell * kCellWidth; code < cell * kCellWidth + kGroupsOfCell; ++code) {
      groups.push_back(Format("({}, {})", to_string(code), to_string(-code)));
    }
    int tag = 0;
    for (const Tuple& row : table.FirstRows(cell)) rows.push_back(RowValues(row, tag++));
  }
  const std::string engine = Postgres() ? "" : " ENGINE = InnoDB CHARSET latin1";
  if (Has(kJoins | kForeignKey)) {
    sql.push_back(
        Format("CREATE TABLE {}_groups (code int PRIMARY KEY, name int UNIQUE){}", name, engine));
    sql.push_back(Format("INSERT INTO {}_groups VALUES {}", name, Join(groups)));
  }
  sql.push_back(Format("CREATE TABLE {} ({}){}", name, Columns(), engine));
  if (Has(kPartitions)) {
    sql.back() += Postgres() ? " PARTITION BY HASH (id)" : " PARTITION BY HASH (id) PARTITIONS 2";
    for (int part = 0; Postgres() && part < 2; ++part) {
      sql.push_back(
          Format("CREATE TABLE {}_{} PARTITION OF {} FOR VALUES WITH (MODULUS 2, REMAINDER {})",
                 name, to_string(part), name, to_string(part)));
    }
  }
  if (Postgres() && Has(kPadding)) {
    sql.push_back(Format("ALTER TABLE {} ALTER pad SET STORAGE PLAIN", name));  // not compressed
  }
  if (Postgres() && Has(kIndexes))
    sql.push_back(Format("CREATE INDEX ON {} {}", name, IndexOfPostgres()));
  if (dialect == Dialect::kMysql && Has(kDeletes)) {  // MySQL has no DELETE … RETURNING.
    sql.push_back(
        Format("CREATE TABLE {}_gone (n serial PRIMARY KEY, id int, grp int, val int, log text){}",
               name, engine));
    sql.push_back(
        Format("CREATE TRIGGER {}_save AFTER DELETE ON {} FOR EACH ROW INSERT INTO {}_gone VALUES "
               "(NULL, OLD.id, OLD.grp, OLD.val, CONCAT(OLD.log, ',', @tag))",
               name, name, name));
  }
  if (!rows.empty())
    sql.push_back(Format("INSERT INTO {} (id, grp, val, log) VALUES {}", name, Join(rows)));
  if (Postgres()) sql.push_back(Format("VACUUM ANALYZE {}", name));  // permits index-only scans
  return sql;
}

std::string SqlText::Drop() const {
  return Format("DROP TABLE IF EXISTS {}, {}_gone, {}_groups", name, name, name);
}

std::vector<std::string> SqlText::Begin(const std::string& isolation) const {
  std::string level = Format(" ISOLATION LEVEL {}", isolation);
  std::ranges::transform(level, level.begin(), [](char c) { return c >= 'a' ? c - 'a' + 'A' : c; });
  if (!Postgres() && isolation.empty()) return {"START TRANSACTION"};
  if (!Postgres()) return {Format("SET TRANSACTION{}", level), "START TRANSACTION"};
  std::vector<std::string> sql = {isolation.empty() ? "BEGIN"
                                                    : Format("START TRANSACTION{}", level)};
  if (!Has(kPlans)) return sql;
  // A plan that needs a disabled step seems so costly that the server would compile it.
  std::string off = "jit,enable_seqscan";
  if (!Has(kIndexScan)) off += ",enable_indexscan";
  if (!Has(kBitmapScan)) off += ",enable_bitmapscan";
  sql.push_back("SELECT set_config(unnest('{" + off + "}'::text[]), 'off', true)");
  return sql;
}

std::string SqlText::Where(const Predicate& where) const {
  std::string text = InRange(kColumnNames[where.attribute], where.low, where.high);
  const Features index = where.attribute == kGroup ? features & kIndexes : 0;
  if (index == kSpreadIndex) {
    text += " AND " + InRange("grp % 100", where.low % kCellWidth, where.high % kCellWidth);
  } else if (index == kGinIndex) {
    text = "ARRAY[grp] && ARRAY[" + to_string(where.low);
    for (int group = where.low + 1; group <= where.high; ++group) text += ", " + to_string(group);
    text += "]";
  } else if (index == kGistIndex || index == kSpgistIndex) {
    text = Format("int4range(grp, grp, '[]') && int4range({}, {}, '[]')", to_string(where.low),
                  to_string(where.high));
  }
  return Format(" WHERE {}{}{}", text, Has(kTidScan) ? " AND ctid >= '(0,0)'" : "",
                WithParity(where));
}

/// PostgreSQL documents that an ALTER TABLE which rewrites the table empties it for older
/// snapshots, so it gets none.
std::string SqlText::Alter(int change, int tag) const {
  const std::string extra = Format("extra{}_{}", to_string(change), to_string(tag));
  switch (change % 4) {
    case 0: return Format("ALTER TABLE {} ADD COLUMN {} int", name, extra);
    case 1: return Format("CREATE INDEX {}ON {} (val)", Postgres() ? "" : extra + " ", name);
    case 2:
      return Postgres() ? Format("VACUUM FULL {}", name) : Format("ALTER TABLE {} FORCE", name);
    default:
      return Postgres() ? Format("VACUUM ANALYZE {}", name) : Format("ANALYZE TABLE {}", name);
  }
}

std::vector<std::string> SqlText::Of(const Statement& statement, int tag) const {
  const Predicate& where = statement.where;
  const bool hint = !Postgres() && Has(kIndexScan) && Has(kIndexes) && where.attribute == kGroup;
  const std::string from = name + (hint ? " FORCE INDEX (by_grp)" : "");
  const std::string select = "SELECT id, grp, val, log FROM ";
  const std::string values = "(id, grp, val, log) VALUES " + RowValues(statement.row, tag);
  const std::string insert = Format("INSERT INTO {} {}", name, values);
  const auto set = [&](const char* log) {
    return Format("{}{}, log = CONCAT({}, ',{}')", kColumnNames[statement.sets],
                  " = " + to_string(statement.to), log, to_string(tag));
  };
  switch (statement.verb) {
    case Verb::kSelect: return {select + from + Where(where)};
    case Verb::kJoin:
      return {Format(
          "{}{} JOIN {}_groups ON code = grp{}", select, name, name,
          where.attribute == kGroup
              ? Format(" WHERE {}{}", InRange("name", -where.high, -where.low), WithParity(where))
              : Format(" WHERE {}{}", InRange("id", where.low, where.high), WithParity(where)))};
    case Verb::kLock: return {Format("{}{}{} FOR UPDATE", select, from, Where(where))};
    case Verb::kUpdate: return {Format("UPDATE {} SET {}{}", from, set("log"), Where(where))};
    case Verb::kAssign:  // InnoDB assigns from left to right.
      return {Format(
          "UPDATE {} SET log = CASE val WHEN {} THEN log ELSE CONCAT(log, ',{}') END, val = {}{}",
          from, to_string(statement.to), to_string(tag), to_string(statement.to), Where(where))};
    case Verb::kDelete: {
      const std::string sql = Format("DELETE FROM {}{}", name, Where(where));
      if (dialect == Dialect::kMysql) return {"SET @tag = " + to_string(tag), sql};
      return {Format("{} RETURNING id, grp, val, log", sql)};
    }
    case Verb::kCatch:
      if (Postgres()) return {"SAVEPOINT caught", insert};
      return {insert};  // InnoDB rolls only the statement back.
    case Verb::kInsert: return {insert};
    case Verb::kIgnore:
      if (Postgres()) return {Format("{} ON CONFLICT DO NOTHING", insert)};
      return {Format("INSERT IGNORE INTO {} {}", name, values)};
    case Verb::kUpsert:
      if (!Postgres()) return {Format("{} ON DUPLICATE KEY UPDATE {}", insert, set("log"))};
      return {Format("INSERT INTO {} AS r {} ON CONFLICT (id) DO UPDATE SET {}", name, values,
                     set("r.log"))};
    case Verb::kMerge:
      return {
          Format("MERGE INTO {} USING (VALUES ({})) v (k) ON id = k WHEN MATCHED THEN UPDATE SET "
                 "{} WHEN NOT MATCHED THEN INSERT {}",
                 name, to_string(where.low), set("log"), values)};
    case Verb::kSavepoint: return {"SAVEPOINT s"};
    case Verb::kUndo: return {"ROLLBACK TO SAVEPOINT s"};
    case Verb::kAlter: return {Alter(statement.to, tag)};
    case Verb::kCrowd: return {kCrowdOfPostgres};
    case Verb::kCommit: return {"COMMIT"};
    default: return {"ROLLBACK"};
  }
}

std::string SqlText::Dump(const std::string& suffix) const {
  return Format("SELECT id, grp, val, log FROM {}{}", name, suffix);
}

}  // namespace cleave::predicates
