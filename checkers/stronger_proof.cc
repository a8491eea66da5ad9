// See stronger_proof.h.
#include "checkers/stronger_proof.h"

#include <algorithm>

#include "checkers/shapes/forms.h"

namespace cleave {

const char* LinearizabilityChecker(const History& history) {
  const auto is_transaction = [&](const Operation& op) {
    return IsTransaction(history.values(), op);
  };
  return std::ranges::any_of(history.operations(), is_transaction) ? "multi-register"
                                                                   : "linearizable";
}

}  // namespace cleave
