// Small random histories of transactions for level_oracle.h. Each can be written with lists or with
// registers. They share no code with the checkers.
#pragma once

#include <string>
#include <vector>

#include "checkers/testing/random_history.h"

namespace cleave {

struct LevelStep {
  bool write = false;
  int key = 0;
  int value = 0;               // unique for its key; of a read: the last of `list`, or 0
  std::vector<int> list = {};  // of a read: all values of the key so far
};

struct LevelTransaction {
  int process = 0, call = 0, ret = 0;  // no process goes on after an unknown outcome
  Outcome outcome = Outcome::kOk;
  std::vector<LevelStep> steps;
};

/// In the order of the calls.
using LevelHistory = std::vector<LevelTransaction>;
inline constexpr int kLevelKeys = 3, kLevelTransactions = 5;

/// Reads come from snapshots, from any committed version, or from any write at all. So the
/// histories keep every level, or none. The lists of a key are prefixes of each other, and
/// something is read.
LevelHistory RandomLevelHistory(TestRandom* random);

/// The history in the notation of harness/history/notation.h.
std::string LevelNotation(const LevelHistory& history, bool lists);

}  // namespace cleave
