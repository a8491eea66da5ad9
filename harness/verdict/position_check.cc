// See position_check.h.
#include "harness/verdict/position_check.h"

#include <algorithm>
#include <fstream>

#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/base/words.h"
#include "harness/history/verdict_words.h"
#include "targets/described/facts/fact_numbers.h"

namespace cleave {
namespace {

constexpr size_t kMostKnownPositions = 20'000, kMostRecentFacts = 60;

/// "index 90, term 3".
std::string FactsInWords(const Json& facts) {
  std::vector<std::string> words;
  for (const auto& [name, value] : facts.items()) {
    words.push_back(
        Format("{} {}", name,
               Shorten(value.is_string() ? value.get<std::string>() : DumpJson(value), 80)));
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

std::string TimesOfFacts(const PositionFact& first, const PositionFact& second) {
  return Format("{} and {} into the run.", Duration(first.time), Duration(second.time));
}

/// What the report shows of a fact.
Json AnswerOfFact(const PositionFact& fact) {
  Json said = fact.position;
  if (fact.values.is_object()) said.update(fact.values);
  if (!fact.stream.group.empty()) said["group"] = fact.stream.group;
  return {{"node", fact.stream.node}, {"time", fact.time}, {"said", said}};
}

Anomaly DifferenceIn(const std::string& name, const PositionFact& first,
                     const PositionFact& second) {
  const std::string &one = first.stream.node, &other = second.stream.node;
  Json ours = {{name, first.values[name]}}, theirs = {{name, second.values[name]}};
  DropCommonStart(&ours[name], &theirs[name]);

  Anomaly anomaly;
  anomaly.name = "state-differs";
  anomaly.kind = Format("{} in {}", anomaly.name, name);
  anomaly.explanation = Format(
      "{} at {}: they differ in `{}`.\n"
      "{} had {}, and {} had {}. They said so {}",
      one == other ? Format("{} had two different states", one)
                   : Format("{} and {} had different states", one, other),
      FactsInWords(second.position), name, one, FactsInWords(ours), other, FactsInWords(theirs),
      TimesOfFacts(first, second));
  anomaly.detail["values"] = Json::array({name});
  return anomaly;
}

}  // namespace

Json ToJson(const PositionFact& fact) {
  Json line = ToJson(fact.stream);
  line["life"] = fact.life;
  line["position"] = fact.position;
  if (!fact.values.empty()) line["values"] = fact.values;
  if (fact.committed) line["committed"] = true;
  line["time"] = fact.time;
  return line;
}

Json ToJson(const FactGap& gap) {
  return {{"silent", gap.subject}, {"why", gap.why}, {"owed", gap.owed}};
}

PositionFact PositionFactOf(const Json& line) {
  const ToldPosition told = {At(line, "position"), At(line, "values"),
                             At(line, "committed") == true};
  return {told, ToldTermOf(line).stream, CountAt(line, "life"),
          static_cast<int64_t>(CountAt(line, "time"))};
}

void PositionCheck::Take(const FactGap& gap) {
  const CheckEnding ending = gap.owed ? CheckEnding::kUnfinished : CheckEnding::kDoesNotApply;
  result_.unchecked.push_back({ending, gap.subject, gap.why});
  if (!gap.owed) return;
  result_.verdict = Verdict::kUnknown;
  result_.reason =
      Format("{} has never told anything: {}; `cleave doctor FILE` makes a dry run of the file",
             gap.subject, gap.why);
}

std::optional<Anomaly> PositionCheck::Take(const PositionFact& fact) {
  const Json& position = fact.position;
  if (!position.is_object() || position.empty()) return std::nullopt;
  recent_.push_back(fact);
  if (recent_.size() > kMostRecentFacts) recent_.pop_front();

  Track& track = tracks_[NamesOfFacts(position)];
  const std::string& node = fact.stream.node;
  const PositionFact before = std::exchange(track.last[fact.stream], fact);
  std::optional<Anomaly> found = Compare(track, fact);
  const Json& earlier = before.position;
  if (!fact.committed || before.life != fact.life || earlier.empty()) return found;
  ++track.steps;
  if (!PositionIsBefore(position.front(), earlier.front())) return found;

  Anomaly anomaly;
  anomaly.name = "position-went-back";
  anomaly.explanation = Format(
      "{} went back from {} to {}, although its server has kept running.\n"
      "It said so {}",
      node, FactsInWords(earlier), FactsInWords(position), TimesOfFacts(before, fact));
  const std::optional<Anomaly> back = Report(&track.went_back, std::move(anomaly), before, fact);
  return found ? found : back;
}

std::optional<Anomaly> PositionCheck::Compare(Track& track, const PositionFact& fact) {
  if (fact.values.empty()) return std::nullopt;
  track.determines = true;
  const std::string place = fact.stream.group + DumpJson(fact.position);
  if (!track.known.contains(place)) track.ages.push_back(place);
  if (track.ages.size() > kMostKnownPositions) {
    track.known.erase(track.ages.front());
    track.ages.pop_front();
  }
  // Two sources may tell different values of one position.
  Known& known = track.known[place];
  std::optional<Anomaly> found;
  bool new_values = true;
  for (const PositionFact& first : known.facts) {
    if (!found) found = CompareWith(track, first, fact);
    if (NamesOfFacts(first.values) != NamesOfFacts(fact.values)) continue;
    new_values = false;
    if (first.stream.node != fact.stream.node && !std::exchange(known.shared, true)) ++track.shared;
  }
  if (new_values) known.facts.push_back(fact);
  return found;
}

std::optional<Anomaly> PositionCheck::CompareWith(Track& track, const PositionFact& first,
                                                  const PositionFact& fact) {
  std::optional<Anomaly> found;
  for (const auto& [name, value] : fact.values.items()) {
    if (!first.values.contains(name) || first.values[name] == value) continue;
    const auto fresh = Report(&track.differed[name], DifferenceIn(name, first, fact), first, fact);
    if (!found) found = fresh;
  }
  return found;
}

std::optional<Anomaly> PositionCheck::Report(bool* reported, Anomaly anomaly,
                                             const PositionFact& first,
                                             const PositionFact& second) {
  ++result_.anomaly_count;
  anomaly.detail["node"] = second.stream.node;
  // A state that differs on one node also differs as seen from each other one.
  const bool own =
      first.stream.node == second.stream.node && ConcernsOtherNodes(anomaly, result_.anomalies);
  if (std::exchange(*reported, true) && !own) return std::nullopt;
  anomaly.detail["answers"] = Json::array({AnswerOfFact(first), AnswerOfFact(second)});
  for (const PositionFact& fact : recent_) anomaly.detail["recent"].push_back(AnswerOfFact(fact));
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
      shown.push_back(Format("nodes agreed at {} of {}", CountOf(track.shared, "position"), name));
    } else if (track.determines) {
      result.unchecked.push_back({CheckEnding::kDoesNotApply, Format("the state at {}", name),
                                  "no two nodes were seen at one position"});
    }
    if (track.steps > 0) shown.push_back(Format("{} never went back", name));
    result.data["shared-positions"][name] = track.shared;
  }
  result.reason = Join(shown, "; ");
  result.applies = !shown.empty();
  for (const Unchecked& gap : result_.unchecked)
    result.reason += Format("; not checked: {}", gap.Words());
  if (result.applies) return result;
  if (result.unchecked.empty()) {
    result.unchecked.push_back({CheckEnding::kDoesNotApply, "the positions", "none has changed"});
  }
  result.reason = Format("nothing was proved: {}", result.unchecked.front().Words());
  return result;
}

std::optional<CheckResult> JudgePositions(const RunFacts& facts) {
  std::ifstream file(facts.run.directory / kFactsFile);
  if (facts.run.directory.empty()) return std::nullopt;
  PositionCheck check;
  bool only_rules = true;
  for (std::string line; std::getline(file, line);) {
    const Json json = TryParseJson(line);
    if (json.contains("rules-of") || json.contains("state")) continue;
    only_rules = false;
    check.Take(PositionFactOf(json));
    if (!json.contains("silent")) continue;
    check.Take(FactGap{TextAt(json, "silent"), TextAt(json, "why"), At(json, "owed") == true});
  }
  if (only_rules) return std::nullopt;
  return check.Result();
}

}  // namespace cleave
