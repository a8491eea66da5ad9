// A node's disk has exactly what the node has changed, so no system call needs to be watched.
#include "harness/commands/doctor/file_survey.h"

#include "harness/base/format.h"
#include "harness/base/runtime_files.h"
#include "harness/base/words.h"
#include "harness/cluster/local_node.h"
#include "harness/commands/doctor/rehearsal_steps.h"
#include "harness/plan/plan_files.h"
#include "harness/run/nodes/nodes.h"
#include "harness/verdict/judge_run.h"
#include "targets/described/private_fields.h"

namespace cleave {
namespace {

const FileView& ViewOfNode(const Node& node) { return *static_cast<const LocalNode&>(node).view(); }

using ChangesByNode = std::map<std::pair<std::string, std::filesystem::path>, ViewChange>;

ChangesByNode WrittenInViews(const Cluster& cluster) {
  ChangesByNode written;
  for (const auto& node : cluster.nodes()) {
    for (const ViewChange& change : ViewOfNode(*node).Changes()) {
      const bool new_folder = change.kind == ViewChange::kFolder && !change.existed;
      if (IsFileOfRuntime(change.path.native())) continue;
      if (new_folder || change.kind == ViewChange::kFile) {
        written[{node->name(), change.path}] = change;
      }
    }
  }
  return written;
}

class FileSurveyor {
 public:
  explicit FileSurveyor(FileSurvey* survey) : survey_(*survey) {}

  asio::awaitable<void> WriteAndStop(const RehearsedStore& rehearsed) {
    at_start_ = WrittenInViews(rehearsed.cluster);
    co_await RehearseClients(rehearsed);
    // Some stores save their data only when they stop, and others remove files then.
    Look(rehearsed);
    const std::function<asio::awaitable<void>(Node&)> stop = [&rehearsed](Node& node) {
      return rehearsed.store.Stop(node, std::chrono::seconds(2));
    };
    co_await ForEachNode(rehearsed.cluster, stop);
  }

  void Look(const RehearsedStore& rehearsed) {
    for (const auto& [place, change] : WrittenInViews(rehearsed.cluster)) {
      survey_.written.insert(change.path);
      if (rehearsed.result.started && at_start_[place] != change)
        survey_.in_service.insert(change.path);
    }
  }

 private:
  FileSurvey& survey_;
  ChangesByNode at_start_;
};

}  // namespace

FileSurvey SurveyFiles(const Plan& plan, const std::filesystem::path& folder) {
  PrivateFiles files = PrivateFilesOf(plan).value_or(
      PrivateFiles{std::filesystem::path(plan.target->file).parent_path(), HomeOfUser()});
  files.shared = SharedPathsOf(plan);
  files.survey = true;
  FileSurvey survey;
  FileSurveyor surveyor(&survey);
  survey.seen =
      Rehearse(plan, folder, std::bind_front(&FileSurveyor::WriteAndStop, &surveyor),
               {.files = files, .at_end = std::bind_front(&FileSurveyor::Look, &surveyor)});
  return survey;
}

Rehearsal::Finding FindStrayFiles(const Plan& plan, const std::filesystem::path& folder) {
  const auto unknown = [](const std::string& why) {
    return Rehearsal::Finding{Rehearsal::kNote, "files", Format("not checked, because {}", why)};
  };
  FileSurvey survey;
  try {
    survey = SurveyFiles(plan, folder);
  } catch (const std::runtime_error& error) {
    return unknown(error.what());
  }
  std::set<std::string> stray;
  for (const std::filesystem::path& path : survey.written) {
    stray.erase(path.parent_path());  // A new folder sorts before its files, which say more.
    stray.insert(path);
  }
  if (!stray.empty()) {
    return {Rehearsal::kNote, "files",
            "the servers write outside {data}: " + FirstFewFiles(stray) +
                ". No disk fault strikes there, and your old data there can mislead a run. "
                R"(Add "private_files": true, so that each node has its own view of your files)"};
  }
  if (!NoteOnSubstitute(folder).empty()) return unknown("the kernel refuses overlays");
  if (!survey.seen.started) return unknown("the store did not start in an overlay of your files");
  return {Rehearsal::kFits, "files", "none outside {data} and {logs}"};
}

std::string FirstFewFiles(const std::set<std::string>& files) {
  constexpr size_t kMostNamed = 4;
  std::vector<std::string> names(files.begin(), files.end());
  if (names.size() > kMostNamed) {
    names.resize(kMostNamed);
    names.push_back(Format("and {} more", files.size() - kMostNamed));
  }
  return Join(names);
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
                              : Format("on the nodes' own disks: {}", FirstFewFiles(written)));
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
