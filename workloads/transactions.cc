// Generates random transactions. Invariant: the values written to a key are 1, 2, 3, … in the order
// in which they are generated, so no value is written twice.
#include "workloads/transactions.h"

#include <algorithm>

#include "workloads/recent_keys.h"

namespace cleave {
namespace {

constexpr int64_t kPool = 8;
constexpr int64_t kWritesPerKey = 32;
constexpr int64_t kKeysReadTogether = 4;
constexpr int64_t kLateValue = 1'000'000'000;

struct LiveKey {
  int64_t key;
  int64_t writes;
};

class Transactions : public Generator {
 public:
  Transactions(const WorkloadOptions& options, const char* name, const char* write, int64_t pool)
      : random_(Random::For(options.seed, name)),
        write_(write),
        max_length_(options.max_txn_length),
        skew_(options.key_skew),
        writes_per_key_(options.ops_per_key > 0 ? options.ops_per_key : kWritesPerKey) {
    for (int64_t key = 0; key < pool; ++key) live_.push_back({key, 0});
    next_key_ = pool;
  }

  Step Next(const Context& context, const GeneratorPtr& self) const override {
    Step step;
    step.kind = Step::Kind::kPending;
    step.time = INT64_MAX;
    step.next = self;
    if (context.threads.empty()) return {};
    if (context.free.empty()) return step;
    auto next = std::make_shared<Transactions>(*this);
    step.kind = Step::Kind::kOp;
    step.time = context.time;
    step.thread = context.free[context.chance % context.free.size()];
    step.op = next->Make();
    step.next = std::move(next);
    return step;
  }

 private:
  Op Make() {
    Op op;
    op.f = "txn";
    op.value = Json::array();
    const int64_t length = random_.Between(1, max_length_);
    for (int64_t i = 0; i < length; ++i) {
      LiveKey& chosen = live_[random_.Zipf(live_.size(), skew_)];
      if (random_.Chance(0.5)) {
        op.value.push_back(MicroOp("r", chosen.key, nullptr));
      } else {
        op.value.push_back(MicroOp(write_, chosen.key, ++chosen.writes));
        if (chosen.writes >= writes_per_key_) chosen = {next_key_++, 0};
      }
    }
    return op;
  }

  Random random_;
  const char* write_;
  int64_t max_length_;
  double skew_;
  int64_t writes_per_key_;
  int64_t next_key_ = 0;
  std::vector<LiveKey> live_;
};

}  // namespace

Json MicroOp(const char* f, int64_t key, Json value) {
  Json op = Json::array();
  op.push_back(f);
  op.push_back(KeyName(key));
  op.push_back(std::move(value));
  return op;
}

ReadBack ReadByTransactions(int64_t width, int64_t live) {
  const auto read = [width](int64_t group, int64_t) {
    Op op = MakeOp("txn", Json::array());
    for (int64_t i = 0; i < width; ++i)
      op.value.push_back(MicroOp("r", group * width + i, nullptr));
    return op;
  };
  return {.width = width, .live = live, .read = read};
}

void AddLastWrites(const char* write, Workload* workload) {
  const auto to_key = [write](int64_t key, int64_t n) {
    Op op = MakeOp("txn", Json::array());
    op.value.push_back(MicroOp(write, key, n));
    return op;
  };
  workload->write_again = [to_key](int64_t n) { return std::vector{to_key(n, n)}; };
  // One operation may write a key several times, so the values of a list may be ahead of `n`.
  WriteUsedKeys([to_key](int64_t key, int64_t n) { return to_key(key, kLateValue + n); }, workload);
}

Workload TransactionWorkload(const WorkloadOptions& options, const char* name, const char* write) {
  const int64_t pool = options.key_count > 0 ? options.key_count : kPool;
  Workload workload;
  workload.interface = name;
  workload.functions = {"txn"};
  workload.generator = std::make_shared<Transactions>(options, name, write, pool);
  const int64_t width = std::min(kKeysReadTogether, options.max_txn_length);
  AddReadBack(options, ReadByTransactions(width, (pool + width - 1) / width), &workload);
  AddLastWrites(write, &workload);
  workload.repeatable_reads = true;
  return workload;
}

}  // namespace cleave
