// See sequences.h.
#include "nemesis/sequences/sequences.h"

#include <algorithm>
#include <set>
#include <sstream>

#include "harness/base/check.h"
#include "harness/base/format.h"
#include "harness/base/suggest.h"
#include "harness/base/user_json.h"
#include "harness/history/faults/requested_fault.h"
#include "nemesis/actions/action.h"
#include "nemesis/choice.h"
#include "nemesis/node_words.h"
#include "nemesis/package.h"
#include "nemesis/points/point_action.h"
#include "nemesis/registry.h"
#include "nemesis/sequences/move_faults.h"
#include "nemesis/sequences/role_turns.h"

namespace cleave {
namespace {

constexpr char kSequencesText[] =
#include "sequences.inc"
    ;

std::vector<FaultSequence> ReadFaultSequences() {
  std::vector<FaultSequence> sequences;
  const Json file = ParseUserJson(kSequencesText, "sequences.json");
  for (const Json& json : file.at("sequences")) {
    FaultSequence& sequence = sequences.emplace_back();
    sequence.name = json.at("name").get<std::string>();
    sequence.summary = json.at("summary").get<std::string>();
    sequence.usual = json.value("usual", sequence.usual);
    sequence.leaderless = json.value("leaderless", sequence.leaderless);
    sequence.by_name = json.value("by_name", sequence.by_name);
    static const std::map<std::string, FaultSequence::On> kOn = {
        {"", FaultSequence::kAllNodes},         {"roles", FaultSequence::kRoles},
        {"commands", FaultSequence::kCommands}, {"stores", FaultSequence::kStores},
        {"replicas", FaultSequence::kReplicas}, {"links", FaultSequence::kLinks}};
    sequence.on = kOn.at(json.value("on", ""));
    sequence.nodes = json.value("nodes", sequence.nodes);
    sequence.times = json.value("times", sequence.times);
    sequence.prefers = json.value("prefers", sequence.prefers);
    sequence.needs = Alternatives(json.value("needs", ""));
    sequence.steps = json.at("steps");
  }
  return sequences;
}

/// The shapes of --nemesis that come nearest to what the step may do.
std::vector<std::string> ShapesOfStep(const ScheduledFault& step, int nodes) {
  static const std::map<std::string, std::string> kShapes = {
      {"old", "leader|one"},
      {"leader", "leader|one"},
      {"a", "one"},
      {"b", "one"},
      {"all", "all"},
      {"followers", "majority"},
      {"others", "majority|all"},  // "a" may be down, too
      {"minority", "minority|halves|majority-minority"}};
  if (step.place == ScheduledFault::kHub) return {"bridge"};
  if (step.place == ScheduledFault::kApart) return {"single-link"};
  if (step.place == ScheduledFault::kTo) return {"leader-one-way"};
  std::string shapes = step.value.value("shape", step.value.value("change", ""));
  if (nodes == 1) shapes += "|all";
  for (const std::string& names : Alternatives(step.names)) {
    for (const std::string& name : Alternatives(names, ' ')) shapes += "|" + kShapes.at(name);
  }
  return Alternatives(shapes.empty() ? "all" : shapes);
}

NodeSet NodesCalled(const ScheduledFault& step, const std::vector<std::string>& cast,
                    const std::string& leader) {
  Json called = {{"nodes", Alternatives(step.names, ' ')}};
  if (step.value.contains(kExceptNodes)) called[kExceptNodes] = step.value[kExceptNodes];
  const auto at = [&cast](size_t place) { return cast[place % cast.size()]; };
  PutNames({{"leader", leader}, {"old", at(0)}, {"a", at(1)}, {"b", at(2)}}, &called);
  // The nodes with names come last, so a minority has the same further nodes in each step.
  NodePool pool = NodePool::InOrder({cast.rbegin(), cast.rend()});
  pool.leader = cast[0];
  PutSelectors(pool, &called);
  CHECK(!called["nodes"].empty()) << "no node is called " << step.names;
  return called["nodes"].get<NodeSet>();
}

[[noreturn]] void RefuseSequence(const FaultSequence& sequence, const SequenceLimits& limits) {
  const std::string subject = Format("the sequence {}", sequence.name);
  const bool suits_a_role =
      !TurnsOf(sequence, {1, ExpandPackages({"all"}, 3), {}, limits.roles}).empty();
  if (sequence.on != FaultSequence::kAllNodes && !suits_a_role)
    throw UsageError(Format("{} {}, and the target has no such role", subject, sequence.summary));
  if (limits.nodes < sequence.nodes) {
    throw UsageError(Format("{} needs --nodes {} or more", subject, sequence.nodes));
  }
  const std::vector<std::string> avoid = AvoidedOnAnyNode(limits);
  std::set<std::string> needs;
  for (const Json& step : sequence.steps) {
    if (step.contains("start")) needs.insert(Join(Alternatives(step.value("start", "")), " or "));
  }
  throw UsageError(Format("{} needs these faults in --nemesis, without a selector: {}{}", subject,
                          Join({needs.begin(), needs.end()}, "; "),
                          avoid.empty() ? "" : Format("\n  the target avoids {}", Join(avoid))));
}

}  // namespace

const std::vector<FaultSequence>& FaultSequences() {
  static const std::vector<FaultSequence> sequences = ReadFaultSequences();
  return sequences;
}

std::vector<std::string> Alternatives(const std::string& text, char separator) {
  std::vector<std::string> parts;
  std::istringstream in(text);
  for (std::string part; std::getline(in, part, separator);) {
    if (!part.empty()) parts.push_back(part);
  }
  return parts;
}

bool IsAvoided(const std::vector<std::string>& avoid, const std::string& fault,
               const std::string& shape) {
  const FaultInfo* info = FindFault(fault);
  // A store that need not survive a fault need not survive it at a point either.
  for (const PointAction& strike : PointActions()) {
    if (fault != strike.fault || shape != strike.how) continue;
    if (IsAvoided(avoid, strike.like, "one")) return true;
  }
  return std::ranges::any_of(avoid, [&](const std::string& word) {
    if (info != nullptr && (word == info->package || word == info->also_in)) return true;
    const RequestedFault avoided(word);
    const bool restarts = info != nullptr && info->Has(kEndsServers | kHealsByRestart);
    if (avoided.fault != fault && !(avoided.fault == "kill" && restarts)) return false;
    return !avoided.shape || avoided.shape == shape ||
           (avoided.shape == "majority" && shape == "all");
  });
}

std::vector<std::string> AvoidedOnAnyNode(const SequenceLimits& limits) {
  std::vector<std::string> avoid = limits.avoid;
  for (const StackRole& role : limits.roles) {
    if (!role.store) continue;
    for (const std::string& word : role.store->avoid) {
      const RequestedFault avoided(word);
      const FaultInfo* const info = FindFault(avoided.fault);
      const bool chooses_nodes = std::ranges::contains(NodeShapes(), avoided.shape) ||
                                 (info != nullptr && info->strikes == Strikes::kLinks);
      avoid.push_back(chooses_nodes ? avoided.fault : word);
    }
  }
  return avoid;
}

std::vector<std::string> AvoidedOnAnyNode(const TargetInfo& target) {
  return AvoidedOnAnyNode(SequenceLimits{0, {}, target.avoid, target.stack});
}

bool RoleSurvives(const StackRole& role, const std::string& fault,
                  const std::vector<std::string>& avoid) {
  if (IsAvoided(avoid, fault, "one")) return false;
  if (!role.store) return true;
  const std::vector<std::string>& own = role.store->avoid;
  return !IsAvoided(own, fault, "one") && (role.nodes > 1 || !IsAvoided(own, fault, "all"));
}

std::vector<std::string> ShapesLeft(const std::string& fault, const SequenceLimits& limits) {
  const FaultInfo& info = *FindFault(fault);
  std::vector<std::string> words;
  if (info.shapes.empty() && !IsAvoided(limits.avoid, fault)) words.push_back(fault);
  for (const std::string& shape : UsualShapes(info)) {
    const std::string word = Format("{}:{}", fault, shape);
    const bool all = limits.nodes == 1 && IsAvoided(limits.avoid, fault, "all");
    if (all || IsAvoided(limits.avoid, fault, shape)) continue;
    if (!ValidateNemesis({word}, limits.nodes)) words.push_back(word);
  }
  return words;
}

std::map<std::string, std::vector<std::string>> FaultsFor(const FaultSequence& sequence,
                                                          const SequenceLimits& limits) {
  if (sequence.on == FaultSequence::kAllNodes) return FaultsOfSteps(sequence, limits);
  std::map<std::string, std::vector<std::string>> choices;
  for (const RoleTurn& turn : TurnsOf(sequence, limits)) {
    for (const auto& [start, faults] : FaultsOfSteps(sequence, turn.limits)) {
      for (const std::string& fault : faults) {
        if (!std::ranges::contains(choices[start], fault)) choices[start].push_back(fault);
      }
    }
  }
  return choices;
}

std::map<std::string, std::vector<std::string>> FaultsOfSteps(const FaultSequence& sequence,
                                                              const SequenceLimits& limits) {
  std::map<std::string, std::vector<std::string>> choices;
  const std::vector<std::string> avoid = AvoidedOnAnyNode(limits);
  if (limits.nodes < sequence.nodes || IsAvoided(avoid, sequence.name)) return {};
  for (const Json& step : sequence.steps) {
    const std::string start = step.value("start", "");
    if (start.empty()) continue;
    std::vector<std::string>& faults = choices.emplace(start, Alternatives(start)).first->second;
    if (start == kAnyAction) {
      faults = limits.faults;
      std::erase_if(faults, [](const auto& word) { return FindDeclaredAction(word) == nullptr; });
    }
    for (const std::string& shape : ShapesOfStep(ReadSequenceStep(step), limits.nodes)) {
      std::erase_if(faults, [&](const std::string& fault) {
        return !std::ranges::contains(limits.faults, fault) || IsAvoided(avoid, fault, shape);
      });
    }
    if (faults.empty()) return {};
  }
  return choices;
}

std::vector<const FaultSequence*> ChooseSequences(const std::vector<std::string>& names,
                                                  const SequenceLimits& limits) {
  std::vector<const FaultSequence*> chosen;
  for (const std::string& word : names) {
    const std::string name = FirstTurnIn(word) ? kMovesSequence : word;
    std::vector<std::string> known = {kUsualSequences, "all", kLeaderlessSequences};
    for (const FaultSequence& sequence : FaultSequences()) {
      known.push_back(sequence.name);
      const bool named = name == sequence.name;
      const bool in_group = sequence.leaderless
                                ? name == kLeaderlessSequences
                                : name == "all" || (name == kUsualSequences && sequence.usual);
      const bool suits = (sequence.on == FaultSequence::kAllNodes) == limits.roles.empty();
      if (!named && (!in_group || !suits || sequence.by_name)) continue;
      if (!FaultsFor(sequence, limits).empty()) {
        chosen.push_back(&sequence);
      } else if (named) {
        RefuseSequence(sequence, limits);
      }
    }
    if (!std::ranges::contains(known, name))
      throw UsageError(UnknownWord("sequence", name, known));
  }
  return chosen;
}

ScheduledFault ReadSequenceStep(Json written) {
  using enum ScheduledFault::Place;
  static const std::map<std::string, ScheduledFault::Place> kPlaces = {
      {"nodes", kNodes}, {"isolate", kIsolate}, {"apart", kApart},
      {"hub", kHub},     {"to", kTo},           {"cut", kCut}};
  static const std::map<std::string, Cue::Paced> kWaits = {
      {"acting", Cue::kActing},     {"moving", Cue::kMoving},   {"failover", Cue::kFailover},
      {"leader", Cue::kElection},   {"service", Cue::kService}, {"snapshot", Cue::kSnapshot},
      {"writes", Cue::kSentWrites}, {"reads", Cue::kSentReads}, {"last-writes", Cue::kLastWrites},
      {"lease", Cue::kLease},       {"answer", Cue::kAnswer}};
  if (written.contains("stop")) return StopStep(written.value("stop", ""));
  if (written.contains("beats")) return WaitStep(Cue::kBeats, written.value("beats", 0.0));
  const std::string event = written.value("wait", written.value("send", ""));
  ScheduledFault step = event.empty() ? StartStep(TakeMember("start", &written).get<std::string>())
                                      : WaitStep(kWaits.at(event), written.value("within", 0.0));
  for (const auto& [word, place] : kPlaces) {
    if (!written.contains(word)) continue;
    step.place = place;
    step.names = TakeMember(word, &written).get<std::string>();
  }
  if (TakeMember("onward", &written) == true) step.move.role = ScheduledFault::AtMove::kOnward;
  if (event.empty()) step.value = std::move(written);
  return step;
}

Json ParametersOfStep(const ScheduledFault& step, const std::vector<std::string>& cast,
                      const std::string& leader) {
  using enum ScheduledFault::Place;
  Json value = step.value;
  if (step.place == kNowhere) return value;
  const NodeSet called = NodesCalled(step, cast, leader);
  TakeMember(kExceptNodes, &value);
  Json named = Json::array(), rest = Json::array();
  for (const std::string& node : std::set<std::string>(cast.begin(), cast.end())) {
    (called.contains(node) ? named : rest).push_back(node);
  }
  if (step.place == kNodes) {
    value["nodes"] = named;
  } else if (step.place == kIsolate || step.place == kCut) {
    value["groups"] = Json::array({named, rest});
  } else if (step.place == kTo) {
    value["groups"] = Json::array({rest, named});
    value["one-way"] = true;
  } else {
    if (named.size() == 1) named.push_back(rest[0]);  // the old leader may still lead
    for (const Json& node : step.place == kHub ? rest : named)
      value["groups"].push_back(Json::array({node}));
  }
  return value;
}

}  // namespace cleave
