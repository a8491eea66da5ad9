// See memory.h.
#include "harness/commands/explore/memory.h"

#include <fcntl.h>
#include <sys/file.h>

#include "harness/base/scoped_fd.h"
#include "harness/base/write_file.h"
#include "harness/commands/suite/results/standstill.h"
#include "harness/commands/suite/run_files.h"
#include "harness/commands/suite/spare_cores.h"
#include "harness/record/recorded_assertion.h"
#include "harness/record/slow_store.h"

namespace cleave {
namespace {

constexpr int kMemoryVersion = 1;
constexpr size_t kMostSeen = 5000, kMostFindings = 5;
constexpr int kMissesToForget = 3;

void MemoryMembers(auto& memory, const auto& visit) {
  visit("runs", memory.runs);
  visit("overhead", memory.overhead);
  visit("failover", memory.failover);
  visit("failovers", memory.failovers);
  visit("time-rates", memory.time_rates);
  visit("tries", memory.tries);
  visit("fruitful", memory.fruitful);
  visit("seen", memory.seen);
}

void FindingMembers(auto& finding, const auto& visit) {
  visit("words", finding.words);
  visit("chosen", finding.chosen);
  visit("misses", finding.misses);
}

/// One slow run may double the estimate, and no more.
void Blend(double measured, double* estimate) {
  if (measured <= 0) return;
  *estimate = *estimate > 0 ? std::min(2 * *estimate, (*estimate + measured) / 2) : measured;
}

}  // namespace

std::string ValueChosen(const ExploredRun& run, std::string_view prefix) {
  for (const std::string& choice : run.chosen) {
    if (choice.starts_with(prefix)) return choice.substr(prefix.size());
  }
  return "";
}

int TimeRateOf(const ExploredRun& run) {
  const auto option = std::ranges::find(run.words, kTimeRateOption);
  return run.words.end() - option < 2 ? 1 : std::stoi(option[1]);
}

int SearchMemory::TimeRateFor(const std::string& variant) const {
  constexpr double kHighestRate = 30;
  return time_rates.contains(variant)
             ? static_cast<int>(std::clamp(time_rates.at(variant), 1.0, kHighestRate))
             : 1;
}

double SearchMemory::FailoverOf(const std::string& variant) const {
  return failovers.contains(variant) ? failovers.at(variant) : failover;
}

double SearchMemory::FavourByAssertions(const std::string& choice) const {
  const auto reached = fruitful.find(kSignOfAssertion + choice);
  if (reached == fruitful.end() || !tries.contains(choice)) return 1;
  return 1 + (2 * reached->second / (tries.at(choice) + 1));
}

std::vector<std::string> SearchMemory::Add(const NightRun& run) {
  const ExploredRun& explored = run.explored;
  std::vector<std::string> news;
  for (const std::string& sign : explored.news) {
    if (seen.size() < kMostSeen && seen.insert(sign).second) news.push_back(sign);
  }
  ++runs;
  const auto of_assertion = [](const auto& sign) { return sign.starts_with(kSignOfAssertion); };
  const bool reached = std::ranges::any_of(news, of_assertion);
  for (const std::string& choice : explored.chosen) {
    ++tries[choice];
    if (!news.empty()) ++fruitful[choice];
    if (reached) ++fruitful[kSignOfAssertion + choice];
  }
  const std::string variant = ValueChosen(explored, "variant=");
  const bool is_slow = std::ranges::contains(explored.covered, kSignOfSlowStore);
  // A failover then takes a second. It spans several timeouts, and a lease may be half of one.
  if (is_slow) time_rates.try_emplace(variant, explored.failover);
  // At this rate the machine may be too slow for the store.
  const bool suffered = OnlyStoodStill(run) || explored.covered.empty() || WasSlow(run);
  if (TimeRateOf(explored) > 1 && suffered) time_rates[variant] = TimeRateOf(explored) / 2.0;
  if (run.first.judgement.verdict == Verdict::kValid || is_slow) {
    Blend(explored.overhead, &overhead);
    Blend(explored.failover, &failover);
    if (explored.failover > 0) Blend(explored.failover, &failovers[variant]);
    for (auto& finding : findings)
      finding.second.misses += finding.second.chosen == explored.chosen;
    std::erase_if(findings, [](const auto& old) { return old.second.misses >= kMissesToForget; });
  }
  if (run.status == RunStatus::kFailed &&
      (findings.size() < kMostFindings || findings.contains(run.causes.at(0)))) {
    findings[run.causes.at(0)] = {explored.words, explored.chosen};
  }
  return news;
}

SearchMemory ReadSearchMemory(const std::filesystem::path& file) {
  SearchMemory memory;
  const std::string text = ReadFileEnd(file);
  if (text.empty()) return memory;
  Json json = ParseJson(text);
  if (json.at("version") != kMemoryVersion) throw std::runtime_error("it needs a newer Cleave");
  // An older Cleave has not written them.
  for (const char* name : {"failovers", "time-rates"}) json.emplace(name, Json::object());
  const auto from = [](const Json& object) {
    return [&object](const char* name, auto& value) { object.at(name).get_to(value); };
  };
  MemoryMembers(memory, from(json));
  for (const auto& finding : json.at("findings").items()) {
    FindingMembers(memory.findings[finding.key()], from(finding.value()));
  }
  return memory;
}

void RememberRun(const std::filesystem::path& file, const NightRun& run) {
  std::filesystem::create_directories(file.parent_path());
  // On a file system without locks, one shard may overwrite what another has just added.
  const ScopedFd lock(open(file.parent_path().c_str(), O_RDONLY | O_CLOEXEC));
  flock(lock.get(), LOCK_EX);
  SearchMemory memory = ReadSearchMemory(file);
  memory.Add(run);
  const auto into = [](Json& object) {
    return [&object](const char* name, const auto& value) { object[name] = value; };
  };
  Json json = {{"version", kMemoryVersion}, {"findings", Json::object()}};
  for (const auto& [anomaly, finding] : memory.findings) {
    FindingMembers(finding, into(json["findings"][anomaly]));
  }
  MemoryMembers(memory, into(json));
  ReplaceFile(file, DumpJson(json, 1) + "\n");
}

}  // namespace cleave
