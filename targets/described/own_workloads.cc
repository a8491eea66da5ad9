// See own_workloads.h.
#include "targets/described/own_workloads.h"

namespace cleave {

std::map<std::string, std::filesystem::path> ReadOwnWorkloads(const DescriptionReader& in,
                                                              const std::filesystem::path& file) {
  std::map<std::string, std::filesystem::path> workloads;
  const Json* list = in.Find("workloads");
  if (list == nullptr) return workloads;
  const std::string what = R"(a list of files with different names, e.g. ["orders.py"])";
  for (const std::string& word : in.Words("workloads", what, *list)) {
    const std::filesystem::path path = file.parent_path() / word;
    if (!workloads.emplace(path.stem(), path).second) in.Expect("workloads", what, *list);
  }
  return workloads;
}

std::map<std::string, std::filesystem::path> OwnWorkloadsOf(const TargetInfo& target) {
  // A piped description has a path that cannot be read again, and then it lists none.
  if (std::error_code none; !is_regular_file(target.file, none)) return {};
  const Json json = ReadDescriptionFile(target.file);
  return ReadOwnWorkloads(DescriptionReader(target.file, json), target.file);
}

bool HasDescribedClient(const TargetInfo& target) {
  return ReadDescriptionFile(target.file).contains("client");
}

bool HasBuiltInClient(const TargetInfo& target) {
  if (std::error_code none; !is_regular_file(target.file, none)) return target.file.empty();
  const Json client = ReadDescriptionFile(target.file).value("client", Json());
  return client.is_string() || client.is_object();
}

}  // namespace cleave
