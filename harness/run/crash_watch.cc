// See crash_watch.h. A fault explains only the end of a server that it struck. It never explains
// the end of the server that its healing started.
#include "harness/run/crash_watch.h"

#include <algorithm>
#include <fstream>

#include "harness/base/words.h"
#include "harness/run/secrets.h"

namespace cleave {
namespace {

namespace fs = std::filesystem;

/// A server may notice late what a fault did to it.
constexpr std::chrono::seconds kAftermath{30};
constexpr uint64_t kLastWordsBytes = 64 << 10;
constexpr size_t kQuotedLines = 30, kQuotedColumns = 300;

uint64_t SizeOfLog(const fs::path& log) {
  std::error_code error;
  const uint64_t size = fs::file_size(log, error);
  return error ? 0 : size;
}

std::vector<fs::path> ServerLogs(const Node& node, const Program& program) {
  std::vector<fs::path> logs = {node.log_directory() / program.log};
  std::error_code ignored;
  for (const auto& entry : fs::directory_iterator(node.log_directory(), ignored)) {
    const fs::path name = entry.path().filename();
    if (name.extension() != ".log" || name == program.log) continue;
    if (name != "client.log" && name != "operator.log") logs.push_back(entry.path());
  }
  return logs;
}

std::vector<std::string> LogLinesFrom(const fs::path& log, uint64_t from, size_t most) {
  std::ifstream in(log, std::ios::binary);
  in.seekg(static_cast<std::streamoff>(from));
  std::vector<std::string> lines;
  for (std::string line; lines.size() < most && std::getline(in, line);) lines.push_back(line);
  return lines;
}

std::vector<std::string> LastWords(const fs::path& log, uint64_t begin) {
  const uint64_t size = SizeOfLog(log);
  if (size < begin) begin = 0;  // the log was rotated
  return LogLinesFrom(log, std::max(begin, size - std::min(size, kLastWordsBytes)), SIZE_MAX);
}

std::string QuoteLog(std::vector<std::string> lines) {
  if (lines.size() > kQuotedLines) lines.erase(lines.begin(), lines.end() - kQuotedLines);
  for (std::string& line : lines) line = Redact(line).substr(0, kQuotedColumns);
  return Join(lines, "\n");
}

/// No clean shutdown ends with one of these.
bool IsCrashSignal(int signal) {
  return signal == SIGSEGV || signal == SIGABRT || signal == SIGBUS || signal == SIGILL ||
         signal == SIGFPE;
}

}  // namespace

void CrashWatch::Starts(const Node& node, const Program& program) {
  lives_.erase(&node);
  if (!program.server) return;
  Life& life = lives_[&node];
  life.program = program;
  life.log_begins = SizeOfLog(node.log_directory() / program.log);
  for (const fs::path& log : ServerLogs(node, program)) life.read[log] = SizeOfLog(log);
  NoteFaults();
}

void CrashWatch::NoteFaults() {
  if (nemesis_ == nullptr) return;
  const auto now = std::chrono::steady_clock::now();
  for (auto& [node, life] : lives_) {
    const std::string fault = nemesis_->FatalFault(node->name());
    if (!fault.empty()) life.struck = now;
    if (!fault.empty() || now - life.struck > kAftermath) life.fault = fault;
  }
}

void CrashWatch::Ended(const Node& node, ServerExit exit, bool asked) {
  const auto found = lives_.find(&node);
  if (found == lives_.end()) return;
  Life& life = found->second;
  NoteFaults();
  ReadLogs(node, life, true);
  const bool executed = exit.code >= 0 || exit.signal != 0;
  if (executed && (!asked || IsCrashSignal(exit.signal))) {
    Json event = Json::object();
    if (exit.signal != 0) event["signal"] = exit.signal;
    if (exit.signal == 0) event["code"] = exit.code;
    event["file"] = life.program.log;
    event["log"] = QuoteLog(LastWords(node.log_directory() / life.program.log, life.log_begins));
    Record(node, CauseOf(node, life, exit), life, std::move(event));
  }
  lives_.erase(found);
}

const char* CrashWatch::CauseOf(const Node& node, const Life& life, ServerExit exit) const {
  if (!life.fault.empty()) return "fault";
  const std::string words =
      Join(LastWords(node.log_directory() / life.program.log, life.log_begins), "\n");
  for (const ExpectedExit& expected : life.program.exits) {
    if (expected.code >= 0 && expected.code != exit.code) continue;
    if (expected.signal != 0 && expected.signal != exit.signal) continue;
    if (words.find(expected.log) != std::string::npos) return "design";
  }
  // A shell reports the signal of its child as 128 and its number.
  if (exit.signal == SIGKILL || exit.code == 128 + SIGKILL) return "outside";
  return exit.signal == 0 && !target_.MustRecover(node) ? "design" : "crash";
}

void CrashWatch::ReadLogs() {
  NoteFaults();
  for (auto& [node, life] : lives_) ReadLogs(*node, life, false);
}

void CrashWatch::ReadLogs(const Node& node, Life& life, bool ended) {
  if (life.program.failures.empty()) return;
  for (const fs::path& log : ServerLogs(node, life.program)) {
    uint64_t& read = life.read[log];
    if (SizeOfLog(log) < read) read = 0;  // the log was rotated
    std::ifstream in(log, std::ios::binary);
    in.seekg(static_cast<std::streamoff>(read));
    // A line without its end may still grow.
    for (std::string line; std::getline(in, line) && (ended || !in.eof());
         read += line.size() + 1) {
      for (const std::string& failure : life.program.failures) {
        // A failure that is repeated must not fill the history.
        if (life.logged == life.fault || line.find(failure) == std::string::npos) continue;
        life.logged = life.fault;
        Record(node, life.fault.empty() ? "crash" : "fault", life,
               {{"failure", Redact(failure)},
                {"file", log.filename().string()},
                {"log", QuoteLog(LogLinesFrom(log, read, kQuotedLines))}});
      }
    }
  }
}

void CrashWatch::Record(const Node& node, const char* cause, const Life& life, Json event) const {
  event["node"] = node.name();
  event["cause"] = cause;
  if (!life.fault.empty()) event["fault"] = life.fault;
  if (nemesis_ != nullptr) event["active"] = nemesis_->Active();
  record_(std::move(event));
}

}  // namespace cleave
