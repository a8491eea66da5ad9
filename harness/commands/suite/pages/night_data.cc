// Writes a night for programs: junit.xml and summary.json.
#include "harness/base/format.h"
#include "harness/base/words.h"
#include "harness/commands/suite/pages/night_findings.h"
#include "harness/commands/suite/pages/night_pages.h"
#include "harness/commands/suite/pages/promise_pages.h"
#include "harness/commands/suite/pages/warnings.h"
#include "reports/html.h"
#include "reports/report.h"

namespace cleave {
namespace {

struct JUnitCase {
  std::string name;
  std::string element;  // "failure", "error" or "skipped"; "" if it passed
  std::string message, text;
  double seconds = 0;
  std::string output = {};
};

const char* JUnitElement(RunStatus status) {
  if (status == RunStatus::kFailed) return "failure";
  if (status > RunStatus::kKnown) return "error";
  return status == RunStatus::kKnown || status == RunStatus::kOtherVersion ? "skipped" : "";
}

JUnitCase CaseOf(const TestDigest& test) {
  const RunStatus worst = test.worst();
  JUnitCase result{test.test->name, JUnitElement(worst), test.runs.empty() ? "not run" : "", "", 0};
  for (const NightRun* run : test.runs) {
    result.seconds += run->first.seconds;
    if (run->status == RunStatus::kPassed) continue;
    std::string message =
        (run->ticket.empty() ? "" : run->ticket + ": ") + run->causes.at(0) + ": " + run->sentence;
    const auto& all = run->first.anomalies;
    const auto cause = std::ranges::find(all, run->causes[0], &SeenAnomaly::name);
    if (cause != all.end() && !cause->bug.id.empty()) message += " " + WordsOfBug(cause->bug);
    if (result.message.empty() && test.StatusOf(*run) == worst) result.message = message;
    result.text +=
        Format("{}\n  {}\n  {}\n", message, test.Command(*run), EvidencePath(run->first));
  }
  return result;
}

std::string CaseXml(const JUnitCase& test, const std::string& suite) {
  const std::string head = Format("    <testcase classname=\"{}\" name=\"{}\" time=\"{}\"", suite,
                                  EscapeXml(test.name), JUnitSeconds(test.seconds));
  std::string body;
  if (!test.element.empty()) {
    body = Format("      <{} message=\"{}\">{}</{}>\n", test.element, EscapeXml(test.message),
                  EscapeXml(test.text), test.element);
  }
  if (!test.output.empty())
    body += Format("      <system-out>{}</system-out>\n", EscapeXml(test.output));
  return body.empty() ? head + "/>\n" : Format("{}>\n{}    </testcase>\n", head, body);
}

void AddPromiseToCases(const PromiseResult& one, std::vector<JUnitCase>* cases) {
  auto own = std::ranges::find(*cases, one.promise->test, &JUnitCase::name);
  if (own == cases->end()) own = cases->insert(own, {one.promise->test, "skipped", "", ""});
  // A run may break another promise than its own.
  if (one.state == PromiseState::kKept) own->element.clear();
  if (one.state == PromiseState::kBroken) own->element = JUnitElement(one.run->status);
  own->message = own->output =
      Format("{}: {} {}", PromiseStateName(one.state), one.promise->words, one.evidence);
}

std::string PropertiesXml(const NightDigest& digest) {
  std::string xml;
  for (const TestedBuild& build : digest.Builds()) {
    xml += R"(      <property name="build" value=")" + EscapeXml(build.Property()) + "\"/>\n";
  }
  return xml.empty() ? "" : Format("    <properties>\n{}    </properties>\n", xml);
}

}  // namespace

