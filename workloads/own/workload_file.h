// A workload that a user wrote as one file: how it is started, and what it says about itself.
#pragma once

#include <filesystem>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "harness/base/child_process.h"
#include "harness/run/target.h"

namespace cleave {

class WorkloadProgram;

struct WorkloadFile {
  static constexpr char kFunction[] = "function", kModel[] = "model";
  static constexpr char kRequests[] = "requests";  // the check of the workload api: see api/
  /// That of --run, which has a name and no file: see commands/.
  static constexpr char kCommands[] = "commands";

  std::filesystem::path path = {};  // absolute
  /// Without the role, which is the last argument. No arguments: the file must not be executed.
  ChildOptions command = {};
  std::string check = {};  // kFunction, kModel, or the name of one of Cleave's checkers
  bool has_ops = false, has_final = false, has_client = false, has_setup = false;
  bool keyed = true, by_process = false;
  int threads = 0;             // on one key; 0: it does not say
  std::string data_type = {};  // "": it does not say
  std::vector<std::string> reads = {"read", "get"}, refusals = {};
  std::string initial = {};  // these two are options of a named checker; "" and 0: not given
  int permits = 0;
  std::vector<std::filesystem::path> modules = {};  // that it has loaded from its folder
  std::vector<TargetFlag> settings = {};
  std::map<std::string, std::string> values = {};  // of all its settings
  /// A model keeps nothing from one history to the next, so one process serves them all.
  mutable std::shared_ptr<WorkloadProgram> model_program = nullptr;

  std::string name() const { return path.filename(); }
  bool HasRequests() const { return check == kRequests; }
  bool HasCommands() const { return check == kCommands; }
  /// Whether a verdict needs the user's code.
  bool JudgesByCode() const { return check == kFunction || check == kModel; }
  bool HasOwnCheck() const { return JudgesByCode() || HasRequests() || HasCommands(); }
  ChildOptions CommandFor(const std::string& role) const;
};

/// Those of this process, apart from the ones that Cleave gives to a workload.
std::map<std::string, std::string> CallersVariables();

/// Whether a value of --workload or --model is a path. No built-in name has a dot or a slash.
bool IsWorkloadPath(const std::string& word);

/// Executes the file to ask it, once for each process. A bare name may also be one of the shipped
/// examples. `store` names the target whose fetched libraries the file may use. `given` is what
/// --set says, also for the target. Throws UsageError for a missing file or a wrong setting, and
/// WorkloadError.
std::shared_ptr<const WorkloadFile> LoadWorkloadFile(
    const std::filesystem::path& path, const std::string& store = "",
    const std::map<std::string, std::string>& given = {});

/// Copies the file and its modules into the folder `workload` of a run, and writes workload.json.
/// If that hides a secret, the run's data folder gets the whole files.
void StoreWorkloadFile(const WorkloadFile& file, const std::filesystem::path& run);
/// What a run has stored, without a command; nullptr if its workload is built in. Executes nothing.
std::shared_ptr<const WorkloadFile> StoredWorkloadFile(const std::filesystem::path& run);
/// Whether these still have the same text.
bool IsUnchanged(const WorkloadFile& stored, const std::filesystem::path& original);

}  // namespace cleave
