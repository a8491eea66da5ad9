// See sql_plan.h.
#include "harness/controller/plan/sql_plan.h"

#include <algorithm>

#include "harness/base/suggest.h"
#include "harness/base/user_json.h"
#include "workloads/sql/sql.h"

namespace cleave {
namespace {

/// A description may have settings with the names of their flags.
constexpr std::string_view kSqlTargets[] = {"postgres", "mariadb", "mysql", "galera"};

constexpr const char* kSnapshotSetting = "innodb-snapshot-isolation";

std::string SqlFlag(const TestOptions& options, const std::string& name, const char* otherwise) {
  const auto given = options.target_flags.find(name);
  return given == options.target_flags.end() || given->second.empty() ? otherwise : given->second;
}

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
      where = path + ": script " + std::to_string(++number) + ": ";
      const predicates::Script script = predicates::ReadScript(json);
      if (std::ssize(script.transactions) > threads) {
        throw UsageError("it needs --concurrency " + std::to_string(script.transactions.size()));
      }
      scripts.insert(scripts.end(), times.get<size_t>(), script);
    }
  } catch (const std::exception& error) {
    throw UsageError("--script " + where + error.what());
  }
  return scripts;
}

}  // namespace

bool UsesSql(const TestOptions& options) {
  if (options.workload == "sql") return true;
  const bool of_sql = std::ranges::count(kSqlTargets, options.target) > 0;
  for (const std::string flag : {"features", "script"}) {
    if (!of_sql || !options.target_flags.contains(flag)) continue;
    throw UsageError("--" + flag + " needs --workload sql");
  }
  return false;
}

Workload SqlWorkloadOf(const TestOptions& options, const WorkloadOptions& workload) {
  const std::string script = SqlFlag(options, "script", "");
  if (!script.empty()) return SqlOfScripts(ReadScriptFile(script, options.concurrency));
  return SqlWithFeatures(workload,
                         predicates::ChooseFeatures(SqlFlag(options, "features", "usual")));
}

/// PostgreSQL has no READ UNCOMMITTED. At InnoDB's REPEATABLE READ only plain selects use the
/// snapshot. Galera keeps SERIALIZABLE only among the transactions of one node.
std::string SqlPromiseOf(const TestOptions& options) {
  const std::string level = SqlFlag(options, "isolation", "serializable");
  const bool postgres = options.target == "postgres";
  if (level == "serializable" && options.target != "galera") return "strict-serializable";
  const std::string setting = SqlFlag(options, kSnapshotSetting, "");
  const bool snapshots = postgres || setting == "ON" || setting == "on" || setting == "1";
  if (level == "repeatable-read" && snapshots) return "strong-snapshot-isolation";
  return level == "read-uncommitted" && !postgres ? level : "monotonic-snapshot-read";
}

std::vector<std::pair<std::string, double>> SqlVariants(const TestOptions& fixed) {
  const auto open = [&](const char* flag) { return !fixed.target_flags.contains(flag); };
  if (std::ranges::count(kSqlTargets, fixed.target) == 0 || !open("script")) return {};
  // A server that others use gets no crowds, and none of the other statements with known bugs.
  const std::string features = open("features") && !fixed.running ? "--features=all " : "";
  if (!open("isolation") || !fixed.consistency.empty()) {
    if (features.empty()) return {};
    return {{"--features=all", 1}};
  }
  const std::string level = features + "--isolation=";
  std::vector<std::pair<std::string, double>> all = {
      {level + "serializable", fixed.target == "postgres" ? 8 : 3},
      {level + "repeatable-read", fixed.target == "postgres" ? 2 : 3},
      {level + "read-committed", fixed.target == "postgres" ? 1 : 3}};
  if (fixed.target == "mariadb" && !fixed.running && open(kSnapshotSetting)) {
    all.emplace_back(level + "repeatable-read --set=" + kSnapshotSetting + "=ON", 1);
  }
  return all;
}

std::string ScriptFileText(const std::vector<predicates::Script>& scripts, int times) {
  std::vector<std::string> lines;
  lines.reserve(scripts.size());
  for (const predicates::Script& script : scripts) lines.push_back("  " + DumpJson(ToJson(script)));
  return R"({"version": 1, "times": )" + std::to_string(times) + ", \"scripts\": [\n" +
         Join(lines, ",\n") + "\n]}\n";
}

}  // namespace cleave
