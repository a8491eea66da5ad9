// See requests.h. targets/clients/cleave_api.py makes the values that are read here.
#include "workloads/own/api/requests.h"

#include <algorithm>
#include <map>

#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/base/json_reader.h"
#include "harness/base/suggest.h"
#include "harness/base/user_json.h"
#include "harness/base/words.h"
#include "harness/history/run_course.h"
#include "workloads/own/own_check.h"
#include "workloads/own/workload_file.h"

namespace cleave {
namespace {

/// Null for any other operation.
Json RequestAt(const History& history, size_t i) {
  const Operation& op = history.operations()[i];
  if (history.FunctionName(op.function) != "request" || op.input == kNoValue) return nullptr;
  Json value = history.values().ToJson(op.input);
  const bool whole = value.is_object() && value["scope"].is_string() && value["kind"].is_string() &&
                     value["text"].is_string();
  return whole ? value : Json();
}

bool WasRejected(const History& history, size_t i) {
  return ErrorWordOf(history, static_cast<uint32_t>(i)) == "rejected";
}

bool WasNeverSent(const History& history, size_t i) {
  return history.operations()[i].outcome == Outcome::kFail && !WasRejected(history, i);
}

void ReplaceEach(const std::string& from, const std::string& to, std::string* text) {
  for (size_t at = 0; (at = text->find(from, at)) != std::string::npos; at += to.size()) {
    text->replace(at, from.size(), to);
  }
}

}  // namespace

ApiRequests RequestsOfHistory(const History& history) {
  ApiRequests requests;
  if (history.operations().empty()) return requests;
  // The schedule counts from the end of the warm-up, and a request must keep its side of a fault.
  const RunPhases& phases = history.course().phases;
  const int64_t began = phases.main ? phases.schedule_start() : history.times()[0].call;
  for (size_t i = 0; i < history.operations().size(); ++i) {
    const Json value = RequestAt(history, i);
    if (value.is_null() || WasNeverSent(history, i)) continue;
    const std::string& node = history.node_names()[history.nodes()[i]];  // "n1"
    const int number = node.empty() ? 0 : static_cast<int>(std::strtol(&node[1], nullptr, 10));
    requests.push_back({value["scope"], value["kind"], value["text"],
                        std::max<int64_t>(0, history.times()[i].call - began),
                        std::clamp(number - 1, 0, 999)});
    for (const Json& name : value.value("optional", Json::array())) {
      if (name.is_string()) requests.back().optional.push_back(name);
    }
  }
  return requests;
}

std::set<std::string> UnansweredScopes(const History& history) {
  std::set<std::string> scopes;
  for (size_t i = 0; i < history.operations().size(); ++i) {
    const Json value = RequestAt(history, i);
    if (value.is_null()) continue;
    const std::string scope = value["scope"];
    scopes.insert(scope);
    if (history.operations()[i].outcome == Outcome::kOk || WasRejected(history, i))
      scopes.erase(scope);
  }
  return scopes;
}

ApiRequest MovedToScope(ApiRequest request, size_t scope) {
  constexpr size_t kDigits = 3;
  const std::string digits = std::to_string(1000 + scope).substr(1);
  if (request.scope.size() > kDigits) {
    ReplaceEach(request.scope, "api" + digits, &request.text);
    // See Scope.id.
    ReplaceEach("770" + request.scope.substr(request.scope.size() - kDigits), "770" + digits,
                &request.text);
  }
  request.scope = "api" + digits;
  return request;
}

std::string RequestFileText(const ApiRequests& requests) {
  std::vector<std::string> lines;
  for (const ApiRequest& request : requests) {
    Json one = {{"scope", request.scope}, {"kind", request.kind}, {"text", request.text}};
    if (request.at > 0) one["at-ms"] = request.at / 1'000'000;
    if (request.client > 0) one["client"] = request.client;
    if (request.step > 0) one["step"] = request.step;
    lines.push_back("  " + DumpJson(one));
  }
  return "{\"version\": 1, \"requests\": [\n" + Join(lines, ",\n") + "\n]}\n";
}

ApiRequests ReadRequestFile(const std::filesystem::path& file) {
  Json json;
  try {
    json = ReadUserJson(file);
  } catch (const std::runtime_error& error) {
    throw UsageError(error.what());
  }
  const JsonReader in(json, file);
  if (!json.is_object()) in.Fail("it is no file of requests, as `cleave shrink` writes them");
  in.RequireKeys({"version", "requests"}, {"version", "requests"});
  if (json["version"] != 1) in.Fail("\"version\" must be 1, the only one that this Cleave knows");
  const Json& list = json["requests"];
  if (!list.is_array() || list.empty()) in.Fail("\"requests\" must be a list that is not empty");
  ApiRequests requests;
  for (const Json& one : list) {
    const JsonReader part = in.Part(Format("request {}", requests.size() + 1), one);
    part.RequireKeys({"scope", "kind", "text", "at-ms", "client", "step"}, {"text"});
    const auto number = [&part](const char* key) {
      return part.Find(key) == nullptr ? 0 : part.Number(key, *part.Find(key), INT32_MAX, 0);
    };
    requests.push_back({part.Text("scope", "api000"), part.Text("kind", "request"),
                        part.Text("text"), number("at-ms") * int64_t{1'000'000}, number("client"),
                        number("step")});
  }
  return requests;
}

CheckResult JudgeRequests(const History& history) {
  struct Tally {
    uint64_t ok = 0, rejected = 0, unanswered = 0;
  };
  std::map<std::string, Tally> sent;
  uint64_t kinds = 0, listed = 0;
  std::set<uint64_t> numbers;  // of the listed requests that may have reached the store
  for (size_t i = 0; i < history.operations().size(); ++i) {
    const Json value = RequestAt(history, i);
    if (value.is_null()) continue;
    listed = std::max(listed, CountAt(value, "of"));
    if (listed > 0 && !WasNeverSent(history, i)) numbers.insert(CountAt(value, "number"));
    if (value["kind"] == kBeginKind) continue;
    kinds = std::max(kinds, WholeNumber(value.value("kinds", Json())).value_or(0));
    Tally& tally = sent[value["kind"]];
    const bool ok = history.operations()[i].outcome == Outcome::kOk;
    ++(ok ? tally.ok : WasRejected(history, i) ? tally.rejected : tally.unanswered);
  }
  kinds = std::max<uint64_t>(kinds, sent.size());
  Json tallies = Json::object();
  std::vector<std::string> never;
  for (const auto& [kind, tally] : sent) {
    tallies[kind] = {
        {"ok", tally.ok}, {"rejected", tally.rejected}, {"unanswered", tally.unanswered}};
    if (tally.ok == 0) never.push_back(kind);
  }
  const uint64_t succeeded = sent.size() - never.size();
  CheckResult result;
  result.checker = WorkloadFile::kRequests;
  result.verdict = succeeded > 0 ? Verdict::kValid : Verdict::kVacuous;
  result.data = {{"kinds", kinds}, {"succeeded", succeeded}, {"sent", tallies}};
  result.reason = Format("{} of {} kinds succeeded at least once, which is {}%", succeeded, kinds,
                         100 * succeeded / std::max<uint64_t>(kinds, 1));
  if (kinds > sent.size()) result.reason += Format("; not sent: {}", kinds - sent.size());
  constexpr size_t kMostNamed = 5;
  if (never.size() > kMostNamed) {
    never[kMostNamed - 1] = Format("and {} more", never.size() - kMostNamed + 1);
    never.resize(kMostNamed);
  }
  if (!never.empty()) result.reason += Format("; never ok: {}", Join(never));
  result.reason += "; no model checks the answers";
  if (numbers.size() < listed) {
    result.verdict = Verdict::kVacuous;
    result.data["unsent"] = listed - numbers.size();
    result.reason = Format(
        "{} of the file's {} requests were not sent, because the run ended or the store did not "
        "answer; {}",
        listed - numbers.size(), listed, result.reason);
  }
  return result;
}

}  // namespace cleave
