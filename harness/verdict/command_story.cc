// See command_story.h. Cleave cannot tell an error from other output. So it quotes the first line
// after the fault that is unlike every line from before the faults.
#include "harness/verdict/command_story.h"

#include <algorithm>
#include <ranges>
#include <set>

#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/base/text.h"
#include "harness/history/verdict_words.h"
#include "harness/record/crash_words.h"
#include "harness/record/log_line.h"
#include "harness/record/recorded_command.h"
#include "harness/record/struck_faults.h"
#include "harness/verdict/story_steps.h"

namespace cleave {
namespace {

class CommandStory {
 public:
  CommandStory(const History& history, const MarkedCommand& failed) : failed_(failed) {
    std::ranges::copy_if(FaultsAsStruck(history), std::back_inserter(faults_),
                         [&](const FaultSpan& one) {
                           return !NeverStruck(one) && one.asked.position < failed.at.position;
                         });
  }

  Json Tell(std::span<const MarkedCommand> starts, std::span<const PrintedLine> printed) {
    const size_t number = std::ranges::count_if(
        starts, [this](const MarkedCommand& one) { return one.began <= failed_.began; });
    const size_t passed = std::ranges::count_if(starts.first(number), &MarkedCommand::Succeeded);
    steps_.push_back({failed_.began,
                      {},
                      "client",
                      number == 1 ? "The command began, for the first time."
                                  : Format("Start {} of the command began. Of the earlier ones, {} "
                                           "had passed.",
                                           Grouped(number), Grouped(passed))});
    const int64_t met = AddFaults();
    const std::optional<int64_t> struck = AddRequests();
    AddFirstNewLine(printed, struck.value_or(met));
    steps_.push_back({failed_.at.time,
                      {},
                      "loss",
                      Format("It {}.{}", failed_.Ending(),
                             failed_.said.empty() ? "" : " These were its last lines:"),
                      true});
    return StoryOfSteps(Headline(), std::move(steps_));
  }

 private:
  bool Overlaps(const FaultSpan& fault) const {
    return !fault.healed || fault.healed.time >= failed_.began;
  }

  /// Adds the last faults during the start, or else the one before it. Returns when the first of
  /// them could have been felt.
  int64_t AddFaults() {
    constexpr size_t kMostFaults = 3;
    std::vector<const FaultSpan*> told;
    for (const FaultSpan& fault : faults_ | std::views::reverse) {
      if (Overlaps(fault) && told.size() < kMostFaults) told.push_back(&fault);
    }
    if (told.empty() && !faults_.empty()) told = {&faults_.back()};
    for (const FaultSpan* fault : told) {
      const bool over = fault->stopped && fault->stopped.time < failed_.at.time;
      const std::string text =
          Format("{}{}.", Shorten(Describe(*fault), 120),
                 over ? Format(", for {}", Duration(fault->stopped.time - fault->asked.time)) : "");
      steps_.push_back({fault->asked.time, fault->nodes, "fault", text, fault == told.front()});
    }
    return told.empty() ? failed_.began : std::max(failed_.began, told.back()->asked.time);
  }

  /// Adds the last ones that have a text, and returns the time of the first of them.
  std::optional<int64_t> AddRequests() {
    constexpr size_t kMostRequests = 5;
    if (failed_.requests.empty()) return {};
    std::vector<MetRequest> told;
    for (const MetRequest& request : failed_.requests | std::views::reverse) {
      if (!request.text.empty() && told.size() < kMostRequests) told.push_back(request);
    }
    if (told.empty()) told = {failed_.requests.back()};
    for (const MetRequest& request : told) {
      const bool decides = &request == &told.front() || &request == &told.back();
      steps_.push_back({request.time, {request.node}, "fault", request.Words(), decides});
    }
    return told.back().time;
  }

  void AddFirstNewLine(std::span<const PrintedLine> printed, int64_t from) {
    constexpr int64_t kRounding = 1'000'000;
    const int64_t calm = faults_.empty() ? failed_.began : faults_.front().asked.time;
    std::set<std::string> usual = {""};
    std::vector<const PrintedLine*> fresh;
    for (const PrintedLine& line : printed) {
      if (line.option != failed_.Option() || line.time > failed_.at.time + kRounding) continue;
      if (line.time < calm - kRounding) {
        usual.insert(LogTemplate(line.text));
      } else if (line.time >= from - kRounding && !usual.contains(LogTemplate(line.text))) {
        fresh.push_back(&line);
      }
    }
    auto first = std::ranges::find_if(fresh, [](const PrintedLine* line) {
      return ParseLogLine(line->text).level >= LineKind::kWarning;
    });
    if (first == fresh.end()) first = fresh.begin();
    // The quote of the last lines begins with it.
    if (first == fresh.end() || (faults_.empty() && failed_.said.starts_with((*first)->text)))
      return;
    const std::string text =
        WithReplaced(std::string(WithoutBlanksAround((*first)->text)), '`', '\'');
    steps_.push_back({std::clamp((*first)->time, from, failed_.at.time),
                      {},
                      "client",
                      Format("Its first unusual line of output: `{}`", Shorten(text, 200)),
                      true});
  }

  std::string Headline() const {
    if (faults_.empty()) return "No fault came before it.";
    if (failed_.met > 0) {
      const size_t read = std::ranges::count_if(
          failed_.requests, [](const MetRequest& one) { return !one.text.empty(); });
      return Format("Faults met {} of this start{}.", CountOf(failed_.met, "request"),
                    read == failed_.met
                        ? ""
                        : Format(", and Cleave can read {}", read == 0 ? "none" : Grouped(read)));
    }
    const auto during = std::ranges::find_if(faults_ | std::views::reverse,
                                             std::bind_front(&CommandStory::Overlaps, this));
    return during == faults_.rend()
               ? Format("This start began after the {} had healed.", faults_.back().fault)
               : Format("This start ran during the {}.", during->fault);
  }

  const MarkedCommand& failed_;
  std::vector<FaultSpan> faults_;  // that began before its end
  std::vector<StoryStep> steps_;
};

}  // namespace

void AddStoryOfCommand(const History& history, std::span<const PrintedLine> printed,
                       std::vector<CheckResult>* results) {
  for (CheckResult& result : *results) {
    for (Anomaly& anomaly : result.anomalies) {
      if (anomaly.name != kCommandFailed) continue;
      std::vector<MarkedCommand> starts = CommandsOf(history);
      std::erase_if(starts,
                    [](const MarkedCommand& one) { return one.role != RecordedCommand::kRun; });
      const auto failed =
          std::ranges::find(starts, CountAt(anomaly.detail, "event"),
                            [](const MarkedCommand& one) { return one.at.position; });
      if (failed != starts.end())
        anomaly.detail["story"] = CommandStory(history, *failed).Tell(starts, printed);
    }
  }
}

}  // namespace cleave
