// A node's disk has exactly what the node has changed, so no system call needs to be watched.
#include "harness/controller/doctor/file_survey.h"

#include "harness/base/words.h"
#include "harness/cluster/local_node.h"
#include "harness/controller/doctor/rehearsal_steps.h"
#include "harness/controller/doctor/stray_files.h"
#include "harness/controller/plan/plan_files.h"
#include "harness/controller/run_plan.h"
#include "harness/run/logins/secrets.h"
#include "harness/run/nodes/nodes.h"
#include "harness/run/run_until_done.h"

namespace cleave {
namespace {

const FileView& ViewOfNode(const Node& node) { return *static_cast<const LocalNode&>(node).view(); }

using ChangesByNode = std::map<std::pair<std::string, std::filesystem::path>, ViewChange>;

ChangesByNode WrittenInViews(const Cluster& cluster) {
  ChangesByNode written;
  for (const auto& node : cluster.nodes()) {
    for (const ViewChange& change : ViewOfNode(*node).Changes()) {
      const bool new_folder = change.kind == ViewChange::kFolder && !change.existed;
      if (new_folder || change.kind == ViewChange::kFile) {
        written[{node->name(), change.path}] = change;
      }
    }
  }
  return written;
}

}  // namespace

FileSurvey SurveyFiles(const Plan& plan, const std::filesystem::path& folder) {
  FileSurvey survey;
  asio::io_context io(1);
  PrivateFiles files = PrivateFilesOf(plan).value();
  files.survey = true;
  const auto cluster =
      MakeLocalCluster(io, {.nodes = plan.options.nodes, .run_directory = folder, .files = files});
  const std::unique_ptr<Target> target = MakeTarget(plan);
  auto& store = dynamic_cast<DescribedStore&>(*target);
  std::map<std::string, ServerLogs> logs;
  RehearsedStore stage = {plan, *cluster, store, {}, survey.seen, logs};
  for (const auto& node : cluster->nodes()) stage.serving.push_back(node.get());

  ChangesByNode at_start;
  const auto look = [&] {
    for (const auto& [place, change] : WrittenInViews(*cluster)) {
      survey.written.insert(change.path);
      if (survey.seen.started && at_start[place] != change) survey.in_service.insert(change.path);
    }
  };
  // Some stores save their data only when they stop, and others remove files then.
  const std::function<asio::awaitable<void>(Node&)> stop = [&store](Node& node) {
    return store.Stop(node, std::chrono::seconds(2));
  };
  try {
    RunUntilDone(io, RehearseStart(stage));
    at_start = WrittenInViews(*cluster);
    RunUntilDone(io, RehearseClients(stage));
    look();
    RunUntilDone(io, ForEachNode(*cluster, stop));
  } catch (const std::runtime_error& error) {
    survey.seen.Add(Rehearsal::kProblem, "start", error.what());
  }
  for (const auto& node : cluster->nodes()) RunUntilDone(io, node->Kill());
  look();
  RedactLogs(folder / "nodes");
  return survey;
}

void NotePrivateFiles(const Cluster& cluster, Rehearsal* result) {
  std::set<std::string> written, old;
  for (const auto& node : cluster.nodes()) {
    const FileView& view = ViewOfNode(*node);
    const ViewRecord record = view.Record();
    for (const auto& [file, size] : view.StoredFiles()) written.insert(record.NameOfStored(file));
    old.insert(record.beside_old_files.begin(), record.beside_old_files.end());
  }
  result->Add(Rehearsal::kFits, "files",
              written.empty() ? "the servers have written none"
                              : "on the nodes' own disks: " + FirstFewFiles(written));
  if (!old.empty()) {
    result->Add(Rehearsal::kNote, "files",
                "the servers see your old files in " + FirstFewFiles(old) +
                    R"(. If those are data, add them to "data_paths")");
  }
  const std::filesystem::path nodes = cluster.nodes().front()->log_directory().parent_path();
  const std::string substitute = NoteOnSubstitute(nodes.parent_path());
  if (!substitute.empty()) result->Add(Rehearsal::kNote, "files", substitute);
}

}  // namespace cleave
