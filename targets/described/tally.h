// Counts what the clients of a run did wrong. The counts are reported at the end of the run, and a
// run whose clients are hopeless is ended early.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

namespace cleave {

struct ClientTally {
  int64_t answered = 0;   // correct answers
  int64_t silent = 0;     // operations without an answer, while a program had not answered any yet
  int64_t late = 0;       // answers after the time of their operation: ignored
  int64_t repeated = 0;   // second answers: ignored
  int64_t overruled = 0;  // fail with an indefinite code, taken as info
  int64_t nonsense = 0;
  int64_t ended = 0;                    // the process ended during an operation
  int64_t ended_after_fault = 0;        // of these: it may have found its server down
  bool ignored_request = false;         // a program read one and was silent, before any fault
  std::string last_nonsense, last_end;  // as text
  std::string command;                  // of the last program that did something wrong
  std::filesystem::path log;            // has its errors
  bool hopeless = false;                // this has ended the run

  /// Throws EnvironmentError after 20 wrong answers when no answer was ever correct, and after 20
  /// nonsense answers when they are a tenth of the correct ones. An end after the first fault is
  /// no wrong answer, because a program may connect as it starts.
  void ThrowIfHopeless();
  /// Throws EnvironmentError if no client has ever answered. Call it when a program has had enough
  /// time for its first answer. As soon as one client has answered, silence is the store's. So is
  /// a silence that began after the first fault.
  void ThrowIfSilent();
  /// One line for each kind of mistake that occurred; none if the run's error says it already.
  std::vector<std::string> Warnings() const;

 private:
  [[noreturn]] void Throw(const std::string& what);
  std::string Silence() const;
  /// The program's command and the end of its errors, each on a line of its own.
  std::string Program() const;
};

}  // namespace cleave
