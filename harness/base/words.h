// Suggests the nearest known word for an unknown one, for messages to users.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace cleave {

/// The candidate with the smallest edit distance (insert, delete, replace, swap of neighbours).
/// Returns "" if none is near, that is, if more than 2 characters and more than a third of the word
/// would have to change.
std::string Nearest(std::string_view word, const std::vector<std::string>& candidates);

/// "unknown target 'rfat': did you mean 'raft'?" and, on the next line, all known words.
std::string UnknownWord(std::string_view what, std::string_view word,
                        const std::vector<std::string>& candidates);

/// "a, b, c".
std::string Join(const std::vector<std::string>& words, std::string_view separator = ", ");

/// Whether the word is in the text, and is no part of a longer one.
bool HasWholeWord(const std::string& text, const std::string& word);

}  // namespace cleave
