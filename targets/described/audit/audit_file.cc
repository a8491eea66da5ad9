// See audit_file.h.
#include "targets/described/audit/audit_file.h"

#include <re2/re2.h>

#include <algorithm>

#include "harness/base/duration.h"
#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/base/text.h"
#include "harness/base/words.h"
#include "targets/common/programs.h"
#include "targets/described/audit/audit_command.h"
#include "targets/described/described_commands.h"
#include "targets/described/described_environment.h"
#include "targets/described/running.h"
#include "targets/registry.h"

namespace cleave {
namespace {

/// The file's content, with placeholders in its commands.
struct AuditFields {
  AuditPlan plan;                           // without its commands
  std::map<std::string, Command> commands;  // "dump", "integrity" and "backups.NAME"
  NodeProbe request;                        // the dump of a compiled target, if it is no command
  std::vector<std::string> restart_unless;  // "NAME=VALUE"
  int64_t restart_from = 0, timeout = 60'000'000'000;
};

constexpr std::string_view kOfBackup = "backups.";

NodeProbe ReadRequestOfDump(const JsonReader& audit, const ProbeReader& probes) {
  if (!IsRequestForm(At(audit.json(), "dump"))) return {};
  const ProbeUse use = {.takes = {"each", "name", "value", "position"}, .bare_url = true};
  NodeProbe dump = probes.Read(audit, "dump", "audit.dump", use);
  const std::span<const RequestForm> requests = dump.requests();
  const auto& taken = requests.back().taken;
  if (!taken.empty() && !taken.contains("each")) {
    audit.Fail(R"("dump" needs "each", which says where the objects are, e.g. "each": "$.items")");
  }
  if (dump.OnlyConnects()) audit.Fail(R"("dump" needs a line in "send")");
  return dump;
}

int64_t ReadAuditTime(const JsonReader& in, const std::string& key, int64_t otherwise) {
  static const RE2 kTime(R"([1-9]\d{0,3}(ms|s|m))");
  const Json* json = in.Find(key);
  if (json == nullptr) return otherwise;
  if (!json->is_string() || !RE2::FullMatch(json->get<std::string>(), kTime)) {
    in.Expect(key, R"(a time in ms, s or m, e.g. "30s")", *json);
  }
  return ParseDuration(json->get<std::string>());
}

AuditFields ReadAuditFields(const JsonReader& in) {
  static const RE2 kName(R"([\w-]{1,40})");
  in.RequireKeys({"dump", "integrity", "backups", "local", "volatile", "restart", "rolling",
                  "patience", "timeout", "version", "restart_unless", "restart_from",
                  "position_restarts"});
  if (in.Find("version") && *in.Find("version") != 1) in.Fail("its version needs a newer Cleave");
  AuditFields fields;
  const std::string dump = std::string(kCommandExpected) + R"(, or "http://{ip}:{port}/path")";
  if (const Json* json = in.Find("dump"); json != nullptr && !IsRequestForm(*json)) {
    fields.commands["dump"] = in.Words("dump", dump, *json);
  }
  if (const Json* json = in.Find("integrity")) {
    fields.commands["integrity"] = in.Words("integrity", kCommandExpected, *json);
  }
  const std::string backups = R"(a command for each name, e.g. {"snapshot": ["./restore.sh"]})";
  for (const auto& [name, json] : in.Object("backups", backups).items()) {
    if (!RE2::FullMatch(name, kName)) in.Expect("backups", backups, name);
    if (!in.Find("dump")) in.Fail(R"("backups" are compared with "dump", which is missing)");
    fields.commands[std::string(kOfBackup) + name] = in.Words("backups", backups, json);
  }
  AuditPlan& plan = fields.plan;
  plan.local = in.Texts("local");
  plan.not_kept = in.Texts("volatile");
  if (in.Find("restart") != nullptr) {
    const std::vector<std::string> ways = {"never", "kill", "stop"};  // as in AuditPlan::Restart
    const auto way = std::ranges::find(ways, in.Text("restart"));
    if (way == ways.end()) in.Fail(UnknownWord("\"restart\"", in.Text("restart"), ways));
    plan.restart = static_cast<AuditPlan::Restart>(AuditPlan::kNever + (way - ways.begin()));
  }
  fields.restart_unless = in.Texts("restart_unless");
  for (const std::string& setting : fields.restart_unless) {
    if (!setting.contains('='))
      in.Expect("restart_unless", R"(settings with values, e.g. ["storage=memory"])", setting);
  }
  plan.rolling = in.Flag("rolling");
  plan.position_restarts = in.Flag("position_restarts");
  plan.patience = ReadAuditTime(in, "patience", plan.patience);
  fields.restart_from = ReadAuditTime(in, "restart_from", 0);
  fields.timeout = ReadAuditTime(in, "timeout", fields.timeout);
  return fields;
}

std::vector<std::string> WordsOfFields(const AuditFields& fields) {
  std::vector<std::string> words = fields.request.needs;
  for (const auto& [field, command] : fields.commands) {
    words.append_range(command);
  }
  return words;
}

/// Empty if the target has none.
std::filesystem::path AuditFileOf(const TargetInfo& info) {
  if (!info.file.empty() || info.connect.only) return {};
  std::error_code absent;
  for (const auto& folder : std::filesystem::directory_iterator(TargetsFolder(), absent)) {
    const std::filesystem::path file = folder.path() / (info.name + ".audit.json");
    if (exists(file, absent)) return file;
  }
  return {};
}

AuditFields ReadAuditFile(const std::filesystem::path& file) {
  if (file.empty()) return {};
  const std::vector<std::string> known = {"dir",   "node", "id",   "ip",       "port",
                                          "peers", "data", "logs", "interface"};
  const Json json = ReadDescriptionFile(file);
  const DescriptionReader in(file, json);
  AuditFields fields = ReadAuditFields(in);
  fields.request = ReadRequestOfDump(in, ProbeReader(in, {}));
  for (const std::string& name : PlaceholdersIn(Join(WordsOfFields(fields)))) {
    if (!std::ranges::contains(known, name)) in.Fail(UnknownWord("placeholder", name, known));
  }
  return fields;
}

/// Fills in the commands of one run.
struct AuditCommands {
  std::filesystem::path file;  // of a compiled target
  std::string store;
  TargetOptions options;
  const Target* target;
  const Cluster* cluster;

