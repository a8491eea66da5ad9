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
/// --password SECRET, Bearer SECRET, user:SECRET@tcp(host)/, mysql -pSECRET.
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
/// The members in `symbols` stay: they have words of Cleave's own, on which a verdict depends.
void RedactStrings(Json* json, const std::vector<std::string>& symbols = {});
/// Like Redact, but each secret has its own alias, such as ***[2]. So different texts stay
/// different, which evidence needs that is judged later.
std::string WithAliases(std::string text);
void AliasStrings(Json* json);
/// The secrets by the numbers of their aliases; empty if no text has needed an alias.
std::vector<std::string> SecretsOfAliases();
/// Takes such a list of the run that is judged next.
void RecallAliases(std::vector<std::string> secrets);
/// Puts the recalled secrets back into the strings of a JSON text.
std::string JsonWithoutAliases(std::string text);
/// Those that the text contains.
std::vector<std::string> KnownSecretsIn(const std::string& text);
/// Hides secrets of any length in the options and the description, and all of its environment.
void RedactRecord(TestRecord* record);
/// Overwrites secrets with as many asterisks, so that the positions in a log stay the same.
std::string WithSecretsMasked(const std::string& text);
size_t SizeOfLongestSecret();

}  // namespace cleave
