// Measures how long the store did not answer, for each node and during each fault.
#include <algorithm>
#include <map>
#include <unordered_set>

#include "checkers/run/failovers.h"
#include "checkers/run/fault_latency.h"
#include "checkers/run/key_outages.h"
#include "checkers/run/run_checkers.h"
#include "checkers/run/service_times.h"
#include "checkers/run/write_times.h"
#include "checkers/words.h"
#include "harness/history/run_course.h"
#include "harness/history/verdict_words.h"
#include "harness/history/work_marks.h"

namespace cleave {
namespace {

constexpr size_t kMostFaults = 15'000;  // a night has thousands
// A shorter fault, such as one that the end of the run cut off, says nothing if nothing succeeded:
// a store needs as long to elect a leader.
constexpr int64_t kShortestSilence = 1'000'000'000;

bool WasInForce(const FaultSpan& fault) {
  return !fault.refused && !(fault.failed && fault.effective == false) &&
         fault.begun.time != kNoTime;
}

/// An injection such as a switchover may return only when the outage is over.
int64_t AskedAt(const Strike& strike) {
  return strike.span->asked.time != kNoTime ? strike.span->asked.time : strike.begun;
}

/// When the fault stopped; `end` if it never did.
int64_t StopOf(const FaultSpan& fault, int64_t end) {
  return fault.stopped.time != kNoTime ? fault.stopped.time : end;
}

/// Begins with the faults during which nothing succeeded. The store may be right to stop, but
/// nobody should believe that it was tested under these faults.
std::string Reason(const std::vector<FaultSpan>& spans, const ServiceTimes& all,
                   int64_t longest_gap, int64_t end) {
  std::map<std::string, uint64_t> kinds;
  uint64_t faults = 0, silent = 0, storms = 0;
  int64_t time = 0, until = INT64_MIN;  // faults may overlap
  for (const FaultSpan& span : spans) {
    if (!WasInForce(span)) continue;
    ++faults;
    storms += span.fault == "storm";
    const int64_t begun = span.begun.time, stopped = StopOf(span, end);
    if (stopped - begun < kShortestSilence || all.FirstAnswerSince(begun) <= stopped) continue;
    ++silent;
    ++kinds[span.fault];
    time += std::max<int64_t>(0, stopped - std::max(begun, until));
    until = std::max(until, stopped);
  }
  const std::string gap = "the longest downtime was " + Duration(longest_gap);
  const std::string of_storms = storms > 0 ? ", counting each storm as one" : "";
  if (silent == 0) return gap + ", through " + NumberOf("fault", faults) + of_storms;
  std::string by_kind;
  for (const auto& [kind, count] : kinds) {
    by_kind += (by_kind.empty() ? "" : ", ") + std::to_string(count) + " " + kind;
  }
  return "nothing succeeded during " + std::to_string(silent) + " of " + NumberOf("fault", faults) +
         " (" + by_kind + "), " + Duration(time) + " in all; " + gap;
}

/// Silence counts until the clients stop, because a store that is not asked cannot answer. But a
/// store that never comes back is also down while the run waits for it. `last` is the time of the
/// clients' last event.
int64_t EndOfAsking(const History& history, const ServiceTimes& all, int64_t begin, int64_t last) {
  const int64_t stopped = history.course().phases.clients_stopped;
  if (stopped == kNoTime) return last;
  int64_t dead = history.times().back().call > stopped ? last : kNoTime;  // final reads
  for (const RecordedExit& exit : history.course().exits) dead = std::max(dead, exit.time);
  const bool for_good = dead > stopped && all.FirstAnswerSince(stopped) == kNotInTheRun;
  return std::max(begin, for_good ? dead : std::min(stopped, last));
}

double Ms(int64_t nanoseconds) { return static_cast<double>(nanoseconds) / 1e6; }

/// The time from `from` to `to`; null if `to` is not in the run, or after `until`.
Json Elapsed(int64_t from, int64_t to, int64_t until = kNotInTheRun - 1) {
  return to > until ? Json() : Json(Ms(to - from));
}

/// Whether only the leader answers, and has changed. Its predecessor then never answers again.
bool OnlyLeadersAnswer(const History& history, const std::vector<ServiceTimes>& nodes,
                       const std::vector<FaultSpan>& spans) {
  const auto served = [&](const ServiceTimes& node) {
    return node.ServedBefore(spans[0].asked.time);
  };
  return !spans.empty() && std::count_if(nodes.begin() + 1, nodes.end(), served) == 1 &&
         history.course().leaders.named().size() > 1;
}

/// When every node that had served before the fault had served again.
int64_t AllServedAgain(std::span<const ServiceTimes> nodes, int64_t begun, int64_t healed) {
  int64_t last = nodes[0].FirstAnswerSince(healed);
  for (size_t n = 1; n < nodes.size(); ++n) {
    if (nodes[n].ServedBefore(begun)) last = std::max(last, nodes[n].FirstAnswerSince(healed));
  }
  return last;
}

/// The faults that were in force, with what the figures need to know of each.
std::vector<Strike> Strikes(const std::vector<FaultSpan>& spans,
                            std::span<const ServiceTimes> nodes, int64_t end) {
  std::vector<Strike> strikes;
  for (const FaultSpan& span : spans) {
    if (!WasInForce(span)) continue;
    Strike& strike = strikes.emplace_back();
    strike.span = &span;
    strike.begun = span.begun.time;
    strike.stopped = std::max(strike.begun, StopOf(span, end));
    const bool healed = span.healed.time != kNoTime;
    strike.healed = healed ? span.healed.time : strike.stopped;
    strike.well = healed ? AllServedAgain(nodes, strike.begun, strike.healed) : kNotInTheRun;
  }
  int64_t healed = INT64_MIN;  // the last of the earlier ones
  for (size_t i = 0; i < strikes.size(); ++i) {
    Strike& strike = strikes[i];
    if (i + 1 < strikes.size()) strike.next = strikes[i + 1].begun;
    strike.alone = healed <= strike.begun && strike.healed <= strike.next;
    healed = std::max(healed, strike.healed);
  }
  return strikes;
}

/// What clients of one node noticed, or of any node.
Json NoticedJson(const Strike& strike, const ServiceTimes& node, int64_t well, int64_t until) {
  const bool has_heal = strike.span->healed.time != kNoTime;
  const int64_t again = has_heal ? node.FirstAnswerSince(strike.healed) : kNotInTheRun;
  const int64_t end = std::min(well == 0 ? again : well, until);
  return {
      {"first-error-ms", Elapsed(strike.begun, node.FirstErrorSince(strike.begun), strike.healed)},
      {"recovery-ms", Elapsed(strike.healed, again)},
      {"longest-gap-ms", Ms(node.LongestSilence(AskedAt(strike), end).length)}};
}

Json FaultJson(const Strike& strike, const std::vector<ServiceTimes>& nodes,
               std::span<const std::string> names, int64_t end) {
  const FaultSpan& fault = *strike.span;
  // What happens under the next fault is not the doing of this one.
  const int64_t until = strike.alone ? std::min(end, strike.next) : end;
  Json json = NoticedJson(strike, nodes[0], strike.well, until);
  json["fault"] = fault.fault;
  json["event"] = fault.begun.position;
  json["at-ms"] = Ms(strike.begun);
  json["lasted-ms"] =
      Elapsed(strike.begun, fault.stopped.time == kNoTime ? kNotInTheRun : strike.stopped);
  json["effective"] = fault.effective == true;
  if (fault.action) json["action"] = true;
  json["touched"] = fault.nodes;
  json["alone"] = strike.alone;
  json["first-ok-ms"] =
      Elapsed(strike.begun, nodes[0].FirstAnswerSince(strike.begun), strike.stopped);
  json["all-recovered-ms"] = Elapsed(strike.healed, strike.well);
  json["nodes"] = Json::object();
  for (size_t n = 1; n < nodes.size(); ++n) {
    json["nodes"][names[n]] = NoticedJson(strike, nodes[n], 0, until);
  }
  return json;
}

/// A store may go on serving reads while it takes no writes, as under synchronous replication. It
/// may also serve all but one shard.
void AddWriteGaps(const History& history, const std::vector<Strike>& strikes, int64_t any_gap,
                  CheckResult* result) {
  const OkTimes writes(history, true);
  if (writes.empty()) return;
  const KeyOutages keys(history, true);
  Json& faults = result->data["faults"];
  for (size_t i = 0; i < faults.size(); ++i) {
    const auto next = std::ranges::upper_bound(strikes.begin() + std::ptrdiff_t(i) + 1,
                                               strikes.end(), strikes[i].healed, {}, AskedAt);
    const int64_t until = next == strikes.end() ? INT64_MAX : AskedAt(*next);
    faults[i]["write-gap-ms"] = Ms(std::max(writes.Longest(AskedAt(strikes[i]), until).length,
                                            keys.Longest(AskedAt(strikes[i]), until).length));
  }
  const int64_t gap = writes.Longest(INT64_MIN, INT64_MAX).length;
  const Outage of_key = keys.Longest(INT64_MIN, INT64_MAX);
  result->data["write-gap-ms"] = Ms(std::max(gap, of_key.length));
  if (of_key.length > gap) {
    result->data["write-gap-key"] = of_key.key;
    result->reason += "; some keys, such as " + of_key.key + ", took no write for " +
                      Duration(of_key.length);
  }
  if (strikes.empty() || gap < any_gap + 2 * kShortestSilence) return;
  result->reason += "; no write was acknowledged for " + Duration(gap);
}

/// The times in which accepted jobs waited, and none ran. Their clients notice nothing of that.
std::vector<Silence> StallsOfJobs(const History& history, int64_t end) {
  std::vector<Silence> stalls;
  if (history.course().Marks({kWorkMark}).empty()) return stalls;
  std::vector<std::pair<int64_t, const Operation*>> events;
  for (size_t i = 0; i < history.operations().size(); ++i) {
    const Operation& op = history.operations()[i];
    if (op.outcome == Outcome::kOk && (op.function == kEnqueue || op.function == kDequeue))
      events.emplace_back(history.times()[i].ret, &op);
  }
  std::ranges::sort(events);
  std::unordered_set<ValueId> run;
  int64_t since = kNoTime;  // An older job may be lost, so only the next one counts after a run.
  const auto close = [&](int64_t time) {
    if (since != kNoTime) stalls.push_back({.begin = since, .length = time - since});
    since = kNoTime;
  };
  for (const auto& [time, op] : events) {
    if (time > end) break;
    if (op->function == kDequeue) {
      run.insert(op->output);
      close(time);
    } else if (since == kNoTime && !run.contains(op->input)) {
      since = time;
    }
  }
  close(end);
  return stalls;
}

/// Cleave opens no more connections to a user's store while many of its sessions hang there.
std::string OwnRefusals(const History& history) {
  const ValueTable& values = history.values();
  const ValueId symbol = values.FindString("sessions-hang");
  if (symbol == kNoValue) return "";
  const auto refused = std::ranges::count_if(history.errors(), [&](ValueId error) {
    return values.IsList(error) && std::ranges::count(values.Elements(error), symbol) > 0;
  });
  if (2 * refused <=
      std::ranges::count(history.operations(), Outcome::kFail, &Operation::outcome)) {
    return "";
  }
  return "; Cleave itself held back " + NumberOf("operation", refused) +
         " while writes hung, so reads may have been possible";
}

}  // namespace

CheckResult CheckAvailability(const History& history, const CheckOptions&) {
  CheckResult result;
  result.checker = "availability";
  const auto ops = history.operations();
  std::vector<ServiceTimes> nodes;  // 0 stands for all nodes
  for (size_t n = 0; n < history.node_names().size(); ++n) nodes.emplace_back(history, n);
  int64_t begin = INT64_MAX, end = INT64_MIN;
  for (size_t i = 0; i < ops.size(); ++i) {
    const Times& t = history.times()[i];
    if (t.call == kNoTime) continue;
    begin = std::min(begin, t.call);
    end = std::max({end, t.call, t.ret});
    if (t.ret == kNoTime) continue;
    const uint16_t own = history.nodes()[i];
    for (const uint16_t n : {uint16_t{0}, own}) {
      nodes[n].Add(i);
      if (own == 0) break;
    }
  }
  if (begin > end) {
    result.reason = "no operation has a time";
    return result;
  }
  for (ServiceTimes& node : nodes) node.Sort();
  begin = std::clamp(history.course().phases.clients_started, begin,
                     end);  // Until then the store was not asked.
  end = EndOfAsking(history, nodes[0], begin, end);
  const std::vector<FaultSpan>& spans = history.course().faults;
  const size_t awaited = OnlyLeadersAnswer(history, nodes, spans) ? 1 : nodes.size();
  const std::vector<Strike> strikes = Strikes(spans, std::span(nodes).first(awaited), end);
  Json faults = Json::array();
  for (size_t i = 0; i < strikes.size() && i < kMostFaults; ++i) {
    faults.push_back(FaultJson(strikes[i], nodes, history.node_names(), end));
  }
  Json by_node = Json::object();
  for (size_t n = 1; n < nodes.size(); ++n) {
    const Silence gap = nodes[n].LongestSilence(begin, end);
    by_node[history.node_names()[n]] = {{"ok", nodes[n].answers().size()},
                                        {"not-ok", nodes[n].errors()},
                                        {"longest-gap-ms", Ms(gap.length)},
                                        {"gap-begins-ms", Ms(gap.begin)}};
  }
  const std::vector<int64_t>& answers = nodes[0].answers();
  Silence gap = nodes[0].LongestSilence(begin, end);
  bool of_jobs = false;
  for (const Silence& stall : StallsOfJobs(history, end)) {
    of_jobs = of_jobs || stall.length > gap.length;
    if (stall.length > gap.length) gap = stall;
    // It belongs to the last fault that began before its end.
    const size_t i = std::ranges::lower_bound(strikes, stall.begin + stall.length, {}, AskedAt) -
                     strikes.begin();
    if (i == 0 || i > faults.size() || stall.begin > strikes[i - 1].well) continue;
    Json& longest = faults[i - 1]["longest-gap-ms"];
    longest = std::max(longest.get<double>(), Ms(stall.length));
  }
  result.data = {
      {"longest-gap-ms", Ms(gap.length)},
      {"gap-begins-ms", Ms(gap.begin)},
      {"asked-ms", Ms(end - begin)},
      {"answers", std::upper_bound(answers.begin(), answers.end(), end) - answers.begin()},
      {"served-share", nodes[0].ServedShare(begin, end)},
      {"latency-ms", nullptr},
      {"by-node", std::move(by_node)},
      {"faults", std::move(faults)}};
  result.reason = Reason(spans, nodes[0], gap.length, end);
  if (of_jobs) result.reason += "; accepted jobs waited that long, and none ran";
  if (strikes.size() > kMostFaults) {
    result.reason += "; only the first " + NumberOf("fault", kMostFaults) + " have figures";
  }
  nodes.clear();  // makes room for the latencies
  AddWriteGaps(history, strikes, gap.length, &result);
  result.reason += OwnRefusals(history);
  result.data["latency-ms"] = LatencyByFault(history, end, strikes);
  return result;
}

}  // namespace cleave
