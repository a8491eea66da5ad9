// Cuts a text into blocks of one size, and lexes them as EDN on all cores. The caller takes the
// blocks in order, and lexes too whenever its next block is not ready.
#pragma once

#include <condition_variable>
#include <exception>
#include <mutex>
#include <thread>
#include <vector>

#include "harness/history/edn/edn_lexer.h"
#include "harness/history/reading/text_source.h"

namespace cleave {

/// Aligned, so that two threads never share a cache line.
struct alignas(128) EdnBlock {
  /// The text and what is lexed from it fit the second-level cache.
  static constexpr size_t kBytes = size_t{256} << 10;
  std::unique_ptr<char[]> buffer;
  std::string_view text;  // in the buffer; only that of the last block is shorter than kBytes
  LexedEdn lexed;
  std::exception_ptr problem;
  bool ready = false;
};

class EdnBlocks {
 public:
  /// Begins with the pending text. The source belongs to this object from now on.
  EdnBlocks(TextSource* source, bool independent);
  ~EdnBlocks();
  EdnBlocks(const EdnBlocks&) = delete;
  EdnBlocks& operator=(const EdnBlocks&) = delete;

  /// The next block, which is valid until the next call; null at the end. Throws what the source
  /// throws.
  const EdnBlock* Next();

 private:
  EdnBlock& Block(size_t number) { return blocks_[number % blocks_.size()]; }
  void StartHelpers();
  void Offer(size_t until);
  void Fill(size_t number);
  void LexOne(std::unique_lock<std::mutex>& lock);

  TextSource* source_;
  const bool independent_;
  const size_t cores_;
  std::vector<EdnBlock> blocks_;
  std::vector<std::thread> helpers_;
  size_t taken_ = 0;
  bool ended_ = false, drained_ = false;  // the last block was taken; was loaded from a stream
  std::mutex mutex_;                      // guards what follows, and EdnBlock::ready
  std::condition_variable offered_more_, lexed_one_;
  size_t offered_ = 0, claimed_ = 0;  // how many blocks may be lexed; were begun by a thread
  bool stopped_ = false;
};

}  // namespace cleave
