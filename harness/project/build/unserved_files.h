// Records which files of a run's build no server has run.
#pragma once

#include "harness/project/build/code_files.h"
#include "harness/project/build/key_sides.h"

namespace cleave {

struct ServedFiles {
  const std::filesystem::path &target_file, &bin;  // `bin` is empty without --bin
  const KeySides& keys;
  CodeFiles of_servers;
};

/// `test` is test.json with its "build", which gets "unserved" and "store-keys". The code
/// among those files also goes into "test_files", so that an edit of it prevents a "fixed". A
/// client in --bin is the store's own tool, and changes with each build.
void RecordUnservedFiles(const ServedFiles& served, Json* test);

}  // namespace cleave
