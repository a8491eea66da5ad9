// What a run has left out of the test that was asked for. The judge writes it into results.json as
// "left_out", a night keeps it with each run, and every verdict above a run is qualified by it.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/base/format.h"
#include "harness/base/json.h"

namespace cleave {

/// A fault that a run or a search would have injected on another machine.
struct MissingFault {
  std::string fault;
  std::string cause;      // "this machine lacks FUSE: cannot open /dev/fuse"
  bool required = false;  // it was requested, so there is no pass without it
  auto operator<=>(const MissingFault&) const = default;
};

struct Omissions {
  std::vector<MissingFault> impossible = {};
  std::set<std::string> idle = {};        // requested and possible, but they never took effect
  std::vector<std::string> untried = {};  // of the faults that every store meets
  std::set<std::string> struck = {};      // all that took effect
  bool cut_short = false;                 // its clients stopped at a violation
  double seconds = 0, planned = 0;        // after the ballast and the warm-up; 0: unknown
  std::set<std::string> paths = {};       // the rare paths that the store took, such as "snapshot"
  std::set<std::string> implied = {};     // the consistency models that its promise includes
  std::map<std::string, std::set<std::string>> served = {};  // for each function, on which nodes
  bool strict = false;                                       // a strict power loss took effect
};

inline constexpr char kNoPassWithoutFault[] =
    "A requested fault is missing, so that is no pass. To test without it, name the others.";

/// As the subject of an Unchecked.
inline std::string SubjectOfFault(const std::string& fault) {
  return Format("the fault {}", fault);
}

/// The cause for a reason of WhyMachineLacks, without its remedy.
std::string LackOfMachine(const std::string& why);
/// One line for each cause: "Left out: power-loss, disk-full, because this machine lacks …".
std::vector<std::string> WordsOfMissing(const std::vector<MissingFault>& faults);

Json ToJson(const std::vector<MissingFault>& faults);
std::vector<MissingFault> MissingFaultsFromJson(const Json& json);
Json ToJson(const Omissions& omissions);
/// Nothing for null, because earlier releases did not record it.
std::optional<Omissions> OmissionsFromJson(const Json& json);

}  // namespace cleave
