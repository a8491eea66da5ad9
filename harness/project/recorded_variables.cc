// See recorded_variables.h.
#include "harness/project/recorded_variables.h"

#include "harness/base/read_file.h"
#include "harness/base/words.h"
#include "harness/base/write_file.h"
#include "harness/project/build/code_files.h"
#include "harness/record/data_folder.h"
#include "harness/record/logins/secrets.h"
#include "harness/record/request/shell_lines.h"
#include "harness/record/run_directory.h"
#include "workloads/own/workload_file.h"

namespace cleave {
namespace {

constexpr char kVariablesFile[] = "variables.json";

/// The shell lines, and the text files that they name.
std::string TextOfCommands(const TestOptions& options) {
  constexpr uintmax_t kLargestScript = 1 << 20;
  std::string lines;
  for (const auto line : kShellLines) lines += options.*line + "\n";
  std::string text = lines;
  for (const std::filesystem::path& file : FilesNamedBy(lines, options.folder)) {
    std::error_code error;
    if (!is_regular_file(file, error) || file_size(file, error) > kLargestScript) continue;
    const std::string content = ContentOfFile(file);
    if (!content.contains('\0')) text += "\n" + content;
  }
  return text;
}

}  // namespace

void RecordVariables(const TestOptions& options, const std::filesystem::path& run) {
  const std::string text = TextOfCommands(options);
  Json published = Json::object(), kept = Json::object();
  for (const auto& [name, value] : CallersVariables()) {
    if (name.starts_with("CLEAVE_")) continue;
    if (!IsSecretName(name) && Redact(value) == value) kept[name] = value;
    if (HasWholeWord(text, name)) published[name] = nullptr;
  }
  WriteFile(run / kVariablesFile, DumpJson(published, 1) + "\n");
  if (DataOfRun(run) != run) WriteFile(DataOfRun(run) / kVariablesFile, DumpJson(kept) + "\n");
}

MissingVariables VariablesMissingHere(const std::filesystem::path& run) {
  Json all = Json::object();
  for (const std::filesystem::path& folder : {run, DataOfRun(run)}) {
    if (const Json part = ReadJson(folder / kVariablesFile); part.is_object()) all.update(part);
  }
  MissingVariables missing;
  const std::map<std::string, std::string> here = CallersVariables();
  for (const auto& [name, value] : all.items()) {
    if (here.contains(name)) continue;
    if (value.is_string()) missing.known[name] = value;
    if (!value.is_string()) missing.unknown.push_back(name);
  }
  return missing;
}

}  // namespace cleave
