// See other_keys.h. Keys may share values, as all do in older runs. So a key counts as the source
// only if it may have held the value during the read, or if no third key was given that value.
#include "harness/verdict/other_keys.h"

#include <algorithm>
#include <map>
#include <optional>

#include "harness/base/format.h"
#include "harness/history/anomalies.h"
#include "harness/history/verdict_words.h"

namespace cleave {

ValueId ValueStoredBy(const History& history, const Operation& op) {
  if (op.function == kWrite) return op.input;
  if (op.function != kCas || !history.values().IsList(op.input)) return kNoValue;
  const auto pair = history.values().Elements(op.input);
  return pair.size() == 2 ? pair.back() : kNoValue;
}

namespace {

std::optional<uint32_t> WriteToOtherKey(const History& history, const Operation& read,
                                        bool must_be_current) {
  const auto ops = history.operations();
  std::map<KeyId, uint32_t> written, current;
  for (uint32_t i = 0; i < ops.size() && ops[i].call < read.ret; ++i) {
    const Operation& op = ops[i];
    if (op.key == read.key || op.key == kNoKey || op.outcome == Outcome::kFail) continue;
    const ValueId stored = ValueStoredBy(history, op);
    if (stored == read.output) {
      written[op.key] = current[op.key] = i;
    } else if ((stored != kNoValue || op.function == kDelete) && op.ret < read.call) {
      const auto held = current.find(op.key);
      if (held != current.end() && ops[held->second].ret < op.call) current.erase(held);
    }
  }
  if (!current.empty()) return current.rbegin()->second;  // the youngest key
  if (written.size() == 1 && !must_be_current) return written.begin()->second;
  return std::nullopt;
}

}  // namespace

void ExplainByOtherKey(const History& history, Anomaly* anomaly) {
  const AnomalyInfo info = AnomalyNamed(anomaly->name);
  if (!info.Has(AnomalyInfo::kForeignValue)) return;
  const bool has_failed_write = info.Has(AnomalyInfo::kFailedWrite);
  const auto ops = history.operations();
  const auto cited = std::ranges::find_if(anomaly->operations, [&ops](uint32_t i) {
    return ops[i].key != kNoKey && (ops[i].function == kRead || ops[i].has_observed);
  });
  if (cited == anomaly->operations.end() || ops[*cited].output == kNoValue) return;
  const Operation& read = ops[*cited];
  const std::optional<uint32_t> write = WriteToOtherKey(history, read, has_failed_write);
  if (!write) return;

  const ValueTable& values = history.values();
  std::string text = read.function == kRead ? "A read" : "A failed cas";
  text +=
      Format(" of key {}{} returned {}, which was the value of another key, {}.",
             values.ToShortText(history.keys()[read.key]), OnNode(history, *cited),
             values.ToShortText(read.output), values.ToShortText(history.keys()[ops[*write].key]));
  if (has_failed_write) text += " It may instead come from a failed write.";
  anomaly->explanation = Format("{}\nFor its own key: {}", text, anomaly->explanation);
  anomaly->detail["accused"] = Json::array({read.call});
  anomaly->operations.push_back(*write);
  std::ranges::sort(anomaly->operations);
}

}  // namespace cleave
