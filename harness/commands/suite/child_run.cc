// See child_run.h. The child has a store of its own below running/. Its run is moved into place
// when the child has ended.
#include "harness/commands/suite/child_run.h"

#include <sys/mman.h>
#include <sys/prctl.h>

#include <boost/algorithm/string/replace.hpp>
#include <csignal>
#include <cstdlib>
#include <thread>

#include "harness/base/child_process.h"
#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/base/random.h"
#include "harness/base/suggest.h"
#include "harness/base/words.h"
#include "harness/base/write_file.h"
#include "harness/commands/suite/run_files.h"
#include "harness/commands/suite/stopwatch.h"
#include "harness/record/crash_words.h"
#include "harness/record/data_folder.h"
#include "harness/record/logins/secret_arguments.h"
#include "harness/record/logins/secrets.h"
#include "harness/record/phase_file.h"
#include "harness/record/run_directory.h"
#include "harness/record/severity.h"
#include "reports/frame.h"
#include "reports/html.h"
#include "reports/timeline/violation.h"

namespace cleave {
namespace {

namespace fs = std::filesystem;

/// How long a run that is stopped may take to judge what it has recorded. Schedulers usually wait
/// for 30 s between SIGTERM and SIGKILL.
constexpr double kGraceSeconds = 20;

struct ChildEnd {
  std::string how, output;
  double seconds = 0, load = 0;
  bool timed_out = false, disk_full = false, crashed = false;
};

std::map<std::string, std::string> OwnEnvironment() {
  std::map<std::string, std::string> variables = VariablesOfProvisionalData();
  for (char** entry = environ; *entry != nullptr; ++entry) {
    const std::string text = *entry;
    variables.emplace(text.substr(0, text.find('=')), text.substr(text.find('=') + 1));
  }
  return variables;
}

void WatchMachine(const fs::path& directory, ChildEnd* end) {
  double load = 0;
  getloadavg(&load, 1);
  end->load = std::max(end->load, load / std::max(1U, std::thread::hardware_concurrency()));
  std::error_code unknown;
  end->disk_full |= fs::space(directory, unknown).available < RunDirectory::kMinimumSpace;
}

ChildEnd RunProgram(std::vector<std::string> words, double timeout, const NightDirectory& night,
                    const std::atomic<bool>& stop) {
  static const std::string program = fs::read_symlink("/proc/self/exe");
  words.insert(words.begin(), program);
  // The output stays in memory until its secrets are taken out.
  const ScopedFd output(Checked(memfd_create("output", MFD_CLOEXEC), "memfd_create"));
  // The lock is the child's standard input, so nobody resumes the night while a child still lives.
  ChildProcess child(WithPublicArguments(
      {words, OwnEnvironment(), ".", night.lock(), output.get(), output.get()}));
  const Stopwatch running;
  Stopwatch stopping;
  ChildEnd end;
  for (int64_t tick = 0, signals = 0; child.Running(); ++tick) {
    if (tick % 25 == 0) WatchMachine(night.path(), &end);
    if (signals == 0) {
      stopping = Stopwatch();
      end.timed_out = timeout > 0 && running.seconds() > timeout;
    }
    // The first signal ends the run early, and the second skips its final reads.
    if (signals == 0 ? stop || end.timed_out || end.disk_full
                     : signals == 1 && stopping.seconds() > 1) {
      kill(child.pid(), SIGINT);
      ++signals;
    }
    if (signals > 0 && stopping.seconds() > (end.timed_out ? std::clamp(timeout, 3.0, kGraceSeconds)
                                                           : kGraceSeconds))
      break;
    std::this_thread::sleep_for(std::chrono::milliseconds(20));
  }
  WatchMachine(night.path(), &end);
  end.how = child.End();
  end.crashed = child.exit_code() < 0 || child.exit_code() == kCrashedChild;
  end.seconds = running.seconds();
  end.output = ReadFileEnd(Format("/proc/self/fd/{}", output.get()), uint64_t{1} << 20);
  return end;
}

/// The report was written before its run was moved. Its commands name the run's directory, and a
/// link leads from there to the suite's page.
void RedirectReport(const fs::path& from, const fs::path& to) {
  std::string page = ReadFileEnd(to / "report.html");
  bool changed = false;
  const auto replace = [&](const std::string& old, const std::string& now) {
    const size_t at = old.empty() ? std::string::npos : page.find(old);
    if (at == std::string::npos) return;
    page.replace(at, old.size(), now);
    changed = true;
  };
  // The page may call the program by another name.
  const auto arguments = [](const std::string& command) {
    return Escape(command.substr(command.find(' '))) + "</code>";
  };
  const auto before = NextCommands("cleave", ShortPath(from));
  const auto after = NextCommands("cleave", to);
  for (size_t i = 0; i < before.size(); ++i) {
    replace(arguments(before[i].second), arguments(after[i].second));
  }
  replace(LinkToSuite(from), LinkToSuite(to));
  const auto logs_in = [](const fs::path& run) {
    return Escape((absolute(run) / "nodes").string());
  };
  changed = changed || page.contains(logs_in(from));
  boost::replace_all(page, logs_in(from), logs_in(to));
  try {
    if (changed) ReplaceFile(to / "report.html", page);
  } catch (const std::runtime_error&) {
    return;  // A full disk must not cost the verdict, and the page's script mends the commands too.
  }
}

fs::path StoreOfChild(const std::string& directory, const NightDirectory& night) {
  return night.path() / "running" / std::to_string(Random::For(0, directory).Next());
}

/// Returns where the run was, or "" if the store has none.
std::string MoveRun(const fs::path& store, const fs::path& to) {
  std::error_code ignored;
  const fs::path from = RunInStore(store);
  if (!from.empty()) {
    fs::create_directories(to.parent_path());
    MoveRuns(from, to);
    RedirectReport(from, to);
  }
  fs::remove_all(store, ignored);
  return from;
}

/// Servers stop on a full disk, and when a scheduler signals every process of a job. Neither
/// excuses wrong data.
bool ShowsWrongData(const RunAttempt& attempt) {
  return std::any_of(
      attempt.anomalies.begin(), attempt.anomalies.end(),
      [](const SeenAnomaly& seen) { return !IsStandstill(seen.name) && seen.name != "crashed"; });
}

/// Whether the run has a verdict that a repetition must not replace.
bool IsFinished(const RunAttempt& attempt, bool disk_full = false) {
  if (attempt.judgement.verdict == Verdict::kValid || ShowsWrongData(attempt)) return true;
  return !disk_full && attempt.judgement.judged && attempt.error.empty();
}

void ExplainEnd(const ChildEnd& end, double timeout, RunAttempt* attempt) {
  attempt->seconds = end.seconds;
  attempt->load = end.load;
  if (attempt->judgement.judged && attempt->error != kInterruptedRun) return;
  if (end.timed_out) {
    attempt->error = "timeout";
    attempt->reason =
        Format("The run was stopped after {}. If it needs longer, give its row a \"timeout\".",
               Duration(static_cast<int64_t>(timeout * 1e9)));
    return;
  }
  attempt->error = end.crashed ? "crash" : "environment";
  attempt->reason = Format("The run did not come to its end: {}.\n{}", end.how, end.output);
}

/// Makes texts fit for the night's files: without secrets, and with paths that still exist.
void CleanTexts(const ChildRun& run, const std::string& old_path, RunAttempt* attempt,
                std::string* output) {
  const auto clean = [&](std::string& text, size_t most) {
    for (size_t at = 0; !old_path.empty() && (at = text.find(old_path, at)) != std::string::npos;) {
      text.replace(at, old_path.size(), run.directory);
    }
    text = Shorten(run.redact(text), most);
  };
  constexpr size_t kLongestSentence = 600;
  clean(*output, SIZE_MAX);
  clean(attempt->reason, kLongestSentence);
  clean(attempt->other_reason, kLongestSentence);
  for (auto& option : attempt->reach.options) clean(option.second, kLongestSentence);
  clean(attempt->store_version, kLongestSentence);
  for (SeenAnomaly& seen : attempt->anomalies) {
    clean(seen.sentence, kLongestSentence);
    clean(seen.log_line, kLongestSentence / 2);
    for (const char* line : {"last-line", kSignOfCrash}) {
      if (!At(seen.needs, line).is_string()) continue;
      clean(seen.needs[line].get_ref<std::string&>(), kLongestSentence / 2);
    }
  }
}

std::vector<std::string> TestCommand(const ChildRun& run, const fs::path& store) {
  RunOrder order = run.order;
  order.parent = getpid();
  std::vector<std::string> words = {
      "test", "--quiet", "--seed", std::to_string(run.seed), kOrderOption, store, order.ToText()};
  if (run.test->agreed) words.emplace_back("--yes");
  // A run that upgrades to the release of its search begins with another one.
  const TestRequest fixed = run.test->request.Edited([&run](const GivenOption& given) {
    return !given.option->Is(TestOption::kOfTarget) ||
           !std::ranges::contains(run.explored, "--" + given.option->name);
  });
  std::ranges::move(fixed.Words(), std::back_inserter(words));
  std::ranges::copy(run.explored, std::back_inserter(words));
  return words;
}

PhaseRecord PhaseOfChild(const std::string& directory, const NightDirectory& night) {
  const fs::path run = RunInStore(StoreOfChild(directory, night));
  return PhaseRecord::FromJson(TryParseJson(run.empty() ? "" : ReadFileEnd(run / kPhaseFile)));
}

}  // namespace

std::string RunOrder::ToText() const {
  return DumpJson(Json{{"search-seconds", search_seconds.value_or(-1)},
                       {"haste", haste},
                       {"ends-at", ends_at},
                       {"replaced-files", replaced_files},
                       {"accepts-failures", accepts_failures},
                       {"ends-if-slow", ends_if_slow},
                       {"parent", parent}});
}

RunOrder RunOrder::FromText(const std::string& text) try {
  const Json json = TryParseJson(text);
  RunOrder order;
  if (json.at("search-seconds") >= 0)
    order.search_seconds = json.at("search-seconds").get<double>();
  json.at("haste").get_to(order.haste);
  json.at("ends-at").get_to(order.ends_at);
  json.at("replaced-files").get_to(order.replaced_files);
  json.at("accepts-failures").get_to(order.accepts_failures);
  json.at("ends-if-slow").get_to(order.ends_if_slow);
  json.at("parent").get_to(order.parent);
  return order;
} catch (const Json::exception&) {
  throw UsageError(Format("{} is only for the runs that Cleave starts itself", kOrderOption));
}

// The link `latest` is no help on a file system without links.
fs::path RunInStore(const fs::path& store) {
  std::error_code gone;
  for (fs::directory_iterator family(store, gone), end; family != end; family.increment(gone)) {
    if (family->is_symlink(gone)) continue;
    for (fs::directory_iterator run(*family, gone); run != end; run.increment(gone)) {
      // Crash points keep a file beside the runs.
      if (!run->is_symlink(gone) && run->is_directory(gone)) return *run;
    }
  }
  return {};
}

std::optional<RunAttempt> RunChild(const ChildRun& run, const NightDirectory& night,
                                   const std::atomic<bool>& stop) {
  const fs::path directory = night.path() / run.directory;
  const fs::path store = StoreOfChild(run.directory, night);
  std::string old_path = MoveRun(store, directory);
  RunAttempt attempt = ReadAttempt(directory);
  ChildEnd end;
  std::error_code unknown;
  if (!attempt.judgement.judged && (fs::exists(directory / "results.json", unknown) || unknown)) {
    // It may have been a violation, so its files must stay.
    attempt.directory = run.directory;
    attempt.error = "unreadable";
    attempt.reason = Format(
        "The run was judged, but its results.json cannot be read. To judge it again: cleave check "
        "{}",
        run.directory);
    return attempt;
  }
  if (!IsFinished(attempt)) {
    RemoveRuns(directory);
    end = RunProgram(TestCommand(run, store), run.test->timeout, night, stop);
    old_path = MoveRun(store, directory);
    attempt = ReadAttempt(directory);
    if ((end.disk_full || (stop && !end.timed_out)) && !IsFinished(attempt, end.disk_full)) {
      RemoveRuns(directory);
      if (!end.disk_full) return std::nullopt;
      throw std::runtime_error(Format("the disk of {} is full", night.path().string()));
    }
  }
  // A run writes this file last. The end of a search may have interrupted it after its verdict.
  if (IsFinished(attempt) && !end.disk_full && !fs::exists(directory / "junit.xml")) {
    const std::atomic<bool> never = false;
    RunProgram({"report", directory}, run.test->timeout, night,
               ShowsWrongData(attempt) ? never : stop);
    attempt = ReadAttempt(directory);
  }
  // A violation needs no end of its run.
  if (attempt.judgement.verdict == Verdict::kInvalid && attempt.error == kInterruptedRun &&
      !end.timed_out)
    attempt.error.clear();
  if (!attempt.judgement.judged) {  // the run did not get that far
    std::error_code ignored;
    fs::remove_all(DataOfRun(directory) / "saved", ignored);
  }
  ExplainEnd(end, run.test->timeout, &attempt);
  CleanTexts(run, old_path, &attempt, &end.output);
  attempt.directory = run.directory;
  fs::create_directories(directory);
  if (const auto& failure = run.test->failed_build; failure && !attempt.judgement.judged) {
    attempt.build_failed = true;
    attempt.build = failure->build;
    attempt.reason = run.redact(failure->message);
  }
  if (!fs::exists(directory / "output.log")) ReplaceFile(directory / "output.log", end.output);
  return attempt;
}

std::string NoteOnRecovery(const std::string& directory, const NightDirectory& night) {
  const PhaseRecord now = PhaseOfChild(directory, night);
  if (now.phase != "recovery" || now.late_nodes.empty()) return "";
  return Format(" (waits for {}: see --recovery-time)", Join(now.late_nodes));
}

bool StartsStore(const std::string& directory, const NightDirectory& night) {
  const std::string phase = PhaseOfChild(directory, night).phase;
  return phase.empty() || phase == "setup";
}

bool AwaitsStore(const std::string& directory, const NightDirectory& night) {
  const std::string phase = PhaseOfChild(directory, night).phase;
  return phase == "recovery" || phase == "final" || phase == "audit";
}

std::string WhatChildDoes(const std::string& directory, const NightDirectory& night) {
  constexpr std::pair<std::string_view, const char*> kWordsOfPhases[] = {
      {"setup", "whose store is starting"},      {"main", "under load"},
      {"heal", "whose faults are being healed"}, {"recovery", "whose store has not recovered yet"},
      {"final", "in the final reads"},           {"audit", "whose data is being audited"}};
  const std::string now = PhaseOfChild(directory, night).phase;
  for (const auto& [phase, words] : kWordsOfPhases) {
    if (now == phase) return words + NoteOnRecovery(directory, night);
  }
  return "to end";
}

Json ShrinkChild(const ChildRun& run, double budget, int jobs, const NightDirectory& night,
                 const std::atomic<bool>& stop) {
  const fs::path output = night.path() / (run.directory + kShrunkSuffix);
  RemoveRuns(output);
  std::vector<std::string> words = {"shrink",      night.path() / run.directory,
                                    "--quiet",     "--yes",
                                    "--output",    output,
                                    "--budget",    std::to_string(static_cast<int>(budget)),
                                    "--jobs",      std::to_string(jobs),
                                    "--suite-pid", std::to_string(getpid())};
  const std::string anomaly = run.number > 0 ? std::to_string(run.number) : run.anomaly;
  if (!anomaly.empty()) words.insert(words.end(), {"--anomaly", anomaly});
  // The files of the run lack its secrets.
  words.emplace_back("--");
  for (const auto& [option, text] : run.test->request.given()) {
    if (option->Is(TestOption::kEachRun) || option->IsSwitch() || run.redact(text) == text)
      continue;
    words.insert(words.end(), {"--" + option->name, text});
  }
  const Stopwatch age;
  const ChildEnd end = RunProgram(words, budget + kGraceSeconds, night, stop);
  const Json result = TryParseJson(ReadFileEnd(output / "shrink.json"));
  if (stop && !result.contains("command")) return nullptr;
  Json brief = {{"seconds", age.seconds()}};
  if (!run.anomaly.empty()) brief["anomaly"] = run.anomaly;
  if (run.number > 0) brief["number"] = run.number;
  if (!result.is_object())
    brief["summary"] = Shorten(run.redact(Format("It failed: {}", end.output)), 600);
  for (const char* key :
       {"status", "summary", "fresh", "steps", "command", "to-skip", "statements"}) {
    if (result.contains(key)) brief[key] = result.at(key);
  }
  if (TextAt(brief, "status") == "not-reproduced") {
    brief["summary"] =
        "The failure did not repeat in a few runs, so the search tries similar runs "
        "instead of shrinking it.";
  }
  // A schedule that never failed again is no recipe.
  if (result.contains("confirmed") && result.at("confirmed") == false) brief.erase("command");
  return brief;
}

void DieWithSuite(int suite_pid) {
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  if (getppid() != suite_pid) std::raise(SIGKILL);  // it died before
}

}  // namespace cleave
