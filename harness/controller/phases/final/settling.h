// The wait for agreement. Reads are repeated until all nodes show the same data, with every
// acknowledged write. So a verdict does not depend on how soon after a write the run has ended.
#pragma once

#include "harness/controller/phases/final/last_phase.h"

namespace cleave {

/// A read that has not settled.
struct OpenRead {
  Op op;
  /// Whether an answer has the writes. If it is empty, the table decides.
  std::function<bool(const Json& answer)> shows = nullptr;
  const Node* lacks = nullptr;   // a node whose answer has missed a write
  Json answer = {};              // of that node
  const Node* silent = nullptr;  // a node that owes an answer, and gave none
  bool answered = false, differs = false;
  std::map<const Node*, int64_t> digests = {};
  std::set<const Node*> shown = {};  // the nodes that have had the writes in some round
  int restless_rounds = 0;           // in a row, in which the answer of every node has changed
};

struct AgreementWait {
  std::vector<Node*> nodes;
  int64_t patience = 0;           // nanoseconds
  int64_t patience_if_equal = 0;  // the same, once the nodes agree on a state without the write
  Recorded recorded = Recorded::kYes;
  std::set<const Node*> owing = {};  // the nodes that must answer
  bool must_agree = true;            // false: each node must only show the acknowledged writes
};

/// Asks each node once, and returns the reads that are still open.
asio::awaitable<std::vector<OpenRead>> ReadAgain(const LastPhase& phase, const AgreementWait& wait,
                                                 std::vector<OpenRead> reads);
/// Repeats that until none is open, or the time is over.
asio::awaitable<std::vector<OpenRead>> AwaitAgreement(const LastPhase& phase,
                                                      const AgreementWait& wait,
                                                      std::vector<OpenRead> reads);

/// Waits for the final reads that have missed a write or have differed since the last call. Nodes
/// that differ get the recovery time, because a deposed leader may learn of its successor late. If
/// all lack a write that they should show at once, they get only kLongestLag.
asio::awaitable<std::vector<OpenRead>> SettleFinalReads(const LastPhase& phase,
                                                        std::vector<Node*> nodes);

}  // namespace cleave
