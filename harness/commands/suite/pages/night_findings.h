// Each finding of a night once, with its state and its history. All surfaces begin with these.
#pragma once

#include <string>
#include <vector>

#include "harness/commands/suite/results/digest.h"

namespace cleave {

/// All is plain text.
struct FindingBrief {
  std::string title;                    // "lost write: new (faults 2 of 2)"
  std::vector<std::string> lines = {};  // what happened, why that may be by design, and since when
  Occurrence example = {};              // its run is nullptr if it has not shown tonight
  bool fails = false;                   // it has shown, and is not accepted
};

/// The first `most` of the digest's findings. A page draws their histories itself.
std::vector<FindingBrief> BriefsOfNight(const NightDigest& digest, size_t most,
                                        bool with_history = true);

/// "By design: …", or "It looks like a known bug: …".
std::string WordsOfBug(const PublishedBug& bug);

}  // namespace cleave
