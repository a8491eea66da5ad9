// What the runs of a night have left out together, so that it claims no more than it saw.
#pragma once

#include <string>
#include <vector>

#include "harness/record/omissions.h"

namespace cleave {

struct NightDigest;

struct NightGaps {
  /// `idle` are the faults that took effect in no run of some test, and `untried` those that no run
  /// had. `cut_short` is of the runs with an accepted failure.
  Omissions sum = {};
  std::vector<std::string> unused_entries = {};  // of "known"
  std::string headline = {};                     // follows that of the night; "": all was whole
  std::vector<std::string> lines = {};           // whole sentences, the gravest first

  /// Whether the night lacks a fault without which it must not pass.
  bool LacksRequired() const;
};

/// Reads only the digest's night and tests.
NightGaps GapsOfNight(const NightDigest& digest);
Json ToJson(const NightGaps& gaps);

}  // namespace cleave
