// What a store promises, and how each checker follows the promise. The levels are the consistency
// models of transactions/consistency_models.h. A single operation is a transaction of one, so
// `linearizable` and `strict-serializable` are the same promise, and so are `sequential` and
// `strong-session-serializable`.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "checkers/transactions/consistency_models.h"

namespace cleave {

/// The promise of a queue or a log that may deliver a message more than once. It is no consistency
/// model, so it implies none and follows from none.
inline constexpr const char* kAtLeastOnce = "at-least-once";
/// The promise of a linearizable log whose consumer group consumes each message exactly once.
inline constexpr const char* kExactlyOnce = "exactly-once";
/// The promise of an object store: see register/after_write.h. It follows from linearizability, and
/// implies no other level.
inline constexpr const char* kReadAfterWrite = "read-after-write";
/// A figure that the checker of logs gives only if it has judged a consumer group.
inline constexpr const char* kConsumedByGroup = "consumed";

/// The names and aliases of all promises.
std::vector<std::string> PromiseNames();
/// Whether the levels promise nothing but kAtLeastOnce.
bool AllowsDuplicates(const std::vector<std::string>& levels);

/// The levels that a checker can judge: each of them promises what the checker asks. Checkers of
/// transactions call `linearizable` and `sequential` by the names `strict-serializable` and
/// `strong-session-serializable`.
NameSet PromisesOf(std::string_view checker);

struct PromisedCheck {
  std::string checker;              // "sequential-consistency", or the same checker
  std::vector<std::string> levels;  // for CheckOptions::consistency_models
};

/// Chooses the checker that judges whether a store keeps `levels` (names or aliases). `checker` is
/// the one that judges the data if the store promises linearizability. The result has no checker if
/// none can judge the levels. `append` and `rw-register` take every level. A counter whose reads
/// may lag goes to `eventual-counter`. PromisesOf("counter") leaves these levels out, because a run
/// does not wait for convergence.
PromisedCheck FollowPromise(std::string_view checker, const std::vector<std::string>& levels);

/// What a valid verdict of the checker shows, if that is less than `levels`: "the total of all
/// balances is conserved". "" if the checker decides the levels themselves. `with_group` says that
/// it has judged a consumer group.
std::string ProvenBy(std::string_view checker, const std::vector<std::string>& levels,
                     bool with_group = false);

/// Whether one of the levels demands that a read shows everything acknowledged before its call.
bool ForbidsStaleReads(const std::vector<std::string>& levels);

}  // namespace cleave
