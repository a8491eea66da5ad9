// See findings.h.
#include "targets/connect/findings.h"

#include <algorithm>
#include <iomanip>
#include <sstream>

#include "harness/base/format.h"
#include "harness/base/split.h"
#include "harness/base/words.h"

namespace cleave {
namespace {

/// In the order of Hazard.
constexpr const char* kHazardNames[] = {"publication", "change-capture", "replica", "room",
                                        "kubernetes"};

std::string NameOfHazard(Hazard hazard) { return kHazardNames[static_cast<size_t>(hazard)]; }

}  // namespace

StoreFindings::StoreFindings(const std::string& allowed) {
  const std::vector<std::string> known(std::begin(kHazardNames), std::end(kHazardNames));
  for (const std::string& name : SplitAt(allowed, ',')) {
    if (!std::ranges::contains(known, name)) {
      throw std::runtime_error(Format("?allow= has an {}", UnknownWord("hazard", name, known)));
    }
    allowed_.push_back(name);
  }
}

void StoreFindings::Notice(const std::string& action) {
  if (!std::ranges::contains(noticed_, action)) noticed_.push_back(action);
}

bool StoreFindings::Allows(Hazard hazard) const {
  return std::ranges::contains(allowed_, NameOfHazard(hazard));
}

void StoreFindings::Refuse(Hazard hazard, const std::string& harm, const std::string& remedy) {
  if (Allows(hazard)) return Notice(Format("go on although {}", harm));
  throw StoreRefused(
      Format("{}\n  {}\n  if you know that it does no harm, add ?allow={} to the URL", harm, remedy,
             NameOfHazard(hazard)));
}

bool StoreFindings::Holds(const SafetyAnswer& answer, const SafetyCheck& check) {
  if (answer.kind() == SafetyAnswer::Kind::kCannotTell) LeaveOpen(answer, check);
  return answer.kind() == SafetyAnswer::Kind::kYes;
}

void StoreFindings::LeaveOpen(const SafetyAnswer& answer, const SafetyCheck& check) {
  if (std::ranges::contains(open_, check.whether, &OpenQuestion::whether)) return;
  open_.push_back({check.whether, answer.why(), check.risk, check.remedy});
}

int64_t DataRoom::Needed() const { return std::min(int64_t{256} << 20, limit / 2); }

std::string DataRoom::Words() const {
  constexpr double kMebibyte = 1 << 20;
  std::ostringstream words;
  words << std::fixed << std::setprecision(1) << static_cast<double>(used) / kMebibyte << " of the "
        << static_cast<double>(limit) / kMebibyte << " MiB of its " << name << " are used";
  return words.str();
}

}  // namespace cleave
