// Stores the operations as compressed columns in the page. Numbers are zigzag varints, delta-coded
// if neighbours are similar, then compressed with zlib and coded in base64. A million operations
// take a few megabytes, and a browser unpacks them quickly. assets/data.js describes the format,
// and reads it.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "harness/history/history.h"

namespace cleave {

/// Appends numbers as LEB128 varints of their zigzag code. With `delta`, stores the difference to
/// the previous number.
class ColumnWriter {
 public:
  explicit ColumnWriter(bool delta) : delta_(delta) {}
  void Add(int64_t value);
  const std::string& bytes() const { return bytes_; }
  /// The column as a <script> element.
  std::string Render(const char* name) const;

 private:
  bool delta_;
  int64_t last_ = 0;
  std::string bytes_;
};

/// Bytes as a <script> element.
std::string RenderBytesColumn(const char* name, std::string bytes);

std::string Deflate(std::string_view bytes);  // zlib format

/// Returns a <script> element for each column, with its name and coding as attributes. Together
/// they contain all operations of the history. O(history). Long texts are cut.
std::string RenderColumns(const History& history);
/// The same for only these operations.
std::string RenderColumns(const History& history, std::span<const uint32_t> operations);

}  // namespace cleave
