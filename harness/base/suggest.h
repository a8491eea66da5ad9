// The exception for bad usage. harness/base/words.h has the texts that suggest the nearest known
// word.
#pragma once

#include <stdexcept>

#include "harness/base/words.h"

namespace cleave {

/// The command line asks for something that does not exist or does not fit: exit code 254.
class UsageError : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

}  // namespace cleave