  /// The placeholders of a compiled target.
  Placeholders ValuesOf(const Node& node) const {
    const std::map<std::string, std::string> access = target->Access(node);
    std::vector<std::string> hosts;
    size_t id = 0;
    for (const auto& other : cluster->nodes()) {
      hosts.push_back(other->address());
      if (other.get() == &node) id = hosts.size();
    }
    return {{"dir", file.parent_path()},
            {"node", node.name()},
            {"id", std::to_string(id)},
            {"ip", node.address()},
            {"port", access.contains("PORT") ? access.at("PORT") : ""},
            {"peers", Join(hosts, ",")},
            {"data", access.at("DATA")},
            {"logs", node.log_directory()},
            {"interface", options.interface}};
  }

  ChildOptions About(const Node& node, const std::string& field, const Command& command) const {
    std::map<std::string, std::string> access = target->Access(node);
    const auto* described = target->described_store();
    const Placeholders values = ValuesOf(node);
    ChildOptions child =
        described != nullptr
            ? described->CommandAbout(node, "audit." + field, command)
            : DescribedCommands(file, DescribedEnvironment({}, store, BinFolder(options)), "")
                  .OnController(field, command, values);
    access.insert(options.flags.begin(), options.flags.end());
    access.insert({{"NODE", node.name()}, {"HOSTS", values.at("peers")}});
    for (const auto& [name, value] : access) {
      const std::string prefix = name.starts_with("PG") ? "" : "STORE_";
      const std::string variable = prefix + WithReplaced(Uppercase(name), '-', '_');
      if (!value.empty() || !name.starts_with("PG")) child.environment.emplace(variable, value);
    }
    return child;
  }
};

}  // namespace

std::vector<std::string> WordsOfAudit(const DescriptionReader& description) {
  const Json& json = description.Object("audit", R"(an object, e.g. {"dump": ["./dump", "{ip}"]})");
  return WordsOfFields(ReadAuditFields(description.Part("audit", json)));
}

NodeProbe ReadDumpRequest(const DescriptionReader& description, const ProbeReader& probes) {
  return ReadRequestOfDump(description.Part("audit", At(description.json(), "audit")), probes);
}

void RequireAuditFile(const TargetInfo& info) { ReadAuditFile(AuditFileOf(info)); }

AuditPlan AuditPlanOf(const TargetInfo& info, const TargetOptions& options, const Target& target,
                      const Cluster& cluster) {
  const std::string store = info.releases.store.empty() ? info.name : info.releases.store;
  const AuditCommands commands = {AuditFileOf(info), store, options, &target, &cluster};
  const Json description = target.Description();
  const AuditFields fields = description.contains("audit")
                                 ? ReadAuditFields(JsonReader(description["audit"]))
                                 : ReadAuditFile(commands.file);
  const std::chrono::milliseconds limit(fields.timeout / 1'000'000);
  AuditPlan plan = fields.plan;
  const bool brief = options.time_limit < fields.restart_from;
  if (brief && plan.restart != AuditPlan::kNever) plan.restart = AuditPlan::kUnknown;
  for (const TargetFlag& flag : info.flags) {
    const std::string value = options.Flag(flag.name, flag.values.empty() ? "" : flag.values[0]);
    if (std::ranges::contains(fields.restart_unless, Format("{}={}", flag.name, value)))
      plan.restart = AuditPlan::kNever;
  }
  for (const auto& entry : fields.commands) {
    const std::string& field = entry.first;
    if (brief && field.starts_with(kOfBackup)) continue;
    AuditCommand& place = field == "dump"        ? plan.dump
                          : field == "integrity" ? plan.integrity
                                                 : plan.backups[field.substr(kOfBackup.size())];
    place = [commands, entry, limit](Node& node, const std::function<bool()>& stop) {
      const auto child = [=, &node] { return commands.About(node, entry.first, entry.second); };
      return RunAuditCommand(child, !commands.file.empty(), limit, stop);
    };
  }
  const auto* described = target.described_store();
  if (described != nullptr && !described->file().dump.empty()) {
    plan.dump = [described, limit](Node& node, const std::function<bool()>&) {
      const NodeProbe& dump = described->file().dump;
      return DumpOfRequest(dump, described->Ask(dump, node, limit));
    };
  }
  if (fields.request.empty()) return plan;
  DescribedCommands sender(commands.file, {}, "");
  sender.SendRequests({});
  plan.dump = [=, dump = fields.request](Node& node, const std::function<bool()>&) {
    return DumpOfRequest(dump, sender.Ask(node, dump, commands.ValuesOf(node), limit));
  };
  return plan;
}

}  // namespace cleave
