// See judge_assertions.h.
#include "harness/verdict/judge_assertions.h"

#include <map>
#include <set>

#include "harness/base/format.h"
#include "harness/history/verdict_words.h"
#include "harness/record/findings/causes.h"
#include "harness/record/recorded_assertion.h"

namespace cleave {
namespace {

using Assertions = std::vector<RecordedAssertion>;

/// Suites, replays and shrinking tell anomalies apart by their kind. The digest (FNV-1a) keeps
/// "a < b" and "a > b" apart, and must never change, because users store these ids.
std::string KindOfAssertion(const RecordedAssertion& assertion) {
  constexpr size_t kLongestWords = 60;
  uint32_t digest = 2166136261U;
  for (const unsigned char c : assertion.id) digest = (digest ^ c) * 16777619U;
  char hex[8];
  std::snprintf(hex, sizeof hex, "%04x", (digest ^ (digest >> 16)) & 0xffff);
  return AsId(Format("assertion {} {}", AsId(assertion.id).substr(0, kLongestWords), hex));
}

Anomaly AnomalyOfAssertion(const RecordedAssertion& failed) {
  Anomaly anomaly;
  anomaly.name = kAssertionFailed;
  anomaly.kind = KindOfAssertion(failed);
  anomaly.explanation = Format("{}, {} into the run.", failed.Failure(), Duration(failed.at.time));
  if (!failed.file.empty()) anomaly.explanation += Format("\nPlace: {}", failed.Place());
  if (!failed.details.empty()) anomaly.explanation += Format("\nDetails: {}", failed.details);
  anomaly.detail = {{"assertion", failed.id},
                    {"event", failed.at.position},
                    {"time", failed.at.time},
                    {"moment", failed.Failure()}};
  if (!failed.node.empty()) anomaly.detail["node"] = failed.node;
  return anomaly;
}

/// An assertion that failed on several nodes is listed once for each, because a fault that excuses
/// one node must not excuse the others.
void AddFailures(const Assertions& all, CheckResult* result) {
  for (const RecordedAssertion& one : all) {
    if (one.news != RecordedAssertion::kFailed) continue;
    if (one.excuse.empty()) {
      result->anomalies.push_back(AnomalyOfAssertion(one));
      if (result->anomalies.size() > 1) continue;
      result->verdict = Verdict::kInvalid;
      result->reason = one.Failure();
      result->data["consequence"] = one.node.empty()
                                        ? "The cause may be in the store or in your command."
                                        : "The server has broken a rule of its own.";
    } else if (!result->data.contains("warning")) {
      result->data["warning"] = Format("{}, which the fault {} excuses", one.Failure(), one.excuse);
    }
  }
  result->anomaly_count = result->anomalies.size();
}

/// What has become of one assertion.
struct AssertionSummary {
  const RecordedAssertion* first = nullptr;
  bool evaluated = false, held = false, failed = false;
  std::string excuse;

  /// Why it has shown nothing; "" if it has.
  std::string Gap() const {
    if (failed) return "";
    if (!excuse.empty()) return Format("the fault {} excuses its failure", excuse);
    if (held || first->kind == RecordedAssertion::kUnreachable) return "";
    return evaluated ? "never true" : "never reached";
  }
};

std::vector<AssertionSummary> SummariesOfAssertions(const Assertions& all) {
  std::map<std::pair<std::string, RecordedAssertion::Kind>, size_t> places;
  std::vector<AssertionSummary> summaries;
  for (const RecordedAssertion& one : all) {
    if (one.news == RecordedAssertion::kUnread) continue;
    const auto [place, fresh] = places.try_emplace({one.id, one.kind}, summaries.size());
    if (fresh) summaries.emplace_back().first = &one;
    AssertionSummary& summary = summaries[place->second];
    summary.evaluated = summary.evaluated || one.news != RecordedAssertion::kDeclared;
    summary.held = summary.held || one.news == RecordedAssertion::kHeld;
    summary.failed =
        summary.failed || (one.news == RecordedAssertion::kFailed && one.excuse.empty());
    if (!one.excuse.empty()) summary.excuse = one.excuse;
  }
  return summaries;
}

void AddWhatIsUnknown(const Assertions& all, CheckResult* result) {
  std::set<std::string> unread;
  std::map<std::string, bool> has_catalog;
  for (const RecordedAssertion& one : all) {
    if (one.news == RecordedAssertion::kUnread) {
      unread.insert(one.message);
    } else {
      has_catalog[one.node.empty() ? "your commands" : "the servers"] |=
          one.news == RecordedAssertion::kDeclared;
    }
  }
  for (const std::string& why : unread)
    result->unchecked.push_back({CheckEnding::kUnfinished, "some assertions", why});
  for (const auto& [who, has] : has_catalog) {
    if (has) continue;
    result->unchecked.push_back({CheckEnding::kDoesNotApply,
                                 Format("whether {} have assertions that were never reached", who),
                                 "they have declared no catalog"});
  }
}

}  // namespace

std::optional<CheckResult> JudgeAssertions(const RunFacts& facts) {
  constexpr size_t kMostListedGaps = 20;
  const Assertions all = AssertionsOf(facts.run.history);
  if (all.empty()) return std::nullopt;
  CheckResult result;
  result.data = {{"reached", Json::array()}, {"not-checked", Json::array()}};
  const std::vector<AssertionSummary> summaries = SummariesOfAssertions(all);
  size_t gaps = 0;
  for (const AssertionSummary& summary : summaries) {
    const RecordedAssertion& one = *summary.first;
    if (summary.held && one.kind != RecordedAssertion::kAlways)
      result.data["reached"].push_back(one.id);
    if (summary.Gap().empty()) continue;
    result.data["not-checked"].push_back(one.id);
    if (++gaps > kMostListedGaps) continue;
    result.unchecked.push_back({CheckEnding::kDoesNotApply, one.Name(), summary.Gap()});
  }
  if (gaps > kMostListedGaps) {
    result.unchecked.push_back({CheckEnding::kDoesNotApply,
                                CountOf(gaps - kMostListedGaps, "more assertion"),
                                "results.json lists them"});
  }
  AddWhatIsUnknown(all, &result);
  result.applies = gaps < summaries.size();
  result.reason = Format("{} of {} held", Grouped(summaries.size() - gaps),
                         CountOf(summaries.size(), "assertion"));
  if (const auto unread = std::ranges::find_if(all, &RecordedAssertion::MayHideFailure);
      unread != all.end()) {
    result.applies = true;
    result.verdict = Verdict::kUnknown;
    result.reason =
        Format("an assertion of {} may have failed, because {}",
               unread->node.empty() ? unread->command : Format("the server of {}", unread->node),
               unread->message);
  }
  AddFailures(all, &result);
  return result;
}

}  // namespace cleave
