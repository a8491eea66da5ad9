// The rounds of a storm. In each, some links pass and the others hold their data. A round ends
// after a drawn number of messages, so every gap between two messages is hit equally often, however
// short it is. It knows no protocol: the node that has sent the most bytes counts as the leader.
#pragma once

#include <deque>
#include <functional>
#include <vector>

#include "harness/base/random.h"
#include "harness/run/faults/link_gate.h"

namespace cleave {

struct StormRound {
  /// kRivals follows a short silence, and has the former leader as its hub. That node is the last
  /// to campaign, so it gets the requests of all other candidates at once, often for the same term.
  enum Kind { kMajority, kHub, kCalm, kSilence, kRandom, kRivals };

  int64_t number = 0, began = 0;
  Kind kind = kCalm;
  int loudest = 0;         // in the round before
  bool cut_off = false;    // the loudest node reaches no majority
  int64_t messages = 0;    // that passed in the round before
  int64_t timeout = 0;     // of the store, once it is known
  std::vector<bool> open;  // by from * nodes + to
};

struct StormPlan {
  int nodes = 3;
  uint64_t seed = 0;  // Round n draws the same in every run, but who is loudest may differ.
  /// Nanoseconds until the others notice that the leader is gone; 0: it is measured on the way.
  int64_t timeout = 0;
  /// Cuts each new leader off at its first messages.
  bool chase = false;
  int64_t expected_timeout = 0;  // holds until the first measurement; 0: a short one
};

class StormRounds : public LinkGate {
 public:
  /// `begins` hears of each round, on the relay's thread.
  StormRounds(const StormPlan& plan, std::function<void(const StormRound&)> begins);

  int64_t Advance(int64_t now) override;
  bool Admit(std::pair<int, int> link, size_t bytes, int64_t came, int64_t now) override;

 private:
  void NextRound(int64_t now);
  StormRound::Kind NextKind(Random& random) const;
  void OpenLinks(Random& random);
  void SetEnd(Random& random, int64_t now);
  int64_t Timeout() const;
  /// Whether a chase has let enough of a new leader's messages pass.
  bool EndsBurst(int64_t now);

  const StormPlan plan_;
  const std::function<void(const StormRound&)> begins_;
  StormRound round_;
  std::vector<int64_t> opened_;   // when each link did
  std::vector<size_t> bytes_;     // that each node has sent in this round
  std::deque<int64_t> silences_;  // the latest ones that a lost leader has caused
  size_t measured_ = 0;           // silences that a message has ended
  int64_t ends_ = 0, heard_ = 0;
  int64_t messages_ = 0, most_messages_ = INT64_MAX;
  int64_t burst_ = 0, longest_burst_ = 0;  // messages since a silence
  int64_t longest_silence_ = 0;
};

}  // namespace cleave
