// The checkers assume that a store begins empty, but a node with private files may see old data.
// Old files alone excuse nothing, because they may be a log. A client must have seen such data.
#include <algorithm>
#include <map>
#include <set>

#include "harness/base/format.h"
#include "harness/base/words.h"
#include "harness/history/anomalies.h"
#include "harness/history/checks.h"
#include "harness/history/run_course.h"
#include "harness/history/work_marks.h"
#include "harness/run/nodes/private_files.h"
#include "harness/verdict/judge_run.h"
#include "harness/verdict/run_checks.h"
#include "workloads/own/workload_file.h"
#include "workloads/registry.h"
#include "workloads/types/data_types.h"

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
  const Json input = op.function == kDequeue ? Json() : json(op.input);
  AddPlainValues(op.function == kCas && input.size() == 2 ? input.back() : input, &values.sent);
  const bool reads =
      op.function == kRead || op.function == kCas || op.function == kTxn || op.function == kDequeue;
  if (op.outcome == Outcome::kOk || op.has_observed) {
    AddPlainValues(json(op.output), reads ? &values.seen : &values.sent);
  }
  return values;
}

/// The first operation that has seen data from before the run. A bug can garble a value too, so
/// without `old_files` only a key counts to which nothing was sent, and a value that no key got.
/// `keys` gets each key that has shown a value before it was sent.
std::optional<size_t> FirstReadOfOldData(const RunFacts& facts, bool old_files,
                                         std::set<KeyId>* keys) {
  const WorkloadInfo* const info = FindWorkload(facts.test.options.workload);
  const std::string type = info != nullptr ? info->make({}).interface : "";
  const auto reads =
      AnswerShapeOf(facts.run.workload ? facts.run.workload->data_type : type, "read");
  if (reads == AnswerShape::kObject) return std::nullopt;  // No client sends a balance.
  const History& history = facts.run.history;
  const std::vector<FaultSpan>& faults = history.course().faults;
  const Position first_fault = faults.empty() ? kNever : faults.front().asked.position;
  std::map<KeyId, std::set<Json>> sent;
  std::set<Json> sent_to_any;
  double sum = 0;
  std::optional<size_t> first;
  const std::span<const Operation> ops = history.operations();
  for (size_t i = 0, called = 0; i < ops.size(); ++i) {
    const std::vector<Json> seen = ValuesExchanged(history, ops[i]).seen;
    for (; !seen.empty() && called < ops.size() && ops[called].call < ops[i].ret; ++called) {
      const std::vector<Json> values = ValuesExchanged(history, ops[called]).sent;
      sent[ops[called].key].insert(values.begin(), values.end());
      sent_to_any.insert(values.begin(), values.end());
      if (!values.empty() && values[0].is_number()) sum += std::abs(values[0].get<double>());
    }
    const std::set<Json>& to_key = sent[ops[i].key];
    for (const Json& value : seen) {
      // Old data is in a sum from the first read on.
      if (reads == AnswerShape::kNumber && value >= -sum && value <= sum) return first;
      // The log of a worker names no key.
      if ((ops[i].function == kDequeue ? sent_to_any : to_key).contains(value)) continue;
      keys->insert(ops[i].key);
      const bool old = old_files ? to_key.empty() || ops[i].ret < first_fault
                                 : to_key.empty() && !sent_to_any.contains(value);
      if (old && !first) first = i;
    }
  }
  return first;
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
  // Workers find old jobs in the files that they share too.
  if (!has_views && facts.run.history.course().Marks({kWorkMark}).empty()) return std::nullopt;
  std::vector<std::string> names(places.begin(), places.end());
  names.resize(std::min(names.size(), kMostNamed));

  CheckResult result;
  std::vector<std::string> words;
  const bool invalid = WorstOf(facts.earlier.results) == Verdict::kInvalid;
  const History& history = facts.run.history;
  std::set<KeyId> keys;
  if (const auto op = invalid ? FirstReadOfOldData(facts, !names.empty(), &keys) : std::nullopt) {
    // Old data may differ between the nodes, but it removes nothing and stops no server.
    const auto covers = [keys, &history](const CheckResult& check, const Anomaly& anomaly) {
      const AnomalyInfo info = AnomalyNamed(anomaly.name);
      if (CheckNamed(check.checker).Has(CheckInfo::kReadsBack)) return false;
      if (info.Has(AnomalyInfo::kByOldData)) return true;
      if (info.Has(AnomalyInfo::kGone) || info.severity > Severity::kWrongData) return false;
      if (anomaly.operations.empty()) return check.judged_data || check.anomalies.empty();
      return std::ranges::any_of(anomaly.operations, [&](uint32_t i) {
        return keys.contains(history.operations()[i].key);
      });
    };
    facts.doubts->push_back({"old data may be the cause, see private-files", covers});
    result.verdict = Verdict::kUnknown;
    words.push_back(
        Format("the store seems to have begun with old data, because no client had sent the value "
               "of `{}`. Add its place to \"data_paths\"",
               history.Describe(*op)));
  }
  if (!names.empty()) {
    words.push_back(Format("the servers wrote to {}, where they saw your old files", Join(names)));
  }
  const std::string substitute = NoteOnSubstitute(facts.run.directory);
  if (!substitute.empty()) words.push_back(substitute);
  if (words.empty()) return std::nullopt;
  result.reason = Join(words, "; ");
  return result;
}

std::string NoteOnSubstitute(const std::filesystem::path& run) {
  const std::optional<ViewRecord> view = ViewRecord::Read(run / "nodes/n1");
  if (!view || view->substitute.empty()) return "";
  return Format(
      "the kernel refuses {}. So each node has a copy of your folder, and your other files are "
      "read-only",
      view->substitute);
}

}  // namespace cleave
