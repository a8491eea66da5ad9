// Splits a text into blocks of lines and lexes the canonical lines. If there are many lines, a
// second thread does this, so that one core lexes while the other interns.
#pragma once

#include <array>
#include <condition_variable>
#include <exception>
#include <mutex>
#include <string_view>
#include <thread>
#include <vector>

#include "harness/history/json/canonical_line.h"
#include "harness/history/reading/text_source.h"

namespace cleave {

struct LexedLine {
  std::string_view text;    // without its newline, which TextSource::kPadding readable bytes follow
  bool is_canonical;        // whether `canonical` is set
  CanonicalLine canonical;  // its values are on the tape of the block
};

/// Two threads work on neighbouring blocks. The alignment keeps them from sharing a cache line, or
/// a pair of lines that the processor fetches together.
struct alignas(128) LineBlock {
  std::vector<char> buffer;  // holds the text of the lines
  std::vector<LexedLine> lines;
  CanonicalTape tape;  // the values of the canonical lines, in order
  /// The block has no lines, because the next line is longer than an event may be.
  bool too_long = false;
};

class LineBlocks {
 public:
  /// Begins with the pending text. If `canonical` is false, no line is treated as canonical. The
  /// source belongs to this object until Next has returned null or the object is destroyed.
  LineBlocks(TextSource* source, bool canonical);
  ~LineBlocks();
  LineBlocks(const LineBlocks&) = delete;
  LineBlocks& operator=(const LineBlocks&) = delete;

  /// Returns the next lines: at least one, unless too_long. They are valid until the next call.
  /// Returns null at the end; the text after the last newline is then pending in the source. Throws
  /// what the source throws.
  const LineBlock* Next();

 private:
  bool Fill(LineBlock* block);
  void Lex(std::string_view text, LineBlock* block);
  void FillAll();

  TextSource* source_;
  const bool canonical_;
  CanonicalLexer lexer_;
  size_t searched_ = 0;  // how much of the pending text has no newline
  std::array<LineBlock, 4> blocks_;
  // Blocks are filled and taken in turn: the n-th is blocks_[n % 4].
  std::mutex mutex_;  // guards everything below
  std::condition_variable changed_;
  size_t filled_ = 0, taken_ = 0;
  bool holding_ = false;  // whether the caller of Next still holds a block: number taken_
  bool done_ = false, stopped_ = false;
  std::exception_ptr problem_;
  std::thread thread_;
};

}  // namespace cleave
