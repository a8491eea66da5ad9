// One service of a Compose file, joined with its Dockerfile. See compose_model.h for a `place`.
#pragma once

#include "harness/commands/init/stack/dockerfile.h"
#include "targets/described/compose_model.h"

namespace cleave {

/// A draft may be committed, so it has no value of the user's variables. Where a Dockerfile uses
/// such a value, its texts have the value's place between two of these.
inline constexpr char kMarkOfPlace = '\1';

struct ComposeService {
  struct Words {
    std::vector<std::string> words;
    std::string place = {};  // if the draft must not have them
  };
  struct File {
    std::filesystem::path source = {};  // on this machine; empty for a text or a volume
    std::string place = {};             // of a text, or of the source or a folder above it
    bool copied = false;                // into the image
    bool named = true;                  // Its path in the container comes from no variable.
  };

  std::string name, place;
  const Json& json;
  bool built = false;
  DockerStage image = {};  // without the variables that Compose overrides
  std::vector<Words> command = {};
  std::map<std::filesystem::path, File> files = {};  // by their paths in the container
  File folder = {};
  std::vector<std::string> unused = {};  // keys, and their like, that have no effect here

  std::vector<std::string> Command() const;
  /// The file on this machine for a path in the container, or else an empty path.
  std::filesystem::path Source(const std::filesystem::path& path) const;
};

/// `folder` is that of the Compose file. Throws UsageError.
ComposeService ReadComposeService(const ComposeModel& model, const std::string& name,
                                  const std::filesystem::path& folder);

}  // namespace cleave
