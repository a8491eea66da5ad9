// Reads and checks the file field by field. All mistakes are reported before anything starts.
#include "targets/described/description.h"

#include <re2/re2.h>

#include <algorithm>

#include "harness/base/duration.h"
#include "harness/base/json_at.h"
#include "harness/base/words.h"
#include "targets/described/actions/described_actions.h"
#include "targets/described/audit/audit_file.h"
#include "targets/described/chosen_keys.h"
#include "targets/described/description_reader.h"
#include "targets/described/log_fields.h"
#include "targets/described/near_placeholders.h"
#include "targets/described/node_starts.h"
#include "targets/described/node_values.h"
#include "targets/described/own_workloads.h"
#include "targets/described/private_fields.h"
#include "targets/described/running.h"
#include "targets/described/start_fields.h"
#include "targets/s3/s3_run.h"
#include "workloads/types/data_types.h"

namespace cleave {
namespace {

const std::vector<std::pair<std::string, int>> kStopSignals = {
    {"SIGTERM", SIGTERM}, {"SIGINT", SIGINT},   {"SIGQUIT", SIGQUIT}, {"SIGHUP", SIGHUP},
    {"SIGUSR1", SIGUSR1}, {"SIGUSR2", SIGUSR2}, {"SIGKILL", SIGKILL}};
constexpr int kMostNodes = 50;

std::vector<Offer> ReadOffers(const DescriptionReader& in) {
  const std::string what = R"(the data types with their functions, e.g. {"register": ["read", )"
                           R"("write", "cas"]})";
  const Json& json = in.Require("offers", what);
  if (!json.is_object() || json.empty()) in.Expect("offers", what, json);
  std::vector<Offer> offers;
  for (const auto& [interface, functions] : json.items()) {
    const std::vector<std::string> known = UserFunctions(interface);
    if (known.empty() && !DataTypeNamed(interface).functions.empty()) {
      in.Fail("only a built-in client has the data type " + interface +
              R"(: borrow one, as in "client": "postgresql://USER@{ip}:{port}/DATABASE", and )"
              R"(leave "offers" out)");
    }
    if (known.empty()) in.Fail(UnknownWord("data type in \"offers\"", interface, UserInterfaces()));
    Offer offer{interface, in.Words("offers", what, functions)};
    for (const std::string& f : offer.functions) {
      if (std::find(known.begin(), known.end(), f) != known.end()) continue;
      in.Fail(UnknownWord("function of \"" + interface + "\" in \"offers\"", f, known));
    }
    const auto has = [&](const char* f) { return std::ranges::count(offer.functions, f) > 0; };
    if (has("create") && !has("cas")) in.Fail(R"("create" in "offers" needs "cas")");
    offers.push_back(std::move(offer));
  }
  return offers;
}

/// With a borrowed client, "offers" chooses among its data types. A list takes all their functions.
std::vector<Offer> ChooseOffers(const DescriptionReader& in, const std::vector<Offer>& all) {
  const Json* json = in.Find("offers");
  if (json == nullptr) return all;
  std::vector<Offer> offers;
  std::vector<std::string> names;
  for (const Offer& offer : all) names.push_back(offer.interface);
  const std::string what = R"(a list of data types, e.g. ["append", "sql"])";
  if (json->is_object()) offers = ReadOffers(in);
  for (const auto& name : offers.empty() ? in.Words("offers", what, *json) : Command()) {
    offers.push_back({name, {}});
  }
  for (Offer& offer : offers) {
    const auto lent = std::ranges::find(all, offer.interface, &Offer::interface);
    if (lent == all.end()) in.Fail(UnknownWord("data type of this client", offer.interface, names));
    if (offer.functions.empty()) offer = *lent;
  }
  return offers;
}

/// Reads the roles. Without a "rest" they determine the number of nodes.
void ReadRoles(const DescriptionReader& in, UserDescription* out) {
  const std::string what =
      R"(how many nodes have each role, in the nodes' order; the last may have )"
      R"("rest", e.g. {"monitor": 1, "data": "rest"})";
  static const RE2 kNodeName("n[0-9]+");
  const Json& json = in.Object("roles", what);
  for (const auto& [name, nodes] : json.items()) {
    const bool behind_rest = !out->roles.empty() && out->roles.back().nodes == 0;
    if (!DescriptionReader::IsName(name) || RE2::FullMatch(name, kNodeName) || behind_rest) {
      in.Expect("roles", what, json);
    }
    out->roles.push_back({name, nodes == "rest" ? 0 : in.Number("roles", nodes, kMostNodes)});
  }
  if (out->roles.empty()) return;
  const int fewest = FewestNodes(out->roles);
  const bool exact = out->roles.back().nodes > 0;
  if (out->nodes == 0 && exact) out->nodes = fewest;
  if (out->nodes != 0 && (exact ? out->nodes != fewest : out->nodes < fewest)) {
    in.Fail("\"roles\" need " + std::to_string(fewest) + (exact ? "" : " or more") +
            " nodes, and \"nodes\" is " + std::to_string(out->nodes));
  }
}

void ReadServes(const DescriptionReader& in, UserDescription* out) {
  const std::string serves = in.Text("serves", "");
  if (serves.empty()) return;
  std::vector<std::string> names;
  for (NodeRole& role : out->roles) {
    names.push_back(role.name);
    role.clients = role.name == serves;
  }
  if (std::find(names.begin(), names.end(), serves) == names.end()) {
    in.Fail(UnknownWord("role in \"serves\"", serves, names));
  }
}

void ReadPeers(const DescriptionReader& in, UserDescription* out) {
  const std::string what = R"(how one peer is spelled and what stands between two, e.g. )"
                           R"({"each": "{node}=http://{ip}:{port}", "separator": ","})";
  const Json& json = in.Object("peers", what);
  in.Part("peers", json).RequireKeys({"each", "separator"});
  for (const auto& [name, text] : json.items()) {
    if (!text.is_string()) in.Expect("peers", what, json);
    (name == "each" ? out->peer : out->separator) = text.get<std::string>();
  }
}

void ReadStop(const DescriptionReader& in, UserDescription* out) {
  const Json* json = in.Find("stop");
  if (json == nullptr) return;
  if (!json->is_string()) {
    out->stop = ProbeReader(in, out->environment).Read("stop");
    return;
  }
  std::vector<std::string> names;
  for (const auto& [name, signal] : kStopSignals) {
    names.push_back(name);
    if (*json == name) out->stop_signal = signal;
  }
  const auto name = json->get<std::string>();
  if (std::find(names.begin(), names.end(), name) == names.end()) {
    in.Fail(UnknownWord("signal in \"stop\"", name, names));
  }
}

NodeProbe ReadProbe(const DescriptionReader& in, const std::string& field,
                    const UserDescription& out) {
  std::string what =
      R"("tcp://{ip}:{port}", "http://{ip}:{port}/path", a request, or a command that )";
  what += field == "leader" ? "exits with 0 on the leader" : "exits with 0 once a node serves";
  const Json& json = in.Require(field, what);
  static const RE2 kUrl(R"(tcp://\{ip\}:(\d+|\{\w+\})|http://(\S+@)?\{\w+\}(:\d+|:\{\w+\})?/.*|)"
                        R"((https|grpcs?)://.*)");
  if (json.is_string() && !RE2::FullMatch(json.get<std::string>(), kUrl)) {
    in.Expect(field, what, json);
  }
  ProbeUse use = {.bare_url = true};
  if (field == "leader") use.takes = {"term"};
  return ProbeReader(in, out.environment).Read(field, use);
}

void ReadSetup(const DescriptionReader& in, UserDescription* out) {
  out->setup = ProbeReader(in, out->environment).Read("setup", {{"values"}});
  if (in.Find("up") == nullptr) return;
  if (out->setup.empty() && in.Find("after_start") == nullptr) {
    in.Fail(R"("up" says when "setup" can run, and there is no "setup")");
  }
  out->up = ReadProbe(in, "up", *out);
}

void ReadProbeTimeout(const DescriptionReader& in, UserDescription* out) {
  const std::string what = R"(a time from "1ms" to "30s", e.g. "5s")";
  const Json* json = in.Find("probe_timeout");
  if (json == nullptr) return;
  int64_t milliseconds = 0;
  try {
    milliseconds = ParseDuration(json->get<std::string>()) / 1'000'000;
  } catch (const std::exception&) {
    in.Expect("probe_timeout", what, *json);
  }
  if (milliseconds < 1 || milliseconds > 30'000) in.Expect("probe_timeout", what, *json);
  out->probe_timeout = std::chrono::milliseconds(milliseconds);
}

/// Nanoseconds; 0 if the field is absent.
int64_t ReadTimeField(const DescriptionReader& in, const std::string& field) {
  const Json* json = in.Find(field);
  if (json == nullptr) return 0;
  int64_t time = 0;
  try {
    time = ParseDuration(json->get<std::string>());
  } catch (const std::exception&) {
    time = 0;
  }
  if (time <= 0) in.Expect(field, R"(a time, e.g. "30s")", *json);
  return time;
}

void ReadLeader(const DescriptionReader& in, UserDescription* out) {
  out->leaderless = At(in.json(), "leader") == false;
  if (in.Find("leader") != nullptr && !out->leaderless) out->leader = ReadProbe(in, "leader", *out);
  // DescribedTraits reads these two flags.
  if (in.Flag("leader_only") && out->leaderless) {
    in.Fail(R"("leader_only" needs a leader, and "leader" is false)");
  }
  in.Flag("client_chooses_node");
  out->consensus_terms = in.Flag("consensus_terms");
  if (out->consensus_terms && !out->HasLeader()) {
    in.Fail(R"("consensus_terms" needs a command "leader" that prints the term)");
  }
  if (!out->consensus_terms || !out->leader.forms || out->leader.OnlyConnects()) return;
  if (const RequestForm& last = out->leader.forms->back(); !last.bare && last.taken.empty()) {
    in.Fail(R"("consensus_terms" needs "term" in the request of "leader", e.g. "term": "$.term")");
  }
}

void ReadPromises(const DescriptionReader& in, UserDescription* out) {
  const std::string what =
      R"(a consistency model, or one for each data type, e.g. {"append": "snapshot-isolation"})";
  if (const Json* json = in.Find("promises"); json == nullptr || json->is_string()) {
    out->promises = in.Text("promises", out->promises);
    if (json == nullptr) return;
    for (Offer& offer : out->offers) offer.promises_with = nullptr;
    return;
  }
  std::vector<std::string> offered;
  for (const Offer& offer : out->offers) offered.push_back(offer.interface);
  for (const auto& [interface, level] : in.Object("promises", what).items()) {
    const auto at = std::find(offered.begin(), offered.end(), interface);
    if (at == offered.end()) in.Fail(UnknownWord("data type in \"promises\"", interface, offered));
    if (!level.is_string() || level == "") in.Expect("promises", what, level);
    out->offers[at - offered.begin()].promises = level.get<std::string>();
    out->offers[at - offered.begin()].promises_with = nullptr;
  }
}

std::vector<std::string> OptionalWords(const DescriptionReader& in, const std::string& field,
                                       const std::string& what) {
  const Json* json = in.Find(field);
  if (json == nullptr || *json == Json::array()) return {};
  return in.Words(field, what, *json);
}

void ReadConda(const DescriptionReader& in, UserDescription* out) {
  const std::string what = R"(a list of packages of conda-forge, e.g. ["mongodb=8", "pymongo"])";
  out->conda = OptionalWords(in, "conda", what);
  for (const std::string& package : out->conda) {
    if (package.empty() || package[0] == '-') in.Expect("conda", what, package);
  }
}

/// Checks that each placeholder is known in the field where it is used.
void RequirePlaceholders(const DescriptionReader& in, const UserDescription& out) {
  std::vector<std::string> all = UserPlaceholders(),
                           peer = {"node", "id", "ip", "role", "dir", "interface"};
  const auto add = [&](const std::string& field, const std::string& name) {
    if (std::find(all.begin(), all.end(), name) != all.end()) {
      in.Fail("{" + name + "} is a placeholder already: choose another name in \"" + field + "\"");
    }
    all.push_back(name);
  };
  for (const auto& [name, port] : out.ports) add("ports", name);
  for (const TargetFlag& setting : out.settings) add("settings", setting.name);
  for (const std::string& name : ConnectPlaceholders(out)) all.push_back(name);
  peer.insert(peer.end(), all.begin() + UserPlaceholders().size(), all.end());
  for (const char* name : {"joining", "members"}) {
    if (!HasMembership(out)) break;
    if (std::ranges::count(all, name) > 0) {
      in.Fail(Join({"with \"join\", {", name, "} is a placeholder of Cleave: rename yours"}, ""));
    }
    all.emplace_back(name);
  }
  for (const NodeRole& role : out.roles) add("roles", role.name);
  for (const std::string& name : out.given) add("roles", name);
  for (const FileTemplate& file : out.files) add("files", file.placeholder);
  for (const auto& [name, secret] : out.from_setup) add("from_setup", name);
  for (const char* name : {kNodeCount, kMemberId, kNodeIndex}) {
    if (DefinesPlaceholder(out, name)) continue;
    all.emplace_back(name);
    peer.emplace_back(name);
  }
  if (out.private_files) all.emplace_back("home");
  RequireStartPlaceholders(in, out, all);
  const auto require = [&](const std::string& field, const Command& texts,
                           const std::vector<std::string>& known) {
    const bool repeated = field == "start" || field == "replace";
    for (const std::string& text : texts) {
      RefuseNearPlaceholders(in, "\"" + field + "\"", text, known, repeated);
      for (const std::string& name : PlaceholdersIn(text)) {
        if (std::find(known.begin(), known.end(), name) != known.end()) continue;
        in.Fail(UnknownWord("placeholder in \"" + field + "\"", name, known) + "\n  {{" + name +
                "}} is the text {" + name + "}");
      }
    }
  };
  std::vector<std::string> of_change = all;
  for (const auto& [name, none] : ValuesOfChange(out, {}, {})) of_change.push_back(name);
  std::vector<std::string> of_action = all;
  for (const auto& [name, none] : ValuesOfMove(out, {}, {})) of_action.push_back(name);
  if (out.borrowed) require("client", {out.borrowed->text}, all);
  for (const NodeProbe* probe : out.Probes()) {
    const bool changes = probe->field == "join" || probe->field == "leave";
    const bool acts = probe->field.starts_with("actions.");
    const auto& of_node = changes ? of_change : acts ? of_action : all;
    require(probe->field, probe->command, of_node);
    for (const RequestForm& form : probe->requests()) {
      std::vector<std::string> known = of_node;
      known.insert(known.end(), form.given.begin(), form.given.end());
      for (const auto& [name, text] : out.environment) known.push_back(name);
      if (form.field.starts_with("client."))
        known.insert(known.end(), {kClientNumber, kRequestNumber});
      for (const std::string& name : form.needed) require(form.field, {"{" + name + "}"}, known);
      if (form.bare) require(form.field, {form.path}, known);
    }
  }
  require("connect.data", out.connect.data, all);
  require("check", out.check, all);
  std::vector<std::string> of_start = all;
  for (const auto& [name, text] : out.environment) of_start.push_back(name);
  require("url", {out.url}, of_start);
  require("start", out.start, of_start);
  require("replace", out.replace, of_start);
  require("client", out.client, all);
  if (out.shared_client) require("shared_client", *out.shared_client, all);
  require("audit", WordsOfAudit(in), all);
  require("peers", {out.peer}, peer);
  require("install", out.install, {});
  // A value from elsewhere is a text, whatever it looks like.
  for (const auto& [name, text] : out.environment) {
    if (At(At(in.json(), "environment"), name).is_string()) require("environment", {text}, all);
  }
}

}  // namespace

std::vector<const NodeProbe*> UserDescription::Probes() const {
  std::vector<const NodeProbe*> all = {&version, &up,   &setup,   &after_start, &ready,
                                       &leader,  &stop, &cleanup, &dump,        &groups.ask};
  for (const TableFunction& function : table) all.push_back(&function.probe);
  for (const auto& [field, probe] : action_commands) all.push_back(&probe);
  for (const FactSource& source : facts) all.push_back(&source.ask);
  std::erase_if(all, [](const NodeProbe* probe) { return probe->empty(); });
  return all;
}

Command UserDescription::NeedsOfClients() const {
  Command texts = client;
  if (shared_client) texts.insert(texts.end(), shared_client->begin(), shared_client->end());
  for (const TableFunction& function : table) {
    texts.insert(texts.end(), function.probe.needs.begin(), function.probe.needs.end());
  }
  return texts;
}

const std::vector<std::string>& UserDescriptionFields() {
  // clang-format off
  static const std::vector<std::string> kFields = {
      "name", "offers", "start", "ready", "client", "summary", "promises", "nodes", "roles",
      "serves", "ports", "peers", "settings", "environment", "log", "stop", "not_root", "leader",
      "check", "hint", "version", "setup", "up", "probe_timeout", "conda", "survives", "avoid",
      "variants", "packages", "install", "replace", "exits", "failures", "cleanup", "releases",
      "maven", "shared_client",
      "api", "rare_variants", "files", "from_setup", "after_start", "private_tmp", "start_timeout",
      "tuning", "paths", "single_node", "actions", "workloads", "audit", "console", "leader_only",
      "consensus_terms", "stop_timeout", "join", "leave", "membership_timeout",
      "localhost", "start_in_order", "copy", "inseparable_ports", "logs_to_output",
      "private_files", "data_paths", "shared_paths", "clients_see_node_files",
      "client_chooses_node", "as_user", "tunes_kernel", "env_file", "test_double_of", "script",
      "stop_before_leave", "http", "facts", "storm", "grpc", "lines", "commands", "groups",
      "nemesis_interval", "when", "default_nodes", "repair", "connect", "speaks",
      "url", "effects", "lease", "max_lag"};
  // clang-format on
  return kFields;
}

const std::vector<std::string>& UserPlaceholders() {
  static const std::vector<std::string> kPlaceholders = {
      "node", "id", "ip", "role", "peers", "dir", "others", "data", "logs", "interface"};
  return kPlaceholders;
}

UserDescription ReadUserDescription(const std::filesystem::path& file) {
  return DescriptionOfJson(file, WithChosenKeys(file, ReadDescriptionFile(file), {}));
}

UserDescription DescriptionOfJson(const std::filesystem::path& file, const Json& content,
                                  const std::vector<std::string>& given) {
  UserDescription out;
  out.json = content;
  out.given = given;
  out.file = DescriptionPath(file);
  out.script = ReadStartScript(DescriptionReader(file, out.json));
  const Json json = out.script ? WithLaunchers(*out.script, out.json) : out.json;
  const DescriptionReader in(file, json);
  if (in.Find("tests") != nullptr) in.Fail("this is a suite file: run it with `cleave suite`");
  in.RequireKeys(UserDescriptionFields());
  out.name = in.Name();
  out.summary = in.Text("summary", "described by " + out.file.string());
  in.Text("test_double_of", "");  // Summaries read it from the run's copy of this file.
  if (in.Find("speaks") != nullptr && !SpeaksS3(json))
    in.Expect("speaks", R"("s3")", json["speaks"]);
  const auto workloads = ReadOwnWorkloads(in, out.file);
  out.environment = in.Environment();
  const ProbeReader probes(in, out.environment);
  out.table = ReadClientTable(in, probes);
  out.offers = OffersOf(out.table);
  if (out.table.empty()) ReadClientUrl(in, &out);
  const bool written = out.table.empty() && !out.borrowed;
  if (out.borrowed) out.offers = ChooseOffers(in, out.offers);
  // A store without any client is for the commands of --run.
  const bool needs_client = workloads.empty() && (in.Find("offers") || in.Find("client"));
  if (written && (needs_client || in.Find("offers"))) out.offers = ReadOffers(in);
  // Workers may well find their work without any client.
  const bool only_locks = At(json, "effects").contains("acquire") &&
                          !std::ranges::contains(out.offers, "queue", &Offer::interface);
  if (workloads.empty() && in.Find("effects") && (out.offers.empty() || only_locks))
    out.offers.push_back({"queue", {}});
  if (out.offers.empty()) out.offers = {{workloads.Usual(), {}}};
  if (const Json* nodes = in.Find("nodes")) out.nodes = in.Number("nodes", *nodes, kMostNodes);
  ReadStartsAndPorts(in, kMostNodes, &out);
  ReadRoles(in, &out);
  ReadServes(in, &out);
  out.settings = in.Settings();
  ReadPeers(in, &out);
  ReadPromises(in, &out);
  out.survives = OptionalWords(in, "survives", R"(a list of faults, e.g. ["corrupt:undetected"])");
  out.avoid = OptionalWords(in, "avoid", R"(a list of faults, e.g. ["clock", "kill:all"])");
  out.variants = OptionalWords(in, "variants", R"(a list of options, e.g. ["--set sync=yes"])");
  out.check = in.CommandOf("check");
  out.hint = in.Text("hint", "");
  out.packages = in.Packages();
  ReadConda(in, &out);
  out.install = in.CommandOf("install");
  out.version = probes.Read("version", {{"value"}});
  out.cleanup = probes.Read("cleanup");
  if (const Json* replace = in.Find("replace")) {
    out.replace_is_start = *replace == true && !out.start.empty();
    out.replace = *replace == true ? out.start : in.CommandOf("replace", *replace);
  }
  ReadStop(in, &out);
  // A node without clients may not have the client's port.
  if (out.borrowed && in.Find("ready") == nullptr && in.Find("serves") == nullptr) {
    const Json usual = {{"client", UsualProbeOf(*out.borrowed)}};
    out.ready = probes.Read(DescriptionReader(file, usual), "client", "ready");
  } else if (At(json, "ready") != true && (!out.start.empty() || in.Find("ready"))) {
    out.ready = ReadProbe(in, "ready", out);
  }
  ReadSetup(in, &out);
  ReadStartFields(in, &out);
  ReadPrivateFields(in, &out);
  ReadProbeTimeout(in, &out);
  ReadLogFields(in, &out);
  ReadLeader(in, &out);
  if (needs_client) in.Require("client", kCommandExpected);
  if (written) out.client = in.CommandOf("client");
  if (in.Find("shared_client") != nullptr) {
    if (out.client.empty()) in.Fail(R"("shared_client" needs a program as "client")");
    out.shared_client =
        OptionalWords(in, "shared_client", R"(the words of each client, e.g. ["{ip}", "{port}"])");
  }
  out.log = in.Text("log", out.log);
  if (out.log.find('/') != std::string::npos) in.Expect("log", "a file's name", out.log);
  out.not_root = in.Flag("not_root");
  out.connect = ReadConnectKey(in);
  ReadActions(in, &out);
  out.dump = ReadDumpRequest(in, probes);
  out.facts = ReadFactSources(in, probes);
  out.groups = ReadGroups(in, probes, out.nodes);
  out.nemesis_interval = ReadTimeField(in, "nemesis_interval");
  out.lease = ReadTimeField(in, "lease");
  out.max_lag = ReadTimeField(in, "max_lag");
  out.url = in.Text("url");
  RequirePlaceholders(in, out);
  MarkMoves(&out);
  return out;
}

}  // namespace cleave
