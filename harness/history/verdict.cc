// Verdict names, exit codes and the results.json form.
#include "harness/history/verdict.h"

#include "harness/history/history.h"
#include "harness/history/verdict_words.h"

namespace cleave {

const char* VerdictName(Verdict verdict) {
  constexpr const char* kNames[] = {"valid", "unknown", "vacuous", "invalid"};
  return kNames[static_cast<size_t>(verdict)];
}

int ExitCode(Verdict verdict) {
  switch (verdict) {
    case Verdict::kValid: return 0;
    case Verdict::kInvalid: return 1;
    default: return 2;
  }
}

std::string KindOfName(const std::string& name, const Json& detail) {
  // After a migration a row of the new store can be stale, whoever reads it.
  if (name == "stale" && detail.contains("row")) return "stale row";
  if (name == "stale-read" || name == "stale") return "stale read";
  if (name == "lost" || name == "lost-write") return "lost write";
  // Two cas succeeded from the same value, so the second overwrote the result of the first.
  if (name == "lost-update" || name == "double-cas") return "lost update";
  if (name == "two-holders") return "two holders";
  if (name == "duplicated") return "duplicate";
  return name;
}

Json ToJson(const CheckResult& result, const History& history) {
  Json json = {{"checker", result.checker},
               {"verdict", VerdictName(result.verdict)},
               {"reason", result.reason},
               {"anomaly-count", result.anomaly_count}};
  Json anomalies = Json::array();
  for (const Anomaly& anomaly : result.anomalies) {
    Json operations = Json::array();
    for (const uint32_t index : anomaly.operations) {
      const Operation& op = history.operations()[index];
      operations.push_back({{"index", op.call},
                            {"process", history.ProcessJson(op.process)},
                            {"text", DescribeCited(history, index, anomaly.detail)},
                            {"outcome", OutcomeName(op.outcome)}});
    }
    Json entry = {{"name", anomaly.name},
                  {"explanation", anomaly.explanation},
                  {"operations", std::move(operations)}};
    if (anomaly.key != kNoKey)
      entry["key"] = history.values().ToShortJson(history.keys()[anomaly.key]);
    if (!anomaly.detail.is_null()) entry["detail"] = anomaly.detail;
    entry["kind"] = anomaly.kind.empty() ? KindOfName(anomaly.name, anomaly.detail) : anomaly.kind;
    anomalies.push_back(std::move(entry));
  }
  json["anomalies"] = std::move(anomalies);
  json["data"] = result.data;
  return json;
}

}  // namespace cleave
