// See restart_store.h. Nobody probes the servers, because the first probe of a custom target runs
// its setup, which would change the data.
#include "harness/controller/scene/restart_store.h"

#include <sys/mount.h>

#include <csignal>
#include <iostream>

#include "harness/base/folders.h"
#include "harness/base/format.h"
#include "harness/cluster/local_cluster.h"
#include "harness/cluster/local_node.h"
#include "harness/cluster/processes/private_namespaces.h"
#include "harness/cluster/view/view_mounts.h"
#include "harness/controller/run_plan.h"
#include "harness/controller/scene/hold.h"
#include "harness/controller/scene/saved_data.h"
#include "harness/plan/plan_files.h"
#include "harness/project/build/build_layers.h"
#include "harness/record/logins/secrets.h"
#include "harness/run/nodes/published_logs.h"
#include "harness/run/run_until_done.h"
#include "targets/described/server_start.h"

namespace cleave {
namespace {

namespace fs = std::filesystem;

void RestoreDisk(LocalNode& node, const fs::path& data, const fs::path& run) {
  const std::optional<ViewRecord> then = ViewRecord::Read(run / "nodes" / node.name());
  if (then.has_value() != (node.view() != nullptr)) {
    throw std::runtime_error("\"private_files\" has changed since the run: set it as it was");
  }
  if (!then) {
    fs::remove_all(node.data_directory());
    CopyData({data}, node.data_directory());
    return;
  }
  const ViewRecord now = node.view()->Record();
  node.view()->Reset([&](const fs::path& disk) {
    CopyData({data}, disk);
    if (then->folder == now.folder && then->home == now.home) return;
    // The run comes from another machine, or the project has moved.
    for (const auto& [from, to] : {std::pair(then->home, now.home), {then->folder, now.folder}}) {
      if (!fs::exists(StoredAt(data, from))) continue;
      if (!LiesIn(weakly_canonical(StoredAt(disk, to)), canonical(disk).native())) {
        throw std::runtime_error(Format("a link in the saved data leads out of it at {}", to));
      }
      fs::remove_all(StoredAt(disk, to));
      CopyData({StoredAt(data, from)}, StoredAt(disk, to));
    }
  });
}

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
    RestoreDisk(static_cast<LocalNode&>(*node), data, run);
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
  const std::shared_ptr<const Build> build = RequireBuild(plan);
  const Outside outside;
  std::signal(SIGPIPE, [](int) {});
  const auto restart = [&] {
    int code = 0;
    std::optional<PublishedLogs> logs;
    try {
      logs.emplace(output, true, ProjectOf(plan));
      asio::io_context io(1);
      std::optional<PrivateFiles> files = build->private_files;
      if (files) files->earlier_run = run;
      const auto cluster = MakeClusterOfBuild(io, *build,
                                              {.nodes = plan.options.nodes,
                                               .run_directory = output,
                                               .backtraces = plan.options.backtraces,
                                               .core_files = plan.options.core_files,
                                               .files = files});
      const std::unique_ptr<Target> target = MakeTarget(plan);
      const HeldCluster held = {plan, outside, *cluster, *target, output};
      RunUntilDone(io, StartFromCopies(held, *target, run, nodes));
    } catch (const std::exception& error) {
      std::cerr << "cleave: " << Redact(error.what()) << "\n";
      code = kEnvironment;
    }
    if (!logs) return code;
    for (const std::string& problem : logs->Publish()) std::cerr << "cleave: " << problem << "\n";
    return code;
  };
  return EnterPrivateNamespaces(restart, SharedPathsOf(plan));
}

}  // namespace cleave
