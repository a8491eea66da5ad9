// See first_run.h.
#include "harness/controller/directory/first_run.h"

#include "harness/base/format.h"
#include "harness/controller/directory/call_kinds.h"
#include "harness/controller/own_command/shell_words.h"

namespace cleave {
namespace {

std::string_view AllLinesOf(const Recording& run) { return run.LinesAt(run.calls().size()); }

/// Whether the lines came together, as those of a buffer do, although the run has made its commits
/// one by one.
bool LinesCameInBurst(const Recording& run) {
  constexpr size_t kFewestCommits = 3, kSmallestBuffer = 4000;
  size_t lines = 0, burst = 0, burst_bytes = 0, largest_burst = 0, most_syncs = 0;
  std::map<std::string, size_t> syncs;
  for (size_t place = 0; place < run.calls().size(); ++place) {
    const LoggedCall& call = run.calls()[place];
    if (call.kind == LoggedCall::kLine) {
      ++lines, ++burst, burst_bytes += call.bytes.size();
      if (burst > 1) largest_burst = std::max(largest_burst, burst_bytes);
    }
    if (call.ChangesData()) burst = burst_bytes = 0;
    if (call.kind == LoggedCall::kSync || call.kind == LoggedCall::kSyncAll) {
      most_syncs = std::max(most_syncs, ++syncs[KindOfCall(run, place)]);
    }
  }
  if (run.piped()) return (lines > 1 && burst == lines) || largest_burst >= kSmallestBuffer;
  return burst == lines && lines >= kFewestCommits && most_syncs >= lines;
}

}  // namespace

void FirstRunRecorder::Require(const RecordedCommand& command, const std::string& when) {
  if (command.Succeeded()) return;
  if (!command.assertion.empty()) record_.failed_run = command;
  const std::string ending = command.stopped ? "did not end in time" : command.Ending();
  throw std::runtime_error(SubjectOf(command, options_) + " " + ending + when + command.Quote());
}

FileTree FirstRunRecorder::SetUp() {
  enough_ = [this](std::chrono::nanoseconds age) {
    return interrupted_ || age.count() > TimeForCommand(options_);
  };
  Require(workspace_.SetUp(enough_).command, "");
  if (interrupted_) throw std::runtime_error("it was interrupted");
  return workspace_.Read();
}

Workspace::Outcome FirstRunRecorder::RecordRun(const FileTree& start) {
  // --run gets half of the time limit, so that the crashes have the other half.
  const auto enough = [this](std::chrono::nanoseconds age) {
    return interrupted_ || age.count() > options_.time_limit / 2;
  };
  const Workspace::Outcome run = workspace_.Record(RecordedCommand::kRun, start, "", enough, {});
  if (run.command.IsMissing() || run.command.HowItEnded() == RecordedCommand::kUnclear) {
    Require(run.command, "");
  }
  for (const LoggedCall& call : run.recording->calls()) {
    ++(call.kind == LoggedCall::kLine ? record_.lines : record_.calls);
    record_.changes += call.ChangesData() ? 1 : 0;
    record_.syncs += call.kind == LoggedCall::kSync ? 1 : 0;
    record_.mapped = record_.mapped || call.mapped;
  }
  if (run.command.stopped) {
    record_.stopped_run = run.too_long ? "its record was full" : "half of --time-limit was over";
  }
  if (run.left_processes && !run.command.stopped) {
    warnings_.emplace_back(
        "--run left processes in the background, which Cleave has killed; let it wait for its "
        "children");
  }
  const std::string differs = FirstDifference(run.recording->End(), workspace_.Read());
  if (!differs.empty()) {
    throw std::runtime_error(
        Format("the recorded calls of --run do not add up to what it has left in {}, so Cleave "
               "cannot tell what a crash would leave",
               differs));
  }
  if (!run.command.Failed()) return run;
  record_.failed_run = run.command;
  record_.runs_elsewhere =
      !run.command.Inexcusable() && workspace_.RunElsewhere(start, enough).command.Succeeded();
  return run;
}

std::optional<PreparedSearch> FirstRunRecorder::Prepare(const FileTree& start,
                                                        StateCheck::Clock::time_point deadline) {
  const Workspace::Outcome run = RecordRun(start);
  if (record_.failed_run || record_.changes == 0) return std::nullopt;
  enough_ = [waits = enough_, deadline](std::chrono::nanoseconds age) {
    return waits(age) || StateCheck::Clock::now() > deadline;
  };
  const Workspace::Outcome at_end =
      workspace_.Check(run.recording->End(), AllLinesOf(*run.recording), enough_);
  // Stopping --run was a crash. So if the check refuses the result, that is a finding.
  if (!run.command.stopped || !at_end.command.Refutes(/*asks_store=*/false)) {
    Require(at_end.command, " without any crash, on what --run has left");
  }
  std::chrono::nanoseconds longest =
      std::max<std::chrono::nanoseconds>(20 * at_end.took, std::chrono::seconds(10));
  longest = std::min(longest, std::chrono::nanoseconds(TimeForCommand(options_)));
  const bool dumps = !options_.dump.empty();
  PreparedSearch search = {{run.recording, run.took, options_.run.contains(kLifeMark)},
                           {run.recording, dumps, false, at_end.took, longest, interrupted_}};
  record_.has_setup = !options_.setup.empty();
  const bool worth = dumps ? TryDump(at_end.dump, &search) : TryCheck(&search);
  // Each further life would have to be stopped too.
  if (run.command.stopped) search.run.lives = false;
  return worth ? std::optional(search) : std::nullopt;
}

bool FirstRunRecorder::LinesCameInTime(const Recording& run) {
  record_.piped = run.piped();
  const bool burst = LinesCameInBurst(run);
  if (burst || (run.piped() && HasPipe(options_.run)))
    record_.vacuity = DirectoryRecord::kLateLines;
  return !burst;
}

bool FirstRunRecorder::TryCheck(PreparedSearch* search) {
  const Recording& run = *search->run.recording;
  const std::string first = options_.setup.empty() ? "an empty directory" : "what --setup has left";
  Require(workspace_.Check(run.start(), "", enough_).command,
          Format(" on {}, without any lines. It must accept that, because a crash can come before "
                 "the first write",
                 first));
  const auto hangs = [&](std::chrono::nanoseconds age) {
    return age > search->check.longest || enough_(age);
  };
  record_.accepts_start = workspace_.Check(run.start(), AllLinesOf(run), hangs).command.Succeeded();
  if (!record_.accepts_start) return LinesCameInTime(run);
  const auto change = std::ranges::find_if(run.calls(), &LoggedCall::ChangesData);
  if (options_.check.contains(kLinesMark) &&
      PointsOfLines(run, change - run.calls().begin() + 1).empty()) {
    record_.vacuity = DirectoryRecord::kNoLines;
  }
  return true;
}

bool FirstRunRecorder::DumpChanges(const Recording& life, const std::string& at_start) {
  std::set<uint64_t> seen = {life.start()->Hash()};
  return std::ranges::any_of(PointsOfLines(life), [&](size_t line) {
    const FileTree state = life.CacheAt(line);
    if (!seen.insert(state->Hash()).second) return false;
    const Workspace::Outcome dump = workspace_.Check(state, "", enough_);
    return !dump.command.Succeeded() || dump.dump != at_start;
  });
}

bool FirstRunRecorder::TryDump(const std::string& at_end, PreparedSearch* search) {
  const Recording& run = *search->run.recording;
  const Workspace::Outcome at_start = workspace_.Check(run.start(), "", enough_);
  Require(at_start.command, " before the first write of --run. It must accept that directory");
  const Workspace::Outcome again = workspace_.Check(run.End(), "", enough_);
  if (again.command.Succeeded() && again.dump != at_end) {
    throw std::runtime_error(
        "--dump prints something else each time for the same directory. Sort its output, and leave "
        "out times and addresses");
  }
  if (record_.lines == 0) record_.vacuity = DirectoryRecord::kNoLines;
  if (record_.lines == 0 || !LinesCameInTime(run) || record_.vacuity != DirectoryRecord::kNone) {
    return false;
  }
  if (!DumpChanges(run, at_start.dump)) {
    record_.vacuity = DirectoryRecord::kConstantDump;
    return false;
  }
  if (!record_.stopped_run.empty()) return true;

  const auto start_run = [&](const FileTree& state, size_t life) {
    const auto waits = [&](std::chrono::nanoseconds age) {
      return enough_(age) || age > 20 * search->run.took + search->check.longest;
    };
    return workspace_.Record(RecordedCommand::kRun, state, "", waits, {.life = life});
  };
  if (const Workspace::Outcome twin = start_run(run.start(), 1); twin.command.Succeeded()) {
    search->check.repeats = AllLinesOf(*twin.recording) == AllLinesOf(run) &&
                            workspace_.Check(twin.recording->End(), "", enough_).dump == at_end;
  }
  const Workspace::Outcome second = start_run(run.End(), 2);
  search->run.lives =
      search->run.lives || second.command.Succeeded() || second.command.Inexcusable();
  if (!search->run.lives) record_.no_second_life = second.command.Ending();
  search->run.changes_again = second.command.Succeeded() && DumpChanges(*second.recording, at_end);
  return true;
}

}  // namespace cleave
