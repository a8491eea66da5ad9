// See transaction_reach.h. The workloads write each value of a key only once.
#include "harness/verdict/transaction_reach.h"

#include <algorithm>
#include <set>

#include "harness/base/format.h"
#include "harness/record/summary_record.h"

namespace cleave {
namespace {

struct ReachOfWrite {
  uint32_t transaction;
  ValueId key, value;
  bool appends;
  std::set<std::string> seen_on = {};
  std::optional<uint32_t> last_read = {};  // of the key, if that began after the transaction
  bool last_read_has_it = false;

  /// A register's value may have been overwritten, so only a list shows a loss.
  bool Missing() const { return appends && last_read && !last_read_has_it; }
};

/// Calls `take(function, key, value)` for each step of a transaction.
template <class Take>
void ForStepsOfTransaction(const History& history, ValueId steps, const Take& take) {
  const ValueTable& values = history.values();
  if (steps == kNoValue || !values.IsList(steps)) return;
  for (const ValueId step : values.Elements(steps)) {
    if (!values.IsList(step) || values.Elements(step).size() != 3) continue;
    const auto parts = values.Elements(step);
    take(parts[0], parts[1], parts[2]);
  }
}

std::vector<ReachOfWrite> WritesOfCited(const History& history, const Anomaly& anomaly) {
  constexpr size_t kMostCitedWrites = 64;
  std::vector<ReachOfWrite> writes;
  for (const uint32_t i : anomaly.operations) {
    const Operation& op = history.operations()[i];
    if (history.FunctionName(op.function) != "txn" || writes.size() > kMostCitedWrites) continue;
    ForStepsOfTransaction(history, op.input, [&](ValueId function, ValueId key, ValueId value) {
      const Json name = history.values().ToJson(function);
      if (name == "append" || name == "w") writes.push_back({i, key, value, name == "append"});
    });
  }
  return writes;
}

void FollowWrites(const History& history, std::vector<ReachOfWrite>* writes) {
  const ValueTable& values = history.values();
  const auto ops = history.operations();
  for (uint32_t i = 0; i < ops.size(); ++i) {
    if (ops[i].outcome != Outcome::kOk) continue;
    ForStepsOfTransaction(history, ops[i].output, [&](ValueId function, ValueId key, ValueId read) {
      for (ReachOfWrite& write : *writes) {
        if (write.key != key || write.transaction == i || values.ToJson(function) != "r") continue;
        const bool has =
            write.appends
                ? values.IsList(read) && std::ranges::count(values.Elements(read), write.value) > 0
                : read == write.value;
        if (has) write.seen_on.insert(history.node_names()[history.nodes()[i]]);
        if (history.times()[i].call < history.times()[write.transaction].ret) continue;
        write.last_read = i;
        write.last_read_has_it = has;
      }
    });
  }
}

std::string ReachInWords(const History& history, const ReachOfWrite& write) {
  const ValueTable& values = history.values();
  std::string text = Format("Its {} {} to key {}", write.appends ? "append of" : "write of",
                            values.ToShortText(write.value), values.ToShortText(write.key));
  if (write.seen_on.empty() && !write.Missing()) return Format("{} was never read.", text);
  if (!write.seen_on.empty()) {
    text +=
        Format(" was read through {}", JoinWithAnd({write.seen_on.begin(), write.seen_on.end()}));
  }
  if (!write.Missing()) return text + ".";
  return Format("{}{} missing from the last read, on {}.", text,
                write.seen_on.empty() ? " was never read, and is" : ", but is",
                history.node_names()[history.nodes()[*write.last_read]]);
}

/// "" if the writes are as the transaction's outcome says.
std::string ReachOfTransaction(const History& history, std::span<const ReachOfWrite> writes) {
  const uint32_t transaction = writes[0].transaction;
  const Operation& op = history.operations()[transaction];
  const bool seen = std::ranges::any_of(writes, [](auto& one) { return !one.seen_on.empty(); });
  const bool missing = std::ranges::any_of(writes, &ReachOfWrite::Missing);
  const bool ok = op.outcome == Outcome::kOk, failed = op.outcome == Outcome::kFail;
  if (!(ok ? missing : failed ? seen : seen && missing)) return "";
  std::string text =
      Format("The transaction of process {} on {}{}{}", history.ProcessName(op.process),
             history.node_names()[history.nodes()[transaction]],
             ok       ? " was acknowledged"
             : failed ? " was refused"
                      : " got no answer",
             seen && missing ? ", and only a part of it has lasted." : ".");
  for (const ReachOfWrite& write : writes) text += " " + ReachInWords(history, write);
  return text;
}

}  // namespace

void AddReachOfTransactions(const History& history, std::vector<CheckResult>* results) {
  constexpr int kMostAnomalies = 10;
  if (history.node_names().size() < 2) return;
  int followed = 0;
  for (CheckResult& result : *results) {
    for (Anomaly& anomaly : result.anomalies) {
      std::vector<ReachOfWrite> writes = WritesOfCited(history, anomaly);
      if (writes.empty() || ++followed > kMostAnomalies) continue;
      FollowWrites(history, &writes);
      std::string text;
      for (auto first = writes.begin(), end = first; first != writes.end() && text.empty();
           first = end) {
        while (end != writes.end() && end->transaction == first->transaction) ++end;
        text = ReachOfTransaction(history, {first, end});
      }
      if (text.empty()) continue;
      // The first line is the anomaly's headline, and the proof comes last.
      const size_t headline = std::min(anomaly.explanation.find('\n'), anomaly.explanation.size());
      anomaly.explanation.insert(headline, "\n" + text);
    }
  }
}

}  // namespace cleave
