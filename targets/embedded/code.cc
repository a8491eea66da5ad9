// See code.h.
#include "targets/embedded/code.h"

#include <algorithm>
#include <bit>
#include <cstring>

namespace cleave::embedded {

static_assert(std::endian::native == std::endian::little);

void Encoder::U32(uint32_t v) { out_.append(reinterpret_cast<const char*>(&v), sizeof(v)); }

void Encoder::U64(uint64_t v) { out_.append(reinterpret_cast<const char*>(&v), sizeof(v)); }

void Encoder::Text(std::string_view text) {
  U32(static_cast<uint32_t>(text.size()));
  out_.append(text);
}

template <class Number>
Number Decoder::Next() {
  Number v = 0;
  const size_t size = std::min(sizeof(v), bytes_.size());
  if (size == sizeof(v)) std::memcpy(&v, bytes_.data(), size);
  ok_ = ok_ && size == sizeof(v);
  bytes_.remove_prefix(size);
  return v;
}

uint8_t Decoder::U8() { return Next<uint8_t>(); }

uint32_t Decoder::U32() { return Next<uint32_t>(); }

uint64_t Decoder::U64() { return Next<uint64_t>(); }

std::string Decoder::Text() {
  const uint32_t size = U32();
  if (!ok_ || size > bytes_.size()) {
    ok_ = false;
    return {};
  }
  std::string text(bytes_.substr(0, size));
  bytes_.remove_prefix(size);
  return text;
}

}  // namespace cleave::embedded
