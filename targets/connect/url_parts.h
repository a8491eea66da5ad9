// The parts of a URL that a store would drop. The law: each part reaches the clients, or is
// declared harmless, or the command ends before its first connection.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/record/logins/store_url.h"

namespace cleave {

struct UnusedParts {
  std::vector<std::string> refused;  // "the password", "?sslmode="; never a value
  std::vector<std::string> ignored;  // these only get a warning
  std::string accepted;              // what the store takes instead

  /// Throws UsageError if a part is refused.
  void RequireNone(const std::string& store) const;
};

/// Throws UsageError for an empty parameter, which is what an unset variable of the shell leaves.
void RequireValuesOfParameters(const StoreUrl& url);

/// The refusal of a secret that would travel in clear only because the URL has no scheme.
std::string WhySchemeIsNeeded(const std::string& plain_scheme);

/// The meaning of a value of ?ssl= or ?sslmode=. Nothing if it has none.
std::optional<bool> TurnsTlsOn(const std::string& value);

}  // namespace cleave
