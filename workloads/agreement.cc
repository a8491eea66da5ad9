// See agreement.h. Nodes can agree while a write is still on its way, so agreement is not enough.
#include "workloads/agreement.h"

#include <deque>

#include "harness/history/event.h"
#include "harness/run/generators/generator_parts.h"
#include "workloads/built_in.h"
#include "workloads/read_back.h"
#include "workloads/types/replaced_value.h"

namespace cleave {
namespace {

/// Before the first round. A node may repeat an update soon after it has reached the others.
constexpr int64_t kRestBeforeAgreement = kSecond;
constexpr int64_t kTimeOfAgreementRead = 10 * kSecond, kTimeOfAgreementRounds = 240 * kSecond;
constexpr int kFailuresThatEndARound = 3;

/// What the clients have done, as far as it limits the final values.
class AllowedEnds {
 public:
  explicit AllowedEnds(std::string type) : type_(std::move(type)) {}

  const std::map<Json, std::vector<RegisterAccess>>& keys() const { return keys_; }

  void Take(const Event& event) {
    if (event.type == EventType::kInvoke) {
      open_[event.process] = event;
      return;
    }
    const auto open = open_.extract(event.process);
    const bool ok = event.type == EventType::kOk, reads = event.f == "read";
    if (!open || (reads && !ok)) return;
    std::vector<RegisterAccess>& accesses = keys_[event.key];
    if (event.type == EventType::kFail || (reads && type_ != "register")) return;
    const int64_t replica = replicas_.try_emplace(event.node, replicas_.size()).first->second;
    accesses.push_back({!reads, NumberOf(reads ? event.value : open.mapped().value), replica,
                        open.mapped().index, ok ? event.index : INT64_MAX});
  }

  /// The form in which answers are compared.
  Json Normal(Json value) const {
    if (value.is_null() && type_ != "register") return type_ == "set" ? Json::array() : Json(0);
    if (value.is_array()) std::sort(value.begin(), value.end());
    return value;
  }

  bool Allows(const Json& key, const Json& value) const {
    const std::vector<RegisterAccess>& accesses = keys_.at(key);
    if (type_ == "register") return !FindReplacement(accesses, NumberOf(value), NumberOf(nullptr));
    int64_t least = 0, most = 0;
    for (const RegisterAccess& add : accesses) {
      most += add.value;
      if (add.ret == INT64_MAX) continue;
      least += add.value;
      if (type_ == "set" && !std::binary_search(value.begin(), value.end(), add.value))
        return false;
    }
    return type_ == "set" || (least <= NumberOf(value) && NumberOf(value) <= most);
  }

 private:
  static int64_t NumberOf(const Json& value) {
    return value.is_number_integer() ? value.get<int64_t>() : -1;
  }

  const std::string type_;
  std::map<int32_t, Event> open_;  // by process
  std::map<std::string, int64_t> replicas_;
  std::map<Json, std::vector<RegisterAccess>> keys_;
};

class Agreement {
 public:
  Agreement(const WorkloadOptions& options, const std::string& type, int64_t patience)
      : ends_(type),
        patience_(patience),
        threads_(options.concurrency),
        random_(Random::For(options.seed, "agreement")),
        readers_(std::min(options.nodes, options.concurrency)) {}

  void Take(const Event& event) {
    const bool ok = event.type == EventType::kOk;
    if (ok && event.f == "read") serving_.insert(event.node);
    if (begin_ < 0) return ends_.Take(event);
    const int thread = event.process % threads_;
    if (thread >= std::ssize(readers_)) return;
    Reader& reader = readers_[thread];
    if (event.type == EventType::kInvoke || reader.keys.empty()) return;
    reader.keys.pop_front();
    reader.node = event.node;
    reader.failures = ok ? 0 : reader.failures + 1;
    if (reader.failures >= kFailuresThatEndARound) reader.keys.clear();
    if (ok) reader.answers[event.key] = ends_.Normal(event.value);
  }

