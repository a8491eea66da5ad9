// Times `cleave check` for every model, as a whole process that reads a file. It prints a table of
// CPU time and peak memory for 10^4 to 10^6 operations, valid and with one late violation.
#include <fcntl.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/testing/ordinary_histories.h"
#include "harness/base/check.h"

namespace cleave {
namespace {

constexpr const char* kUsage =
    "usage: cleave_every_model PROGRAM [--only NAME] [--operations 1000000] [--clients 20]\n"
    "         [--timeouts 2] [--values 0] [--seed 1] [--runs 3] [--timeout 10s] [--keep FILE]\n";

struct Cost {
  int exit_code;
  double seconds, mebibytes;
};

/// A child inherits the peak memory of its parent. So this process does all its work in children.
Cost CostOf(const std::function<void()>& work) {
  const pid_t child = fork();
  CHECK(child >= 0) << "cannot start a process";
  if (child == 0) work(), _exit(0);
  int status = 0;
  rusage usage{};
  CHECK(wait4(child, &status, 0, &usage) == child);
  const auto seconds = [](timeval time) {
    return static_cast<double>(time.tv_sec) + 1e-6 * static_cast<double>(time.tv_usec);
  };
  return {WIFEXITED(status) ? WEXITSTATUS(status) : -1,
          seconds(usage.ru_utime) + seconds(usage.ru_stime),
          static_cast<double>(usage.ru_maxrss) / 1024};
}

class ModelTimes {
 public:
  using Options = std::map<std::string, std::string>;
  ModelTimes(std::string program, Options options)
      : program_(std::move(program)), options_(std::move(options)), file_(options_["--keep"]) {
    if (file_.empty()) {
      file_ = std::filesystem::temp_directory_path() / ("every-model-" + std::to_string(getpid()));
    }
  }

  /// Returns false if a verdict was wrong. An unknown one only shows in the table.
  bool PrintTable() {
    const int64_t most = Number("--operations");
    std::printf("| model | %ld | %ld | %ld | with a violation |\n|---|---|---|---|---|\n",
                most / 100, most / 10, most);
    for (const OrdinaryHistory& row : OrdinaryHistories()) {
      if (!options_["--only"].empty() && row.Name() != options_["--only"]) continue;
      std::string line = "| " + row.Name();
      for (const bool violation : {false, true}) {
        std::string cells, cell = "-";
        bool decided = !violation || row.CanBeViolated();
        for (const int64_t size : {most / 100, most / 10, most}) {
          if (decided) cell = Cell(row, size, violation, &decided);
          cells += " | " + cell;
        }
        line += violation ? " | " + cell : cells;
      }
      std::printf("%s |\n", line.c_str());
      std::fflush(stdout);
    }
    if (options_["--keep"].empty()) std::filesystem::remove_all(file_);
    return right_;
  }

 private:
  int64_t Number(const char* option) { return std::stoll(options_[option]); }

  /// Other work on the machine only adds time, so the quickest run counts. A slow one runs once.
  std::string Cell(const OrdinaryHistory& row, int64_t size, bool violation, bool* decided) {
    const ordinary::Load load{size,
                              Number("--clients"),
                              Number("--timeouts"),
                              Number("--values"),
                              violation,
                              static_cast<uint64_t>(Number("--seed"))};
    CHECK(CostOf([&] { row.Write(load, file_); }).exit_code == 0) << "cannot write " << file_;
    Cost best = Check(row);
    for (int64_t run = 1; run < Number("--runs") && best.seconds < 5; ++run) {
      best = std::ranges::min(best, Check(row), {}, &Cost::seconds);
    }
    constexpr int kUnknown = 2;
    *decided = best.exit_code == static_cast<int>(violation);
    right_ &= *decided || best.exit_code == kUnknown;
    if (best.exit_code == kUnknown) return "unknown at " + std::to_string(size);
    if (!*decided) return "EXIT " + std::to_string(best.exit_code) + " at " + std::to_string(size);
    char text[64];
    std::snprintf(text, sizeof text, "%.*f s, %.0f MiB", best.seconds < 0.1 ? 3 : 2, best.seconds,
                  best.mebibytes);
    return text;
  }

  Cost Check(const OrdinaryHistory& row) {
    std::vector<std::string> words{
        program_, "check", file_, "--model", row.checker, "--timeout", options_["--timeout"]};
    if (!row.consistency.empty()) words.insert(words.end(), {"--consistency", row.consistency});
    if (row.permits != 1) words.insert(words.end(), {"--permits", std::to_string(row.permits)});
    return CostOf([&] {
      std::vector<char*> arguments;
      for (std::string& word : words) arguments.push_back(word.data());
      arguments.push_back(nullptr);
      const rlimit stall{60, 60};  // seconds of CPU time
      setrlimit(RLIMIT_CPU, &stall);
      const int nowhere = open("/dev/null", O_WRONLY | O_CLOEXEC);
      for (const int output : {STDOUT_FILENO, STDERR_FILENO}) dup2(nowhere, output);
      execvp(arguments[0], arguments.data());
      _exit(127);
    });
  }

  const std::string program_;
  Options options_;
  std::filesystem::path file_;
  bool right_ = true;
};

}  // namespace
}  // namespace cleave

int main(int argc, char** argv) {
  cleave::ModelTimes::Options options{
      {"--only", ""},      {"--operations", "1000000"}, {"--clients", "20"},
      {"--timeouts", "2"}, {"--values", "0"},           {"--seed", "1"},
      {"--runs", "3"},     {"--timeout", "10s"},        {"--keep", ""}};
  bool understood = argc % 2 == 0;
  for (int i = 2; understood && i < argc; i += 2) {
    understood = !options.insert_or_assign(argv[i], argv[i + 1]).second;
  }
  if (!understood) return std::fputs(cleave::kUsage, stderr), 2;
  return cleave::ModelTimes(argv[1], options).PrintTable() ? 0 : 1;
}
