// See store_role.h.
#include "targets/stack/store_role.h"

#include <algorithm>
#include <sstream>

#include "harness/base/words.h"
#include "targets/described/description.h"
#include "targets/described_targets.h"
#include "targets/registry.h"

namespace cleave {
namespace {

constexpr int kUsualNodesOfStore = 3, kMostNodesOfStore = 50;

std::string WithSettings(const DescriptionReader& file, const JsonReader& role,
                         const std::map<std::string, std::string>& given) {
  Placeholders values;
  std::vector<std::string> names;
  for (const TargetFlag& setting : file.Settings()) {
    names.push_back(setting.name);
    values[setting.name] =
        given.contains(setting.name) ? given.at(setting.name) : setting.values[0];
  }
  const std::string text = role.Text("target");
  for (const std::string& name : PlaceholdersIn(text)) {
    if (!values.contains(name)) role.Fail(UnknownWord("setting in \"target\"", name, names));
  }
  return Fill(text, values);
}

/// Reads options as `cleave test` takes them: --NAME, --NAME VALUE and --set NAME=VALUE.
void ReadStoreOptions(const JsonReader& in, std::istream& words,
                      const std::filesystem::path& folder, StackRole* role) {
  const std::vector<TargetFlag>& flags = role->store->flags;
  std::vector<std::string> known = {"--set", "--bug"};
  for (const TargetFlag& flag : flags) {
    if (!IsSetting(*role->store, flag.name)) known.push_back("--" + flag.name);
  }
  for (std::string word; words >> word;) {
    if (word == "--nodes") in.Fail(R"(give the number of nodes as "nodes", beside "target")");
    if (!std::ranges::contains(known, word))
      in.Fail(UnknownWord("option of " + role->store->name, word, known));
    std::string name = word.substr(2), value = "true";
    const auto named = [&] { return std::ranges::find(flags, name, &TargetFlag::name); };
    const bool is_switch = named() != flags.end() && named()->values.empty() &&
                           named()->number.empty() && named()->folder.empty();
    if (!is_switch && !(words >> value)) in.Fail(word + " needs a value");
    if (name == "set") {
      const size_t equals = value.find('=');
      if (equals == std::string::npos) in.Fail("--set needs NAME=VALUE, not " + value);
      name = value.substr(0, equals);
      value.erase(0, equals + 1);
    }
    const bool known_flag = named() != flags.end();
    if (known_flag && (!named()->folder.empty() || named()->any == "PATH")) value = folder / value;
    if (known_flag && named()->number == "N") in.Number(word, TryParseJson(value), INT32_MAX);
    (word == "--bug" ? role->bug : role->flags[name]) = value;
  }
}

int NodesOfStore(const JsonReader& in, const StackRole& role) {
  const TargetInfo& store = *role.store;
  const int only = OnlyNodes(store, role.flags), fewest = FewestNodes(store.roles);
  const Json* const given = in.Find("nodes");
  if (given == nullptr) {
    if (only > 0 || store.single_node) return std::max(only, 1);
    return std::max(fewest, store.default_nodes > 0 ? store.default_nodes : kUsualNodesOfStore);
  }
  const int nodes = in.Number("nodes", *given, kMostNodesOfStore, std::max(1, fewest));
  if (only == 0 || nodes == only || (nodes == 1 && store.single_node)) return nodes;
  in.Fail(role.words + " runs on " + std::to_string(only) + R"( nodes: remove "nodes")");
}

}  // namespace

StackRole ReadStoreRole(const DescriptionReader& file, const JsonReader& role,
                        const std::map<std::string, std::string>& settings) {
  role.RequireKeys({"target", "nodes"});
  StackRole read;
  read.words = WithSettings(file, role, settings);
  std::istringstream words(read.words);
  std::string name;
  words >> name;
  read.store = std::make_shared<const TargetInfo>(StoreNamed(name, file.Folder(), role));
  ReadStoreOptions(role, words, file.Folder(), &read);
  if (read.store->with_flags) {
    read.store = std::make_shared<const TargetInfo>(read.store->with_flags(read.flags));
  }
  read.nodes = NodesOfStore(role, read);
  return read;
}

}  // namespace cleave
