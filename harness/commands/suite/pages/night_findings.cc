// See night_findings.h.
#include "harness/commands/suite/pages/night_findings.h"

#include "harness/base/format.h"
#include "harness/base/split.h"
#include "harness/commands/suite/results/changes.h"
#include "harness/history/verdict_words.h"

namespace cleave {

std::vector<FindingBrief> BriefsOfNight(const NightDigest& digest, size_t most, bool with_history) {
  constexpr size_t kLongestExample = 280;
  const bool compared = !digest.against.empty();
  std::vector<FindingBrief> briefs;
  for (const NightFinding& finding : digest.findings) {
    if (briefs.size() == most) break;
    FindingBrief& brief = briefs.emplace_back(FindingBrief{finding.Title(compared)});
    brief.fails = finding.news.runs > 0 && finding.news.ticket.empty();
    if (finding.news.runs > 0) brief.example = ExampleOf(finding, digest);
    if (const auto& [run, seen] = brief.example; run != nullptr) {
      const bool own = seen != nullptr && !run->alone;
      brief.lines.push_back(Shorten(own ? SentenceOf(*seen) : run->sentence, kLongestExample));
      if (seen != nullptr && !seen->bug.id.empty()) brief.lines.push_back(WordsOfBug(seen->bug));
    }
    brief.lines.append_range(SplitLines(compared && with_history ? finding.news.history : ""));
  }
  return briefs;
}

std::string WordsOfBug(const PublishedBug& bug) {
  if (bug.by_design.empty())
    return Format("It looks like a known bug: {}. {}", bug.title, bug.link);
  return Format("By design: {}. {} {}", bug.title, bug.by_design, bug.link);
}

}  // namespace cleave
