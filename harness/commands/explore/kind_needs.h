// What some kinds of run need of a search's space.
#pragma once

#include "harness/commands/explore/space.h"

namespace cleave {

/// The names of the options that a search must not vary.
std::set<std::string> FixedOptions(const TestRequest& request);

/// Whether a store survives this fault only with the help of another node.
bool NeedsOtherNodes(const std::string& word);

/// The sequence must exist.
const FaultSequence& SequenceNamed(const std::string& name);

/// Whether the workload, as it runs on this target, calls what the sequence is about.
bool SuitsSequence(const SearchSpace& space, const std::string& workload,
                   const FaultSequence& sequence);

/// What a run of kLeadersKind, kSnapshotsKind or kStrikesKind always has.
TestRequest OptionsOfStorm(const SearchSpace& space, const std::string& kind,
                           const std::vector<std::string>& companions = {});

/// Whether the workload's transactions choose among --key-count keys.
bool SendsKeyedTransactions(const std::string& workload);

/// Whether the search may use a move of the target, and the faults that strike it.
bool CanStrikeMoves(const SearchSpace& space);

/// The kinds of run for a store with logs, as far as the search has their workloads and faults.
std::vector<const char*> KindsOfLogs(const SearchSpace& space);

/// Whether the kind's workload uses the same data type as the search's default workload.
bool HasMainDataType(const SearchSpace& space, const std::string& kind);

/// The sequence that suits the promise of a store without a leader; "" if none can be played.
std::string SequenceOfAimedWrites(const SearchSpace& space);

/// Whether the search chooses the rate of time. A store's own short timers are cheaper, and an
/// application speeds its waits up by itself.
bool MayHurry(const SearchSpace& space);

}  // namespace cleave
