// See format.h.
#include "harness/base/format.h"

namespace cleave {

std::string FormatArguments(std::string_view format, std::format_args arguments) {
  return std::vformat(format, arguments);
}

}  // namespace cleave
