// See run_part.h.
#include "harness/run/run_part.h"

#include "harness/run/test.h"

namespace cleave {
namespace {

class CallbackPart : public RunPart {
 public:
  explicit CallbackPart(PartCallbacks callbacks) : callbacks_(std::move(callbacks)) {}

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

RunParts PartsOf(const TestSetup& setup) {
  RunParts parts = {
      PartOf({setup.before_clients, setup.observe, setup.after_faults, setup.client_warnings})};
  parts.insert(parts.end(), setup.parts.begin(), setup.parts.end());
  return parts;
}

}  // namespace cleave
