// Loads the text of a history block by block, from a file, a gzip file or memory. The longest piece
// that a reader keeps bounds the memory in use, not the size of the file.
#pragma once

#include <cstddef>
#include <filesystem>
#include <functional>
#include <memory>
#include <string_view>
#include <vector>

namespace cleave {

/// A window that slides forward over the text. At least kPadding more bytes may be read after
/// pending(). They mean nothing, and are zero at the end of the loaded text.
class TextSource {
 public:
  static constexpr size_t kPadding = 64;

  using Read = std::function<size_t(char* to, size_t room)>;  // 0 at the end
  TextSource(Read read, size_t size_hint);
  /// Throws std::system_error if the file cannot be opened.
  static TextSource OpenFile(const std::filesystem::path& file);
  /// Leaves the descriptor open. Throws std::system_error if there is no standard input.
  static TextSource StandardInput();
  static TextSource FromMemory(std::string_view text);

  /// The bytes loaded and not yet consumed. Valid until Load.
  std::string_view pending() const { return {buffer_.data() + begin_, end_ - begin_}; }
  void Consume(size_t bytes) { begin_ += bytes; }
  /// Loads more bytes after pending(). False at the end of the text. Throws std::system_error.
  bool Load();
  /// Exchanges the buffer that holds the text for another one. The old buffer still holds the
  /// consumed and the pending text, so both stay readable there. pending() is then a copy in the
  /// new buffer.
  void ExchangeBuffer(std::vector<char>* buffer);
  /// The total number of bytes, or 0 if it is not known.
  size_t size_hint() const { return size_hint_; }

  /// Moves the next bytes to `to`. Returns less than `room` only at the end.
  size_t Take(char* to, size_t room);
  /// Whether the source is a plain file, which allows ReadAt.
  bool seekable() const { return read_at_ != nullptr; }
  /// Like Take, but from `offset` bytes after the beginning of pending(). It consumes nothing, and
  /// several threads may call it at once.
  size_t ReadAt(size_t offset, char* to, size_t room) const;

 private:
  /// Owns `fd`. `file` is its name in messages.
  static TextSource FromDescriptor(int fd, const std::filesystem::path& file);

  Read read_;
  std::function<size_t(size_t offset, char* to, size_t room)> read_at_;
  size_t loaded_ = 0;  // the offset in the file at which pending() ends
  size_t size_hint_;
  size_t block_;  // a short text takes no more memory than it needs
  std::vector<char> buffer_;
  size_t begin_ = 0, end_ = 0;
};

}  // namespace cleave
