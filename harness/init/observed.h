// Completes the requests of a draft from the responses of a rehearsal. Invariant: it calls no error
// definite, and a response a success only if a read has shown the write that got it.
#pragma once

#include <string>
#include <vector>

#include "harness/init/draft.h"
#include "targets/common/user/requests/meaning.h"

namespace cleave {

struct ObservedCall {
  std::string node, key;
  std::string written;  // the value of a write; "": it is a read
  RequestAnswer answer;
};

/// `requests` has "read" and "write". Returns false, and changes nothing, if no read has shown a
/// written value.
bool FillInObserved(const std::vector<ObservedCall>& calls, Json* requests);

}  // namespace cleave
