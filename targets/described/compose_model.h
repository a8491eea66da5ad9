// What Compose makes of a Compose file. Compose itself does the interpolation, the env files, the
// overrides and the profiles, and needs no engine for that.
#pragma once

#include <filesystem>
#include <string>

#include "harness/base/json.h"

namespace cleave {

/// A `place` is a JSON pointer into `json`, such as /services/web/command.
struct ComposeModel {
  /// The output of `docker compose config`. Its member "environment" has the caller's variables
  /// and those of .env.
  Json json;
  Json written;  // the same without interpolation and env files; null if Compose cannot do that
  std::string warnings;

  /// Asks Compose once for each file. Throws UsageError.
  static const ComposeModel& Of(const std::filesystem::path& file);

  /// Whether the Compose file itself has this value, which thus has no part of a variable.
  bool IsWritten(const std::string& place) const;
  /// The value, or null. Whatever it has from variables becomes a secret.
  Json Take(const std::string& place) const;
};

}  // namespace cleave
