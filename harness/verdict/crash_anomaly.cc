// See crash_anomaly.h.
#include "harness/verdict/crash_anomaly.h"

#include <algorithm>
#include <ranges>

#include "harness/base/format.h"
#include "harness/base/text.h"
#include "harness/base/words.h"
#include "harness/history/verdict_words.h"
#include "harness/record/crash_words.h"
#include "harness/record/findings/accepted.h"

namespace cleave {
namespace {

constexpr size_t kMostBytesOfAnswer = 300;

/// A long output is cut down to the lines around the indented frames of its stack, because Python
/// prints its message below them, and most other languages above.
std::string GistOfOutput(const std::string& said) {
  constexpr int kMostLines = 6;
  if (said.size() <= kMostBytesOfAnswer && std::ranges::count(said, '\n') < kMostLines) return said;
  std::vector<std::string> plain, heads;
  bool in_frames = true;
  for (const auto line : std::views::split(said, '\n')) {
    if (line.empty()) continue;
    const bool frame = isblank(static_cast<unsigned char>(line.front())) != 0;
    if (!std::exchange(in_frames, frame) && frame) heads.push_back(plain.back());
    if (!frame) plain.emplace_back(std::from_range, line);
  }
  if (heads.empty()) return plain.empty() ? said : plain.back();
  const std::string all = Join(plain, "\n");
  if (all.size() <= kMostBytesOfAnswer) return all;
  std::string gist = LineOfCrash(all);
  if (gist.empty()) gist = heads.back();
  if (in_frames || gist == plain.back()) return gist;
  return Format("{}\n{}", Shorten(gist, kMostBytesOfAnswer / 2), plain.back());
}

std::string AdviceOfCrash(const CrashFinding& finding) {
  if (!finding.at_creation) return finding.advice;
  return Format(
      "{} This came only before the first line. If the creation of the store need not survive a "
      "crash, create it in --setup.",
      finding.advice);
}

std::string IdInFinding(const CrashFinding& finding) {
  return finding.cause.empty() ? "" : IdOfCrash(finding);
}

}  // namespace

std::string AnswerInFinding(const CrashFinding& finding) {
  if (!finding.difference.empty()) return finding.difference;
  const RecordedCommand& check = finding.check;
  std::string said = WithReplaced(WithReplaced(GistOfOutput(check.said), '\n', ' '), '\t', ' ');
  said.erase(std::ranges::unique(said, [](char a, char b) { return a == ' ' && b == ' '; }).begin(),
             said.end());
  said = Shorten(WithoutBlanksAround(said), kMostBytesOfAnswer);
  const std::string who = check.role == RecordedCommand::kRun ? "The program " : "The check ";
  if (check.code == 1 && check.assertion.empty() && !said.empty())
    return Format("{}said: {}", who, said);
  return who + check.Ending() + (said.empty() ? "." : Format(", and said: {}", said));
}

Json DetailOfCrash(const CrashFinding& finding) {
  return {{"cause", finding.cause},         {"headline", finding.headline},
          {"crash", finding.crash},         {"answer", AnswerInFinding(finding)},
          {"said", finding.check.said},     {"advice", AdviceOfCrash(finding)},
          {"where", finding.where},         {"on-ext4", finding.on_ext4},
          {"states", finding.states},       {"saved", finding.saved},
          {"steps", ToJson(finding.steps)}, {"id", IdInFinding(finding)}};
}

std::string KeptStateLine(const CrashFinding& finding) {
  return finding.saved.empty() ? "" : Format("That directory: {}/data", finding.saved);
}

Anomaly AnomalyOfCrash(const CrashFinding& finding) {
  const std::string id = IdInFinding(finding);
  std::vector<std::string> lines = {
      finding.headline,
      finding.crash,
      AnswerInFinding(finding),
      std::string(WithoutBlanksAround(Format("{} {}", AdviceOfCrash(finding), finding.where))),
      KeptStateLine(finding),
      id.empty() ? "" : Format("To accept it: --known {}", id)};
  std::erase(lines, "");
  Anomaly anomaly;
  anomaly.name = finding.name;
  anomaly.explanation = Join(lines, "\n");
  anomaly.detail = DetailOfCrash(finding);
  anomaly.log_line = finding.cause;
  return anomaly;
}

}  // namespace cleave
