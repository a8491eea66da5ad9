// See lost_keys.h.
#include "checkers/run/lost_keys.h"

#include <unordered_map>

#include "harness/history/verdict_words.h"

namespace cleave {
namespace {

/// Replicas may lag by this many nanoseconds.
constexpr int64_t kLongestLag = 5'000'000'000;

Position FinalReadsBegin(const History& history) {
  for (const FaultEvent& event : history.faults()) {
    if (history.FunctionName(event.function) != "phase") continue;
    if (history.values().ToText(event.value) == R"({"phase":"final"})") return event.position;
  }
  return kNever;
}

/// Calls `visit(key, writes, value)` for each access of an ok operation.
template <class Visit>
void EachKeyAccess(const History& history, const Operation& op, const Visit& visit) {
  const ValueTable& values = history.values();
  if (op.outcome != Outcome::kOk) return;
  if (op.key != kNoKey && op.function == kRead) visit(history.keys()[op.key], false, op.output);
  if (op.key != kNoKey && op.function == kWrite) visit(history.keys()[op.key], true, op.input);
  if (op.function != kTxn || !values.IsList(op.output)) return;
  for (const ValueId micro : values.Elements(op.output)) {
    if (!values.IsList(micro) || values.Elements(micro).size() != 3) continue;
    const auto parts = values.Elements(micro);
    if (values.kind(parts[0]) != ValueKind::kString) continue;
    visit(parts[1], values.AsText(parts[0]) != "r", parts[2]);
  }
}

/// The keys that every final read found absent, with the last of these reads.
std::unordered_map<ValueId, uint32_t> AbsentKeys(const History& history) {
  constexpr uint32_t kPresent = UINT32_MAX;
  const ValueTable& values = history.values();
  const Position begin = FinalReadsBegin(history);
  const auto ops = history.operations();
  std::unordered_map<ValueId, uint32_t> keys;
  for (auto i = static_cast<uint32_t>(ops.size()); i-- > 0 && ops[i].call > begin;) {
    EachKeyAccess(history, ops[i], [&](ValueId key, bool, ValueId value) {
      keys.try_emplace(key, i);
      const bool empty = value == kNull || (values.IsList(value) && values.Elements(value).empty());
      if (!empty) keys[key] = kPresent;
    });
  }
  std::erase_if(keys, [](const auto& key) { return key.second == kPresent; });
  for (const Operation& op : ops) {  // A key that somebody has deleted may be absent.
    const bool deletes = op.function == kDelete && op.outcome != Outcome::kFail;
    if (deletes && op.key != kNoKey) keys.erase(history.keys()[op.key]);
  }
  return keys;
}

}  // namespace

std::optional<CheckResult> FindLostKeys(const History& history) {
  std::unordered_map<ValueId, uint32_t> absent = AbsentKeys(history);
  CheckResult result;
  Anomaly first;
  for (uint32_t i = 0; i < history.operations().size() && !absent.empty(); ++i) {
    EachKeyAccess(history, history.operations()[i], [&](ValueId key, bool writes, ValueId) {
      const auto found = writes ? absent.find(key) : absent.end();
      if (found == absent.end()) return;
      const uint32_t read = found->second;
      const int64_t written = history.times()[i].ret, asked = history.times()[read].call;
      if (written < 0 || asked < written || asked - written < kLongestLag) return;
      absent.erase(found);
      if (++result.anomaly_count > 1) return;
      first.operations = {i, read};
      first.explanation = "The store lost key " + history.values().ToShortText(key) +
                          ".\nEvery final read found it absent, the last one " +
                          HowLongAfter(history, i, read) + " a write to it was acknowledged.";
    });
  }
  if (result.anomaly_count == 0) return std::nullopt;
  first.name = "lost";
  result.checker = "read-back";
  result.verdict = Verdict::kInvalid;
  result.reason =
      "lost: " + Grouped(result.anomaly_count) + " of the keys with acknowledged writes";
  result.anomalies.push_back(std::move(first));
  return result;
}

}  // namespace cleave
