// log-txn: transactions send to several logs, and some abort on purpose. Polls beside them and at
// the end show what has become visible.
// log-group: each transaction first consumes as a member of one consumer group. It always sends
// too, so that the logs show whether a transaction of unknown outcome has committed its offsets.
#include <charconv>
#include <set>

#include "harness/base/format.h"
#include "harness/base/suggest.h"
#include "harness/run/generators/generator_parts.h"
#include "workloads/built_in.h"
#include "workloads/log.h"
#include "workloads/recent_keys.h"

namespace cleave {
namespace {

constexpr double kUsualAborts = 0.2, kPollsBesideTransactions = 0.3;
/// A group may consume nothing while it rebalances, so members leave it rarely.
constexpr double kDepartures = 0.005;

double ShareOfAborts(const WorkloadOptions& options) {
  const auto given = options.flags.find(kAbortPercent);
  if (given == options.flags.end()) return kUsualAborts;
  const std::string& text = given->second;
  unsigned percent = 100;
  const char* const end = text.data() + text.size();
  if (std::from_chars(text.data(), end, percent).ptr != end || percent >= 100) {
    throw UsageError(
        Format("{} must be a whole number from 0 to 99, not \"{}\"", given->first, text));
  }
  return percent / 100.0;
}

/// Lets a thread subscribe before its first operation, and after it has left the group. It also
/// does so after an error, which may have cost the client its subscription.
class GroupMembers : public Generator {
 public:
  GroupMembers(Json logs, GeneratorPtr ops) : logs_(std::move(logs)), ops_(std::move(ops)) {}

  Step Next(const Context& context, const GeneratorPtr& self) const override {
    Step step;
    if (gen::Blocked(context, self, &step)) return step;
    step = gen::Ask(ops_, context);
    if (!members_.contains(step.thread)) step.op = MakeOp("subscribe", logs_);
    auto next = std::make_shared<GroupMembers>(*this);
    next->ops_ = std::exchange(step.next, next);
    return step;
  }

  GeneratorPtr Update(const Context&, const GeneratorEvent& event,
                      const GeneratorPtr& self) const override {
    const Op& op = *event.op;
    const bool ok = event.type == EventType::kOk, subscribes = op.f == "subscribe";
    const bool answered = ok || (event.type == EventType::kFail && event.served);
    if (event.type == EventType::kInvoke || (answered && !subscribes)) return self;
    auto next = std::make_shared<GroupMembers>(*this);
    next->members_.erase(event.thread);
    if (ok && !op.value.empty()) next->members_.insert(event.thread);
    return next;
  }

 private:
  Json logs_;
  GeneratorPtr ops_;
  std::set<int32_t> members_;  // threads
};

Op TransactionOfOneSend(const std::string& log, int64_t record) {
  return MakeOp("txn", Json::array({Json::array({"send", log, record})}));
}

Workload TransactionsOnLogs(const WorkloadOptions& options, bool group) {
  const int64_t logs = NumberOfLogs(options), longest = options.max_txn_length;
  const double aborts = ShareOfAborts(options);
  const auto make = [=](int64_t n, Random& random) {
    const auto any_log = [&] { return KeyName(random.Between(0, logs - 1)); };
    if (group && random.Chance(kDepartures)) return MakeOp("subscribe", Json::array());
    if (random.Chance(kPollsBesideTransactions)) return MakeOp("poll", 0, any_log());
    Json steps = Json::array();
    if (group) steps.push_back(Json::array({"poll"}));
    for (int64_t i = 0, sends = random.Between(1, longest); i < sends; ++i) {
      steps.push_back(Json::array({"send", any_log(), n * longest + i}));
    }
    if (random.Chance(aborts)) steps.push_back(Json::array({"abort"}));
    return MakeOp("txn", std::move(steps));
  };
  Workload workload = LogWorkload(options, make, TransactionOfOneSend,
                                  group ? LastReader::kGroup : LastReader::kAnyClient);
  workload.functions = {"poll", "txn"};
  return workload;
}

}  // namespace

Workload MakeLogTransactions(const WorkloadOptions& options) {
  return TransactionsOnLogs(options, false);
}

Workload MakeLogGroup(const WorkloadOptions& options) {
  Workload workload = TransactionsOnLogs(options, true);
  Json logs = Json::array();
  for (int64_t log = 0; log < NumberOfLogs(options); ++log) logs.push_back(KeyName(log));
  workload.generator = std::make_shared<GroupMembers>(std::move(logs), workload.generator);
  workload.functions.emplace_back("subscribe");
  workload.write_again = [send = workload.write_again](int64_t n) {
    return std::vector{send(n).front(), MakeOp("subscribe", Json::array())};
  };
  return workload;
}

}  // namespace cleave
