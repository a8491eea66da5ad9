// See crash_search.h.
#include "harness/controller/directory/crash_search.h"

#include <fcntl.h>
#include <malloc.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>

#include <algorithm>
#include <csignal>
#include <future>

#include "harness/base/read_file.h"
#include "harness/base/write_file.h"
#include "harness/controller/directory/explorer.h"
#include "harness/history/verdict_words.h"

namespace cleave {
namespace {

using std::chrono::nanoseconds;

std::atomic<bool> search_was_interrupted = false;

void PrepareForCommands() {
  for (const int signal : {SIGINT, SIGTERM, SIGHUP, SIGQUIT}) {
    std::signal(signal, [](int) { search_was_interrupted = true; });
  }
  prctl(PR_SET_CHILD_SUBREAPER, 1);
  // Otherwise the heap of a thread grows by one system call for each page of a large file.
  mallopt(M_TOP_PAD, 64 << 20);
  // No command may ask the user's terminal for anything.
  ioctl(ScopedFd(open("/dev/tty", O_RDWR | O_NOCTTY | O_CLOEXEC)).get(), TIOCNOTTY);
}

/// The default time limit of a command is --recovery-time.
Workspace::Enough AfterRecoveryTime(const TestOptions& options) {
  return [&options](nanoseconds age) {
    return search_was_interrupted || age.count() > TimeForCommand(options);
  };
}

class CrashSearcher {
 public:
  explicit CrashSearcher(const WorkspaceOptions& options)
      : options_(options), test_(options.test) {}

  CrashSearch Search(const std::filesystem::path& run,
                     const std::function<void(const DirectoryRecord&)>& progress) {
    std::vector<std::future<void>> workers;
    const auto wait = [&](const auto& future) {
      while (future.wait_for(std::chrono::milliseconds(200)) != std::future_status::ready) {
        progress(Figures());
      }
    };
    std::promise<void> prepared;
    workers.push_back(std::async(std::launch::async, [&] { Work(&prepared); }));
    wait(prepared.get_future());
    for (int more = 1; explorer_ && more < test_.concurrency; ++more) {
      workers.push_back(std::async(std::launch::async, [this] { Work(nullptr); }));
    }
    for (const std::future<void>& worker : workers) wait(worker);
    result_.record = Figures();
    result_.interrupted = search_was_interrupted;
    if ((result_.interrupted && !explorer_) || result_.record.failed_run) result_.error.clear();
    if (judge_) TakeFindings(run);
    return std::move(result_);
  }

 private:
  DirectoryRecord Figures() {
    if (!exploring_) return {};
    DirectoryRecord record = result_.record;
    if (explorer_) explorer_->Count(&record);
    record.milliseconds = (StateJudge::Clock::now() - began_) / std::chrono::milliseconds(1);
    record.jobs = test_.concurrency;
    return record;
  }

  void Work(std::promise<void>* prepared) {
    const auto end_preparation = [&] {
      if (prepared == nullptr) return;
      exploring_ = true;
      std::exchange(prepared, nullptr)->set_value();
    };
    try {
      Workspace workspace(options_);
      if (prepared != nullptr) Prepare(workspace);
      end_preparation();
      if (explorer_) explorer_->Work(workspace);
    } catch (const std::exception& error) {
      if (!failed_.exchange(true)) result_.error = error.what();
      if (explorer_) explorer_->Stop();
      end_preparation();
    }
  }

  void Require(const RecordedCommand& command, const std::string& when) {
    if (command.Succeeded()) return;
    if (!command.assertion.empty()) result_.record.failed_run = command;
    const std::string ending = command.stopped ? "did not end in time" : command.Ending();
    throw std::runtime_error(command.Subject() + " " + ending + when + command.Quote());
  }

  /// Returns null if there is nothing to crash.
  std::shared_ptr<const Recording> RecordRun(Workspace& workspace, const FileTree& start) {
    // --run gets half of the time limit, so that the crashes have the other half.
    const auto enough = [this](nanoseconds age) {
      return search_was_interrupted || age.count() > test_.time_limit / 2;
    };
    const Workspace::Outcome run = workspace.Record(RecordedCommand::kRun, start, "", enough, {});
    if (run.command.IsMissing() || run.command.HowItEnded() == RecordedCommand::kUnclear) {
      Require(run.command, "");
    }
    DirectoryRecord& record = result_.record;
    for (const LoggedCall& call : run.recording->calls()) {
      ++(call.kind == LoggedCall::kLine ? record.lines : record.calls);
      record.changes += call.ChangesData();
      record.syncs += call.kind == LoggedCall::kSync;
      record.mapped = record.mapped || call.mapped;
    }
    if (run.command.Failed()) record.failed_run = run.command;
    if (run.command.stopped) {
      record.stopped_run = run.too_long ? "its record was full" : "half of --time-limit was over";
    }
    if (run.left_processes && !run.command.stopped) {
      result_.warnings.emplace_back(
          "--run left processes in the background, which Cleave has killed; let it wait for its "
          "children");
    }
    run_took_ = run.took;
    const std::string differs = FirstDifference(run.recording->End(), workspace.Read());
    if (!differs.empty()) {
      throw std::runtime_error("the recorded calls of --run do not add up to what it has left in " +
                               differs + ", so Cleave cannot tell what a crash would leave");
    }
    return record.failed_run || record.changes == 0 ? nullptr : run.recording;
  }

