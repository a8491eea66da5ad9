// Writes to many keys, because a success on one key says nothing of the others. A shard may be
// read-only, or one node may refuse a part of the keys.
#pragma once

#include <deque>

#include "harness/controller/phases/final/kept_writes.h"
#include "harness/run/live/service_survey.h"

namespace cleave {

struct KeyProbe {
  /// The calls on one key, in order. Each use makes them anew, with the same key.
  std::function<std::vector<Op>()> calls;
  Node* node;
  // The rest is for a probe that has failed.
  int attempts = 0;
  std::string refused = {};  // the last call, in words
  std::vector<std::string> errors = {};
  std::set<std::string> waited_in_vain = {};  // those of the errors
};

class KeyProbes {
 public:
  /// `running`: the store was there before the run, so Cleave cannot end its sessions.
  KeyProbes(const LastPhase& phase, const ServiceSurvey& survey, KeptWrites* kept, bool running)
      : phase_(phase), survey_(survey), kept_(*kept), running_(running) {}

  /// Sends each probe to its node. One that fails is repeated for the recovery time, until its node
  /// takes it, or the only node that serves its key. Adds to `recovery` what never works.
  asio::awaitable<void> Run(std::vector<KeyProbe> probes, Recovery* recovery);

 private:
  /// Returns false if a write was not kept.
  asio::awaitable<bool> SendTogether(std::vector<KeyProbe> probes, Recovery* recovery);
  asio::awaitable<bool> Takes(Node& node, KeyProbe* probe, int attempt);
  void Blame(const KeyProbe& probe, bool others_take_it, Recovery* recovery) const;

  const LastPhase& phase_;
  const ServiceSurvey& survey_;
  KeptWrites& kept_;
  const bool running_;
  std::deque<KeyProbe> failed_;
};

/// Such a call would hide that the write before it was not kept.
inline bool UndoesWrite(const Op& op) {
  return op.f == "write" || op.f == "delete" || op.f == "remove";
}

}  // namespace cleave
