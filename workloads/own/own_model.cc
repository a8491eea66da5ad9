// A user's sequential model, as Cleave's searches see it. A step takes the program far less time
// than the way to it and back. So each question is about one state and many operations.
#include <boost/unordered/unordered_flat_map.hpp>
#include <mutex>

#include "checkers/object/outside_model.h"
#include "harness/base/format.h"
#include "workloads/own/own_check.h"
#include "workloads/own/program.h"

namespace cleave {
namespace {

/// Each explanation asks the program for many new states.
constexpr size_t kExplainedByOwnModel = 3;
/// How many operations before and after one, in call order, may be asked about with it.
constexpr size_t kNeighbours = 32;

class OwnModel : public OutsideModel {
 public:
  OwnModel(const WorkloadFile& file, const History& history, std::chrono::milliseconds time)
      : file_(file), program_(*file.model_program), history_(history), time_(time) {}

  ObjectHistory Extract(KeyId key, std::span<const uint32_t> operations) const override {
    const std::lock_guard lock(mutex_);
    if (!loaded_ || loaded_->key != key) Load(key, operations);
    ObjectHistory object{&history_, key, {}};
    for (const ModelOp& op : loaded_->ops) {
      if (std::ranges::binary_search(operations, op.operation)) object.ops.push_back(op);
    }
    return object;
  }

  ModelState Initial() const override { return {0}; }
  bool Observes(const ModelOp& op) const override { return loaded_->observes[op.output]; }

  void Step(const ModelState& state, const ModelOp& op,
            std::vector<ModelState>* next) const override {
    const std::lock_guard lock(mutex_);
    if (!loaded_->steps.contains(StepKey(state[0], op.output))) AskAround(state[0], op);
    const auto [begin, end] = loaded_->steps.at(StepKey(state[0], op.output));
    for (uint32_t i = begin; i < end; ++i) next->push_back({loaded_->results[i]});
  }

  std::string Describe(const ModelState& state) const override {
    const std::lock_guard lock(mutex_);
    std::string& words = loaded_->words[state[0]];
    if (words.empty()) {
      Json answer = program_.Ask("show", ",\"state\":" + loaded_->states[state[0]], time_);
      if (!answer["text"].is_string()) program_.Reject("one with a \"text\"");
      words = answer["text"].get<std::string>();
    }
    return words;
  }

 private:
  /// ModelOp::output numbers the kinds of operations: those that look alike to the program.
  struct Loaded {
    KeyId key = kNoKey;
    std::vector<ModelOp> ops = {};
    std::vector<uint32_t> crashed = {};    // kinds
    std::vector<bool> observes = {};       // by kind
    std::vector<std::string> states = {};  // as JSON text
    boost::unordered_flat_map<std::string, uint32_t> numbers = {};
    boost::unordered_flat_map<uint64_t, std::pair<uint32_t, uint32_t>> steps = {};  // into results
    std::vector<uint32_t> results = {};
    std::map<uint32_t, std::string> words = {};
  };

  static uint64_t StepKey(uint32_t state, uint32_t kind) { return uint64_t{state} << 32 | kind; }

  void Load(KeyId key, std::span<const uint32_t> operations) const {
    loaded_ = Loaded{.key = key};
    boost::unordered_flat_map<std::string, uint32_t> kinds;
    std::string list;
    for (const uint32_t i : operations) {
      const Operation& op = history_.operations()[i];
      const bool failed = op.outcome == Outcome::kFail, crashed = op.outcome == Outcome::kInfo;
      const bool reads = std::ranges::contains(file_.reads, history_.FunctionName(op.function));
      if (failed ? std::ranges::count(file_.refusals, ErrorWordOf(history_, i)) == 0
                 : crashed && reads) {
        continue;
      }
      const std::string text =
          OperationFields(history_, i) +
          (file_.by_process ? ",\"process\":" + std::to_string(op.process) + "}" : "}");
      const auto [kind, fresh] = kinds.try_emplace(text, kinds.size());
      if (fresh) {
        list += (list.empty() ? "" : ",") + text;
        loaded_->observes.push_back(failed || reads);
        if (crashed) loaded_->crashed.push_back(kind->second);
      }
      // The input only groups operations for shrinking.
      loaded_->ops.push_back({op.function, failed, op.input, kind->second, op.call,
                              crashed ? kNever : op.ret, i, op.process});
    }
    const std::string name =
        key == kNoKey ? "null" : history_.values().ToText(history_.keys()[key]);
    const Json answer = program_.Ask("object", Format(",\"key\":{},\"ops\":[{}]", name, list));
    if (!answer.contains("state")) program_.Reject("one with the initial \"state\"");
    Number(answer["state"]);
  }

