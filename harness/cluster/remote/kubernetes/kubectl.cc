// See kubectl.h.
#include "harness/cluster/remote/kubernetes/kubectl.h"

#include <fcntl.h>
#include <sys/mman.h>

#include "harness/base/format.h"
#include "harness/cluster/remote/agent/channel.h"
#include "harness/cluster/remote/agent_command.h"
#include "harness/record/logins/secrets.h"
#include "harness/run/faults/finish_within.h"
#include "harness/run/run_until_done.h"

namespace cleave {
namespace {

constexpr std::chrono::seconds kKubectlTime{40};  // Its own limit for connecting is 30 s.
constexpr std::chrono::milliseconds kKubectlPoll{10};

ScopedFd KubectlFile() { return ScopedFd(Checked(memfd_create("kubectl", MFD_CLOEXEC), "memfd")); }

std::string KubectlText(const ScopedFd& file) {
  std::string text(std::max<off_t>(0, lseek(file.get(), 0, SEEK_END)), '\0');
  text.resize(std::max<ssize_t>(0, pread(file.get(), text.data(), text.size(), 0)));
  return text.erase(text.find_last_not_of("\n ") + 1);
}

/// Without the lines of its log, such as "E0102 15:04:05.000 …", unless it says nothing else.
std::string KubectlComplaint(const ScopedFd& errors) {
  std::string text = KubectlText(errors);
  while (text.size() > 5 && std::isdigit(static_cast<unsigned char>(text[1])) != 0 &&
         text[5] == ' ' && text.contains('\n')) {
    text.erase(0, text.find('\n') + 1);
  }
  return Redact(text.substr(0, 2000));
}

}  // namespace

asio::awaitable<std::string> Kubectl(std::vector<std::string> kubectl,
                                     std::vector<std::string> arguments, std::string input,
                                     std::function<bool()> give_up) {
  kubectl.append_range(arguments);
  ChildOptions command = UserCommand(kubectl);
  const ScopedFd in = KubectlFile(), out = KubectlFile(), errors = KubectlFile();
  Checked(pwrite(in.get(), input.data(), input.size(), 0), "writing kubectl's input");
  command.in = in.get();
  command.out = out.get();
  command.error = errors.get();
  ChildProcess process(command);
  asio::steady_timer timer(co_await asio::this_coro::executor);
  for (auto looks = kKubectlTime / kKubectlPoll; looks > 0 && process.Running(); --looks) {
    if (give_up && give_up()) break;
    timer.expires_after(kKubectlPoll);
    co_await timer.async_wait(asio::use_awaitable);
  }
  const bool late = process.Running();
  const std::string ending = process.End();
  if (process.succeeded()) co_return KubectlText(out);
  const std::string words = KubectlComplaint(errors);
  if (!words.empty()) throw KubectlError(Format("kubectl: {}", words));
  throw KubectlError(Format("`kubectl {}` {}", arguments.at(0), late ? "got no answer" : ending));
}

std::string KubectlNow(const std::vector<std::string>& kubectl,
                       std::vector<std::string> arguments) {
  asio::io_context io;
  std::string output;
  RunUntilDone(io, KeepResult(Kubectl(kubectl, std::move(arguments)), &output));
  return output;
}

PodWatch::PodWatch(asio::io_context& io, std::vector<std::string> kubectl, const std::string& space,
                   const std::string& pod, std::function<void(Json)> take)
    : errors_(KubectlFile()) {
  // Without this version, a server whose cache cannot prove that it is fresh refuses the watch.
  kubectl.insert(kubectl.end(), {"get", "--raw", WatchOfPod(space, pod) + "&resourceVersion=0"});
  ChildOptions command = UserCommand(kubectl);
  command.argv.insert(command.argv.begin(),
                      {"/bin/sh", "-c", R"("$@" & exec >&-; read -r _; kill 0)", "-"});
  command.error = errors_.get();
  process_ = std::make_unique<PipedProcess>(command);
  channel_ = std::make_shared<Channel>(io, std::move(process_->from), std::move(process_->to));
  channel_->Listen(
      [take = std::move(take)](Json event) {
        if (event["type"] == "DELETED") take(nullptr);
        if (event["type"] == "ADDED" || event["type"] == "MODIFIED") take(event["object"]);
      },
      [this](const std::string&) { ended_ = true; });
}

PodWatch::~PodWatch() { channel_->Close(); }  // NOLINT(bugprone-exception-escape)

std::string PodWatch::Errors() const { return KubectlComplaint(errors_); }

}  // namespace cleave
