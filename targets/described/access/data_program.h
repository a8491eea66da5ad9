// Runs what a target file has for a run's data in a running store. It needs no nodes, so it also
// serves the plan and `cleave heal`. docs/target-files.md has the protocol of "data".
#pragma once

#include <chrono>
#include <string>
#include <vector>

#include "targets/connect/leftover.h"
#include "targets/described/described_commands.h"
#include "targets/described/description.h"

namespace cleave {

inline constexpr std::chrono::seconds kDataTime{60};

/// A step that takes several calls.
struct DataRounds {
  std::string cursor;  // where the next call goes on
  bool done = false;
};

/// Each coroutine gets the placeholders of a server, and throws StoreError.
class DataProgram {
 public:
  /// Throws if the target is not installed.
  DataProgram(UserDescription file, const TargetOptions& options);

  /// Parses the user's files of settings, and connects to nothing.
  asio::awaitable<void> Read(Placeholders server) const;
  /// Logs in and writes nothing. Returns what the plan says of it.
  asio::awaitable<std::vector<std::string>> Check(Placeholders server) const;
  asio::awaitable<void> Create(Placeholders server, std::string owner) const;
  /// Whether the server shows what Create has made.
  asio::awaitable<bool> Shows(Placeholders server) const;
  /// Some of the runs whose names follow `base`, without Leftover::words.
  asio::awaitable<std::vector<Leftover>> List(Placeholders server, std::string base,
                                              DataRounds* rounds) const;
  /// Returns true once nothing is left. It runs "cleanup" if the file has no "data".
  asio::awaitable<bool> Drop(Placeholders server, DataRounds* rounds) const;

 private:
  /// Returns the lines of the output that are JSON objects.
  asio::awaitable<std::vector<Json>> Run(std::string step, Placeholders server) const;
  /// After an error, `rounds` is as it was.
  asio::awaitable<std::vector<Json>> RunRound(std::string step, Placeholders server,
                                              DataRounds* rounds) const;

  const UserDescription file_;
  DescribedCommands commands_;
};

}  // namespace cleave
