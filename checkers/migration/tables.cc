// See tables.h.
#include "checkers/migration/tables.h"

#include <algorithm>
#include <set>
#include <utility>

#include "checkers/migration/row_words.h"
#include "checkers/words.h"
#include "harness/history/verdict_words.h"

namespace cleave {

Tables::Tables(const MigrationHistory* history, Findings* findings, DamageList* damage)
    : history_(*history), findings_(*findings), damage_(*damage) {
  const size_t values = findings->values().size(), keys = history->history.keys().size();
  findings->Hold((2 * values + 2 * kWrittenTables * keys) * sizeof(ValueId), "the rows");
  for (const Store store : {kSource, kDestination}) {
    now_[store].resize(values, kNull);
    for (auto& versions : versions_[store]) versions.resize(keys, kNoValue);
  }
}

void Tables::Compare() {
  const ValueTable& values = findings_.values();
  std::set<std::string> tables;
  // Without a source, nobody says which tables there must be, except for those of the clients.
  if (history_.scans[kSource] == kNone && history_.scans[kDestination] != kNone) {
    tables.insert(std::begin(kWrittenTableNames), std::end(kWrittenTableNames));
  }
  for (const uint32_t scan : history_.scans) {
    if (scan == kNone) continue;
    const auto parts = values.Elements(history_.op(scan).output);
    for (size_t i = 0; i + 1 < parts.size(); i += 2) tables.emplace(values.AsText(parts[i]));
  }
  for (const std::string& table : tables) CompareTable(table);
}

Tables::Rows Tables::Find(uint32_t scan, std::string_view table) const {
  if (scan == kNone) return {};
  const ValueTable& values = findings_.values();
  const auto parts = values.Elements(history_.op(scan).output);
  for (size_t i = 0; i + 1 < parts.size(); i += 2) {
    if (values.AsText(parts[i]) != table) continue;
    if (!values.IsList(parts[i + 1])) return {};  // null: this kind of store never has the table
    const auto cells = values.Elements(parts[i + 1]);
    const size_t width = table == kWrittenTableNames[kTickets] ? 1 : 2;
    return {true, false, cells.first(cells.size() / width * width), width};
  }
  return {false, true};
}

void Tables::Read(uint32_t scan, const Rows& rows, Store store, Column<ValueId>* versions) {
  for (size_t i = 0; i < rows.cells.size(); i += rows.width) {
    findings_.Step(1, scan);
    ValueId& now = now_[store][rows.cells[i]];
    now = now == kNull ? rows.cells[i + rows.width - 1] : kTwice;
  }
  if (versions == nullptr) return;
  const auto keys = history_.history.keys();
  for (size_t k = 0; k < keys.size(); ++k) {
    (*versions)[k] = rows.known ? Take(store, keys[k]) : kNoValue;
  }
}

void Tables::ReadVersions(uint32_t scan, WrittenTable table, Column<ValueId>* versions) {
  Rows rows = Find(scan, kWrittenTableNames[table]);
  rows.known = rows.known || rows.missing;
  Read(scan, rows, kSource, versions);
  for (size_t i = 0; i < rows.cells.size(); i += rows.width) Take(kSource, rows.cells[i]);
}

void Tables::CompareTable(const std::string& table) {
  const auto names = std::span(kWrittenTableNames);
  const size_t written = std::find(names.begin(), names.end(), table) - names.begin();
  Rows rows[2];
  uint64_t most = 0;
  for (const Store store : {kSource, kDestination}) {
    rows[store] = Find(history_.scans[store], table);
    if (store == kDestination && rows[store].missing) {
      rows[store].known = true;
      missing_.emplace(table, 0);
    }
    const uint64_t count = rows[store].cells.size() / rows[store].width;
    rows_[store] += count;
    most = std::max(most, count);
    if (rows[store].known) by_table_[table][store == kSource ? "source" : "destination"] = count;
    Read(history_.scans[store], rows[store], store,
         written < names.size() ? &versions_[store][written] : nullptr);
  }
  if (rows[kDestination].known && (rows[kSource].known || written < names.size())) {
    compared_ += most;
  } else if (most > 0) {
    left_out_.push_back(Shortened(table));
  }
  for (const Rows& some : rows) {
    for (size_t i = 0; i < some.cells.size(); i += some.width) {
      CompareRow(table, rows, some.cells[i]);
    }
  }
}

void Tables::CompareRow(const std::string& table, const Rows (&rows)[2], ValueId id) {
  const ValueId source = Take(kSource, id), destination = Take(kDestination, id);
  const bool twice = source == kTwice || destination == kTwice;
  if (source == destination && !twice) return;
  if (!twice && !(rows[kSource].known && rows[kDestination].known)) return;
  const Store store = source == kTwice ? kSource : kDestination;
  if (destination == kNull && LostWithTable(table)) return;
  const Damage damage = twice                  ? Damage::kDuplicated
                        : destination == kNull ? Damage::kLost
                                               : Damage::kInvented;
  damage_.Add(store, {damage}, 1, [&] {
    DamagedRow row{store, {damage}, RowName(table, id), "", {}};
    if (rows[kSource].known) row.shown[kSource].first = source;
    if (rows[kDestination].known) row.shown[kDestination].first = destination;
    return ExplainRow(history_, row);
  });
}

bool Tables::LostWithTable(const std::string& table) {
  const auto missing = missing_.find(table);
  if (missing == missing_.end()) return false;
  ++missing->second;
  return true;
}

void Tables::ReportMissingTables() {
  for (const auto& [table, rows] : missing_) {
    if (rows == 0) continue;
    damage_.Add(kDestination, {Damage::kMissingTable}, 1, [&] {
      const std::string name = "the table " + Shortened(table);
      return Explained{Capital(name) + " is missing in the destination, with " + Grouped(rows) +
                           (rows == 1 ? " row." : " rows."),
                       {{"table", table},
                        {"rows", rows},
                        {"shows", {{"source", name}, {"destination", "no such table"}}}}};
    });
  }
}

std::string Tables::RowName(std::string_view table, ValueId id) const {
  const std::string thing(table.substr(0, table.size() - table.ends_with('s')));
  return Shortened(thing) + " " + findings_.Text(id);
}

std::string Tables::CutOff(bool copy) const {
  const auto written = std::span(kWrittenTableNames);
  std::vector<std::string> texts;
  for (const auto& [table, rows] : by_table_.items()) {
    // A table that the destination was not asked for, or never has, is not cut off.
    const uint64_t source = rows.value("source", 0);
    const uint64_t destination = rows.value("destination", source);
    if (destination >= source / 2 || missing_.contains(table)) continue;
    if (copy && std::find(written.begin(), written.end(), table) != written.end()) continue;
    texts.push_back(table + " has " + Grouped(destination) + " of " + Grouped(source) + " rows");
  }
  return texts.empty() ? "" : "; " + Listed(texts, " and ");
}

}  // namespace cleave
