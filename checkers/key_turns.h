// Shares the time of a check among independent keys, so that a hard key cannot hide a violation on
// another one. The first round gives each key a short turn. Keys that need more begin again in
// later rounds, with growing turns. Once a violation is known, only one more short round follows.
#pragma once

#include <atomic>
#include <functional>
#include <span>
#include <vector>

#include "checkers/budget.h"
#include "harness/history/history.h"
#include "harness/history/verdict.h"

namespace cleave {

struct KeyTurn {
  /// kDone also stands for a key that more time would not help.
  enum class End : uint8_t { kDone, kViolation, kOutOfTime };

  size_t key;
  size_t thread;  // counted from 0
  Budget budget;
  /// Becomes true when another thread finds a violation. It is null if the turn is short anyway.
  const std::atomic<bool>* stopped;
};

/// Calls `judge` at least once for each key, even when the time is over, because most keys need no
/// search. If it throws, the exception of the lowest key is passed on.
void TakeTurns(std::span<const size_t> keys, const Budget& budget, size_t threads,
               const std::function<KeyTurn::End(const KeyTurn&)>& judge);

/// Lists the keys in the data of a finished result, and in its reason if it is invalid.
void ListUndecidedKeys(const History& history, std::span<const KeyId> keys, CheckResult* result);

}  // namespace cleave
