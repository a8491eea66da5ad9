// What a run has shown, in a few sentences. The terminal, the report's banner and a night's summary
// all begin with this value, which results.json has under "summary".
#pragma once

#include <string>
#include <vector>

#include "harness/base/json.h"

namespace cleave {

/// A published bug, or documented behaviour, that an anomaly of the run looks like.
struct KnownCause {
  size_t anomaly = 0;  // see RunSummary
  std::string kind = {}, id = {}, title = {}, link = {};
  std::string by_design = {};  // how to test the real promise; "": it is a bug

  /// All but the link.
  std::string Words() const;
};

/// Every text is plain, and may be empty. All but `tested` and the lists are whole sentences.
struct RunSummary {
  std::string headline;  // one sentence of about 20 words: what happened, and how much
  std::string tested;    // "etcd 3.4.23, workload register, 5 nodes, 60 s, seed 1"
  std::string load;      // how many operations met which faults, and how often the leader changed
  std::string caveat;    // that a test double stood in for the store
  std::vector<std::string> untried;    // "the faults power-loss, clock"
  std::vector<std::string> unchecked;  // "cas (the server refuses it)"

  /// Of an invalid run. The anomaly is counted from 1 in AnomaliesOf; 0: there is none.
  size_t anomaly = 0;
  std::string consequence;        // the weakest level that is broken, or what else follows
  std::string example;            // what the anomaly says of itself, if the headline only counts
  std::vector<KnownCause> known;  // each once, and that of `anomaly` first

  /// What the anomaly of the headline looks like; nullptr if it is not known.
  const KnownCause* CauseOfHeadline() const;
  /// Whether the store's makers document that anomaly, and so have promised less than was tested.
  bool IsByDesign() const;
};

Json ToJson(const RunSummary& summary);
RunSummary SummaryFromJson(const Json& json);

/// "a partition", "8 partitions", "3 × disk-slow".
std::string CountOfFault(size_t count, const std::string& fault);

/// "a, b and c"
std::string JoinWithAnd(std::vector<std::string> parts);

}  // namespace cleave
