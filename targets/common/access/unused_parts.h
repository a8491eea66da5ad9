// Finds the parts of a URL that a target file would drop. The law: a request for a login, for TLS
// or for a place reaches the clients, or the command ends before its first connection.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/run/logins/store_url.h"

namespace cleave {

struct UserDescription;

struct UnusedParts {
  std::vector<std::string> refused;  // "the password", "?sslmode="; never a value
  std::vector<std::string> ignored;  // these only get a warning
  std::string accepted;              // what the store takes instead

  /// No program knows the parameter, so only its spelling can tell what it asks for. In doubt it is
  /// refused, and the plan names all others.
  void AddParameter(const std::string& name, const std::string& value);
  /// Throws UsageError if a part is refused.
  void RequireNone(const std::string& store) const;
};

/// The meaning of a value of ?ssl= or ?sslmode=. Nothing if it has none.
std::optional<bool> TurnsTlsOn(const std::string& value);

/// Judges by the file's placeholders and requests. `file` comes from ForRunningStore. `own_client`:
/// the workload has a client, which gets the whole URL.
UnusedParts PartsThatNothingGets(const UserDescription& file, const StoreUrl& url, bool own_client);

}  // namespace cleave
