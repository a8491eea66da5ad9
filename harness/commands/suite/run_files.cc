// See run_files.h.
#include "harness/commands/suite/run_files.h"

#include <fcntl.h>
#include <zlib.h>

#include <fstream>
#include <map>

#include "harness/base/scoped_fd.h"
#include "harness/base/write_file.h"
#include "harness/commands/suite/results/findings.h"
#include "harness/history/checks.h"
#include "harness/history/verdict.h"
#include "harness/record/anomaly_context.h"
#include "harness/record/calm_failure.h"
#include "harness/record/crash_words.h"
#include "harness/record/data_folder.h"
#include "harness/record/left_data.h"
#include "harness/record/refused_requests.h"
#include "reports/facts.h"
#include "reports/html.h"
#include "reports/run_figures.h"
#include "reports/run_summary.h"
#include "reports/sections/failovers.h"
#include "reports/sections/story.h"

namespace cleave {
namespace {

namespace fs = std::filesystem;

double FigureAt(const Json& json, std::string_view key) {
  return At(json, key).is_number() ? At(json, key).get<double>() : -1;
}

/// `number` counts the anomalies of the earlier checks.
void ReadChecker(const StoredCheck& check, size_t number, RunAttempt* attempt) {
  const std::string& name = check.name;
  if (check.verdict == attempt->verdict && attempt->reason.empty()) attempt->reason = check.reason;
  if (name == "environment" || name == kInterruptedRun) {
    attempt->error = name;
    attempt->reason = check.reason;
  }
  attempt->interrupted |= name == kInterruptedRun;
  attempt->refused_requests += TextAt(check.data, kRefusedRequests);
  attempt->shown_requests += TextAt(check.data, kShownRequests);
  const bool decided = check.verdict == "valid" || check.verdict == "invalid";
  if (decided && !check.skipped && CheckNamed(name).Has(CheckInfo::kOptional))
    attempt->reach.conditions.insert({RunCondition::kCheck, name});
  if (!decided && attempt->verdict == "invalid" && attempt->other_verdict != "vacuous") {
    attempt->other_verdict = check.verdict;
    attempt->other_reason = check.reason;
  }
  if (name == "stats") {
    const Json& total = At(check.data, "total");
    attempt->p50 = FigureAt(At(At(total, "latency-ms"), "ok"), "p50");
    attempt->p99 = FigureAt(At(At(total, "latency-ms"), "ok"), "p99");
  }
  if (name == "failovers") {
    // A row lacks its downtime if its failover cannot be isolated.
    attempt->rto = std::max(attempt->rto, FigureAt(check.data, "writes-down-ms"));
    for (const Json& stored : ListAt(check.data, "rows")) {
      const Json row = WithoutAmbiguousFigures(stored);
      attempt->rto = std::max(attempt->rto, FigureAt(row, "writes-down-ms"));
      attempt->rpo = std::max(attempt->rpo, FigureAt(row, "lost"));
    }
  }
  if (check.verdict != "invalid") return;
  std::map<std::vector<std::string>, size_t> seen;  // the place of each
  for (const CitedAnomaly& cited : check.anomalies) {
    SeenAnomaly one = {cited.name, cited.kind, WhatHappened(cited.explanation), cited.log_line};
    one.explanation = Shorten(cited.explanation, 20'000);
    one.features = NeededFeaturesAt(cited.detail(), one.kind);
    one.needs = At(cited.detail(), "needs");
    if (one.needs.contains("fate")) one.sentence += HeadlineOfStory(cited.detail());
    one.number = ++number;
    one.check = name;
    one.count = check.anomaly_count;
    for (const char* list : {"not", "also-not"}) {
      for (const Json& level : ListAt(check.data, list)) {
        if (level.is_string()) one.broken.push_back(level);
      }
    }
    const std::vector<std::string> key = {one.name,
                                          one.kind,
                                          LogTemplate(one.log_line),
                                          DumpJson(At(one.needs, "frames")),
                                          TextAt(one.needs, "ending"),
                                          TextAt(one.needs, "fate"),
                                          NoFaultPreceded(one.needs) ? "calm" : ""};
    const auto [place, fresh] = seen.try_emplace(key, attempt->anomalies.size());
    if (fresh) attempt->anomalies.push_back(one);
    // The earliest one shows best how little the bug needs.
    Json& needs = attempt->anomalies[place->second].needs;
    // But a known cause must explain each of them.
    std::set<FaultsByPlace> places = ContextOf(needs).places;
    places.merge(ContextOf(one.needs).places);
    AnomalyContext::Names functions = ContextOf(needs).functions;
    if (functions) {
      const std::vector<std::string> own = NamesOrNone(ContextOf(one.needs).functions);
      std::erase_if(*functions, [&own](const auto& f) { return std::ranges::count(own, f) == 0; });
    }
    if (ListAt(one.needs, "faults").size() < ListAt(needs, "faults").size()) needs = one.needs;
    AddContext({.functions = std::move(functions), .places = std::move(places)}, &needs);
  }
  if (seen.empty()) attempt->anomalies.push_back({name, name, check.reason});
}

/// A night tells an anomaly in one sentence. For the worst one, that is the run's headline.
void UseHeadline(const Json& results, RunAttempt* attempt) {
  const RunSummary summary = SummaryFromJson(At(results, "summary"));
  if (summary.anomaly == 0) return;
  for (SeenAnomaly& seen : attempt->anomalies) {
    if (seen.number == 0) continue;
    seen.sentence =
        seen.number == summary.anomaly ? summary.headline : WhatHappened(seen.explanation);
  }
}

/// The longest time from the end of a fault until every node served again; -1 without faults.
double LongestRecovery(const Json& results, const Json& test) {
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

RunAttempt AttemptOfResults(const Json& results) {
  RunAttempt attempt;
  const StoredResults stored(results);
  attempt.verdict = stored.verdict;
  attempt.promise = stored.promise;
  attempt.unchecked = ListAt(results, "unchecked");
  attempt.left_out = OmissionsFromJson(At(results, "left_out"));
  attempt.effort = At(results, "effort");
  attempt.ok = CountAt(At(results, "counts"), "ok");
  attempt.warnings = stored.health_warnings;
  size_t anomalies = 0;
  for (const StoredCheck& check : stored.checks) {
    ReadChecker(check, anomalies, &attempt);
    anomalies += check.anomalies.size();
  }
  return attempt;
}

RunAttempt ReadAttempt(const fs::path& run) {
  const Json results = TryReadResults(run);
  const Json test = TryParseJson(ReadFileEnd(run / "test.json"));
  RunAttempt attempt = AttemptOfResults(results);
  UseHeadline(results, &attempt);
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
  attempt.recovery = LongestRecovery(results, test);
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
      ReplaceFile(file, "[The run passed, so Cleave kept only the end of this log.]\n" +
                            ReadFileEnd(file, kKeptOfLog));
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
