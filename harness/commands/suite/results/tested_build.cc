// See tested_build.h.
#include "harness/commands/suite/results/tested_build.h"

#include <algorithm>
#include <filesystem>

#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/base/system_files.h"
#include "harness/record/directory_record.h"

namespace cleave {
namespace {

constexpr size_t kDigitsOfName = 8, kDigitsOfPart = 12, kMostParts = 100;

/// FNV-1a, which is the same in every build of Cleave.
std::string SumOfHashes(const std::string& one, const std::string& other) {
  uint64_t sum = 0xcbf29ce484222325;
  for (const unsigned char digit : one + other) sum = (sum ^ digit) * 0x100000001b3;
  return std::to_string(sum);
}

void AddFilesOfBuild(const Json& build, const std::string& project, TestedBuild* tested) {
  std::map<std::string, std::string> by_path, by_name;
  std::set<std::string> served;
  // "own" also has the code that nobody has opened, such as the project's other tools.
  const bool observed = build.contains("read") && !build.contains("read-incomplete");
  for (const std::string list : {"read", "files", "own", "inputs"}) {
    if (!At(build, list).is_object() || (observed && list == "own")) continue;
    for (const auto& file : At(build, list).items()) {
      by_path[file.key()] = TextAt(At(build, list), file.key()).substr(0, kDigitsOfPart);
    }
  }
  // Beside a user's own build, a new shell or interpreter is no fix.
  const bool own = !At(build, "own").empty();
  for (const auto& [path, hash] : by_path) {
    if (own && IsFileOfSystem(path)) continue;
    std::string name = NameOfPart(path, project);
    // Each line of runs.jsonl has these names, so a large project has only its top folders there.
    if (by_path.size() > kMostParts && name.contains('/')) {
      name.resize(name.find('/') + 1);
    }
    by_name[name] = by_name.contains(name) ? SumOfHashes(by_name.at(name), hash) : hash;
    if (!std::ranges::contains(ListAt(build, "unserved"), Json(path))) served.insert(name);
  }
  for (const auto& [name, hash] : by_name) {
    tested->parts[name] = {hash};
    if (!served.contains(name)) tested->unserved.insert(name);
  }
}

}  // namespace

std::string NameOfPart(const std::filesystem::path& file, const std::filesystem::path& project) {
  const std::string inside = file.lexically_relative(project);
  return inside.empty() || inside.starts_with("..") ? file.filename().string() : inside;
}

bool TestedBuild::Has(const std::string& name) const {
  return parts.contains(name) || parts.contains(name.substr(0, name.find('/') + 1));
}

void TestedBuild::Add(const TestedBuild& other) {
  if (Name().empty()) {
    fingerprint = other.fingerprint;
    commit = other.commit;
    subject = other.subject;
    edited = other.edited;
    commit_time = other.commit_time;
  }
  if (store_keys.empty()) store_keys = other.store_keys;
  std::erase_if(unserved, [&other](const std::string& name) {
    return other.parts.contains(name) && !other.unserved.contains(name);
  });
  for (const std::string& name : other.unserved) {
    if (!parts.contains(name)) unserved.insert(name);
  }
  for (const auto& [name, hashes] : other.parts) parts[name].insert(hashes.begin(), hashes.end());
}

std::string TestedBuild::Name() const {
  if (commit.empty()) return fingerprint.empty() ? "" : Format("fingerprint {}", Property());
  return commit.substr(0, kDigitsOfName) + (edited ? " with edits" : "");
}

std::string TestedBuild::Title() const {
  return Name() + (subject.empty() ? "" : Format(" ({})", subject));
}

std::string TestedBuild::Property() const {
  return commit.empty() ? fingerprint.substr(0, kDigitsOfName) : Title();
}

std::vector<std::string> ChangedParts(const TestedBuild& before, const TestedBuild& now) {
  std::vector<std::string> changed;
  for (const auto& [name, hashes] : now.parts) {
    const auto old = before.parts.find(name);
    if (old == before.parts.end()) continue;
    if (std::ranges::find_first_of(hashes, old->second) == hashes.end()) changed.push_back(name);
  }
  return changed;
}

TestedBuild BuildOfTest(const Json& test) {
  const Json &target = At(test, "target"), &options = At(test, "options");
  const Json &seen = At(target, "build"), &git = At(seen, "git");
  TestedBuild build = {TextAt(seen, "fingerprint"), TextAt(git, "commit"), TextAt(git, "subject"),
                       At(git, "edited") == true};
  build.commit_time = static_cast<int64_t>(CountAt(git, "time"));
  const std::filesystem::path file = TextAt(options, "target");
  const std::string folder = TextAt(options, "folder");
  AddFilesOfBuild(seen, file == kDirectoryTarget ? folder : file.parent_path().string(), &build);
  if (const std::string version = TextAt(target, "version"); !version.empty()) {
    build.parts["the store's version"] = {version};
  }
  if (Json flags = At(options, "target_flags"); flags.is_object()) {
    flags.erase("bin");  // Its files count, wherever they lie.
    build.parts[kSettingsPart] = {TextAt(options, "bug") + DumpJson(flags)};
  }
  build.store_keys = TextAt(seen, "store-keys");
  if (!build.store_keys.empty()) build.unserved.insert(kSettingsPart);
  return build;
}

Json ToJson(const TestedBuild& build) {
  Json json = {{"fingerprint", build.fingerprint}, {"parts", build.parts}};
  if (!build.commit.empty()) {
    json["git"] = {{"commit", build.commit}, {"subject", build.subject}, {"edited", build.edited}};
    if (build.commit_time > 0) json["git"]["time"] = build.commit_time;
  }
  if (!build.unserved.empty()) json["unserved"] = build.unserved;
  if (!build.store_keys.empty()) json["store-keys"] = build.store_keys;
  return json;
}

TestedBuild TestedBuildFromJson(const Json& json) {
  const Json& git = At(json, "git");
  TestedBuild build = {TextAt(json, "fingerprint"), TextAt(git, "commit"), TextAt(git, "subject"),
                       At(git, "edited") == true};
  if (json.contains("parts")) json.at("parts").get_to(build.parts);
  if (json.contains("unserved")) json.at("unserved").get_to(build.unserved);
  build.store_keys = TextAt(json, "store-keys");
  build.commit_time = static_cast<int64_t>(CountAt(git, "time"));
  return build;
}

}  // namespace cleave
