// Removes what dead runs have left in a running store: `cleave heal --connect`.
#pragma once

#include <ostream>
#include <string>
#include <vector>

namespace cleave {

struct StoreHealing {
  std::string target = {};  // "": the one that the URL's scheme stands for
  std::string urls = {};
  /// Runs of which the user knows that they have ended. One that is seen running stays even so.
  std::vector<std::string> ended = {};
  bool yes = false;
  std::string cluster = {};  // the file whose machines a URL without a host stands for
};

/// Lists all runs that have data in the store, asks, and removes the data of the dead ones. Returns
/// false if some of that could not be removed. Throws UsageError, also if the user does not agree.
bool HealStore(const StoreHealing& healing, std::ostream& out);

}  // namespace cleave
