// See command_output.h. Lines are cleaned before they are cut, so that no part of a secret stays.
#include "harness/controller/driver/command_output.h"

#include <iomanip>

#include "harness/base/split.h"
#include "harness/base/text.h"
#include "harness/history/verdict_words.h"
#include "harness/record/logins/secrets.h"

namespace cleave {
namespace {

constexpr size_t kLongestOutputLine = 2000, kLongestUnreadLine = 64 << 10;

std::string CleanLine(std::string_view line, size_t most) {
  return Shorten(WithoutLastBlanks(Redact(std::string(line))), most);
}

}  // namespace

void CommandOutput::Begin(std::string option, int64_t time, const std::string& line) {
  option_ = std::move(option);
  cut_ = false;
  if (written_ < kRoom)
    Write(time, '$', CleanLine(WithReplaced(line, '\n', ' '), kLongestOutputLine));
}

void CommandOutput::Take(int64_t time, std::string_view bytes) {
  if (written_ >= kRoom) {
    dropped_ += bytes.size();
    cut_ = true;
    return;
  }
  unread_.Append(bytes);
  while (const auto line = unread_.Take()) {
    TakeLine(time, *line);
    too_long_ = false;
  }
  if (unread_.rest().size() > kLongestUnreadLine) {
    TakeLine(time, unread_.rest());
    unread_ = {};
    too_long_ = true;
  }
  out_.flush();
}

void CommandOutput::End(int64_t time, const RecordedCommand& end) {
  if (!cut_ && !unread_.rest().empty()) TakeLine(time, unread_.rest());
  unread_ = {};
  too_long_ = false;
  if (written_ < (end.Succeeded() ? kRoom : 2 * kRoom)) {
    for (const std::string& line : SplitLines(cut_ ? end.said : "")) Write(time, ':', line);
    Write(time, '=', end.Ending());
  }
  out_.flush();
}

void CommandOutput::TakeLine(int64_t time, std::string_view line) {
  if (!too_long_) Write(time, ':', CleanLine(line, kLongestOutputLine));
  dropped_ += too_long_ ? line.size() : line.size() - std::min(line.size(), kLongestOutputLine);
}

void CommandOutput::Write(int64_t time, char separator, const std::string& text) {
  constexpr size_t kBesideText = 16;
  out_ << std::fixed << std::setprecision(3) << static_cast<double>(time) / 1e9 << ' ' << option_
       << separator << ' ' << text << '\n';
  written_ += text.size() + kBesideText;
}

}  // namespace cleave
