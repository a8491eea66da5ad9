// See clock_change.h.
#include "nemesis/clock/clock_change.h"

#include <algorithm>
#include <cmath>

#include "harness/base/words.h"
#include "nemesis/choice.h"

namespace cleave {
namespace {

constexpr double kNanoseconds = 1e6;  // in a millisecond

/// A number that describes a change. It is chosen between `low` and `high`, each order of magnitude
/// as often as the others; `either` also chooses the negative number. A schedule may set it to
/// anything between `least` and `most`.
struct Figure {
  std::string name;
  double low, high;
  bool either;
  double least, most;
};

struct Change {
  std::string name;
  std::vector<Figure> figures;
};

const std::vector<Change>& Changes() {
  constexpr double kYear = 365.0 * 24 * 3600 * 1000;
  static const Figure kAhead = {"ms", 4, 262'144, false, -kYear, kYear};
  static const std::vector<Change> kChanges = {
      {"jump", {kAhead}},
      {"backwards", {{"ms", 4, 262'144, false, 0, kYear}}},
      {"strobe", {kAhead, {"period-ms", 1, 1024, false, 1, 60'000}}},
      {"drift", {{"ppm", 10'000, 500'000, true, -999'999, 10'000'000}}},
  };
  return kChanges;
}

const Change& FindChange(const Json& name) {
  for (const Change& change : Changes()) {
    if (name == change.name) return change;
  }
  throw FaultError("there is no change " + DumpJson(name) + " of a clock: " + Join(ClockChanges()));
}

double Draw(const Figure& figure, Random& random) {
  const double size = figure.low * std::pow(figure.high / figure.low, random.Unit());
  return std::round(figure.either && random.Chance(0.5) ? -size : size);
}

void RequireInRange(const Figure& figure, const Json& value) {
  if (value.is_number() && value.get<double>() >= figure.least &&
      value.get<double>() <= figure.most) {
    return;
  }
  throw FaultError("\"" + figure.name + "\" must be a number from " +
                   DumpJson(static_cast<int64_t>(figure.least)) + " to " +
                   DumpJson(static_cast<int64_t>(figure.most)) + ", not " + DumpJson(value));
}

}  // namespace

std::vector<std::string> ClockChanges() {
  std::vector<std::string> names;
  for (const Change& change : Changes()) names.push_back(change.name);
  return names;
}

Json TakeClockChange(Json* parameters) {
  RequireMembers(*parameters, {"shape", "nodes", "instead-of", "change", "ms", "period-ms", "ppm"});
  Json change = Json::object();
  for (const char* member : {"change", "ms", "period-ms", "ppm"}) {
    Json value = TakeMember(member, parameters);
    if (!value.is_null()) change[member] = std::move(value);
  }
  const std::vector<std::string> names = ClockChanges();
  const auto shape = parameters->find("shape");
  if (shape != parameters->end() && shape->is_string() &&
      std::count(names.begin(), names.end(), shape->get<std::string>()) > 0) {
    change["change"] = *shape;
    parameters->erase("shape");
  }
  return change;
}

Json CompleteClockChange(Json change, Random& random) {
  if (!change.contains("change")) {
    change["change"] = Changes()[random.Below(Changes().size())].name;
  }
  const Change& chosen = FindChange(change["change"]);
  std::vector<std::string> known = {"change"};
  for (const Figure& figure : chosen.figures) {
    known.push_back(figure.name);
    if (!change.contains(figure.name)) {
      change[figure.name] = static_cast<int64_t>(Draw(figure, random));
    }
    RequireInRange(figure, change[figure.name]);
  }
  for (const auto& [member, value] : change.items()) {
    if (std::count(known.begin(), known.end(), member) > 0) continue;
    throw FaultError("the change " + chosen.name + " has no \"" + member + "\", only " +
                     Join({known.begin() + 1, known.end()}));
  }
  return change;
}

ClockShift ClockShiftOf(const Json& parameters) {
  const auto number = [&](const char* member) { return parameters.value(member, 0.0); };
  const double sign = parameters["change"] == "backwards" ? -1 : 1;
  ClockShift shift;
  shift.offset = std::llround(sign * number("ms") * kNanoseconds);
  shift.drift = std::llround(number("ppm"));
  shift.period = std::llround(number("period-ms") * kNanoseconds);
  return shift;
}

}  // namespace cleave
