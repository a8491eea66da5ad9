// See store_role.h.
#include "targets/stack/store_role.h"

#include <algorithm>

#include "harness/base/words.h"
#include "targets/common/tuning/tuning.h"
#include "targets/described/description.h"
#include "targets/described_targets.h"
#include "targets/option_parser.h"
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

void ReadStore(const JsonReader& in, const std::filesystem::path& folder, StackRole* role) {
  TestOptions options;
  try {
    const TestRequest request = ParseStoreLine(role->words);
    if (request.Has(&TestOptions::nodes)) {
      throw UsageError(R"(give the number of nodes as "nodes", beside "target")");
    }
    options = request.options();
  } catch (const UsageError& error) {
    in.Fail(error.what());
  }
  const TargetInfo store = StoreNamed(options.target, folder, in);
  role->bug = options.bug;
  role->flags = options.target_flags;
  for (const TargetFlag& flag : store.flags) {
    if (!role->flags.contains(flag.name) || (flag.folder.empty() && flag.any != "PATH")) continue;
    role->flags[flag.name] = folder / role->flags[flag.name];
  }
  if (options.small_thresholds) ChooseSmallThresholds(store, &role->flags);
  role->store =
      std::make_shared<TargetInfo>(store.with_flags ? store.with_flags(role->flags) : store);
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
  ReadStore(role, file.Folder(), &read);
  read.nodes = NodesOfStore(role, read);
  return read;
}

}  // namespace cleave
