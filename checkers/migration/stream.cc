// See stream.h.
#include "checkers/migration/stream.h"

#include <algorithm>

#include "checkers/run/percentiles.h"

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

}  // namespace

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

}  // namespace cleave
