// See edn_blocks.h. Each thread loads its own blocks of a plain file. Only the caller loads from
// other sources: a pipe can block its reader for any time, and nobody could end that thread.
#include "harness/history/edn/edn_blocks.h"

#include <sched.h>

#include <algorithm>
#include <system_error>

namespace cleave {
namespace {

size_t CoresToLex() {
  constexpr int kMost = 8;  // more would only wait for the thread that interns
  cpu_set_t allowed;
  if (sched_getaffinity(0, sizeof allowed, &allowed) != 0) return kMost;
  return std::min(CPU_COUNT(&allowed), kMost);
}

}  // namespace

EdnBlocks::EdnBlocks(TextSource* source, bool independent)
    : source_(source), independent_(independent), cores_(CoresToLex()), blocks_(2 * cores_ + 6) {}

EdnBlocks::~EdnBlocks() {
  {
    const std::lock_guard lock(mutex_);
    stopped_ = true;
  }
  offered_more_.notify_all();
  for (std::thread& helper : helpers_) helper.join();
}

const EdnBlock* EdnBlocks::Next() {
  if (ended_) return nullptr;
  if (taken_ == 1) StartHelpers();
  Offer(taken_ + (helpers_.empty() ? 1 : blocks_.size()));
  EdnBlock& block = Block(taken_++);
  std::unique_lock lock(mutex_);
  while (!block.ready) {
    if (claimed_ < offered_) {
      LexOne(lock);
    } else {
      lexed_one_.wait(lock);
    }
  }
  block.ready = false;
  if (block.problem) std::rethrow_exception(block.problem);
  ended_ = block.text.size() < EdnBlock::kBytes;
  return &block;
}

void EdnBlocks::StartHelpers() {
  const auto help = [this] {
    for (std::unique_lock lock(mutex_);; LexOne(lock)) {
      offered_more_.wait(lock, [this] { return stopped_ || claimed_ < offered_; });
      if (stopped_) return;
    }
  };
  try {
    while (helpers_.size() + 1 < cores_) helpers_.emplace_back(help);
  } catch (const std::system_error&) {
    return;  // A limit on threads or memory only makes reading slower.
  }
}

void EdnBlocks::Offer(size_t until) {
  while (offered_ < until && !drained_) {
    if (!source_->seekable()) {
      Fill(offered_);
      drained_ = Block(offered_).text.size() < EdnBlock::kBytes;
    }
    const std::lock_guard lock(mutex_);
    ++offered_;
    offered_more_.notify_one();
  }
}

void EdnBlocks::Fill(size_t number) {
  EdnBlock& block = Block(number);
  if (block.buffer == nullptr) {
    block.buffer = std::make_unique_for_overwrite<char[]>(EdnBlock::kBytes + TextSource::kPadding);
  }
  char* const to = block.buffer.get();
  const size_t size = source_->seekable()
                          ? source_->ReadAt(number * EdnBlock::kBytes, to, EdnBlock::kBytes)
                          : source_->Take(to, EdnBlock::kBytes);
  std::fill_n(to + size, TextSource::kPadding, 0);
  block.text = {to, size};
}

void EdnBlocks::LexOne(std::unique_lock<std::mutex>& lock) {
  const size_t number = claimed_++;
  EdnBlock& block = Block(number);
  lock.unlock();
  try {
    if (source_->seekable()) Fill(number);
    LexEdn(block.text, independent_, &block.lexed);
  } catch (...) {
    block.problem = std::current_exception();
  }
  lock.lock();
  block.ready = true;
  lexed_one_.notify_one();
}

}  // namespace cleave
