// See own_plan.h.
#include "workloads/own/own_plan.h"

#include <set>

#include "checkers/promise.h"
#include "harness/base/format.h"
#include "harness/base/suggest.h"
#include "harness/run/clients/answers.h"
#include "targets/described/own_workloads.h"
#include "targets/registry.h"
#include "workloads/own/api/api_plan.h"
#include "workloads/own/commands/commands_plan.h"
#include "workloads/own/operations.h"
#include "workloads/own/own_client.h"
#include "workloads/types/data_types.h"

namespace cleave {
namespace {

const Offer* OfferOf(const TargetInfo& target, const std::string& interface) {
  const auto offer = std::ranges::find(target.offers, interface, &Offer::interface);
  return offer == target.offers.end() ? nullptr : &*offer;
}

std::string DataTypeOfFile(const WorkloadFile& file, const TargetInfo& target) {
  if (file.has_client) {
    // It only decides how the servers are set up.
    const bool usual = OfferOf(target, "register") != nullptr || target.offers.empty();
    return usual ? "register" : target.offers.front().interface;
  }
  if (!file.data_type.empty()) return file.data_type;
  const std::string name = file.path.stem();
  return OwnWorkloadsOf(target).contains(name) && !HasBuiltInClient(target) ? name : "register";
}

/// Cleave cannot invent a user's write, but it can repeat one that the data type calls repeatable.
class RepeatableWrites {
 public:
  explicit RepeatableWrites(const DataType& type) : type_(type) {}

  void Take(const Event& event) {
    const DataFunction* function = type_.Find(event.f);
    if (function == nullptr || !function->repeatable) return;
    if (event.type == EventType::kInvoke) {
      open_[event.process] = MakeOp(event.f, event.value, event.key);
      return;
    }
    const auto call = open_.extract(event.process);
    if (!call || event.type != EventType::kOk || !ChangesData(event.f, call.mapped().value)) return;
    if (keys_.insert(DumpJson(event.key)).second) writes_.push_back(call.mapped());
  }

  std::vector<Op> Sample() const {
    std::vector<Op> sample;
    const int64_t all = std::ssize(writes_), count = std::min(all, kMostKeysWrittenAgain);
    for (int64_t i = 0; i < count; ++i) sample.push_back(writes_[i * all / count]);
    return sample;
  }

