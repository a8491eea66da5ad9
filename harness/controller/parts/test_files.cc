// Writes into test.json which files define the test, each under the option that names it:
//
//   "test_files": {"schedule": {PATH: HASH}}
//
// A suite needs them to tell a fixed store from a weakened test, and to refuse a stale resume.
#include "harness/base/folders.h"
#include "harness/base/system_files.h"
#include "harness/controller/build/code_files.h"
#include "harness/controller/build/file_hash.h"
#include "harness/controller/parts/parts.h"
#include "harness/run/logins/secrets.h"
#include "harness/run/record/record_part.h"
#include "harness/run/request/test_request.h"
#include "workloads/own/workload_file.h"

namespace cleave {
namespace {

CodeFiles FilesOfTestOption(const TestOption& option, const Plan& plan) {
  if (option.Sets(&TestOptions::workload)) {
    if (!plan.workload.file) return {};
    const WorkloadFile& workload = *plan.workload.file;
    CodeFiles files = {workload.path};
    for (const std::filesystem::path& module : workload.modules) {
      if (LiesIn(module, workload.path.parent_path().native())) files.insert(module);
    }
    return files;
  }
  if (option.Is(TestOption::kPath)) return {option.Text(plan.options)};
  if (!option.Is(TestOption::kOfCommand)) return {};
  // A command may also name the files that it writes.
  CodeFiles files = FilesNamedBy(option.Text(plan.options), ".");
  std::erase_if(files, [](const auto& file) { return !IsCodeFile(file) || IsFileOfSystem(file); });
  return files;
}

class TestFilesPart : public RecordPart {
 public:
  explicit TestFilesPart(const Plan& plan) {
    // A whole hash would confirm the guess of a password in such a file.
    constexpr size_t kDigits = 8;
    for (const TestOption& option : TestOptionTable()) {
      for (const std::filesystem::path& file : FilesOfTestOption(option, plan)) {
        if (std::error_code none; !is_regular_file(file, none)) continue;
        files_[option.name][Redact(absolute(file).string())] =
            Sha256OfFile(file).substr(0, kDigits);
      }
    }
  }

  void AddTo(Json* test) override {
    if (!files_.empty()) (*test)["test_files"] = files_;
  }

 private:
  Json files_;
};

}  // namespace

void SetUpTestFiles(const LiveRun& run) {
  run.setup.parts.push_back(std::make_shared<TestFilesPart>(run.plan));
}

}  // namespace cleave
