// All that a local run takes from the user's project: its files, its commit, and what its start
// script has made. A command takes these once, and its children inherit them. So the user may edit,
// build and commit during a suite or a search, and all of its runs still test one build.
#pragma once

#include <memory>
#include <optional>

#include "harness/plan/plan.h"
#include "harness/project/build/checkout.h"
#include "harness/project/build/frozen_project.h"
#include "harness/project/script/script_record.h"
#include "harness/run/nodes/private_files.h"

namespace cleave {

struct UserDescription;

struct Build {
  std::shared_ptr<const UserDescription> file = nullptr;  // nullptr: the target is compiled in
  std::optional<PrivateFiles> private_files = {};
  std::optional<PrivateFiles> common_files = {};           // see CommonFilesOf
  std::map<std::string, std::string> replaced_files = {};  // see Plan
  const FrozenProject* project = nullptr;  // nullptr: the target is shipped, or runs elsewhere
  const ScriptRecord* script = nullptr;    // nullptr: the file has no "script"
  Checkout checkout = {};                  // of --bin, or else of the project

  /// Throws ScriptFailure if the script has left nothing that a run may test.
  void Require() const;
  /// What the user must know beside each verdict.
  std::vector<std::string> Warnings() const;
  /// The copy in memory of a file that test.json names; nullptr if there is none.
  const FileArchive::File* Copy(const std::string& name) const;
  /// The hash of such a file, as a run of this build would find it; "" if it is gone.
  std::string HashOf(const std::string& name) const;
  /// Why a run with this "build" in its test.json says nothing about this build; "" if it does.
  std::string ChangeSince(const Json& recorded) const;
};

/// The first call of a command copies the project, asks git and runs the script. It must come
/// before any thread, child or namespace. Other settings or replaced files run the script again.
/// Throws std::runtime_error if the store is missing, or if the script is interrupted.
std::shared_ptr<const Build> TakeBuild(const Plan& plan);
/// The same, but it also throws ScriptFailure.
std::shared_ptr<const Build> RequireBuild(const Plan& plan);
/// A build without the copy and the commit, because `init` edits files between its dry runs.
std::shared_ptr<const Build> BuildOfDryRun(const Plan& plan);

/// The folder of --bin; empty if there is none.
std::filesystem::path BinOfFlags(const TargetInfo& target,
                                 const std::map<std::string, std::string>& flags);

}  // namespace cleave
