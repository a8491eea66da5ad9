// What a target asks of a node's private view of the files, and how reports name the files in it.
// harness/cluster/view makes the view.
#pragma once

#include <filesystem>
#include <functional>
#include <optional>
#include <string>
#include <vector>

namespace cleave {

/// In a node's folder: see ViewRecord.
inline constexpr const char* kViewRecordFile = "private-files.json";

/// All paths are absolute.
struct PrivateFiles {
  std::filesystem::path folder = {};  // in which the commands run
  std::filesystem::path home = {};
  /// These are absent when a run begins. One that ends with a slash is an empty folder. In a name,
  /// # stands for a number, and * for any text.
  std::vector<std::filesystem::path> data = {};
  std::vector<std::filesystem::path> shared = {};  // these stay the real ones
  /// To find out where a server writes: it may write in almost any folder, and nothing is kept.
  bool survey = false;
  /// One view for all nodes and clients, in which they may write wherever the system has no files.
  bool common = false;
  std::filesystem::path earlier_run = {};  // a path that must lead to this run's folder too
  /// What a start script has made, under its whole paths. It shows in front of the user's files,
  /// also at the paths of `data`. The folder must have a file system of its own.
  std::filesystem::path made = {};
  /// Writes the data with which the view of this name begins below `root`, in the same way.
  std::function<void(const std::string& view, const std::filesystem::path& root)> plant_data = {};
};

/// Whether a name fits one part of a path of PrivateFiles::data.
bool NameFitsPattern(std::string_view name, std::string_view pattern);

/// The folders in which programs make temporary files, without symbolic links.
std::vector<std::filesystem::path> TemporaryFolders();

/// The three folders on the disk of a node with a view: {data}, what the node has written elsewhere
/// under its whole path, and the scratch space of the kernel's overlays.
inline constexpr const char *kOwnLayer = "own", *kRootLayer = "root", *kWorkLayer = "work";

/// Where a view has the run's folder. Its usual path is only a link to this one, so that a script
/// which cleans a folder does not descend into the run.
inline constexpr const char* kRunInView = "/run/cleave";

/// Something that a node has made, changed or removed outside {data}.
struct ViewChange {
  enum Kind : uint8_t { kFile, kFolder, kRemoved };

  std::filesystem::path path;  // as the node sees it
  Kind kind = kFile;
  bool existed = false;  // the view had a file or folder of the user's there
  int64_t size = 0;
  int64_t modified = 0;  // nanoseconds since 1970

  bool operator==(const ViewChange&) const = default;
};

/// nodes/NAME/private-files.json of a run.
struct ViewRecord {
  std::string folder = {}, home = {};
  std::vector<std::string> on_disk = {};   // the folders whose changes go to the node's disk
  std::vector<std::string> off_disk = {};  // the exceptions in them
  std::string substitute = {};             // why the view is a copy; "" if it is none
  /// The places where the server has written although the user has files there.
  std::vector<std::string> beside_old_files = {};

  /// Nothing if the node had no view.
  static std::optional<ViewRecord> Read(const std::filesystem::path& log_directory);
  void Write(const std::filesystem::path& log_directory) const;

  bool IsOnDisk(const std::string& path) const;
  /// "data/log" in the folder, "~/.kv/log" in the home, and otherwise the whole path.
  std::string NameOf(const std::string& path) const;
  std::filesystem::path PathOf(const std::string& name) const;
  /// NameOf for a path from the root of the node's disk. A name in {data} begins there.
  std::string NameOfStored(const std::string& stored) const;
};

}  // namespace cleave
