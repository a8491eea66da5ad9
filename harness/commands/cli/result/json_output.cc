// See json_output.h.
#include "harness/commands/cli/result/json_output.h"

#include <fcntl.h>
#include <poll.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <iostream>
#include <utility>

#include "harness/base/scoped_fd.h"
#include "harness/cluster/processes/private_namespaces.h"

namespace cleave {
namespace {

constexpr int kResultVersion = 1;
constexpr char kJsonHelp[] = "print the result as one JSON object, and the rest to standard error";

bool json_asked = false;
int result_output = -1;    // the original standard output, while the program writes elsewhere
pid_t reader_watch = -1;

/// A process, because the controller is forked later, and no thread may exist then.
pid_t WatchReader(int output) {
  const pid_t parent = getpid(), child = Checked(fork(), "fork");
  if (child != 0) return child;
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  pollfd closed{.fd = output, .events = 0, .revents = 0};
  if (getppid() == parent && poll(&closed, 1, -1) > 0) kill(parent, SIGTERM);
  _exit(0);
}

}  // namespace

void AddJsonOption(CLI::App* command) { command->add_flag("--json")->description(kJsonHelp); }

void BeginJsonOutput(const CLI::App& command, const std::vector<std::string>& words) {
  const CLI::Option* option = command.get_option_no_throw("--json");
  if (option == nullptr) return;
  // A parse that failed may not have come as far as the option.
  const auto end = std::ranges::find(words, "--");
  if (option->count() == 0 && std::find(words.begin(), end, "--json") == end) return;
  json_asked = true;
  if (option->get_description() != kJsonHelp) return;  // The command prints its JSON itself.
  result_output = Checked(fcntl(STDOUT_FILENO, F_DUPFD_CLOEXEC, 3), "standard output");
  dup2(STDERR_FILENO, STDOUT_FILENO);
  if (isatty(result_output) == 0) reader_watch = WatchReader(result_output);
}

bool JsonWasAsked() { return json_asked; }

Json ResultWith(const std::string& status, const std::string& message) {
  return {{"version", kResultVersion},
          {"status", status},
          {"message", message},
          {"anomalies", Json::array()}};
}

Json ResultOfError(const std::exception& error, const std::string& message) {
  const bool unsupported = dynamic_cast<const UnsupportedUsage*>(&error) != nullptr ||
                           dynamic_cast<const NamespaceError*>(&error) != nullptr;
  const bool usage = dynamic_cast<const UsageError*>(&error) != nullptr;
  return ResultWith(unsupported ? "unsupported" : usage ? "bad-usage" : "error", message);
}

void PrintJsonResult(const Json& result) {
  if (!JsonWasAsked()) return;
  if (const pid_t watch = std::exchange(reader_watch, -1); watch > 0) {
    kill(watch, SIGKILL);
    waitpid(watch, nullptr, 0);
  }
  std::cout.flush();
  std::cout.clear();  // Standard error may have lost its reader.
  if (result_output >= 0) dup2(result_output, STDOUT_FILENO);
  std::cout << DumpJson(result) << "\n" << std::flush;
}

}  // namespace cleave
