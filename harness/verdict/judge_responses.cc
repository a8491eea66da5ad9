// See judge_responses.h.
#include "harness/verdict/judge_responses.h"

#include <re2/re2.h>

#include <algorithm>
#include <fstream>
#include <map>

#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/base/read_file.h"
#include "harness/base/words.h"
#include "harness/history/anomalies.h"
#include "harness/history/checks.h"
#include "harness/history/reading/history_editor.h"
#include "harness/history/verdict_words.h"
#include "harness/record/cited_operations.h"
#include "targets/described/requests/meaning.h"

namespace cleave {
namespace {

using ResponseKinds = std::vector<ResponseKind>;

constexpr size_t kMostQuotedKinds = 6;

std::string SentenceOfKind(const ResponseKind& kind) {
  const std::string nodes = Join({kind.nodes.begin(), kind.nodes.end()});
  const std::string& mend = kind.understood.mend;
  return Format("\"{}\", {} on {} ({}): {}{}", kind.field, CountOf(kind.count, "time"), nodes,
                kind.understood.words, kind.Quote(), mend.empty() ? "" : "; " + mend);
}

/// Whether the file does not fit a response that a check needs.
bool HidesSomething(const ResponseKinds& kinds, const ResponseKind& kind) {
  if (kind.understood.grade != Understanding::kMisfit) return false;
  // The watch of the replicas knows which facts are owed, and no check needs the version.
  if (kind.field.starts_with("facts") || kind.field == "version") return false;
  return kind.of_read || !FieldHasGrade(kinds, kind.field, Understanding::kOk);
}

bool DeservesNote(const ResponseKinds& kinds, const ResponseKind& kind, bool in_trouble) {
  const Understanding::Grade grade = kind.understood.grade;
  if (!kind.of_client) return grade == Understanding::kMisfit && kind.field == "version";
  if (grade <= Understanding::kAbsent) return false;
  const bool answered = grade != Understanding::kNoResponse;
  if (!FieldHasGrade(kinds, kind.field, Understanding::kOk)) {
    if (in_trouble || grade == Understanding::kUnexplained) return true;
  }
  if ((in_trouble && answered) || !kind.understood.mend.empty()) return true;
  // The store may say in this way that a key is absent.
  return kind.of_read && grade == Understanding::kUnexplained &&
         !FieldHasGrade(kinds, kind.field, Understanding::kAbsent);
}

/// The example has the key and the value of another operation, which would look like a mix-up.
std::string QuoteWithoutNumbers(ResponseKind kind) {
  static const RE2 kNumber(R"re((?s)(.*?(?:"(\w+)":\s*-?)?)(\d+))re");
  if (kind.count == 1 || kind.understood.grade > Understanding::kAbsent) return kind.Quote();
  re2::StringPiece rest(kind.example);
  std::string masked, before, name, number;
  while (RE2::Consume(&rest, kNumber, &before, &name, &number)) {
    masked += before + (IsNameOfCode(name) ? number : "#");
  }
  kind.example = masked + std::string(rest);
  return kind.Quote();
}

std::string SentenceOfOperations(const ResponseKind& kind, const std::vector<std::string>& events) {
  const std::string who =
      events.empty() ? Format("{} of \"{}\"", CountOf(kind.count, "other request"), kind.field)
                     : (events.size() == 1 ? "event " : "events ") + Shorten(Join(events), 40);
  if (kind.understood.grade == Understanding::kNoResponse)
    return Format("{}: {}", who, kind.Quote());
  return Format("{} got a response like `{}`, understood as: {}", who, QuoteWithoutNumbers(kind),
                kind.understood.words);
}

/// A repeated write brings back an old value, or counts twice. It removes nothing.
bool RepeatCouldExplain(const History& history, const Anomaly& anomaly) {
  using enum AnomalyInfo::Trait;
  const auto finds_nothing = [&history](uint32_t i) {
    const Operation& op = history.operations()[i];
    return op.function == kRead && op.output == kNull;
  };
  const AnomalyInfo info = AnomalyNamed(anomaly.name);
  return !info.Has(kLoss | kDivergence | kStandstill) && info.severity != Severity::kLostData &&
         std::ranges::none_of(BlamedOperations(history, anomaly.detail), finds_nothing);
}

/// A node whose reads the file does not fit may well have served, also for its followers.
bool IsMisreadRecovery(const ResponseKinds& kinds, const CheckResult& result, const Anomaly&) {
  const auto misread = [&](const Anomaly& anomaly) {
    const Json node = At(anomaly.detail, "node");
    return std::ranges::any_of(kinds, [&](const ResponseKind& kind) {
      return kind.of_read && kind.understood.grade == Understanding::kMisfit &&
             (node.is_null() || kind.nodes.contains(PlainText(node)));
    });
  };
  return CheckNamed(result.checker).Has(CheckInfo::kRecovery) &&
         std::ranges::any_of(result.anomalies, misread);
}

KindsOfOperations::key_type InvocationAt(const History& history, uint32_t operation) {
  return {history.ProcessName(history.operations()[operation].process),
          history.times()[operation].call};
}

bool MayAcknowledge(const ResponseKind& kind) { return kind.understood.doubtful && !kind.of_read; }

/// Judges the data again, as if each response in doubt had acknowledged its write. That only adds
/// constraints, so if this passes, the run passes whichever of them were acknowledgements.
bool PassDependsOnGuess(const RunFacts& facts, const ResponseKinds& kinds) {
  std::ifstream lines(facts.run.directory / kResponsesOfOperations);
  if (!lines || facts.judges.checkers.empty()) return true;
  History history = facts.run.history;
  std::vector<uint32_t> writes;
  KindsOfOperations got;
  for (uint32_t i = 0; i < history.operations().size(); ++i) {
    const Operation& op = history.operations()[i];
    if (op.outcome != Outcome::kInfo || history.times()[i].ret == kNoTime) continue;
    writes.push_back(i);
    got[InvocationAt(history, i)];
  }
  ReadKindsOfOperations(lines, &got);
  std::erase_if(writes, [&](uint32_t i) {
    const std::vector<size_t>& own = got.at(InvocationAt(history, i));
    return own.empty() || own.back() >= kinds.size() || !MayAcknowledge(kinds[own.back()]);
  });
  HistoryEditor(&history).Acknowledge(writes);
  Judges of_data = facts.judges;
  of_data.checkers.resize(1);
  return Judge(history, of_data).verdict != Verdict::kValid;
}

void DoubtGuesses(const RunFacts& facts, const ResponseKinds& kinds, CheckResult* result) {
  const auto first = std::ranges::find_if(kinds, MayAcknowledge);
  const bool passes = std::max(result->verdict, WorstOf(facts.earlier.results)) == Verdict::kValid;
  if (first == kinds.end() || !passes || !PassDependsOnGuess(facts, kinds)) return;
  result->verdict = Verdict::kUnknown;
  result->reason = Format(
      "the run passes only by the guess of `init` that a response such as `{}` is no "
      "acknowledgement; {}",
      first->Quote(), first->understood.mend);
  for (const ResponseKind& kind : kinds) {
    if (!MayAcknowledge(kind)) continue;
    result->unchecked.push_back(
        {CheckEnding::kUnfinished,
         Format("{} to \"{}\"", CountOf(kind.count, "response"), kind.field),
         Format("`{}` may be an acknowledgement", kind.Quote())});
  }
}

}  // namespace

// A client gets its invocation a moment before the history does. So the latest lines of a process
// up to that time are the operation's. Requests outside the history, such as the bursts of a storm,
// have the time 0.
void ReadKindsOfOperations(std::istream& lines, KindsOfOperations* wanted) {
  std::map<const std::vector<size_t>*, int64_t> latest;
  int64_t time = 0;
  size_t kind = 0;
  for (std::string process; lines >> time >> process >> kind;) {
    const auto next = wanted->lower_bound({process, time});
    if (next == wanted->end() || next->first.first != process) continue;
    int64_t& known = latest[&next->second];
    if (time < known) continue;
    if (std::exchange(known, time) != time) next->second.clear();
    next->second.push_back(kind);
  }
}

CheckResult JudgeResponseKinds(const ResponseKinds& kinds, bool in_trouble) {
  CheckResult result;
  result.data["kinds"] = ToJson(kinds);
  std::vector<const ResponseKind*> noted;
  uint64_t responses = 0;
  for (const ResponseKind& kind : kinds) {
    if (kind.understood.grade != Understanding::kNoResponse) responses += kind.count;
    const bool hides = HidesSomething(kinds, kind);
    if (hides || DeservesNote(kinds, kind, in_trouble)) noted.push_back(&kind);
    if (!hides) continue;
    result.unchecked.push_back({CheckEnding::kUnfinished,
                                Format("{} to \"{}\"", CountOf(kind.count, "response"), kind.field),
                                Format("each {}", kind.understood.words)});
  }
  // What the file cannot explain comes first, because the user can mend that.
  std::ranges::stable_sort(noted, std::greater(), [](const ResponseKind* kind) {
    const Understanding::Grade grade = kind->understood.grade;
    return grade == Understanding::kNoResponse ? Understanding::kOk : grade;
  });
  std::set<std::string> quoted;
  std::erase_if(noted,
                [&](auto* kind) { return !quoted.insert(kind->field + kind->Quote()).second; });
  noted.resize(std::min(noted.size(), kMostQuotedKinds));
  for (const ResponseKind* kind : noted)
    result.data["lint"].push_back({{"text", SentenceOfKind(*kind)}});

  result.reason = Format("the report shows how {} were understood", CountOf(responses, "response"));
  if (!result.unchecked.empty()) {
    result.verdict = Verdict::kUnknown;
    result.reason = Format("the target file does not fit {}", result.unchecked.front().subject);
  }
  if (!noted.empty() && (in_trouble || !result.unchecked.empty())) {
    result.reason += "; `cleave doctor FILE` makes a dry run of the file";
  }
  return result;
}

std::optional<CheckResult> JudgeResponses(const RunFacts& facts) {
  const std::filesystem::path file = facts.run.directory / kResponsesFile;
  if (facts.run.directory.empty() || !exists(file)) return std::nullopt;
  const ResponseKinds kinds = ResponseKindsOf(ListAt(TryParseJson(ContentOfFile(file)), "kinds"));
  const bool in_trouble = std::ranges::any_of(facts.earlier.results, [](const CheckResult& one) {
    return one.verdict == Verdict::kVacuous ||
           (CheckNamed(one.checker).Has(CheckInfo::kRecovery) && one.verdict != Verdict::kValid);
  });
  // A run that stops at a violation may have tested little, which no longer matters.
  CheckResult result = JudgeResponseKinds(kinds, in_trouble && facts.judges.violation.empty());
  DoubtGuesses(facts, kinds, &result);
  if (kinds.empty()) {
    result.verdict = Verdict::kUnknown;
    result.reason = Format("{} is damaged", kResponsesFile);
  }
  const bool matters = result.verdict != Verdict::kValid || result.data.contains("lint");
  if (!matters && std::ranges::none_of(kinds, &ResponseKind::of_client)) return std::nullopt;
  return result;
}

void QuoteResponses(const RunFacts& facts, const CheckResult& own, Judgement* earlier) {
  const History& history = facts.run.history;
  std::vector<Anomaly*> anomalies;
  KindsOfOperations got;
  const ResponseKinds kinds = ResponseKindsOf(ListAt(own.data, "kinds"));
  facts.doubts->push_back(
      {"the target file does not fit its reads", std::bind_front(IsMisreadRecovery, kinds)});
  for (CheckResult& result : earlier->results) {
    if (CheckNamed(result.checker).Has(CheckInfo::kCitesHints)) continue;
    for (Anomaly& anomaly : result.anomalies) {
      if (anomaly.operations.empty()) continue;
      anomalies.push_back(&anomaly);
      for (const uint32_t operation : anomaly.operations) got[InvocationAt(history, operation)];
    }
  }
  if (anomalies.empty()) return;
  std::ifstream lines(facts.run.directory / kResponsesOfOperations);
  ReadKindsOfOperations(lines, &got);

  const bool by_command = std::ranges::any_of(kinds, [](const ResponseKind& kind) {
    return kind.by_command && kind.of_client && !kind.of_read;
  });
  std::set<uint32_t> doubtful;  // Such a read keeps a run from passing, but proves no bug.
  for (Anomaly* anomaly : anomalies) {
    std::map<size_t, std::vector<std::string>> events;  // by kind
    for (const uint32_t operation : anomaly->operations) {
      for (const size_t kind : got[InvocationAt(history, operation)]) {
        if (kind < kinds.size() && kinds[kind].of_read && kinds[kind].understood.doubtful)
          doubtful.insert(operation);
        if (kind >= kinds.size() || (events.size() == kMostQuotedKinds && !events.contains(kind)))
          continue;
        // Other sentences cite either the call or the answer, so this one names both.
        const Operation& op = history.operations()[operation];
        events[kind].push_back(std::to_string(op.call) +
                               (op.ret == kNever ? "…" : Format("–{}", op.ret)));
      }
    }
    // A sum or a set may be wrong because of any write, and the anomaly cites none of them.
    const auto of_write = [&](const auto& cited) { return !kinds[cited.first].of_read; };
    if (std::ranges::none_of(events, of_write)) {
      for (size_t i = 0; i < kinds.size() && events.size() < kMostQuotedKinds; ++i) {
        const bool answered = kinds[i].understood.grade <= Understanding::kExplained;
        if (kinds[i].of_client && !kinds[i].of_read && answered) events[i];
      }
    }
    for (const auto& [kind, numbers] : events) {
      anomaly->detail["responses"].push_back(SentenceOfOperations(kinds[kind], numbers));
    }
    if (!by_command || !RepeatCouldExplain(history, *anomaly)) continue;
    anomaly->detail["responses"].push_back(
        "if the client's command retries by itself, a write that it has repeated could explain "
        "this");
  }
  const auto cites_one = [doubtful](const CheckResult&, const Anomaly& anomaly) {
    return anomaly.detail.contains("responses") &&
           std::ranges::any_of(anomaly.operations, [&](auto i) { return doubtful.contains(i); });
  };
  facts.doubts->push_back({R"(a read's response misses "expect". If it is a success, remove that )"
                           R"(condition. If it is a refusal, name it in "answers")",
                           cites_one});
}

}  // namespace cleave
