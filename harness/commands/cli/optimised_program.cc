// See optimised_program.h.
#include "harness/commands/cli/optimised_program.h"

#include <unistd.h>

#include <filesystem>
#include <iostream>

#include "harness/base/environment.h"
#include "harness/base/format.h"
#include "harness/base/scoped_fd.h"

namespace cleave {
namespace {

/// The unoptimised program checks so much in seconds.
constexpr uint64_t kSmallHistoryBytes = 20'000'000;

/// The launcher with the arguments of this command; empty if no launcher has offered a new build.
std::vector<std::string>& LauncherCommand() {
  static std::vector<std::string> command;
  return command;
}

uint64_t BytesOfHistories(const std::filesystem::path& path) {
  constexpr uint64_t kUsualCompression = 20;
  std::error_code error;
  if (is_fifo(path, error)) return kSmallHistoryBytes + 1;  // Nobody knows how much will come.
  if (is_regular_file(path, error)) {
    const bool packed = path.extension() == ".gz" || path.extension() == ".zst";
    const uint64_t size = file_size(path, error);
    return error ? 0 : size * (packed ? kUsualCompression : 1);
  }
  uint64_t bytes = 0;
  for (const auto& entry : std::filesystem::directory_iterator(path, error)) {
    if (entry.path().filename().native().starts_with("history.") && entry.is_regular_file(error))
      bytes += BytesOfHistories(entry);
  }
  return bytes;
}

}  // namespace

void RememberLauncher(const std::vector<std::string>& words) {
  const std::string launcher = EnvironmentVariable("CLEAVE_LAUNCHER");
  unsetenv("CLEAVE_LAUNCHER");
  if (launcher.empty() || EnvironmentVariable("CLEAVE_OPTIMISE") == "1") return;
  LauncherCommand() = {"bash", launcher};
  LauncherCommand().append_range(words);
}

void RequireOptimisedProgram(const std::string& because) {
  if (LauncherCommand().empty()) return;
  std::cerr << "cleave: " << because << "\n";
  setenv("CLEAVE_OPTIMISE", "1", 1);
  std::vector<char*> arguments;
  for (std::string& word : LauncherCommand()) arguments.push_back(word.data());
  arguments.push_back(nullptr);
  Checked(execvp(arguments[0], arguments.data()), Format("starting {}", LauncherCommand()[1]));
}

void RequireSpeedFor(const std::vector<std::string>& paths) {
  if (LauncherCommand().empty()) return;
  uint64_t bytes = 0;
  for (const std::string& path : paths)
    bytes += BytesOfHistories(path == "-" ? "/dev/stdin" : path);
  if (bytes > kSmallHistoryBytes) RequireOptimisedProgram("a large history needs speed");
}

}  // namespace cleave
