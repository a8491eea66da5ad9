// See own_command.h. Lines are cleaned before they are cut, so that no part of a secret stays.
#include "harness/controller/own_command/own_command.h"

#include <fcntl.h>

#include <fstream>
#include <sstream>

#include "harness/base/format.h"
#include "harness/base/text.h"
#include "harness/base/words.h"
#include "harness/controller/own_command/shell_words.h"
#include "harness/history/verdict_words.h"
#include "harness/record/logins/secrets.h"
#include "harness/run/nodes/assertion_file.h"

namespace cleave {
namespace {

constexpr size_t kLongestRecordedLine = 100, kKeptOutputBytes = 64 << 10;
constexpr size_t kLastOutputLines = 12, kLongestQuotedLine = 300;
constexpr int kLastFrames = 4;

/// Returns the code that a pipe has hidden, or 0.
int TakePipeNote(const std::filesystem::path& note) {
  int code = 0;
  if (std::ifstream(note) >> code) unlink(note.c_str());
  return code;
}

}  // namespace

int64_t TimeForCommand(const TestOptions& options) {
  return options.recovery_time > 0 ? options.recovery_time : TestOptions().recovery_time;
}

OwnCommand::OwnCommand(RecordedCommand::Role role, const TestOptions& options, std::string line,
                       std::filesystem::path assertions)
    : role_(role),
      line_(std::move(line)),
      shown_line_(Shorten(WithoutSecrets(Redact(LineOf(role, options))), kLongestRecordedLine)),
      folder_(options.folder),
      assertions_(std::move(assertions)),
      pipe_note_(assertions_ / "pipe"),
      nothing_(Checked(open("/dev/null", O_RDONLY | O_CLOEXEC), "/dev/null")) {}

ChildOptions OwnCommand::Begin(std::map<std::string, std::string> variables, int output,
                               int error) {
  for (auto& [name, value] : AssertionVariables(assertions_)) variables[name] = std::move(value);
  variables["PWD"] = folder_;
  // A terminal must bring neither colours nor a pager. On a pipe, Python would hold its lines back.
  variables["TERM"] = "dumb";
  variables["PAGER"] = "cat";
  if (isatty(output) == 0) variables.emplace("PYTHONUNBUFFERED", "1");
  // A memory error would otherwise end with 1, like any error that a fault can explain.
  std::string& sanitizer = variables["ASAN_OPTIONS"];
  sanitizer.insert(0, sanitizer.empty() ? "abort_on_error=1" : "abort_on_error=1:");
  return {
      ShellWords(line_, pipe_note_), std::move(variables), folder_, nothing_.get(), output, error};
}

void OwnCommand::Take(std::string_view bytes) {
  if (std::exchange(ended_, false)) printed_.clear();
  printed_ += bytes;
  if (printed_.size() > 2 * kKeptOutputBytes) printed_.erase(0, printed_.size() - kKeptOutputBytes);
}

std::string OwnCommand::LastLines() const {
  std::vector<std::string> lines;
  std::istringstream last(Redact(printed_));
  // The first line may begin in the middle of a secret.
  if (printed_.size() >= kKeptOutputBytes) last.ignore(static_cast<int>(SizeOfLongestSecret()));
  for (std::string line; std::getline(last, line);) {
    if (WithoutBlanksAround(line).empty()) continue;
    if (lines.size() == kLastOutputLines) {
      // The frames of a stack go first, because its message may stand above them.
      const auto frame =
          std::ranges::find_if(lines, [](const auto& one) { return isblank(one[0]); });
      lines.erase(lines.end() - frame > kLastFrames ? frame : lines.begin());
    }
    lines.push_back(Shorten(WithoutLastBlanks(line), kLongestQuotedLine));
  }
  return Join(lines, "\n");
}

RecordedCommand OwnCommand::End(ProcessEnding ending, bool stopped,
                                std::span<const RecordedAssertion> assertions) {
  if (std::exchange(ended_, true)) printed_.clear();
  RecordedCommand end = {.role = role_,
                         .line = shown_line_,
                         .code = ending.code,
                         .signal = ending.signal,
                         .stopped = stopped};
  if (const int hidden = HasPipe(line_) ? TakePipeNote(pipe_note_) : 0; hidden != 0) {
    end.doubt = Format("a command before a pipe had exited with {}", hidden);
  }
  for (const RecordedAssertion& one : assertions) {
    if (one.MayHideFailure()) end.doubt = "Cleave could not read one of its assertions";
    if (one.news != RecordedAssertion::kFailed || !end.assertion.empty()) continue;
    end.assertion = one.Name() + (one.file.empty() ? "" : Format(" at {}", one.Place()));
    if (!one.details.empty()) end.said = Format("Details: {}", one.details);
  }
  if (end.Succeeded()) return end;
  const std::string lines = LastLines();
  end.said.insert(0, lines.empty() || end.said.empty() ? lines : lines + "\n");
  return end;
}

}  // namespace cleave
