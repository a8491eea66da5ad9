// See history_editor.h.
#include "harness/history/reading/history_editor.h"

#include <algorithm>
#include <functional>
#include <tuple>

namespace cleave {
namespace {

/// The numbers below `count`, in the order of `key`.
std::vector<uint32_t> IndicesBy(size_t count, const std::function<int64_t(uint32_t)>& key) {
  std::vector<std::pair<int64_t, uint32_t>> keyed(count);
  for (uint32_t i = 0; i < count; ++i) keyed[i] = {key(i), i};
  std::sort(keyed.begin(), keyed.end());
  std::vector<uint32_t> order(count);
  for (size_t i = 0; i < count; ++i) order[i] = keyed[i].second;
  return order;
}

template <class Rows>
void PermuteRows(const std::vector<uint32_t>& order, Rows* rows) {
  const Rows old = *rows;
  for (size_t i = 0; i < order.size(); ++i) (*rows)[i] = old[order[i]];
}

}  // namespace

void HistoryEditor::TrustCompletions(std::span<const uint32_t> operations) {
  for (const uint32_t i : operations) h_.operations_[i].input = h_.operations_[i].output;
}

void HistoryEditor::TrustInvocations(std::span<const uint32_t> operations) {
  for (const uint32_t i : operations) {
    Operation& op = h_.operations_[i];
    op.output = op.function == kTxn ? AsInvoked(op) : op.input;
  }
}

void HistoryEditor::ForgetAnswers(std::span<const uint32_t> operations) {
  for (const uint32_t i : operations) {
    h_.operations_[i].output = kNoValue;
    h_.operations_[i].has_observed = false;
  }
}

// An info event has left its position free, somewhere before the next invocation.
void HistoryEditor::Acknowledge(std::span<const uint32_t> writes) {
  std::vector<bool> taken(h_.event_count_);
  for (const FaultEvent& fault : h_.faults_) taken[fault.position] = true;
  for (const Operation& op : h_.operations()) {
    taken[op.call] = true;
    if (op.ret != kNever) taken[op.ret] = true;
  }
  for (const uint32_t i : writes) {
    size_t next = i + 1;
    while (next < h_.times_.size() && h_.times_[next].call <= h_.times_[i].ret) ++next;
    Operation& op = h_.operations_[i];
    op.ret = (next < h_.times_.size() ? h_.operations_[next].call : h_.event_count_) - 1;
    while (op.ret > op.call + 1 && taken[op.ret]) --op.ret;
    taken[op.ret] = true;
    op.outcome = Outcome::kOk;
    op.output = op.input;
  }
}

void HistoryEditor::ForgetFaultEvents(std::span<const Position> positions) {
  std::erase_if(h_.faults_, [positions](const FaultEvent& event) {
    return std::ranges::binary_search(positions, event.position);
  });
  h_.ForgetCourse();
}

void HistoryEditor::CutAt(Position end) {
  size_t kept = 0;
  for (; kept < h_.operations_.size() && h_.operations_[kept].call < end; ++kept) {
    Operation& op = h_.operations_[kept];
    if (op.ret < end) continue;
    op.outcome = Outcome::kInfo;
    op.ret = kNever;
    op.output = kNoValue;
    op.mismatch = op.has_observed = op.final = false;
  }
  const auto cut = [kept](auto&... rows) { (rows.resize(std::min(kept, rows.size())), ...); };
  cut(h_.operations_, h_.times_, h_.nodes_, h_.errors_, h_.origins_);
  std::erase_if(h_.faults_, [end](const FaultEvent& event) { return event.position >= end; });
  h_.event_count_ = std::min(h_.event_count_, end);
  h_.ForgetCourse();
}

void HistoryEditor::SetValues(std::span<const uint32_t> operations, std::span<const ValueId> inputs,
                              std::span<const ValueId> outputs) {
  for (size_t i = 0; i < operations.size(); ++i) {
    Operation& op = h_.operations_[operations[i]];
    if (inputs[i] != kNoValue) op.input = inputs[i];
    if (outputs[i] != kNoValue) op.output = outputs[i];
  }
}

void HistoryEditor::SplitKeys(std::span<const uint32_t> operations,
                              std::span<const ValueId> parts) {
  std::vector<ValueId> keys;
  std::map<ValueId, KeyId> ids;
  for (size_t i = 0; i < operations.size(); ++i) {
    KeyId& key = h_.operations_[operations[i]].key;
    ValueId name = parts[i] == kNoValue ? kNull : parts[i];
    if (key != kNoKey) name = h_.values_.List(std::vector{name, h_.keys_[key]});
    if (name == kNull) continue;
    const auto [id, fresh] = ids.emplace(name, static_cast<KeyId>(keys.size()));
    if (fresh) keys.push_back(name);
    key = id->second;
  }
  h_.keys_ = std::move(keys);
}

/// The input is a list of [f key value]. A read without an answer is left out.
ValueId HistoryEditor::AsInvoked(const Operation& op) {
  ValueTable& values = h_.values_;
  const ValueId read = values.FindString("r");
  std::multimap<ValueId, ValueId> answers;  // by key, in their order
  for (size_t i = 0; values.IsList(op.output) && i < values.Elements(op.output).size(); ++i) {
    const ValueId done = values.Elements(op.output)[i];
    if (!values.IsList(done) || values.Elements(done).size() != 3) continue;
    if (values.Elements(done)[0] == read) answers.emplace(values.Elements(done)[1], done);
  }
  std::vector<ValueId> merged;
  for (const ValueId asked : values.Elements(op.input)) {
    const auto parts = values.Elements(asked);
    if (parts[0] != read) {
      merged.push_back(asked);
    } else if (answers.contains(parts[1])) {
      merged.push_back(answers.extract(answers.lower_bound(parts[1])).mapped());
    }
  }
  return values.NewList(merged);
}

std::vector<int64_t> HistoryEditor::TimesByPosition() const {
  std::vector<int64_t> times(h_.event_count_, kNoTime);
  for (const FaultEvent& fault : h_.faults_) times[fault.position] = fault.time;
  for (size_t i = 0; i < h_.operations_.size(); ++i) {
    const Operation& op = h_.operations_[i];
    times[op.call] = h_.times_[i].call;
    if (op.ret != kNever) times[op.ret] = h_.times_[i].ret;
  }
  for (size_t i = 1; i < times.size(); ++i) {
    if (times[i] == kNoTime) times[i] = times[i - 1];
  }
  return times;
}

void HistoryEditor::OrderByTime() {
  const std::vector<int64_t> times = TimesByPosition();
  std::vector<Moment> moments;
  for (FaultEvent& f : h_.faults_) moments.push_back({times[f.position], 0, &f.position});
  std::map<int32_t, Moment> latest;  // by process, whose events never overtake each other
  const auto called = [&](uint32_t i) { return times[h_.operations_[i].call]; };
  for (const uint32_t i : IndicesBy(h_.operations_.size(), called)) {
    Operation& op = h_.operations_[i];
    Moment& last = latest.try_emplace(op.process, Moment{kNoTime, -1, nullptr}).first->second;
    for (Position* position : {&op.call, &op.ret}) {
      if (*position == kNever) continue;
      last = times[*position] > last.time ? Moment{times[*position], position == &op.ret, position}
                                          : Moment{last.time, last.step + 1, position};
      moments.push_back(last);
    }
  }
  Renumber(std::move(moments));
}

void HistoryEditor::InvokeEarly() {
  std::vector<Moment> moments;
  for (FaultEvent& f : h_.faults_) moments.push_back({f.position, 0, &f.position});
  std::map<int32_t, int64_t> returned;
  for (Operation& op : h_.operations_) {
    int64_t& previous = returned.try_emplace(op.process, -1).first->second;
    moments.push_back({previous, 1, &op.call});
    if (op.ret == kNever) continue;
    previous = op.ret;
    moments.push_back({op.ret, 0, &op.ret});
  }
  Renumber(std::move(moments));
}

/// Deals the same positions out again. Those of info events stay unused, so a history that was in
/// order keeps its numbers.
void HistoryEditor::Renumber(std::vector<Moment> moments) {
  std::vector<bool> used(h_.event_count_);
  for (const Moment& moment : moments) used[*moment.position] = true;
  std::sort(moments.begin(), moments.end(), [](const Moment& a, const Moment& b) {
    return std::tie(a.time, a.step, *a.position) < std::tie(b.time, b.step, *b.position);
  });
  Position next = 0;
  for (const Moment& moment : moments) {
    while (!used[next]) ++next;
    *moment.position = next++;
  }
  PermuteRows(IndicesBy(h_.faults_.size(), [&](uint32_t i) { return h_.faults_[i].position; }),
              &h_.faults_);
  h_.ForgetCourse();
  const auto order =
      IndicesBy(h_.operations_.size(), [&](uint32_t i) { return h_.operations_[i].call; });
  PermuteRows(order, &h_.operations_);
  PermuteRows(order, &h_.times_);
  PermuteRows(order, &h_.nodes_);
  PermuteRows(order, &h_.errors_);
  if (h_.has_origins()) PermuteRows(order, &h_.origins_);
  const auto moved_to = IndicesBy(order.size(), [&](uint32_t i) { return order[i]; });
  for (uint32_t& changed : h_.irregularities_.changed) changed = moved_to[changed];
  h_.irregularities_.early_call = h_.irregularities_.early_return = false;
}

}  // namespace cleave
