// See conditions.h.
#include "harness/commands/init/learn/conditions.h"

#include <re2/re2.h>

#include <algorithm>

#include "harness/commands/init/learn/text_pattern.h"

namespace cleave {
namespace {

std::set<std::string> PathsAmong(const SeenResponses& responses) {
  std::set<std::string> paths;
  for (const SeenResponse& seen : responses) {
    for (const auto& field : seen.fields) paths.insert(field.first);
  }
  return paths;
}

void AddConditionsOfText(const SeenResponses& good, const std::string& path, SeenConditions* all) {
  static const RE2 kPlain(R"([^$\d\x00-\x1f]*)");
  std::vector<std::string> texts;
  for (const SeenResponse& seen : good) texts.push_back(seen.Marked(path));
  const bool same = std::ranges::count(texts, texts.front()) == std::ssize(texts);
  const bool is_all = path == "$" || path == kErrorsField;
  const bool worded = is_all || std::ranges::all_of(texts, [](const std::string& text) {
                        return HasSteadyWord(LoosePieces(text));
                      });
  if (same && worded && path != kErrorsField && RE2::FullMatch(texts.front(), kPlain)) {
    return all->push_back({SeenCondition::kWords, path, good.front().Field(path)});
  }
  // A field with one of a few words may name a node, and then the list would be incomplete.
  SeenCondition::Kind kind = worded ? SeenCondition::kWords : SeenCondition::kNumber;
  for (const std::string& pattern : PatternsOfTexts(texts)) {
    if (!is_all && pattern.starts_with("^(?:")) kind = SeenCondition::kNumber;
    all->push_back(ConditionOfPattern(kind, path, pattern));
    kind = SeenCondition::kNumber;
  }
}

void AddConditionsOfField(const SeenResponses& good, const std::string& path, SeenConditions* all) {
  const auto always = [&](const auto& test) {
    return std::ranges::all_of(good, [&](const auto& seen) { return test(seen.Field(path)); });
  };
  const Json& first = good.front().Field(path);
  const bool same = always([&](const Json& field) { return field == first; });
  const auto add = [&](SeenCondition::Kind kind) { all->push_back({kind, path, first}); };
  if (same && first.is_null()) {
    if (path == kErrorsField) return;  // No rule can say that.
    return add(good.front().fields.contains(path) ? SeenCondition::kEmpty
                                                  : SeenCondition::kMissing);
  }
  if (!always([](const Json& field) { return !field.is_null(); })) return;
  if (same && first.is_boolean())
    return add(first == true ? SeenCondition::kTrue : SeenCondition::kFalse);
  if (same && path != "$" && first == "") return add(SeenCondition::kEmpty);
  if (same && first.empty())
    return add(path == "$" ? SeenCondition::kEmpty : SeenCondition::kEmptyList);
  if (same && first.is_number()) add(SeenCondition::kNumber);
  const bool has_text =
      path == "$" || !always([](const Json& field) { return !field.is_string(); });
  if (has_text && always([](const Json& field) { return field.is_primitive(); })) {
    AddConditionsOfText(good, path, all);
  }
  if (path != "$" && path != kErrorsField &&
      always([](const Json& field) { return field != ""; })) {
    all->push_back(ConditionOfPattern(SeenCondition::kPresent, path, "."));
  }
}

}  // namespace

bool SeenCondition::HoldsFor(const SeenResponse& seen) const {
  const Json& field = seen.Field(path);
  if (pattern) return !field.is_null() && RE2::PartialMatch(PlainText(field), *pattern);
  return field == wanted && !(field.is_null() && seen.call->answer.body.is_string());
}

Json SeenCondition::InFile() const {
  if (pattern) return {{"match", pattern->pattern()}};
  return wanted.is_string() ? Json(WithoutPlaceholders(wanted)) : wanted;
}

SeenCondition ConditionOfPattern(SeenCondition::Kind kind, const std::string& path,
                                 const std::string& pattern) {
  return {kind, path, nullptr, std::make_shared<RE2>(pattern, RE2::Quiet)};
}

bool AllHold(const SeenConditions& conditions, const SeenResponse& seen) {
  return std::ranges::all_of(conditions, [&](const auto& one) { return one.HoldsFor(seen); });
}

bool LiesInField(const std::string& path, const std::string& outer) {
  return path == outer || path.starts_with(outer + ".") || path.starts_with(outer + "[");
}

std::set<std::string> IncidentalFields(const SeenResponses& values, const std::string& value_path) {
  std::set<std::string> paths = PathsAmong(values);
  std::erase_if(paths, [&](const std::string& path) {
    if (path == "$" || path == kErrorsField || LiesInField(value_path, path)) return true;
    std::set<std::string> forms;
    for (const SeenResponse& seen : values) {
      const Json& field = seen.Field(path);
      std::string form = field.is_object() && !field.empty() ? "" : seen.Marked(path);
      // A message stays the same one if only a number in it changes.
      if (field.is_string() && form.contains(' ')) form = LoosePattern(form);
      forms.insert(form);
    }
    return forms.size() == 1;
  });
  return paths;
}

SeenConditions CommonConditions(const SeenResponses& good, const SeenResponses& others,
                                const std::set<std::string>& incidental) {
  std::set<std::string> paths = PathsAmong(good);
  paths.merge(PathsAmong(others));
  SeenConditions all;
  for (const std::string& path : paths) AddConditionsOfField(good, path, &all);
  std::erase_if(all, [&](const SeenCondition& one) {
    const auto has_it = [&](const std::string& outer) { return LiesInField(one.path, outer); };
    const auto in_list = [&](const SeenResponse& seen) {
      return seen.Field(one.path.substr(0, one.path.rfind('['))) == Json::array();
    };
    // The condition on the list itself says the same.
    if (one.kind == SeenCondition::kMissing && in_list(good.front())) return true;
    return std::ranges::any_of(incidental, has_it) ||
           !std::ranges::all_of(good, [&](const auto& seen) { return one.HoldsFor(seen); });
  });
  std::ranges::stable_sort(all, {}, &SeenCondition::kind);
  return all;
}

void KeepOut(const SeenResponses& others, const SeenConditions& candidates,
             SeenConditions* chosen) {
  for (;;) {
    std::vector<const SeenResponse*> left;
    for (const SeenResponse& seen : others) {
      if (AllHold(*chosen, seen)) left.push_back(&seen);
    }
    // The field that tells the outcome differs in every refusal, and an accident only in some.
    const SeenCondition* best = nullptr;
    std::tuple<bool, bool, ptrdiff_t> best_score;
    for (const SeenCondition& one : candidates) {
      const auto count =
          std::ranges::count_if(left, [&](auto* seen) { return !one.HoldsFor(*seen); });
      const std::tuple score(!one.doubtful, one.kind < SeenCondition::kNumber, count);
      if (count == 0 || (best != nullptr && score <= best_score)) continue;
      best = &one;
      best_score = score;
    }
    if (best == nullptr) return;
    chosen->push_back(*best);
  }
}

SeenConditions OwnSigns(const SeenConditions& candidates) {
  const auto of_kinds = [&](SeenCondition::Kind first, SeenCondition::Kind last) {
    SeenConditions signs = candidates;
    std::erase_if(signs, [&](const SeenCondition& one) {
      return one.doubtful || one.kind < first || one.kind > last;
    });
    return signs;
  };
  SeenConditions signs = of_kinds(SeenCondition::kTrue, SeenCondition::kWords);
  // A command that prints its result may print any warning beside it.
  if (signs.size() > 1 && signs.front().wanted != "") {
    std::erase_if(signs, [](const SeenCondition& one) { return one.path == kErrorsField; });
  }
  if (!signs.empty()) return signs;
  signs = of_kinds(SeenCondition::kFalse, SeenCondition::kEmpty);
  if (!signs.empty()) return signs;
  // A number that is always 0 may be the code of an error. Any other may be a term.
  signs = of_kinds(SeenCondition::kNumber, SeenCondition::kNumber);
  std::erase_if(signs, [](const SeenCondition& one) { return one.wanted != 0; });
  if (signs.size() == 1) return signs;
  signs = of_kinds(SeenCondition::kPresent, SeenCondition::kPresent);
  if (!signs.empty()) signs.resize(1);
  return signs;
}

}  // namespace cleave
