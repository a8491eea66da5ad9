// See start_script.h.
#include "targets/described/start_script.h"

#include <algorithm>

#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/run/nodes/private_files.h"

namespace cleave {
namespace {

void RequireKeysAroundScript(const JsonReader& file, const StartScript& script) {
  for (const std::string key : {"private_files", "localhost"}) {
    if (!file.Flag(key)) file.Fail(R"("script" needs ")" + key + "\": true");
  }
  if (!At(At(file.json(), "ports"), "port").is_array()) {
    file.Fail(R"("script" needs a port for each node, as in "ports": {"port": [9001, 9002]})");
  }
  for (const std::string key : {"start", "single_node"}) {
    if (file.Find(key) != nullptr)
      file.Fail(R"("script" starts the nodes, so remove ")" + key + '"');
  }
  for (const std::string key : {"replace", "join"}) {
    if (!script.keeps_data || file.Find(key) == nullptr) continue;
    file.Fail('"' + key + R"(" needs a node without data, which "keep_data" does not leave)");
  }
  const Json* const setup = file.Find("setup");
  if (setup == nullptr || !script.repeats_calls) return;
  if (!setup->is_array() || setup->empty() || !setup->front().is_string()) {
    file.Fail(R"("setup" must be a command, unless "script" has "repeat_calls": false)");
  }
}

}  // namespace

size_t WordsOfFirstOption(const FirstOptions& first, const std::vector<std::string>& words,
                          size_t at) {
  const auto option = std::ranges::find(first, NameOfOption(words[at]), &FirstOption::name);
  if (option == first.end()) return 0;
  return option->has_value && option->name == words[at] && at + 1 < words.size() ? 2 : 1;
}

std::optional<StartScript> ReadStartScript(const JsonReader& file) {
  if (file.Find("script") == nullptr) return std::nullopt;
  const JsonReader in =
      file.Part("script", file.Object("script", R"(an object, e.g. {"run": "./cluster.sh"})"));
  in.RequireKeys({"run", "keep_data", "repeat_calls", "first", "may_fail"}, {"run"});
  StartScript script = {in.Texts("run"), in.Flag("keep_data"),
                        in.Find("repeat_calls") == nullptr || in.Flag("repeat_calls")};
  if (script.lines.empty() || std::ranges::contains(script.lines, ""))
    in.Expect("run", "a command line, or a list of them", *in.Find("run"));
  for (const std::string& text : in.Texts("first")) {
    const size_t blank = text.find(' ');
    script.first.push_back({NameOfOption(text.substr(0, blank)), blank != std::string::npos});
  }
  script.may_fail = in.Texts("may_fail");
  RequireKeysAroundScript(file, script);
  return script;
}

Json WithLaunchers(const StartScript& script, Json file) {
  const std::string folder = Format("{}/{}/", kRunInView, kScriptFolder);
  file["start"] = Json::array({"bash", folder + "{node}"});
  // With the data, the first start was that by the script.
  if (!script.keeps_data) file["start"].push_back(ParseJson(R"({"first": ["first"]})"));
  if (!script.repeats_calls) return file;
  Json setup = Json::array({"bash", folder + kCallsLauncher});
  for (const Json& word : ListAt(file, "setup")) setup.push_back(word);
  file["setup"] = setup;
  return file;
}

}  // namespace cleave
