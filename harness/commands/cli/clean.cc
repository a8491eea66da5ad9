// cleave clean: lists the data that runs have kept, and frees what the user chooses.
#include <unistd.h>

#include <algorithm>
#include <iostream>

#include "harness/base/consent.h"
#include "harness/base/duration.h"
#include "harness/base/environment.h"
#include "harness/base/folders.h"
#include "harness/base/format.h"
#include "harness/base/suggest.h"
#include "harness/commands/cli/commands.h"
#include "harness/history/resource_samples.h"
#include "harness/history/verdict_words.h"
#include "harness/record/data_folder.h"
#include "reports/facts.h"
#include "reports/html.h"

namespace cleave {
namespace {

struct CleanArguments {
  std::vector<std::string> runs;
  std::string older_than = "0";
  bool yes = false;
};

std::string TotalOfData(const std::vector<KeptData>& all) {
  uint64_t bytes = 0;
  for (const KeptData& data : all) bytes += data.bytes;
  return Format("{} of {}", ByteSize(bytes), CountOf(all.size(), "run"));
}

void PrintKeptData(const std::vector<KeptData>& all) {
  constexpr const char* kStates[] = {" (running)", "", " (renamed since)", " (not found)"};
  for (const KeptData& data : all) {
    std::cout << Printable(Format("{:>9}  {}{}\n{:9}  {}\n", ByteSize(data.bytes),
                                  data.run.string(), kStates[data.state], "",
                                  data.folder.string()));
  }
}

std::vector<KeptData> DataOlderThan(const std::string& age) {
  const auto latest =
      std::filesystem::file_time_type::clock::now() - std::chrono::nanoseconds(ParseDuration(age));
  std::vector<KeptData> all = ListKeptData();
  std::erase_if(all, [latest](const KeptData& data) { return data.made > latest; });
  return all;
}

int FreeChosenData(const std::vector<KeptData>& chosen) {
  std::ranges::for_each(chosen, FreeKeptData);
  for (const KeptData& data : chosen) {
    if (exists(data.folder))
      throw std::runtime_error(Format("cannot remove {}", data.folder.string()));
  }
  std::cout << "Freed " << TotalOfData(chosen) << ".\n";
  return 0;
}

int CleanMissingRuns(const CleanArguments& arguments) {
  std::vector<KeptData> all = DataOlderThan(arguments.older_than);
  PrintKeptData(all);
  std::cout << (all.empty() ? "No data is kept." : Format("Kept: {}.", TotalOfData(all)))
            << std::endl;
  const size_t found =
      std::erase_if(all, [](const KeptData& data) { return data.state != KeptData::kMissing; });
  const std::string clean = Format("{} clean", CleaveAsCalled());
  if (found > 0) std::cout << "To free the data of a run: " << clean << " RUN" << std::endl;
  if (all.empty()) return 0;
  if (!arguments.yes && isatty(STDIN_FILENO) == 0) {
    std::cout << "To free that of the runs that were not found: " << clean << " --yes\n";
    return 0;
  }
  RequireConsent({Format("free {} that it cannot find, even if you have a copy", TotalOfData(all))},
                 arguments.yes);
  return FreeChosenData(all);
}

int CleanNamedRuns(const CleanArguments& arguments) {
  std::vector<std::filesystem::path> named;
  for (const std::string& word : arguments.runs) {
    std::error_code absent;
    const std::filesystem::path& path =
        named.emplace_back(std::filesystem::canonical(word, absent));
    if (absent || !is_directory(path)) throw UsageError(Format("there is no folder {}", word));
    KeepDataOfCopiedRuns(path, path);  // They may have been moved here.
  }
  std::vector<KeptData> chosen;
  bool has_folder_of_runs = false;
  for (const KeptData& data : DataOlderThan(arguments.older_than)) {
    const auto is_it = [&data](const std::filesystem::path& path) {
      return equivalent(DataOfRun(path), data.folder);
    };
    const auto holds_it = [&data](const std::filesystem::path& path) {
      return LiesIn(weakly_canonical(data.run), path.native());
    };
    const bool is_named = std::ranges::any_of(named, is_it);
    if (is_named && data.state == KeptData::kRunning)
      throw UsageError(Format("the run {} has not ended yet", data.run.string()));
    if (!is_named && (data.state != KeptData::kFound || std::ranges::none_of(named, holds_it)))
      continue;
    has_folder_of_runs = has_folder_of_runs || !is_named;
    chosen.push_back(data);
  }
  PrintKeptData(chosen);
  if (has_folder_of_runs) RequireConsent({Format("free {}", TotalOfData(chosen))}, arguments.yes);
  return FreeChosenData(chosen);
}

}  // namespace

void AddClean(CLI::App& app, Action* action) {
  CLI::App* command = app.add_subcommand("clean", "List the data that runs have kept, and free it");
  const auto arguments = std::make_shared<CleanArguments>();
  command->add_option("runs", arguments->runs,
                      "free the data of these runs, or of all runs in these folders; their results "
                      "stay (default: list all, and offer to free the runs that are not found)");
  command->add_option("--older-than", arguments->older_than, "only runs of this age, such as 48h")
      ->type_name("TIME");
  command->add_flag("-y,--yes", arguments->yes, "do not ask");
  command->footer(
      "Exit: 0 listed or freed, 254 bad usage or no consent, 255 a folder cannot be removed.\n\n"
      "Examples:\n  cleave clean\n  cleave clean store/latest\n"
      "  cleave clean --yes --older-than 168h nights");
  command->callback([action, arguments] {
    *action = [arguments] {
      return arguments->runs.empty() ? CleanMissingRuns(*arguments) : CleanNamedRuns(*arguments);
    };
  });
}

}  // namespace cleave
