// See migration.h. The source is judged first: if a row is wrong there already, the procedure could
// not get it right.
#include "checkers/migration/migration.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "checkers/findings.h"
#include "checkers/function_named.h"
#include "checkers/migration/damage.h"
#include "checkers/migration/row.h"
#include "checkers/migration/row_words.h"
#include "checkers/migration/tables.h"
#include "checkers/migration/writes_by_key.h"
#include "checkers/promise.h"
#include "checkers/run/percentiles.h"
#include "checkers/words.h"
#include "harness/history/verdict_words.h"

namespace cleave {
namespace {

constexpr size_t kMostPoints = 200;

/// What one `watch` of the destination saw.
struct Seen {
  uint64_t rows = 0;
  bool half = false, back = false, disordered = false;
  uint32_t missing = kNone;  // of the acknowledged writes that it does not show, the first
};

class Stream {
 public:
  Stream(const MigrationHistory& history, const WritesByKey& writes, Tables* tables)
      : history_(history), writes_(writes), tables_(*tables) {
    const size_t keys = history.history.keys().size();
    for (Column<ValueId>& versions : versions_) versions.resize(keys);
    from_.resize(keys, kNone);
  }

  Seen Watch(uint32_t watch) {
    for (const WrittenTable table : {kOrders, kPayments}) {
      tables_.ReadVersions(watch, table, &versions_[table]);
    }
    Seen seen;
    Position newest = 0, oldest = kNever;
    for (KeyId key = 0; key < from_.size(); ++key) {
      const auto writes = writes_[key];
      if (writes.empty() || history_.op(writes[0]).call > history_.op(watch).ret) continue;
      const Versions shown{versions_[kOrders][key], versions_[kPayments][key]};
      for (const ValueId version : {shown.first, shown.second}) {
        seen.rows += version != kNull && version != kNoValue;
      }
      const Reign reign = ReignOf(Row(&history_, writes), watch, shown);
      const Position begin = reign.Begin(history_), end = reign.End(history_);
      seen.half = seen.half || shown.Half();
      seen.back = seen.back || EndedBy(reign, from_[key]);
      seen.disordered = seen.disordered || EndedBy(reign, reign.from);  // the row by itself
      newest = std::max(newest, begin);
      if (end < oldest) seen.missing = reign.until;
      oldest = std::min(oldest, end);
      from_[key] = reign.from;
    }
    seen.disordered = seen.disordered || oldest <= newest;
    return seen;
  }

 private:
  /// Whether the row was no longer like this once `write` had taken effect.
  bool EndedBy(const Reign& reign, uint32_t write) const {
    if (reign.until == kNone || write == kNone) return false;
    return reign.until == write || reign.End(history_) <= history_.op(write).call;
  }
  /// When the row was certainly not yet, and when no more, as the watch shows it.
  Reign ReignOf(const Row& row, uint32_t watch, const Versions& shown) {
    if (shown.Half()) {  // the newer part begins it, and the older one ends it
      const Reign first = ReignOf(row, watch, {shown.first, kNoValue});
      const Reign second = ReignOf(row, watch, {kNoValue, shown.second});
      const bool newer = second.Begin(history_) > first.Begin(history_);
      const bool older = second.End(history_) < first.End(history_);
      return {kNone, newer ? second.from : first.from, older ? second.until : first.until};
    }
    row.Explain(watch, shown, &reigns_);
    if (reigns_.empty()) return {};  // nobody wrote it
    Reign all = reigns_[0];
    for (const Reign& reign : reigns_) {
      if (reign.Begin(history_) < all.Begin(history_)) all.from = reign.from;
      if (reign.End(history_) > all.End(history_)) all.until = reign.until;
    }
    return all;
  }

  const MigrationHistory& history_;
  const WritesByKey& writes_;
  Tables& tables_;
  Column<ValueId> versions_[2];  // by table and key
  Column<uint32_t> from_;        // by key: the write that began what the last watch showed
  std::vector<Reign> reigns_;
};

/// From the acknowledgement of the oldest missing write to the watch, in nanoseconds.
int64_t Lag(const MigrationHistory& history, uint32_t watch, const Seen& seen) {
  if (seen.missing == kNone) return 0;
  const auto times = history.history.times();
  const bool known = times[seen.missing].ret != kNoTime && times[watch].call != kNoTime;
  return known ? std::max<int64_t>(0, times[watch].call - times[seen.missing].ret) : 0;
}

/// Tells the report how the destination looked while data flowed, and gives no verdict. Adds
/// "stream" and "series" to the figures, if a `watch` saw the destination. `writes` are those of
/// orders and payments. O(watches · keys + size of what they saw).
void AddStream(const MigrationHistory& history, const WritesByKey& writes, Tables* tables,
               Json* data) {
  if (history.watches.empty()) return;
  Stream stream(history, writes, tables);
  uint64_t watches = 0, half = 0, back = 0, disordered = 0;
  std::vector<int64_t> lags;
  Json series = Json::array();
  const size_t step = (history.watches.size() + kMostPoints - 1) / kMostPoints;
  for (size_t i = 0; i < history.watches.size(); ++i) {
    const uint32_t watch = history.watches[i];
    const Seen seen = stream.Watch(watch);
    const int64_t lag = Lag(history, watch, seen);
    if (i % step == 0) {
      const int64_t time = history.history.times()[watch].call;
      series.push_back({time / 1'000'000, seen.rows, lag / 1'000'000});
    }
    // Before the first rows arrive, and once clients write here, nothing flows.
    const bool moved = history.moved != nullptr && history.op(watch).call > history.moved->position;
    if (seen.rows == 0 || moved) continue;
    ++watches;
    half += seen.half;
    back += seen.back;
    disordered += seen.disordered;
    lags.push_back(lag);
  }
  (*data)["stream"] = {{"watches", watches},
                       {"half-transaction", half},
                       {"back", back},
                       {"out-of-order", disordered},
                       {"lag-ms", Percentiles(&lags)}};
  (*data)["series"] = std::move(series);
}

/// Finds out whether a copy is the state that the source had at one moment.
class Snapshot {
 public:
  explicit Snapshot(const MigrationHistory* history) : history_(*history) {}

