// A versioned key-value store as plain as etcd's manual describes it, random histories of it, and
// an oracle that tries every order. They share nothing with the checker mvcc.
#pragma once

#include <string>
#include <vector>

#include "checkers/testing/random_history.h"
#include "harness/base/json.h"

namespace cleave {

struct PlainMvccOp {
  std::string f = {};
  Json value = {}, answer = {};  // the answer of a failure is its error
  Outcome outcome = Outcome::kOk;
  size_t call = 0, ret = 0;  // places among all calls and returns
};

struct RandomMvccOptions {
  uint32_t operations = 8;
  uint32_t crash_percent = 20;
  /// Whether the last operation is a watch that delivers every revision.
  bool watched = false;
};

/// A correct history of three processes, in the order of the calls. Some leases expire, and some
/// revisions belong to other clients of the store.
std::vector<PlainMvccOp> RandomMvccOps(TestRandom* random, const RandomMvccOptions& options);
/// Changes a number in the answer, drops or repeats an element of it, or turns it into a failure.
void SpoilMvccOp(TestRandom* random, PlainMvccOp* op);
std::string MvccNotation(const std::vector<PlainMvccOp>& ops);
bool MvccOracleAllows(const std::vector<PlainMvccOp>& ops);

}  // namespace cleave
