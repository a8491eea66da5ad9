// What the store must survive, as far as the original run shows it. A harsher scenario could fail
// on a correct store, so none is tried.
#pragma once

#include <map>
#include <string>

#include "harness/commands/shrink/scenario.h"
#include "harness/history/store_shape.h"

namespace cleave {

class Tolerance {
 public:
  explicit Tolerance(StoreShape shape) : shape_(std::move(shape)) {}
  Tolerance() = default;

  void Include(const Scenario& original);
  /// Each kind of fault, and all faults at once, may take away as much as they did in an original:
  /// no node, a minority, more, or all nodes. The same holds for the worst-hit replica group.
  bool Allows(const Scenario& scenario) const;

 private:
  StoreShape shape_;
  std::map<std::string, int> harm_;
  bool cuts_all_links_ = false;
};

}  // namespace cleave
