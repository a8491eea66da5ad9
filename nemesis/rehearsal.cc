// See rehearsal.h.
#include "nemesis/rehearsal.h"

#include <stdexcept>

#include "harness/run/asio.h"
#include "harness/run/clients/answers.h"
#include "harness/run/nodes/named_cluster.h"
#include "nemesis/registry.h"

namespace cleave {
namespace {

[[noreturn]] void NothingRuns() { throw std::logic_error("nothing runs in a rehearsal"); }

class NoTarget : public Target {
 public:
  asio::awaitable<void> Prepare(Cluster&) override { NothingRuns(); }
  asio::awaitable<void> Start(Node&) override { NothingRuns(); }
  asio::awaitable<bool> Ready(Node&) override { NothingRuns(); }
  asio::awaitable<std::optional<std::string>> Leader() override { co_return std::nullopt; }
  std::unique_ptr<Client> Open(Node&, int32_t) override { NothingRuns(); }
};

}  // namespace

std::optional<std::string> Rehearse(const FaultInfo& fault, const Json& parameters, int nodes) {
  NamedCluster<NamedNode> cluster;
  for (int i = 0; i < nodes; ++i) cluster.Add();
  NoTarget target;
  Random random(0);
  FaultContext context{cluster, target, random};
  const std::unique_ptr<Fault> made = SelectedRow(fault, parameters).make();
  std::optional<std::string> problem;
  asio::io_context io;
  asio::co_spawn(io, made->Choose(context, parameters), [&](std::exception_ptr error, const Json&) {
    if (error) problem = ExceptionText(error);
  });
  io.run();
  return problem;
}

}  // namespace cleave
