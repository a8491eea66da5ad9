// What the agent has done to its machine and the kernel does not undo at the agent's death.
// The supervisor replays the journal whenever the worker ends. If both are killed, the next agent
// on the machine does. Entries from before a reboot are dropped.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "harness/base/json.h"

namespace cleave {

class UndoJournal {
 public:
  explicit UndoJournal(const std::filesystem::path& folder) : file_(folder / "undo.json") {}

  /// Call it before the deed. Replaces the entry of this kind: see the table in undo_journal.cc.
  void Record(const std::string& kind, Json details);
  void Forget(const std::string& kind);
  /// Undoes all entries, the newest first, and returns what it did in words. Keeps those that fail,
  /// and then throws.
  std::vector<std::string> Replay();

 private:
  Json Read() const;
  void Write(const Json& entries) const;

  std::filesystem::path file_;
};

}  // namespace cleave
