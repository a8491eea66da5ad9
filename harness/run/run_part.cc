// See run_part.h.
#include "harness/run/run_part.h"

#include "harness/run/test.h"

namespace cleave {
namespace {

class CallbackPart : public RunPart {
 public:
  explicit CallbackPart(PartCallbacks callbacks) : callbacks_(std::move(callbacks)) {}

  ClientOpener WrapClients(ClientOpener open) override {
    return callbacks_.wrap_clients ? callbacks_.wrap_clients(std::move(open)) : std::move(open);
  }
  GeneratorPtr WrapFaults(GeneratorPtr faults) override {
    return callbacks_.wrap_faults ? callbacks_.wrap_faults(std::move(faults)) : std::move(faults);
  }
  GeneratorPtr AtTimeLimit(int64_t now) override {
    return callbacks_.at_time_limit ? callbacks_.at_time_limit(now) : nullptr;
  }
  asio::awaitable<void> BeforeClients() override {
    if (callbacks_.before_clients) co_await callbacks_.before_clients();
  }
  void Take(const Event& event, RunPhase) override {
    if (callbacks_.take) callbacks_.take(event);
  }
  asio::awaitable<void> AfterFaults() override {
    if (callbacks_.after_faults) co_await callbacks_.after_faults();
  }
  std::vector<std::string> Warnings() const override {
    return callbacks_.warnings ? callbacks_.warnings() : std::vector<std::string>();
  }
  std::string ClosingNote() const override { return callbacks_.note ? callbacks_.note() : ""; }
  std::string Lost() const override { return callbacks_.lost ? callbacks_.lost() : ""; }
  void Hurry() override {
    if (callbacks_.hurry) callbacks_.hurry();
  }
  asio::awaitable<void> Release(std::vector<std::string>* warnings) override {
    if (callbacks_.release) co_await callbacks_.release(warnings);
  }

 private:
  const PartCallbacks callbacks_;
};

}  // namespace

const char* PhaseName(RunPhase phase) {
  constexpr const char* kNames[] = {"setup", "main", "heal", "recovery", "final", "audit", "done"};
  return kNames[static_cast<size_t>(phase)];
}

std::shared_ptr<RunPart> PartOf(PartCallbacks callbacks) {
  return std::make_shared<CallbackPart>(std::move(callbacks));
}

ClientOpener WrappedClients(const TestSetup& setup) {
  ClientOpener open = std::bind_front(&Target::Open, &setup.target);
  for (const auto& part : setup.parts) open = part->WrapClients(std::move(open));
  return open;
}

GeneratorPtr WrappedFaults(const TestSetup& setup) {
  GeneratorPtr faults = setup.nemesis_generator;
  for (const auto& part : setup.parts) faults = part->WrapFaults(std::move(faults));
  return faults;
}

}  // namespace cleave
