// See near_placeholders.h. All other braces may belong to a script or to JSON, and stay.
#include "targets/described/near_placeholders.h"

#include <re2/re2.h>

#include <algorithm>

#include "harness/base/format.h"
#include "harness/base/words.h"

namespace cleave {
namespace {

/// An edit inserts, deletes or replaces a character, or swaps two neighbours.
bool AreOneEditApart(std::string_view a, std::string_view b) {
  while (!a.empty() && !b.empty() && a.front() == b.front()) {
    a.remove_prefix(1);
    b.remove_prefix(1);
  }
  while (!a.empty() && !b.empty() && a.back() == b.back()) {
    a.remove_suffix(1);
    b.remove_suffix(1);
  }
  const bool swapped = a.size() == 2 && b.size() == 2 && a[0] == b[1] && a[1] == b[0];
  return swapped || std::max(a.size(), b.size()) == 1;
}

}  // namespace

void RefuseNearPlaceholders(const DescriptionReader& in, const std::string& where,
                            const std::string& text, const std::vector<std::string>& known,
                            bool repeated) {
  // ${a.b} belongs to a script, and {{a.b}} to the templates of another program.
  static const RE2 kTwoWords(R"(([${]?)\{(\w+[.-]\w+)\})");
  static const RE2 kComment(R"(\s*(?:#|//).*)");
  if (RE2::FullMatch(text, kComment)) return;

  re2::StringPiece rest(text);
  for (std::string before, word; RE2::FindAndConsume(&rest, kTwoWords, &before, &word);) {
    std::vector<std::string> real = known;
    for (size_t i = 0; repeated && i < known.size(); ++i) {
      real.push_back("peer." + known[i]);
      real.push_back("other." + known[i]);
    }
    if (!before.empty() || std::ranges::contains(real, word)) continue;
    const auto meant =
        std::ranges::find_if(real, [&](const auto& name) { return AreOneEditApart(word, name); });
    if (meant == real.end()) continue;
    if (repeated && (word.starts_with("peer.") || word.starts_with("other."))) {
      in.Fail(
          UnknownWord(Format("placeholder in {}", where), word.substr(word.find('.') + 1), known));
    }
    in.Fail(Join({"unknown placeholder {", word, "} in ", where, ": did you mean {", *meant, "}?"},
                 ""));
  }
}

}  // namespace cleave
