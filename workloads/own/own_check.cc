// See own_check.h.
#include "workloads/own/own_check.h"

#include <set>

#include "checkers/by_key.h"
#include "harness/base/format.h"
#include "harness/base/words.h"
#include "harness/history/faults/fault_spans.h"
#include "harness/history/verdict_words.h"
#include "harness/record/logins/secrets.h"
#include "workloads/own/api/requests.h"
#include "workloads/own/commands/command_record.h"
#include "workloads/own/program.h"

namespace cleave {
namespace {

class OwnFunctionJudge {
 public:
  OwnFunctionJudge(const WorkloadFile& file, const History& history, const CheckOptions& options)
      : program_(file), history_(history), options_(options), final_(FinalPhase(history)) {}

  void Judge(KeyId key, std::span<const uint32_t> operations) {
    std::string list;
    for (const uint32_t i : operations) list += (list.empty() ? "" : ",") + TextOf(i);
    // The check may know the names of keys that the history hides.
    const std::string fields = Format(",\"key\":{},\"ops\":[{}]", KeyText(key), list);
    Json answer = program_.Ask("check", JsonWithoutAliases(fields), options_.timeout);
    if (!answer["anomalies"].is_array()) program_.Reject("one with a list \"anomalies\"");
    for (Json& found : answer["anomalies"]) Add(key, operations, found);
    for (const Json& f : answer["functions"]) {
      if (f.is_string()) asked_.insert(f.get<std::string>());
    }
    ++keys_;
  }

  CheckResult Finish() {
    result_.data = {{"keys", keys_}, {"operations", history_.operations().size()}};
    std::vector<std::string> counts;
    for (const auto& [name, count] : counts_)
      counts.push_back(Format("{}: {}", name, Grouped(count)));
    result_.reason = Join(counts);
    result_.verdict = counts.empty() ? Verdict::kValid : Verdict::kInvalid;
    std::ranges::stable_sort(result_.anomalies, {}, [](const Anomaly& anomaly) {
      return anomaly.operations.size() - 1;  // the smallest evidence first, and none last
    });
    if (!counts.empty()) return std::move(result_);
    result_.reason = Format("no anomaly in {} operations{}", Grouped(history_.operations().size()),
                            keys_ > 1 ? Format(" on {} keys", Grouped(keys_)) : "");
    for (const Operation& op : history_.operations()) {
      asked_.erase(history_.FunctionName(op.function));
    }
    if (!asked_.empty()) {
      result_.verdict = Verdict::kUnknown;
      result_.reason = Format("the check asks for {}, and no operation has that name",
                              Join({asked_.begin(), asked_.end()}));
    }
    return std::move(result_);
  }

 private:
  std::string KeyText(KeyId key) const {
    return key == kNoKey ? "null" : history_.values().ToText(history_.keys()[key]);
  }

  std::string TextOf(uint32_t i) const {
    const Operation& op = history_.operations()[i];
    const auto seconds = [](int64_t time) {
      return time == kNoTime ? "null" : DumpJson(static_cast<double>(time) / 1e9);
    };
    return Format(
        "{},\"id\":{},\"key\":{},\"process\":{},\"node\":{},\"call\":{}{},\"start\":{},\"end\":{},"
        "\"final\":{}",
        OperationFields(history_, i), i, KeyText(op.key), op.process,
        DumpJson(history_.node_names()[history_.nodes()[i]]), op.call,
        op.ret == kNever ? "" : Format(",\"ret\":{}", op.ret), seconds(history_.times()[i].call),
        seconds(history_.times()[i].ret), op.final || op.call > final_ ? "true}" : "false}");
  }

