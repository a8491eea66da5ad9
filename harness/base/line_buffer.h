// Cuts what arrives from another program into lines. Clients, workloads and agents all speak lines
// of JSON.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace cleave {

/// Looks at each byte once, however the input is cut into pieces.
class LineBuffer {
 public:
  void Append(std::string_view bytes) {
    text_.erase(0, taken_);
    searched_ -= taken_;
    taken_ = 0;
    text_ += bytes;
  }

  /// The next whole line, without its newline.
  std::optional<std::string> Take() {
    const size_t end = text_.find('\n', searched_);
    searched_ = end == std::string::npos ? text_.size() : end + 1;
    if (end == std::string::npos) return std::nullopt;
    std::string line = text_.substr(taken_, end - taken_);
    taken_ = searched_;
    return line;
  }

  /// What was not taken yet. Readers bound it, because a program may never end its line.
  std::string_view rest() const { return std::string_view(text_).substr(taken_); }

 private:
  std::string text_;
  size_t taken_ = 0, searched_ = 0;
};

}  // namespace cleave
