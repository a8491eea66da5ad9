// What an exploration may vary: all that the user has left open, that is possible, and that the
// store must survive.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "harness/plan/plan.h"
#include "harness/record/findings/known_bugs.h"
#include "harness/record/request/test_request.h"
#include "nemesis/sequences/sequences.h"

namespace cleave {

struct ExploreSetup {
  TestRequest request;                            // its options stay fixed
  std::vector<std::string> survives;              // beside those of TargetInfo
  std::map<std::string, std::string> impossible;  // faults or FAULT:SELECTOR, with the reason
  std::set<std::string> refused;                  // see RefusedChoiceOf
  std::filesystem::path memory;
  std::vector<KnownBug> bugs;  // of the target
  bool favour_new = false;
  bool continues = false;  // the earlier searches, which a given seed must not do
  bool has_known_failures = false;
  bool nested = false;  // the request has a rare variant, or a single node
  /// The planner and the parser of `cleave test`. Both throw UsageError. Only variants and the
  /// findings of earlier nights come as words.
  std::function<Plan(const TestRequest&)> plan;
  std::function<TestRequest(const std::vector<std::string>&)> parse;
};

/// A value of "tuning" is SETTING=VALUE, or SETTING with this for a run that does not set it.
inline constexpr char kUnsetSetting[] = "=default";

/// Why a value is left out.
inline constexpr char kNeedNotSurvive[] = "the store need not survive it";

/// Values, each with its share of the runs.
using Weighted = std::vector<std::pair<std::string, double>>;

class SearchSpace {
 public:
  /// Throws UsageError for wrong options, also in the target's declarations.
  explicit SearchSpace(ExploreSetup setup);

  const ExploreSetup& setup() const { return setup_; }
  /// The plan of the fixed options alone.
  const Plan& base() const { return base_; }
  bool Fixed(const std::string& option) const { return fixed_.contains(option); }
  /// Why `cleave test` refuses these further options; "" if it does not.
  std::string Refusal(const TestRequest& further) const;
  /// The options of a value of the dimension "variant", but for --nodes and the fixed ones.
  TestRequest Variant(const std::string& value) const;
  /// A variant that has --nodes is only for runs on so many.
  bool VariantFits(const std::string& value, int nodes) const;

  /// A dimension is an option of `cleave test`, or "order" (see kinds.h), "sequence", "fault",
  /// "shape", "action", "rhythm", "variant", "rare-variant", "tuning", "setting" (of a user's
  /// workload) or "load". It has no values if it does not vary.
  const Weighted& Values(std::string_view dimension) const;
  bool Has(std::string_view dimension, const std::string& value) const;
  /// The space of the runs on one node; null unless "nodes" has the value 1.
  const SearchSpace* single() const { return single_.get(); }
  /// The options of a value of "rare-variant", and the space of the runs that have them.
  TestRequest RareVariant(const std::string& value) const;
  const SearchSpace& WithRareVariant(const std::string& value) const;
  /// The options of a value of the dimension "load".
  static TestRequest Load(const std::string& value);
  /// For the fewest nodes, not counting a single one.
  const SequenceLimits& limits() const { return limits_; }
  /// Each "DIMENSION=VALUE", with the reason if it is left out.
  const std::map<std::string, std::string>& items() const { return items_; }

 private:
  std::string Refusal(const std::string& option, const std::string& value) const;
  void Add(const std::string& dimension, const std::string& value, double weight,
           const std::string& why_not = "");
  void AddOption(const std::string& option, const std::vector<std::string>& values);
  TestRequest WholeVariant(const std::string& value) const;
  void AddNodes();
  void AddWorkloads();
  void AddRequests();
  void AddVariants();
  void AddRareVariants();
  void AddSettings();
  void AddRates();
  void AddLoads();
  void AddSingleNode();
  std::string WhyImpossibleHere(const std::string& word) const;
  void AddFault(const FaultInfo& fault, const std::vector<std::string>& survives);
  void AddAction(const StoreAction& action);
  bool SurvivesOne(const std::string& fault) const;
  void AddStorm(const std::vector<std::string>& survives);
  void AddFaults();
  void AddOrders();
  void AddKind(const char* name, bool possible);
  void AddFocusedKinds();
  void AddLargeValues();
  void AddStrikes();
  /// These two are for an application and its stores: see space_stack.cc.
  std::vector<std::string> ShapesOnRoles(const FaultInfo& fault) const;
  void AddKindsOfStack(std::string why_no_sequences);

  ExploreSetup setup_;
  Plan base_;
  std::set<std::string> fixed_;
  SequenceLimits limits_;
  bool needs_variant_ = false;  // see kTargetDefaults
  std::map<std::string, Weighted> values_;
  std::map<std::string, std::string> items_;
  std::shared_ptr<const SearchSpace> single_;
  mutable std::map<std::string, std::shared_ptr<const SearchSpace>> rare_;
};

}  // namespace cleave
