// What the store must survive, as far as the original run shows it. A harsher scenario could fail
// on a correct store, so none is tried.
#pragma once

#include <map>
#include <string>

#include "harness/shrink/scenario.h"

namespace cleave {

class Tolerance {
 public:
  void Include(const Scenario& original);
  /// Each kind of fault, and all faults at once, may take away as much as they did in an original:
  /// no node, a minority, more, or all nodes.
  bool Allows(const Scenario& scenario) const;

 private:
  std::map<std::string, int> harm_;
  bool cuts_all_links_ = false;
};

}  // namespace cleave
