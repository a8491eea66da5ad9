// A folder with one night in each subfolder, as --history keeps it. Its link `latest` always
// describes the last command. An earlier night is only a help, so a damaged one gives a warning,
// and never keeps tonight's tests from running.
#pragma once

#include <functional>

#include "harness/commands/suite/night_directory.h"

namespace cleave {

/// Prints each error once.
void WarnOfNight(const std::string& error);
/// The folders that a suite has begun to write, the newest first.
std::vector<std::string> NightsIn(const std::filesystem::path& history);
/// The night to compare with. `suite` may be "" for any. Leaves out one that started at `except`.
std::optional<Night> LastReadableNight(const std::filesystem::path& history,
                                       const std::string& suite, const std::string& except = "");

/// The place of one command in a history. It begins as a night that has not started, so that no old
/// result stands for a command that fails or is killed before its first run.
class HistoryEntry {
 public:
  HistoryEntry(const std::filesystem::path& history, const std::string& suite);

  const std::filesystem::path& path() const { return path_; }
  const std::optional<Night>& earlier() const { return earlier_; }

  /// Takes the place of the suite's last night instead, if `waits` says so of its folder.
  bool Resume(const std::function<bool(const std::filesystem::path&)>& waits);
  /// Records why the command has ended, unless its night has started.
  void Refuse(const std::string& why);

 private:
  void Write() const;

  std::optional<Night> earlier_;
  std::filesystem::path path_;
  Night unstarted_;
};

}  // namespace cleave