 private:
  const DataType& type_;
  std::map<int64_t, Op> open_;  // by process
  std::set<std::string> keys_;
  std::vector<Op> writes_;  // the first one of each key
};

void SetUpOwnWorkload(const std::shared_ptr<const TargetInfo>& target, const WorkloadOptions& made,
                      TestSetup* setup) {
  Workload& workload = setup->workload;
  const WorkloadFile& file = *workload.file;
  const DataType& type = DataTypeNamed(file.has_client ? "" : workload.interface);
  const bool own_functions = !type.described;
  const bool beside = file.HasRequests() && !setup->options.beside.empty();
  if (!beside) StoreWorkloadFile(file, setup->directory.path());
  OwnOperationsOptions options{made, file.keyed && (own_functions || type.keyed)};
  // The client of a description is the user's too, and may have further functions.
  if (!file.has_client && HasBuiltInClient(*target)) {
    options.functions = OfferOf(*target, workload.interface)->functions;
    std::erase_if(options.functions, [&](const std::string& f) {
      return setup->options.running && type.Find(f) != nullptr && !type.Find(f)->harm.empty();
    });
  }
  if (!beside) SetReadFunctions(file.reads, !own_functions);
  workload.form = file.HasRequests() ? DataForm::kNone
                  : own_functions    ? workload.form.value_or(DataForm::kOpaque)
                                     : type.form;
  workload.target_reads_fresh =
      !own_functions && file.HasOwnCheck() &&
      ForbidsStaleReads({PromiseOf(*target, workload.interface, setup->options.target_flags)});
  workload.final_time = std::max(workload.final_time, setup->options.recovery_time);
  const auto writes = std::make_shared<RepeatableWrites>(type);
  workload.on_event = [writes, take = AddOwnOperations(file, options, &workload)](const Event& e) {
    take(e);
    writes->Take(e);
  };
  if (options.keyed) workload.write_used_keys = [writes](int64_t) { return writes->Sample(); };
  auto flags = FlagsWithDefaults(*target, setup->options.target_flags);
  // A setting of the workload must not replace a fact of the store, such as its prefix.
  for (const auto& [name, value] : file.values) flags.erase(name);
  SetUpOwnClients(workload.file, std::move(flags), own_functions, setup);
}

}  // namespace

std::shared_ptr<const WorkloadFile> FindOwnWorkload(
    const TargetInfo& target, const std::string& word,
    const std::map<std::string, std::string>& given) {
  if (auto commands = FindCommands(target, word)) return commands;
  const auto listed = OwnWorkloadsOf(target);
  if (listed.contains(word)) return LoadWorkloadFile(listed.at(word), target.name, given);
  if (word == kApiWorkload) return RequireRequestsFile(target, word, given);
  return IsWorkloadPath(word) ? LoadWorkloadFile(word, target.name, given) : nullptr;
}

std::vector<std::vector<std::string>> ChoicesOfOwnWorkload(const TargetInfo& target,
                                                           const std::string& word) {
  std::vector<std::vector<std::string>> choices;
  const auto file = FindOwnWorkload(target, word);
  for (const TargetFlag& setting : file ? file->settings : std::vector<TargetFlag>()) {
    if (setting.values.size() < 2) continue;
    choices.emplace_back();
    for (const auto& value : setting.values)
      choices.back().push_back(Format("{}={}", setting.name, value));
  }
  return choices;
}

std::vector<std::string> ListedWorkloads(const TargetInfo& target) {
  std::vector<std::string> names;
  for (const auto& [name, file] : OwnWorkloadsOf(target)) names.push_back(name);
  for (const auto& [name, commands] : ListedCommandsOf(target)) names.push_back(name);
  return names;
}

std::vector<std::string> CheckersOfOwnWorkload(const WorkloadFile& file) {
  // The operations of commands are looks at their traffic, which are not worth a count.
  if (file.HasCommands()) return {file.name(), "availability", "vacuous"};
  return {file.HasOwnCheck() ? file.name() : file.check, "stats", "availability", "vacuous"};
}

void RequireOwnWorkload(const WorkloadFile& file, const TargetInfo& target,
                        const TestOptions& options) {
  const std::string path = file.path;
  if (!file.has_ops) {
    throw UsageError(
        Format("{} has no `ops`, so it can only judge: cleave check --model {}", path, path));
  }
  if (file.threads > options.concurrency) {
    throw UsageError(Format("{} needs --concurrency {} or more", path, file.threads));
  }
  if (file.HasOwnCheck() && !options.consistency.empty()) {
    throw UsageError(Format("{} has its own check, so --consistency would have no effect", path));
  }
  for (const TargetFlag& flag : target.flags) {
    if (!file.values.contains(flag.name)) continue;
    throw UsageError(
        Format("{} and the target {} both have a setting {}: rename that of the workload", path,
               target.name, flag.name));
  }
  if (!target.steps.empty())
    throw UsageError(Format("a migration cannot run the workload {}", path));
  if (file.has_client) return;
  const std::string interface = DataTypeOfFile(file, target);
  const bool listed =
      OwnWorkloadsOf(target).contains(file.path.stem()) && !HasBuiltInClient(target);
  if (listed && !HasDescribedClient(target)) {
    throw UsageError(
        Format("{} has no Client, and {} has no \"client\"", path, target.file.string()));
  }
  if (OfferOf(target, interface) != nullptr || (listed && file.data_type.empty())) return;
  std::vector<std::string> offered;
  for (const Offer& offer : target.offers) offered.push_back(offer.interface);
  throw UsageError(
      Format("target {} has no data type {} for {}: give the file a Client, or one of these as "
             "data_type: {}",
             target.name, interface, path, Join(offered)));
}

Workload WorkloadOfFile(const std::shared_ptr<const WorkloadFile>& file,
                        const std::shared_ptr<const TargetInfo>& target,
                        const WorkloadOptions& options) {
  Workload workload;
  workload.interface = DataTypeOfFile(*file, *target);
  workload.checkers = CheckersOfOwnWorkload(*file);
  workload.set_up = std::bind_front(SetUpOwnWorkload, target, options);
  if (file->has_client) workload.client_file = file->path;
  workload.file = file;
  workload.follows_promise = !file->HasOwnCheck();
  workload.usual_values = false;
  if (!file->HasCommands()) return workload;
  // The controller's driver gives it a generator and clients.
  workload.set_up = [file](TestSetup* setup) { StoreWorkloadFile(*file, setup->directory.path()); };
  workload.form = DataForm::kNone;
  workload.why_no_writes = "only your commands make any";
  return workload;
}

}  // namespace cleave
