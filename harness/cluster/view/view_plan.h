// Decides how each folder of the machine appears in a node's view.
//
// A private folder gets an overlay whose upper layer lies on the node's disk. The kernel refuses
// that for a folder with a mount below it, and on some machines for all. Such a folder is rebuilt:
// a folder of the node's disk takes its place, and each of its entries is decided by itself.
//
// Invariant: only kShared lets a write reach a file of the user's.
#pragma once

#include <filesystem>
#include <map>
#include <set>

#include "harness/run/nodes/private_files.h"

namespace cleave {

struct ViewPlan {
  enum Way : uint8_t {
    kOverlay,   // copy-on-write
    kRebuilt,   // a folder of the node's disk is mounted here
    kCopied,    // a file, a link or a folder without its entries, in a rebuilt folder
    kReadOnly,  // the real one
    kSealed,    // the real folder, read-only and without its sockets
    kShared,    // the real one, writable
    kRunLink,   // a link to kRunInView
    kHidden,    // absent
  };

  std::filesystem::path run, made;            // see PrivateFiles
  std::map<std::filesystem::path, Way> ways;  // a folder sorts before what is in it
  std::set<std::filesystem::path> folders;    // that the node's disk has from the start
  std::set<std::filesystem::path> needed;     // the view is useless unless these are writable
  ViewRecord record;
  bool is_volatile = false;  // No disk fault hits the view, so it need not sync anything.

  /// The entry of `ways` that is nearest above the path, or is the path; or ways.end().
  std::map<std::filesystem::path, Way>::const_iterator Above(std::filesystem::path path) const;
  /// Whether the user's file of this path, if there is one, shows through an overlay.
  bool Overlays(const std::filesystem::path& path) const;
  /// What a node finds at this path, unless it is hidden: the start script's file, or else the
  /// frozen one, or else the user's.
  std::filesystem::path SourceOf(const std::filesystem::path& path) const;
};

/// The file or folder that a layer has under this whole path; empty if either does not exist.
std::filesystem::path CopyInLayer(const std::filesystem::path& layer,
                                  const std::filesystem::path& path);

/// Looks at the machine's files, and changes nothing. Throws std::runtime_error if the paths
/// contradict each other.
ViewPlan PlanView(const PrivateFiles& files, const std::filesystem::path& run, bool overlays);

/// Those of the calling thread's namespace.
std::set<std::filesystem::path> MountPoints();

}  // namespace cleave
