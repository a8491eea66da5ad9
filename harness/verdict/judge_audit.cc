// Makes a verdict of what the audit has recorded, and finds the last operations on what differs.
#include <algorithm>

#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/base/words.h"
#include "harness/record/anomaly_context.h"
#include "harness/record/findings/known_bugs.h"
#include "harness/run/clients/answers.h"
#include "harness/verdict/run_checks.h"
#include "targets/registry.h"
#include "targets/stack/stack_file.h"
#include "workloads/own/workload_file.h"

namespace cleave {
namespace {

constexpr size_t kLastOperationsShown = 3, kMostOperationsSearched = 1'000'000;
constexpr size_t kCluesThatAreNames = 2;  // see CluesOf in audit_record.cc

std::vector<std::string> TextsOfAudit(const Json& json, const char* list) {
  std::vector<std::string> texts;
  for (const Json& text : ListAt(json, list)) {
    if (text.is_string()) texts.push_back(text.get<std::string>());
  }
  return texts;
}

/// The keys that the operation writes; none if only its argument says what it does.
std::vector<std::string> KeysOfWrite(const History& history, const Operation& op) {
  const ValueTable& values = history.values();
  if (op.key != kNoKey && history.keys()[op.key] != kNull) {
    return {values.ToText(history.keys()[op.key])};
  }
  std::vector<std::string> keys;
  if (op.function != kTxn || op.input == kNoValue) return keys;
  const Json steps = values.ToJson(op.input);
  for (const Json& step : steps) {
    if (!step.is_array() || step.size() != 3) continue;
    keys.push_back(step[0] == "r" ? "" : DumpJson(step[1]));
  }
  return keys;
}

/// Whether a request of the workload `api` has this whole name. Its key is only its scope.
bool RequestNames(const std::string& request, const std::string& name) {
  const auto letter = [&request](size_t at) {
    return at < request.size() && std::isalnum(static_cast<unsigned char>(request[at])) != 0;
  };
  const auto joins = [&request](size_t at) {
    return at < request.size() && std::string_view("./:_-").contains(request[at]);
  };
  for (size_t at = request.find(name); at != std::string::npos; at = request.find(name, at + 1)) {
    const size_t end = at + name.size();
    const bool begins = !letter(at - 1) && !(joins(at - 1) && letter(at - 2));
    if (begins && !letter(end) && !(joins(end) && letter(end + 1))) return true;
  }
  return false;
}

/// The last writes that may have happened, and that have touched the object. `word` is its name or
/// the end of its name, or else a value in which its copies differ.
std::vector<uint32_t> LastWritesNaming(const History& history, const std::string& word,
                                       bool is_name) {
  const auto ops = history.operations();
  const size_t oldest = ops.size() - std::min(ops.size(), kMostOperationsSearched);
  // A number in an argument is more likely a value than the name of an object.
  const bool number = word.find_first_not_of("0123456789") == std::string::npos;
  const auto names = [&](const std::string& key) { return is_name && HasWholeWord(key, word); };
  std::vector<uint32_t> found;
  for (size_t i = ops.size(); i-- > oldest && found.size() < kLastOperationsShown;) {
    const Operation& op = ops[i];
    if (op.outcome == Outcome::kFail || op.function == kRead) continue;
    const std::vector<std::string> keys = KeysOfWrite(history, op);
    const std::string input = op.input == kNoValue ? "null" : history.values().ToText(op.input);
    const bool is_request = history.FunctionName(op.function) == "request";
    const bool touches = is_request     ? is_name && !number && RequestNames(input, word)
                         : keys.empty() ? !(is_name && number) && HasWholeWord(input, word)
                                        : std::ranges::any_of(keys, names);
    if (!touches || IsRead(history.FunctionName(op.function), TryParseJson(input))) continue;
    found.insert(found.begin(), static_cast<uint32_t>(i));
  }
  // A value leads to the object only if a single operation has written it.
  if (!is_name && found.size() > 1) found.clear();
  return found;
}

/// With `alone`, the field is part of the kind, so that a suite tells the findings apart.
Anomaly AnomalyOfFinding(const Json& finding, const History& history, bool alone) {
  Anomaly anomaly;
  anomaly.name = TextAt(finding, "name");
  anomaly.explanation = TextAt(finding, "explanation");
  anomaly.log_line = TextAt(finding, "log_line");
  const std::string field = TextAt(finding, "field");
  if (alone && !field.empty()) anomaly.kind = Format("{} in {}", anomaly.name, field);
  for (const char* key : {"nodes", "objects", "paths", "places", "circumstances"}) {
    if (finding.contains(key)) anomaly.detail[key] = finding[key];
  }
  const std::string widest = TextAt(finding, "widest_field", field);
  if (alone && widest != field) {
    const std::string kind = anomaly.name + (widest.empty() ? "" : Format(" in {}", widest));
    AddContext({.follows = kind}, &anomaly.detail["needs"]);
  }
  const std::vector<std::string> clues = TextsOfAudit(finding, "clues");
  for (size_t i = 0; i < clues.size() && anomaly.operations.empty(); ++i) {
    if (clues[i].empty()) continue;
    const bool is_name = i < kCluesThatAreNames && clues[0].ends_with(clues[i]);
    anomaly.operations = LastWritesNaming(history, clues[i], is_name);
  }
  return anomaly;
}

std::string ReasonOfAudit(const CheckResult& result, const std::vector<std::string>& passed) {
  std::vector<std::string> names, parts, unchecked;
  for (const Anomaly& anomaly : result.anomalies) {
    if (!std::ranges::contains(names, anomaly.name)) names.push_back(anomaly.name);
  }
  if (!names.empty()) parts.push_back(Join(names));
  parts.append_range(passed);
  // results.json has the verdict "valid" for a check that does not apply.
  if (parts.empty() && result.verdict != Verdict::kValid)
    parts.emplace_back("nothing was compared");
  for (const CheckEnding ending : {CheckEnding::kUnfinished, CheckEnding::kDoesNotApply}) {
    for (const Unchecked& one : result.unchecked) {
      if (one.ending == ending) unchecked.push_back(one.Words());
    }
  }
  if (!unchecked.empty()) parts.push_back(Format("not checked: {}", Join(unchecked, ", and ")));
  return Join(parts, "; ");
}

/// The author of an application cannot mend its store. So a known bug of the store is only a note,
/// unless it has harmed the application. Returns those notes.
std::vector<std::string> TakeKnownBugsOfStores(const RunFacts& facts, CheckResult* audit) {
  std::vector<std::string> notes;
  if (!IsStack(facts.test.target_description) ||
      WorstOf(facts.earlier.results) == Verdict::kInvalid)
    return notes;
  std::erase_if(audit->anomalies, [&](const Anomaly& anomaly) {
    Judgement alone;
    CheckResult& own = alone.results.emplace_back();
    own.checker = "audit";
    own.verdict = Verdict::kInvalid;
    own.anomalies = {anomaly};
    const std::vector<KnownCause> causes = KnownCausesOf(TargetsFolder(), facts.test, alone, 0);
    if (causes.empty()) return false;
    const std::string note = Format("a store has shown a known bug that lost no work: {} ({})",
                                    causes[0].title, causes[0].link);
    if (!std::ranges::contains(notes, note)) notes.push_back(note);
    return true;
  });
  return notes;
}

}  // namespace

std::optional<CheckResult> JudgeAudit(const RunFacts& facts) {
  const Json& audit = facts.test.audit;
  if (!audit.is_object()) return {};
  CheckResult result;
  result.data = audit;
  result.data.erase("findings");
  result.data.erase("unchecked");
  // Beside another anomaly, the differences are most likely traces of the same bug.
  const std::vector<CheckResult>& earlier = facts.earlier.results;
  const bool alone = earlier.empty() || earlier[0].verdict != Verdict::kInvalid;
  for (const Json& finding : ListAt(audit, "findings")) {
    result.anomalies.push_back(AnomalyOfFinding(finding, facts.run.history, alone));
  }
  const std::vector<std::string> notes = TakeKnownBugsOfStores(facts, &result);
  result.anomaly_count = result.anomalies.size();
  for (const Json& one : ListAt(audit, "unchecked")) {
    result.unchecked.push_back(UncheckedFromJson(one));
  }
  const std::vector<std::string> passed = TextsOfAudit(audit, "passed");
  result.applies = !passed.empty();
  result.judged_data = At(audit, "judged_data") == true;
  // The user has asked for the audit, or has taken the time from the only check of the data.
  const TestOptions& options = facts.test.options;
  const bool no_model = facts.run.workload && facts.run.workload->HasRequests();
  const bool demanded = options.audit || (no_model && options.recovery_time == 0);
  if (result.ending() == CheckEnding::kUnfinished || (demanded && !result.applies)) {
    result.verdict = Verdict::kUnknown;
  }
  if (result.anomaly_count > 0) result.verdict = Verdict::kInvalid;
  result.reason = ReasonOfAudit(result, passed);
  if (!notes.empty()) result.data["warning"] = Join(notes, "; ");
  return result;
}

}  // namespace cleave
