// What the workload "rows" and the targets that offer it agree on: the tables of a small shop,
// which a migration moves to another store. An order and its payment always have the same version,
// because each transaction writes both.
#pragma once

#include <chrono>
#include <cstdint>
#include <string_view>

namespace cleave {

struct RowsTable {
  const char* schema;  // MariaDB calls it a database
  const char* name;    // also in the answers of `scan` and `watch`
  /// An answer lists [id, version, id, version, …] of the rows; otherwise only their numbers.
  bool has_versions;
  bool watched;  // `watch` reads it, too
};

inline constexpr RowsTable kRowsTables[] = {{"shop", "orders", true, true},
                                            {"bank", "payments", true, true},
                                            {"shop", "tickets", false, false},
                                            {"shop", "products", true, false}};

constexpr const RowsTable* FindRowsTable(std::string_view name) {
  for (const RowsTable& table : kRowsTables) {
    if (table.name == name) return &table;
  }
  return nullptr;
}

/// What `alter` changes in the table of orders, one after the other and again from the first.
inline constexpr std::string_view kSchemaChanges[] = {"add-column", "add-index", "drop-index",
                                                      "drop-column"};

/// The products 1 … kProducts exist from the beginning, and nobody writes them. They make a copy
/// last long enough for writes to happen meanwhile.
inline constexpr int64_t kProducts = 20'000;
/// The length of a product's description: a multiple of 32, because it repeats an MD5 sum.
inline constexpr int64_t kProductBytes = 1'024;

/// The transaction that writes such a version stays open for this long between the order and the
/// payment. Copies that trust the time of a change miss such rows.
inline constexpr std::chrono::milliseconds kStaysOpen{50};
constexpr bool StaysOpen(int64_t version) { return version % 10 == 0; }

}  // namespace cleave
