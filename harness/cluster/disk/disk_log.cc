// See disk_log.h.
#include "harness/cluster/disk/disk_log.h"

#include <algorithm>

namespace cleave {
namespace {

/// Whether each file has had a name in the root, or in a folder that had one.
std::vector<bool> SeenFiles(FileId temporary, const DiskLog& log) {
  std::vector<bool> seen;
  for (const LoggedFile& file : log.files) seen.push_back(file.origin.folder != kNoFile);
  seen[kRootFolder] = true;
  for (bool more = true; std::exchange(more, false);) {
    const auto see = [&](FileId file, const NameInFolder& name) {
      if (file == temporary || name.folder == kNoFile || !seen[name.folder] || seen[file]) return;
      seen[file] = more = true;
    };
    for (const LoggedCall& call : log.calls) {
      see(call.file, call.to);
      if (call.kind == LoggedCall::kExchange) see(call.other, call.from);
    }
  }
  return seen;
}

}  // namespace

void DropUnseenFiles(FileId temporary, DiskLog* log) {
  const std::vector<bool> seen = SeenFiles(temporary, *log);
  const auto is_seen = [&](FileId file) { return file != kNoFile && seen[file]; };
  std::vector<size_t> kept_before = {0};
  for (const LoggedCall& call : log->calls) {
    const bool stays =
        call.file == kNoFile || call.Failed() || is_seen(call.file) || is_seen(call.other);
    kept_before.push_back(kept_before.back() + stays);
  }
  if (kept_before.back() == log->calls.size()) return;
  const auto goes = [&](size_t call) { return kept_before[call] == kept_before[call + 1]; };
  for (size_t place = 0; place < log->calls.size(); ++place) {
    if (goes(place)) continue;
    LoggedCall call = std::move(log->calls[place]);
    std::erase_if(call.needs, goes);
    for (size_t& need : call.needs) need = kept_before[need];
    std::erase_if(call.effects, [&](const CallEffect& effect) {
      return effect.kind == CallEffect::kSettled && goes(effect.call);
    });
    for (CallEffect& effect : call.effects) effect.call = kept_before[effect.call];
    log->calls[kept_before[place]] = std::move(call);
  }
  log->calls.resize(kept_before.back());
  for (LoggedFile& file : log->files) {
    for (auto& [point, time] : file.times) point = kept_before[point];
  }
}

}  // namespace cleave
