// The tables as the last scans of both stores show them. Rows that no client writes are compared
// here, because the source shows how they must be.
#pragma once

#include <map>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "checkers/migration/damage.h"
#include "checkers/migration/row.h"
#include "harness/history/columns/column.h"

namespace cleave {

/// The tables that clients write to.
enum WrittenTable : size_t { kOrders, kPayments, kTickets, kWrittenTables };
inline constexpr const char* kWrittenTableNames[] = {"orders", "payments", "tickets"};

class Tables {
 public:
  Tables(const MigrationHistory* history, Findings* findings, DamageList* damage);

  /// Reads all tables, and compares the rows that no client writes.
  void Compare();
  /// What a store shows of the row whose id is the key: of its order and payment, or of the ticket.
  Versions Shown(Store store, WrittenTable table, KeyId key) const {
    const auto& versions = versions_[store];
    if (table == kTickets) return {versions[kTickets][key], kNoValue};
    return {versions[kOrders][key], versions[kPayments][key]};
  }
  /// The same for a table in any scan, for all keys.
  void ReadVersions(uint32_t scan, WrittenTable table, Column<ValueId>* versions);
  /// Counts a row that is lost because its whole table is missing. Returns false if the table is
  /// there.
  bool LostWithTable(const std::string& table);
  /// Reports each missing table once. Call it when all rows have been judged.
  void ReportMissingTables();
  /// How many rows a store shows in all tables.
  uint64_t rows(Store store) const { return rows_[store]; }
  /// The same for each table: {"orders": {"source": 9, "destination": 8}}.
  const Json& by_table() const { return by_table_; }
  /// How many rows of the destination, present or missing, were compared with the source or with
  /// the clients' writes.
  uint64_t compared() const { return compared_; }
  /// The tables with rows that could not be compared, because one store does not show them.
  const std::vector<std::string>& left_out() const { return left_out_; }
  /// "; products has 3,416 of 20,000 rows": tables of which less than half has arrived, or "". The
  /// source of a copy has grown meanwhile, so there only tables count that no client writes.
  std::string CutOff(bool copy) const;
  /// "order 17".
  std::string RowName(std::string_view table, ValueId id) const;

 private:
  struct Rows {
    bool known = false, missing = false;
    std::span<const ValueId> cells = {};
    size_t width = 2;  // a row is an id and a version, or only a number
  };
  Rows Find(uint32_t scan, std::string_view table) const;
  /// Puts the versions of a table into now_[store], and those of the keys into *versions.
  void Read(uint32_t scan, const Rows& rows, Store store, Column<ValueId>* versions);
  void CompareTable(const std::string& table);
  void CompareRow(const std::string& table, const Rows (&rows)[2], ValueId id);
  ValueId Take(Store store, ValueId id) { return std::exchange(now_[store][id], kNull); }

  const MigrationHistory& history_;
  Findings& findings_;
  DamageList& damage_;
  Column<ValueId> now_[2];  // the version of each id in the present table; kNull between tables
  Column<ValueId> versions_[2][kWrittenTables];  // by key
  uint64_t rows_[2] = {};
  uint64_t compared_ = 0;
  std::vector<std::string> left_out_;
  Json by_table_ = Json::object();
  std::map<std::string, uint64_t> missing_;  // tables that the destination lacks, with their rows
};

}  // namespace cleave
