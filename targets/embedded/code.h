// The binary code of messages and records.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace cleave::embedded {

/// Writes little-endian numbers and strings with a length prefix.
class Encoder {
 public:
  void U8(uint8_t v) { out_.push_back(static_cast<char>(v)); }
  void U32(uint32_t v);
  void U64(uint64_t v);
  void Text(std::string_view text);
  std::string Take() { return std::move(out_); }

 private:
  std::string out_;
};

/// Reads what Encoder wrote. A read beyond the end returns zero or "", and ok() is false from then
/// on.
class Decoder {
 public:
  explicit Decoder(std::string_view bytes) : bytes_(bytes) {}
  uint8_t U8();
  uint32_t U32();
  uint64_t U64();
  std::string Text();
  bool ok() const { return ok_; }
  bool AtEnd() const { return bytes_.empty(); }
  /// What was not read yet.
  std::string_view Rest() const { return bytes_; }

 private:
  template <class Number>
  Number Next();

  std::string_view bytes_;
  bool ok_ = true;
};

}  // namespace cleave::embedded
