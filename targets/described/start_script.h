// The key "script" of a target file. harness/project/script runs the script, and gives each run
// a launcher for each node, and one for the script's calls. These become "start" and "setup".
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/base/json_reader.h"

namespace cleave {

/// An option or a variable that only a node's first start gets.
struct FirstOption {
  std::string name;        // up to any =
  bool has_value = false;  // in the next word
  bool operator==(const FirstOption&) const = default;

  /// As "first" has it: "--bootstrap" or "--join VALUE".
  std::string Text() const { return has_value ? name + " VALUE" : name; }
};
using FirstOptions = std::vector<FirstOption>;

inline std::string NameOfOption(const std::string& word) { return word.substr(0, word.find('=')); }

/// How many words from `at` on only a first start gets: 0, 1 or 2.
size_t WordsOfFirstOption(const FirstOptions& first, const std::vector<std::string>& words,
                          size_t at);

struct StartScript {
  std::vector<std::string> lines = {};  // for bash, as if each had a terminal of its own
  bool keeps_data = false;              // a run begins with what the servers have written too
  bool repeats_calls = true;
  FirstOptions first = {};
  std::vector<std::string> may_fail = {};  // programs whose failure leaves no old build behind
};

/// In a run's folder. It has the launchers: one with each node's name, and kCallsLauncher.
inline constexpr const char *kScriptFolder = "script-files", *kCallsLauncher = "calls";

/// Nothing if the file has no "script". Throws UsageError.
std::optional<StartScript> ReadStartScript(const JsonReader& file);
/// The file with the launchers as its "start" and "setup".
Json WithLaunchers(const StartScript& script, Json file);

}  // namespace cleave
