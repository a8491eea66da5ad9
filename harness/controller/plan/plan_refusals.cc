// See plan_refusals.h. The verdict comes from test.json, which gets the options of `setup`.
#include "harness/controller/plan/plan_refusals.h"

#include <algorithm>

#include "harness/base/suggest.h"
#include "targets/user/borrowed/borrowed_clients.h"

namespace cleave {
namespace {

bool UserNamedPromise(const Plan& plan, const Json& description) {
  const Json promises = description.value("promises", Json());
  return plan.promise_named || promises.is_string() || promises.contains(plan.workload.interface);
}

/// Returns what is to be said about the promise; "" if the refusals do not touch it.
std::string FitWorkload(const Plan& plan, TestSetup* setup) {
  const Json description = setup->target.Description();
  if (!description.contains(kRefusedByServer)) return "";
  const Json& refused = description[kRefusedByServer];
  const std::string weaker = refused.value("promise", ""), planned = plan.options.consistency;
  std::string note;
  if (!weaker.empty() && !planned.empty()) note = "the run is still checked as " + planned;
  if (plan.workload.file) return note;  // Its program runs already, and chooses its own functions.
  const auto target = std::make_shared<TargetInfo>(*plan.target);
  const auto functions = refused.value("functions", std::vector<std::string>());
  for (Offer& offer : target->offers) {
    std::erase_if(offer.functions, [&](const auto& f) { return std::ranges::count(functions, f); });
  }
  TestOptions options = setup->options;
  const bool weakens = !note.empty() && !UserNamedPromise(plan, description);
  if (weakens) options.consistency = weaker;
  const Workload workload = FindWorkloadSource(target, options.workload).make(options);
  if (!Offers(*target, workload)) {
    throw std::runtime_error("workload " + options.workload + " cannot do without " +
                             Join(functions) + ", which the server refuses");
  }
  const std::string advice = "If the store promises more at that level, say so in \"promises\"";
  try {
    setup->options.consistency = RequireFit(*target, options, workload);
  } catch (const UsageError& error) {
    throw std::runtime_error(error.what() + ("\n  " + advice));
  }
  setup->workload = workload;
  if (!weakens) return note.empty() ? "" : note + ", as you have asked";
  setup->online = {};  // It checks the planned promise.
  return "the run is checked as " + setup->options.consistency + ", not as " + planned + ". " +
         advice;
}

asio::awaitable<void> FitBeforeClients(const Plan& plan, TestSetup* setup,
                                       std::function<asio::awaitable<void>()> then) {
  const std::string note = FitWorkload(plan, setup);
  if (!note.empty()) {
    setup->options.warnings.push_back(note);
    setup->client_warnings = [note, others = setup->client_warnings] {
      std::vector<std::string> warnings = others ? others() : std::vector<std::string>();
      warnings.insert(warnings.begin(), note);
      return warnings;
    };
  }
  if (then) co_await then();
}

}  // namespace

void FitToRefusals(const Plan& plan, TestSetup* setup) {
  setup->before_clients = [&plan, setup, then = setup->before_clients] {
    return FitBeforeClients(plan, setup, then);
  };
}

}  // namespace cleave
