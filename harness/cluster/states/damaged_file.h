// Gives a file the changes that a crash has kept, in their order.
#pragma once

#include "harness/cluster/states/loss.h"
#include "harness/cluster/states/recording.h"

namespace cleave {

class DamagedFile {
 public:
  /// `bytes` has what is durable. The disk writes `sector` bytes as a whole.
  DamagedFile(FileBytes* bytes, CrashRules rules, off_t sector);

  /// Whether a size was lost, and with it all later ones.
  bool stuck() const { return stuck_; }
  void LoseLaterSizes() { stuck_ = true; }

  /// `zeros`: if it is lost, the rest of the page in which it cuts the file is zeroed all the same.
  void Resize(const Recording::Change& change, bool lost, bool zeros);
  /// `sized`: the journal has a later size, so whatever is lost reads as zeros. `failed`: only the
  /// size can reach the disk.
  void Write(const Recording::Change& change, std::span<const LostPart> lost, bool sized,
             bool failed);

 private:
  void Keep(const Recording::Change& change, ByteRange range);

  FileBytes& bytes_;
  const bool ext4_;
  const off_t sector_;
  off_t written_;  // from here on, the disk had no data of the file
  bool stuck_ = false;
  off_t lost_cut_ = ByteRange().end;  // later writes beyond it went to blocks that the file lacks
};

}  // namespace cleave
