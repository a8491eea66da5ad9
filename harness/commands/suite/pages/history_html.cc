// See history_html.h.
#include "harness/commands/suite/pages/history_html.h"

#include "harness/base/format.h"
#include "harness/commands/suite/pages/folding.h"
#include "reports/html.h"

namespace cleave {
namespace {

std::string CommitItem(const CommitInRange& commit) {
  const std::string hash = Format("<code>{}</code>", Escape(commit.hash));
  // The link comes from a stored night, which anybody may have written.
  const bool linked = commit.link.starts_with("https://") || commit.link.starts_with("http://");
  return Format(
      "<li>{} {}</li>",
      linked ? R"(<a rel="noreferrer" href=")" + Escape(commit.link) + "\">" + hash + "</a>" : hash,
      Escape(commit.words));
}

std::string CommitList(const HistoryLine& line) {
  constexpr size_t kMostOpen = 5;
  if (line.commits.empty()) return "";
  std::string open, folded;
  for (size_t i = 0; i < line.commits.size(); ++i)
    (i < kMostOpen ? open : folded) += CommitItem(line.commits[i]);
  if (!folded.empty()) {
    folded = Fold(CountOf(line.commits.size() - kMostOpen, "more commit"),
                  Format("<ul>{}</ul>", folded));
  }
  return Format("<div class=\"commits\"><b>{}:</b><div><ul>{}</ul>{}</div></div>",
                Escape(line.title), open, folded);
}

}  // namespace

std::string HistoryHtml(const FindingNews& news) {
  std::string html;
  for (const HistoryLine& line : news.lines)
    html += Format("<p>{}</p>{}", Escape(line.words), CommitList(line));
  return Format("<div class=\"history\">{}</div>", html);
}

}  // namespace cleave
