// See features.h.
#include "workloads/types/sql/features.h"

#include <algorithm>
#include <bit>

#include "harness/base/format.h"
#include "harness/base/suggest.h"

namespace cleave::predicates {
namespace {

/// In the order of their bits.
constexpr std::string_view kFeatureNames[] = {
    "insert",       "delete",     "upsert",      "merge",      "lock",         "join",
    "savepoint",    "ddl",        "long",        "ignore",     "catch",        "first-savepoint",
    "move",         "reuse",      "same-value",  "crowd",      "index",        "covering-index",
    "spread-index", "hash-index", "gin-index",   "gist-index", "spgist-index", "brin-index",
    "unique-key",   "partitions", "foreign-key", "padding",    "descending",   "index-scan",
    "bitmap-scan",  "tid-scan"};
static_assert(std::ssize(kFeatureNames) == std::popcount(kEveryFeature));

/// Removes the first word from `words`.
std::string_view TakeFeatureWord(std::string_view* words) {
  const std::string_view word = words->substr(0, words->find(','));
  words->remove_prefix(std::min(word.size() + 1, words->size()));
  return word;
}

Features FeatureNamed(std::string_view name, std::vector<std::string> others = {}) {
  const auto* found = std::ranges::find(kFeatureNames, name);
  if (found != std::end(kFeatureNames)) return Features{1} << (found - kFeatureNames);
  others.insert(others.end(), std::begin(kFeatureNames), std::end(kFeatureNames));
  throw UsageError(UnknownWord("feature", name, others));
}

}  // namespace

std::vector<Features> EachFeature(Features features) {
  std::vector<Features> each;
  for (; features != 0; features &= features - 1) each.push_back(features & ~(features - 1));
  return each;
}

std::string FeatureNames(Features features, std::string_view separator) {
  std::vector<std::string> names;
  for (const Features one : EachFeature(features)) {
    names.emplace_back(kFeatureNames[std::countr_zero(one)]);
  }
  return Join(names, separator);
}

Features FeaturesNamed(std::string_view names) {
  Features features = 0;
  while (!names.empty()) features |= FeatureNamed(TakeFeatureWord(&names));
  return features;
}

FeatureChoice ChooseFeatures(std::string_view words) {
  FeatureChoice choice{0, 0};
  Features never = 0;
  bool named = false;
  while (!words.empty()) {
    const std::string_view word = TakeFeatureWord(&words);
    named = named || !word.starts_with("no-");
    if (word == "usual") {
      choice.sometimes |= FeatureChoice().sometimes;
    } else if (word == "all") {
      choice.sometimes = kEveryFeature;
    } else if (word.starts_with("no-")) {
      never |= FeatureNamed(word.substr(3));
    } else if (word != "none") {
      choice.always |= FeatureNamed(word, {"usual", "all", "none"});
    }
  }
  if (!named) choice = {};
  choice.always &= ~never;
  for (const Features rivals : {kIndexes, kPlans, kPartitions | kUniqueKey}) {
    const Features chosen = choice.always & rivals;
    if (chosen != 0) never |= rivals;
    if (std::popcount(chosen) < 2) continue;
    throw UsageError(
        Format("--features: a table can have only one of {}", FeatureNames(chosen, ", ")));
  }
  choice.sometimes &= ~never;
  return choice;
}

}  // namespace cleave::predicates
