// See cluster_file.h. Short forms become entries of "nodes" first. No name may look like an option,
// and what reaches a remote shell has only plain characters.
#include "harness/cluster/remote/cluster_file.h"

#include <algorithm>
#include <set>

#include "harness/base/folders.h"
#include "harness/base/format.h"
#include "harness/base/json_reader.h"
#include "harness/base/user_json.h"
#include "harness/cluster/remote/compose_project.h"
#include "harness/cluster/remote/kubernetes/pod_machines.h"
#include "harness/record/logins/secrets.h"
#include "harness/run/asio.h"

namespace cleave {
namespace {

using Keys = std::vector<std::string>;

/// At the top level, these are the defaults of all nodes.
const Keys kInheritedKeys = {"ssh_config", "engine",  "sudo",   "directory",
                             "agent",      "running", "private"};

void Demand(bool right, const std::string& otherwise) {
  if (!right) throw UsageError(otherwise);
}

/// Returns the one of `forms` that the object has.
std::string FormOf(const Json& object, const Keys& forms, Keys others) {
  Demand(object.is_object(), Format("expected an object with one of {}", Join(forms)));
  others.insert(others.begin(), forms.begin(), forms.end());
  others.append_range(kInheritedKeys);
  JsonReader(object).RequireKeys(others);
  Keys found = forms;
  std::erase_if(found, [&](const std::string& form) { return !object.contains(form); });
  Demand(found.size() == 1, Format("give exactly one of {}", Join(forms)));
  return found[0];
}

Keys WordsAt(const Json& object, const std::string& key) {
  return JsonReader(object).Words(key, "a list of one or more texts", object.at(key));
}

std::string PlainAt(const Json& object, const std::string& key, const std::string& signs) {
  std::string text = JsonReader(object).Text(key);
  const auto plain = [&](char c) {
    return std::isalnum(static_cast<unsigned char>(c)) || signs.contains(c);
  };
  Demand(text[0] != '-' && std::ranges::all_of(text, plain),
         Format("\"{}\" may have only letters, digits and {}, and must not begin with -: {}", key,
                signs, DumpJson(text)));
  return text;
}

std::string RemotePathAt(const Json& object, const std::string& key) {
  const std::filesystem::path path = PlainAt(object, key, "/._+-");
  Demand(path.is_absolute(), Format("\"{}\" must be an absolute path", key));
  return path.lexically_normal();
}

std::string AddressAt(const Json& object, const std::string& key) {
  if (!object.contains(key)) return "";
  const std::string text = PlainAt(object, key, ".:_-");
  boost::system::error_code error;
  asio::ip::address address = asio::ip::make_address(text, error);
  if (error) {
    asio::io_context io;
    const auto found = asio::ip::tcp::resolver(io).resolve(text, "", error);
    Demand(!error, Format("\"{}\": {} is no IP address and no known host name", key, text));
    address = found.begin()->endpoint().address();
  }
  Demand(!address.is_unspecified() && !address.is_multicast(),
         Format("{} is no machine's address", text));
  return address.to_string();
}

Keys EngineOf(const Json& object) {
  if (!object.contains("engine")) return {InstalledEngine()};
  return object["engine"].is_array() ? WordsAt(object, "engine")
                                     : Keys{JsonReader(object).Text("engine")};
}

Machine WayIn(const Json& node, const std::filesystem::path& folder) {
  const std::string form = FormOf(node, {"ssh", "container", "exec"}, {"address"});
  Machine machine;
  if (form == "ssh") {
    const std::string host = PlainAt(node, form, "@._:/[]-");
    machine.label = Format("ssh {}", host);
    machine.exec = {"ssh", "--", host};
    if (node.contains("ssh_config")) {
      machine.exec = {"ssh", "-F", folder / JsonReader(node).Text("ssh_config"), "--", host};
    }
  } else if (form == "container") {
    machine.container = PlainAt(node, form, "._-");
    machine.label = Format("container {}", machine.container);
    machine.exec = machine.engine = EngineOf(node);
    machine.exec.insert(machine.exec.end(),
                        {"exec", "-i", "--privileged", "--user", "0", machine.container});
    machine.directory = "/tmp";  // Small images have no /var/tmp.
  } else {
    machine.exec = WordsAt(node, form);
    for (const std::string& secret : SecretsIn(Join(machine.exec, " "))) AddSecret(secret);
    machine.label = Redact(Join(machine.exec, " "));
    if (machine.exec[0].contains('/')) machine.exec[0] = folder / machine.exec[0];
  }
  return machine;
}

/// "disposable": true stands for all paths.
Json WithDisposablePaths(Json running) {
  if (!running.is_object() || !running.value("disposable", Json()).is_boolean()) return running;
  if (running["disposable"] == true) running["disposable"] = Json::array({"/"});
  if (running["disposable"] == false) running.erase("disposable");
  return running;
}

/// Adds "pid_1" for a container that names no other process.
Json RunningOf(Json running, const Machine& machine) {
  running = running == true ? Json::object() : WithDisposablePaths(std::move(running));
  const JsonReader in(running);
  in.RequireKeys(
      {"pid_file", "unit", "start", "log", "port", "disposable", "needs_bootstrap", "rewinds"});
  in.Flag("rewinds");
  in.Flag("needs_bootstrap");
  for (const char* key : {"start", "disposable"}) {
    if (in.Find(key)) WordsAt(running, key);
  }
  if (const Json* port = in.Find("port")) running["port"] = in.Number("port", *port, 65535);
  for (const char* key : {"pid_file", "log"}) {
    if (in.Text(key, "/")[0] != '/') in.Expect(key, "an absolute path", running[key]);
  }
  const size_t named = running.count("pid_file") + running.count("unit");
  Demand(named == 1 || (named == 0 && !running.contains("start")),
         R"(give "running" either "pid_file" or "unit")");
  if (running.contains("unit")) {
    const std::string unit = PlainAt(running, "unit", "@:._-");
    if (!unit.ends_with(".service")) running["unit"] = unit + ".service";
  }
  if (named == 0 && !machine.container.empty()) running["pid_1"] = true;
  return running;
}

Machine MachineOf(Json node, const Json& file, const std::filesystem::path& folder) {
  for (const std::string& key : kInheritedKeys) {
    if (node.is_object() && file.contains(key) && !node.contains(key)) node[key] = file[key];
  }
  Machine machine = WayIn(node, folder);
  machine.address = AddressAt(node, "address");
  if (node.contains("sudo")) machine.sudo = JsonReader(node).Flag("sudo");
  machine.private_network = JsonReader(node).Flag("private");
  if (node.contains("directory")) machine.directory = RemotePathAt(node, "directory");
  if (node.contains("agent")) machine.agent = RemotePathAt(node, "agent");
  const Json running = node.value("running", Json(file.contains("compose")));
  Demand(running.is_boolean() || running.is_object(),
         "\"running\" must be true, false or an object");
  if (running != false) machine.running = RunningOf(running, machine);
  // Even a read-only container has this tmpfs, and nothing stays there when it is killed. It is too
  // small for the copy of a log.
  if (machine.running.contains("pid_1") && !node.contains("directory") &&
      !machine.running.contains("log")) {
    machine.directory = "/dev";
  }
  const std::string hidden = WhyHiddenFromNodes(machine.directory);
  Demand(running != false || hidden.empty(), "\"directory\" " + hidden);
  return machine;
}

Json NodesOfFile(const Json& file) {
  const std::string form = FormOf(file, {"nodes", "ssh", "containers", "compose", "kubernetes"},
                                  {"version", "controller", "services", "coordinators", "proxies"});
  Demand(form == "compose" || !file.contains("services"), "\"services\" needs \"compose\"");
  if (form == "nodes") return file[form];
  const Keys services = file.contains("services") ? WordsAt(file, "services") : Keys{};
  const Keys names = form == "compose"
                         ? ContainersOfProject(EngineOf(file), PlainAt(file, form, "._-"), services)
                         : WordsAt(file, form);
  Json nodes = Json::array();
  for (const std::string& name : names)
    nodes.push_back({{form == "ssh" ? form : "container", name}});
  return nodes;
}

/// An entry is written like those of the file's form, or like one of "nodes". The "running" of the
/// file names the store's process, so a member has none but its own.
void AddMembers(Json file, const std::filesystem::path& folder, const char* key, const char* role,
                ClusterFile* cluster) {
  if (!file.contains(key)) return;
  Demand(cluster->running(), Format("\"{}\" is for a store that is \"running\"", key));
  Demand(file[key].is_array(), Format("\"{}\" must be a list", key));
  file["running"] = true;
  Json nodes = Json::array();
  for (const Json& entry : file[key]) {
    if (!entry.is_string()) {
      nodes.push_back(entry);
    } else if (file.contains("compose")) {
      const Keys service = {entry.get<std::string>()};
      for (const std::string& name :
           ContainersOfProject(EngineOf(file), file["compose"], service)) {
        nodes.push_back({{"container", name}});
      }
    } else {
      nodes.push_back({{file.contains("containers") ? "container" : "ssh", entry}});
    }
  }
  for (const Json& node : nodes) {
    Machine member = MachineOf(node, file, folder);
    const auto same = [&member](const Machine& other) { return other.label == member.label; };
    if (cluster->whole_project) std::erase_if(cluster->machines, same);
    Demand(std::ranges::none_of(cluster->machines, same) &&
               std::ranges::none_of(cluster->members, same),
           Format("{} is named twice", member.label));
    Demand(!cluster->machines.empty(), "no container is left for the store");
    Demand(!member.running.is_null(), Format("{} must be \"running\"", member.label));
    member.role = role;
    cluster->members.push_back(std::move(member));
  }
  for (size_t i = 0; i < cluster->machines.size(); ++i) {
    cluster->machines[i].name = Format("n{}", i + 1);
  }
}

ClusterFile ClusterOfJson(const Json& file, const std::filesystem::path& folder) {
  const Json version = file.is_object() ? file.value("version", Json(1)) : Json(1);
  Demand(version == 1,
         Format("it has version {}, and this Cleave reads version 1", DumpJson(version)));
  if (file.contains("kubernetes")) {
    Json pods = file;
    if (pods.contains("running")) pods["running"] = WithDisposablePaths(pods["running"]);
    return ClusterOfPods(pods);
  }
  const Json nodes = NodesOfFile(file);
  Demand(nodes.is_array() && !nodes.empty() && nodes.size() <= 50, "give a list of 1 to 50 nodes");
  ClusterFile cluster = {.controller = AddressAt(file, "controller")};
  cluster.whole_project = file.contains("compose") && !file.contains("services");
  std::set<std::string> seen;
  for (const Json& node : nodes) {
    const std::string name = Format("n{}", cluster.machines.size() + 1);
    try {
      Machine& machine = cluster.machines.emplace_back(MachineOf(node, file, folder));
      machine.name = name;
      const std::string& identity = machine.address.empty() ? machine.label : machine.address;
      Demand(seen.insert(identity).second, Format("{} is named twice", identity));
      Demand(machine.running.is_null() != cluster.running(),
             "all nodes must be \"running\", or none");
    } catch (const UsageError& error) {
      throw UsageError(Format("node {}: {}", name, error.what()));
    }
  }
  AddMembers(file, folder, "coordinators", "coordinator", &cluster);
  AddMembers(file, folder, "proxies", "proxy", &cluster);
  return cluster;
}

}  // namespace

ClusterFile ReadClusterFile(const std::filesystem::path& path) {
  Json file;
  try {
    file = ReadUserJson(path);
  } catch (const std::runtime_error& error) {
    throw UsageError(error.what());
  }
  try {
    return ClusterOfJson(file, absolute(path).parent_path());
  } catch (const UsageError& error) {
    throw UsageError(Format(
        "{}: {}\n  see {}", path.string(), error.what(),
        file.contains("kubernetes") ? "docs/clusters.md" : "docs/reference/cluster-files.md"));
  }
}

}  // namespace cleave
