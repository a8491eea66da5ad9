// See hidden_parts.h.
#include "harness/record/hidden_parts.h"

#include "harness/base/json_at.h"
#include "harness/base/words.h"
#include "harness/base/write_file.h"
#include "harness/record/data_folder.h"
#include "harness/record/logins/secrets.h"
#include "harness/record/run_directory.h"

namespace cleave {
namespace {

constexpr char kHiddenPartsFile[] = "hidden.json";

}  // namespace

void HideSecretsOfRun(const std::filesystem::path& run, TestRecord* record) {
  const std::vector<std::string> command = record->options.command;
  RedactRecord(record);
  Json hidden = Json::object();
  if (command != record->options.command)
    hidden = {{"command", command}, {"secrets", KnownSecretsIn(Join(command, "\n"))}};
  if (const auto aliased = SecretsOfAliases(); !aliased.empty()) hidden["aliased"] = aliased;
  const std::filesystem::path folder = DataOfRun(run);
  if (!hidden.empty() && folder != run) ReplaceFile(folder / kHiddenPartsFile, DumpJson(hidden));
}

std::vector<std::string> RecallHiddenParts(const std::filesystem::path& run) {
  const std::filesystem::path folder = DataOfRun(run);
  const Json hidden = folder != run ? ReadJson(folder / kHiddenPartsFile) : Json();
  for (const char* list : {"secrets", "aliased"}) {
    for (const Json& secret : ListAt(hidden, list)) AddSecret(secret);
  }
  RecallAliases(ListAt(hidden, "aliased"));
  return ListAt(hidden, "command");
}

}  // namespace cleave
