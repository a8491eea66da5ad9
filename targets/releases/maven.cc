// See maven.h.
#include "targets/releases/maven.h"

#include <re2/re2.h>

#include "harness/base/format.h"
#include "harness/base/read_file.h"
#include "harness/base/words.h"
#include "targets/common/programs.h"
#include "targets/described/description_reader.h"
#include "targets/described/placeholders.h"
#include "targets/registry.h"
#include "targets/releases/releases.h"

namespace cleave {
namespace {

std::filesystem::path MavenScript() { return TargetsFolder() / "releases/maven.sh"; }
std::filesystem::path LeanOptions() { return TargetsFolder() / "clients/lean.options"; }

std::string StampOf(const MavenRecipe& recipe) {
  std::vector<std::string> parts = recipe.artifacts;
  parts.push_back(ContentOfFile(MavenScript()) + ContentOfFile(LeanOptions()));
  parts.push_back(recipe.training ? Join(*recipe.training) : "no archive");
  parts.push_back(std::to_string(recipe.jdk));
  for (const auto& source : recipe.sources) parts.push_back(ContentOfFile(source));
  return std::to_string(std::hash<std::string>()(Join(parts, "\n")));
}

std::vector<std::string> ReadArtifacts(const JsonReader& in) {
  const std::string what =
      R"(a list of GROUP:NAME:VERSION, e.g. ["org.apache.kafka:kafka_2.13:{release}"])";
  // They become words of a command, and text in XML.
  static const RE2 kArtifact(R"([\w.-]+(:([\w.+-]|\{release\})+){2,3})");
  std::vector<std::string> artifacts = in.Words("artifacts", what, in.Require("artifacts", what));
  for (const std::string& artifact : artifacts) {
    if (!RE2::FullMatch(artifact, kArtifact)) in.Expect("artifacts", what, artifact);
  }
  if (PlaceholdersIn(Join(artifacts)).empty()) {
    in.Fail(R"(one of the "artifacts" needs {release} as its version)");
  }
  return artifacts;
}

}  // namespace

bool MavenRecipe::IsBuilt(const std::string& version) const {
  return ContentOfFile(ReleaseFolder(store, version) / "stamp") == StampOf(*this) + "\n";
}

void MavenRecipe::RequireBuilt(const std::string& version) const {
  if (IsBuilt(version)) return;
  const bool outdated = exists(ReleaseFolder(store, version) / "stamp");
  throw NotInstalled(
      store + " " + version + (outdated ? R"( with the present "maven" and its sources)" : ""),
      NameForInstall(store, file) + (version == release ? "" : Format(" --release {}", version)));
}

void MavenRecipe::ExpireSnapshots(const std::string& version) const {
  const std::filesystem::path jars = ReleaseFolder(store, version) / "lib";
  const std::string names = ContentOfFile(jars / "artifacts") + ContentOfFile(jars / "order");
  if (names.contains("SNAPSHOT")) std::filesystem::remove(jars / "artifacts");
}

std::vector<std::string> MavenRecipe::BuildCommand(const std::string& version) const {
  const Placeholders values = {{"release", version}};
  std::vector<std::string> command = {"bash",
                                      MavenScript(),
                                      ReleaseFolder(store, version),
                                      StampOf(*this),
                                      Join(Fill(artifacts, values), " "),
                                      LeanOptions(),
                                      std::to_string(jdk)};
  command.append_range(sources);
  command.emplace_back("--");
  if (!training) return command;
  command.insert(command.end(), {std::filesystem::read_symlink("/proc/self/exe"), "test", file,
                                 "--nemesis", "none", "--time-limit", "3s"});
  command.append_range(*training);
  return command;
}

std::optional<MavenRecipe> ReadMaven(const std::filesystem::path& file, const Json& json) {
  if (!json.contains("maven")) return std::nullopt;
  const DescriptionReader whole(file, json);
  if (json.contains("releases"))
    whole.Fail(R"("maven" and "releases" both name releases: keep one)");
  const JsonReader in =
      whole.Part("maven", whole.Object("maven", R"(an object with "release" and "artifacts")"));
  in.RequireKeys({"release", "artifacts", "sources", "training", "jdk"}, {"release"});
  const std::filesystem::path modules = TargetsFolder() / "clients";
  MavenRecipe recipe = {file,
                        whole.Name(),
                        in.Text("release"),
                        ReadArtifacts(in),
                        {modules / "cleave_client.java", modules / "cleave_json.java"},
                        {}};
  if (!IsReleaseVersion(recipe.release)) {
    in.Expect("release", R"(a version, e.g. "4.0.1")", recipe.release);
  }
  for (const std::string& name : in.Texts("sources")) {
    if (!name.ends_with(".java")) in.Expect("sources", R"(a list of files, e.g. ["A.java"])", name);
    recipe.sources.push_back(whole.Folder() / name);
  }
  const Json* training = in.Find("training");
  if (training == nullptr || *training != false) recipe.training = in.Texts("training");
  if (const Json* jdk = in.Find("jdk")) recipe.jdk = in.Number("jdk", *jdk, 999, 17);
  return recipe;
}

std::optional<MavenRecipe> MavenOf(const TargetInfo& target) {
  const ReleaseSources& sources = target.releases;
  if (sources.store.empty() || !sources.debian.empty() || !sources.conda.empty()) return {};
  return ReadMaven(target.file, target.content);
}

}  // namespace cleave
