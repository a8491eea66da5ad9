// See merge.h.
#include "harness/commands/suite/merge.h"

#include <map>

#include "harness/base/format.h"
#include "harness/base/suggest.h"
#include "harness/commands/suite/night_builds.h"
#include "harness/commands/suite/results/changes.h"
#include "harness/commands/suite/suite.h"
#include "harness/history/verdict_words.h"
#include "harness/record/data_folder.h"

namespace cleave {
namespace {

namespace fs = std::filesystem;

struct Shard {
  fs::path directory;
  Night night;
};

std::string ShardName(uint32_t shard, uint32_t shards) {
  return Format("Shard {}/{}", shard, shards);
}

/// By their numbers. The first that can be read says which night is meant.
std::map<uint32_t, Shard> ReadShards(const std::vector<fs::path>& directories,
                                     std::vector<std::string>* problems) {
  std::map<uint32_t, Shard> shards;
  for (const fs::path& directory : directories) {
    try {
      Night night = ReadNight(directory);
      if (night.merged)
        throw UsageError(Format("{} is a merged suite run, not a shard", directory.string()));
      const std::string difference =
          shards.empty() ? "" : PlanDifference(night, shards.begin()->second.night);
      if (!difference.empty())
        throw UsageError(
            Format("{} belongs to another suite run: {}", directory.string(), difference));
      const uint32_t number = night.shard;
      if (shards.contains(number)) {
        throw UsageError(Format("{} is there twice: {} and {}", ShardName(number, night.shards),
                                shards[number].directory.string(), directory.string()));
      }
      shards[number] = {directory, std::move(night)};
    } catch (const UsageError& error) {
      problems->push_back(Format("{}.", error.what()));
    }
  }
  if (shards.empty()) throw UsageError(Join(*problems, "\n"));
  return shards;
}

void CompareBuildsOfShards(const std::map<uint32_t, Shard>& shards,
                           std::vector<std::string>* problems) {
  SeenBuilds earlier;
  for (const auto& [number, shard] : shards) {
    SeenBuilds own = BuildsOfNight(shard.directory, shard.night);
    const std::string thing = BuildDifference(own, earlier);
    if (!thing.empty()) {
      problems->push_back(Format("{} tested another build than the shards before it: {} differs.",
                                 ShardName(number, shard.night.shards), thing));
    }
    earlier.merge(own);
  }
}

/// Hard links take no space and no time. Sockets that servers have left are skipped.
void LinkOrCopy(const fs::path& from, const fs::path& to) {
  // An earlier merge may have copied a link to this place, and it may lead anywhere.
  if (fs::weakly_canonical(to) != to)
    throw std::runtime_error(Format("{} is behind a symbolic link", to.string()));
  fs::create_directories(to);
  for (const auto& entry : fs::directory_iterator(from)) {
    const fs::path copy = to / entry.path().filename();
    const fs::file_status status = entry.symlink_status();
    if (fs::is_directory(status)) {
      LinkOrCopy(entry, copy);
      continue;
    }
    fs::remove(copy);
    if (fs::is_symlink(status)) fs::copy_symlink(entry, copy);
    if (!fs::is_regular_file(status)) continue;
    std::error_code other_disk;
    fs::create_hard_link(entry, copy, other_disk);
    if (other_disk) fs::copy_file(entry, copy);
  }
}

void AddShard(const Shard& shard, const fs::path& output, Night* whole) {
  const Night& night = shard.night;
  const std::string name = ShardName(night.shard, night.shards);
  const size_t not_run = DigestNight(night).not_run;
  if (not_run > 0 && !night.out_of_budget) {
    whole->problems.push_back(Format("{} has not finished {}. Resume it, and merge again.", name,
                                     CountOf(not_run, "run")));
  }
  if (!night.problems.empty())
    whole->problems.push_back(Format("{}: {}", name, Join(night.problems, " ")));
  whole->out_of_budget |= night.out_of_budget;
  if (whole->cleave_optimised != night.cleave_optimised) whole->cleave_optimised.clear();
  for (const auto& [hash, commit] : night.commits) {
    // Each shard knows only the files of its own tests.
    std::vector<std::string>& files = whole->commits.try_emplace(hash, commit).first->second.files;
    for (const std::string& file : commit.files) {
      if (!std::ranges::contains(files, file)) files.push_back(file);
    }
  }
  whole->started = std::min(whole->started, night.started);
  KeepDataOfCopiedRuns(shard.directory, output);
  std::string lacking;
  for (const NightRun& run : night.runs) {
    whole->runs.push_back(run);
    try {
      LinkOrCopy(shard.directory / run.first.directory, output / run.first.directory);
      const std::string shrunk = run.first.directory + kShrunkSuffix;
      if (fs::exists(shard.directory / shrunk))
        LinkOrCopy(shard.directory / shrunk, output / shrunk);
      if (run.alone)
        LinkOrCopy(shard.directory / run.alone->directory, output / run.alone->directory);
    } catch (const std::runtime_error& error) {
      lacking = error.what();
    }
  }
  if (!lacking.empty())
    whole->problems.push_back(Format("{}: not all files could be copied: {}", name, lacking));
}

}  // namespace

Night MergeShards(const std::vector<fs::path>& shards, const fs::path& output,
                  const Night* earlier) {
  std::vector<std::string> problems;
  const std::map<uint32_t, Shard> found = ReadShards(shards, &problems);
  Night whole = found.begin()->second.night;
  for (uint32_t number = 1; number <= whole.shards; ++number) {
    if (!found.contains(number))
      problems.push_back(Format("{} is missing.", ShardName(number, whole.shards)));
  }
  CompareBuildsOfShards(found, &problems);
  whole.shard = whole.shards = 1;
  whole.merged = true;
  whole.problems = std::move(problems);
  whole.runs.clear();
  if (earlier != nullptr) whole.past = PastAfter(*earlier);
  const NightDirectory directory(output);
  if (!HasStarted(output)) {
    directory.Save(whole);  // claims the directory, so that a merge that is killed can be repeated
  } else if (const Night old = ReadNight(output);
             !old.merged || !PlanDifference(old, whole).empty()) {
    throw UsageError(
        Format("{} holds another suite run or a shard: choose another --output", output.string()));
  }
  for (const auto& shard : found) AddShard(shard.second, directory.path(), &whole);
  whole.out_of_budget &= whole.problems.empty();
  directory.Save(whole);
  directory.WritePages(DigestNight(whole, earlier));
  return whole;
}

}  // namespace cleave
