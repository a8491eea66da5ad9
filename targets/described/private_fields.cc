// The paths are only read here. harness/cluster/view compares them with the machine's files.
#include "targets/described/private_fields.h"

#include <pwd.h>
#include <unistd.h>

#include "harness/base/environment.h"
#include "harness/base/folders.h"
#include "harness/base/unprivileged.h"
#include "harness/run/nodes/kernel_settings.h"

namespace cleave {
namespace {

std::vector<std::filesystem::path> ReadViewPaths(const DescriptionReader& in, const char* field,
                                                 const ViewRecord& names) {
  std::vector<std::filesystem::path> paths;
  for (const std::string& text : in.Texts(field)) {
    const bool other_home = text.starts_with('~') && !LiesIn(text, "~");
    if (text.empty() || other_home || !PlaceholdersIn(text).empty()) {
      in.Expect(field, R"(paths without placeholders, e.g. ["data/", "~/.kv", "/tmp/kv-#"])", text);
    }
    paths.push_back(names.PathOf(text).lexically_normal());
  }
  return paths;
}

}  // namespace

std::filesystem::path HomeOfUser() {
  // The first call comes before the user namespace, in which everybody is root.
  static const uid_t kUser = getuid();
  const std::string home = EnvironmentVariable("HOME");
  if (home.starts_with('/')) return (std::filesystem::path(home) / "").parent_path();
  const passwd* const account = getpwuid(kUser);
  return account != nullptr ? account->pw_dir : "/nonexistent";
}

std::vector<std::filesystem::path> SharedPathsOfFile(const std::filesystem::path& file,
                                                     const Json& json) {
  const ViewRecord names = {file.parent_path(), HomeOfUser()};
  return ReadViewPaths(DescriptionReader(file, json), "shared_paths", names);
}

void ReadPrivateFields(const DescriptionReader& in, UserDescription* out) {
  if (in.Flag("as_user") && !in.Flag("not_root")) out->environment[kAsUserVariable] = "1";
  if (in.Flag("tunes_kernel")) out->environment[kTunesKernelVariable] = "1";
  if (in.Find("env_file") != nullptr) {
    for (const auto& [name, value] : in.EnvFile())
      out->environment.emplace(name, WithoutPlaceholders(value));
  }
  if (!in.Flag("private_files")) {
    for (const std::string field : {"data_paths", "clients_see_node_files"}) {
      if (in.Find(field) != nullptr) in.Fail('"' + field + R"(" needs "private_files": true)");
    }
    SharedPathsOfFile(out->file, in.json());
    return;
  }
  if (out->start.empty()) in.Fail(R"("private_files" is for a file with "start")");
  const ViewRecord names = {out->file.parent_path(), HomeOfUser()};
  out->private_files = {names.folder, names.home, ReadViewPaths(in, "data_paths", names),
                        ReadViewPaths(in, "shared_paths", names)};
  out->clients_see_node_files = in.Flag("clients_see_node_files");
  out->private_tmp = false;  // An empty /tmp at each start would not be on the node's disk.
}

}  // namespace cleave
