// The runs of an Explorer in which a call fails.
#include <ranges>

#include "harness/controller/directory/call_kinds.h"
#include "harness/controller/directory/cause_words.h"
#include "harness/controller/directory/explorer.h"

namespace cleave {
namespace {

bool IsSyncOfFile(const LoggedCall& call) { return call.kind == LoggedCall::kSync; }

bool IsWriteOfProgram(const LoggedCall& call) {
  return call.kind == LoggedCall::kWrite && !call.mapped && !call.hole;
}

/// A disk that becomes full takes whole blocks. Returns the bytes of the write that are left to it,
/// or 0 if it lies within one block.
off_t BytesOfShortWrite(const LoggedCall& write, off_t block) {
  const off_t middle = write.offset + write.length / 2;
  const off_t cut = std::max(middle - middle % block, write.offset - write.offset % block + block);
  return cut < write.offset + write.length ? cut - write.offset : 0;
}

bool NeedsNewPage(const Recording& run, size_t place) {
  const LoggedCall& write = run.calls()[place];
  const FileBytes& before = VersionAt(run.files()[write.file].cached, place);
  const off_t last = write.offset + write.length - 1;
  return last >= before.size() || !before.PageAt(last - last % kDiskPage);
}

}  // namespace

void Explorer::AddFaults() {
  constexpr size_t kRoundsOfWrites = 3;
  const std::vector<LoggedCall>& calls = run_->calls();
  const std::set<size_t> syncs = OneCallOfEachKind(*run_, IsSyncOfFile);
  // The first sync of a kind often creates its file, and the last one updates a file in use.
  std::map<std::string, size_t> last;
  const std::map<size_t, size_t> rounds = RoundsOfPoints(*run_, 1, options_.seed, IsSyncOfFile);
  for (const size_t point : rounds | std::views::keys) last[KindOfCall(*run_, point - 1)] = point;
  for (const auto& [point, round] : rounds) {
    if (!faults_.errors.contains(DiskFault::kFailedSync)) break;
    const DiskFault fault = {DiskFault::kFailedSync, calls[point - 1].file,
                             calls[point - 1].number};
    Turn turn = {round, Agenda::kMoreFaults};
    if (last[KindOfCall(*run_, point - 1)] == point) turn = {0, Agenda::kLastFailedSyncs};
    if (syncs.contains(point - 1)) turn = {0, Agenda::kFailedSyncs};
    agenda_.Add(turn, [fault, this](Workspace& workspace, Turn now) {
      return FailCall(workspace, now, fault);
    });
  }
  // A file may get small and large writes, and only the latter can be short.
  std::set<size_t> writes = OneCallOfEachKind(*run_, [](const LoggedCall& call) {
    return IsWriteOfProgram(call) && BytesOfShortWrite(call, kDiskPage) > 0;
  });
  std::set<std::string> kinds;
  for (const size_t call : writes) kinds.insert(KindOfCall(*run_, call));
  for (const size_t call : OneCallOfEachKind(*run_, IsWriteOfProgram)) {
    if (!kinds.contains(KindOfCall(*run_, call))) writes.insert(call);
  }
  for (const auto& [point, round] : RoundsOfPoints(*run_, 1, options_.seed, IsWriteOfProgram)) {
    if (writes.contains(point - 1)) {
      AddWriteFaults(point - 1, {{0, Agenda::kFailedWrites}, {0, Agenda::kMoreFaults}});
    } else if (round < kRoundsOfWrites) {
      AddWriteFaults(point - 1, {{round + 1, Agenda::kMoreFaults}});
    }
  }
}

/// The first fault that fits the write gets the first turn, and the others get the last one.
void Explorer::AddWriteFaults(size_t call, std::vector<Turn> turns) {
  constexpr off_t kSmallestBlock = 1024;
  const LoggedCall& write = run_->calls()[call];
  off_t kept = BytesOfShortWrite(write, std::max(kDiskPage, run_->sector()));
  if (kept == 0 && std::ranges::contains(faults_.rules, CrashRules::kStrict)) {
    kept = BytesOfShortWrite(write, std::max(kSmallestBlock, run_->sector()));
  }
  for (const auto kind : {DiskFault::kShortWrite, DiskFault::kFailedWrite, DiskFault::kFullDisk}) {
    const bool fits = kind == DiskFault::kShortWrite ? kept > 0
                      : kind == DiskFault::kFullDisk ? NeedsNewPage(*run_, call)
                                                     : true;
    if (!fits || !faults_.errors.contains(kind)) continue;
    const DiskFault fault = {kind, write.file, write.number, kept};
    agenda_.Add(
        std::exchange(turns.front(), turns.back()),
        [fault, this](Workspace& workspace, Turn now) { return FailCall(workspace, now, fault); });
    ++planned_writes_;
  }
}

Workspace::RecordOptions Explorer::OptionsOf(DiskFault fault) const {
  constexpr size_t kMoreCalls = 1000;
  return {.fault = fault,
          .after_fault = 3 * first_.took + std::chrono::seconds(2),
          .most_calls = 3 * run_->calls().size() + kMoreCalls};
}

/// A program may wait for ever after an error. But beside other commands, it may only be slow.
std::optional<Workspace::Outcome> Explorer::RunWith(Workspace& workspace, Turn turn,
                                                    const Workspace::RecordOptions& options) {
  const auto record = [&] {
    const auto enough = [&](std::chrono::nanoseconds) { return !Wanted(turn); };
    return workspace.Record(RecordedCommand::kRun, run_->start(), "", enough, options);
  };
  Workspace::Outcome run = judge_.check().InTurn(record);
  const auto waits = [&run] { return run.command.stopped && !run.too_long; };
  if (waits() && Wanted(turn) && !waits_after_errors_) {
    run = {};
    run = judge_.check().InTurn(record, /*alone=*/true);
    if (waits()) waits_after_errors_ = true;
  }
  if (run.command.stopped && !Wanted(turn)) return std::nullopt;
  if (run.command.stopped) ++stopped_;
  return run;
}

/// The effect of a failed sync is specific to Linux. So it is combined with the strict rules only
/// if the test has no other rules.
bool Explorer::FailCall(Workspace& workspace, Turn turn, DiskFault fault) {
  constexpr size_t kRoundsAfterSync = 3;
  const std::optional<Workspace::Outcome> run = RunWith(workspace, turn, OptionsOf(fault));
  if (!run) return false;
  const Crash end = {run->recording, CrashRules::kKill, run->recording->calls().size()};
  if (run->command.Inexcusable()) judge_.Report(DescribeFailedStart(end, run->command), end);
  const std::optional<size_t> failed = run->recording->failure();
  if (!failed) {
    // On a full disk, the pages that a file has may be enough for all later writes.
    fault.kind == DiskFault::kFullDisk && run->command.Succeeded() ? --planned_writes_ : ++unmet_;
    return true;
  }
  const bool sync = fault.kind == DiskFault::kFailedSync;
  const bool on_ext4 =
      faults_.rules.empty() || std::ranges::contains(faults_.rules, CrashRules::kExt4);
  const CrashRules rules = on_ext4 ? CrashRules::kExt4 : faults_.rules.back();
  const Survey survey = {end.At(rules, *failed + 1), {rules}, sync ? kRoundsAfterSync : 1, sync};
  if (!TryRecording(workspace, turn, survey)) return false;
  // A program that reads the file again has noticed the eviction. But Linux may keep the pages.
  const bool evicted =
      std::ranges::contains(run->recording->calls(), LoggedCall::kEvict, &LoggedCall::kind);
  if (evicted && !run->command.stopped) {
    fault.evicts = false;
    return FailCall(workspace, turn, fault);
  }
  ++(sync ? failed_syncs_ : failed_writes_);
  return true;
}

}  // namespace cleave
