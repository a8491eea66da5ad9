// What the answer to one request means for its operation. Invariant: a write fails only before the
// request that writes, or if the file calls that request's answer definite.
#pragma once

#include <optional>

#include "harness/record/responses.h"
#include "targets/described/requests/client_table.h"
#include "targets/described/requests/meaning.h"

namespace cleave {

struct StepOutcome {
  std::optional<Completion> completion;  // nothing: the next request follows
  Understanding understood;
};

/// `step` is the place of the request among those of the function.
StepOutcome OutcomeOfStep(const TableFunction& function, size_t step, const Invocation& call,
                          const RequestAnswer& answer);

/// The advice to add an entry of "answers" by which this response means that the key is absent.
std::string AdviceOnAbsence(const RequestForm& form, const Invocation& call,
                            const RequestAnswer& answer);

}  // namespace cleave
