// See rules.h. A response that lacks a written value, or whose write never shows, is a refusal or a
// bug of the store. It counts as a refusal only if it differs from the good responses in a field
// that is not incidental. Otherwise it teaches nothing, and a run reports the bug.
#include "harness/commands/init/learn/rules.h"

#include <re2/re2.h>

#include <algorithm>

#include "harness/base/json_at.h"
#include "harness/commands/init/learn/conditions.h"
#include "harness/commands/init/learn/text_pattern.h"

namespace cleave {
namespace {

template <class Element, class Test>
std::vector<Element> ThoseThat(std::vector<Element> all, const Test& test) {
  std::erase_if(all, std::not_fn(test));
  return all;
}

SeenResponses WithStatus(const SeenResponses& all, int status) {
  return ThoseThat(all, [&](const SeenResponse& seen) { return seen.response().status == status; });
}

SeenResponses BothLists(SeenResponses one, const SeenResponses& other) {
  one.append_range(other);
  return one;
}

/// Of two conditions on one field, the later was chosen because the earlier was too wide.
Json RuleOfConditions(const SeenResponse& example, const SeenConditions& conditions) {
  Json rule = Json::object();
  const Json& status = example.response().status_in_file;
  if (!status.is_null()) rule["status"] = status;
  for (const SeenCondition& one : conditions) {
    if (one.path == kErrorsField) {
      rule["match"] = one.pattern->pattern();
    } else {
      rule["where"][one.path] = one.InFile();
    }
  }
  return rule;
}

void AddAnswer(Json rule, const char* means, Json* request) {
  rule["means"] = means;
  Json& answers = (*request)["answers"];
  if (std::find(answers.begin(), answers.end(), rule) == answers.end()) answers.push_back(rule);
}

void SetExpectation(const SeenResponse& example, const SeenConditions& conditions, Json* request) {
  const Json rule = RuleOfConditions(example, conditions);
  for (const char* key : {"where", "match"}) {
    if (rule.contains(key)) (*request)["expect"] = rule[key];
  }
}

/// Names a refusal by its status, or by the fewest first words that no good response has.
void AddRefusal(const SeenResponse& refusal, const SeenResponses& good, const std::string& path,
                Json* request) {
  const SeenResponses rivals = WithStatus(good, refusal.response().status);
  if (rivals.empty()) return AddAnswer(RuleOfConditions(refusal, {}), "crash", request);
  if (refusal.Field(path).is_null()) return;
  SeenConditions candidates;
  const PatternPieces pieces = LoosePieces(refusal.Marked(path));
  for (size_t length = 1; length <= pieces.size(); ++length) {
    if (!pieces[length - 1].is_word) continue;
    const std::string words = "^" + PatternOfPieces(std::span(pieces).first(length));
    candidates.push_back(ConditionOfPattern(SeenCondition::kWords, path, words + R"((?:\W|$))"));
  }
  for (const std::string& pattern : PatternsOfTexts({refusal.Marked(path)})) {
    candidates.push_back(ConditionOfPattern(SeenCondition::kWords, path, pattern));
  }
  for (const SeenCondition& one : candidates) {
    const auto takes = [&](const SeenResponse& seen) {
      // A "match" looks at both streams of a command.
      return one.HoldsFor(seen) ||
             (path == kErrorsField && RE2::PartialMatch(seen.response().body, *one.pattern));
    };
    if (!takes(refusal) || std::ranges::any_of(rivals, takes)) continue;
    return AddAnswer(RuleOfConditions(refusal, {one}), "crash", request);
  }
}

/// The conditions that the refusals call for. If they call for none, an unseen refusal may still
/// have the status of a success, so the signs of the good responses count.
SeenConditions AgainstRefusals(const SeenResponses& refusals, const SeenConditions& candidates) {
  SeenConditions chosen;
  KeepOut(refusals, candidates, &chosen);
  const bool called_for = !chosen.empty();
  for (const SeenCondition& sign : OwnSigns(candidates)) {
    // Without a sign of success, each empty field may be the one for another kind of error.
    if (!called_for || sign.kind == SeenCondition::kEmpty) chosen.push_back(sign);
  }
  return chosen;
}

/// `absences` have one status.
SeenConditions ConditionsOfAbsence(const SeenResponses& absences, const ResponseEvidence& evidence,
                                   const SeenPlace& place) {
  const Response& example = absences.front().response();
  const SeenResponses misses = WithStatus(evidence.misses, example.status);
  const SeenResponses values = WithStatus(evidence.values, example.status);
  const SeenConditions candidates = CommonConditions(absences, BothLists(misses, values),
                                                     IncidentalFields(evidence.values, place.path));
  SeenConditions chosen;
  if (example.sense != Response::kNotFound) {
    // A store may have one form for all errors, so the words of this one always count.
    chosen = ThoseThat(OwnSigns(candidates), [&](const SeenCondition& one) {
      return one.kind == SeenCondition::kWords && !one.HoldsFor(evidence.values.front());
    });
    for (const SeenCondition& one : AgainstRefusals(misses, candidates)) {
      const bool has_words = std::ranges::contains(chosen, one.path, &SeenCondition::path);
      if (!has_words || one.kind != SeenCondition::kPresent) chosen.push_back(one);
    }
  }
  KeepOut(misses, candidates, &chosen);
  // Whatever else a response says, it is not absent if it has a value.
  SeenConditions no_value;
  KeepOut(values,
          ThoseThat(candidates, [&](auto& one) { return LiesInField(place.path, one.path); }),
          &no_value);
  chosen.insert(chosen.begin(), no_value.begin(), no_value.end());
  std::ranges::stable_partition(chosen,
                                [](auto& one) { return one.kind != SeenCondition::kNumber; });
  KeepOut(values, candidates, &chosen);
  return chosen;
}

bool KeepsATrueFlag(const SeenResponse& write, const SeenConditions& candidates) {
  return std::ranges::any_of(candidates, [&](const SeenCondition& one) {
    return one.kind == SeenCondition::kTrue && one.HoldsFor(write);
  });
}

/// Whether a write that has arrived under a fault still has the signs of a success.
bool KeepsSigns(const SeenResponse& write, const SeenConditions& candidates) {
  const SeenConditions signs = OwnSigns(candidates);
  const SeenConditions kept = ThoseThat(signs, [&](auto& one) { return one.HoldsFor(write); });
  const bool adds_message = std::ranges::any_of(candidates, [&](const SeenCondition& one) {
    return (one.kind == SeenCondition::kMissing || one.kind == SeenCondition::kEmpty) &&
           !one.HoldsFor(write) && HasSteadyWord(LoosePieces(write.Marked(one.path)));
  });
  if (KeepsATrueFlag(write, signs)) return kept.size() == signs.size() || !adds_message;
  return kept.size() == signs.size() && !adds_message;
}

/// "OK" may become "OK, 1 peer down". Such a text is one more example of a success.
bool ExtendsText(const SeenResponse& write, const SeenResponse& stored) {
  const PatternPieces usual = LoosePieces(stored.Marked("$"));
  return stored.Field("$").is_string() && HasSteadyWord(usual) && write.response().errors.empty() &&
         write.response().status == stored.response().status &&
         CommonBeginning({usual, LoosePieces(write.Marked("$"))}) == usual;
}

}  // namespace

void AddRulesOfRead(const ResponseEvidence& evidence, const SeenPlace& place, Json* read) {
  const SeenResponses good = BothLists(evidence.values, evidence.absences);
  SeenResponses refusals = evidence.misses;
  std::set<int> statuses;
  for (const SeenResponse& absence : evidence.absences) {
    const int status = absence.response().status;
    if (!statuses.insert(status).second) continue;
    const SeenConditions conditions =
        ConditionsOfAbsence(WithStatus(evidence.absences, status), evidence, place);
    const auto looks_absent = [&](const SeenResponse& miss) {
      return miss.response().status == status && AllHold(conditions, miss);
    };
    const auto complains = [](const SeenResponse& seen) { return !seen.response().errors.empty(); };
    const SeenResponses alike = ThoseThat(refusals, looks_absent);
    std::erase_if(refusals, looks_absent);
    Json rule = RuleOfConditions(absence, conditions);
    const bool silent = read->contains("command") && absence.Field("$") == "" &&
                        std::ranges::none_of(evidence.absences, complains);
    if (silent && (status != 0 || std::ranges::any_of(alike, complains))) {
      AddAnswer({{"status", status}, {"where", {{"$", ""}}}, {"match", "."}}, "crash", read);
    } else {
      for (const SeenResponse& miss : alike) AddRefusal(miss, good, kErrorsField, read);
    }
    if (absence.call->answer.web_page) rule["text"] = "<";  // This page is the store's own.
    if (!rule.empty()) AddAnswer(rule, "absent", read);
  }

  std::erase_if(refusals, [](auto& miss) { return miss.response().sense > Response::kUntold; });
  SeenConditions expected;
  if (evidence.values.front().Field("$").is_structured()) {
    const SeenConditions candidates = ThoseThat(
        CommonConditions(evidence.values, refusals, IncidentalFields(evidence.values, place.path)),
        [&](auto& one) { return !LiesInField(place.path, one.path) && one.path != kErrorsField; });
    expected = AgainstRefusals(refusals, candidates);
    const auto lacks_field = [&](const SeenResponse& miss) {
      return miss.Field(place.path).is_null();
    };
    KeepOut(ThoseThat(refusals, lacks_field),
            {ConditionOfPattern(SeenCondition::kPresent, place.path, "^")}, &expected);
  } else if (!place.lead.empty()) {
    std::string lead = place.lead;
    RE2::Replace(&lead, R"(\\s\+$)", "");  // An empty value is no refusal.
    expected = {ConditionOfPattern(SeenCondition::kWords, place.path, lead)};
  }
  SetExpectation(evidence.values.front(), expected, read);
  for (const SeenResponse& refusal : refusals) {
    if (!AllHold(expected, refusal)) continue;
    const bool only_errors = refusal.Field("$") == "" && !refusal.Field(kErrorsField).is_null();
    // An empty value from a node that has just crashed is more likely damage than a refusal.
    if (!only_errors && refusal.Field(place.path) == "" && !refusal.call->calm) continue;
    AddRefusal(refusal, good, only_errors ? kErrorsField : place.path, read);
  }
}

bool AddRulesOfCas(const ResponseEvidence& evidence, Json* cas) {
  const SeenResponses refusals = BothLists(evidence.never_seen, evidence.absences);
  const SeenConditions of_success = CommonConditions(evidence.stored, refusals, {});
  const int status_of_success = evidence.stored.front().response().status;
  SetExpectation(evidence.stored.front(),
                 AgainstRefusals(WithStatus(refusals, status_of_success), of_success), cas);
  for (const SeenResponses* kind : {&evidence.never_seen, &evidence.absences}) {
    if (kind->empty()) continue;
    const int status = kind->front().response().status;
    if (WithStatus(*kind, status).size() < kind->size()) return false;
    const SeenResponses rivals = WithStatus(evidence.stored, status);
    const SeenConditions candidates = CommonConditions(*kind, rivals, {});
    // A store may use one status for all errors, so the rule always tests this error's own words.
    SeenConditions chosen = OwnSigns(candidates);
    KeepOut(rivals, candidates, &chosen);
    const Json rule = RuleOfConditions(kind->front(), chosen);
    const auto fits = [&chosen](const SeenResponse& seen) { return AllHold(chosen, seen); };
    if (rule.empty() || std::ranges::any_of(rivals, fits)) return false;
    AddAnswer(rule, "mismatch", cas);
  }
  return true;
}

void AddRulesOfWrite(const ResponseEvidence& evidence, const SeenPlace& place, Json* write) {
  SeenResponses stored = evidence.stored, refusals = evidence.never_seen;
  for (const SeenResponse& arrived : evidence.arrived) {
    if (ExtendsText(arrived, stored.front())) stored.push_back(arrived);
  }
  const SeenConditions common = CommonConditions(stored, BothLists(refusals, evidence.arrived),
                                                 IncidentalFields(evidence.values, place.path));
  SeenConditions candidates = common;
  for (const SeenResponse& arrived : evidence.arrived) {
    if (!KeepsSigns(arrived, common) || WithStatus(stored, arrived.response().status).empty()) {
      refusals.push_back(arrived);
      continue;
    }
    for (SeenCondition& one : candidates) one.doubtful = one.doubtful || !one.HoldsFor(arrived);
  }
  // A node that is cut off may acknowledge a write, list its missing peers, and lose the write.
  // Two of these three things together make such a difference incidental.
  std::erase_if(refusals, [&](const SeenResponse& lost) {
    const bool flagged = KeepsATrueFlag(lost, candidates);
    return !lost.call->calm && !AllHold(candidates, lost) &&
           std::ranges::all_of(candidates, [&](const SeenCondition& one) {
             const bool list = one.kind == SeenCondition::kEmptyList;
             return one.HoldsFor(lost) || int{flagged} + int{list} + int{one.doubtful} >= 2;
           });
  });
  const SeenConditions expected = AgainstRefusals(refusals, candidates);
  SetExpectation(stored.front(), expected, write);
  for (const SeenResponse& refusal : refusals) {
    if (AllHold(expected, refusal)) AddRefusal(refusal, stored, kErrorsField, write);
  }
  // No experiment can tell a refusal from the acknowledgement of a write that is then lost.
  if (!expected.empty()) (*write)["guessed"] = true;
  if (!write->contains("answers")) return;
  for (Json& rule : write->at("answers")) rule["guessed"] = true;
}

}  // namespace cleave
