// Puts a judgement into lines for people. Each line knows what it is, so that a terminal can leave
// out the least important ones.
#pragma once

#include <string>
#include <vector>

#include "harness/verdict/judge.h"

namespace cleave {

struct SummaryLine {
  enum Role : uint8_t {
    kPlain,
    kPassedCheck,  // it has proved all of its claim, and has nothing more to say
    kEvidence,
    kFailover,      // a row of the table
    kMoreFailovers  // how many rows the table lacks
  };

  Role role = kPlain;
  std::string text;        // with its indentation
  std::string check = {};  // the name of a passed check
  bool operator==(const SummaryLine& other) const = default;
};
using SummaryLines = std::vector<SummaryLine>;

/// The lines for a terminal. A failure has only its first anomaly, without the proof. A run begins
/// with its RunSummary. Another history that has not failed has the lines of Summary, where a valid
/// verdict's first check says what was shown, and so is kPlain. The table of failovers is there
/// only if the run had --failovers.
SummaryLines LinesForScreen(const Judgement& judgement, const History& history);

/// "event 3–7: process 1 on n2: "
std::string WhoAndWhen(const History& history, uint32_t operation);

/// "VALID"
std::string WordOfVerdict(Verdict verdict);

/// A run's headline, what it has tested, and what it has left out. Another history has none.
SummaryLines LinesOfConclusion(const Judgement& judgement);

/// The text for a pipe: the verdict, each check's reason, an anomaly of each name, and the
/// conclusion.
std::string Summary(const Judgement& judgement, const History& history, size_t max_anomalies = 3);

}  // namespace cleave
