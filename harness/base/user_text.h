// Reads the text files of users. ICU decodes a file that begins with a byte order mark, as
// PowerShell and Notepad write them. The bytes of any other file stay as they are.
#pragma once

#include <filesystem>
#include <memory>
#include <string>
#include <string_view>

namespace cleave {

/// Reads a file or a pipe of at most 64 MiB, and returns its text without the byte order mark.
/// Throws std::runtime_error with the path if the file cannot be read, is damaged, or is no text.
std::string ReadUserText(const std::filesystem::path& path);

/// Decodes a text block by block.
class TextDecoder {
 public:
  /// `beginning` has the first bytes of the text. Messages call the text `name`.
  TextDecoder(std::string_view beginning, std::string name);

  /// The caller skips this many bytes at the start of the text.
  size_t size_of_mark() const { return size_of_mark_; }
  /// False if the bytes after the mark are the text already.
  bool converts() const { return converters_ != nullptr; }

  /// Appends the next bytes to `text`. Throws std::runtime_error at a damaged character, because a
  /// replacement could make two different values equal.
  void Append(std::string_view bytes, bool last, std::string& text);

 private:
  struct Converters;

  std::string name_;
  size_t size_of_mark_ = 0;
  std::shared_ptr<Converters> converters_;
};

}  // namespace cleave
