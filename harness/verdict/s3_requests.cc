// See s3_requests.h. An anomaly cites the few operations that prove it, so telling those in their
// order fits every kind of anomaly.
#include "harness/verdict/s3_requests.h"

#include <algorithm>
#include <map>
#include <set>

#include "checkers/run/commonest_error.h"
#include "checkers/run/creates.h"
#include "checkers/shapes/forms.h"
#include "harness/base/format.h"
#include "harness/base/words.h"
#include "harness/history/checks.h"
#include "harness/history/verdict_words.h"
#include "harness/record/refused_requests.h"
#include "harness/verdict/s3_answers.h"

namespace cleave {
namespace {

class S3Requests {
 public:
  S3Requests(const History& history, const TestOptions& options, bool of_folders)
      : history_(history), answers_(history, options), of_folders_(of_folders) {}

  bool IsCalledUnsupported(const Operation& op) const {
    return op.outcome == Outcome::kFail &&
           (answers_.Error(op) == "not-supported" || answers_.Error(op) == "malformed-request");
  }

  /// "PUT with If-Match".
  std::string KindOf(const Operation& op) const {
    if (op.function == kRead) return of_folders_ ? "ListObjectsV2" : "GET";
    if (op.function == kWrite || op.function == kAdd) return Put(op);
    if (op.function != kCas) return "DELETE";
    return Put(op) + (IsCasFromNull(history_, op) ? " with If-None-Match: *" : " with If-Match");
  }

  /// In their order. A refusal alone does not show what is wrong, so it gets the change before it.
  std::vector<uint32_t> ToTell(const Anomaly& anomaly) const {
    std::vector<uint32_t> cited = anomaly.operations;
    std::ranges::sort(cited);
    const auto ops = history_.operations();
    const Operation& refused = ops[cited[0]];
    if (cited.size() > 1 || !refused.mismatch) return cited;
    for (uint32_t i = cited[0]; i-- > 0;) {
      const bool changes = ops[i].outcome == Outcome::kOk && ops[i].function != kRead;
      if (changes && ops[i].key == refused.key && ops[i].ret < refused.call) return {i, cited[0]};
    }
    return cited;
  }

  std::string Tell(const std::vector<uint32_t>& cited, const Json& detail) const {
    constexpr size_t kMostTold = 4;
    if (cited.size() > kMostTold) {
      std::set<std::string> kinds;
      for (const uint32_t i : cited) kinds.insert(KindOf(history_.operations()[i]));
      return Format("No order of {} for {} explains their answers ({}).",
                    CountOf(cited.size(), "request"), ObjectOf(history_.operations()[cited[0]]),
                    Join({kinds.begin(), kinds.end()}));
    }
    std::vector<std::string> sentences;
    for (size_t n = 0; n < cited.size(); ++n) {
      sentences.push_back(
          Format("{}{}.", n == 0 ? "" : When(cited[n - 1], cited[n]), Answer(cited[n], detail)));
    }
    return Join(sentences, " ");
  }

  /// Pictures and tables name a conditional PUT as the sentences do, and not as a cas.
  void LabelConditions(Anomaly* anomaly) const {
    for (const uint32_t i : anomaly->operations) {
      const Operation& op = history_.operations()[i];
      if (op.function != kCas || op.has_observed) continue;
      const auto change = history_.values().Elements(op.input);
      std::string label =
          Format("{} {} {}, {}", Put(op), ObjectOf(op), Text(change[1]),
                 change[0] == kNull ? "If-None-Match" : Format("If-Match {}", Text(change[0])));
      if (op.outcome == Outcome::kFail) label += " (refused)";
      if (op.outcome == Outcome::kInfo) label += " (unknown outcome)";
      anomaly->detail["labels"][std::to_string(op.call)] = label;
    }
  }

 private:
  std::string Put(const Operation& op) const {
    return answers_.InParts(op) ? "CompleteMultipartUpload" : "PUT";
  }

  std::string Text(ValueId value) const { return history_.values().ToShortText(value); }

  std::string ObjectOf(const Operation& op) const {
    const std::string key = std::string(WordOf(history_.values(), history_.keys()[op.key]));
    return !of_folders_ ? key : Format("{}/{}", key, op.function == kRead ? "" : Text(op.input));
  }

