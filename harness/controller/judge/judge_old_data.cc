// Old files alone excuse nothing, because they may be a log or a configuration. The history must
// show a value that no client of this run had sent.
#include "harness/controller/judge/judge_old_data.h"

#include <algorithm>
#include <map>
#include <set>

#include "harness/base/words.h"
#include "harness/controller/plan/plan_files.h"
#include "harness/history/faults/fault_spans.h"

namespace cleave {
namespace {

/// Leaves out null and 0, which an empty store may answer.
void AddPlainValues(const Json& json, std::vector<Json>* values) {
  if (!json.is_structured()) {
    if (!json.is_null() && json != 0) values->push_back(json);
    return;
  }
  for (const Json& part : json) AddPlainValues(part, values);
}

struct Exchanged {
  std::vector<Json> sent, seen;
};

Exchanged ValuesExchanged(const History& history, const Operation& op) {
  const auto json = [&](ValueId id) {
    return id == kNoValue ? Json() : history.values().ToJson(id);
  };
  Exchanged values;
  const Json input = json(op.input);
  AddPlainValues(op.function == kCas && input.size() == 2 ? input.back() : input, &values.sent);
  const bool reads = op.function == kRead || op.function == kCas || op.function == kTxn;
  if (reads && (op.outcome == Outcome::kOk || op.has_observed)) {
    AddPlainValues(json(op.output), &values.seen);
  }
  return values;
}

/// The first operation that has seen data from before the run. A bug can garble a value too, so
/// without `old_files` only a key counts to which nothing was sent, and a value that no key got.
std::optional<size_t> FirstSightOfOldData(const History& history, bool old_files) {
  const std::vector<FaultSpan> faults = FaultSpans(history);
  const Position first_fault = faults.empty() ? kNever : faults.front().asked.position;
  std::map<KeyId, std::set<Json>> sent;
  std::set<Json> sent_to_any;
  const std::span<const Operation> ops = history.operations();
  for (size_t i = 0, called = 0; i < ops.size(); ++i) {
    const std::vector<Json> seen = ValuesExchanged(history, ops[i]).seen;
    for (; !seen.empty() && called < ops.size() && ops[called].call < ops[i].ret; ++called) {
      for (const Json& value : ValuesExchanged(history, ops[called]).sent) {
        sent[ops[called].key].insert(value);
        sent_to_any.insert(value);
      }
    }
    const std::set<Json>& to_key = sent[ops[i].key];
    for (const Json& value : seen) {
      if (to_key.empty() && (old_files || !sent_to_any.contains(value))) return i;
      if (old_files && ops[i].ret < first_fault && !to_key.contains(value)) return i;
    }
  }
  return std::nullopt;
}

}  // namespace

std::optional<CheckResult> JudgePrivateFiles(const RunFacts& facts) {
  constexpr size_t kMostNamed = 4;
  std::set<std::string> places;
  bool has_views = false;
  std::error_code none;
  const std::filesystem::path nodes = facts.run.directory / "nodes";
  for (const auto& node : std::filesystem::directory_iterator(nodes, none)) {
    const std::optional<ViewRecord> view = ViewRecord::Read(node);
    if (!view) continue;
    has_views = true;
    places.insert(view->beside_old_files.begin(), view->beside_old_files.end());
  }
  if (!has_views) return std::nullopt;
  std::vector<std::string> names(places.begin(), places.end());
  names.resize(std::min(names.size(), kMostNamed));

  CheckResult result;
  std::vector<std::string> words;
  const bool invalid = WorstOf(facts.earlier.results) == Verdict::kInvalid;
  const History& history = facts.run.history;
  if (const auto op = invalid ? FirstSightOfOldData(history, !names.empty()) : std::nullopt) {
    result.verdict = Verdict::kUnknown;
    words.push_back(
        "the store seems to have begun with old data, because no client had sent the "
        "value of `" +
        history.Describe(*op) + "`. Add its place to \"data_paths\"");
  }
  if (!names.empty()) {
    words.push_back("the servers wrote to " + Join(names) + ", where they saw your old files");
  }
  const std::string substitute = NoteOnSubstitute(facts.run.directory);
  if (!substitute.empty()) words.push_back(substitute);
  if (words.empty()) return std::nullopt;
  result.reason = Join(words, "; ");
  return result;
}

void ExcuseOldData(const RunFacts&, const CheckResult& own, Judgement* earlier) {
  if (own.verdict == Verdict::kValid) return;
  for (CheckResult& result : earlier->results) {
    if (result.verdict != Verdict::kInvalid) continue;
    result.verdict = Verdict::kUnknown;
    result.reason = "old data may be the cause, see private-files: " + result.reason;
    for (Anomaly& anomaly : result.anomalies) {
      anomaly.explanation.insert(0, "Old data may be the cause, and not the store. ");
    }
  }
}

}  // namespace cleave
