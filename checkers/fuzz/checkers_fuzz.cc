// Fuzz target: runs every checker on any history that the reader of JSON Lines accepts. A checker
// may refuse the history with std::invalid_argument or run out of time, but it must not crash. Its
// result must be printable, and the verifier must accept its witnesses.
#include <stdexcept>

#include "checkers/checker.h"
#include "checkers/object/model.h"
#include "checkers/shapes/unread.h"
#include "harness/base/check.h"
#include "harness/history/reader.h"

namespace cleave {
namespace {

constexpr size_t kMostOperations = 40;  // with more, the searches take too long

void Judge(const CheckerInfo& checker, const History& history) {
  std::vector<Witness> witnesses;
  CheckOptions options;
  options.timeout = std::chrono::milliseconds(200);
  options.memory = 64 << 20;
  options.witnesses = &witnesses;
  const bool readable = FindUnread(checker.name, history).why.empty();
  CheckResult result;
  try {
    result = checker.check(history, options);
  } catch (const std::invalid_argument&) {
    return;
  }
  DumpJson(ToJson(result, history));
  CHECK((result.verdict == Verdict::kInvalid) == (result.anomaly_count > 0))
      << checker.name << ": " << VerdictName(result.verdict) << ", " << result.reason;
  CHECK(result.anomalies.size() <= result.anomaly_count);
  for (const Anomaly& anomaly : result.anomalies) {
    for (const uint32_t i : anomaly.operations) CHECK(i < history.operations().size());
  }
  const auto refused = Verify(history, witnesses, {});
  const std::string_view name = checker.name;
  const bool orders = name == "linearizable" || name == "append" || name == "rw-register" ||
                      FindModel(name) != nullptr;
  if (!orders || !readable || result.verdict != Verdict::kValid) return;
  // Some valid objects have no witness, because the search for their order is bounded.
  CHECK(!refused || refused->ends_with("is in no order")) << checker.name << ": " << *refused;
}

}  // namespace
}  // namespace cleave

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  try {
    const cleave::History history =
        cleave::ReadHistoryText({reinterpret_cast<const char*>(data), size}, "h",
                                {.format = cleave::HistoryFormat::kJsonLines});
    if (history.operations().size() > cleave::kMostOperations) return 0;
    for (const cleave::CheckerInfo& checker : cleave::Checkers()) cleave::Judge(checker, history);
  } catch (const cleave::HistoryError&) {
    return 0;  // the reader has its own fuzz target
  }
  return 0;
}
