// A user's shell lines get the whole environment, and a run records both the lines and their
// output.
#pragma once

#include <unistd.h>

#include <string>

#include "harness/record/logins/secrets.h"

namespace cleave {

/// A shorter value of a variable is a number or a switch.
inline constexpr size_t kShortestSecretVariable = 6;

inline void AddSecretsOfShellLine(const std::string& line) {
  for (const std::string& secret : SecretsIn(line)) {
    if (!secret.starts_with('$')) AddSecret(secret);
  }
}

inline void AddSecretsOfEnvironment() {
  for (char** entry = environ; *entry != nullptr; ++entry) {
    const std::string variable = *entry;
    const size_t equals = variable.find('=');
    const std::string value = variable.substr(equals + 1);
    const bool harmless = value.size() < kShortestSecretVariable || value.starts_with('/');
    if (!harmless && IsSecretName(variable.substr(0, equals))) AddSecret(value);
    AddSecretsOfShellLine(value);
  }
}

}  // namespace cleave
