// See crash_evidence.h.
#include "harness/run/nodes/crash_evidence.h"

#include <fcntl.h>

#include <algorithm>
#include <fstream>
#include <map>
#include <sstream>

#include "harness/base/child_process.h"
#include "harness/base/format.h"
#include "harness/base/program_output.h"
#include "harness/run/nodes/last_words.h"

namespace cleave {
namespace {

/// The lines that a program prints within a few seconds. None if it is not installed.
std::vector<std::string> LinesOfTool(std::vector<std::string> argv) {
  constexpr std::chrono::seconds kPatience(5);
  argv[0] = FindUserProgram(argv[0]);
  if (argv[0].empty()) return {};
  const ScopedFd nowhere(open("/dev/null", O_WRONLY | O_CLOEXEC));
  std::stringstream output;
  try {
    output.str(OutputOfProgram({argv, {}, "/", -1, -1, nowhere.get()}, kPatience));
  } catch (const std::system_error&) {  // The frames keep their addresses.
  }
  std::vector<std::string> lines;
  for (std::string line; std::getline(output, line);) lines.push_back(line);
  return lines;
}

struct CrashFrame {
  std::string address, symbol, file;
};

/// Without one, addr2line names the exported function before the address, which may be another.
/// The names of an ELF file's sections stand near its end.
bool HasSymbolTable(const std::filesystem::path& file) {
  return std::ranges::any_of(LastWords(file, 0, 16 << 10), [](const std::string& bytes) {
    return bytes.contains(".symtab");
  });
}

/// A server in a crash loop has the same frames each time, so addr2line is asked once.
const std::vector<std::string>& SourceLinesOf(const std::vector<CrashFrame>& frames,
                                              const std::string& file) {
  static thread_local std::map<std::vector<std::string>, std::vector<std::string>> known;
  std::vector<std::string> argv = {"addr2line", "-fCps", "-e", file};
  for (const CrashFrame& frame : frames) {
    if (frame.file == file) argv.push_back(frame.address);
  }
  if (!known.contains(argv)) known[argv] = LinesOfTool(argv);
  return known[argv];
}

}  // namespace

std::vector<WorkerCrash> ReadWorkerCrashes(const std::filesystem::path& logs, uint64_t* offset) {
  constexpr std::string_view kHead = "crash of ";
  std::vector<WorkerCrash> crashes;
  std::ifstream in(logs / kBacktracesFile);
  in.seekg(static_cast<std::streamoff>(*offset));
  for (std::string line; std::getline(in, line) && !in.eof(); *offset += line.size() + 1) {
    if (!line.starts_with(kHead) || !line.ends_with("\tworker")) continue;
    std::istringstream parts(line.substr(kHead.size()));
    WorkerCrash& crash = crashes.emplace_back();
    std::getline(parts, crash.program, '\t') >> crash.signal;
  }
  return crashes;
}

void AddCrashEvidence(const std::filesystem::path& logs, uint64_t offset,
                      std::chrono::nanoseconds age, Json* event) {
  const auto started = std::chrono::file_clock::now() - age;  // before addr2line takes its time
  std::ifstream in(logs / kBacktracesFile);
  in.seekg(static_cast<std::streamoff>(offset));
  std::vector<CrashFrame> frames;
  for (std::string line; std::getline(in, line);) {
    if (!line.starts_with("0x")) {
      frames.clear();
      continue;
    }
    std::istringstream parts(line);
    CrashFrame& frame = frames.emplace_back();
    for (std::string* part : {&frame.address, &frame.symbol, &frame.file})
      std::getline(parts, *part, '\t');
  }
  std::map<std::string, size_t> used;  // frames of each file
  for (const CrashFrame& frame : frames) {
    std::string source;
    if ((*event)["cause"] == "crash") {
      const std::vector<std::string>& lines = SourceLinesOf(frames, frame.file);
      if (const size_t next = used[frame.file]++; next < lines.size()) source = lines[next];
    }
    // Without debug information, it is "f at ??:?".
    const size_t at = source.rfind(" at ");
    if (at == std::string::npos || source.ends_with(":?") || source.ends_with(":0")) {
      const bool stripped = at == std::string::npos || !HasSymbolTable(frame.file);
      source = Format("{} in {}+{}",
                      stripped ? frame.symbol.empty() ? "??" : frame.symbol : source.substr(0, at),
                      std::filesystem::path(frame.file).filename().string(), frame.address);
    }
    (*event)["backtrace"].push_back(source);
  }
  std::error_code none;
  for (const auto& core : std::filesystem::directory_iterator(logs / kCoresFolder, none)) {
    if (core.last_write_time(none) < started) continue;
    (*event)["core"] = core.path().lexically_relative(logs).string();
  }
}

}  // namespace cleave
