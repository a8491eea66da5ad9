// One service of a Compose file, in the one form that the rest of `init` needs.
#pragma once

#include <filesystem>
#include <map>
#include <string>
#include <vector>

#include "harness/base/json_reader.h"
#include "harness/commands/init/stack/variable_marks.h"

namespace cleave {

/// The command, the variables and the port have marks in place of the user's values.
struct ComposeService {
  std::string name, image;
  std::vector<std::string> command = {};  // with its entry point, also from the Dockerfile
  bool built = false;
  std::map<std::string, std::string> environment = {};
  std::vector<std::string> from_caller = {};  // variables that it lists without a value
  std::vector<std::filesystem::path> env_files = {};
  std::filesystem::path folder = {};  // on this machine, in place of its working directory
  /// For paths in the container, those on this machine.
  std::map<std::string, std::filesystem::path> mounts = {};
  /// For paths on this machine that come from variables, the texts with their marks.
  std::map<std::filesystem::path, std::string> marked_paths = {};
  std::string port = {};
  int replicas = 1;
  bool restarts = false;
  std::vector<std::string> needs = {}, needs_completed = {};  // other services
  std::vector<std::string> unused = {};                       // keys that have no effect here
};

/// `folder` is that of the file. Throws UsageError for a key that Cleave cannot do without.
ComposeService ReadComposeService(const JsonReader& file, const std::string& name,
                                  const std::filesystem::path& folder, const VariableMarks& marks);

}  // namespace cleave
