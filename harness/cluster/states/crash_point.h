// The directories that a crash at one point of a recording can leave.
//
// The disk has decided what is durable. Of the rest, a power loss keeps what UnsyncedFile and
// UnsyncedNames may keep: the older names, the older sizes of each file, and any sectors. A sector
// may also have a content that it had in between.
#pragma once

#include "harness/cluster/states/recording.h"

namespace cleave {

/// A call, or the sectors of a write that these bytes touch. If they were appended, the file ends
/// before them.
struct LostPart {
  size_t call;
  ByteRange bytes = {};

  bool IsWhole() const { return bytes.begin == 0 && bytes.end == ByteRange().end; }
};
/// Sorted by the calls.
using Loss = std::vector<LostPart>;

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

  /// A lost name takes all later names along, and on ext4 all later sizes. A lost size takes the
  /// later sizes of its file.
  /// `all` gets the loss together with those. Calls that are not pending are not lost.
  FileTree Leave(const Loss& loss, Loss* all = nullptr) const;
  /// Nothing is lost, and the file has the bytes that programs see at a later point.
  FileTree WithLaterBytes(FileId file, size_t later) const;

 private:
  using Names = std::map<NameInFolder, FileId>;  // kNoFile: removed
  using Nodes = std::map<FileId, FileTree>;

  void Rename(const LoggedCall& call, Names* names) const;
  Names NamesAfter(const Loss& loss, Loss* all) const;
  /// The first lost name, if the rules have a journal; otherwise Recording::kNever.
  size_t EndOfJournal(const Loss& loss) const;
  TreeNode DurableNode(FileId id) const;
  FileTree FileAfter(FileId id, const Loss& loss, Loss* all) const;
  FileTree Build(FileId id, const Names& names, const Nodes& damaged) const;

  const Recording& recording_;
  const CrashRules rules_;
  const size_t point_;
  std::vector<size_t> pending_, pending_names_;
  std::map<size_t, off_t> sizes_before_;
  std::map<FileId, std::vector<const Recording::Change*>> changes_;  // that are pending
  Names durable_names_;
  mutable Nodes unharmed_;  // files that lose nothing
};

}  // namespace cleave
