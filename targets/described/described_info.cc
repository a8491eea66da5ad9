// Makes the row of the registry for a target file.
#include <algorithm>

#include "harness/base/json_at.h"
#include "harness/base/words.h"
#include "targets/common/programs.h"
#include "targets/common/tuning/described_tuning.h"
#include "targets/described/actions/described_actions.h"
#include "targets/described/chosen_keys.h"
#include "targets/described/described_traits.h"
#include "targets/described/description_reader.h"
#include "targets/described/running.h"
#include "targets/described/user_target.h"
#include "targets/releases/maven.h"
#include "targets/releases/releases.h"

namespace cleave {
namespace {

std::vector<std::string> ReadConsole(const DescriptionReader& in,
                                     const UserDescription& described) {
  std::vector<std::string> console = in.CommandOf("console"), known = {"ip", "data", "dir"};
  for (const auto& [name, port] : described.ports) known.push_back(name);
  for (const std::string& name : PlaceholdersIn(Join(console))) {
    if (!std::ranges::contains(known, name))
      in.Fail(UnknownWord("placeholder in \"console\"", name, known));
  }
  return console;
}

TargetInfo::Storms ReadStorms(const DescriptionReader& file, const UserDescription& described) {
  const JsonReader in = file.Part("storm", file.Object("storm", R"({"variant": "--set ms=50"})"));
  in.RequireKeys({"variant"});
  return {DescribedLeadership(described).elected, in.Text("variant")};
}

}  // namespace

TargetInfo UserTarget(const std::filesystem::path& file, const Json& content,
                      const std::map<std::string, std::string>& settings) {
  const UserDescription description =
      DescriptionOfJson(file, WithChosenKeys(file, content, settings));
  TargetInfo info = TargetOfDescription(description);
  if (!SettingsThatChooseKeys(DescriptionReader(file, description.json)).empty()) {
    info.with_flags = [=](const auto& flags) { return UserTarget(file, content, flags); };
  }
  return info;
}

TargetInfo TargetOfDescription(const UserDescription& described) {
  const auto description = std::make_shared<const UserDescription>(described);
  const std::filesystem::path& file = description->file;
  TargetInfo info;
  info.name = description->name;
  info.summary = description->summary;
  info.offers = description->offers;
  info.flags = description->settings;
  const DescriptionReader in(file, description->json);
  const std::set<std::string> choosing = SettingsThatChooseKeys(in);
  for (TargetFlag& setting : info.flags) setting.may_differ = !choosing.contains(setting.name);
  ReadTuning(in, &info.flags);
  info.paths = ReadRarePaths(in);
  info.single_node = in.Flag("single_node");
  info.console = ReadConsole(in, *description);
  info.storms = ReadStorms(in, *description);
  AddBinFlag(&info, true);
  const bool from_maven = ReadMaven(file, description->json).has_value();
  AddReleaseFlag(&info, from_maven ? ReleaseSources{info.name} : ReadReleaseSources(in, info.name));
  info.packages = description->packages;
  if (!description->install.empty())
    info.install = {{description->install, description->file.parent_path(), info.name}};
  if (!description->conda.empty()) info.conda = {{info.name, description->conda}};
  const auto is_usual = [&](const Offer& offer) { return offer.interface == info.workload; };
  if (std::none_of(info.offers.begin(), info.offers.end(), is_usual)) {
    const std::string& type = info.offers.front().interface;
    info.workload = type == "ids" ? "unique-ids" : type;  // The other types name their workloads.
  }
  const auto has_queue = std::ranges::contains(info.offers, "queue", &Offer::interface);
  if (has_queue && !description->effects.empty()) info.workload = "jobs";
  info.survives = description->survives;
  info.avoid = description->avoid;
  info.variants = description->variants;
  info.rare_variants = in.Texts("rare_variants");
  if (in.Find("api") != nullptr) info.api = description->file.parent_path() / in.Text("api");
  info.nodes = description->nodes;
  if (const Json* nodes = in.Find("default_nodes")) {
    constexpr int kMostDefaultNodes = 50;
    info.default_nodes = in.Number("default_nodes", *nodes, kMostDefaultNodes);
  }
  info.replaces_nodes = !description->replace.empty();
  info.promises = description->promises;
  // Few queues promise more, and Cleave's faults make them repeat jobs.
  const Json& promised = At(description->json, "promises");
  if (info.workload == "jobs" && !promised.is_string() && !promised.contains("queue")) {
    std::ranges::find(info.offers, "queue", &Offer::interface)->promises = "at-least-once";
  }
  info.roles = description->roles;
  info.start_timeout = description->start_timeout;
  info.nemesis_interval = description->nemesis_interval;
  info.actions = description->actions;
  info.file = description->file;
  info.content = description->json;
  info.make = [description](const TargetOptions& options) {
    return MakeDescribedStore(*description, options, {});
  };
  info.traits = DescribedTraits(*description);
  info.connect = DescribedConnect(*description);
  if (description->borrowed) LendClient(*description->borrowed, &info);
  // One execution of the script decides how all nodes start.
  for (TargetFlag& flag : info.flags) flag.may_differ &= !description->script;
  info.require_installed = [description] { RequireDescribedInstalled(description); };
  return info;
}

}  // namespace cleave
