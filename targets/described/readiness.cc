// See readiness.h.
#include "targets/described/readiness.h"

#include <fcntl.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <string>

#include "harness/base/format.h"
#include "harness/base/read_file.h"
#include "harness/base/scoped_fd.h"
#include "harness/base/text.h"
#include "harness/base/write_file.h"
#include "harness/record/logins/secrets.h"
#include "harness/run/asio.h"
#include "harness/run/nodes/nodes.h"
#include "harness/run/spawn.h"
#include "targets/described/requests/route.h"
#include "targets/described/start_fields.h"

namespace cleave {

void Readiness::RequirePorts() const {
  const Json no_operation;
  for (const NodeProbe* probe : {&description_.ready, &description_.up, &description_.leader}) {
    if (!probe->forms || !(probe->OnlyConnects() || probe->forms->back().bare)) continue;
    for (const auto& [name, values] : values_) {
      const Placeholders all = commands_.WithVariables(values);
      PortOfRequest(probe->forms->back(), RequestFiller(all, no_operation));
    }
  }
}

asio::awaitable<bool> Readiness::Ready(const Node& node) {
  if (AwaitsSetup() && !up_.contains(node.name())) {
    const NodeProbe& probe = description_.HasUp() ? description_.up : description_.ready;
    const bool up = co_await Passes(node, probe);
    if (up) up_.insert(node.name());
  }
  if (AwaitsSetup() && up_.size() == values_.size()) {
    const auto executor = co_await asio::this_coro::executor;
    const bool remote = commands_.RemoteFor(*first_, "setup") != nullptr;
    remote || description_.setup.forms ? AdvanceRemoteSetup(executor) : AdvanceSetup();
    if (!description_.from_setup.empty()) co_return false;  // The probe lacks the values.
  }
  if (AwaitsSetup()) co_return false;
  co_return co_await Passes(node, description_.ready);
}

std::string Readiness::WhyNot(const Node& node) const {
  if (!setup_refused_.ending.empty() && !set_up_) return "\"setup\" " + setup_refused_.Words();
  if (remote_setup_ && !set_up_) return "\"setup\" is running.";
  if (setup_ && !set_up_) {
    SetupValuesIn(description_, LoggedSetup());  // The log may show secrets.
    const bool of_script = !description_.json.contains("setup") && description_.script;
    return (of_script ? "the script's calls are being repeated. " : "\"setup\" is running. ") +
           EndOfLog(SetupLog());
  }
  const auto last = last_.find(node.name());
  if (last == last_.end() || last->second.failure.empty()) return "";
  const bool may_need_setup = !description_.HasUp() && !description_.ready.OnlyConnects();
  if (!AwaitsSetup() || !may_need_setup) return last->second.failure;
  return Format(
      "{}\n"
      "\"setup\" waits for this probe. If the probe needs the setup, add the probe \"up\".",
      last->second.failure);
}

void Readiness::AdvanceSetup() {
  if (!setup_) {
    const ScopedFd input(Checked(open("/dev/null", O_RDONLY | O_CLOEXEC), "/dev/null"));
    const ScopedFd log(Checked(
        open(SetupLog().c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0644), SetupLog()));
    ChildOptions options =
        commands_.OnController("setup", description_.setup.command, values_.at(first_->name()));
    options.in = input.get();
    options.out = options.error = log.get();
    setup_.emplace(options);
  }
  if (setup_->Running()) return;
  const std::string& ending = setup_->End();
  ProbeAnswer answer = LoggedSetup();
  answer.ending = ending;
  answer.kind = setup_->succeeded() ? ProbeAnswer::kYes : ProbeAnswer::kNo;
  EndSetup(answer);
}

ProbeAnswer Readiness::LoggedSetup() const { return {.output = ContentOfFile(SetupLog())}; }

void Readiness::EndSetup(const ProbeAnswer& answer) {
  // Secrets leave the log at once, because the run may be killed before it cleans its logs.
  SetupValuesIn(description_, answer);
  WriteFile(SetupLog(), Redact(answer.output));
  if (!answer.yes())
    commands_.Fail(Format("\"setup\" {}. {}", answer.ending, EndOfLog(SetupLog())));
  TakeSetupAnswer(answer);
  set_up_ = true;
}

void Readiness::TakeSetupAnswer(const ProbeAnswer& answer) {
  const Placeholders values = SetupValuesIn(description_, answer);
  for (const auto& [name, secret] : description_.from_setup) {
    if (values.contains(name)) continue;
    ProbeAnswer lack = answer;
    lack.ending = Format("printed no line {}=VALUE, which \"from_setup\" asks for", name);
    commands_.Fail("\"setup\" " + lack.Words());
  }
  setup_values_ = values;
}

asio::awaitable<void> Readiness::SetUpFirst(const Node& first) {
  constexpr std::chrono::minutes kUsualLimit{2};
  first_ = &first;
  const std::chrono::milliseconds own(description_.start_timeout / 1'000'000);
  const std::chrono::milliseconds limit = own.count() > 0 ? own : kUsualLimit;
  const ProbeAnswer answer =
      co_await commands_.Ask(first, description_.setup, values_.at(first.name()), limit);
  EndSetup(answer);
}

asio::awaitable<std::string> Readiness::WhyNotUp(const Node& node) const {
  if (!description_.HasUp()) co_return "";
  const ProbeAnswer answer = co_await commands_.Ask(node, description_.up, values_.at(node.name()),
                                                    description_.probe_timeout);
  if (answer.yes()) co_return "";
  co_return "\"up\" " + ProbeFailure(answer);
}

void Readiness::AdvanceRemoteSetup(const asio::any_io_executor& executor) {
  const NodeProbe& setup = description_.setup;
  if (!remote_setup_) {
    // The caller gives up on a command earlier. A request is sent again.
    const std::chrono::milliseconds limit = setup.forms ? kCheckTime : std::chrono::hours(1);
    remote_setup_ = std::make_shared<ProbeAnswer>();
    const Placeholders& values = values_.at(first_->name());
    asio::co_spawn(executor, commands_.Ask(*first_, setup, values, limit, setup_refused_),
                   [kept = remote_setup_](const std::exception_ptr& error, ProbeAnswer answer) {
                     ReportSpawnError("the command \"setup\"", error);
                     *kept = std::move(answer);
                   });
  }
  if (remote_setup_->ending.empty()) return;
  // A success that lacks a value has had its effect, and would lack the value again.
  const bool over = remote_setup_->yes() || remote_setup_->kind == ProbeAnswer::kUnusable;
  if (over || !setup.forms) return EndSetup(*remote_setup_);
  setup_refused_ = *std::exchange(remote_setup_, nullptr);
  SetupValuesIn(description_, setup_refused_);  // Its earlier requests may have given secrets.
}

bool Readiness::Forbidden(const Node& node) const {
  return last_.contains(node.name()) && last_.at(node.name()).forbidden;
}

asio::awaitable<bool> Readiness::Passes(const Node& node, const NodeProbe& probe) {
  if (probe.empty()) co_return true;
  LastProbe& last = last_[node.name()];
  asio::steady_timer pause(co_await asio::this_coro::executor, last.next);
  co_await pause.async_wait(asio::use_awaitable);
  const ProbeAnswer answer =
      co_await commands_.Ask(node, probe, values_.at(node.name()), description_.probe_timeout);
  last.failure = answer.yes() ? "" : Format("\"{}\" {}", probe.field, ProbeFailure(answer));
  last.forbidden = answer.kind == ProbeAnswer::kForbidden;
  if (!answer.yes() && (!probe.forms || probe.forms->back().transport == Transport::kCommand)) {
    // Commands without a pause would take the processor from a server that starts.
    last.next = std::chrono::steady_clock::now() +
                std::min(description_.probe_timeout / 10, kUsualProbeTimeout);
  }
  co_return answer.yes();
}

}  // namespace cleave
