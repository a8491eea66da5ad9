// Reads the values of a suite file strictly. Each function throws UsageError with the key's name.
#pragma once

#include <string>
#include <vector>

#include "harness/base/json.h"

namespace cleave {

/// `json` must be an object that has all of `required`, and beside them only keys of `optional`.
void RequireKeys(const Json& json, const std::string& what,
                 const std::vector<std::string>& required,
                 const std::vector<std::string>& optional);

/// "" if the key is absent.
std::string SuiteText(const Json& object, const std::string& key);
/// A list of strings, or a single one.
std::vector<std::string> SuiteTexts(const Json& object, const std::string& key);
/// A list of words, or a line that is split at spaces, with a shell's quotes and backslashes.
/// Nothing is expanded.
std::vector<std::string> SuiteWords(const Json& object, const std::string& key);

}  // namespace cleave
