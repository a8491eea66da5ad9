// See undo_journal.h.
#include "harness/cluster/remote/agent/undo_journal.h"

#include <fstream>
#include <map>

#include "harness/base/format.h"
#include "harness/base/read_file.h"
#include "harness/base/user_json.h"
#include "harness/base/words.h"
#include "harness/base/write_file.h"
#include "harness/cluster/remote/agent/pod/container_cgroup.h"
#include "harness/cluster/remote/agent/running_store.h"

namespace cleave {
namespace {

/// Must be harmless if the deed was never done. Returns what it did; "": nothing was left.
using Undo = std::string (*)(const Json& details);

Undo UndoOf(const std::string& kind) {
  const std::map<std::string, Undo> kinds = {{"pause", ContinueStore},
                                             {"cpu", ContinueStore},
                                             {"kill", RestartStore},
                                             {"freeze", ThawContainer}};
  if (!kinds.contains(kind)) throw std::runtime_error("another version of Cleave did it");
  return kinds.at(kind);
}

std::string JournalBoot() {
  std::string id;
  std::ifstream("/proc/sys/kernel/random/boot_id") >> id;
  return id;
}

}  // namespace

Json UndoJournal::Read() const {
  // A crash of the machine may leave an empty file.
  if (!std::filesystem::exists(file_) || std::filesystem::is_empty(file_)) return Json::object();
  const Json journal = ParseUserJson(ContentOfFile(file_), file_);
  return journal.value("boot", "") == JournalBoot() ? journal.at("entries") : Json::object();
}

void UndoJournal::Write(const Json& entries) const {
  ReplaceFile(file_, DumpJson({{"version", 1}, {"boot", JournalBoot()}, {"entries", entries}}));
}

void UndoJournal::Record(const std::string& kind, Json details) {
  Json entries = Read();
  entries[kind] = std::move(details);
  Write(entries);
}

void UndoJournal::Forget(const std::string& kind) {
  Json entries = Read();
  if (entries.erase(kind) > 0) Write(entries);
}

std::vector<std::string> UndoJournal::Replay() {
  const Json entries = Read();
  std::vector<std::string> done, failures;
  for (auto entry = entries.rbegin(); entry != entries.rend(); ++entry) {
    try {
      const std::string words = UndoOf(entry.key())(*entry);
      if (!words.empty()) done.push_back(words);
      Forget(entry.key());
    } catch (const std::exception& error) {
      failures.push_back(Format("cannot undo {}: {}", entry.key(), error.what()));
    }
  }
  if (!failures.empty()) throw std::runtime_error(Join(failures, "; "));
  return done;
}

}  // namespace cleave
