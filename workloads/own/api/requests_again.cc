// See requests_again.h. A round sends the sample through one client, in its order. At the end, one
// last request carries the refused kinds into the history, for the judge. They may be none.
#include "workloads/own/api/requests_again.h"

#include <algorithm>

#include "checkers/run/commonest_error.h"
#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/base/words.h"
#include "harness/history/run_course.h"
#include "harness/history/verdict_words.h"
#include "harness/run/clients/answers.h"
#include "harness/run/generators/generator_parts.h"

namespace cleave {
namespace {

constexpr size_t kMostSampled = 100, kMostSampledScopes = 10;
/// The rounds take their scopes from the last of the 500, which few workloads reach.
constexpr size_t kLastScope = 499, kRoundsWithFreshScopes = 20;
/// A few kinds may fail for good, such as the compaction up to a revision.
constexpr size_t kOneRefusedIn = 5;
/// With fewer successes before the first fault, the shares of the kinds are chance.
constexpr size_t kFewestCalmSuccesses = 20;
constexpr int64_t kBetweenSamples = 250 * kMillisecond;

/// Without its numbers, which differ from scope to scope.
std::string RejectionOf(const Event& event) {
  std::string text = DumpJson(event.error);
  std::erase_if(text, [](unsigned char c) { return std::isdigit(c) != 0; });
  return text;
}

std::set<std::string> ManyUnserved(const std::map<std::string, size_t>& counts,
                                   const std::set<std::string>& served) {
  std::set<std::string> kinds;
  size_t all = 0, refused = 0;
  for (const auto& [kind, count] : counts) {
    all += count;
    if (served.contains(kind)) continue;
    refused += count;
    kinds.insert(kind);
  }
  return refused * kOneRefusedIn >= all ? kinds : std::set<std::string>();
}

Json RequestOf(const History& history, const Operation& op) {
  const bool request = op.input != kNoValue && history.FunctionName(op.function) == "request";
  return request ? history.values().ToJson(op.input) : Json();
}

/// Whether the repeated requests began, and did not come to their last one.
bool RoundsWereCutShort(const History& history) {
  const auto ops = history.operations();
  const Position final = FinalPhase(history);
  for (size_t i = ops.size(); i-- > 0 && ops[i].call > final;) {
    const Json request = RequestOf(history, ops[i]);
    if (request.contains("round")) return !request.contains("refused");
  }
  return false;
}

}  // namespace

void RequestsAgain::AfterFault() {
  served_.clear();
  if (!succeeded_calmly_) succeeded_calmly_ = succeeded_;
}

bool RequestsAgain::Take(const Event& event) {
  if (event.f != "request") return false;
  if (event.type == EventType::kInvoke) {
    open_[event.process].emplace(event.value);
    done_ = done_ || event.value.contains("refused");
    return event.value.contains("again");
  }
  const auto call = open_.extract(event.process);
  if (!call) return false;
  const Json request = call.mapped().value_or(Json());
  const bool own = request.contains("again");
  const std::string kind = TextAt(request, "kind");
  if (event.type == EventType::kOk) {
    served_.insert(kind);
    usual_.merge(pending_[kind]);
  } else if (StoreAnswered(event) && !own) {
    pending_[kind].insert(RejectionOf(event));
  } else if (StoreAnswered(event) && usual_.contains(RejectionOf(event))) {
    served_.insert(kind);
  }
  // A request without an answer may have made what the next ones need.
  if (event.type != EventType::kFail && !own) Remember(request, event.type == EventType::kOk);
  if (own) TakeOwn(event);
  return own;
}

void RequestsAgain::Remember(const Json& request, bool ok) {
  if (sample_.size() == kMostSampled || begin_) return;
  const std::string scope = TextAt(request, "scope");
  if (!std::ranges::contains(scopes_, scope)) {
    if (scopes_.size() == kMostSampledScopes) return;
    scopes_.push_back(scope);
  }
  sample_.push_back({scope, TextAt(request, "kind"), TextAt(request, "text")});
  if (ok && sample_.back().kind != kBeginKind) ++succeeded_[sample_.back().kind];
}

void RequestsAgain::TakeOwn(const Event& event) {
  const bool answered = StoreAnswered(event);
  asked_ = true;
  if (done_ || (answered && ++place_ < sample_.size())) return;
  // The recovery judges a store that answers nothing.
  silent_rounds_ = answered ? 0 : silent_rounds_ + 1;
  done_ = silent_rounds_ > threads_;
  // Each node gets its turn, because only one of them may take writes.
  const bool late = event.time - begin_.value_or(0) >= patience_;
  last_ = answered && late && std::cmp_greater_equal(round_ + 1, threads_);
  place_ = 0;
  if (last_) return;
  ++round_;
  paused_until_ = event.time + kBetweenSamples;
}

std::set<std::string> RequestsAgain::Refused() const {
  std::set<std::string> kinds = ManyUnserved(succeeded_, served_);
  if (!kinds.empty() || !succeeded_calmly_) return kinds;
  size_t calm = 0;
  for (const auto& [kind, count] : *succeeded_calmly_) calm += count;
  return calm < kFewestCalmSuccesses ? kinds : ManyUnserved(*succeeded_calmly_, served_);
}

Step RequestsAgain::Next(const Context& context, const GeneratorPtr& self) const {
  if (!begin_) begin_ = context.time;
  const std::set<std::string> refused = Refused();
  if (done_ || (refused.empty() && !asked_)) return gen::Done();
  const auto thread = static_cast<int32_t>(round_ % threads_);
  if (!std::ranges::binary_search(context.free, thread)) return gen::Pending(self);
  const auto is_refused = [&refused](const ApiRequest& one) { return refused.contains(one.kind); };
  const bool accuses = last_ && !refused.empty();
  const ApiRequest& earlier =
      accuses ? *std::ranges::find_if(sample_, is_refused) : sample_[place_];
  const size_t number = std::ranges::find(scopes_, earlier.scope) - scopes_.begin();
  const ApiRequest next = MovedToScope(
      earlier, kLastScope - (round_ % kRoundsWithFreshScopes * kMostSampledScopes) - number);
  Json value = {{"kind", next.kind}, {"text", next.text}, {"scope", next.scope}, {"again", true}};
  value["round"] = round_;
  if (last_ || refused.empty()) value["refused"] = refused;
  Step step = gen::Emit(context, MakeOp("request", value, next.scope), self, paused_until_);
  step.thread = thread;
  return step;
}

std::string RefusedAfterFaults(const History& history) {
  const auto ops = history.operations();
  const Position final = FinalPhase(history);
  for (size_t i = ops.size(); i-- > 0 && ops[i].call > final;) {
    if (ops[i].input == kNoValue || ops[i].outcome == Outcome::kOk) continue;
    const Json request = history.values().ToJson(ops[i].input);
    std::vector<std::string> kinds;
    for (const Json& kind : ListAt(request, "refused")) {
      if (kind.is_string()) kinds.push_back(kind);
    }
    if (kinds.empty()) continue;
    const auto at_end = [final](const Operation& op) { return op.call > final; };
    return Format("no node accepted the requests {}, which had succeeded before{}",
                  Shorten(Join(kinds), 200), QuoteCommonestError(history, at_end));
  }
  return "";
}

std::string WhyRequestsProveNothing(const History& history) {
  if (RoundsWereCutShort(history)) {
    return "the time ended before the store had accepted its earlier requests again";
  }
  const std::vector<FaultSpan>& faults = history.course().faults;
  if (faults.empty()) return "";
  const FaultSpan& first = faults.front();
  size_t calm = 0;
  std::map<std::string, size_t> later;  // requests by kind, once the first fault was over
  std::set<std::string> served;
  for (const Operation& op : history.operations()) {
    const bool before = op.ret < first.asked.position;
    if (!before && (op.call < first.last() || op.outcome == Outcome::kInfo)) continue;
    const std::string kind = TextAt(RequestOf(history, op), "kind");
    if (kind.empty() || kind == kBeginKind) continue;
    calm += before && op.outcome == Outcome::kOk;
    if (calm >= kFewestCalmSuccesses) return "";
    if (before) continue;
    ++later[kind];
    if (op.outcome == Outcome::kOk) served.insert(kind);
  }
  const std::set<std::string> refused = ManyUnserved(later, served);
  if (refused.empty()) return "";
  return Format(
      "the store has accepted none of the requests {} since the first fault, and only {} had "
      "succeeded before it: too few to tell whether it should. Begin the faults later",
      Shorten(Join(std::vector(refused.begin(), refused.end())), 200), CountOf(calm, "request"));
}

}  // namespace cleave
