// See script_file.h.
#include "workloads/sql/script_file.h"

#include "harness/base/format.h"
#include "harness/base/suggest.h"
#include "harness/base/user_json.h"

namespace cleave {

std::vector<predicates::Script> ReadScriptFile(const std::string& path, int threads) {
  std::vector<predicates::Script> scripts;
  std::string where;
  try {
    const Json file = ReadUserJson(path);
    where = path + ": ";
    if (!file.is_object() || file.value("version", Json()) != 1 ||
        !file.value("scripts", Json()).is_array() || file["scripts"].empty()) {
      throw UsageError(R"(expected {"version": 1, "scripts": […]}, as `cleave shrink` writes it)");
    }
    const Json times = file.value("times", Json(1));
    if (!times.is_number_integer() || times < 1 || times > 1000) {
      throw UsageError("\"times\" must be a number from 1 to 1000");
    }
    int number = 0;
    for (const Json& json : file["scripts"]) {
      where = Format("{}: script {}: ", path, ++number);
      const predicates::Script script = predicates::ReadScript(json);
      if (std::ssize(script.transactions) > threads) {
        throw UsageError(Format("it needs --concurrency {}", script.transactions.size()));
      }
      scripts.insert(scripts.end(), times.get<size_t>(), script);
    }
  } catch (const std::exception& error) {
    throw UsageError(Format("--script {}{}", where, error.what()));
  }
  return scripts;
}

std::string ScriptFileText(const std::vector<predicates::Script>& scripts, int times) {
  std::vector<std::string> lines;
  lines.reserve(scripts.size());
  for (const predicates::Script& script : scripts) lines.push_back("  " + DumpJson(ToJson(script)));
  return R"({"version": 1, "times": )" + std::to_string(times) + ", \"scripts\": [\n" +
         Join(lines, ",\n") + "\n]}\n";
}

}  // namespace cleave
