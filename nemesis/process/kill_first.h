// The base of faults that begin with a kill. Something happens to each node while nothing runs on
// it, and later its server starts again.
#pragma once

#include "harness/run/fault.h"
#include "nemesis/faults.h"

namespace cleave {

class KillFirst : public Fault {
 public:
  /// Accepts what a kill accepts.
  asio::awaitable<Json> Choose(FaultContext& context, Json parameters) override;
  asio::awaitable<void> Inject(FaultContext& context, const Json& parameters) override;
  /// Starts the servers again.
  asio::awaitable<void> Heal(FaultContext& context) override;
  /// The evidence of a kill, and while injected, what Strike returned.
  asio::awaitable<Evidence> Observe(FaultContext& context) override;

 protected:
  /// `member` is the name under which the evidence shows what Strike returned.
  explicit KillFirst(const char* member, std::unique_ptr<Fault> kill = MakeKill());
  /// What happens to a node on which nothing runs. Returns what the evidence shows of it.
  virtual asio::awaitable<Json> Strike(Node& node, const Json& parameters) = 0;

  bool injected() const { return injected_; }
  /// By node: what Strike returned at the last Inject.
  const Json& struck() const { return struck_; }

 private:
  const char* const member_;
  const std::unique_ptr<Fault> kill_;
  Json struck_ = Json::object();
  bool injected_ = false;
};

}  // namespace cleave
