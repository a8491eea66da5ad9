// See crash_search.h.
#include "harness/controller/directory/crash_search.h"

#include <fcntl.h>
#include <malloc.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>

#include <algorithm>
#include <csignal>
#include <future>

#include "harness/base/format.h"
#include "harness/base/read_file.h"
#include "harness/base/write_file.h"
#include "harness/controller/directory/dumps.h"
#include "harness/controller/directory/first_run.h"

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

std::filesystem::path RightDump(const std::filesystem::path& saved, size_t place) {
  return saved / Format("right-dump-{}", place + 1);
}

/// Each job has a recording of its own at times, and always a copy of the directory.
uint64_t JobsThatFit(const Recording& run, uint64_t wanted) {
  constexpr uint64_t kRoomForRecordings = 128 << 20, kRoomForStates = 2 * kLargestDirectory;
  return std::clamp<uint64_t>(
      std::min(kRoomForRecordings / run.Weight(), kRoomForStates / run.End()->Weight()), 1, wanted);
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
    for (uint64_t more = 1; explorer_ && more < result_.record.jobs; ++more) {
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

  void Prepare(Workspace& workspace) {
    FirstRunRecorder recorder(&workspace, test_, search_was_interrupted, &result_.record);
    const FileTree start = recorder.SetUp();
    began_ = StateJudge::Clock::now();
    const auto deadline = began_ + nanoseconds(test_.time_limit);
    const std::optional<PreparedSearch> search = recorder.Prepare(start, deadline);
    result_.warnings = recorder.warnings();
    if (!search) return;
    result_.record.has_lives = search->run.lives;
    result_.record.jobs = JobsThatFit(*search->run.recording, test_.concurrency);
    check_.emplace(search->check);
    judge_.emplace(&*check_, test_, deadline);
    explorer_.emplace(search->run, test_, &*judge_);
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
        LayTree(folder / "data", nullptr, failed.state);
        if (failed.lines) WriteFile(folder / "lines", *failed.lines);
        for (size_t i = 0; i < failed.right.size(); ++i) {
          WriteFile(RightDump(folder, i), failed.right[i]);
        }
        failed.finding.saved = folder;
      } catch (const std::system_error& error) {
        result_.warnings.push_back(Format("a failed state was not kept: {}", error.what()));
      }
      return failed.finding;
    };
    for (FailedState& failed : results.failed) record.findings.push_back(keep(failed));
    if (results.undecided) record.undecided = keep(*results.undecided);
    record.unseen_kills = results.unseen_kills;
    if (!check_->alone()) return;
    result_.warnings.emplace_back(
        "a check failed beside another one and passed alone, so the others ran one at a time; keep "
        "the files of your commands in {data}, or make them with mktemp");
  }

  const WorkspaceOptions& options_;
  const TestOptions& test_;
  StateJudge::Clock::time_point began_ = StateJudge::Clock::now();
  CrashSearch result_;
  std::optional<StateCheck> check_;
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

std::vector<CheckedState> CheckSavedStates(const WorkspaceOptions& options,
                                           const std::vector<std::filesystem::path>& folders) {
  PrepareForCommands();
  const auto check_all = [&] {
    Workspace workspace(options);
    std::vector<CheckedState> checks;
    for (const std::filesystem::path& folder : folders) {
      const FileTree state = ReadTree(folder / "data");
      const std::string lines = ContentOfFile(folder / "lines");
      Workspace::Outcome outcome = workspace.Check(state, lines, [&](nanoseconds age) {
        return search_was_interrupted || age.count() > TimeForCommand(options.test);
      });
      std::vector<std::string> right;
      while (!options.test.dump.empty() && exists(RightDump(folder, right.size()))) {
        right.push_back(ContentOfFile(RightDump(folder, right.size())));
      }
      const bool wrong = outcome.command.Succeeded() && !right.empty() &&
                         !std::ranges::contains(right, outcome.dump);
      checks.push_back({outcome.command, wrong ? DifferenceOfDumps(outcome.dump, right) : ""});
    }
    return checks;
  };
  return std::async(std::launch::async, check_all).get();
}

}  // namespace cleave
