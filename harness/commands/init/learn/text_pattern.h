// Makes regular expressions from examples of a text. None of them names a key or a value.
#pragma once

#include <span>
#include <string>
#include <vector>

namespace cleave {

/// Where `part` stands in the text without a further digit beside it; npos if nowhere.
size_t FindWhole(const std::string& text, const std::string& part);

/// Puts a mark in place of each of these keys and values, also of one in base64. The other
/// functions take such texts.
std::string WithDataMarked(std::string text, const std::vector<std::string>& data);

struct PatternPiece {
  std::string pattern;
  bool is_word = false;  // it has letters, and is always the same
  bool operator==(const PatternPiece&) const = default;
};
using PatternPieces = std::vector<PatternPiece>;

/// Words, blanks and signs. Whatever has a digit stands for any such thing.
PatternPieces LoosePieces(const std::string& text);
std::string PatternOfPieces(std::span<const PatternPiece> pieces);
inline std::string LoosePattern(const std::string& text) {
  return PatternOfPieces(LoosePieces(text));
}
bool HasSteadyWord(std::span<const PatternPiece> pieces);

/// What all these texts begin with, and end with. There must be one.
PatternPieces CommonBeginning(const std::vector<PatternPieces>& texts);
PatternPieces CommonEnding(std::vector<PatternPieces> texts);

/// Patterns that match all these texts. A later one may tell them from more other texts, but is
/// more likely to have an accident in it.
std::vector<std::string> PatternsOfTexts(const std::vector<std::string>& texts);

}  // namespace cleave
