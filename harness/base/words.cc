// Finds the nearest word by optimal string alignment distance.
#include "harness/base/words.h"

#include <unistd.h>

#include <algorithm>
#include <cctype>

namespace cleave {
namespace {

size_t Distance(std::string_view a, std::string_view b) {
  std::vector<std::vector<size_t>> d(a.size() + 1, std::vector<size_t>(b.size() + 1));
  for (size_t i = 0; i <= a.size(); ++i) d[i][0] = i;
  for (size_t j = 0; j <= b.size(); ++j) d[0][j] = j;
  for (size_t i = 1; i <= a.size(); ++i) {
    for (size_t j = 1; j <= b.size(); ++j) {
      d[i][j] =
          std::min({d[i - 1][j] + 1, d[i][j - 1] + 1, d[i - 1][j - 1] + (a[i - 1] != b[j - 1])});
      if (i > 1 && j > 1 && a[i - 1] == b[j - 2] && a[i - 2] == b[j - 1]) {
        d[i][j] = std::min(d[i][j], d[i - 2][j - 2] + 1);
      }
    }
  }
  return d[a.size()][b.size()];
}

}  // namespace

std::string Nearest(std::string_view word, const std::vector<std::string>& candidates) {
  std::string best;
  size_t best_distance = std::max<size_t>(2, word.size() / 3) + 1;
  for (const std::string& candidate : candidates) {
    const size_t distance = Distance(word, candidate);
    // A word that was cut short counts as near, however much is missing.
    const bool prefix = word.size() >= 2 && candidate.starts_with(word);
    const size_t score = prefix ? 1 : distance;
    if (score < best_distance && score < std::max(word.size(), candidate.size())) {
      best = candidate;
      best_distance = score;
    }
  }
  return best;
}

std::string UnknownWord(std::string_view what, std::string_view word,
                        const std::vector<std::string>& candidates) {
  std::string text = "unknown " + std::string(what) + " '" + std::string(word) + "'";
  const std::string nearest = Nearest(word, candidates);
  if (!nearest.empty()) text += ": did you mean '" + nearest + "'?";
  if (candidates.empty()) return text + " (there are none)";
  // On a screen, a long list would only hide the suggestion.
  constexpr size_t kShortList = 10;
  if (!nearest.empty() && candidates.size() > kShortList && isatty(STDERR_FILENO) != 0) return text;
  return text + "\n  known: " + Join(candidates);
}

std::string Join(const std::vector<std::string>& words, std::string_view separator) {
  std::string text;
  for (const std::string& word : words) text += (text.empty() ? "" : std::string(separator)) + word;
  return text;
}

bool HasWholeWord(const std::string& text, const std::string& word) {
  const auto letter = [&text](size_t at) {
    return at < text.size() && std::isalnum(static_cast<unsigned char>(text[at])) != 0;
  };
  if (word.empty()) return false;
  for (size_t at = text.find(word); at != std::string::npos; at = text.find(word, at + 1)) {
    if (!letter(at - 1) && !letter(at + word.size())) return true;
  }
  return false;
}

}  // namespace cleave
