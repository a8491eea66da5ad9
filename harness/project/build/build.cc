// See build.h.
#include "harness/project/build/build.h"

#include <mutex>

#include "harness/base/folders.h"
#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/base/system_files.h"
#include "harness/plan/plan_files.h"
#include "harness/project/build/file_hash.h"
#include "harness/project/build/kept_files.h"
#include "harness/project/script/plan_script.h"
#include "harness/record/directory_record.h"
#include "harness/record/request/run_place.h"
#include "targets/described/running.h"
#include "targets/registry.h"

namespace cleave {
namespace {

namespace fs = std::filesystem;

const FrozenProject* FreezeProject(const Plan& plan, const Target& target) {
  const fs::path& named = plan.target->file;
  if (LiesIn(named, TargetsFolder().native())) return nullptr;
  static std::mutex mutex;
  static std::map<fs::path, std::unique_ptr<FrozenProject>> projects;
  const std::lock_guard lock(mutex);
  std::unique_ptr<FrozenProject>& project = projects[named];
  if (project) return project.get();
  const fs::path file = weakly_canonical(named.parent_path()) / named.filename();
  if (ScopedFd archive = FileArchive::Inherited(file); archive.get() >= 0) {
    project = std::make_unique<FrozenProject>(std::move(archive));
  } else {
    project = std::make_unique<FrozenProject>(file, target.Description());
    project->Share(file);
  }
  return project.get();
}

Build BuildOfFile(const Plan& plan, bool dry) {
  Build build = {.replaced_files = plan.replaced_files};
  if (!IsLocal(plan.options)) return build;
  if (TestsDirectory(plan.options)) {
    build.checkout = CheckoutOf(plan.options.folder);
    return build;
  }
  std::unique_ptr<Target> target;
  if (!plan.target->file.empty()) target = MakeTarget(plan);
  if (const DescribedStore* store = target ? target->described_store() : nullptr) {
    build.file = std::make_shared<UserDescription>(store->file());
  }
  build.private_files = PrivateFilesOf(plan);
  build.common_files = CommonFilesOf(plan);
  const bool scripted = build.file && build.file->script;
  if (target && (scripted || !dry)) build.project = FreezeProject(plan, *target);
  // The script may take minutes, so git is asked before it.
  const fs::path bin = BinOfFlags(*plan.target, plan.options.target_flags);
  if (!dry && !bin.empty() && !IsFileOfSystem(bin / "")) build.checkout = CheckoutOf(bin);
  if (!dry && build.checkout.commit.empty() && build.project != nullptr) {
    build.checkout = CheckoutOf(plan.target->file.parent_path());
  }
  if (scripted) build.script = ScriptRecordOf(plan, build);
  if (dry) build.project = nullptr;
  return build;
}

}  // namespace

void Build::Require() const {
  constexpr size_t kDigitsOfCommit = 8;
  if (script == nullptr || script->account().error.empty()) return;
  const ScriptAccount& account = script->account();
  if (!account.build_failed || checkout.commit.empty()) throw ScriptFailure(account.error);
  throw ScriptFailure(Format("commit {}{} {}", checkout.commit.substr(0, kDigitsOfCommit),
                             checkout.edited ? " with edits:" : ":", account.error));
}

std::vector<std::string> Build::Warnings() const {
  std::vector<std::string> warnings = {script != nullptr ? script->account().warning : ""};
  if (!checkout.problem.empty())
    warnings.push_back(Format("the run names no commit: {}", checkout.problem));
  std::erase(warnings, "");
  return warnings;
}

const FileArchive::File* Build::Copy(const std::string& name) const {
  const FileArchive::File* const made = script != nullptr ? script->Code(name) : nullptr;
  return made != nullptr || project == nullptr ? made : project->Copy(name);
}

std::string Build::HashOf(const std::string& name) const {
  const FileArchive::File* const made = script != nullptr ? script->Code(name) : nullptr;
  return made != nullptr ? std::string(made->hash) : Sha256OfFile(name);
}

std::string Build::ChangeSince(const Json& recorded) const {
  for (const char* list : {"files", "inputs", kOwnFilesKey, kReadFilesKey}) {
    const Json& hashes = At(recorded, list);
    if (!hashes.is_object()) continue;
    for (const auto& one : hashes.items()) {
      // A file that is no code has only the beginning of its hash there.
      if (!HashOf(one.key()).starts_with(TextAt(hashes, one.key())))
        return Format("{} has changed", one.key());
    }
  }
  for (const auto& link : At(recorded, "links").items()) {
    if (std::error_code gone; link.value() != fs::canonical(link.key(), gone).string())
      return Format("the link {} has changed", link.key());
  }
  const std::string commit = TextAt(At(recorded, "git"), "commit");
  if (!commit.empty() && !checkout.commit.empty() && commit != checkout.commit)
    return "the project has another commit";
  const Json& own = At(recorded, kOwnFilesKey);
  if (project == nullptr || !own.is_object()) return "";
  for (const auto& [name, copy] : project->files()) {
    const std::string path(name);
    if (copy.kind == FileArchive::File::kCode && !IsFileOfSystem(path) && !own.contains(path))
      return Format("{} is new", path);
  }
  return "";
}

std::shared_ptr<const Build> TakeBuild(const Plan& plan) {
  return std::make_shared<Build>(BuildOfFile(plan, /*dry=*/false));
}

std::shared_ptr<const Build> RequireBuild(const Plan& plan) {
  std::shared_ptr<const Build> build = TakeBuild(plan);
  build->Require();
  return build;
}

std::shared_ptr<const Build> BuildOfDryRun(const Plan& plan) {
  return std::make_shared<Build>(BuildOfFile(plan, /*dry=*/true));
}

fs::path BinOfFlags(const TargetInfo& target, const std::map<std::string, std::string>& flags) {
  return flags.contains("bin") && !IsSetting(target, "bin") ? flags.at("bin") : "";
}

}  // namespace cleave
