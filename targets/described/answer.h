// Encodes the requests to a user's client and interprets its answers. Nothing here does I/O.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "harness/run/operation_spec.h"

namespace cleave {

/// The request without its newline: {"id":1,"f":"cas","key":"k0","value":[1,2],"timeout_ms":2000}.
/// The fields are always in this order and without spaces, so that a shell script can parse it.
std::string RequestLine(int64_t id, const Invocation& invocation);

struct UserAnswer {
  enum class Kind : uint8_t {
    kAnswer,    // the answer to the current operation
    kRepeated,  // an answer to an earlier operation; it says nothing about this one
    kNonsense,  // an answer that the protocol does not allow
  };
  Kind kind = Kind::kNonsense;
  Completion completion;  // of kAnswer; its `node` is the answer's "host"
  std::string why;        // of kNonsense: what is wrong
  /// The client answered "fail" with an indefinite error code to an operation that may have changed
  /// something. That was taken as kInfo.
  bool reusable = false;  // its process ends, and its program can serve the next one
  bool overruled = false;
};

/// Interprets a line while the operation `id` is open, which is the highest `id` so far.
UserAnswer ReadAnswer(std::string_view line, int64_t id, const std::string& interface,
                      const Invocation& invocation);

}  // namespace cleave
