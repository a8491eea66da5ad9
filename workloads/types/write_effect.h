// What one write can do to the stored data.
#pragma once

#include <cstdint>
#include <string_view>

#include "harness/base/json.h"

namespace cleave {

enum class WriteEffect : uint8_t {
  kUnknown,
  kAdds,       // its value to a collection, or its amount to a number
  kReplaces,   // the old value by its own
  kMoves,      // an amount from one number to another
  kTakesOne,   // element away
  kRemovesAll  // of its object
};

WriteEffect EffectOfWrite(std::string_view function, const Json& value);

}  // namespace cleave
