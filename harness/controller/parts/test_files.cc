// Writes into test.json which files define the test, each under the option that names it:
//
//   "test_files": {"schedule": {PATH: HASH}}
//
// Under "client" stand the target file's keys that belong to the test, and the client's code.
//
// A suite needs them to tell a fixed store from a weakened test, and to refuse a stale resume.
#include "harness/base/folders.h"
#include "harness/base/system_files.h"
#include "harness/controller/parts/parts.h"
#include "harness/controller/parts/record_part.h"
#include "harness/project/build/code_files.h"
#include "harness/project/build/file_hash.h"
#include "harness/project/build/key_sides.h"
#include "harness/project/recorded_variables.h"
#include "harness/record/logins/secrets.h"
#include "harness/record/request/shell_lines.h"
#include "harness/record/request/test_request.h"
#include "harness/record/test_record.h"
#include "workloads/own/workload_file.h"

namespace cleave {
namespace {

CodeFiles FilesOfTestOption(const TestOption& option, const Plan& plan) {
  if (option.Sets(&TestOptions::workload)) {
    if (!plan.workload.file || plan.workload.file->HasCommands()) return {};
    const WorkloadFile& workload = *plan.workload.file;
    CodeFiles files = {workload.path};
    for (const std::filesystem::path& module : workload.modules) {
      if (LiesIn(module, workload.path.parent_path().native())) files.insert(module);
    }
    return files;
  }
  if (option.Is(TestOption::kPath)) return {option.Text(plan.options)};
  const bool of_workload = IsShellLine(option);
  if (!of_workload && !option.Is(TestOption::kOfCommand)) return {};
  // A command may also name the files that it writes.
  CodeFiles files =
      FilesNamedBy(option.Text(plan.options), of_workload ? plan.options.folder : ".");
  std::erase_if(files, [](const auto& file) { return !IsCodeFile(file) || IsFileOfSystem(file); });
  return files;
}

class TestFilesPart : public RecordPart {
 public:
  TestFilesPart(const Plan& plan, const Json& description) {
    // A whole hash would confirm the guess of a password in such a file.
    constexpr size_t kDigits = 8;
    for (const TestOption& option : TestOptionTable()) {
      for (const std::filesystem::path& file : FilesOfTestOption(option, plan)) {
        if (std::error_code none; !is_regular_file(file, none)) continue;
        files_[option.name][Redact(absolute(file).string())] =
            Sha256OfFile(file).substr(0, kDigits);
      }
    }
    if (!description.is_object()) return;
    Json keys = SidesOfKeys(description, plan.options.target_flags).test, names = Json::array();
    const auto note = [this](const std::string& name, const Json& value) {
      files_[kClientFiles][name] = Sha256OfText(DumpJson(value)).substr(0, kDigits);
    };
    for (const auto& key : keys.items()) {
      note('"' + key.key() + '"', key.value());
      // A further key may excuse an anomaly, unless it only adds a check.
      if (key.key() != "audit" && key.key() != "facts") names.push_back(key.key());
    }
    std::sort(names.begin(), names.end());
    note("the target file, which has gained or lost a key that judges", names);
  }

  void AddTo(Json* test) override {
    if (!files_.empty()) (*test)["test_files"].update(files_, true);
  }

 private:
  Json files_;
};

}  // namespace

void SetUpTestFiles(const LiveRun& run) {
  if (!run.plan.options.run.empty()) RecordVariables(run.plan.options, run.setup.directory.path());
  run.setup.parts.push_back(
      std::make_shared<TestFilesPart>(run.plan, run.setup.target.Description()));
}

}  // namespace cleave
