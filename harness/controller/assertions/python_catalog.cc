// See python_catalog.h.
#include "harness/controller/assertions/python_catalog.h"

#include <fcntl.h>

#include <algorithm>

#include "harness/base/format.h"
#include "harness/base/kept_process.h"
#include "harness/base/split.h"
#include "harness/run/nodes/assertion_file.h"
#include "harness/run/sleep.h"
#include "workloads/own/workload_file.h"

namespace cleave {

asio::awaitable<void> WritePythonCatalog(const TestOptions& options, std::set<std::string> sources,
                                         std::filesystem::path output) {
  namespace fs = std::filesystem;
  constexpr std::chrono::seconds kLongestScan{20};
  const fs::path folder = options.folder;
  std::string lines = Format("{} {} {}", options.run, options.check, options.setup), python;
  std::ranges::replace_if(
      lines, [](char c) { return std::string_view(";&|()<>'\"").contains(c); }, ' ');
  for (const std::string& word : SplitWords(lines)) {
    // That of a virtual environment may be the only one that has the SDK.
    const std::string name = fs::path(word).filename();
    const bool is_python = name.substr(0, name.find_last_not_of("0123456789.") + 1) == "python";
    if (is_python && python.empty()) python = word;
    sources.insert(word);
  }
  std::vector<std::string> argv = {
      "/usr/bin/env", python.empty() ? "python3" : python, "-B", "-m", "antithesis.catalog", "-o",
      output};
  const size_t without_sources = argv.size();
  for (const std::string& source : sources) {
    std::error_code error;
    if (source.ends_with(".py") && fs::is_regular_file(folder / source, error))
      argv.push_back(folder / source);
  }
  if (argv.size() == without_sources) co_return;
  std::map<std::string, std::string> variables = CallersVariables();
  variables.erase(kAssertionVariable);
  const ScopedFd null(Checked(open("/dev/null", O_RDWR | O_CLOEXEC), "open"));
  const ChildOptions child = {argv, variables, folder, null.get(), null.get(), null.get()};
  const KeptProcess scanner(child);
  const auto end = std::chrono::steady_clock::now() + kLongestScan;
  while (scanner.Running() && std::chrono::steady_clock::now() < end)
    co_await Sleep(std::chrono::milliseconds(10));
}

}  // namespace cleave
