// See decoded_text.h.
#include "harness/history/reading/decoded_text.h"

#include <zstd.h>
#include <zstd_errors.h>

#include "harness/base/format.h"
#include "harness/base/user_text.h"
#include "harness/history/reader.h"

namespace cleave {
namespace {

/// pzstd begins its files with a skippable frame.
bool IsZstd(std::string_view text) {
  uint32_t magic = 0;
  if (text.size() >= sizeof magic) std::memcpy(&magic, text.data(), sizeof magic);
  return magic == ZSTD_MAGICNUMBER ||
         (magic & ZSTD_MAGIC_SKIPPABLE_MASK) == ZSTD_MAGIC_SKIPPABLE_START;
}

class ZstdDecoder {
 public:
  ZstdDecoder(TextSource packed, std::string name)
      : packed_(std::move(packed)), name_(std::move(name)) {
    if (context_ == nullptr) throw std::bad_alloc();
    ZSTD_DCtx_setParameter(context_.get(), ZSTD_d_windowLogMax,
                           ZSTD_dParam_getBounds(ZSTD_d_windowLogMax).upperBound);  // --long=31
  }

  size_t operator()(char* to, size_t room) {
    ZSTD_outBuffer out{to, room, 0};
    while (out.pos < room) {
      const bool ended = packed_.pending().empty() && !packed_.Load();
      if (ended && !in_frame_) break;
      ZSTD_inBuffer in{packed_.pending().data(), packed_.pending().size(), 0};
      const size_t before = out.pos, code = ZSTD_decompressStream(context_.get(), &out, &in);
      if (ZSTD_getErrorCode(code) == ZSTD_error_memory_allocation) throw std::bad_alloc();
      if (ZSTD_isError(code)) Refuse(ZSTD_getErrorName(code));
      packed_.Consume(in.pos);
      in_frame_ = code != 0;
      if (ended && in_frame_ && out.pos == before) Refuse("unexpected end of file");
    }
    return out.pos;
  }

 private:
  [[noreturn]] void Refuse(const char* why) const {
    throw HistoryError(Format("{}: the packed file is damaged: {}", name_, why));
  }

  TextSource packed_;
  std::string name_;
  std::shared_ptr<ZSTD_DCtx> context_{ZSTD_createDCtx(), ZSTD_freeDCtx};
  bool in_frame_ = false;
};

class ConvertedText {
 public:
  ConvertedText(TextSource source, TextDecoder decoder)
      : source_(std::move(source)), decoder_(std::move(decoder)) {}

  size_t operator()(char* to, size_t room) try {
    while (text_.size() < room && !ended_) {
      ended_ = source_.pending().empty() && !source_.Load();
      decoder_.Append(source_.pending(), ended_, text_);
      source_.Consume(source_.pending().size());
    }
    const size_t size = text_.copy(to, room);
    text_.erase(0, size);
    return size;
  } catch (const std::runtime_error& error) {
    throw HistoryError(error.what());
  }

 private:
  TextSource source_;
  TextDecoder decoder_;
  std::string text_;
  bool ended_ = false;
};

}  // namespace

TextSource WithoutZstd(TextSource source, const std::string& name) {
  if (source.pending().empty()) source.Load();
  if (!IsZstd(source.pending())) return source;
  TextSource unpacked(ZstdDecoder(std::move(source), name), 0);
  unpacked.Load();
  return unpacked;
}

TextSource AsUtf8(TextSource source, const std::string& name) {
  if (source.pending().empty()) source.Load();
  TextDecoder decoder(source.pending(), name);
  source.Consume(decoder.size_of_mark());
  if (!decoder.converts()) return source;
  TextSource converted(ConvertedText(std::move(source), std::move(decoder)), 0);
  converted.Load();
  return converted;
}

}  // namespace cleave
