// See value_place.h.
#include "harness/commands/init/learn/value_place.h"

#include <re2/re2.h>

#include <algorithm>

#include "harness/base/base64.h"
#include "harness/commands/init/learn/text_pattern.h"

namespace cleave {
namespace {

/// It takes all that a workload can write. Anything else in this place may be an error or a damaged
/// value, and makes a run unknown.
constexpr char kAnyWrittenValue[] = R"(([\w.]*\d[\w.]*))";

/// Patterns for the value within a text, with more and more of what stands before it.
void AddPlacesInText(const SeenResponses& values, const SeenPlace& field,
                     std::vector<SeenPlace>* places) {
  std::vector<PatternPieces> befores, afters;
  for (const SeenResponse& read : values) {
    const std::string text = PlainText(read.Field(field.path));
    const size_t at = FindWhole(text, read.value);
    if (at == text.npos) continue;
    const auto pieces = [&](const std::string& part) {
      return LoosePieces(WithDataMarked(part, {read.call->key}));
    };
    PatternPieces& before = befores.emplace_back(pieces(text.substr(0, at)));
    before.insert(before.begin(), {"^"});
    afters.emplace_back(pieces(text.substr(at + read.value.size()))).push_back({"$"});
  }
  const PatternPieces before = CommonEnding(befores), after = CommonBeginning(afters);
  // A full stop must not become a part of the value.
  const bool closed = !after.empty() && after[0].pattern != "$" && after[0].pattern != R"(\s+)";
  const std::string end = closed ? after[0].pattern : R"((?:\s|$))";
  for (size_t length = 1; length <= before.size(); ++length) {
    const auto part = std::span(before).last(length);
    if (!part.front().is_word) continue;
    const std::string lead = PatternOfPieces(part);
    for (const std::string& ending : {end, std::string()}) {
      places->push_back({field.path, false, (lead + kAnyWrittenValue).append(ending), lead});
    }
  }
  places->push_back(
      {field.path, false, PatternOfPieces(before) + kAnyWrittenValue + PatternOfPieces(after)});
}

std::vector<SeenPlace> PossiblePlaces(const SeenResponses& values, const SeenResponses& others) {
  std::vector<SeenPlace> whole, within;
  const auto calm = std::ranges::find_if(values, [](auto& read) { return read.call->calm; });
  const SeenResponse& read = calm == values.end() ? values.front() : *calm;
  for (const auto& entry : read.fields) {
    const std::string &path = entry.first, text = PlainText(entry.second);
    if (text == Base64Encode(read.value)) whole.push_back({path, true});
    if (entry.second.is_structured() || FindWhole(text, read.value) == text.npos) continue;
    const bool has_messages = !read.Field("$").is_structured() ||
                              std::ranges::any_of(others, [&](const SeenResponse& other) {
                                return other.Field(path).is_string() && other.Field(path) != "";
                              });
    if (text == read.value && !has_messages) whole.push_back({path});
    AddPlacesInText(values, {path}, &within);
  }
  whole.append_range(within);
  return whole;
}

bool FindsValueBy(const SeenPlace& place, const RE2& match, const SeenResponse& read) {
  std::string text = PlainText(read.Field(place.path));
  if (!place.match.empty() && !RE2::PartialMatch(std::string(text), match, &text)) return false;
  return text == (place.base64 ? Base64Encode(read.value) : read.value);
}

}  // namespace

Json SeenPlace::InFile() const {
  if (!base64 && match.empty() && path != kErrorsField) return path;
  Json place;
  if (path == kErrorsField) place["stderr"] = true;
  if (path != kErrorsField && path != "$") place["path"] = path;
  if (base64) place["base64"] = true;
  if (!match.empty()) place["match"] = match;
  return place;
}

bool SeenPlace::Finds(const SeenResponse& read) const {
  return FindsValueBy(*this, RE2(match, RE2::Quiet), read);
}

std::optional<SeenPlace> PlaceOfValues(const ResponseEvidence& evidence) {
  if (evidence.values.empty()) return std::nullopt;
  SeenResponses others = evidence.misses;
  others.append_range(evidence.absences);
  std::optional<SeenPlace> best;
  std::pair<ptrdiff_t, ptrdiff_t> best_score;
  for (const SeenPlace& place : PossiblePlaces(evidence.values, others)) {
    const RE2 match(place.match, RE2::Quiet);
    const auto right = [&](const SeenResponse& read) { return FindsValueBy(place, match, read); };
    const auto invents = [&](const SeenResponse& other) {
      return !place.match.empty() && RE2::PartialMatch(PlainText(other.Field(place.path)), match);
    };
    const std::pair score(std::ranges::count_if(evidence.values, right),
                          -std::ranges::count_if(others, invents));
    if (score <= best_score) continue;
    best = place;
    best_score = score;
  }
  return best;
}

}  // namespace cleave
