// See disk_failures.h.
#include "harness/cluster/disk/disk_failures.h"

#include <cerrno>
#include <thread>

namespace cleave {

void DiskFailures::Begin(const DiskTrouble& trouble) {
  const std::lock_guard lock(mutex_);
  troubles_[trouble.kind] = trouble;
  if (trouble.kind == DiskTrouble::kErrors) random_ = Random(trouble.seed);
}

void DiskFailures::End(DiskTrouble::Kind kind) {
  const std::lock_guard lock(mutex_);
  troubles_[kind].reset();
}

uint64_t DiskFailures::Struck(DiskTrouble::Kind kind) const {
  const std::lock_guard lock(mutex_);
  return struck_[kind];
}

bool DiskFailures::Full() const {
  const std::lock_guard lock(mutex_);
  return troubles_[DiskTrouble::kFull].has_value();
}

const DiskTrouble* DiskFailures::Strikes(DiskTrouble::Kind kind, const Inode& file) {
  const auto& trouble = troubles_[kind];
  if (!trouble) return nullptr;
  if (!trouble->files.empty()) {
    const std::string path = file.ShownPath();
    if (path.find(trouble->files) == std::string::npos) return nullptr;
  }
  if (trouble->share < 1 && !random_.Chance(trouble->share)) return nullptr;
  ++struck_[kind];
  return &*trouble;
}

void DiskFailures::Delay(const Inode& file) {
  std::chrono::milliseconds slower{0};
  {
    const std::lock_guard lock(mutex_);
    if (const DiskTrouble* slow = Strikes(DiskTrouble::kSlow, file)) slower = slow->slower;
  }
  if (slower.count() > 0) std::this_thread::sleep_for(slower);
}

int DiskFailures::Next(bool takes_space, const Inode& file) {
  Delay(file);
  const std::lock_guard lock(mutex_);
  const int error = takes_space && Strikes(DiskTrouble::kFull, file) ? ENOSPC : 0;
  return Strikes(DiskTrouble::kErrors, file) ? EIO : error;
}

bool DiskFailures::Lies(const Inode& file) {
  const std::lock_guard lock(mutex_);
  return Strikes(DiskTrouble::kLies, file) != nullptr;
}

}  // namespace cleave