std::string NightJUnit(const NightDigest& digest) {
  std::vector<JUnitCase> cases;
  cases.reserve(digest.tests.size() + 1);
  std::map<std::string, std::string> changes;
  for (const TestChange& test : digest.changes) {
    std::string& text = changes[test.test];
    if (text.empty() && !test.differences.empty()) text = Format("Changed {}\n", test.differences);
    text += Format("{}: {}. {}\n", test.finding, test.change, test.history);
  }
  for (const TestDigest& test : digest.tests) {
    cases.push_back(CaseOf(test));
    cases.back().text += changes[test.test->name];
  }
  for (const PromiseResult& one : digest.promises) AddPromiseToCases(one, &cases);
  if (digest.incomplete || digest.faultless || !digest.night->problems.empty()) {
    cases.push_back(
        {"the night is complete", "error", digest.headline, Join(digest.night->problems, "\n"), 0});
  }
  if (!digest.gaps.headline.empty()) {
    cases.push_back({"the night had all of its faults",
                     digest.gaps.LacksRequired() ? "error" : "skipped", digest.gaps.lines.at(0),
                     Join(digest.gaps.lines, "\n"), 0});
  }
  const std::string suite = EscapeXml("cleave." + digest.night->suite);
  std::map<std::string, size_t> counts;
  std::string body = PropertiesXml(digest);
  double seconds = 0;
  for (const JUnitCase& test : cases) {
    ++counts[test.element];
    seconds += test.seconds;
    body += CaseXml(test, suite);
  }
  std::vector<std::string> notes = digest.gaps.lines;
  for (const NightWarning& warning : WarningsOfNight(digest))
    notes.push_back(Format("Warning: {}: {}", warning.test, Join(warning.lines, " ")));
  if (!notes.empty())
    body += Format("    <system-out>{}</system-out>\n", EscapeXml(Join(notes, "\n")));
  const std::string totals =
      Format(" name=\"{}\" tests=\"{}\" failures=\"{}\" errors=\"{}\" time=\"{}\"", suite,
             cases.size(), counts["failure"], counts["error"], JUnitSeconds(seconds));
  return Format(
      "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n"
      "<testsuites{}>\n"
      "  <testsuite{} skipped=\"{}\">\n"
      "{}  </testsuite>\n"
      "</testsuites>\n",
      totals, totals, counts["skipped"], body);
}

std::string NightJson(const NightDigest& digest) {
  Json json = ToJson(*digest.night);
  json.erase("commits");
  json["verdict"] = VerdictName(digest.verdict());
  json["exit_code"] = digest.exit_code;
  json["headline"] = digest.headline;
  json["left_out"] = ToJson(digest.gaps);
  if (!digest.promises.empty()) json["promises"] = PromisesJson(digest);
  for (int i = 0; i <= static_cast<int>(RunStatus::kFailed); ++i) {
    const auto status = static_cast<RunStatus>(i);
    json["counts"][StatusName(status)] = digest.Count(status);
  }
  json["counts"]["not-run"] = digest.not_run;
  if (!digest.against.empty()) json["changes"] = Json::array();
  for (const TestChange& test : digest.changes) {
    json["changes"].push_back({{"change", test.change},
                               {"test", test.test},
                               {"before", test.before},
                               {"now", test.now},
                               {"finding", test.finding}});
    if (!test.differences.empty()) json["changes"].back()["differences"] = test.differences;
    if (!test.history.empty()) json["changes"].back()["history"] = test.history;
  }
  Json& findings = json["findings"] = Json::array();
  for (const RunGroup& group : digest.groups) {
    for (const TestDigest& test : group.tests) {
      const std::vector<std::string> ids = group.KnownIds(test);
      if (ids.empty()) continue;
      findings.push_back(
          {{"id", ids[0]}, {"test", test.test->name}, {"runs", test.runs.size()}, {"known", ids}});
      if (const PublishedBug* bug = group.Bug(test)) {
        findings.back()["link"] = bug->link;
        if (!bug->by_design.empty()) findings.back()["by_design"] = bug->by_design;
      }
    }
  }
  for (const RunGroup& group : digest.groups) {
    if (group.status != RunStatus::kKnown) continue;
    json["accepted"][group.ticket] = AcceptedBy(group.ticket, digest.night->runs);
  }
  Json& runs = json["runs"] = Json::array();
  for (const TestDigest& test : digest.tests) {
    for (const NightRun* run : test.runs) {
      Json& item = runs.emplace_back(ToJson(*run));
      item["status"] = StatusName(test.StatusOf(*run));
      item["command"] = test.Command(*run);
    }
  }
  return DumpJson(json, 1) + "\n";
}

}  // namespace cleave