  void Add(KeyId key, std::span<const uint32_t> operations, Json& found) {
    const bool named = found.is_object() && found["name"].is_string() && found["name"] != "";
    if (!named || !(found["text"].is_null() || found["text"].is_string())) {
      program_.Reject(R"(one whose anomalies are like {"name":"lost","text":"…","ops":[3,7]})");
    }
    std::set<uint32_t> cited;
    for (const Json& id : found["ops"]) {
      const auto number = id.is_number_unsigned() ? id.get<uint64_t>() : UINT64_MAX;
      if (number >= history_.operations().size()) program_.Reject("one that cites the \"id\"s");
      cited.insert(static_cast<uint32_t>(number));
    }
    const auto name = found["name"].get<std::string>();
    ++result_.anomaly_count;
    // Each name is explained once, because a suite decides by the names.
    if (counts_[name]++ > 0 && result_.anomalies.size() >= options_.max_anomalies) return;
    std::string text = found["text"].is_string() ? WithAliases(found["text"]) : "";
    if (text.empty()) {
      text = Format("The workload's check forbids these operations{}.", OfKey(history_, key));
    }
    // An anomaly without evidence shows a short history whole.
    if (cited.empty() && operations.size() <= 20) cited = {operations.begin(), operations.end()};
    result_.anomalies.push_back({name, text, {cited.begin(), cited.end()}, key, {}});
  }

  WorkloadProgram program_;
  const History& history_;
  const CheckOptions& options_;
  const Position final_;
  std::map<std::string, uint64_t> counts_;
  std::set<std::string> asked_;
  uint64_t keys_ = 0;
  CheckResult result_;
};

CheckResult RunOwnFunction(const WorkloadFile& file, const History& history,
                           const CheckOptions& options) {
  OwnFunctionJudge judge(file, history, options);
  if (file.keyed) {
    const ByKey keys(history);
    for (size_t i = 0; i < keys.size(); ++i) judge.Judge(keys.key(i), keys.Operations(i));
  } else {
    std::vector<uint32_t> all(history.operations().size());
    for (uint32_t i = 0; i < all.size(); ++i) all[i] = i;
    judge.Judge(kNoKey, all);
  }
  return judge.Finish();
}

}  // namespace

std::string ErrorWordOf(const History& history, uint32_t operation) {
  const ValueTable& values = history.values();
  ValueId error = history.errors()[operation];
  if (values.IsList(error) && !values.Elements(error).empty()) error = values.Elements(error)[0];
  if (error == kNoValue || error == kNull) return "";
  return values.kind(error) == ValueKind::kString ? std::string(values.AsText(error))
                                                  : values.ToText(error);
}

std::string OperationFields(const History& history, uint32_t operation) {
  const Operation& op = history.operations()[operation];
  std::string text = "{\"f\":" + DumpJson(history.FunctionName(op.function)) +
                     ",\"value\":" + history.values().ToText(op.input) + ",\"type\":\"" +
                     OutcomeName(op.outcome) + "\"";
  const std::string word = op.outcome == Outcome::kOk ? "" : ErrorWordOf(history, operation);
  const std::string error = word.empty() ? "" : DumpJson(word);
  if ((op.outcome == Outcome::kOk || op.has_observed) && op.output != kNoValue) {
    const std::string result = history.values().ToText(op.output);
    if (result != error) text += ",\"result\":" + result;  // see MarkAnswer in own_client.cc
  }
  return error.empty() ? text : Format("{},\"error\":{}", text, error);
}

CheckResult RunOwnCheck(const WorkloadFile& file, const History& history,
                        const CheckOptions& options) {
  if (file.HasRequests()) return JudgeRequests(history);
  CheckResult result;
  result.verdict = Verdict::kUnknown;
  try {
    if (file.HasCommands()) {
      result = JudgeCommands(history);
    } else if (file.command.argv.empty()) {
      result.reason = Format(
          "the run's own code judges it: read {}, and give `cleave check` the option "
          "--execute-workload",
          file.path.string());
    } else {
      result = (file.check == WorkloadFile::kModel ? RunOwnModel : RunOwnFunction)(file, history,
                                                                                   options);
    }
  } catch (const WorkloadError& error) {
    result.reason = error.what();
    result.data[kWorkloadMistake] = true;
  }
  result.checker = file.name();
  return result;
}

}  // namespace cleave
