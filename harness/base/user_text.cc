// See user_text.h. ICU converts through UTF-16, and keeps a character that a block has cut off.
#include "harness/base/user_text.h"

#include <fcntl.h>
#include <unicode/ucnv.h>

#include <array>
#include <stdexcept>

#include "harness/base/file_error.h"
#include "harness/base/format.h"
#include "harness/base/scoped_fd.h"

namespace cleave {
namespace {

constexpr size_t kLargestUserText = size_t{64} << 20;

std::string BytesOfUserFile(const std::filesystem::path& path) {
  const ScopedFd file(open(path.c_str(), O_RDONLY | O_CLOEXEC));
  if (file.get() < 0) ThrowFileError(errno, "cannot read", path);
  std::string bytes;
  char buffer[16384];
  while (const ssize_t size = read(file.get(), buffer, sizeof buffer)) {
    if (size < 0 && errno != EINTR) ThrowFileError(errno, "cannot read", path);
    if (size > 0) bytes.append(buffer, size);
    if (bytes.size() > kLargestUserText) {
      throw std::runtime_error(Format("{} is larger than the limit of 64 MiB", path.string()));
    }
  }
  return bytes;
}

}  // namespace

struct TextDecoder::Converters {
  std::string encoding;
  icu::LocalUConverterPointer from, to;
  std::array<UChar, 4096> pivot{};
  UChar *pivot_read = pivot.data(), *pivot_written = pivot.data();
};

TextDecoder::TextDecoder(std::string_view beginning, std::string name) : name_(std::move(name)) {
  UErrorCode error = U_ZERO_ERROR;
  int32_t size = 0;
  const std::string start(beginning.substr(0, 8));
  const char* const encoding =
      ucnv_detectUnicodeSignature(start.data(), static_cast<int32_t>(start.size()), &size, &error);
  // The other marks that ICU knows, such as "+/v8" of UTF-7, can also begin a password.
  const std::string_view found = encoding != nullptr ? encoding : "";
  const bool wide = found.starts_with("UTF-16") || found.starts_with("UTF-32");
  if (wide || found == "UTF-8") size_of_mark_ = size;
  if (!wide) return;
  converters_ = std::make_shared<Converters>();
  converters_->encoding = found;
  converters_->from.adoptInstead(ucnv_open(encoding, &error));
  converters_->to.adoptInstead(ucnv_open("UTF-8", &error));
  ucnv_setToUCallBack(converters_->from.getAlias(), UCNV_TO_U_CALLBACK_STOP, nullptr, nullptr,
                      nullptr, &error);
  if (U_FAILURE(error)) throw std::runtime_error(Format("{}: {}", name_, u_errorName(error)));
}

void TextDecoder::Append(std::string_view bytes, bool last, std::string& text) {
  if (!converts()) {
    text += bytes;
    return;
  }
  Converters& use = *converters_;
  const char* next = bytes.empty() ? "" : bytes.data();
  const char* const end = next + bytes.size();
  UErrorCode error = U_BUFFER_OVERFLOW_ERROR;
  while (error == U_BUFFER_OVERFLOW_ERROR) {
    char block[16384], *written = block;
    error = U_ZERO_ERROR;
    ucnv_convertEx(use.to.getAlias(), use.from.getAlias(), &written, std::end(block), &next, end,
                   use.pivot.data(), &use.pivot_read, &use.pivot_written,
                   use.pivot.data() + use.pivot.size(), false, last, &error);
    text.append(block, written);
  }
  if (U_FAILURE(error)) {
    throw std::runtime_error(
        Format("{} begins as {}, but a character is damaged or cut off: save it again as UTF-8",
               name_, use.encoding));
  }
}

std::string ReadUserText(const std::filesystem::path& path) {
  const std::string bytes = BytesOfUserFile(path);
  TextDecoder decoder(bytes, path.string());
  std::string text;
  decoder.Append(std::string_view(bytes).substr(decoder.size_of_mark()), true, text);
  if (text.contains('\0')) {
    throw std::runtime_error(
        Format("{} has a zero byte, so it is not a text file, or it is UTF-16 without a byte order "
               "mark: save it as UTF-8",
               path.string()));
  }
  return text;
}

}  // namespace cleave
