// Keeps passwords and tokens out of the files of a run. The process has one list of secrets,
// because any text may quote one. Add all secrets before a second thread redacts.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "harness/base/json.h"

namespace cleave {

struct TestRecord;

inline constexpr const char* kRedacted = "***";

/// Whether a variable, setting or option with this name holds a secret: DB_PASSWORD, --api-key.
bool IsSecretName(std::string name);
/// The secrets that a text shows by its form: scheme://user:SECRET@host, password=SECRET,
/// --password SECRET, Bearer SECRET, user:SECRET@tcp(host)/.
std::vector<std::string> SecretsIn(const std::string& text);
/// The text with *** for each of these.
std::string WithoutSecrets(std::string text);

/// From now on, the functions below hide this value.
void AddSecret(const std::string& value);
/// Leaves secrets of fewer than four characters, which most texts contain by chance.
std::string Redact(std::string text);
void RedactStrings(Json* json);
/// Hides secrets of any length in the options and the description, and all of its environment.
void RedactRecord(TestRecord* record);
/// Overwrites secrets with as many asterisks: in the files of each node's folder and of its
/// folder "files", and in every *.log. No server may run. Returns the files for which that failed.
std::vector<std::string> RedactLogs(const std::filesystem::path& nodes);

}  // namespace cleave
