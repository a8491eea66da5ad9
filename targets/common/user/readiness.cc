// See readiness.h.
#include "targets/common/user/readiness.h"

#include <fcntl.h>

#include <algorithm>
#include <charconv>
#include <chrono>
#include <cstdint>
#include <string>

#include "harness/base/read_file.h"
#include "harness/base/scoped_fd.h"
#include "harness/base/text.h"
#include "harness/base/write_file.h"
#include "harness/run/asio.h"
#include "harness/run/logins/secrets.h"
#include "harness/run/nodes/nodes.h"
#include "harness/run/spawn.h"
#include "targets/common/http_client.h"
#include "targets/common/store_socket.h"
#include "targets/common/user/start_fields.h"

namespace cleave {
namespace {

/// Whether the address accepts a TCP connection within `limit`. The connection is closed at once.
/// `address` may be a name.
asio::awaitable<bool> AcceptsConnections(const std::string& address, uint16_t port,
                                         std::chrono::milliseconds limit) {
  StoreSocket socket(co_await asio::this_coro::executor);
  try {
    co_await socket.Connect(address, port, nullptr, limit);
    co_return true;
  } catch (const StoreError&) {
    co_return false;
  }
}

/// A colon and the end of the output; "" if there is none.
std::string EndOfOutput(const std::string& output) {
  constexpr size_t kShownBytes = 1000;
  std::string text = Redact(WithoutLastBlanks(output));
  if (text.size() > kShownBytes) text = "…" + text.substr(text.size() - kShownBytes);
  for (size_t at = 0; (at = text.find('\n', at)) != std::string::npos;) text.insert(++at, "  ");
  return text.empty() ? "" : ": " + text;
}

}  // namespace

std::string ProbeFailure(const CommandResult& result) {
  return result.ending + (result.late ? " (\"probe_timeout\" raises this limit)" : "") +
         EndOfOutput(result.output);
}

void Readiness::RequirePorts() const {
  for (const auto& [name, values] : values_) {
    UrlOf("ready", description_.ready_url, values);
    UrlOf("up", description_.up_url, values);
    UrlOf("leader", description_.leader_url, values);
  }
}

asio::awaitable<bool> Readiness::Ready(const Node& node) {
  if (AwaitsSetup() && !up_.contains(node.name())) {
    const bool up = co_await Passes(node, description_.HasUp());
    if (up) up_.insert(node.name());
  }
  if (AwaitsSetup() && up_.size() == values_.size()) {
    const auto executor = co_await asio::this_coro::executor;
    const bool remote = commands_.RemoteFor(*first_, "setup") != nullptr;
    remote || IsRequest(description_.setup) ? AdvanceRemoteSetup(executor) : AdvanceSetup();
    if (!description_.from_setup.empty()) co_return false;  // The probe lacks the values.
  }
  if (AwaitsSetup()) co_return false;
  co_return co_await Passes(node, false);
}

std::string Readiness::WhyNot(const Node& node) const {
  if (!setup_refused_.empty() && !set_up_) return "\"setup\" " + setup_refused_;
  if (remote_setup_ && !set_up_) return "\"setup\" is running.";
  if (setup_ && !set_up_) {
    SetupValuesIn(description_, SetupOutput());  // The log may show secrets.
    return "\"setup\" is running. " + EndOfLog(SetupLog());
  }
  const auto last = last_.find(node.name());
  if (last == last_.end() || last->second.failure.empty()) return "";
  const bool may_need_setup = !description_.HasUp() && !description_.ready_url.starts_with("tcp");
  if (!AwaitsSetup() || !may_need_setup) return last->second.failure;
  return last->second.failure +
         "\n\"setup\" waits for this probe. If the probe needs the setup, add the probe \"up\".";
}

void Readiness::AdvanceSetup() {
  if (!setup_) {
    const ScopedFd input(Checked(open("/dev/null", O_RDONLY | O_CLOEXEC), "/dev/null"));
    const ScopedFd log(Checked(
        open(SetupLog().c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0644), SetupLog()));
    ChildOptions options =
        commands_.OnController("setup", description_.setup, values_.at(first_->name()));
    options.in = input.get();
    options.out = options.error = log.get();
    setup_.emplace(options);
  }
  if (setup_->Running()) return;
  const std::string& ending = setup_->End();
  EndSetup(setup_->succeeded() ? "" : ending);
}

std::string Readiness::SetupOutput() const { return ContentOfFile(SetupLog()); }

void Readiness::EndSetup(const std::string& failure) {
  const std::string output = SetupOutput();
  // Secrets leave the log at once, because the run may be killed before it cleans its logs.
  if (!SetupValuesIn(description_, output).empty()) WriteFile(SetupLog(), Redact(output));
  if (!failure.empty()) commands_.Fail("\"setup\" " + failure + ". " + EndOfLog(SetupLog()));
  TakeSetupOutput(output);
  set_up_ = true;
}

void Readiness::TakeSetupOutput(const std::string& output) {
  const Placeholders values = SetupValuesIn(description_, output);
  for (const auto& [name, secret] : description_.from_setup) {
    if (values.contains(name)) continue;
    commands_.Fail("\"setup\" printed no line " + name + "=VALUE, which \"from_setup\" asks for" +
                   EndOfOutput(output));
  }
  setup_values_ = values;
}

asio::awaitable<void> Readiness::SetUpFirst(const Node& first) {
  constexpr std::chrono::minutes kUsualLimit{2};
  first_ = &first;
  const std::chrono::milliseconds own(description_.start_timeout / 1'000'000);
  const std::chrono::milliseconds limit = own.count() > 0 ? own : kUsualLimit;
  const CommandResult result =
      co_await commands_.Ask(first, "setup", description_.setup, values_.at(first.name()), limit);
  WriteFile(SetupLog(), result.output);
  EndSetup(result.succeeded ? "" : result.ending);
}

asio::awaitable<std::string> Readiness::WhyNotUp(const Node& node) const {
  const Placeholders& values = values_.at(node.name());
  std::string failure;
  if (!description_.up.empty()) {
    const CommandResult result =
        co_await commands_.Ask(node, "up", description_.up, values, description_.probe_timeout);
    if (!result.succeeded) failure = ProbeFailure(result);
  } else if (!description_.up_url.empty()) {
    const CommandResult result = co_await AskUrl(node, "up", description_.up_url);
    if (!result.succeeded) failure = ProbeFailure(result);
  }
  if (!failure.empty()) failure.insert(0, "\"up\" ");
  co_return failure;
}

void Readiness::AdvanceRemoteSetup(const asio::any_io_executor& executor) {
  const bool request = IsRequest(description_.setup);
  if (!remote_setup_) {
    // The caller gives up on a command earlier. A request is sent again.
    const std::chrono::milliseconds limit = request ? kCheckTime : std::chrono::hours(1);
    remote_setup_ = std::make_shared<CommandResult>();
    const Placeholders& values = values_.at(first_->name());
    asio::co_spawn(executor, commands_.Ask(*first_, "setup", description_.setup, values, limit),
                   [kept = remote_setup_](const std::exception_ptr& error, CommandResult result) {
                     ReportSpawnError("the command \"setup\"", error);
                     *kept = std::move(result);
                   });
  }
  const std::string& ending = remote_setup_->ending;
  if (ending.empty()) return;
  if (request && !remote_setup_->succeeded) {
    remote_setup_->late = false;  // "probe_timeout" is not its limit
    setup_refused_ = ProbeFailure(*remote_setup_);
    remote_setup_.reset();
    return;
  }
  WriteFile(SetupLog(), remote_setup_->output);
  EndSetup(remote_setup_->succeeded ? "" : ending);
}

asio::awaitable<bool> Readiness::Passes(const Node& node, bool up) {
  const std::string field = up ? "up" : "ready";
  const Command& command = up ? description_.up : description_.ready;
  const std::string& url = up ? description_.up_url : description_.ready_url;
  const Placeholders& values = values_.at(node.name());
  std::string failure;
  if (!command.empty()) {
    failure = co_await AskCommand(node, field, command);
  } else if (!url.empty()) {
    const CommandResult result = co_await AskUrl(node, field, url);
    if (!result.succeeded) failure = "at " + Redact(Fill(url, values)) + " " + ProbeFailure(result);
  }
  last_[node.name()].failure = failure.empty() ? "" : "\"" + field + "\" " + failure;
  co_return failure.empty();
}

asio::awaitable<std::string> Readiness::AskCommand(const Node& node, std::string field,
                                                   Command command) {
  asio::steady_timer pause(co_await asio::this_coro::executor);
  pause.expires_at(last_[node.name()].next);
  co_await pause.async_wait(asio::use_awaitable);
  const CommandResult result = co_await commands_.Ask(node, field, command, values_.at(node.name()),
                                                      description_.probe_timeout);
  if (result.succeeded) co_return std::string();
  if (IsRequest(command)) co_return ProbeFailure(result);
  // Probes without a pause would take the processor from a server that starts.
  last_[node.name()].next = std::chrono::steady_clock::now() +
                            std::min(description_.probe_timeout / 10, kUsualProbeTimeout);
  co_return ProbeFailure(result);
}

asio::awaitable<CommandResult> Readiness::AskUrl(const Node& node, std::string field,
                                                 std::string pattern) const {
  const Url url = UrlOf(field, pattern, values_.at(node.name()));
  // The limit holds for connecting, and again for the reply. The usual one is for both together.
  std::chrono::milliseconds limit = description_.probe_timeout;
  if (limit == kUsualProbeTimeout) limit /= 2;
  CommandResult result;
  try {
    if (url.path.empty()) {
      result.succeeded = co_await AcceptsConnections(node.address(), url.port, limit);
      result.ending = result.succeeded ? "connected" : "could not connect";
    } else {
      static const std::string kGet = "GET", kNoBody;
      HttpClient http(node.address(), url.port, limit);
      HttpReply reply = co_await http.Request(kGet, url.path, kNoBody);
      result.succeeded = reply.status / 100 == 2;
      result.ending = "got status " + std::to_string(reply.status);
      result.output = std::move(reply.body);
    }
    result.exit_code = result.succeeded ? 0 : 1;
  } catch (const std::exception& error) {
    result.ending = std::string("failed: ") + error.what();
  }
  co_return result;
}

Readiness::Url Readiness::UrlOf(const std::string& field, const std::string& url,
                                const Placeholders& values) const {
  Url parts;
  if (url.empty()) return parts;
  const std::string text = Fill(url, values);
  const size_t port = text.find("://") + 3 + values.at("ip").size() + 1;
  const size_t path = std::min(text.find('/', port), text.size());
  const auto [end, error] = std::from_chars(text.data() + port, text.data() + path, parts.port);
  if (error != std::errc() || end != text.data() + path || parts.port == 0) {
    commands_.Fail("\"" + field + "\": there is no port in " + text);
  }
  parts.path = text.substr(path);
  return parts;
}

}  // namespace cleave