  void Prepare(Workspace& workspace) {
    const Workspace::Enough waits = AfterRecoveryTime(test_);
    Require(workspace.SetUp(waits).command, "");
    const FileTree start = workspace.Read();
    began_ = StateJudge::Clock::now();
    const auto deadline = began_ + nanoseconds(test_.time_limit);
    const std::shared_ptr<const Recording> run = RecordRun(workspace, start);
    if (!run) return;

    const Workspace::Enough enough = [&](nanoseconds age) {
      return waits(age) || StateJudge::Clock::now() > deadline;
    };
    const std::string_view lines = run->LinesAt(run->calls().size());
    const Workspace::Outcome at_end = workspace.Check(run->End(), lines, enough);
    // Stopping --run was a crash. So if the check refuses the result, that is a finding.
    if (result_.record.stopped_run.empty() || !at_end.command.Refutes(/*asks_store=*/false)) {
      Require(at_end.command, " without any crash, on what --run has left");
    }
    const std::string first = test_.setup.empty() ? "an empty directory" : "what --setup has left";
    Require(workspace.Check(start, "", enough).command,
            " on " + first + ", without any lines. It must accept that, because a crash can come " +
                "before the first write");
    nanoseconds longest = std::max<nanoseconds>(20 * at_end.took, std::chrono::seconds(10));
    if (test_.recovery_time > 0) longest = std::min(longest, nanoseconds(test_.recovery_time));
    const auto hangs = [&](nanoseconds age) { return age > longest || enough(age); };
    result_.record.has_setup = !test_.setup.empty();
    result_.record.accepts_start = workspace.Check(start, lines, hangs).command.Succeeded();

    judge_.emplace(StateJudge::Limits{at_end.took, longest, deadline, search_was_interrupted,
                                      static_cast<size_t>(test_.concurrency)});
    judge_->Passed(start, "");
    explorer_.emplace(run, run_took_, test_, &*judge_);
  }

  void TakeFindings(const std::filesystem::path& run) {
    StateJudge::Results results = judge_->Finish();
    DirectoryRecord& record = result_.record;
    uint64_t room = static_cast<uint64_t>(test_.save_data) << 20;
    const auto keep = [&](FailedState& failed) {
      const std::filesystem::path folder = SavedState(run, record.findings.size() + 1);
      if (failed.state->Weight() > room) return failed.finding;
      room -= failed.state->Weight();
      try {
        create_directories(folder);
        LayTree(folder / "data", nullptr, failed.state, options_.began);
        WriteFile(folder / "lines", failed.lines);
        failed.finding.saved = folder;
      } catch (const std::system_error& error) {
        result_.warnings.push_back(std::string("a failed state was not kept: ") + error.what());
      }
      return failed.finding;
    };
    for (FailedState& failed : results.failed) record.findings.push_back(keep(failed));
    if (results.undecided) record.undecided = keep(*results.undecided);
    record.unseen_kills = results.unseen_kills;
    if (!results.ran_alone) return;
    result_.warnings.emplace_back(
        "a check failed beside another one and passed alone, so the others ran one at a time; keep "
        "the files of your commands in {data}, or make them with mktemp");
  }

  const WorkspaceOptions& options_;
  const TestOptions& test_;
  StateJudge::Clock::time_point began_ = StateJudge::Clock::now();
  nanoseconds run_took_ = {};
  CrashSearch result_;
  std::optional<StateJudge> judge_;
  std::optional<Explorer> explorer_;
  std::atomic<bool> exploring_ = false;  // Prepare has ended, and with it the changes of `record`
  std::atomic<bool> failed_ = false;
};

}  // namespace

CrashSearch SearchCrashes(const WorkspaceOptions& options, const std::filesystem::path& run,
                          const std::function<void(const DirectoryRecord&)>& progress) {
  PrepareForCommands();
  return CrashSearcher(options).Search(run, progress);
}

std::vector<RecordedCommand> CheckSavedStates(const WorkspaceOptions& options,
                                              const std::vector<std::filesystem::path>& folders) {
  PrepareForCommands();
  const auto check_all = [&] {
    Workspace workspace(options);
    std::vector<RecordedCommand> checks;
    for (const std::filesystem::path& folder : folders) {
      const FileTree state = ReadTree(folder / "data");
      const std::string lines = ContentOfFile(folder / "lines");
      checks.push_back(workspace.Check(state, lines, AfterRecoveryTime(options.test)).command);
    }
    return checks;
  };
  return std::async(std::launch::async, check_all).get();
}

}  // namespace cleave
