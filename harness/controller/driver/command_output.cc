// See command_output.h. Lines are cleaned before they are cut, so that no part of a secret stays.
#include "harness/controller/driver/command_output.h"

#include <iomanip>
#include <sstream>
#include <vector>

#include "harness/base/text.h"
#include "harness/base/words.h"
#include "harness/history/verdict_words.h"
#include "harness/record/logins/secrets.h"

namespace cleave {
namespace {

constexpr size_t kLongestOutputLine = 2000, kLastOutputBytes = 64 << 10;
constexpr size_t kLastOutputLines = 12, kLongestQuotedLine = 300;

std::string CleanLine(std::string_view line, size_t most) {
  return Shorten(WithoutLastBlanks(Redact(std::string(line))), most);
}

}  // namespace

void CommandOutput::Begin(std::string option, int64_t time, const std::string& line) {
  option_ = std::move(option);
  last_.clear();
  cut_ = false;
  if (written_ < kRoom)
    Write(time, '$', CleanLine(WithReplaced(line, '\n', ' '), kLongestOutputLine));
}

void CommandOutput::Take(int64_t time, std::string_view bytes) {
  last_ += bytes;
  if (last_.size() > 2 * kLastOutputBytes) last_.erase(0, last_.size() - kLastOutputBytes);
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
  if (unread_.rest().size() > kLastOutputBytes) {
    TakeLine(time, unread_.rest());
    unread_ = {};
    too_long_ = true;
  }
  out_.flush();
}

std::string CommandOutput::End(int64_t time, const std::string& ending, bool failed) {
  if (!cut_ && !unread_.rest().empty()) TakeLine(time, unread_.rest());
  unread_ = {};
  too_long_ = false;
  std::vector<std::string> lines;
  std::istringstream last(Redact(last_));
  // The first line may begin in the middle of a secret.
  if (last_.size() >= kLastOutputBytes) last.ignore(static_cast<int>(SizeOfLongestSecret()));
  for (std::string line; std::getline(last, line);) {
    if (WithoutBlanksAround(line).empty()) continue;
    if (lines.size() == kLastOutputLines) lines.erase(lines.begin());
    lines.push_back(Shorten(WithoutLastBlanks(line), kLongestQuotedLine));
  }
  if (written_ < (failed ? 2 * kRoom : kRoom)) {
    for (size_t i = 0; cut_ && i < lines.size(); ++i) Write(time, ':', lines[i]);
    Write(time, '=', ending);
  }
  out_.flush();
  return Join(lines, "\n");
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
