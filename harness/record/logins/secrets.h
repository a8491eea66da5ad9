// Keeps passwords and tokens out of the files of a run. The process has one list of secrets,
// because any text may quote one. Any thread may use it.
#pragma once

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

/// From now on, the functions below hide this value: also in a URL, in JSON, and in the base64 of
/// any text that contains it, such as a basic login.
void AddSecret(const std::string& value);
/// From now on, Redact names the files of a private folder by the place of their clean copies.
void ShowPathAs(const std::string& folder, const std::string& published);
/// Leaves secrets of fewer than four characters, which most texts contain by chance.
std::string Redact(std::string text);
void RedactStrings(Json* json);
/// Hides secrets of any length in the options and the description, and all of its environment.
void RedactRecord(TestRecord* record);
/// Overwrites secrets with as many asterisks, so that the positions in a log stay the same.
std::string WithSecretsMasked(const std::string& text);
size_t SizeOfLongestSecret();

}  // namespace cleave
