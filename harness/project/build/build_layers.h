// Shows a build to the nodes of a local cluster. Use all of this inside a run's namespaces.
#pragma once

#include "harness/cluster/local_cluster.h"
#include "harness/project/build/build.h"

namespace cleave {

/// The cluster of a test, a dry run or a restart. Its nodes see the frozen project, the script's
/// files and the replaced files. Without `options.files`, they get the build's private files. The
/// build must outlive the cluster. Throws ScriptFailure, and whatever MakeLocalCluster throws.
/// What the controller writes into the folder `lasting` stays, although the files are protected.
std::shared_ptr<Cluster> MakeClusterOfBuild(asio::io_context& io, const Build& build,
                                            LocalClusterOptions options,
                                            const std::filesystem::path& lasting = {});

/// A new folder with a file system of its own, because an overlay refuses a layer that lies inside
/// another one.
class MemoryFolder {
 public:
  explicit MemoryFolder(const std::filesystem::path& path);
  ~MemoryFolder();
  MemoryFolder(const MemoryFolder&) = delete;
  MemoryFolder& operator=(const MemoryFolder&) = delete;

  const std::filesystem::path& path() const { return path_; }
  /// Makes it read-only.
  void Seal() const;

 private:
  std::filesystem::path path_;
};

/// While it lives, views show the frozen project, with the files that the build replaces.
class FrozenLayer {
 public:
  /// Does nothing for a build without private files.
  FrozenLayer(const Build& build, const std::filesystem::path& run);
  ~FrozenLayer();
  FrozenLayer(const FrozenLayer&) = delete;
  FrozenLayer& operator=(const FrozenLayer&) = delete;

 private:
  std::optional<MemoryFolder> root_;
};

}  // namespace cleave
