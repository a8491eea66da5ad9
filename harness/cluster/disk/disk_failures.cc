// See disk_failures.h.
#include "harness/cluster/disk/disk_failures.h"

#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <thread>

namespace cleave {

void DiskFailures::Begin(const DiskTrouble& trouble) {
  const std::lock_guard lock(mutex_);
  troubles_[trouble.kind] = trouble;
  calls_[trouble.kind].clear();
  began_[trouble.kind] = std::chrono::steady_clock::now();
  if (trouble.kind != DiskTrouble::kErrors) return;
  random_ = Random(trouble.seed);
  failed_pages_.clear();
}

void DiskFailures::End(DiskTrouble::Kind kind) {
  const std::lock_guard lock(mutex_);
  troubles_[kind].reset();
}

uint64_t DiskFailures::Struck(DiskTrouble::Kind kind) const {
  const std::lock_guard lock(mutex_);
  return struck_[kind];
}

Json DiskFailures::StruckCalls(DiskTrouble::Kind kind) const {
  const std::lock_guard lock(mutex_);
  return calls_[kind];
}

void DiskFailures::Note(DiskTrouble::Kind kind, const Inode& file, const DiskCall& call) {
  constexpr size_t kMostCalls = 20, kMostOffsets = 8;
  const Json name = file.NameOnDisk(call.entry);
  std::vector<Json>& calls = calls_[kind];
  auto same = std::ranges::find_if(calls, [&](const Json& known) {
    return known["file"] == name && known["call"].get_ref<const std::string&>() == call.name;
  });
  if (same == calls.end()) {
    if (calls.size() == kMostCalls) return;
    const auto ms =
        (std::chrono::steady_clock::now() - began_[kind]) / std::chrono::milliseconds(1);
    const Json first = {{"call", call.name}, {"file", name}, {"count", 0}, {"first-ms", ms}};
    same = calls.insert(same, first);
  }
  const size_t count = (*same)["count"].get<size_t>() + 1;
  (*same)["count"] = count;
  if (call.offset >= 0 && count <= kMostOffsets) (*same)["offsets"].push_back(call.offset);
}

bool DiskFailures::Full() const {
  const std::lock_guard lock(mutex_);
  return troubles_[DiskTrouble::kFull].has_value();
}

const DiskTrouble* DiskFailures::Strikes(DiskTrouble::Kind kind, const Inode& file,
                                         const DiskCall& call) {
  const DiskTrouble* const trouble = Draws(kind, file, call);
  if (trouble != nullptr) ++struck_[kind];
  return trouble;
}

const DiskTrouble* DiskFailures::Draws(DiskTrouble::Kind kind, const Inode& file,
                                       const DiskCall& call) {
  const auto& trouble = troubles_[kind];
  if (!trouble || file.OfOverlay()) return nullptr;
  if (!trouble->files.empty()) {
    const std::string path = file.ShownPath();
    if (path.find(trouble->files) == std::string::npos) return nullptr;
  }
  if (trouble->share < 1 && !random_.Chance(trouble->share)) return nullptr;
  Note(kind, file, call);
  return &*trouble;
}

void DiskFailures::Delay(const Inode& file, const DiskCall& call) {
  std::chrono::milliseconds slower{0};
  {
    const std::lock_guard lock(mutex_);
    if (const DiskTrouble* slow = Strikes(DiskTrouble::kSlow, file, call)) slower = slow->slower;
  }
  if (slower.count() > 0) std::this_thread::sleep_for(slower);
}

int DiskFailures::Next(bool takes_space, const Inode& file, const DiskCall& call) {
  Delay(file, call);
  const std::lock_guard lock(mutex_);
  const int error = takes_space && Strikes(DiskTrouble::kFull, file, call) ? ENOSPC : 0;
  return Strikes(DiskTrouble::kErrors, file, call) ? EIO : error;
}

int DiskFailures::NextRead(const Inode& file, off_t offset, size_t size, bool direct) {
  const DiskCall call = {"read", offset};
  if (direct) return Next(false, file, call);
  Delay(file, call);
  const std::lock_guard lock(mutex_);
  if (!troubles_[DiskTrouble::kErrors]) return 0;
  const bool fails = Draws(DiskTrouble::kErrors, file, call) != nullptr;
  const off_t page = getpagesize(), end = offset + static_cast<off_t>(size);
  const bool reported = fails && failed_pages_.contains({&file, offset / page});
  if (reported) ++struck_[DiskTrouble::kErrors];
  for (off_t each = offset / page; each * page < end; ++each) {
    if (fails && !reported) {
      failed_pages_.emplace(&file, each);
    } else {
      failed_pages_.erase({&file, each});
    }
  }
  return fails ? EIO : 0;
}

bool DiskFailures::Lies(const Inode& file) {
  const std::lock_guard lock(mutex_);
  return Strikes(DiskTrouble::kLies, file, {"sync"}) != nullptr;
}

}  // namespace cleave
