// Tells the event from its symptoms. A truncated log gives its offsets out again, so that sends and
// polls seem to go back. A torn transaction shows as aborted reads, losses and skips.
#include <algorithm>
#include <set>

#include "checkers/streaming/log_history.h"

namespace cleave {

void MarkConsequences(const LogHistory& log, std::vector<Anomaly>* anomalies) {
  const auto has = [&](const char* name) {
    return std::ranges::contains(*anomalies, name, &Anomaly::name);
  };
  // A truncation tears transactions too, but a tear reuses no offset.
  const bool torn = has("torn-transaction") && !has("inconsistent-offsets");
  const char* cause = torn                ? "torn-transaction"
                      : has("lost-write") ? "lost-write"
                                          : "inconsistent-offsets";
  if (!has(cause)) return;
  const auto is_gone = [](const LogMessage& m) { return m.lost || m.displaced; };
  std::set<uint32_t> involved;  // operations
  for (const LogMessage& m : log.messages) {
    if (is_gone(m) || (torn && m.sends == 0 && m.polled != kNone)) involved.insert(m.send);
  }
  for (const LogPlace& place : log.places) {
    if (is_gone(log.messages[place.message])) involved.insert(place.operation);
  }
  for (const LogOperation& o : log.operations) {
    for (const LogMop& mop : log.Mops(o)) {
      if (is_gone(log.messages[mop.message])) involved.insert(o.operation);
    }
  }
  for (Anomaly& anomaly : *anomalies) {
    // No loss makes up a message.
    if (anomaly.name == cause || anomaly.name == "unwritten") continue;
    if (std::ranges::any_of(anomaly.operations, [&](uint32_t i) { return involved.contains(i); })) {
      anomaly.detail["needs"]["follows"] = KindOfName(cause, {});
    }
  }
}

}  // namespace cleave
