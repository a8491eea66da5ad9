// Splits a text into blocks of lines, on a second thread if the text is long.
#include "harness/history/json/line_blocks.h"

#include <cstring>
#include <system_error>

#include "harness/history/json/json_array.h"

namespace cleave {
namespace {

constexpr size_t kWorthAThread = size_t{4} << 20;

/// A scan of whole tables is a line of many megabytes. Such a block is alone in memory: it is freed
/// when it has been taken, and the next one is filled only then.
bool IsLarge(const LineBlock& block) { return block.buffer.size() > size_t{32} << 20; }

}  // namespace

// There is no thread for a source of unknown size. It may be a pipe, which can block its reader for
// any time, and nobody could end that thread.
LineBlocks::LineBlocks(TextSource* source, bool canonical)
    : source_(source), canonical_(canonical) {
  try {
    if (source->size_hint() >= kWorthAThread) thread_ = std::thread([this] { FillAll(); });
  } catch (const std::system_error&) {
    return;  // A limit on threads or memory only makes reading slower.
  }
}

LineBlocks::~LineBlocks() {
  if (!thread_.joinable()) return;
  {
    const std::lock_guard lock(mutex_);
    stopped_ = true;
  }
  changed_.notify_all();
  thread_.join();
}

const LineBlock* LineBlocks::Next() {
  if (!thread_.joinable()) return Fill(&blocks_[0]) ? &blocks_[0] : nullptr;
  std::unique_lock lock(mutex_);
  if (LineBlock& held = blocks_[taken_ % blocks_.size()]; holding_ && IsLarge(held)) {
    held.buffer = std::vector<char>();
    held.tape = CanonicalTape();
  }
  taken_ += holding_;
  changed_.notify_all();
  changed_.wait(lock, [&] { return taken_ < filled_ || done_; });
  holding_ = taken_ < filled_;
  if (holding_) return &blocks_[taken_ % blocks_.size()];
  if (problem_) std::rethrow_exception(problem_);
  return nullptr;
}

void LineBlocks::FillAll() {
  try {
    for (size_t most = blocks_.size();;) {
      {
        std::unique_lock lock(mutex_);
        changed_.wait(lock, [&] { return filled_ - taken_ < most || stopped_; });
        if (stopped_) return;
      }
      LineBlock& block = blocks_[filled_ % blocks_.size()];
      if (!Fill(&block)) break;
      most = IsLarge(block) ? 1 : blocks_.size();
      const std::lock_guard lock(mutex_);
      ++filled_;
      changed_.notify_all();
    }
  } catch (...) {
    problem_ = std::current_exception();
  }
  const std::lock_guard lock(mutex_);
  done_ = true;
  changed_.notify_all();
}

/// Fills the block with all whole lines that are loaded. Returns false at the end of the text.
bool LineBlocks::Fill(LineBlock* block) {
  block->lines.clear();
  block->tape.size = 0;
  do {
    const std::string_view text = source_->pending();
    const void* last = text.size() == searched_  // an empty text may have no address
                           ? nullptr
                           : memrchr(text.data() + searched_, '\n', text.size() - searched_);
    if (last != nullptr) {
      const auto size = static_cast<size_t>(static_cast<const char*>(last) + 1 - text.data());
      Lex(text.substr(0, size), block);
      source_->Consume(size);
      searched_ = text.size() - size;  // what is left has no newline
      source_->ExchangeBuffer(&block->buffer);
      return true;
    }
    searched_ = text.size();
    if (searched_ > kMaxEventBytes) return block->too_long = true;
  } while (source_->Load());
  return false;
}

void LineBlocks::Lex(std::string_view text, LineBlock* block) {
  const char* p = text.data();
  const char* const end = p + text.size();
  while (p < end) {
    LexedLine& line = block->lines.emplace_back();
    const char* next = canonical_ ? lexer_.Lex(p, &line.canonical, &block->tape) : nullptr;
    line.is_canonical = next != nullptr;
    if (next == nullptr)
      next = static_cast<const char*>(std::memchr(p, '\n', static_cast<size_t>(end - p))) + 1;
    line.text = std::string_view(p, static_cast<size_t>(next - p) - 1);
    p = next;
  }
}

}  // namespace cleave
