// See key_sides.h.
#include "harness/project/build/key_sides.h"

#include <set>

#include "harness/base/format.h"
#include "harness/base/json_at.h"

namespace cleave {
namespace {

const std::set<std::string_view> kKeysOfStore = {
    "start", "script", "roles",    "files",      "copy",  "environment", "env_file", "setup",
    "peers", "tuning", "not_root", "from_setup", "ports", "after_start", "as_user",  "stop"};

/// These neither run in a server nor decide a verdict, or the options and conditions of a run
/// already say what has come of them.
// clang-format off
const std::set<std::string_view> kHarmlessKeys = {
    "name", "summary", "hint", "console", "log", "version", "check", "conda", "maven", "packages",
    "install", "releases", "ready", "up", "probe_timeout", "start_timeout", "stop_timeout",
    "start_in_order", "localhost", "private_tmp", "logs_to_output", "cleanup", "connect",
    "settings", "when", "variants", "rare_variants", "workloads", "survives", "avoid", "paths",
    "promises", "nodes", "default_nodes", "nemesis_interval", "differences"};
// clang-format on

/// Removes the rules of "always". A run records each one separately, so adding a rule does not make
/// it a different test.
void EraseRules(Json* json) {
  if (json->is_object()) json->erase("always");
  if (!json->is_structured()) return;
  for (Json& part : *json) EraseRules(&part);
}

}  // namespace

KeySides SidesOfKeys(const Json& description, std::map<std::string, std::string> flags) {
  flags.erase("bin");  // Its files count, wherever they lie.
  for (const auto& setting : At(description, "settings").items()) {
    const Json& usual = setting.value().is_array() ? setting.value().at(0) : setting.value();
    flags.try_emplace(setting.key(),
                      usual.is_string() ? usual.get<std::string>() : DumpJson(usual));
  }
  KeySides sides;
  std::set<std::string> used;
  for (const auto& key : description.items()) {
    if (kHarmlessKeys.contains(key.key())) continue;
    const bool starts = kKeysOfStore.contains(key.key());
    Json& entry = (starts ? sides.store : sides.test)[key.key()] = Json::array({key.value()});
    EraseRules(&entry);
    const std::string text = DumpJson(entry);
    for (const auto& [name, value] : flags) {
      if (!text.contains("{" + name + "}")) continue;
      entry.push_back(Format("{}={}", name, value));
      used.insert(name);
    }
  }
  // A setting without a placeholder, such as the release, chooses the store.
  for (const auto& [name, value] : flags) {
    if (!used.contains(name)) {
      sides.store["settings"].push_back(Format("{}={}", name, value));
    }
  }
  return sides;
}

}  // namespace cleave
