// See text_pattern.h.
#include "harness/commands/init/learn/text_pattern.h"

#include <re2/re2.h>

#include <algorithm>
#include <set>

#include "harness/base/base64.h"
#include "harness/base/format.h"
#include "harness/base/words.h"

namespace cleave {
namespace {

constexpr char kDataMark = '\1', kEncodedDataMark = '\2';
constexpr char kAnythingWithADigit[] = R"(\S*\d\S*)";

enum class NumbersAs : uint8_t { kAnything, kDigits, kThemselves };

std::string PatternOfLiteral(std::string text) {
  static const RE2 kSpecial(R"([\\^$.|?*+()\[\]{}])");
  RE2::GlobalReplace(&text, kSpecial, R"(\\\0)");
  return text;
}

PatternPiece PieceOfToken(const std::string& token, NumbersAs numbers) {
  static const RE2 kDigits(R"(\d+)"), kLetter(R"(\pL)"), kBlanks(R"(\s+)");
  // Any colour fits, and the file gets no control character.
  if (token.size() > 1 && token.front() == '\x1b') return {R"(\W\[[\d;]*m)"};
  if (token.contains(kEncodedDataMark)) return {R"(\S+)"};
  if (token.contains(kDataMark)) return {kAnythingWithADigit};
  if (RE2::FullMatch(token, kBlanks)) return {R"(\s+)"};
  std::string pattern = PatternOfLiteral(token);
  if (!RE2::PartialMatch(token, kDigits)) return {pattern, RE2::PartialMatch(token, kLetter)};
  if (numbers == NumbersAs::kAnything) return {kAnythingWithADigit};
  if (numbers == NumbersAs::kDigits) RE2::GlobalReplace(&pattern, kDigits, R"(\\d+)");
  return {pattern};
}

PatternPieces PiecesOfText(const std::string& text, NumbersAs numbers) {
  // A colour, an address, a time or an id is one token.
  // Some scripts have no blanks before a number.
  static const RE2 kToken(R"((?s)(\x1b\[[\d;]*m|)"
                          R"((?:\w+-)*[\wµ]*[\d\x01\x02][\wµ\x01\x02]*(?:[.-][\wµ]+|:\d\w*)*)"
                          R"(|\w+|[^\x00-\x7f]+|\s+|.))");
  PatternPieces pieces;
  re2::StringPiece rest(text);
  for (std::string token; RE2::Consume(&rest, kToken, &token);) {
    pieces.push_back(PieceOfToken(token, numbers));
  }
  if (!rest.empty()) pieces.push_back({R"(\C*)"});  // It is not UTF-8.
  return pieces;
}

/// "" if the texts have too many forms for a list of them to be complete.
std::string EitherOfTexts(const std::set<std::string>& texts, NumbersAs numbers, size_t examples) {
  constexpr size_t kMostForms = 4;
  std::set<std::string> forms;
  for (const std::string& text : texts) forms.insert(PatternOfPieces(PiecesOfText(text, numbers)));
  if (forms.size() == 1) return Format("^{}$", *forms.begin());
  if (forms.size() > std::min(kMostForms, examples / 2)) return "";
  return Format("^(?:{})$", Join({forms.begin(), forms.end()}, "|"));
}

std::string FrameOfTexts(const std::set<std::string>& texts, NumbersAs numbers) {
  std::vector<PatternPieces> all;
  all.reserve(texts.size());
  for (const std::string& text : texts) all.push_back(PiecesOfText(text, numbers));
  const PatternPieces beginning = CommonBeginning(all);
  for (PatternPieces& one : all) one.erase(one.begin(), one.begin() + std::ssize(beginning));
  const PatternPieces ending = CommonEnding(all);
  if (!HasSteadyWord(beginning) && !HasSteadyWord(ending)) return "";
  if (std::ranges::all_of(all, &PatternPieces::empty)) return "";
  return Format("(?s)^{}.*{}$", PatternOfPieces(beginning), PatternOfPieces(ending));
}

}  // namespace

size_t FindWhole(const std::string& text, const std::string& part) {
  const auto digit = [&](size_t at) {
    return at < text.size() && text[at] >= '0' && text[at] <= '9';
  };
  size_t at = part.empty() ? text.npos : text.find(part);
  while (at != text.npos && (digit(at - 1) || digit(at + part.size())))
    at = text.find(part, at + 1);
  return at;
}

std::string WithDataMarked(std::string text, const std::vector<std::string>& data) {
  for (const std::string& plain : data) {
    for (const auto& [part, mark] :
         {std::pair(plain, kDataMark), std::pair(Base64Encode(plain), kEncodedDataMark)}) {
      for (size_t at = FindWhole(text, part); at != text.npos; at = FindWhole(text, part)) {
        text.replace(at, part.size(), 1, mark);
      }
    }
  }
  return text;
}

PatternPieces LoosePieces(const std::string& text) {
  return PiecesOfText(text, NumbersAs::kAnything);
}

std::string PatternOfPieces(std::span<const PatternPiece> pieces) {
  std::string pattern;
  for (const PatternPiece& piece : pieces) pattern += piece.pattern;
  return pattern;
}

bool HasSteadyWord(std::span<const PatternPiece> pieces) {
  return std::ranges::any_of(pieces, &PatternPiece::is_word);
}

PatternPieces CommonBeginning(const std::vector<PatternPieces>& texts) {
  PatternPieces common = texts.front();
  for (const PatternPieces& text : texts) {
    common.erase(std::ranges::mismatch(common, text).in1, common.end());
  }
  return common;
}

PatternPieces CommonEnding(std::vector<PatternPieces> texts) {
  for (PatternPieces& text : texts) std::ranges::reverse(text);
  PatternPieces common = CommonBeginning(texts);
  std::ranges::reverse(common);
  return common;
}

std::vector<std::string> PatternsOfTexts(const std::vector<std::string>& texts) {
  const std::set<std::string> distinct(texts.begin(), texts.end());
  const auto either = [&](NumbersAs as) { return EitherOfTexts(distinct, as, texts.size()); };
  std::vector<std::string> patterns = {FrameOfTexts(distinct, NumbersAs::kAnything),
                                       either(NumbersAs::kAnything), either(NumbersAs::kDigits),
                                       FrameOfTexts(distinct, NumbersAs::kThemselves),
                                       either(NumbersAs::kThemselves)};
  // Without a word, the loose form would take nearly any error that has a number.
  if (!HasSteadyWord(LoosePieces(texts.front()))) std::swap(patterns[1], patterns[2]);
  std::erase(patterns, "");
  return patterns;
}

}  // namespace cleave
