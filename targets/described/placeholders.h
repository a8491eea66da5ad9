// Placeholders such as {name} in the texts of a user's target. They are filled in when a command
// runs. Other braces are left as they are; {{name}} is the text {name}.
#pragma once

#include <map>
#include <string>
#include <vector>

namespace cleave {

using Placeholders = std::map<std::string, std::string>;  // values by name, without braces

/// The names that a text uses, in order. A name is a letter followed by letters, digits and _.
std::vector<std::string> PlaceholdersIn(const std::string& text);

/// Fills in all placeholders. Throws std::logic_error for a placeholder without a value.
std::string Fill(const std::string& text, const Placeholders& values);
std::vector<std::string> Fill(const std::vector<std::string>& texts, const Placeholders& values);
Placeholders Fill(const Placeholders& texts, const Placeholders& values);

/// The text that Fill turns into `text`.
std::string WithoutPlaceholders(std::string text);

}  // namespace cleave
