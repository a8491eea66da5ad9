// See s3_evidence.h.
#include "harness/verdict/s3_evidence.h"

#include <algorithm>
#include <map>

#include "checkers/run/commonest_error.h"
#include "checkers/run/creates.h"
#include "harness/base/format.h"
#include "harness/history/run_course.h"
#include "harness/history/verdict_words.h"
#include "harness/record/refused_requests.h"

namespace cleave {
namespace {

void DoubtS3Result(std::string why, CheckResult* result) {
  if (result->verdict != Verdict::kValid) return;
  result->verdict = Verdict::kUnknown;
  result->reason = std::move(why);
}

/// The store's own answers to conditional PUTs. A comparison inside the client is none.
struct AnswersToConditions {
  uint64_t sent = 0, accepted = 0, refused = 0;
  /// Conditions that one PUT has met while a rival was under way, and that another has failed.
  uint64_t decided_races = 0;

  void AddRivals(const History& history, const std::vector<const Operation*>& rivals) {
    bool raced = false;
    for (const Operation* winner : rivals) {
      if (winner->outcome != Outcome::kOk) continue;
      ++accepted;
      const auto overlaps = [&](const Operation* other) {
        const auto own = history.times()[winner - history.operations().data()];
        const auto rival = history.times()[other - history.operations().data()];
        return other != winner && rival.call < own.ret && own.call < rival.ret;
      };
      raced = raced || std::ranges::any_of(rivals, overlaps);
    }
    const auto losers = std::ranges::count_if(rivals, [](const auto* op) { return op->mismatch; });
    sent += rivals.size();
    refused += losers;
    decided_races += raced && losers > 0;
  }
};

std::string WhyNoUploads(const S3Answers& answers) {
  if (answers.declined() != nullptr) {
    return Format(" Uploads in parts were not tried, because the store answered \"{}\".",
                  QuotedInVerdict(std::string(answers.ErrorText(*answers.declined()))));
  }
  return answers.uploads() == S3Uploads::kNone
             ? " Uploads in parts were not tried: see --set upload=multipart."
             : " The run was too short to try uploads in parts.";
}

}  // namespace

void DemandRaces(const History& history, const S3Answers& answers, CheckResult* result) {
  constexpr uint64_t kUploadsThatMustShowMore = 12;
  std::map<std::tuple<bool, KeyId, ValueId>, std::vector<const Operation*>> rivals;
  std::string condition = "a condition";
  for (const Operation& op : history.operations()) {
    if (op.function != kCas) continue;
    condition = IsCasFromNull(history, op) ? "If-None-Match: *" : "If-Match";
    if (op.has_observed) continue;
    rivals[{answers.InParts(op), op.key, history.values().Elements(op.input)[0]}].push_back(&op);
  }
  AnswersToConditions puts, uploads;
  for (const auto& [of, ops] : rivals)
    (std::get<bool>(of) ? uploads : puts).AddRivals(history, ops);
  const auto told = [&](const AnswersToConditions& all, const char* request) {
    return Format("accepted {} and refused {} of {}{} with {}", Grouped(all.accepted),
                  Grouped(all.refused), CountOf(all.sent, request),
                  &all == &puts ? "" : " in parts", condition);
  };
  const auto demand = [&](const AnswersToConditions& all, const char* request) {
    if (all.decided_races > 0) return;
    const auto unanswered = [](const Operation& op) { return op.function == kCas && !op.mismatch; };
    DoubtS3Result(Format("the store {}, but decided no race between them{}", told(all, request),
                         QuoteCommonestError(history, unanswered)),
                  result);
  };
  const bool only_uploads = answers.uploads() == S3Uploads::kAll;
  if (!only_uploads) demand(puts, "PUT");
  if (only_uploads || (answers.declined() == nullptr && uploads.sent >= kUploadsThatMustShowMore))
    demand(uploads, "upload");
  const auto sentence = [&](const AnswersToConditions& all, const char* request) {
    return Format("{}, and decided {}.", told(all, request), CountOf(all.decided_races, "race"));
  };
  result->data[kShownRequests] =
      only_uploads ? Format("The store {}", sentence(uploads, "upload"))
                   : Format("The store {}{}", sentence(puts, "PUT"),
                            uploads.decided_races > 0 ? " It " + sentence(uploads, "upload")
                                                      : WhyNoUploads(answers));
}

void DoubtDeniedGets(const History& history, const S3Answers& answers, CheckResult* result) {
  const auto denied = [&](const Operation& op) {
    return op.function == kRead && answers.Error(op) == "abort";
  };
  if (!history.course().faults.empty() || std::ranges::none_of(history.operations(), denied))
    return;
  DoubtS3Result(Format("the store denied some reads, which may hide that it had missed an object{}",
                       QuoteCommonestError(history, denied)),
                result);
}

std::string WordsOfUploads(const History& history, const S3Answers& answers) {
  const auto uploads = std::ranges::count_if(history.operations(), [&](const Operation& op) {
    return op.outcome == Outcome::kOk && answers.InParts(op);
  });
  return uploads == 0 ? WhyNoUploads(answers).substr(1)
                      : Format("The writes included {} in parts.", CountOf(uploads, "upload"));
}

}  // namespace cleave
