// See promise_pages.h.
#include "harness/commands/suite/pages/promise_pages.h"

#include "harness/commands/suite/pages/night_findings.h"
#include "reports/html.h"

namespace cleave {
namespace {

std::string ReportOfPromise(const PromiseResult& one) {
  if (one.anomaly != nullptr) return Sighting{one.run, one.anomaly}.Link();
  return one.run == nullptr ? "" : EvidencePath(one.run->first);
}

}  // namespace

std::string PromisesHtml(const NightDigest& digest) {
  constexpr const char* kBadges[] = {"badge invalid", "badge unknown", "badge valid", "badge"};
  std::string html;
  for (const PromiseResult& one : digest.promises) {
    html += "<p class=\"why promise\">" +
            Span(kBadges[static_cast<size_t>(one.state)], PromiseStateName(one.state)) + " <b>" +
            Escape(one.promise->test) + "</b><br>" + Escape(one.promise->words) + "<br>" +
            Span(one.state == PromiseState::kBroken ? "" : "quiet", one.evidence);
    if (one.run != nullptr) html += " <a href=\"" + Escape(ReportOfPromise(one)) + "\">Report</a>";
    if (one.anomaly != nullptr && !one.anomaly->bug.id.empty()) {
      PublishedBug bug = one.anomaly->bug;
      bug.link.clear();  // The failure further down has it.
      html += "<br><span class=\"quiet\">" + WithCode(WordsOfBug(bug)) + "</span>";
    }
    html += "</p>";
  }
  return html;
}

std::string PromisesText(const NightDigest& digest, std::string (*escape)(const std::string&)) {
  std::string text;
  for (const PromiseResult& one : digest.promises) {
    text += "  " + escape(one.promise->test + ": " + PromiseStateName(one.state)) + "\n    " +
            escape(one.promise->words) + "\n    " + escape(one.evidence) + "\n";
    if (one.anomaly != nullptr && !one.anomaly->bug.id.empty())
      text += "    " + escape(WordsOfBug(one.anomaly->bug)) + "\n";
  }
  return text;
}

std::string PromisesMarkdown(const NightDigest& digest, std::string (*escape)(const std::string&)) {
  if (digest.promises.empty()) return "";
  std::string text = "\n| test | promise | result | evidence |\n|---|---|---|---|\n";
  for (const PromiseResult& one : digest.promises) {
    text += "| " + escape(one.promise->test) + " | " + escape(one.promise->words) + " | " +
            PromiseStateName(one.state) + " | " + escape(one.evidence) + " |\n";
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
