// See anomaly_context.h.
#include "harness/record/anomaly_context.h"

#include <algorithm>

#include "harness/base/json_at.h"

namespace cleave {
namespace {

constexpr std::pair<const char*, AnomalyContext::Names AnomalyContext::*> kListsOfContext[] = {
    {"faults", &AnomalyContext::faults},          {"near", &AnomalyContext::near},
    {"requests", &AnomalyContext::requests},      {"nodes", &AnomalyContext::nodes},
    {"functions", &AnomalyContext::functions},    {"frames", &AnomalyContext::frames},
    {"ingredients", &AnomalyContext::ingredients}};
constexpr std::pair<const char*, std::string AnomalyContext::*> kTextsOfContext[] = {
    {"follows", &AnomalyContext::follows},
    {"ending", &AnomalyContext::ending},
    {"last-line", &AnomalyContext::last_line}};
/// In the order of AnomalyContext::Fate.
constexpr std::string_view kNamesOfFates[] = {"never seen", "not read", "vanished", "on one node"};

}  // namespace

AnomalyContext ContextOf(const Json& needs) {
  AnomalyContext context;
  if (!needs.is_object()) return context;
  for (const auto& [key, list] : kListsOfContext) {
    if (!needs.contains(key)) continue;
    std::vector<std::string>& names = (context.*list).emplace();
    for (const Json& name : ListAt(needs, key)) {
      if (name.is_string()) names.push_back(name);
    }
  }
  for (const auto& [key, text] : kTextsOfContext) context.*text = TextAt(needs, key);
  const auto* const fate = std::ranges::find(kNamesOfFates, TextAt(needs, "fate"));
  if (fate != std::end(kNamesOfFates))
    context.fate = static_cast<AnomalyContext::Fate>(fate - std::begin(kNamesOfFates));
  for (const Json& stored : ListAt(needs, "places")) {
    FaultsByPlace faults;
    for (const auto& place : stored.items()) {
      std::set<std::string>& names = faults[place.key()];
      for (const Json& name : place.value()) {
        if (name.is_string()) names.insert(name.get<std::string>());
      }
    }
    context.places.insert(std::move(faults));
  }
  return context;
}

void AddContext(const AnomalyContext& context, Json* needs) {
  for (const auto& [key, list] : kListsOfContext) {
    if (context.*list) (*needs)[key] = NamesOrNone(context.*list);
  }
  for (const auto& [key, text] : kTextsOfContext) {
    if (!(context.*text).empty()) (*needs)[key] = context.*text;
  }
  if (!context.places.empty()) (*needs)["places"] = context.places;
  if (context.fate) (*needs)["fate"] = kNamesOfFates[static_cast<size_t>(*context.fate)];
}

}  // namespace cleave
