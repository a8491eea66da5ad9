// See position_check.h.
#include "harness/controller/judge/position_check.h"

#include <algorithm>
#include <fstream>

#include "harness/base/json_at.h"
#include "harness/base/words.h"
#include "harness/history/verdict_words.h"

namespace cleave {
namespace {

constexpr size_t kMostKnownPositions = 20'000, kMostRecentFacts = 60;

/// "index 90, term 3".
std::string FactsInWords(const Json& facts) {
  std::vector<std::string> words;
  for (const auto& [name, value] : facts.items()) {
    words.push_back(name + " " +
                    Shorten(value.is_string() ? value.get<std::string>() : DumpJson(value), 80));
  }
  return Join(words);
}

/// A sentence has room only for the part of two long texts in which they differ.
void DropCommonStart(Json* one, Json* other) {
  if (!one->is_string() || !other->is_string()) return;
  const auto first = one->get<std::string>(), second = other->get<std::string>();
  const size_t common = std::ranges::mismatch(first, second).in1 - first.begin();
  const size_t word = common < 2 ? std::string::npos : first.find_last_of(" ,", common - 2);
  if (common < 40 || word == std::string::npos) return;
  *one = "…" + first.substr(word);
  *other = "…" + second.substr(word);
}

std::string NamesOfFacts(const Json& facts) {
  std::vector<std::string> names;
  for (const auto& fact : facts.items()) names.push_back(fact.key());
  return Join(names);
}

std::string TimesOfFacts(const Json& first, const Json& second) {
  const auto time = [](const Json& fact) {
    return Duration(static_cast<int64_t>(CountAt(fact, "time")));
  };
  return time(first) + " and " + time(second) + " into the run.";
}

/// What the report shows of a fact.
Json AnswerOfFact(const Json& fact) {
  Json said = At(fact, "position");
  if (At(fact, "values").is_object()) said.update(At(fact, "values"));
  return {{"node", At(fact, "node")}, {"time", At(fact, "time")}, {"said", said}};
}

}  // namespace

std::optional<Anomaly> PositionCheck::Take(const Json& fact) {
  if (fact.contains("silent") && At(fact, "owed") == true) {
    result_.verdict = Verdict::kUnknown;
    result_.reason = TextAt(fact, "silent") + " has never told anything: " + TextAt(fact, "why");
  } else if (fact.contains("silent")) {
    result_.unchecked.push_back(
        {CheckEnding::kDoesNotApply, TextAt(fact, "silent"), TextAt(fact, "why")});
  }
  const Json& position = At(fact, "position");
  if (!position.is_object() || position.empty()) return std::nullopt;
  recent_.push_back(fact);
  if (recent_.size() > kMostRecentFacts) recent_.pop_front();

  Track& track = tracks_[NamesOfFacts(position)];
  const std::string node = TextAt(fact, "node");
  const Json before = std::exchange(track.last[node], fact);
  std::optional<Anomaly> found = Compare(track, fact);
  if (At(fact, "committed") != true || At(before, "life") != At(fact, "life")) return found;
  const Json& earlier = At(before, "position");
  if (earlier.empty()) return found;
  ++track.steps;
  if (position.front() >= earlier.front()) return found;

  Anomaly anomaly;
  anomaly.name = "position-went-back";
  anomaly.explanation = node + " went back from " + FactsInWords(earlier) + " to " +
                        FactsInWords(position) + ", although its server has kept running.\n" +
                        "It said so " + TimesOfFacts(before, fact);
  const std::optional<Anomaly> back = Report(&track.went_back, std::move(anomaly), before, fact);
  return found ? found : back;
}

std::optional<Anomaly> PositionCheck::Compare(Track& track, const Json& fact) {
  if (At(fact, "values").empty()) return std::nullopt;
  track.determines = true;
  const std::string place = DumpJson(At(fact, "position"));
  const auto [entry, fresh] = track.known.try_emplace(place, Known{fact});
  if (fresh) {
    track.ages.push_back(place);
    if (track.ages.size() <= kMostKnownPositions) return std::nullopt;
    track.known.erase(track.ages.front());
    track.ages.pop_front();
    return std::nullopt;
  }
  const Json& first = entry->second.fact;
  const std::string one = TextAt(first, "node"), other = TextAt(fact, "node");
  if (one != other && !std::exchange(entry->second.shared, true)) ++track.shared;
  Json ours = Json::object(), theirs = Json::object();
  for (const auto& [name, value] : At(fact, "values").items()) {
    if (At(At(first, "values"), name) == value) continue;
    ours[name] = At(At(first, "values"), name);
    theirs[name] = value;
  }
  if (ours.empty()) return std::nullopt;
  for (const auto& one_value : ours.items())
    DropCommonStart(&one_value.value(), &theirs[one_value.key()]);

  Anomaly anomaly;
  anomaly.name = "state-differs";
  anomaly.explanation = (one == other ? one + " had two different states"
                                      : one + " and " + other + " had different states") +
                        " at " + FactsInWords(At(fact, "position")) + ".\n" + one + " had " +
                        FactsInWords(ours) + ", and " + other + " had " + FactsInWords(theirs) +
                        ". They said so " + TimesOfFacts(first, fact);
  return Report(&track.differed, std::move(anomaly), first, fact);
}

std::optional<Anomaly> PositionCheck::Report(bool* reported, Anomaly anomaly, const Json& first,
                                             const Json& second) {
  ++result_.anomaly_count;
  if (std::exchange(*reported, true)) return std::nullopt;
  anomaly.detail["node"] = At(second, "node");
  anomaly.detail["answers"] = Json::array({AnswerOfFact(first), AnswerOfFact(second)});
  for (const Json& fact : recent_) anomaly.detail["recent"].push_back(AnswerOfFact(fact));
  result_.anomalies.push_back(anomaly);
  return anomaly;
}

CheckResult PositionCheck::Result() const {
  CheckResult result = result_;
  if (!result.anomalies.empty()) {
    result.verdict = Verdict::kInvalid;
    const std::string& text = result.anomalies.front().explanation;
    result.reason = text.substr(0, text.find(".\n"));
    return result;
  }
  if (result.verdict == Verdict::kUnknown) return result;
  std::vector<std::string> shown;
  for (const auto& [name, track] : tracks_) {
    if (track.shared > 0) {
      shown.push_back("nodes agreed at " + CountOf(track.shared, "position") + " of " + name);
    } else if (track.determines) {
      result.unchecked.push_back({CheckEnding::kDoesNotApply, "the state at " + name,
                                  "no two nodes were seen at one position"});
    }
    if (track.steps > 0) shown.push_back(name + " never went back");
    result.data["shared-positions"][name] = track.shared;
  }
  result.reason = Join(shown, "; ");
  result.applies = !shown.empty();
  if (result.applies) return result;
  if (result.unchecked.empty()) {
    result.unchecked.push_back({CheckEnding::kDoesNotApply, "the positions", "none has changed"});
  }
  result.reason = "nothing was proved: " + result.unchecked.front().Words();
  return result;
}

std::optional<CheckResult> JudgePositions(const RunFacts& facts) {
  std::ifstream file(facts.run.directory / kFactsFile);
  if (facts.run.directory.empty() || !file || file.peek() == EOF) return std::nullopt;
  PositionCheck check;
  for (std::string line; std::getline(file, line);) check.Take(TryParseJson(line));
  return check.Result();
}

}  // namespace cleave
