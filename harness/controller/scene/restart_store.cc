// See restart_store.h. Nobody probes the servers, because the first probe of a custom target runs
// its setup, which would change the data.
#include "harness/controller/scene/restart_store.h"

#include <sys/mount.h>

#include <csignal>
#include <iostream>

#include "harness/cluster/local_cluster.h"
#include "harness/cluster/processes/private_namespaces.h"
#include "harness/controller/run_plan.h"
#include "harness/controller/scene/hold.h"
#include "harness/controller/scene/saved_data.h"
#include "harness/run/logins/secrets.h"
#include "harness/run/run_until_done.h"
#include "targets/common/user/server_start.h"

namespace cleave {
namespace {

namespace fs = std::filesystem;

asio::awaitable<void> StartFromCopies(const HeldCluster& held, Target& target, fs::path run,
                                      fs::path nodes) {
  const auto executor = co_await asio::this_coro::executor;
  asio::signal_set signals(executor, SIGINT, SIGTERM, SIGHUP);
  const auto interrupted = std::make_shared<bool>(false);
  signals.async_wait([interrupted](boost::system::error_code, int) { *interrupted = true; });
  co_await target.Prepare(held.cluster);
  ServerStart::NoteEarlierStarts(held.cluster);
  std::vector<Node*> saved;
  for (const auto& node : held.cluster.nodes()) {
    const fs::path data = nodes / node->name() / "data";
    if (!fs::is_directory(fs::symlink_status(data))) continue;
    fs::remove_all(node->data_directory());
    CopyData({data}, node->data_directory());
    saved.push_back(node.get());
  }
  // Configuration files in the data may name the folders of the run, which must not change.
  if (fs::exists(run / "nodes")) {
    const fs::path own = held.directory / "nodes";
    Checked(mount(own.c_str(), (run / "nodes").c_str(), nullptr, MS_BIND, nullptr), "mounting");
  }
  for (Node* node : saved) co_await target.Start(*node);
  if (saved.size() < held.cluster.nodes().size())
    std::cerr << "  The nodes of which this copy has no data stay down.\n";
  asio::steady_timer scripts(executor, std::chrono::milliseconds(500));  // start their servers
  co_await scripts.async_wait(asio::use_awaitable);
  const std::function<bool()> over = [interrupted] { return *interrupted; };
  co_await HoldCluster(held, over);
}

}  // namespace

int RestartStore(const Plan& plan, const fs::path& run, const fs::path& nodes,
                 const fs::path& output) {
  const Outside outside;
  std::signal(SIGPIPE, [](int) {});
  return EnterPrivateNamespaces([&] {
    int code = 0;
    try {
      asio::io_context io(1);
      const auto cluster = MakeLocalCluster(io, {.nodes = plan.options.nodes,
                                                 .run_directory = output,
                                                 .backtraces = plan.options.backtraces,
                                                 .core_files = plan.options.core_files});
      const std::unique_ptr<Target> target = MakeTarget(plan);
      const HeldCluster held = {plan, outside, *cluster, *target, output};
      RunUntilDone(io, StartFromCopies(held, *target, run, nodes));
    } catch (const std::exception& error) {
      std::cerr << "cleave: " << Redact(error.what()) << "\n";
      code = kEnvironment;
    }
    for (const std::string& log : RedactLogs(output / "nodes"))
      std::cerr << "cleave: cannot remove secrets from " << log << "\n";
    return code;
  });
}

}  // namespace cleave