  Step Next(const Context& context, const GeneratorPtr& self) {
    if (begin_ < 0) Begin(context.time);
    const auto rests = [](const Reader& reader) { return reader.keys.empty(); };
    if (std::ranges::all_of(readers_, rests) && !NextRound(context.time)) return gen::Done();
    for (const int32_t thread : context.free) {
      if (thread >= std::ssize(readers_) || rests(readers_[thread])) continue;
      Op read = MakeOp("read", nullptr, readers_[thread].keys.front());
      read.timeout = kTimeOfAgreementRead;
      Step step = gen::Emit(context, std::move(read), self, round_);
      step.thread = thread;
      return step;
    }
    return context.free.size() < context.threads.size() ? gen::Pending(self) : gen::Done();
  }

 private:
  /// Threads are assigned to the nodes in turn, so the first ones reach every node.
  struct Reader {
    std::string node;
    std::deque<Json> keys;  // that it has yet to read in this round
    std::map<Json, Json> answers;
    int failures = 0;  // in a row
  };

  void Begin(int64_t now) {
    begin_ = now;
    for (const auto& [key, accesses] : ends_.keys()) unsettled_.push_back(key);
    random_.Shuffle(unsettled_);
    unsettled_.resize(std::min<size_t>(unsettled_.size(), kMostGroupsReadBack));
    StartRound(now + kRestBeforeAgreement);
  }

  bool NextRound(int64_t now) {
    std::erase_if(unsettled_, [this](const Json& key) { return IsSettled(key); });
    if (unsettled_.empty() || round_ >= begin_ + patience_) return false;
    // The pauses grow, because each read of a set adds all its elements to the history.
    StartRound(std::max(now, std::min(now + (now - begin_) / 3, begin_ + patience_)));
    return true;
  }

  void StartRound(int64_t time) {
    round_ = time;
    random_.Shuffle(unsettled_);  // so that an unreadable key does not hide the others
    for (Reader& reader : readers_) {
      reader.keys.assign(unsettled_.begin(), unsettled_.end());
      reader.answers.clear();
      reader.failures = 0;
    }
  }

  bool IsSettled(const Json& key) const {
    const Json* agreed = nullptr;
    for (const Reader& reader : readers_) {
      if (!serving_.contains(reader.node)) continue;  // A follower may refuse for ever.
      const auto answer = reader.answers.find(key);
      if (answer == reader.answers.end()) return false;
      if (agreed != nullptr && *agreed != answer->second) return false;
      agreed = &answer->second;
    }
    return agreed == nullptr || ends_.Allows(key, *agreed);
  }

  AllowedEnds ends_;
  const int64_t patience_;
  const int threads_;
  Random random_;
  std::vector<Reader> readers_;    // by thread
  std::set<std::string> serving_;  // the nodes that have ever answered a read
  std::vector<Json> unsettled_;
  int64_t begin_ = -1, round_ = 0;  // when the reads and their last round begin
};

class AgreementReads : public Generator {
 public:
  explicit AgreementReads(std::shared_ptr<Agreement> state) : state_(std::move(state)) {}
  Step Next(const Context& context, const GeneratorPtr& self) const override {
    return state_->Next(context, self);
  }

 private:
  std::shared_ptr<Agreement> state_;
};

}  // namespace

bool CanConverge(const Workload& workload) {
  if (workload.file != nullptr || workload.checkers.empty()) return false;
  const std::string& checker = workload.checkers.front();
  return checker == "linearizable" || checker == "set" || checker == "counter";
}

void AimAtConvergence(const WorkloadOptions& options, int64_t patience, Workload* workload) {
  if (workload->interface == "register") MakeConflicts(options, workload);
  const auto state = std::make_shared<Agreement>(options, workload->interface, patience);
  workload->on_event = [state](const Event& event) { state->Take(event); };
  workload->final_generator = std::make_shared<AgreementReads>(state);
  workload->final_time = patience + kTimeOfAgreementRounds;
  workload->coverage = nullptr;  // The checker says how many keys were read.
}

}  // namespace cleave
