// See migration.h. The source is judged first: if a row is wrong there already, the procedure could
// not get it right.
#include "checkers/migration/migration.h"

#include <algorithm>

#include "checkers/function_named.h"
#include "checkers/migration/row_words.h"
#include "checkers/migration/snapshot.h"
#include "checkers/migration/stream.h"
#include "checkers/migration/tables.h"
#include "checkers/promise.h"
#include "checkers/words.h"
#include "harness/history/verdict_words.h"

namespace cleave {
namespace {

class Migration {
 public:
  explicit Migration(Findings* findings)
      : findings_(*findings),
        history_(findings->history()),
        copy_(!ForbidsStaleReads(findings->options().consistency_models)),
        writes_(findings->history(), kWrite),
        inserts_(findings->history(), FunctionNamed(findings->history(), "insert")),
        damage_(&history_, findings),
        tables_(&history_, findings, &damage_),
        snapshot_(&history_) {
    if (copy_) history_.stayed = history_.gave_up;  // nobody moves to a copy
    if (!history_.stayed.empty()) history_.scans[kDestination] = kNone;
  }

  Shown Run(std::string* summary, std::vector<std::string>* left_out) {
    tables_.Compare();
    for (KeyId key = 0; key < findings_.history().keys().size(); ++key) {
      JudgeRow(key, kOrders, writes_[key]);
      JudgeRow(key, kTickets, inserts_[key]);
      for (const uint32_t insert : inserts_[key]) JudgeInsert(insert);
    }
    if (copy_) snapshot_.Judge(&damage_);
    tables_.ReportMissingTables();
    damage_.Report();
    const bool arrived = history_.scans[kDestination] != kNone;
    const uint64_t rows = arrived ? tables_.compared() : tables_.rows(kSource);
    if (arrived) *left_out = tables_.left_out();
    *summary = damage_.Summary(rows) + tables_.CutOff(copy_);
    if (history_.succeeded) *summary += ", although every step succeeded";
    return Conclude(rows);
  }

 private:
  Shown Conclude(uint64_t rows) {
    const auto count = [&](Store store) {
      return history_.scans[store] == kNone ? Json() : Json(tables_.rows(store));
    };
    Shown shown;
    shown.data = {{"rows", {{"source", count(kSource)}, {"destination", count(kDestination)}}},
                  {"tables", tables_.by_table()},
                  {"counts", damage_.Counts()},
                  {"missing", damage_.Missing()}};
    AddStream(history_, writes_, &tables_, &shown.data);
    if (history_.scans[kDestination] == kNone) {
      shown.unknown = history_.stayed.empty() ? "the destination was never read" : history_.stayed;
    } else if (rows == 0) {
      shown.unknown = "there was no row to judge";
    }
    // The source may have rows that the destination need not have, such as those after a copy.
    const uint64_t compared = std::min(rows, tables_.rows(kDestination));
    shown.data["compared-rows"] = compared;
    shown.valid = std::string(copy_ ? "the destination is the source as it was at one moment: "
                                    : "the destination has every row as the clients left it: ") +
                  Grouped(compared) + " rows";
    return shown;
  }

  /// Judges the row whose id is the key: its order and its payment, or a ticket.
  void JudgeRow(KeyId key, WrittenTable table, std::span<const uint32_t> writes) {
    Versions shown[2] = {tables_.Shown(kSource, table, key),
                         tables_.Shown(kDestination, table, key)};
    if (writes.empty() && shown[kSource] == shown[kDestination]) return;  // another table's key
    findings_.Step(writes.size() * writes.size(), history_.scans[kDestination]);
    Row row(&history_, writes);
    if (shown[kSource].Known()) {
      if (const auto wrong = row.JudgeSource(shown[kSource])) {
        return Report(kSource, *wrong, key, table, shown);
      }
    }
    const bool from_beginning = copy_ && history_.began == nullptr;
    const Position moment = !copy_ ? kNever : from_beginning ? 0 : history_.began->position;
    while (shown[kDestination].Known()) {
      const auto wrong = row.JudgeDestination(shown, moment, &reigns_);
      if (!wrong) {
        if (copy_) snapshot_.AddRow(&reigns_);
        return;
      }
      if (!LostWithTable(table, &shown[kDestination])) {
        return Report(kDestination, *wrong, key, table, shown);
      }
    }
  }

  /// Whether a part of the row is lost because its whole table is missing. The other part is still
  /// to be judged.
  bool LostWithTable(WrittenTable table, Versions* shown) {
    const bool first = shown->first == kNull && tables_.LostWithTable(kWrittenTableNames[table]);
    const bool second =
        shown->second == kNull && tables_.LostWithTable(kWrittenTableNames[kPayments]);
    if (first) shown->first = kNoValue;
    if (second) shown->second = kNoValue;
    return first || second;
  }

  void Report(Store store, const Wrong& wrong, KeyId key, WrittenTable table,
              const Versions (&shown)[2]) {
    const ValueId id = findings_.history().keys()[key];
    const bool both = table == kOrders && shown[store].first != kNoValue &&
                      shown[store].second != kNoValue && wrong.damage != Damage::kHalfTransaction;
    damage_.Add(store, wrong, both ? 2 : 1, [&] {
      const std::string second = table == kTickets ? "" : tables_.RowName("payments", id);
      return ExplainRow(history_, {store,
                                   wrong,
                                   tables_.RowName(kWrittenTableNames[table], id),
                                   second,
                                   {shown[kSource], shown[kDestination]}});
    });
  }

  /// Databases number new rows by sequences. If these were not moved, the first inserts at the
  /// destination get numbers that are in use.
  void JudgeInsert(uint32_t insert) {
    if (history_.op(insert).outcome != Outcome::kFail || !history_.AfterCutover(insert)) return;
    const ValueTable& values = findings_.values();
    ValueId error = findings_.history().errors()[insert];
    if (values.IsList(error) && !values.Elements(error).empty()) error = values.Elements(error)[0];
    if (error == kNoValue || values.kind(error) != ValueKind::kString) return;
    const std::string_view symbol = values.AsText(error);
    if (symbol != "duplicate-key" && symbol != "key-already-exists") return;
    damage_.Add(kDestination, {Damage::kRefusedInsert, insert}, 1, [&] {
      return Explained{
          "The destination refused the new ticket " + findings_.Text(history_.op(insert).input) +
              ", because it gave it the id of an old one.\n" + Capital(findings_.Name(insert)) +
              " failed with " + std::string(symbol) + " after the clients had moved.",
          {}};
    });
  }

  Findings& findings_;
  MigrationHistory history_;
  const bool copy_;  // the destination need not have what was written after the procedure began
  const WritesByKey writes_, inserts_;
  DamageList damage_;
  Tables tables_;
  Snapshot snapshot_;
  std::vector<Reign> reigns_;
};

}  // namespace

CheckResult CheckMigration(const History& history, const CheckOptions& options) {
  std::string summary;
  std::vector<std::string> left_out;
  CheckResult result = Judged("migration", history, options, [&](Findings* findings) {
    if (options.prefix) return Shown{"", "only the last scans show what has arrived"};
    return Migration(findings).Run(&summary, &left_out);
  });
  if (result.verdict == Verdict::kInvalid && !summary.empty()) result.reason = summary;
  for (const std::string& table : left_out) {
    result.unchecked.push_back(
        {CheckEnding::kDoesNotApply, "the table " + table, "only one store shows it"});
  }
  if (result.verdict == Verdict::kValid && !left_out.empty())
    result.reason += "; not checked: " + Listed(left_out, " and ");
  return result;
}

}  // namespace cleave
