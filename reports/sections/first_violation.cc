// The section "The violation", which fills the first screen of a failed run: the picture of one
// anomaly, the faults before it unless its story has them, and the commands that come next.
#include "harness/base/format.h"
#include "harness/history/faults/storm_steps.h"
#include "harness/record/anomaly_context.h"
#include "reports/facts.h"
#include "reports/html.h"
#include "reports/sections.h"
#include "reports/sections/destroyed.h"
#include "reports/sections/evidence.h"
#include "reports/short_keys.h"
#include "reports/timeline/events.h"
#include "reports/timeline/stalled_lines.h"

namespace cleave {
namespace {

std::string WhoLedThen(const std::vector<LeaderNamed>& leaders, int64_t time) {
  const auto next = std::ranges::upper_bound(leaders, time, {}, &LeaderNamed::time);
  if (next == leaders.begin() || (next - 1)->node.empty()) return "";
  return Format("; the last known leader before it was {}", (next - 1)->node);
}

std::string StateOfFault(const FaultSpan& fault, const Clock& clock, int64_t moment) {
  const bool over = fault.healed && clock.At(fault.healed) <= moment;
  const bool ending = fault.stopped && clock.At(fault.stopped) <= moment;
  return over     ? Format("until {}",
                           clock.Text(clock.At(fault.stopped ? fault.stopped : fault.healed)))
         : ending ? "being healed at the violation"
                  : "still active at the violation";
}

/// The sides of a partition say more than its counts of packets.
std::vector<std::string> DamageOfFault(const FaultSpan& fault, const Anomaly& anomaly) {
  if (At(fault.removed, "evidence").contains("traffic")) return {};
  std::vector<std::string> lines = WhatFaultDestroyed(fault);
  const Json& suspect = At(anomaly.detail, kSuspectDamage);
  std::ranges::stable_partition(lines, [&](const std::string& line) {
    return line.starts_with(TextAt(suspect, "node")) && line.contains(TextAt(suspect, "file"));
  });
  return lines;
}

/// Stalls say more than a storm's rounds, and the screen has no room for both.
std::vector<TimedLine> StallsOrRounds(const ReportInput& input, const FirstViolation& first,
                                      bool rounds = true) {
  constexpr size_t kRoundsOnScreen = 5, kStallsOnScreen = 6;
  std::vector<TimedLine> steps = StallsBefore(input.history, first.focus, kStallsOnScreen);
  return steps.empty() && rounds ? RoundsBefore(input, first.moment, kRoundsOnScreen) : steps;
}

std::vector<StoryContext> ContextOfStory(const ReportInput& input, const FirstViolation& first) {
  const Clock clock(input.history);
  // The story of a write has the steps of the rounds itself, unless an older release has stored it.
  const bool has_rounds =
      first.anomaly.detail.contains("story") &&
      std::ranges::contains(StormSteps(input.history), StormStep::kRound, &StormStep::kind);
  std::vector<StoryContext> context;
  for (const FaultSpan& fault : first.faults) {
    const std::vector<std::string> damage = DamageOfFault(fault, first.anomaly);
    if (has_rounds && (fault.fault == "storm" || damage.empty())) continue;
    context.push_back({clock.At(fault.asked), fault.nodes, Shorten(Describe(fault), 200),
                       StateOfFault(fault, clock, first.moment),
                       damage.empty() ? "" : Shorten(damage[0], 300)});
  }
  for (const TimedLine& step : StallsOrRounds(input, first, !has_rounds)) {
    context.push_back({step.time, {}, step.text});
  }
  return context;
}

std::string FaultBeforeRow(const FaultSpan& fault, const Clock& clock, const FirstViolation& first,
                           const std::vector<LeaderNamed>& leaders, size_t most_losses) {
  const std::string end = StateOfFault(fault, clock, first.moment);
  std::string html = Format("<li>{}<div><span class=\"chip {}\">{}</span> {}",
                            LinkToMoment(clock, clock.At(fault.asked)), Kind(fault.fault),
                            WithCode(Shorten(Describe(fault), 200)),
                            Span("quiet", end + WhoLedThen(leaders, clock.At(fault.asked))));
  const std::vector<std::string> losses = DamageOfFault(fault, first.anomaly);
  for (size_t i = 0; i < losses.size() && i < most_losses; ++i) {
    html += "<p>" + WithCode(Shorten(losses[i], 300));
    if (i + 1 == most_losses && losses.size() > most_losses) {
      html += Format(" <a href=\"#faults\">and {}</a>",
                     CountOf(losses.size() - most_losses, "more line"));
    }
    html += "</p>";
  }
  return html + "</div></li>";
}

std::string FaultsBefore(const ReportInput& input, const FirstViolation& first) {
  const Clock clock(input.history);
  std::string html;
  const std::vector<LeaderNamed> leaders = LeadersNamed(input.history);
  for (size_t i = 0; i < first.faults.size(); ++i) {
    const size_t later = first.faults.size() - i - 1;  // the screen has room for few details
    html += FaultBeforeRow(first.faults[i], clock, first, leaders,
                           later == 0 ? 3 : static_cast<size_t>(later < 3));
  }
  for (const TimedLine& step : StallsOrRounds(input, first)) {
    html += Format("<li>{}<span class=\"quiet\">{}</span></li>", LinkToMoment(clock, step.time),
                   WithCode(step.text));
  }
  html += Format("<li>{}<b>{}.</b></li>", LinkToMoment(clock, first.moment), WithCode(first.what));
  const std::string title =
      first.faults.empty() ? "No fault came before it"
      : first.other_faults == 0
          ? "The faults before it"
          : Format("The nearest {} of the {} faults before it", Grouped(first.faults.size()),
                   Grouped(first.faults.size() + first.other_faults));
  return Format("<h4>{}</h4><ul class=\"before\">{}</ul>", title, html);
}

std::string NextCommandRows(const ReportInput& input) {
  const std::vector<std::string>& words = input.test->options.command;
  std::string html;
  const std::filesystem::path run = ShortPath(input.run_directory);
  for (const auto& [purpose, command] : NextCommands(words.empty() ? "cleave" : words[0], run)) {
    html += Format("<li>{}<code>{}</code></li>", Span("quiet", purpose), Escape(command));
  }
  return Format("<h4>Next</h4><ul class=\"next\">{}</ul>", html);
}

}  // namespace

std::string RenderFirstViolation(const ReportInput& input) {
  const std::optional<FirstViolation> first = FirstViolationOf(input);
  if (!first) return "";
  std::string html = PictureOfAnomaly(input.history, first->checker, first->anomaly, "",
                                      ContextOfStory(input, *first));
  const bool told = IsToldAsStory(input.history, first->checker, first->anomaly);
  if (!told && (input.test || !first->faults.empty())) html += FaultsBefore(input, *first);
  // A quote of a log stays as it is.
  if (!first->anomaly.operations.empty()) html = WithShortKeys(html);
  if (input.test && !input.run_directory.empty()) html += NextCommandRows(input);
  const std::string particulars =
      ParticularsOfAnomaly(input.history, first->checker, first->anomaly, "");
  if (particulars.empty()) return html;
  return Format("{}<details><summary>The whole evidence</summary>{}</details>", html, particulars);
}

}  // namespace cleave
