// See omissions.h.
#include "harness/record/omissions.h"

#include <map>

#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/base/words.h"

namespace cleave {

std::string LackOfMachine(const std::string& why) {
  return Format("this machine lacks {}", why.substr(0, why.find('\n')));
}

std::vector<std::string> WordsOfMissing(const std::vector<MissingFault>& faults) {
  std::map<std::string, std::set<std::string>> by_cause;
  for (const MissingFault& one : faults) by_cause[one.cause].insert(one.fault);
  std::vector<std::string> lines;
  lines.reserve(by_cause.size());
  for (const auto& [cause, names] : by_cause) {
    lines.push_back(Format("Left out: {}, because {}.", Join({names.begin(), names.end()}), cause));
  }
  return lines;
}

Json ToJson(const std::vector<MissingFault>& faults) {
  Json list = Json::array();
  for (const MissingFault& one : faults) {
    list.push_back({{"fault", one.fault}, {"cause", one.cause}, {"required", one.required}});
  }
  return list;
}

std::vector<MissingFault> MissingFaultsFromJson(const Json& json) {
  std::vector<MissingFault> faults;
  if (!json.is_array()) return faults;
  for (const Json& one : json) {
    faults.push_back({TextAt(one, "fault"), TextAt(one, "cause"), At(one, "required") == true});
  }
  return faults;
}

Json ToJson(const Omissions& omissions) {
  Json json = {{"impossible", ToJson(omissions.impossible)},
               {"idle", omissions.idle},
               {"untried", omissions.untried},
               {"struck", omissions.struck},
               {"cut_short", omissions.cut_short},
               {"seconds", omissions.seconds},
               {"planned_seconds", omissions.planned}};
  if (omissions.strict) json["strict_power_loss"] = true;
  if (!omissions.paths.empty()) json["rare_paths"] = omissions.paths;
  if (!omissions.served.empty()) json["served"] = omissions.served;
  if (!omissions.implied.empty()) json["implied_models"] = omissions.implied;
  return json;
}

std::optional<Omissions> OmissionsFromJson(const Json& json) {
  if (!json.is_object()) return std::nullopt;
  const auto read = [&json](const char* key, auto* names) {
    for (const Json& name : ListAt(json, key)) {
      if (name.is_string()) names->insert(names->end(), name.template get<std::string>());
    }
  };
  const auto seconds = [&json](const char* key) {
    return At(json, key).is_number() ? At(json, key).get<double>() : 0;
  };
  Omissions omissions = {MissingFaultsFromJson(At(json, "impossible"))};
  omissions.strict = At(json, "strict_power_loss") == true;
  read("idle", &omissions.idle);
  read("untried", &omissions.untried);
  read("struck", &omissions.struck);
  read("rare_paths", &omissions.paths);
  read("implied_models", &omissions.implied);
  for (const auto& function : At(json, "served").items()) {
    for (const Json& node : function.value()) {
      if (node.is_string()) omissions.served[function.key()].insert(node.get<std::string>());
    }
  }
  omissions.cut_short = At(json, "cut_short") == true;
  omissions.seconds = seconds("seconds");
  omissions.planned = seconds("planned_seconds");
  return omissions;
}

}  // namespace cleave
