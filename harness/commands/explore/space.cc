// See space.h. The planner of `cleave test` decides what is possible.
#include "harness/commands/explore/space.h"

#include <algorithm>

#include "harness/base/format.h"
#include "harness/base/suggest.h"
#include "harness/commands/explore/kind_needs.h"
#include "harness/commands/explore/kinds.h"
#include "harness/commands/explore/store_traits.h"
#include "harness/commands/suite/results/refused_workload.h"
#include "harness/history/faults/requested_fault.h"
#include "harness/plan/plan_actions.h"
#include "harness/plan/play_sequences.h"
#include "harness/record/request/run_place.h"
#include "harness/run/target.h"
#include "harness/run/workload_error.h"
#include "nemesis/actions/action.h"
#include "nemesis/package.h"
#include "nemesis/registry.h"
#include "nemesis/storm_names.h"
#include "targets/releases/releases.h"
#include "workloads/own/api/api_plan.h"
#include "workloads/own/own_plan.h"
#include "workloads/registry.h"

namespace cleave {
namespace {

std::vector<std::string> Both(std::vector<std::string> first,
                              const std::vector<std::string>& second) {
  first.append_range(second);
  return first;
}

}  // namespace

SearchSpace::SearchSpace(ExploreSetup setup)
    : setup_(std::move(setup)), base_(setup_.plan(setup_.request)) {
  fixed_ = FixedOptions(setup_.request);
  const TestOptions& options = base_.options;
  limits_ = {options.nodes, {}, base_.target->avoid, base_.target->stack};
  needs_variant_ = std::ranges::contains(limits_.avoid, kTargetDefaults) &&
                   !std::ranges::contains(setup_.survives, kTargetDefaults) && !options.running &&
                   !base_.target->variants.empty();
  AddNodes();
  if (!base_.target->traits.process_per_operation) {
    AddRates();
    AddLoads();
  }
  AddOption("concurrency", {"5", "10", "20"});
  AddOption("op-timeout", {"500ms", "2s", "10s"});
  // Races between clients need keys that are contended, or that are just being made.
  AddOption("key-count", {"0", "3", "6"});
  AddOption("ops-per-key", {"0", "8", kOpsOfLastingKey});
  AddWorkloads();
  AddRequests();
  for (const auto& [workload, variants] : base_.target->workload_variants) {
    if (Fixed("workload") && options.workload != workload) continue;
    TestOptions given = setup_.request.options();  // A plan has filled in the promise.
    given.running = options.running;
    for (const auto& [words, weight] : variants(given)) Add(workload, words, weight);
  }
  AddVariants();
  AddSettings();
  AddFaults();
  AddOrders();
  if (!Values("nodes").empty()) AddSingleNode();
  AddRareVariants();
}

TestRequest SearchSpace::Load(const std::string& value) {
  // A burst must outrun the entries that a leader keeps for its followers: 5,000 in etcd.
  static const std::map<std::string, std::pair<std::string, std::string>> kOptions = {
      {kBallastLoad, {"ballast", "10000"}},
      {kBurstLoad, {"burst", "10000"}},
      {kIdleLoad, {"rate", "3"}}};
  TestRequest options;
  if (const auto found = kOptions.find(value); found != kOptions.end())
    options.Add(TestOptionNamed(found->second.first), found->second.second);
  return options;
}

std::string SearchSpace::Refusal(const TestRequest& further) const {
  try {
    const Plan plan = setup_.plan(setup_.request.With(further));
    if (!further.Has(&TestOptions::nemesis)) return "";
    for (const std::string& word : plan.options.nemesis) {
      if (!Fixed("nemesis") && !WhyImpossibleHere(word).empty()) return WhyImpossibleHere(word);
    }
    return "";
  } catch (const UsageError& error) {
    return error.what();
  }
}

std::string SearchSpace::Refusal(const std::string& option, const std::string& value) const {
  TestRequest further;
  further.Add(TestOptionNamed(option), value);
  return Refusal(further);
}

std::string SearchSpace::WhyImpossibleHere(const std::string& word) const {
  const auto found = setup_.impossible.find(word);
  return found == setup_.impossible.end() ? "" : found->second;
}

const Weighted& SearchSpace::Values(std::string_view dimension) const {
  static const Weighted kNone;
  const auto found = values_.find(std::string(dimension));
  return found != values_.end() ? found->second : kNone;
}

bool SearchSpace::Has(std::string_view dimension, const std::string& value) const {
  return std::ranges::contains(Values(dimension), value, &Weighted::value_type::first);
}

void SearchSpace::Add(const std::string& dimension, const std::string& value, double weight,
                      const std::string& why_not) {
  if (setup_.refused.contains(Format("{}={}", dimension, value))) {
    items_[Format("{}={}", dimension, value)] = kServerRefusesIt;
    return;
  }
  items_[Format("{}={}", dimension, value)] = why_not.substr(0, why_not.find('\n'));
  if (why_not.empty()) values_[dimension].emplace_back(value, weight);
}

void SearchSpace::AddOption(const std::string& option, const std::vector<std::string>& values) {
  if (Fixed(option)) return;
  for (const std::string& value : values) {
    if (Refusal(option, value).empty()) Add(option, value, 1);
  }
}

TestRequest SearchSpace::WholeVariant(const std::string& value) const {
  return setup_.parse(Alternatives(value == "none" ? "" : value, ' '));
}

TestRequest SearchSpace::Variant(const std::string& value) const {
  return WholeVariant(value).Edited([this](const GivenOption& given) {
    return !given.option->Sets(&TestOptions::nodes) && !setup_.request.Mentions(given);
  });
}

bool SearchSpace::VariantFits(const std::string& value, int nodes) const {
  const TestRequest options = WholeVariant(value);
  return !options.Has(&TestOptions::nodes) || options.options().nodes == nodes;
}

void SearchSpace::AddNodes() {
  if (!IsLocal(base_.options) || Fixed("schedule") || !limits_.roles.empty()) return;
  std::vector<std::string> counts = {"3", "4", "5"};
  std::erase_if(counts, [this](const auto& count) {
    return needs_variant_ && std::ranges::none_of(base_.target->variants, [&](const auto& one) {
             return VariantFits(one, std::stoi(count));
           });
  });
  AddOption("nodes", counts);
  if (!Values("nodes").empty()) limits_.nodes = std::stoi(Values("nodes")[0].first);
}

void SearchSpace::AddWorkloads() {
  if (Fixed("workload")) return;
  const std::vector<std::string> listed = ListedWorkloads(*base_.target);
  const double declared = PreferencesOfSearch().declared_weight;
  for (const std::string& name : listed) Add("workload", name, declared, Refusal("workload", name));
  for (const WorkloadInfo& info : Workloads()) {
    if (std::ranges::contains(listed, info.name) || info.search.weight == 0) continue;
    const bool offered = Offers(*base_.target, MakeWorkload(info, *base_.target, {}));
    const bool own = info.name == base_.options.workload && info.name != TargetInfo{}.workload &&
                     limits_.roles.empty();
    Add("workload", info.name, info.search.weight + (own ? declared : 0),
        !offered                              ? "the target does not offer it"
        : IsAvoided(limits_.avoid, info.name) ? kNeedNotSurvive
                                              : Refusal("workload", info.name));
  }
}

void SearchSpace::AddRequests() {
  if (base_.target->api.empty() || Fixed("workload") || Fixed("beside") ||
      items_.contains(Format("workload={}", kApiWorkload))) {
    return;
  }
  std::string why_not = kNeedNotSurvive;
  try {
    if (!IsAvoided(limits_.avoid, kApiWorkload)) why_not = Refusal("workload", kApiWorkload);
  } catch (const WorkloadError& error) {
    why_not = error.what();  // The other workloads do without the library that it lacks.
  }
  Add("workload", kApiWorkload, PreferencesOfSearch().declared_weight, why_not);
  if (why_not.empty()) AddOption("beside", {kApiWorkload});
  if (!Values("beside").empty()) Add("beside", "none", 1);
}

TestRequest SearchSpace::RareVariant(const std::string& value) const {
  // An upgrade has one option with two words.
  const size_t quote = value.find(" '");
  std::vector<std::string> words = Alternatives(value == "none" ? "" : value.substr(0, quote), ' ');
  if (quote != std::string::npos && value.ends_with('\''))
    words.push_back(value.substr(quote + 2, value.size() - quote - 3));
  return setup_.parse(words);
}

const SearchSpace& SearchSpace::WithRareVariant(const std::string& value) const {
  std::shared_ptr<const SearchSpace>& space = rare_[value];
  if (space) return *space;
  ExploreSetup setup = setup_;
  setup.nested = true;
  setup.request = setup.request.With(RareVariant(value));
  space = std::make_shared<SearchSpace>(std::move(setup));
  return *space;
}

void SearchSpace::AddRareVariants() {
  const TargetInfo& target = *base_.target;
  if (setup_.nested || !IsLocal(base_.options)) return;
  std::vector<std::string> variants = target.rare_variants;
  const auto needs = [this](const char* fault) {
    return !Fixed("nemesis") && !Fixed("schedule") && !IsAvoided(limits_.avoid, fault) &&
           !items_.contains(Format("shape={}:one", fault));
  };
  if (target.replaces_nodes && limits_.nodes >= 3 && needs("replace"))
    variants.emplace_back("--nemesis replace --nemesis-interval 5s");
  const std::string release = ReleaseIn(target, base_.options.target_flags);
  const std::string older = release.empty() ? "" : ReleaseBefore(target, release);
  if (!older.empty() && needs("upgrade")) {
    variants.push_back(Format(
        "--release {} --nemesis upgrade:for-good --nemesis-interval 5s --upgrade '--release {}'",
        older, release));
  }
  for (const std::string& variant : variants) {
    const TestRequest options = RareVariant(variant);
    const bool fixed = std::ranges::any_of(options.given(), [&](const GivenOption& given) {
      return setup_.request.Mentions(given) && (given.Flag() != "release" || given.text != older);
    });
    if (fixed || items_.contains("rare-variant=" + variant)) continue;
    const std::string workload = "workload=" + options.Text(&TestOptions::workload);
    const bool left_out = items_.contains(workload) && !items_.at(workload).empty();
    Add("rare-variant", variant, 1, left_out ? items_.at(workload) : Refusal(options));
  }
  if (Values("rare-variant").empty()) return;
  Add("rare-variant", "none", PreferencesOfSearch().usual_per_rare_variant);
}

void SearchSpace::AddVariants() {
  if (base_.options.running) return;
  const auto fixed = [this](const GivenOption& given) { return setup_.request.Mentions(given); };
  const std::vector<std::string>& variants = base_.target->variants;
  for (const std::string& variant : variants) {
    if (items_.contains("variant=" + variant)) continue;
    try {
      if (Values("nodes").empty() && !VariantFits(variant, base_.options.nodes)) continue;
      const TestRequest options = WholeVariant(variant).Edited(
          [](const GivenOption& given) { return !given.option->Sets(&TestOptions::nodes); });
      if (options.Has(&TestOptions::target)) throw UsageError("it may have only options");
      if (!needs_variant_ && std::ranges::any_of(options.given(), fixed)) continue;
      setup_.plan(setup_.request.With(Variant(variant)));
    } catch (const UsageError& error) {
      if (!base_.options.run.empty()) continue;  // It may be for Cleave's own workloads.
      throw UsageError(Format("the target's variant {} is wrong: {}", variant, error.what()));
    }
    Add("variant", variant, static_cast<double>(std::ranges::count(variants, variant)));
  }
  if (!Values("variant").empty() && !needs_variant_) Add("variant", "none", 1);
}

void SearchSpace::AddSettings() {
  const TestOptions& given = setup_.request.options();  // A plan has filled in the defaults.
  const Weighted workloads = Fixed("workload") ? Weighted{{given.workload, 1}} : Values("workload");
  for (const auto& workload : workloads) {
    for (const auto& choices : ChoicesOfOwnWorkload(*base_.target, workload.first)) {
      if (given.target_flags.contains(choices[0].substr(0, choices[0].find('=')))) continue;
      for (const std::string& one : choices) {
        if (!items_.contains("setting=" + one)) Add("setting", one, 1);
      }
    }
  }
  if (base_.options.running) return;
  for (const RarePath& path : base_.target->paths) items_["path=" + path.name] = "";
  for (const TargetFlag& flag : base_.target->flags) {
    if (flag.tries.empty() || base_.options.target_flags.contains(flag.name)) continue;
    const auto sets = [&](const auto& variant) {
      return Variant(variant.first).options().target_flags.contains(flag.name);
    };
    if (std::ranges::any_of(Values("variant"), sets)) continue;
    for (const std::string& value : flag.tries) Add("tuning", Format("{}={}", flag.name, value), 1);
    Add("tuning", flag.name + kUnsetSetting, 1);
  }
}

void SearchSpace::AddRates() {
  AddOption("rate", {"30", "100", "300", "1000"});
  // Others may be using a running store.
  if (!base_.options.running) AddOption("rate", {"3000"});
}

void SearchSpace::AddLoads() {
  // A user who fixes the rate does not want more than that, and neither does a running store.
  if (Fixed("rate") || Fixed("ballast") || Fixed("burst") || base_.options.running ||
      !base_.target->steps.empty() || !base_.options.schedule.empty() || !limits_.roles.empty()) {
    return;
  }
  for (const char* load : {kSteadyLoad, kBallastLoad, kBurstLoad}) Add("load", load, 1);
  if (!Fixed("ops")) Add("load", kIdleLoad, 1);
}

void SearchSpace::AddSingleNode() {
  // Every kill of the only node is a kill of all nodes.
  if (!base_.target->single_node || IsAvoided(limits_.avoid, "kill", "all") ||
      std::ranges::any_of(base_.options.nemesis, NeedsOtherNodes) ||
      !Refusal("nodes", "1").empty()) {
    return;
  }
  ExploreSetup alone = setup_;
  alone.nested = true;
  alone.request.Add(TestOptionNamed("nodes"), "1");
  single_ = std::make_shared<SearchSpace>(std::move(alone));
  Add("nodes", "1", 1);
}

void SearchSpace::AddFault(const FaultInfo& fault, const std::vector<std::string>& survives) {
  const bool usual =
      (!fault.only_by_name && base_.target->faults) || std::ranges::contains(survives, fault.name);
  std::vector<std::string> shapes;
  if (usual)
    shapes = limits_.roles.empty() ? ShapesLeft(fault.name, limits_) : ShapesOnRoles(fault);
  const size_t usual_shapes = shapes.size();
  for (const std::string& word : survives) {
    const RequestedFault declared(word);
    if (declared.fault != fault.name || !declared.shape || std::ranges::contains(shapes, word))
      continue;
    if (!IsAvoided(limits_.avoid, fault.name, *declared.shape)) shapes.push_back(word);
  }
  std::string why_not;
  if (usual || !shapes.empty()) {
    why_not = WhyImpossibleHere(fault.name);
    if (why_not.empty()) why_not = Refusal("nemesis", shapes.empty() ? fault.name : shapes[0]);
  }
  if (why_not.empty() && shapes.empty()) why_not = kNeedNotSurvive;
  const double declared = PreferencesOfSearch().declared_weight;
  const bool named = fault.only_by_name || shapes.size() > usual_shapes;
  Add("fault", fault.name, named ? declared : 1, why_not);
  if (!why_not.empty()) return;
  if (usual) limits_.faults.push_back(fault.name);
  for (size_t i = 0; i < shapes.size(); ++i)
    Add("shape", shapes[i], i < usual_shapes ? 1 : declared, WhyImpossibleHere(shapes[i]));
  for (const FaultInfo& row : fault.selectors) {
    if (!row.Has(kInBackground) || Has("shape", row.Word()) || !limits_.roles.empty()) continue;
    if (IsAvoided(limits_.avoid, row.name, row.selector)) continue;
    Add("shape", row.Word(), 1, Refusal("nemesis", row.Word()));
  }
}

void SearchSpace::AddAction(const StoreAction& action) {
  std::string why_not = CheckActionFits(action, base_.options).error_or("");
  if (base_.options.running)
    why_not = "a running store gets only the admin operations that --nemesis names";
  if (IsAvoided(limits_.avoid, action.name)) why_not = kNeedNotSurvive;
  // In a cluster that has shrunk, the kill of one node may be that of all members.
  if (action.changes_members && IsAvoided(limits_.avoid, "kill", "all")) why_not = kNeedNotSurvive;
  if (why_not.empty()) why_not = Refusal("nemesis", action.name);
  Add("action", action.name, 1, why_not);
  if (why_not.empty()) limits_.faults.push_back(action.name);
}

bool SearchSpace::SurvivesOne(const std::string& fault) const {
  return !IsAvoided(AvoidedOnAnyNode(*base_.target), fault, "one") &&
         !setup_.impossible.contains(fault);
}

/// Its selectors are kinds of run. Each leaves out what the store need not survive.
void SearchSpace::AddStorm(const std::vector<std::string>& survives) {
  std::string why_not = WhyImpossibleHere(kStorm);
  if (why_not.empty()) why_not = Refusal("nemesis", kStorm);
  if (!GetsStorms(base_) && !AnyFaultHas(survives, kForcesElections)) {
    why_not = R"(a target without "storm" gets only the storm of strikes)";
  }
  if (IsAvoided(limits_.avoid, kStorm) || !SurvivesOne("partition") || !SurvivesOne("hold")) {
    why_not = kNeedNotSurvive;
  }
  Add("fault", kStorm, 1, limits_.nodes == 1 ? "it needs more nodes" : why_not);
}

void SearchSpace::AddFaults() {
  std::vector<std::string> survives =
      ExpandPackages(Both(base_.target->survives, setup_.survives), limits_.nodes);
  std::erase(survives, kTargetDefaults);
  if (base_.target->replaces_nodes && OnlyConvergesWithoutLeader(base_)) {
    survives.emplace_back("replace");  // A sequence needs it.
  }
  constexpr int kEnoughForEveryShape = 5;
  const auto roles = RolesOfNodes(base_.target->roles, base_.options.nodes);
  const auto problem =
      ValidateNemesis(survives, std::max(kEnoughForEveryShape, base_.options.nodes), roles);
  if (problem) throw UsageError("in \"survives\": " + *problem);
  if (limits_.nodes == 1 && base_.target->single_node) std::erase_if(survives, NeedsOtherNodes);
  if (!Fixed("nemesis") && !Fixed("schedule") && setup_.request.options().rounds == 0 &&
      !(Fixed("sequences") && !base_.options.sequences.empty())) {
    for (const FaultInfo& fault : Faults()) {
      fault.name == kStorm ? AddStorm(survives) : AddFault(fault, survives);
    }
    for (const StoreAction& action : base_.target->actions) AddAction(action);
    return;
  }
  fixed_.insert("nemesis");
  limits_.faults = base_.options.nemesis;
  for (const std::string& word : limits_.faults) Add("fault", RequestedFault(word).fault, 1);
}

}  // namespace cleave
