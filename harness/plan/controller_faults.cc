// See controller_faults.h.
#include "harness/plan/controller_faults.h"

#include <algorithm>

#include "harness/base/format.h"
#include "harness/base/suggest.h"
#include "harness/base/words.h"
#include "harness/history/faults/requested_fault.h"
#include "harness/record/logins/shell_secrets.h"
#include "nemesis/registry.h"

namespace cleave {
namespace {

bool HasCommandFault(const TestOptions& options) {
  return std::ranges::any_of(options.nemesis, [](const std::string& word) {
    return RequestedFault(word).fault == "command";
  });
}

}  // namespace

void RequireFaultCommands(const TestOptions& options) {
  const bool needed = HasCommandFault(options);
  for (const std::string& text : {options.fault_inject, options.fault_heal, options.fault_prove}) {
    if (needed && text.empty()) {
      throw UsageError("the fault command needs --fault-inject, --fault-heal and --fault-prove");
    }
    // A schedule may have lost the fault by shrinking.
    if (!needed && !text.empty() && options.schedule.empty()) {
      throw UsageError("--fault-inject, --fault-heal and --fault-prove need --nemesis command");
    }
    AddSecretsOfShellLine(text);
  }
  if (options.fault_timeout < kMillisecond || options.fault_timeout > 3600 * kSecond) {
    throw UsageError("--fault-timeout must be 1ms to 1h");
  }
}

std::unique_ptr<CommandGuard> GuardFaultCommands(const TestOptions& options) {
  if (!HasCommandFault(options)) return nullptr;
  AddSecretsOfEnvironment();
  return std::make_unique<CommandGuard>(
      FaultCommands{options.fault_inject, options.fault_heal, options.fault_prove,
                    std::chrono::milliseconds(options.fault_timeout / kMillisecond)});
}

std::vector<std::string> ControllerActions(const TestOptions& options) {
  std::vector<std::string> actions, of_clients;
  for (const std::string& word : options.nemesis) {
    if (StrikesClients(*ResolveFault(word))) of_clients.push_back(word);
  }
  if (HasCommandFault(options)) {
    actions = {Format("run your command as a fault: {}", Redact(options.fault_inject)),
               Format("prove it with: {}", Redact(options.fault_prove)),
               Format("heal it with: {}", Redact(options.fault_heal))};
  }
  if (!of_clients.empty()) {
    actions.push_back(Format("disturb its own clients' connections: {}", Join(of_clients)));
  }
  return actions;
}

}  // namespace cleave
