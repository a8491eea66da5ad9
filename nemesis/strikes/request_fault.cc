// See request_fault.h. The names in these tables are stored in users' schedules.
#include "nemesis/strikes/request_fault.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <optional>
#include <span>

#include "harness/base/format.h"
#include "harness/base/json_reader.h"
#include "harness/base/random.h"
#include "harness/base/words.h"
#include "harness/history/verdict_words.h"
#include "harness/run/generator.h"

namespace cleave {
namespace {

using enum RequestFault::Kind;

const std::vector<std::string>& NamesOfStrikes() {
  static const std::vector<std::string> names = {
      "hold-link",   "hold-inbound", "hold-all", "hold-pair", "hold-outbound", "isolate",
      "lose-answer", "stall",        "crash",    "crash-all", "absence"};
  return names;
}

const std::vector<std::string>& NamesOfDeaths() {
  static const std::vector<std::string> names = {"kill", "power-loss", "torn-power-loss"};
  return names;
}

std::string NameOfStruckNode(int node) { return Format("n{}", node + 1); }

struct StrikeTurn {
  RequestFault::Kind kind;
  bool overlaps = false;
};

/// A single fault leaves a quorum, which hides most bugs. So many strikes come while two nodes are
/// cut off from each other, and some hold all links, so that several requests time out together.
constexpr StrikeTurn kTurnsAgainstQuorums[] = {
    {kHoldPair, true}, {kCrash},        {kHoldInbound},    {kHoldAll},        {kHoldPair, true},
    {kLoseAnswer},     {kHoldOutbound}, {kHoldPair, true}, {kCrash},          {kHoldAll},
    {kHoldPair, true}, {kHoldLink},     {kAbsence},        {kHoldPair, true}, {kCrash},
    {kStall},          {kHoldAll},      {kHoldPair, true}, {kHoldOutbound},   {kIsolate},
    {kHoldPair, true}, {kCrash},        {kHoldAll},        {kHoldPair},       {kCrashAll}};

/// Without replicas, one fault stops a request. The other links stay open, so that competing
/// requests can overtake it.
constexpr StrikeTurn kTurnsAgainstSingleCopies[] = {
    {kHoldLink},   {kCrash},    {kHoldLink},     {kLoseAnswer},  {kHoldPair},
    {kAbsence},    {kHoldLink}, {kCrash},        {kHoldInbound}, {kHoldLink},
    {kCrashAll},   {kStall},    {kHoldLink},     {kAbsence},     {kHoldAll},
    {kLoseAnswer}, {kHoldLink}, {kHoldOutbound}, {kCrash},       {kHoldLink},
    {kAbsence},    {kIsolate},  {kHoldLink},     {kCrash},       {kLoseAnswer}};

/// The lengths of strikes, as shares of the store's longest timeout, which ends a request. A strike
/// should outlast an inner timeout, such as that of a retry or a lock, but usually not the request.
/// Most inner timeouts are not visible. 0 means: just longer than one that was observed.
constexpr std::array kSharesOfTimeout = {0.0, 0.4, 0.12, 0.0, 0.7, 0.35, 0.0, 0.5, 1.15, 0.0, 0.25};
constexpr int kMostMessagesOfRequest = 8;

std::vector<StrikeTurn> TurnsOn(const StrikeSpace& space) {
  std::vector<StrikeTurn> turns;
  using Turns = std::span<const StrikeTurn>;
  for (const StrikeTurn& turn :
       space.needs_each_link ? Turns(kTurnsAgainstSingleCopies) : Turns(kTurnsAgainstQuorums)) {
    const bool alone = turn.kind == kStall || turn.kind == kCrash;
    if (!RequestFault{.kind = turn.kind}.DoesWithout(space.without)) continue;
    if (alone || !space.pairs.empty()) turns.push_back(turn);
  }
  if (turns.empty()) turns.push_back({kHoldAll});
  return turns;
}

int64_t LengthOfStrike(const StrikeSpace& space, const StrikeTurn& turn, uint64_t place,
                       Random& random) {
  // An absence lasts several timeouts, so that locks expire and old versions are collected.
  constexpr double kFewestTimeoutsAway = 3, kMostTimeoutsAway = 4, kLongestAbsence = 15'000;
  const auto longest = static_cast<double>(space.timeouts_ms.back());
  if (turn.kind == kAbsence) {
    const double times = std::lerp(kFewestTimeoutsAway, kMostTimeoutsAway, random.Unit());
    return std::llround(std::min(times * longest, kLongestAbsence));
  }
  if (turn.kind == kLoseAnswer || turn.kind == kCrashAll) return 0;
  constexpr double kJustLonger = 1.4, kShareOfHiddenTimeout = 0.5, kShareOfFirstFault = 0.5;
  double length = kSharesOfTimeout[place % kSharesOfTimeout.size()] * longest;
  if (const size_t inner = space.timeouts_ms.size() - 1; length == 0 && inner > 0) {
    length = kJustLonger * static_cast<double>(space.timeouts_ms[random.Below(inner)]);
  } else if (length == 0) {
    length = kShareOfHiddenTimeout * longest;
  }
  // After a crash, the link should usually open again before the interrupted request times out.
  if (turn.kind == kCrash) length /= 2;
  if (turn.kind == kHoldPair) length = std::max(length, kShareOfFirstFault * longest);
  return std::max<int64_t>(1, std::llround(length * (0.85 + 0.3 * random.Unit())));
}

/// While two nodes are apart, all depends on the links from the others to those two.
std::vector<Link> LinksOfStrike(const StrikeSpace& space, const std::optional<Link>& apart) {
  std::vector<Link> links;
  const auto is_apart = [&](int node) { return node == apart->first || node == apart->second; };
  for (const Link& link : space.pairs) {
    if (apart && !is_apart(link.first) && is_apart(link.second)) links.push_back(link);
  }
  return links.empty() ? space.pairs : links;
}

size_t ReadNameOfStrike(const JsonReader& in, const std::string& key,
                        const std::vector<std::string>& names) {
  const std::string word = in.Text(key, names[0]);
  const auto found = std::ranges::find(names, word);
  if (found == names.end()) in.Fail(UnknownWord(key, word, names));
  return found - names.begin();
}

RequestFault ReadStrike(const JsonReader& in, int nodes) {
  constexpr int kMostMessages = 1000, kLongest = 600'000;
  in.RequireKeys(
      {"round", "strike", "between", "message", "ms", "delay-ms", "overlaps", "death", "seed"},
      {"strike", "between"});
  const auto number = [&in](const char* key, int most, int least) {
    return in.Find(key) == nullptr ? least : in.Number(key, *in.Find(key), most, least);
  };
  std::vector<std::string> names(nodes);
  for (int node = 0; node < nodes; ++node) names[node] = NameOfStruckNode(node);
  std::vector<int> pair;
  for (const std::string& name : in.Texts("between")) {
    pair.push_back(static_cast<int>(std::ranges::find(names, name) - names.begin()));
    if (pair.back() == nodes) in.Fail(UnknownWord("node", name, names));
  }
  if (pair.size() != 2) in.Fail(R"("between" must name two nodes)");
  return {.number = number("round", INT32_MAX, 0),
          .kind = static_cast<RequestFault::Kind>(ReadNameOfStrike(in, "strike", NamesOfStrikes())),
          .pair = {pair[0], pair[1]},
          .message = number("message", kMostMessages, 0),
          .ms = number("ms", kLongest, 0),
          .delay_ms = number("delay-ms", kLongest, 0),
          .overlaps = in.Flag("overlaps"),
          .death = static_cast<RequestFault::Death>(ReadNameOfStrike(in, "death", NamesOfDeaths())),
          .seed = static_cast<uint64_t>(number("seed", INT32_MAX, 0))};
}

}  // namespace

std::set<Link> RequestFault::Links(int nodes) const {
  const int from = sender(), to = receiver();
  const auto closes = [&](int a, int b) {
    switch (kind) {
      case kHoldLink: return a == from && b == to;
      case kHoldInbound: return b == to;
      case kHoldPair: return (a == from && b == to) || (a == to && b == from);
      case kHoldOutbound: return a == from;
      case kIsolate: return a == from || b == from;
      case kHoldAll:
      case kCrashAll: return true;
      case kLoseAnswer: return false;
      // The node must do no further step until the signal has reached it.
      case kStall:
      case kCrash:
      case kAbsence: return b == from;
    }
    return false;
  };
  std::set<Link> links;
  for (int a = 0; a < nodes; ++a) {
    for (int b = 0; b < nodes; ++b) {
      if (a != b && closes(a, b)) links.emplace(a, b);
    }
  }
  return links;
}

bool RequestFault::DoesWithout(const std::set<std::string>& ingredients) const {
  if (kind == kLoseAnswer) return !ingredients.contains("reset");
  if (kind == kStall) return !ingredients.contains("pause");
  if (kind == kAbsence && ingredients.contains("absence")) return false;
  return !Crashes() || !ingredients.contains("kill");
}

std::string RequestFault::When() const {
  if (message == 0) return "Right after a write was acknowledged";
  if (pair.first == pair.second) return "During a request";
  return Format("At message {} after a request, from {} to {}", message, NameOfStruckNode(sender()),
                NameOfStruckNode(receiver()));
}

std::string RequestFault::What() const {
  const std::string from = NameOfStruckNode(sender()), to = NameOfStruckNode(receiver());
  const std::string length = Duration(ms * kMillisecond), time = Format(" for {}", length);
  const std::string died = death == kKill ? " was killed" : " lost power";
  switch (kind) {
    case kHoldLink: return Format("the link from {} to {} was held{}", from, to, time);
    case kHoldInbound: return Format("all links to {} were held{}", to, time);
    case kHoldAll: return Format("all links were held{}", time);
    case kHoldPair: return Format("the links between {} and {} were held{}", from, to, time);
    case kHoldOutbound: return Format("all links from {} were held{}", from, time);
    case kIsolate: return Format("all links of {} were held{}", from, time);
    case kLoseAnswer: return Format("the answer of {} was lost", to);
    case kStall: return Format("{} was paused{}", from, time);
    case kCrashAll: return Format("every node{}, and restarted", died);
    case kAbsence: return Format("{}{}, and stayed down for up to {}", from, died, length);
    case kCrash: break;
  }
  if (from == to || ms == 0) return Format("{}{}, and restarted", from, died);
  return Format("{}{} and restarted, and its links with {} were held{}", from, died, to, time);
}

RequestFault DrawStrike(const StrikeSpace& space, int64_t number) {
  // Slow links stretch a request, but must stay far below each timeout.
  constexpr int64_t kDelaysPerTimeout = 100, kLongestDelay = 10;
  Random first = Random::For(space.seed, "turns");
  Random random = Random::For(space.seed, Format("strike {}", number));
  const std::vector<StrikeTurn> turns = TurnsOn(space);
  // A run may end within the first cycle, so it begins anywhere.
  const uint64_t place = first.Below(turns.size()) + number, cycle = place / turns.size();
  const bool probes = number == 0 && !space.pairs.empty();
  const StrikeTurn turn = probes ? StrikeTurn{kHoldPair} : turns[place % turns.size()];
  std::optional<Link> apart;
  if (number > 1 && turns[(place - 1) % turns.size()].overlaps && !turn.overlaps) {
    apart = DrawStrike(space, number - 1).pair;
  }
  // The offsets shift with each cycle, so that every kind meets every link, message and length.
  const auto shifted = [&] { return first.Below(1 << 20) + place % turns.size() + cycle; };
  RequestFault strike = {.number = number, .kind = turn.kind, .overlaps = turn.overlaps};
  strike.message = 1 + static_cast<int>(shifted() % kMostMessagesOfRequest);
  if (turn.kind == kAbsence || turn.kind == kCrashAll) strike.message = 0;
  const uint64_t link = shifted();
  if (!space.pairs.empty()) {
    // The links take turns in carrying the struck message, whichever node has got the request.
    const std::vector<Link> links = LinksOfStrike(space, apart);
    strike.pair = apart ? links[random.Below(links.size())] : links[link % links.size()];
    if (strike.message % 2 == 0) std::swap(strike.pair.first, strike.pair.second);
  }
  strike.ms = LengthOfStrike(space, turn, shifted(), random);
  if (!space.without.contains("delay") && !space.pairs.empty()) {
    strike.delay_ms =
        std::clamp<int64_t>(space.timeouts_ms[0] / kDelaysPerTimeout, 1, kLongestDelay);
  }
  if (strike.Crashes() && !space.without.contains("power-loss")) {
    strike.death = random.Chance(0.75) ? RequestFault::kPowerLoss : RequestFault::kTornPowerLoss;
  }
  strike.seed = random.Below(INT32_MAX);
  return strike;
}

Json ToJson(const std::vector<RequestFault>& strikes) {
  Json list = Json::array();
  for (const RequestFault& strike : strikes) {
    Json json = {{"round", strike.number}, {"strike", NamesOfStrikes().at(strike.kind)}};
    json["between"] =
        Json::array({NameOfStruckNode(strike.pair.first), NameOfStruckNode(strike.pair.second)});
    json.update({{"message", strike.message}, {"ms", strike.ms}, {"delay-ms", strike.delay_ms}});
    if (strike.overlaps) json["overlaps"] = true;
    if (strike.Crashes()) json["death"] = NamesOfDeaths().at(strike.death);
    json["seed"] = strike.seed;
    list.push_back(std::move(json));
  }
  return list;
}

std::vector<RequestFault> ReadRequestFaults(const Json& json, int nodes) {
  if (json.is_null()) return {};
  const JsonReader all(json, "the storm");
  if (!json.is_array() || json.empty()) all.Fail(R"("drawn" must list one or more strikes)");
  std::vector<RequestFault> strikes;
  for (const Json& one : json) {
    const int64_t place = std::ssize(strikes) + 1;
    strikes.push_back(ReadStrike(all.Part(Format("strike {}", place), one), nodes));
    if (strikes.back().number == 0) strikes.back().number = place;
  }
  return strikes;
}

}  // namespace cleave
