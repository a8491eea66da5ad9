// See unacknowledged_writes.h.
#include "harness/verdict/unacknowledged_writes.h"

#include <algorithm>

#include "harness/base/format.h"
#include "harness/base/words.h"
#include "harness/history/anomalies.h"
#include "harness/history/verdict_words.h"
#include "harness/verdict/other_keys.h"

namespace cleave {
namespace {

/// The error's symbol, and then its text if it has one.
std::vector<std::string> PartsOfError(const History& history, size_t operation) {
  std::vector<std::string> parts;
  if (history.errors()[operation] == kNoValue) return parts;
  for (const Json& part : history.values().ToJson(history.errors()[operation])) {
    parts.push_back(part.is_string() ? part.get<std::string>() : DumpJson(part));
  }
  return parts;
}

bool NextReadDecides(const History& history, size_t index) {
  const Operation& op = history.operations()[index];
  if (op.outcome != Outcome::kInfo || (op.function != kWrite && op.function != kCas)) return false;
  const std::vector<std::string> error = PartsOfError(history, index);
  return !error.empty() && error[0] == "next-read-decides";
}

struct ReadsAfterWrite {
  std::optional<uint32_t> missed, found;  // the second began after the first had returned
};

/// `of_key` is in the order of the calls.
ReadsAfterWrite ReadsAfterGivingUp(const History& history, uint32_t write,
                                   const std::vector<uint32_t>& of_key) {
  const auto ops = history.operations();
  const ValueId value = ValueStoredBy(history, ops[write]);
  ReadsAfterWrite reads;
  for (const uint32_t i : of_key) {
    if (i != write && ops[i].outcome != Outcome::kFail && ValueStoredBy(history, ops[i]) == value)
      return {};
    if (ops[i].function != kRead || ops[i].outcome != Outcome::kOk) continue;
    if (reads.found || history.times()[i].call <= history.times()[write].ret) continue;
    const Position missed_at = reads.missed ? ops[*reads.missed].ret : kNever;
    if (ops[i].output != value && ops[i].ret < missed_at) reads.missed = i;
    if (ops[i].output == value && ops[i].call > missed_at) reads.found = i;
  }
  return reads;
}

Anomaly RevivedWrite(const History& history, uint32_t write, uint32_t missed, uint32_t found) {
  const auto ops = history.operations();
  const std::string value = history.values().ToShortText(ValueStoredBy(history, ops[write]));
  Anomaly anomaly;
  anomaly.name = "revived-write";
  anomaly.key = ops[write].key;
  anomaly.operations = {write, missed, found};
  anomaly.explanation = Format(
      "A write of {} took effect after the store had given it up, and after a read{} had returned "
      "{}.\n"
      "The write's error promised that the next read decides. But a later read{} returned {}.",
      value, OnNode(history, missed), history.values().ToShortText(ops[missed].output),
      OnNode(history, found), value);
  anomaly.detail["accused"] = Json::array({ops[found].call});
  return anomaly;
}

}  // namespace

void QuoteErrorOfFailedWrite(const History& history, Anomaly* anomaly) {
  if (!AnomalyNamed(anomaly->name).Has(AnomalyInfo::kFailedWrite)) return;
  for (const uint32_t i : anomaly->operations) {
    const Operation& op = history.operations()[i];
    const std::vector<std::string> error = PartsOfError(history, i);
    if (op.outcome != Outcome::kFail || op.mismatch || error.empty()) continue;
    anomaly->explanation += Format(
        "\nThe write's error was \"{}\". If the store may apply a write after this error, the "
        "client must report it as info, and not as fail.",
        Join(error, ": "));
    return;
  }
}

std::optional<CheckResult> FindRevivedWrites(const History& history, size_t most_listed) {
  const auto ops = history.operations();
  std::vector<uint32_t> writes;
  std::map<KeyId, std::vector<uint32_t>> by_key;
  for (uint32_t i = 0; i < ops.size(); ++i) {
    if (!NextReadDecides(history, i)) continue;
    writes.push_back(i);
    by_key.try_emplace(ops[i].key);
  }
  if (writes.empty()) return std::nullopt;
  for (uint32_t i = 0; i < ops.size(); ++i) {
    if (const auto key = by_key.find(ops[i].key); key != by_key.end()) key->second.push_back(i);
  }
  CheckResult result;
  size_t missed = 0;
  for (const uint32_t write : writes) {
    const ReadsAfterWrite reads = ReadsAfterGivingUp(history, write, by_key[ops[write].key]);
    missed += reads.missed.has_value();
    if (!reads.missed || !reads.found || ++result.anomaly_count > most_listed) continue;
    result.anomalies.push_back(RevivedWrite(history, write, *reads.missed, *reads.found));
    result.verdict = Verdict::kInvalid;
  }
  result.reason =
      Format("the store gave up {}; a read missed {}, and {} came back later",
             CountOf(writes.size(), "write"), Grouped(missed), Grouped(result.anomaly_count));
  return result;
}

std::optional<CheckResult> JudgeRevivedWrites(const RunFacts& facts) {
  if (facts.judges.promise != "linearizable") return std::nullopt;
  return FindRevivedWrites(facts.run.history,
                           std::max<size_t>(1, facts.judges.options.max_anomalies));
}

}  // namespace cleave
