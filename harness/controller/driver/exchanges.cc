// See exchanges.h.
#include "harness/controller/driver/exchanges.h"

#include "harness/run/generators/generator_parts.h"
#include "harness/run/sleep.h"
#include "workloads/own/commands/command_record.h"

namespace cleave {

class Exchanges::Operations : public Generator {
 public:
  explicit Operations(Exchanges* exchanges) : all_(*exchanges) {}

  Step Next(const Context& context, const GeneratorPtr& self) const override {
    const bool over = all_.over_();
    all_.traffic_.Look();
    for (const int32_t number : context.free) {
      const Thread& thread = all_.threads_.at(number);
      const StoreTraffic::Counts now = all_.traffic_.Of(thread.node);
      const bool waits = !over && (thread.in_use || now.requests > thread.recorded.requests);
      if (!waits && now.answers == thread.recorded.answers) continue;
      Step step = gen::Emit(context, MakeOp(kExchange), self);
      step.op.timeout = all_.patience_ + kSecond;  // It fails by itself.
      step.thread = number;
      return step;
    }
    const int64_t tick = std::chrono::nanoseconds(StoreTraffic::kTick).count();
    return over ? gen::Done() : gen::Pending(self, context.time + tick);
  }

 private:
  Exchanges& all_;
};

class Exchanges::Waiter : public Client {
 public:
  explicit Waiter(Exchanges* exchanges) : all_(*exchanges) {}

  asio::awaitable<Completion> Invoke(const Invocation& invocation) override {
    Thread& thread = all_.threads_.at(invocation.thread);
    const auto end = std::chrono::steady_clock::now() + std::chrono::nanoseconds(all_.patience_);
    uint64_t answers = 0;
    do {
      co_await Sleep(StoreTraffic::kTick);
      all_.traffic_.Look();
      const StoreTraffic::Counts now = all_.traffic_.Of(thread.node);
      answers = now.answers - std::exchange(thread.recorded, now).answers;
    } while (answers == 0 && std::chrono::steady_clock::now() < end && !all_.over_());
    thread.in_use = answers > 0;
    // Cleave cannot tell whether the command has waited for an answer, so this blames nobody.
    co_return answers > 0 ? Succeeded(answers) : Refused("no-exchange");
  }

 private:
  Exchanges& all_;
};

Exchanges::Exchanges(StoreTraffic* traffic, const std::vector<std::string>& nodes, int64_t patience)
    : traffic_(*traffic), patience_(patience) {
  for (const std::string& node : nodes) threads_.push_back({node});
}

GeneratorPtr Exchanges::Until(std::function<bool()> over) {
  over_ = std::move(over);
  return std::make_shared<Operations>(this);
}

std::unique_ptr<Client> Exchanges::Open() { return std::make_unique<Waiter>(this); }

void Exchanges::SkipPast() {
  traffic_.Look();
  for (Thread& thread : threads_) thread = {thread.node, traffic_.Of(thread.node)};
}

}  // namespace cleave
