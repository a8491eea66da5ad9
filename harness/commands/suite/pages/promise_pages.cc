// See promise_pages.h.
#include "harness/commands/suite/pages/promise_pages.h"

#include "harness/base/format.h"
#include "harness/commands/suite/pages/night_findings.h"
#include "reports/html.h"

namespace cleave {
namespace {

std::string ReportOfPromise(const PromiseResult& one) {
  if (one.anomaly != nullptr) return Occurrence{one.run, one.anomaly}.Link();
  return one.run == nullptr ? "" : EvidencePath(one.run->first);
}

}  // namespace

std::string PromisesHtml(const NightDigest& digest) {
  constexpr const char* kBadges[] = {"badge invalid", "badge unknown", "badge valid", "badge"};
  std::string html;
  for (const PromiseResult& one : digest.promises) {
    html += Format("<p class=\"why promise\">{} <b>{}</b><br>{}<br>{}",
                   Span(kBadges[static_cast<size_t>(one.state)], PromiseStateName(one.state)),
                   Escape(one.promise->test), Escape(one.promise->words),
                   Span(one.state == PromiseState::kBroken ? "" : "quiet", one.evidence));
    if (one.run != nullptr)
      html += Format(" <a href=\"{}\">Report</a>", Escape(ReportOfPromise(one)));
    if (one.anomaly != nullptr && !one.anomaly->bug.id.empty()) {
      PublishedBug bug = one.anomaly->bug;
      bug.link.clear();  // The failure further down has it.
      html += Format("<br><span class=\"quiet\">{}</span>", WithCode(WordsOfBug(bug)));
    }
    html += "</p>";
  }
  return html;
}

std::string PromisesText(const NightDigest& digest, std::string (*escape)(const std::string&)) {
  std::string text;
  for (const PromiseResult& one : digest.promises) {
    text += Format("  {}\n    {}\n    {}\n",
                   escape(Format("{}: {}", one.promise->test, PromiseStateName(one.state))),
                   escape(one.promise->words), escape(one.evidence));
    if (one.anomaly != nullptr && !one.anomaly->bug.id.empty())
      text += Format("    {}\n", escape(WordsOfBug(one.anomaly->bug)));
  }
  return text;
}

std::string PromisesMarkdown(const NightDigest& digest, std::string (*escape)(const std::string&)) {
  if (digest.promises.empty()) return "";
  std::string text = "\n| test | promise | result | evidence |\n|---|---|---|---|\n";
  for (const PromiseResult& one : digest.promises) {
    text += Format("| {} | {} | {} | {} |\n", escape(one.promise->test), escape(one.promise->words),
                   PromiseStateName(one.state), escape(one.evidence));
  }
  return text;
}

Json PromisesJson(const NightDigest& digest) {
  Json json = ListAt(ToJson(*digest.night), "promises");
  for (size_t i = 0; i < json.size(); ++i) {
    const PromiseResult& one = digest.promises[i];
    json[i].update({{"state", PromiseStateName(one.state)}, {"evidence", one.evidence}});
    if (one.run != nullptr) json[i]["report"] = ReportOfPromise(one);
  }
  return json;
}

}  // namespace cleave
