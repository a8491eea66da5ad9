// See commonest_error.h.
#include "checkers/run/commonest_error.h"

#include <algorithm>
#include <map>

#include "harness/base/format.h"
#include "harness/base/words.h"
#include "harness/history/verdict_words.h"

namespace cleave {

std::string QuotedInVerdict(std::string text) {
  constexpr size_t kMostBytes = 240;
  std::ranges::replace_if(
      text, [](unsigned char c) { return c < ' '; }, ' ');
  text.erase(text.find_last_not_of(' ') + 1);
  return Shorten(text, kMostBytes);
}

std::string QuoteCommonestError(const History& history,
                                const std::function<bool(const Operation&)>& meant) {
  const ValueTable& values = history.values();
  const auto symbol_of = [&](ValueId error) {
    return values.IsList(error) && !values.Elements(error).empty() ? values.Elements(error)[0]
                                                                   : error;
  };
  std::map<ValueId, uint64_t> symbols, errors;
  const auto ops = history.operations();
  for (size_t i = 0; i < ops.size(); ++i) {
    const ValueId error = history.errors()[i];
    if (ops[i].outcome == Outcome::kOk || error == kNoValue || error == kNull) continue;
    if (meant && !meant(ops[i])) continue;
    ++symbols[symbol_of(error)];
    ++errors[error];
  }
  if (symbols.empty()) return "";
  const auto rarer = [](const auto& a, const auto& b) { return a.second < b.second; };
  const auto commonest = *std::ranges::max_element(symbols, rarer);
  std::erase_if(errors, [&](const auto& e) { return symbol_of(e.first) != commonest.first; });
  const Json error = values.ToJson(std::ranges::max_element(errors, rarer)->first);
  std::vector<std::string> parts;
  for (const Json& part : error.is_array() ? error : Json::array({error})) {
    parts.push_back(part.is_string() ? part.get<std::string>() : DumpJson(part));
  }
  return Format(" ({} ended with \"{}\")", commonest.second, QuotedInVerdict(Join(parts, ": ")));
}

}  // namespace cleave