  std::string When(uint32_t before, uint32_t op) const {
    if (history_.operations()[before].ret > history_.operations()[op].call) return "Meanwhile, ";
    return Format("{} later, ", Duration(history_.times()[op].call - history_.times()[before].ret));
  }

  std::string Request(const Operation& op) const {
    if (op.function == kWrite)
      return Format("a {} of {} to {}", Put(op), Text(op.input), ObjectOf(op));
    if (op.function != kCas) return Format("a {} of {}", KindOf(op), ObjectOf(op));
    const auto change = history_.values().Elements(op.input);
    return Format("a {} of {} to {} with {}", Put(op), Text(change[1]), ObjectOf(op),
                  change[0] == kNull ? "If-None-Match: *"
                                     : Format("If-Match and the ETag of {}", Text(change[0])));
  }

  std::string Answer(uint32_t i, const Json& detail) const {
    const Operation& op = history_.operations()[i];
    const std::string node = history_.node_names()[history_.nodes()[i]];
    if (op.function == kRead && of_folders_) {
      if (!detail.contains("element")) return Format("{} never finished {}", node, Request(op));
      const bool has = HasElement(history_, i, detail).value_or(false);
      return Format("{} answered {} {} {}{}", node, Request(op), has ? "with" : "without",
                    ObjectOf(op), DumpJson(At(detail, "element")));
    }
    // A client that lacks the ETag for a cas asks for it.
    if (op.function == kRead || op.has_observed) {
      return Format("{} answered a GET of {} with {}", node, ObjectOf(op),
                    op.output == kNull ? "NoSuchKey" : Text(op.output));
    }
    if (op.outcome == Outcome::kInfo) return Format("{} left {} open", node, Request(op));
    return node + (op.outcome == Outcome::kOk ? " accepted " : " refused ") + Request(op) +
           (op.mismatch ? ", as if that condition were false" : "");
  }

  const History& history_;
  const S3Answers answers_;
  const bool of_folders_;
};

std::string RefusedKindOfRequest(const History& history, const S3Requests& requests) {
  std::set<std::string> refused, taken;
  for (const Operation& op : history.operations()) {
    if (op.outcome == Outcome::kOk) taken.insert(requests.KindOf(op));
    if (requests.IsCalledUnsupported(op)) refused.insert(requests.KindOf(op));
  }
  for (const std::string& kind : refused) {
    if (taken.contains(kind)) continue;
    const auto same = [&](const Operation& op) {
      return requests.IsCalledUnsupported(op) && requests.KindOf(op) == kind;
    };
    return Format("The store took no {}{}.", kind, QuoteCommonestError(history, same));
  }
  return "";
}

void TellAnomalies(const History& history, const S3Requests& requests, CheckResult* result) {
  const auto is_of_one_key = [&](uint32_t i) { return history.operations()[i].key != kNoKey; };
  for (Anomaly& anomaly : result->anomalies) {
    if (anomaly.operations.empty() || !std::ranges::all_of(anomaly.operations, is_of_one_key))
      continue;
    const std::vector<uint32_t> cited = requests.ToTell(anomaly);
    const std::string told = requests.Tell(cited, anomaly.detail);
    // One answer alone does not show what is wrong with it.
    anomaly.explanation = told + (cited.size() == 1 ? " " : "\n") + anomaly.explanation;
    requests.LabelConditions(&anomaly);
    if (anomaly.detail.contains("story")) anomaly.detail["story"].erase("brief");
  }
}

}  // namespace

void TellInS3Requests(const History& history, const TestOptions& options,
                      std::vector<CheckResult>* results) {
  // Other checkers judge workloads whose operation is several requests, or the end of a run.
  const std::set<std::string> told = {"linearizable", "read-after-write", "conditions", "listing"};
  bool first = true;
  for (CheckResult& result : *results) {
    if (!told.contains(result.checker)) continue;
    const S3Requests requests(history, options,
                              CheckNamed(result.checker).Has(CheckInfo::kListings));
    const std::string refused = first ? RefusedKindOfRequest(history, requests) : "";
    if (!refused.empty()) result.data[kRefusedRequests] = refused;
    first = false;
    TellAnomalies(history, requests, &result);
  }
}

}  // namespace cleave
