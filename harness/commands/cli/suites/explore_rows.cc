// See explore_rows.h.
#include "harness/commands/cli/suites/explore_rows.h"

#include "harness/base/consent.h"
#include "harness/base/duration.h"
#include "harness/base/format.h"
#include "harness/base/piped.h"
#include "harness/base/scoped_fd.h"
#include "harness/base/suggest.h"
#include "harness/commands/cli/suites/suite_rows.h"
#include "harness/commands/cli/test_arguments.h"
#include "harness/commands/explore/explorer.h"
#include "harness/commands/suite/night_directory.h"
#include "harness/controller/run_plan.h"
#include "harness/plan/mechanisms.h"
#include "harness/plan/plan_points.h"
#include "harness/plan/running/harm_to_store.h"
#include "harness/plan/running/remote_look.h"
#include "harness/plan/running/remote_plan.h"
#include "harness/plan/running/way_back.h"
#include "harness/record/request/run_place.h"
#include "nemesis/registry.h"
#include "targets/registry.h"

namespace cleave {
namespace {

ExploreSetup SetupOfRow(const SuiteTest& test, const Suite& suite,
                        const std::filesystem::path& store) {
  ExploreSetup setup;
  setup.request = test.request;
  setup.plan = PlanOfRequest;
  setup.parse = [](const std::vector<std::string>& words) { return ParseTestWords(words); };
  setup.survives = Alternatives(Join(test.search_options.survives, ","), ',');
  setup.favour_new = test.search_options.favour_new;
  setup.has_known_failures = test.expectation.LooksBeyondAnomalies();
  // Other options may make another store of it.
  const uint64_t hash = Random::For(0, suite.redact(Join(test.written, " "))).Below(1'000'000'000);
  setup.memory =
      store / "explore" / (Format("{}-{}.json", FolderName(suite.redact(test.name)), hash));
  return setup;
}

/// The faults and selectors of the plan that its machines cannot inject, with the reasons.
std::map<std::string, std::string> AskMachines(const Plan& plan) {
  const TestOptions& options = plan.options;
  asio::io_context io(1);
  std::unique_ptr<RemoteCluster> cluster;
  if (OnMachines(options))
    cluster = ConnectFor(io, MachinesOfPlan(plan), ResolveFaults(options.nemesis));
  std::map<std::string, std::string> impossible;
  for (const std::string& name : options.nemesis) {
    const FaultInfo& fault = *FindFault(name);
    const auto ask = [&](const FaultInfo& row, const std::string& word) {
      const std::string why =
          cluster ? CheckPossibleOn(*cluster, row).error_or("") : WhyImpossible(row);
      if (!why.empty()) impossible[word] = cluster ? why : LackOfMachine(why);
      return why.empty();
    };
    if (!ask(fault, name)) continue;
    for (const FaultInfo& row : fault.selectors) ask(row, row.Word());
  }
  if (!cluster) return impossible;
  std::string logs = std::filesystem::temp_directory_path() / "cleave-explore.XXXXXX";
  if (mkdtemp(logs.data()) == nullptr) ThrowErrno(logs);
  if (options.running) cluster->MakeNodes(logs);
  impossible.merge(FindHarm(io, *cluster, plan).refused);
  cluster->Close();
  std::filesystem::remove_all(logs);
  return impossible;
}

}  // namespace

void AddSearches(const SuiteArguments& arguments, Suite* suite) {
  SharePoints(arguments.store);
  for (SuiteTest& test : suite->tests) {
    if (test.explore == 0) continue;
    if (!test.search_options.shrink_budget.empty())
      ParseDuration(test.search_options.shrink_budget);
    ExploreSetup setup = SetupOfRow(test, *suite, arguments.store);
    setup.continues = arguments.seed.empty();
    const SearchSpace space(setup);
    const TestOptions& options = space.base().options;
    if (IsPiped(options.target) || IsPiped(options.schedule) || IsPiped(options.cluster)) {
      throw UsageError("a search makes many runs, so it cannot read its files from a pipe");
    }
    Plan widest = space.base();
    widest.options.nemesis.clear();
    for (const auto& fault : space.Values("fault")) widest.options.nemesis.push_back(fault.first);
    for (const auto& one : space.Values("action")) widest.options.nemesis.push_back(one.first);
    widest.options.time_limit = static_cast<int64_t>(test.explore * 1e9);
    if (const Weighted& clients = space.Values("concurrency"); !clients.empty()) {
      widest.options.concurrency = std::stoi(clients.back().first);
    }
    if (!test.alone) {
      widest.options.concurrency *= arguments.jobs;
      widest.options.rate *= arguments.jobs;
    }
    widest.options.scope = "cleave_DATE_ID";  // Each run has another one.
    if (!arguments.list) LookAtMachines(&widest);
    const auto actions = arguments.list ? std::vector<std::string>() : ActionsOf(widest);
    if (!actions.empty()) {
      RequireConsent(actions, arguments.yes || options.yes);
      test.agreed = true;
    }
    if (!arguments.list) {
      for (const std::string& word : MajorityWords(FindWayBack(widest).guarded)) {
        setup.request.Add(TestOptionOf(&TestOptions::avoid), word);
      }
    }
    if (!arguments.list) setup.impossible = AskMachines(widest);
    setup.bugs = KnownBugsOf(*widest.target);
    test.search = MakeExplorer(std::move(setup));
  }
}

}  // namespace cleave
