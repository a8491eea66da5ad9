// See run_files.h.
#include "harness/commands/suite/run_files.h"

#include <fcntl.h>
#include <zlib.h>

#include <fstream>

#include "harness/base/format.h"
#include "harness/base/scoped_fd.h"
#include "harness/base/write_file.h"
#include "harness/commands/suite/results/findings.h"
#include "harness/history/checks.h"
#include "harness/history/verdict.h"
#include "harness/record/data_folder.h"
#include "harness/record/left_data.h"
#include "harness/record/refused_requests.h"
#include "reports/facts.h"
#include "reports/html.h"
#include "reports/run_figures.h"
#include "reports/run_summary.h"
#include "reports/sections/failovers.h"

namespace cleave {
namespace {

namespace fs = std::filesystem;

double FigureAt(const Json& json, std::string_view key) {
  return At(json, key).is_number() ? At(json, key).get<double>() : -1;
}

/// Takes what the check says of the run as a whole.
void ReadChecker(const CheckResult& check, RunAttempt* attempt) {
  using enum Verdict;
  const CheckInfo info = CheckNamed(check.checker);
  const Verdict verdict = attempt->judgement.verdict;
  if (check.verdict == verdict && attempt->reason.empty()) attempt->reason = check.reason;
  if (info.Has(CheckInfo::kAborts)) {
    attempt->error = check.checker;
    attempt->reason = check.reason;
  }
  attempt->refused_requests += TextAt(check.data, kRefusedRequests);
  attempt->shown_requests += TextAt(check.data, kShownRequests);
  const bool decided = check.verdict == kValid || check.verdict == kInvalid;
  if (decided && check.ending() != CheckEnding::kDoesNotApply && info.Has(CheckInfo::kOptional))
    attempt->reach.conditions.insert({RunCondition::kCheck, check.checker});
  if (!decided && verdict == kInvalid && attempt->other_verdict != kVacuous) {
    attempt->other_verdict = check.verdict;
    attempt->other_reason = check.reason;
  }
}

void ReadFigures(const Judgement& judgement, RunAttempt* attempt) {
  const Json& latency = At(At(At(judgement.DataOf("stats"), "total"), "latency-ms"), "ok");
  attempt->p50 = FigureAt(latency, "p50");
  attempt->p99 = FigureAt(latency, "p99");
  // A row lacks its downtime if its failover cannot be isolated.
  attempt->rto = FigureAt(FailoverData(judgement), "writes-down-ms");
  for (const Json& stored : ListAt(FailoverData(judgement), "rows")) {
    const Json row = WithoutAmbiguousFigures(stored);
    attempt->rto = std::max(attempt->rto, FigureAt(row, "writes-down-ms"));
    attempt->rpo = std::max(attempt->rpo, FigureAt(row, "lost"));
  }
}

/// A night tells an anomaly in one sentence. For the worst one, that is the run's headline.
void UseHeadline(const Judgement& results, RunAttempt* attempt) {
  const RunSummary summary = results.summary.value_or(RunSummary());
  if (summary.anomaly == 0) return;
  for (SeenAnomaly& seen : attempt->anomalies) {
    if (seen.number == 0) continue;
    seen.sentence =
        seen.number == summary.anomaly ? summary.headline : WhatHappened(seen.explanation);
  }
}

/// The longest time from the end of a fault until every node served again; -1 without faults.
double LongestRecovery(const Judgement& results, const Json& test) {
  const RunFigures figures = FiguresOf(results);
  const double at_end = FigureAt(At(test, "recovery"), "waited");
  double longest = figures.faults.empty() || at_end < 0 ? -1 : at_end / 1e6;
  for (const FaultFigures& fault : figures.faults) {
    for (const double time : fault.Recovery()) longest = std::max(longest, time);
  }
  return longest;
}

/// Level 1 keeps up with the fastest runs, and histories compress well anyway.
bool WriteGzip(const fs::path& from, const fs::path& to) {
  gzFile out = gzopen(to.c_str(), "wb1e");
  if (out == nullptr) return false;
  std::ifstream in(from, std::ios::binary);
  std::vector<char> block(size_t{1} << 18);
  bool whole = true;
  while (whole && in.read(block.data(), std::ssize(block)).gcount() > 0) {
    whole = gzwrite(out, block.data(), static_cast<unsigned>(in.gcount())) > 0;
  }
  if (gzclose(out) != Z_OK || !whole || !in.eof()) return false;
  return fsync(ScopedFd(open(to.c_str(), O_RDONLY | O_CLOEXEC)).get()) == 0;
}

void LinkCompressedHistory(const fs::path& report) {
  constexpr std::string_view kLink = "<a href=\"history.jsonl\">history.jsonl</a>";
  std::string page = ReadFileEnd(report);
  const size_t at = page.find(kLink);
  if (at == std::string::npos) return;
  ReplaceFile(report,
              page.replace(at, kLink.size(), "<a href=\"history.jsonl.gz\">history.jsonl.gz</a>"));
}

}  // namespace

RunAttempt AttemptOfResults(const Judgement& judgement, const Json& results) {
  RunAttempt attempt;
  attempt.judgement = {.verdict = judgement.verdict,
                       .promise = judgement.promise,
                       .effort = judgement.effort,
                       .left_out = judgement.left_out,
                       .judged = judgement.judged};
  attempt.anomalies = SeenAnomaliesOf(judgement);
  attempt.interrupted = judgement.Find(kInterruptedRun) != nullptr;
  attempt.warnings = judgement.HealthWarnings();
  attempt.unchecked = ListAt(results, "unchecked");
  attempt.ok = CountAt(At(results, "counts"), "ok");
  for (const CheckResult& check : judgement.results) ReadChecker(check, &attempt);
  ReadFigures(judgement, &attempt);
  return attempt;
}

RunAttempt ReadAttempt(const fs::path& run) {
  const Json results = TryReadResults(run);
  const Json test = TryParseJson(ReadFileEnd(run / "test.json"));
  const Judgement judgement = JudgementFromJson(results);
  RunAttempt attempt = AttemptOfResults(judgement, results);
  UseHeadline(judgement, &attempt);
  attempt.has_report = fs::exists(run / "report.html");
  attempt.store_version = TextAt(At(test, "target"), "version");
  attempt.build = BuildOfTest(test);
  if (const std::optional<TestRecord> record = TestRecordFromJson(test)) {
    RunReach reach = ReachOfTest(*record, At(test, "test_files"));
    reach.conditions.merge(attempt.reach.conditions);
    attempt.reach = std::move(reach);
    attempt.never_started = record->error_cause == kSetupFailed;
  }
  for (const Json& warning : ListAt(At(At(test, "target"), "build"), "warnings")) {
    if (warning.is_string()) attempt.warnings.push_back(warning);
  }
  for (const Json& warning : ListAt(test, "warnings")) {
    if (warning.is_string() && TellsOfLeftData(warning.get<std::string>())) {
      attempt.warnings.push_back(warning);
    }
  }
  attempt.missing = TextAt(test, "missing");
  attempt.recovery = LongestRecovery(judgement, test);
  return attempt;
}

void TrimNodeFiles(const fs::path& run) {
  constexpr uint64_t kLongLog = uint64_t{1} << 20, kKeptOfLog = kLongLog / 4;
  std::error_code ignored;
  for (const auto& node : fs::directory_iterator(run / "nodes", ignored)) {
    fs::remove(node.path() / "packets.pcap", ignored);
    for (const auto& file : fs::directory_iterator(node, ignored)) {
      if (file.path().extension() != ".log" || !fs::is_regular_file(file.symlink_status()) ||
          file.file_size() <= kLongLog)
        continue;
      ReplaceFile(file, Format("[The run passed, so Cleave kept only the end of this log.]\n{}",
                               ReadFileEnd(file, kKeptOfLog)));
    }
  }
}

void KeepOnlyRecords(const fs::path& run) {
  RemoveServerData(run);
  std::error_code ignored;
  for (const char* name :
       {"nodes", "history.jsonl", "beside.jsonl", "report.html", "junit.xml", "timeline.txt"})
    fs::remove_all(run / name, ignored);
}

void CompressHistory(const fs::path& run) {
  const fs::path plain = run / "history.jsonl", fresh = run / "history.jsonl.gz.new";
  if (!fs::exists(plain)) return;
  if (!WriteGzip(plain, fresh)) {
    fs::remove(fresh);
    return;
  }
  fs::rename(fresh, run / "history.jsonl.gz");
  LinkCompressedHistory(run / "report.html");
  fs::remove(plain);
}

std::string ReadFileEnd(const fs::path& file, uint64_t most) {
  std::error_code error;
  const uint64_t size = fs::file_size(file, error);
  if (error) return "";
  std::string text(std::min(size, most), '\0');
  std::ifstream in(file, std::ios::binary);
  in.seekg(static_cast<std::streamoff>(size - text.size()));
  text.resize(in.read(text.data(), std::ssize(text)).gcount());
  return text;
}

}  // namespace cleave
