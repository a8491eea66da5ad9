// Reads and checks the file field by field. All mistakes are reported before anything starts.
#include "targets/user/description.h"

#include <algorithm>
#include <regex>

#include "harness/base/words.h"
#include "targets/user/data_types.h"
#include "targets/user/description_reader.h"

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
    if (known.empty()) in.Fail(UnknownWord("data type in \"offers\"", interface, UserInterfaces()));
    Offer offer{interface, in.Words("offers", what, functions)};
    for (const std::string& f : offer.functions) {
      if (std::find(known.begin(), known.end(), f) != known.end()) continue;
      in.Fail(UnknownWord("function of \"" + interface + "\" in \"offers\"", f, known));
    }
    offers.push_back(std::move(offer));
  }
  return offers;
}

void ReadPorts(const DescriptionReader& in, UserDescription* out) {
  const std::string what = R"(port numbers by the placeholder that is to stand for them, e.g. )"
                           R"({"port": 7000})";
  for (const auto& [name, port] : in.Object("ports", what).items()) {
    if (!DescriptionReader::IsName(name)) in.Expect("ports", what, name);
    out->ports[name] = in.Number("ports", port, 65535);
  }
}

/// Reads the roles. Without a "rest" they determine the number of nodes.
void ReadRoles(const DescriptionReader& in, UserDescription* out) {
  const std::string what =
      R"(how many nodes have each role, in the nodes' order; the last may have )"
      R"("rest", e.g. {"monitor": 1, "data": "rest"})";
  static const std::regex kNodeName("n[0-9]+");
  const Json& json = in.Object("roles", what);
  for (const auto& [name, nodes] : json.items()) {
    const bool behind_rest = !out->roles.empty() && out->roles.back().nodes == 0;
    if (!DescriptionReader::IsName(name) || std::regex_match(name, kNodeName) || behind_rest) {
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
  in.RequireKnown(" of \"peers\"", json, {"each", "separator"});
  for (const auto& [name, text] : json.items()) {
    if (!text.is_string()) in.Expect("peers", what, json);
    (name == "each" ? out->peer : out->separator) = text.get<std::string>();
  }
}

void ReadStop(const DescriptionReader& in, UserDescription* out) {
  const Json* json = in.Find("stop");
  if (json == nullptr) return;
  if (!json->is_string()) {
    out->stop = in.CommandOf("stop", *json);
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

void ReadReady(const DescriptionReader& in, UserDescription* out) {
  const std::string what = R"("tcp://{ip}:{port}", "http://{ip}:{port}/path", or a command that )"
                           "exits with 0 once a node serves";
  const Json& json = in.Require("ready", what);
  if (!json.is_string()) {
    out->ready = in.CommandOf("ready", json);
    return;
  }
  static const std::regex kUrl(R"((tcp://\{ip\}:(\d+|\{\w+\})|http://\{ip\}:(\d+|\{\w+\})/.*))");
  out->ready_url = json.get<std::string>();
  if (!std::regex_match(out->ready_url, kUrl)) in.Expect("ready", what, json);
}

void ReadExits(const DescriptionReader& in, UserDescription* out) {
  const std::string what = R"(a list of the exits that are by design, e.g. [{"code": 7}, )"
                           R"({"signal": "SIGABRT", "log": "lost the lease"}])";
  const Json* json = in.Find("exits");
  if (json == nullptr) return;
  if (!json->is_array()) in.Expect("exits", what, *json);
  for (const Json& item : *json) {
    const bool both = item.contains("code") && item.contains("signal");
    if (!item.is_object() || item.empty() || both) in.Expect("exits", what, item);
    in.RequireKnown(" of \"exits\"", item, {"code", "signal", "log"});
    ExpectedExit& exit = out->exits.emplace_back();
    for (const auto& [name, value] : item.items()) {
      const std::string text = value.is_string() ? value.get<std::string>() : "";
      if (name == "code" && value.is_number_integer() && value >= 0 && value <= 255) {
        exit.code = value.get<int>();
      } else if (name == "signal" && SignalNamed(text) != 0) {
        exit.signal = SignalNamed(text);
      } else if (name == "log" && !text.empty()) {
        exit.log = text;
      } else {
        in.Expect("exits", what, item);
      }
    }
  }
}

void ReadFailures(const DescriptionReader& in, UserDescription* out) {
  const std::string what =
      R"(a list of texts that mark a failure in a line of a log, e.g. ["panic:"])";
  const Json* json = in.Find("failures");
  if (json == nullptr || *json == Json::array()) return;
  out->failures = in.Words("failures", what, *json);
  for (const std::string& text : out->failures) {
    if (text.empty() || text.find('\n') != std::string::npos) in.Expect("failures", what, *json);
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
  peer.insert(peer.end(), all.begin() + UserPlaceholders().size(), all.end());
  for (const NodeRole& role : out.roles) add("roles", role.name);
  const auto require = [&](const std::string& field, const Command& texts,
                           const std::vector<std::string>& known) {
    for (const std::string& text : texts) {
      for (const std::string& name : PlaceholdersIn(text)) {
        if (std::find(known.begin(), known.end(), name) != known.end()) continue;
        in.Fail(UnknownWord("placeholder in \"" + field + "\"", name, known) + "\n  {{" + name +
                "}} is the text {" + name + "}");
      }
    }
  };
  for (const auto& [field, texts] :
       std::vector<std::pair<std::string, Command>>{{"check", out.check},
                                                    {"version", out.version},
                                                    {"start", out.start},
                                                    {"replace", out.replace},
                                                    {"stop", out.stop},
                                                    {"leader", out.leader},
                                                    {"client", out.client},
                                                    {"ready", out.ready},
                                                    {"ready", {out.ready_url}}}) {
    require(field, texts, all);
  }
  require("peers", {out.peer}, peer);
  require("install", out.install, {});
  for (const auto& [name, text] : out.environment) require("environment", {text}, all);
}

}  // namespace

const std::vector<std::string>& UserDescriptionFields() {
  static const std::vector<std::string> kFields = {
      "name",     "offers",  "start",    "ready",  "client",  "summary",  "promises",
      "nodes",    "roles",   "serves",   "ports",  "peers",   "settings", "environment",
      "log",      "stop",    "not_root", "leader", "check",   "hint",     "version",
      "packages", "install", "replace",  "exits",  "failures"};
  return kFields;
}

const std::vector<std::string>& UserPlaceholders() {
  static const std::vector<std::string> kPlaceholders = {
      "node", "id", "ip", "role", "peers", "dir", "others", "data", "logs", "interface"};
  return kPlaceholders;
}

UserDescription ReadUserDescription(const std::filesystem::path& file) {
  UserDescription out;
  out.json = ReadDescriptionFile(file);
  out.file = DescriptionPath(file);
  const DescriptionReader in(file, out.json);
  in.RequireKnown("", out.json, UserDescriptionFields());
  out.name = in.Name();
  out.summary = in.Text("summary", "described by " + out.file.string());
  out.offers = ReadOffers(in);
  if (const Json* nodes = in.Find("nodes")) out.nodes = in.Number("nodes", *nodes, kMostNodes);
  ReadRoles(in, &out);
  ReadServes(in, &out);
  ReadPorts(in, &out);
  out.settings = in.Settings();
  ReadPeers(in, &out);
  out.environment = in.Environment();
  out.promises = in.Text("promises", out.promises);
  out.check = in.CommandOf("check");
  out.hint = in.Text("hint", "");
  out.packages = in.Packages();
  out.install = in.CommandOf("install");
  out.version = in.CommandOf("version");
  out.start = in.CommandOf("start", in.Require("start", kCommandExpected));
  if (const Json* replace = in.Find("replace")) {
    out.replace = *replace == true ? out.start : in.CommandOf("replace", *replace);
  }
  ReadStop(in, &out);
  ReadReady(in, &out);
  ReadExits(in, &out);
  ReadFailures(in, &out);
  out.leader = in.CommandOf("leader");
  out.client = in.CommandOf("client", in.Require("client", kCommandExpected));
  out.log = in.Text("log", out.log);
  if (out.log.find('/') != std::string::npos) in.Expect("log", "a file's name", out.log);
  out.not_root = in.Flag("not_root");
  RequirePlaceholders(in, out);
  return out;
}

}  // namespace cleave
