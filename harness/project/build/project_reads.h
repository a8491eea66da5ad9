// Observes which files of the user's project a run opens. A file of settings thus belongs to the
// build, and a licence beside it does not.
#pragma once

#include "harness/project/build/build.h"
#include "harness/project/build/folder_watch.h"

namespace cleave {

class ProjectReads {
 public:
  /// The build must have a project, whose folder is `top`. Make it before any server starts.
  ProjectReads(const Build& build, const std::filesystem::path& top);

  /// With private files, call it before the first program of a node or of the clients starts.
  void WatchView(const std::string& view);
  /// Takes the kernel's events, of which it keeps only a limited number.
  const std::set<std::filesystem::path>& Opened();
  /// Without private files, only the time tells a server's files from a client's.
  void ClientsBegin();
  /// The opened files that a node or the start script is known to have opened.
  std::set<std::filesystem::path> OfServers();
  /// Of the opened files that nobody has written since `began`, in nanoseconds since 1970.
  std::map<std::string, std::string> Hashes(int64_t began);
  /// The opened files of which the start script's record lacks the content.
  std::set<std::string> Lacked();
  /// False if it may have missed a file.
  bool complete() const { return watch_.complete(); }
  /// The symbolic links that the run may have followed, each with its real path. No watch hears of
  /// a link, so these are all that lead to an opened file, or out of the project.
  std::map<std::string, std::string> Links();

 private:
  const Build& build_;
  std::vector<std::filesystem::path> folders_;
  std::set<std::string> views_;
  FolderWatch watch_;
  std::set<std::filesystem::path> opened_, of_start_;
  std::set<std::filesystem::path> emptied_folders_;  // watched only for Lacked
  std::set<std::string> lacked_;
  std::map<std::string, std::string> inner_links_, outer_links_;
};

}  // namespace cleave
