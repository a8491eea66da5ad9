// Keeps a run from changing the user's files, if its target file does not ask for a view for each
// node. The controller itself enters one view, and all its children inherit that. So they share
// their files as they would on the machine, and nothing else in a run has to know of the view.
#pragma once

#include <optional>

#include "harness/base/scoped_fd.h"
#include "harness/cluster/view/file_view.h"

namespace cleave {

class CommonView {
 public:
  /// The calling thread, and the threads that it starts, are in the view until its end. The changes
  /// go to `data`, the run's data folder, or to memory if that is the run itself.
  /// Throws std::runtime_error.
  CommonView(PrivateFiles files, const std::filesystem::path& run,
             const std::filesystem::path& data);
  ~CommonView();

 private:
  ScopedFd outside_;
  std::optional<FileView> view_;
};

}  // namespace cleave
