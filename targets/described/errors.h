// The error codes of users' clients and what each code says about the operation. They follow
// Maelstrom's.
#pragma once

#include <span>
#include <string_view>

namespace cleave {

struct UserError {
  const char* code;
  bool definite;  // the operation certainly did not happen
  bool answered;  // the data caused it: the node serves its clients
  const char* meaning;
};

std::span<const UserError> UserErrors();
/// Returns nullptr for a code that the user invented. Such a code says nothing about the operation.
const UserError* FindUserError(std::string_view code);

}  // namespace cleave
