// See write_times.h.
#include "checkers/run/write_times.h"

#include <algorithm>

#include "checkers/run/key_accesses.h"
#include "checkers/run/service_times.h"
#include "harness/base/json_at.h"
#include "harness/history/run_course.h"
#include "workloads/types/data_types.h"

namespace cleave {

WriteFilter::WriteFilter(const History& history) : history_(history) {
  for (const std::string& name : history.functions()) {
    kinds_.push_back(OnlySomeCallsWrite(name)     ? Kind::kDepends
                     : ChangesData(name, nullptr) ? Kind::kWrites
                                                  : Kind::kReads);
  }
}

bool WriteFilter::Acknowledged(const Operation& op) const {
  if (op.outcome != Outcome::kOk) return false;
  if (kinds_[op.function] != Kind::kDepends) return kinds_[op.function] == Kind::kWrites;
  const ValueTable& values = history_.values();
  if (op.input == kNoValue) return false;
  if (op.function != kTxn) {
    return ChangesData(history_.FunctionName(op.function), values.ToJson(op.input));
  }
  const auto writes = [&values](ValueId step) { return StepWrites(values, step); };
  return values.IsList(op.input) && std::ranges::any_of(values.Elements(op.input), writes);
}

bool WriteFilter::Served(size_t operation) const {
  return Acknowledged(history_.operations()[operation]) ||
         ServiceOf(history_, operation) == Service::kLockHeld;
}

OkTimes::OkTimes(const History& history, bool only_writes) : asked_(history) {
  const int64_t heal = history.course().phases.end_of_main();
  const int64_t stopped = history.course().phases.clients_stopped;
  const WriteFilter writes(history);
  for (size_t i = 0; i < history.operations().size(); ++i) {
    const Operation& op = history.operations()[i];
    const auto [call, ret] = history.times()[i];
    if (call == kNoTime || call > heal) continue;
    begin_ = std::min(begin_, call);
    end_ = std::max({end_, call, ret});
    const bool ok = writes.Served(i) || (!only_writes && op.outcome == Outcome::kOk);
    if (ok && ret != kNoTime) times_.push_back(ret);
  }
  begin_ = std::max(begin_, std::min(history.course().phases.clients_started, end_));
  std::sort(times_.begin(), times_.end());
  // If the store still served when the clients stopped, the wait for a straggler is no outage.
  constexpr int64_t kJustBefore = 100'000'000;
  if (stopped != kNoTime && !times_.empty() && times_.back() + kJustBefore >= stopped) {
    end_ = std::min(end_, std::max(stopped, times_.back()));
  }
}

int64_t OkTimes::LastBefore(int64_t time) const {
  const auto next = std::ranges::lower_bound(times_, time);
  return next == times_.begin() ? begin_ : *(next - 1);
}

Outage OkTimes::Longest(int64_t from, int64_t until) const {
  constexpr int64_t kNoChance = 500'000'000;
  Outage longest;
  from = std::max(from, begin_);
  until = std::min(until, end_);
  auto next = std::ranges::lower_bound(times_, from);
  for (; next != times_.end() && *next < until; from = *next++) {
    const int64_t length = asked_.Between(from, *next);
    if (length > longest.length) longest = {length, false, from};
  }
  const int64_t last = asked_.Between(from, until);
  if (last <= longest.length) return longest;
  if (last < kNoChance) return {last, false, from};
  return {asked_.Between(from, next == times_.end() ? end_ : *next), next == times_.end(), from};
}

}  // namespace cleave
