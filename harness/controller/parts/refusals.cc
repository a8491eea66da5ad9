// Fits a run to what a server with a borrowed client turns out to refuse, just before the first
// operation. The workload does without the refused functions. If the server gives a weaker
// isolation level, the run is checked by what that promises, unless the user has named a promise.
// The verdict comes from test.json, which gets the options of the setup.
#include <algorithm>

#include "harness/base/format.h"
#include "harness/base/suggest.h"
#include "harness/base/words.h"
#include "harness/controller/parts/parts.h"
#include "harness/run/target.h"

namespace cleave {
namespace {

/// Returns what is to be said about the promise; "" if the refusals do not touch it.
std::string FitWorkload(const Plan& plan, TestSetup* setup) {
  const TargetTraits traits = setup->target.Traits();
  const std::vector<std::string>& functions = traits.refused_functions;
  const std::string &weaker = traits.weaker_promise, &planned = plan.options.consistency;
  if (functions.empty() && weaker.empty()) return "";
  std::string note;
  if (!weaker.empty() && !planned.empty()) note = Format("the run is still checked as {}", planned);
  // The program of a user's workload runs already, so its functions cannot be taken away.
  if (plan.workload.file) return note;
  const auto target = std::make_shared<TargetInfo>(*plan.target);
  for (Offer& offer : target->offers) {
    std::erase_if(offer.functions, [&](const auto& f) { return std::ranges::count(functions, f); });
  }
  TestOptions options = setup->options;
  const bool named = plan.promise_named || traits.promised_types.contains(plan.workload.interface);
  const bool weakens = !note.empty() && !named;
  if (weakens) options.consistency = weaker;
  const Workload workload = FindWorkloadSource(target, options.workload).make(options);
  if (!Offers(*target, workload)) {
    throw std::runtime_error(Format("workload {} cannot do without {}, which the server refuses",
                                    options.workload, Join(functions)));
  }
  const std::string advice = "If the store promises more at that level, say so in \"promises\"";
  try {
    setup->options.consistency = RequireFit(*target, options, workload);
  } catch (const UsageError& error) {
    throw std::runtime_error(error.what() + ("\n  " + advice));
  }
  setup->workload = workload;
  if (!weakens) return note.empty() ? "" : Format("{}, as you have asked", note);
  return Format("the run is checked as {}, not as {}. {}", setup->options.consistency, planned,
                advice);
}

class RefusalsPart : public RunPart {
 public:
  RefusalsPart(const Plan& plan, TestSetup* setup) : plan_(plan), setup_(setup) {}

  asio::awaitable<void> BeforeClients() override {
    const std::string note = FitWorkload(plan_, setup_);
    if (note.empty()) co_return;
    setup_->options.warnings.push_back(note);
    notes_.push_back(note);
  }
  std::vector<std::string> Warnings() const override { return notes_; }

 private:
  const Plan& plan_;
  TestSetup* const setup_;
  std::vector<std::string> notes_;
};

}  // namespace

void SetUpRefusals(const LiveRun& run) {
  run.setup.parts.push_back(std::make_shared<RefusalsPart>(run.plan, &run.setup));
}

}  // namespace cleave
