// See stack_file.h.
#include "targets/stack/stack_file.h"

#include <re2/re2.h>

#include <algorithm>

#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/base/text.h"
#include "harness/base/words.h"
#include "targets/described/chosen_keys.h"
#include "targets/described/description_reader.h"
#include "targets/stack/store_role.h"

namespace cleave {
namespace {

constexpr int kMostNodesOfStack = 50;

/// A role with commands takes these from the top of the file, unless it has them itself.
const std::vector<std::string> kSharedKeys = {
    "environment",  "ports",         "not_root",    "exits", "failures", "log",     "stop",
    "stop_timeout", "probe_timeout", "private_tmp", "hint",  "env_file", "as_user", "peers"};
const std::vector<std::string> kKeysOfRole = {"nodes", "start",  "ready", "setup", "up",
                                              "files", "leader", "copy",  "check", "after_start"};
/// Each role with commands has these as they are at the top.
const std::vector<std::string> kKeysOfAllRoles = {
    "name",     "settings",      "effects",       "http",       "grpc",         "lines",
    "commands", "start_timeout", "private_files", "data_paths", "shared_paths", "localhost"};
const std::vector<std::string> kKeysOfTest = {
    "summary",       "client",   "offers", "promises", "workloads",
    "shared_client", "packages", "conda",  "install",  "avoid",
    "survives",      "variants", "lease",  "max_lag",  "nemesis_interval"};

std::vector<std::string> AllKeys(std::initializer_list<std::vector<std::string>> lists) {
  std::vector<std::string> all;
  for (const auto& list : lists) all.append_range(list);
  return all;
}

Json MembersOf(const Json& object, const std::vector<std::string>& keys) {
  Json some = Json::object();
  for (const std::string& key : keys) {
    if (object.contains(key)) some[key] = object[key];
  }
  return some;
}

void RequireRoleName(const DescriptionReader& in, const std::string& name) {
  static const RE2 kHostName("[A-Za-z][A-Za-z0-9_-]{0,40}");
  // Faults and schedules use these words for nodes, and /etc/hosts has the last two.
  static const RE2 kTaken(
      "n[0-9]+|all|one|leader|followers?|minority|majority|others?|peer|halves|localhost|"
      "controller");
  if (!RE2::FullMatch(name, kHostName))
    in.Expect("roles", "names of letters, digits, - and _", name);
  if (RE2::FullMatch(name, kTaken))
    in.Fail(Format("a role cannot be called {}, because that word names nodes", name));
}

/// Replaces {db.url} by {db_url} in every text.
void SpellPlaceholders(const DescriptionReader& in, const std::vector<std::string>& roles,
                       Json* json) {
  static const RE2 kDotted(R"((\{*)\{([A-Za-z][\w-]*)\.([a-z_]+)\})");
  if (json->is_structured()) {
    for (Json& part : *json) SpellPlaceholders(in, roles, &part);
  }
  if (!json->is_string()) return;
  const std::vector<std::string> facts(std::begin(kFactsOfRole), std::end(kFactsOfRole));
  std::string text = json->get<std::string>(), braces, role, fact;
  const std::string original = text;
  for (re2::StringPiece rest = original;
       RE2::FindAndConsume(&rest, kDotted, &braces, &role, &fact);) {
    const bool has_role = std::ranges::contains(roles, role);
    const bool has_fact = std::ranges::contains(facts, fact);
    // The braces may repeat a word for each peer, or belong to some other language.
    if (!has_role && (!has_fact || role == "peer" || role == "other")) continue;
    const std::string written = Join({"{", role, ".", fact, "}"}, "");
    if (!has_role) in.Fail(UnknownWord(Format("role in {}", written), role, roles));
    if (!has_fact) in.Fail(UnknownWord(Format("name in {}", written), fact, facts));
    text.replace(text.find(written), written.size(), "{" + PlaceholderOfRole(role, fact) + "}");
  }
  *json = text;
}

size_t ServingRole(const DescriptionReader& in, const std::vector<std::string>& names) {
  const std::string serves = in.Text("serves");
  const size_t place = std::ranges::find(names, serves) - names.begin();
  if (place < names.size()) return place;
  if (!serves.empty()) in.Fail(UnknownWord("role in \"serves\"", serves, names));
  if (names.size() == 1 || (!in.Find("client") && !in.Find("workloads") && in.Find("effects")))
    return 0;
  in.Fail(R"("serves" must name the role to which clients talk: )" + Join(names));
}

/// The target file of one role with commands.
Json FileOfRole(const DescriptionReader& top, const JsonReader& role, bool serves) {
  Json json = MembersOf(top.json(), AllKeys({kSharedKeys, kKeysOfAllRoles}));
  if (serves) json.update(MembersOf(top.json(), kKeysOfTest));
  for (const auto& [key, value] : role.json().items()) {
    const bool adds = key == "environment" && value.is_object() && At(json, key).is_object();
    adds ? json[key].update(value) : void(json[key] = value);
  }
  role.Require("start", R"(a command, unless the role has a "target" such as "postgres")");
  if (!json.contains("nodes")) json["nodes"] = 1;
  // A worker has the ports of the file too, but listens on none.
  const bool listens = (serves || role.Find("ports")) && At(json, "ports").contains("port");
  if (!json.contains("ready")) json["ready"] = listens ? Json("tcp://{ip}:{port}") : Json(true);
  return json;
}

/// It is the first that can fail over.
void ChooseLeadingRole(StackFile* stack) {
  for (size_t i = 0; i < stack->roles.size(); ++i) {
    StackRole& role = stack->roles[i];
    const bool has_leader =
        role.store ? !role.store->traits.leader.none : stack->commands[i].value().HasLeader();
    role.leads = has_leader && role.nodes > 1;
    if (role.leads) return;
  }
}

}  // namespace

std::string PlaceholderOfRole(const std::string& role, const std::string& fact) {
  return Format("{}_{}", WithReplaced(role, '-', '_'), fact);
}

bool IsStack(const Json& file) {
  const Json& roles = At(file, "roles");
  return roles.is_object() &&
         std::any_of(roles.begin(), roles.end(), std::mem_fn(&Json::is_object));
}

StackFile ReadStackFile(const std::filesystem::path& file, const Json& content,
                        const std::map<std::string, std::string>& settings) {
  StackFile stack;
  stack.json = WithChosenKeys(file, content, settings);
  const DescriptionReader written(file, stack.json);
  for (const std::string& key : kKeysOfRole) {
    if (written.Find(key)) written.Fail("move \"" + key + R"(" into one of the "roles")");
  }
  written.RequireKeys(AllKeys(
      {kSharedKeys, kKeysOfAllRoles, kKeysOfTest, {"roles", "serves", "when", "differences"}}));
  written.Texts("differences");
  std::vector<std::string> names, given = {"cleave_images"};
  for (const auto& role : written.Object("roles", "an object for each role").items()) {
    RequireRoleName(written, names.emplace_back(role.key()));
    for (const char* fact : kFactsOfRole) given.push_back(PlaceholderOfRole(role.key(), fact));
    if (DescriptionReader::IsName(role.key())) given.push_back(role.key());
  }
  Json json = stack.json;
  SpellPlaceholders(written, names, &json);
  const DescriptionReader in(file, json);
  stack.serving = ServingRole(in, names);

  int nodes = 0;
  for (const std::string& name : names) {
    const Json& entry = json["roles"][name];
    if (!entry.is_object()) {
      in.Expect("roles", R"(an object for each role, e.g. {"target": "postgres"})", entry);
    }
    const JsonReader role = in.Part("roles." + name, entry);
    if (role.Find("target") != nullptr) {
      stack.roles.push_back(ReadStoreRole(in, role, settings));
      stack.commands.emplace_back();
      stack.json["roles"][name]["target"] = stack.roles.back().words;
    } else {
      role.RequireKeys(AllKeys({kSharedKeys, kKeysOfRole, {"target"}}));
      const Json own = FileOfRole(in, role, stack.roles.size() == stack.serving);
      try {
        stack.commands.emplace_back(DescriptionOfJson(file, own, given));
      } catch (const DescriptionError& error) {
        throw DescriptionError(Format("{}\n  in the role {}", error.what(), name));
      }
      UserDescription& commands = *stack.commands.back();
      // The schema must be there before a worker looks for it.
      commands.setup_before_start = !commands.setup.command.empty() && !commands.HasUp();
      stack.roles.push_back({.name = name, .nodes = commands.nodes});
    }
    stack.roles.back().name = name;
    stack.roles.back().first = std::exchange(nodes, nodes + stack.roles.back().nodes);
  }
  if (nodes > kMostNodesOfStack) in.Fail("the roles have more than 50 nodes");
  ChooseLeadingRole(&stack);

  Json test = MembersOf(
      json, AllKeys({kKeysOfAllRoles, kKeysOfTest, {"environment", "env_file", "ports"}}));
  const auto& serving = stack.commands[stack.serving];
  const auto any = std::ranges::find_if(stack.commands, &std::optional<UserDescription>::has_value);
  for (const char* key : {"private_files", "data_paths", "shared_paths", "localhost"})
    test.erase(key);
  stack.front = serving ? *serving : DescriptionOfJson(file, test, given);
  if (any != stack.commands.end()) stack.front.private_files = (*any)->private_files;
  return stack;
}

}  // namespace cleave
