// The directories that a crash at one point of a recording can leave.
//
// The disk has decided what is durable. Of the rest, a power loss keeps any sectors, and the older
// sizes of each file. A sector may also have a content that it had in between. ext4 keeps the older
// part of its journal, which has names, truncations and holes. The strict rules keep any names that
// do not build on a lost one.
#pragma once

#include <set>

#include "harness/cluster/states/loss.h"
#include "harness/cluster/states/recording.h"

namespace cleave {

class CrashPoint {
 public:
  /// The recording must outlive this.
  CrashPoint(const Recording& recording, CrashRules rules, size_t point);

  const Recording& recording() const { return recording_; }
  CrashRules rules() const { return rules_; }
  /// The calls that the crash can lose, the oldest first.
  const std::vector<size_t>& pending() const { return pending_; }
  /// The size of the file before a pending write.
  off_t SizeBefore(size_t call) const { return sizes_before_.at(call); }
  /// The loss of these calls can leave zeros.
  bool Appends(size_t call) const;
  bool CutsWithinPage(size_t call) const;
  /// Whether a file that this call has moved can have both of its names.
  bool MayKeepOldName(size_t call) const;
  /// Whether the call is lost or kept as a whole, and takes all later ones of the journal along.
  bool InJournal(size_t call) const;

  /// A lost size takes the later sizes of its file along, and a lost name those that build on it.
  /// `all` gets the loss together with those. Calls that are not pending are not lost.
  FileTree Leave(const Loss& loss, Loss* all = nullptr) const;
  /// Nothing is lost, and the file has these bytes.
  FileTree WithBytes(FileId file, const FileBytes& bytes) const;

 private:
  using Names = std::map<NameInFolder, FileId>;  // kNoFile: removed
  using Nodes = std::map<FileId, FileTree>;

  void Rename(const LoggedCall& call, Names* names) const;
  /// `end` is the first lost call of the journal, or Recording::kNever.
  Names NamesAfter(const Loss& loss, size_t end, Loss* all) const;
  TreeNode DurableNode(FileId id) const;
  /// On ext4, the sizes of the file before this call are on the disk.
  size_t SizedUntil(FileId id, size_t end) const;
  FileTree FileAfter(FileId id, const Loss& loss, size_t end, Loss* all) const;
  FileTree Build(FileId id, const Names& names, const Nodes& damaged) const;

  const Recording& recording_;
  const CrashRules rules_;
  const size_t point_;
  const size_t committed_;  // calls
  std::vector<size_t> pending_, pending_names_;
  std::map<size_t, off_t> sizes_before_;
  std::map<FileId, std::vector<const Recording::Change*>> changes_;  // that no sync has saved
  std::set<std::pair<FileId, size_t>> syncs_;
  Names durable_names_;
  mutable Nodes unharmed_;  // files that lose nothing
};

}  // namespace cleave