  /// Adds the next row, which can have been like its copy during these reigns.
  void AddRow(std::vector<Reign>* reigns);
  /// Reports the rows that do not belong to the moment at which most do. O(rows log rows).
  void Judge(DamageList* damage) const;

 private:
  struct Span {
    uint32_t row;
    Reign reign;
  };
  Position Begin(const Reign& reign) const { return reign.Begin(history_); }
  Position End(const Reign& reign) const { return reign.End(history_); }
  bool Holds(const Reign& reign, Position moment) const {
    return Begin(reign) <= moment && moment < End(reign);
  }
  Position BestMoment() const;

  const MigrationHistory& history_;
  uint32_t rows_ = 0;
  std::vector<Span> spans_;  // by row; those of one row do not overlap, and are in order
};

void Snapshot::AddRow(std::vector<Reign>* reigns) {
  std::sort(reigns->begin(), reigns->end(),
            [&](const Reign& a, const Reign& b) { return Begin(a) < Begin(b); });
  const size_t first = spans_.size();
  for (const Reign& reign : *reigns) {
    if (spans_.size() == first || End(spans_.back().reign) < Begin(reign)) {
      spans_.push_back({rows_, reign});
    } else if (End(spans_.back().reign) < End(reign)) {
      spans_.back().reign.until = reign.until;
    }
  }
  ++rows_;
}

/// The first moment, from the beginning of the procedure on, at which most rows were like their
/// copies.
Position Snapshot::BestMoment() const {
  const Position began = history_.began == nullptr ? 0 : history_.began->position;
  std::vector<std::pair<Position, int>> changes;
  for (const Span& span : spans_) {
    if (End(span.reign) <= began) continue;
    changes.emplace_back(std::max(Begin(span.reign), began), 1);
    changes.emplace_back(End(span.reign), -1);
  }
  std::sort(changes.begin(), changes.end());  // an end comes before a beginning
  int64_t count = 0, most = 0;
  Position best = began;
  for (const auto& [position, change] : changes) {
    count += change;
    if (count > most) {
      most = count;
      best = position;
    }
  }
  return best;
}

void Snapshot::Judge(DamageList* damage) const {
  const Position best = BestMoment();
  // The newest write that the copy shows at that moment, and the oldest one that it lacks.
  Reign shown, lacking;
  for (const Span& span : spans_) {
    if (!Holds(span.reign, best)) continue;
    if (Begin(span.reign) >= Begin(shown)) shown = span.reign;
    if (End(span.reign) <= End(lacking)) lacking = span.reign;
  }
  for (size_t i = 0, end = 0; i < spans_.size(); i = end) {
    bool fits = false;
    const Reign *older = nullptr, *newer = nullptr;  // the nearest on either side of the moment
    for (; end < spans_.size() && spans_[end].row == spans_[i].row; ++end) {
      const Reign& reign = spans_[end].reign;
      fits = fits || Holds(reign, best);
      if (End(reign) <= best) older = &reign;
      if (Begin(reign) > best && newer == nullptr) newer = &reign;
    }
    if (fits) continue;
    const uint32_t there = newer != nullptr ? newer->from : shown.from;
    const uint32_t missing = newer != nullptr ? lacking.until : older->until;
    damage->Add(kDestination, {Damage::kNotASnapshot, there, missing}, 1,
                [&] { return ExplainMixture(history_, there, missing); });
  }
}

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

  Shown Run(std::string* summary) {
    tables_.Compare();
    for (KeyId key = 0; key < findings_.history().keys().size(); ++key) {
      JudgeRow(key, kOrders, writes_[key]);
      JudgeRow(key, kTickets, inserts_[key]);
      for (const uint32_t insert : inserts_[key]) JudgeInsert(insert);
    }
    if (copy_) snapshot_.Judge(&damage_);
    tables_.ReportMissingTables();
    damage_.Report();
    const uint64_t rows = std::max(tables_.rows(kSource), tables_.rows(kDestination));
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
    shown.valid = std::string(copy_ ? "the destination is the source as it was at one moment: "
                                    : "the destination has every row as the clients left it: ") +
                  Grouped(rows) + " rows";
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
  CheckResult result = Judged("migration", history, options, [&](Findings* findings) {
    return Migration(findings).Run(&summary);
  });
  if (result.verdict == Verdict::kInvalid && !summary.empty()) result.reason = summary;
  return result;
}

}  // namespace cleave
