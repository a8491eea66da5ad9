// See drawn_rounds.h. The names in these tables are stored in users' schedules.
#include "nemesis/leaders/drawn_rounds.h"

#include <algorithm>

#include "harness/base/format.h"
#include "harness/base/json_reader.h"
#include "harness/base/words.h"
#include "harness/run/faults/call_traps.h"

namespace cleave {
namespace {

constexpr int kMostOfRound = 1000;  // nodes, requests, messages or crashes

constexpr std::pair<const char*, bool LeaderRound::*> kFlagsOfRound[] = {
    {"long-absence", &LeaderRound::long_absence},
    {"returns", &LeaderRound::returns},
    {"drops-at-return", &LeaderRound::drops_at_return},
    {"asks-old-leader", &LeaderRound::asks_old_leader},
    {"bare-majority", &LeaderRound::bare_majority},
    {"slow", &LeaderRound::slow},
    {"one-way", &LeaderRound::one_way},
    {"drops", &LeaderRound::drops},
    {"false-start", &LeaderRound::false_start},
    {"pauses", &LeaderRound::pauses},
    {"outgrows-tail", &LeaderRound::outgrows_tail},
    {"follower-reads", &LeaderRound::follower_reads},
    {"blackout", &LeaderRound::blackout},
    {"silence", &LeaderRound::silence},
    {"rivals", &LeaderRound::rivals}};
constexpr std::pair<const char*, int LeaderRound::*> kCountsOfRound[] = {
    {"reads", &LeaderRound::reads}, {"writes", &LeaderRound::writes}, {"tail", &LeaderRound::tail}};

// These are in the order of their enumerations.
constexpr std::array kCrashNames = {"none", "kill", "power-loss", "torn-power-loss", "disk-error"};
constexpr std::array kLateAnswerNames = {"never", "before-waking", "after-waking"};
constexpr std::array kMomentNames = {"before-cut", "after-cut", "in-election"};
constexpr std::array kPartyNames = {"leader", "candidate", "voters"};

const char* NameOfCrash(CrashKind crash) { return kCrashNames.at(static_cast<size_t>(crash)); }

Json RoundToJson(const LeaderRound& round, int nodes) {
  const LeaderRound plain;
  Json json = {{"round", round.number}, {"members", nodes}, {"seed", round.seed}};
  for (const auto& [name, flag] : kFlagsOfRound) {
    if (round.*flag != plain.*flag) json[name] = round.*flag;
  }
  for (const auto& [name, count] : kCountsOfRound) {
    if (round.*count != plain.*count) json[name] = round.*count;
  }
  if (round.late_answers != plain.late_answers) {
    json["late-answers"] = kLateAnswerNames.at(round.late_answers);
  }
  for (const CrashKind crash : round.restarts) json["restarts"].push_back(NameOfCrash(crash));
  for (const AimedCrash& aim : round.aimed) {
    json["aimed"].push_back({{"blow", NameOfCrash(aim.crash)},
                             {"calls", aim.calls},
                             {"count", aim.count},
                             {"times", aim.times},
                             {"cuts", aim.cuts}});
  }
  if (!round.order) return json;
  const FaultOrder& order = *round.order;
  Json struck = Json::array();
  for (const FaultOrder::Party party : order.struck) struck.push_back(kPartyNames.at(party));
  json["order"] = {{"moment", kMomentNames.at(order.moment)},
                   {"messages", order.messages},
                   {"struck", struck},
                   {"pauses", order.pauses},
                   {"blow", NameOfCrash(order.crash)},
                   {"left-out", kPartyNames.at(order.left_out)}};
  return json;
}

/// The place of `found`, which is the value of the key or a part of it, among the names.
template <typename Place, typename Names>
Place PlaceOfName(const JsonReader& in, const char* key, const Json& found, const Names& names) {
  const std::vector<std::string> known(names.begin(), names.end());
  const auto name = std::ranges::find(known, found.is_string() ? found.get<std::string>() : "");
  if (name == known.end()) in.Expect(key, Format("one of {}", Join(known)), found);
  return static_cast<Place>(name - known.begin());
}

/// The list has an item for each member, or the round has none.
const Json& ListByMember(const JsonReader& in, const char* key, int nodes) {
  static const Json kNone = Json::array();
  const Json* list = in.Find(key);
  if (list == nullptr) return kNone;
  if (!list->is_array() || std::cmp_not_equal(list->size(), nodes)) {
    in.Expect(key, "a list with an item for each member", *list);
  }
  return *list;
}

AimedCrash ReadAimedCrash(const JsonReader& in) {
  const std::vector<std::string> keys = {"blow", "calls", "count", "times", "cuts"};
  in.RequireKeys(keys, keys);
  const Json& json = in.json();
  AimedCrash aim = {PlaceOfName<CrashKind>(in, "blow", json["blow"], kCrashNames),
                    in.Texts("calls"), in.Number("count", json["count"], kMostOfRound),
                    in.Number("times", json["times"], kMostOfRound), in.Flag("cuts")};
  for (const std::string& call : aim.calls) PlaceOfName<size_t>(in, "calls", call, kFileCalls);
  return aim;
}

FaultOrder ReadFaultOrder(const JsonReader& in) {
  const std::vector<std::string> keys = {"moment", "messages", "struck",
                                         "pauses", "blow",     "left-out"};
  in.RequireKeys(keys, keys);
  const Json& json = in.json();
  FaultOrder order = {
      .moment = PlaceOfName<FaultOrder::Moment>(in, "moment", json["moment"], kMomentNames),
      .messages = in.Number("messages", json["messages"], kMostOfRound, 0),
      .pauses = in.Flag("pauses"),
      .crash = PlaceOfName<CrashKind>(in, "blow", json["blow"], kCrashNames),
      .left_out = PlaceOfName<FaultOrder::Party>(in, "left-out", json["left-out"], kPartyNames)};
  for (const Json& party : json["struck"]) {
    order.struck.insert(PlaceOfName<FaultOrder::Party>(in, "struck", party, kPartyNames));
  }
  return order;
}

void ReadDrawnRound(const JsonReader& in, DrawnRounds* rounds) {
  std::vector<std::string> keys = {"round",    "members", "seed", "late-answers",
                                   "restarts", "aimed",   "order"};
  for (const auto& flag : kFlagsOfRound) keys.emplace_back(flag.first);
  for (const auto& count : kCountsOfRound) keys.emplace_back(count.first);
  in.RequireKeys(keys, {"round", "members", "seed"});
  const Json& json = in.json();
  const int nodes = in.Number("members", json["members"], kMostOfRound);
  const std::optional<uint64_t> seed = WholeNumber(json["seed"]);
  if (!seed) in.Expect("seed", "a whole number", json["seed"]);
  LeaderRound round = {.number = in.Number("round", json["round"], INT32_MAX), .seed = *seed};
  for (const auto& [name, flag] : kFlagsOfRound) {
    if (in.Find(name)) round.*flag = in.Flag(name);
  }
  for (const auto& [name, count] : kCountsOfRound) {
    const int least = count == &LeaderRound::writes ? 1 : 0;
    if (in.Find(name)) round.*count = in.Number(name, json[name], kMostOfRound, least);
  }
  if (const Json* late = in.Find("late-answers")) {
    round.late_answers =
        PlaceOfName<LeaderRound::LateAnswers>(in, "late-answers", *late, kLateAnswerNames);
  }
  for (const Json& crash : ListByMember(in, "restarts", nodes)) {
    round.restarts.push_back(PlaceOfName<CrashKind>(in, "restarts", crash, kCrashNames));
  }
  for (const Json& aim : ListByMember(in, "aimed", nodes)) {
    round.aimed.push_back(ReadAimedCrash(in.Part("aimed", aim)));
  }
  if (const Json* order = in.Find("order")) round.order = ReadFaultOrder(in.Part("order", *order));
  (*rounds)[{round.number, nodes}] = round;
}

}  // namespace

Json ToJson(const DrawnRounds& rounds) {
  Json list;
  for (const auto& [place, round] : rounds) list.push_back(RoundToJson(round, place.second));
  return list;
}

DrawnRounds ReadDrawnRounds(const Json& list) {
  if (!list.is_null() && !list.is_array()) throw UsageError(R"("drawn" must be a list of rounds)");
  DrawnRounds rounds;
  for (size_t i = 0; i < list.size(); ++i) {
    const auto quote = [](const Json& value) { return DumpJson(value); };
    ReadDrawnRound(JsonReader(list[i], Format("drawn[{}]", i), quote), &rounds);
  }
  return rounds;
}

}  // namespace cleave
