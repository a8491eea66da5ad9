// See workload_client.h.
#include "harness/run/clients/workload_client.h"

#include "harness/run/clients/answers.h"
#include "harness/run/clients/large_values.h"

namespace cleave {
namespace {

class WorkloadClient : public Client {
 public:
  WorkloadClient(const Workload& workload, int64_t value_size, std::unique_ptr<Client> inner)
      : workload_(workload), size_(static_cast<size_t>(value_size)), inner_(std::move(inner)) {}

  asio::awaitable<Completion> Invoke(const Invocation& op) override {
    return workload_.calls ? MakeCalls(op) : Call(op);
  }

 private:
  asio::awaitable<Completion> Call(Invocation op) {
    if (size_ > 0) op.value = WithLargeValues(op, size_);
    Completion done = co_await inner_->Invoke(op);
    if (size_ > 0) RestoreNumbers(op, size_, &done);
    co_return done;
  }

  /// Once a call has written, the operation can no longer `fail`.
  asio::awaitable<Completion> MakeCalls(Invocation op) {
    const auto begin = std::chrono::steady_clock::now();
    std::vector<Json> results;
    bool wrote = false;
    Completion done;
    for (const Op& next : workload_.calls(op)) {
      Invocation call = op;
      call.f = next.f;
      call.key = next.key;
      call.value = next.value;
      const std::chrono::nanoseconds passed = std::chrono::steady_clock::now() - begin;
      call.time = std::min(op.time + passed.count(), op.deadline - kMillisecond);
      try {
        done = co_await Call(call);
      } catch (const StoreError& error) {
        throw StoreError(error.symbol, error.what(), error.definite && !wrote);
      }
      if (done.outcome != Outcome::kOk) {
        if (wrote) done.outcome = Outcome::kInfo;
        done.observed.reset();
        co_return done;
      }
      wrote = wrote || !IsRead(next.f, next.value);
      results.push_back(done.value);
    }
    done.value = workload_.result(op, results);
    co_return done;
  }

  const Workload& workload_;
  const size_t size_;
  const std::unique_ptr<Client> inner_;
};

}  // namespace

std::unique_ptr<Client> ClientOfWorkload(const Workload& workload, int64_t value_size,
                                         std::unique_ptr<Client> inner) {
  if (!workload.calls && value_size == 0) return inner;
  return std::make_unique<WorkloadClient>(workload, value_size, std::move(inner));
}

}  // namespace cleave
