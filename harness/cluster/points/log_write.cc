// A wrong guess does no harm here, because any write may be slow.
#include "harness/cluster/points/log_write.h"

#include <sys/syscall.h>

#include <algorithm>
#include <filesystem>
#include <utility>

#include "harness/base/colours.h"

namespace cleave {
namespace {

constexpr size_t kLogBytesRead = 2048, kLogPartsRead = 16;

/// As iovec, but in the caller's memory.
struct CallerBytes {
  uint64_t address = 0, size = 0;
};

std::vector<CallerBytes> PartsWrittenBy(const HeldCall& call) {
  if (call.foreign()) return {};
  if (call.number() == SYS_write || call.number() == SYS_pwrite64) {
    return {{call.argument(1), call.argument(2)}};
  }
  if (call.number() != SYS_writev) return {};
  std::vector<CallerBytes> parts(std::min<size_t>(call.argument(2), kLogPartsRead));
  if (!call.Read(call.argument(1), parts.data(), parts.size() * sizeof(CallerBytes))) return {};
  return parts;
}

}  // namespace

std::string LinesWrittenBy(const HeldCall& call, std::string* begun) {
  std::string text = std::exchange(*begun, "");
  for (const CallerBytes& part : PartsWrittenBy(call)) {
    const size_t known = text.size(), more = std::min<size_t>(part.size, kLogBytesRead - known);
    text.resize(known + more);
    if (!call.Read(part.address, text.data() + known, more)) return "";
  }
  if (text.contains('\0')) return "";
  text.erase(0, text.find_first_not_of("\r\n"));
  if (!text.contains('\n') && text.size() < kLogBytesRead) {
    *begun = std::move(text);
    return "";
  }
  text = WithoutColours(text);
  const auto is_control = [](unsigned char c) {
    return c < ' ' && c != '\t' && c != '\r' && c != '\n';
  };
  const auto control = std::ranges::find_if(text, is_control);
  if (control == text.end()) return text;
  const size_t clean = text.find_last_of("\r\n", control - text.begin());
  return clean == std::string::npos ? "" : text.substr(0, clean);
}

bool IsPathOfLog(std::string_view path) {
  const std::filesystem::path file(path);
  const std::string name = file.filename(), folder = file.parent_path().filename();
  return name.contains(".log") || name.ends_with("log.txt") || name == "LOG" ||
         name.ends_with(".out") || name.ends_with(".err") || folder == "log" || folder == "logs";
}

}  // namespace cleave