  uint32_t Number(const Json& state) const {
    std::string text =
        state.is_number_unsigned() ? std::to_string(state.get<uint64_t>()) : DumpJson(state);
    const auto [known, fresh] = loaded_->numbers.try_emplace(text, loaded_->states.size());
    if (fresh) loaded_->states.push_back(std::move(text));
    return known->second;
  }

  /// The kind of `op`, and then those that the search will probably try in the same state.
  std::vector<uint32_t> KindsAround(uint32_t state, const ModelOp& op) const {
    std::vector<uint32_t> kinds = {op.output};
    const auto add = [&](uint32_t kind) {
      if (loaded_->steps.contains(StepKey(state, kind))) return;
      if (!std::ranges::contains(kinds, kind)) kinds.push_back(kind);
    };
    const std::vector<ModelOp>& ops = loaded_->ops;
    const auto at = static_cast<size_t>(
        std::ranges::lower_bound(ops, op.operation, {}, &ModelOp::operation) - ops.begin());
    if (ops[at].crashed()) {
      const std::vector<uint32_t>& all = loaded_->crashed;
      auto kind = std::ranges::lower_bound(all, op.output);
      for (; kind != all.end() && kinds.size() < kNeighbours; ++kind) add(*kind);
      return kinds;
    }
    Position end = ops[at].ret;
    for (size_t i = at - std::min(at, kNeighbours); i < std::min(ops.size(), at + kNeighbours);
         ++i) {
      if (ops[i].ret < ops[at].call || ops[i].crashed()) continue;
      if (ops[i].call < ops[at].ret) end = std::max(end, ops[i].ret);
      add(ops[i].output);
      // The state lasts at least until an update that begins later.
      if (ops[i].call > end && !loaded_->observes[ops[i].output]) break;
    }
    return kinds;
  }

  void AskAround(uint32_t state, const ModelOp& op) const {
    const std::vector<uint32_t> kinds = KindsAround(state, op);
    std::string fields = Format(",\"state\":{},\"ops\":[", loaded_->states[state]);
    for (const uint32_t kind : kinds) fields += Format("{},", kind);
    fields.back() = ']';
    Json answer = program_.Ask("step", fields, time_);
    const Json& next = answer["next"];
    const char* const expected = R"(one whose "next" has a list of states for each of "ops")";
    if (!next.is_array() || next.size() != kinds.size()) program_.Reject(expected);
    for (size_t i = 0; i < kinds.size(); ++i) {
      if (i > 0 && next[i].is_null()) continue;
      if (!next[i].is_array()) program_.Reject(expected);
      const auto begin = static_cast<uint32_t>(loaded_->results.size());
      for (const Json& after : next[i]) {
        loaded_->results.push_back(Number(after));
        if (loaded_->observes[kinds[i]] && loaded_->results.back() != state) {
          program_.Reject("one in which reads and refusals leave the state as it is");
        }
      }
      loaded_->steps[StepKey(state, kinds[i])] = {begin, loaded_->results.size()};
    }
  }

  const WorkloadFile& file_;
  WorkloadProgram& program_;
  const History& history_;
  const std::chrono::milliseconds time_;
  mutable std::mutex mutex_;  // two searches run at once
  mutable std::optional<Loaded> loaded_;
};

}  // namespace

CheckResult RunOwnModel(const WorkloadFile& file, const History& history,
                        const CheckOptions& options) {
  CheckOptions own = options;
  own.witnesses = nullptr;  // `cleave verify` does not know the model.
  own.max_anomalies = std::min(options.max_anomalies, kExplainedByOwnModel);
  if (!file.model_program) file.model_program = std::make_shared<WorkloadProgram>(file);
  try {
    const OwnModel model(file, history, std::min(options.timeout, WorkloadProgram::kUsualTime));
    CheckResult result = CheckObject(model, history, own);
    file.model_program->RequireIntact();  // One search may have decided, and the other failed.
    return result;
  } catch (const WorkloadError&) {
    file.model_program = nullptr;
    throw;
  }
}

}  // namespace cleave
