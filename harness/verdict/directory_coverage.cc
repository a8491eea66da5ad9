// See directory_coverage.h.
#include "harness/verdict/directory_coverage.h"

#include <algorithm>

#include "harness/base/format.h"
#include "harness/base/words.h"
#include "harness/history/faults/requested_fault.h"
#include "harness/history/verdict_words.h"
#include "harness/record/summary_record.h"

namespace cleave {
namespace {

std::string NameOfCrashRules(const std::string& selector) {
  return selector == "kill"         ? "kills"
         : selector == "power-loss" ? "the rules of ext4"
                                    : "the strict rules";
}

bool AsksForError(const TestOptions& options, const std::string& selector) {
  return std::ranges::any_of(options.nemesis, [&](const std::string& word) {
    const RequestedFault requested(word);
    return requested.fault == "error-point" && requested.shape.value_or(selector) == selector;
  });
}

std::string ShareOfAll(uint64_t done, uint64_t all, const std::string& noun) {
  return (done == all && all > 1 ? "all " : Format("{} of ", Grouped(done))) + CountOf(all, noun);
}

/// It is a rough figure, so it has no digits that it cannot know.
std::string RoughTime(uint64_t milliseconds) {
  const uint64_t seconds = milliseconds / 1000 + 1, minutes = (seconds + 30) / 60;
  return seconds < 100   ? CountOf(seconds, "second")
         : minutes < 100 ? CountOf(minutes, "minute")
                         : CountOf((minutes + 30) / 60, "hour");
}

}  // namespace

std::string CoverageOfDirectory(const DirectoryRecord& record, const TestOptions& options) {
  std::vector<std::string> points, failed, then, parts;
  std::string before;
  for (const auto& [selector, all, tried] : record.coverage) {
    const std::string some = ShareOfAll(tried, all, "point");
    points.push_back(Format("{}by {}",
                            std::exchange(before, some) == some ? "" : Format("at {} ", some),
                            NameOfCrashRules(selector)));
  }
  if (!points.empty()) parts.push_back(Format("Cleave crashed --run {}.", JoinWithAnd(points)));
  if (AsksForError(options, "eio") && record.syncs > 0) {
    failed.push_back(ShareOfAll(record.failed_syncs, record.syncs, "sync"));
  }
  if (record.planned_writes > 0) {
    failed.push_back(ShareOfAll(record.failed_writes, record.planned_writes, "chosen write"));
  }
  if (!failed.empty()) {
    const bool early = !record.complete && record.failed_syncs + record.failed_writes == 0;
    parts.push_back(early ? "The test ended before Cleave had made any call fail."
                          : Format("It failed {}.", JoinWithAnd(failed)));
  }
  if (record.recoveries > 0)
    then.push_back(Format("{} of recovery", CountOf(record.recoveries, "kind")));
  if (record.kills > 0) then.push_back(Format("{} after a kill", CountOf(record.kills, "restart")));
  if (record.lives > 0) {
    then.push_back(Grouped(record.lives) +
                   (record.lives == 1 ? " further life" : " further lives"));
  }
  if (!then.empty()) parts.push_back(Format("It also crashed {}.", JoinWithAnd(then)));
  if (!record.complete && record.rest_milliseconds > 0) {
    const bool had_time =
        record.milliseconds * 1'000'000 < static_cast<uint64_t>(options.time_limit);
    const bool left = had_time && !record.findings.empty() && !options.keep_going;
    parts.push_back(Format("The rest would take about {} more{}",
                           RoughTime(record.rest_milliseconds),
                           left ? ": give --keep-going." : "."));
  }
  return Join(parts, " ");
}

std::vector<std::string> UntriedOfDirectory(const DirectoryRecord& record,
                                            const TestOptions& options) {
  const auto tried = [&](const std::string& selector) {
    return std::ranges::contains(record.coverage, selector, &DirectoryRecord::Coverage::selector);
  };
  std::vector<std::string> untried;
  if (!tried("power-loss") && !tried("power-loss-strict")) {
    untried.emplace_back("power losses (crash-point)");
  } else if (!tried("power-loss-strict")) {
    untried.emplace_back("other file systems than ext4 (crash-point:power-loss-strict)");
  }
  std::vector<std::string> errors;
  if (!AsksForError(options, "eio")) errors.emplace_back("failing syncs and writes");
  if (!AsksForError(options, "short-write")) errors.emplace_back("short writes");
  if (!AsksForError(options, "enospc")) errors.emplace_back("a full disk");
  if (!errors.empty()) untried.push_back(Join(errors) + " (error-point)");
  if (!record.no_second_life.empty()) {
    untried.push_back(
        Format("further lives (on its own results, --run {})", record.no_second_life));
  } else if (!record.has_lives) {
    untried.emplace_back("further lives, in which the program works on (put {life} into --run)");
  } else if (record.lives == 0) {
    untried.emplace_back("further lives");
  }
  return untried;
}

std::vector<Unchecked> UncheckedOfDirectory(const DirectoryRecord& record) {
  using enum CheckEnding;
  std::vector<Unchecked> all;
  if (record.accepts_start) {
    const std::string start = record.has_setup ? "what --setup has left" : "an empty directory";
    all.push_back({kDoesNotApply, "durability",
                   Format("the check also accepts {} after all printed lines", start)});
  }
  if (!record.complete) {
    all.push_back({kUnfinished, "some repetitions of each kind of crash", "--time-limit was over"});
  }
  if (record.stopped_starts > 0) {
    all.push_back({kUnfinished,
                   Format("the ends of {} of --run", CountOf(record.stopped_starts, "start")),
                   "they did not end after their faults, so Cleave stopped them"});
  }
  if (record.unmet_faults > 0) {
    all.push_back({kUnfinished, CountOf(record.unmet_faults, "failing call"),
                   "--run made other calls when it was repeated"});
  }
  if (record.piped) {
    all.push_back({kDoesNotApply, "promises that a pipe may have delayed",
                   "the output of a process that wrote did not go straight to Cleave"});
  }
  if (record.mapped) {
    all.push_back({kDoesNotApply, "mapped pages that reach the disk early",
                   "Cleave sees them only when the kernel writes them"});
  }
  if (record.unseen_kills > 0) {
    all.push_back({kDoesNotApply, CountOf(record.unseen_kills, "kill"),
                   "they would have kept mapped pages that Cleave had not seen"});
  }
  return all;
}

}  // namespace cleave
