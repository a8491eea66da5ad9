// The result of a check that gives no value: success, or the reason for its failure in words.
#pragma once

#include <expected>
#include <string>

namespace cleave {

using Status = std::expected<void, std::string>;

}  // namespace cleave
