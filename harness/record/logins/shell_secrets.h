// A user's shell lines get the whole environment, and a run records both the lines and their
// output.
#pragma once

#include <unistd.h>

#include <string>

#include "harness/record/logins/secrets.h"

namespace cleave {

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
    // A variable such as SECRETS_DIR names the place of a secret. A key may begin with a slash too.
    const bool is_place = value.starts_with('/') && access(value.c_str(), F_OK) == 0;
    if (!is_place && IsSecretName(variable.substr(0, equals))) AddSecret(value);
    AddSecretsOfShellLine(value);
  }
}

}  // namespace cleave
