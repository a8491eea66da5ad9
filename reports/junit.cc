// Writes junit.xml, with one test suite per history and one test case per checker. Invariant: the
// output is well-formed XML 1.0, whatever the results contain; Printable removes the control
// characters that XML forbids.
#include "harness/base/words.h"
#include "harness/history/verdict.h"
#include "harness/history/verdict_words.h"
#include "reports/facts.h"
#include "reports/html.h"
#include "reports/report.h"
#include "reports/run_summary.h"

namespace cleave {
namespace {

std::string Property(const std::string& name, const Json& value) {
  if (value.is_null()) return "";
  return "      <property name=\"" + EscapeXml(name) + "\" value=\"" +
         EscapeXml(value.is_string() ? value.get<std::string>() : DumpJson(value)) + "\"/>\n";
}

std::string EvidenceText(const CheckResult& check, const History& history) {
  std::string text = check.reason + "\n";
  for (const Anomaly& anomaly : check.anomalies) {
    text += "\n" + anomaly.name + ": " + anomaly.explanation + "\n";
    for (const uint32_t i : anomaly.operations) {
      const Operation& op = history.operations()[i];
      text += "  event " + std::to_string(op.call) + ", process " +
              DumpJson(history.ProcessJson(op.process)) + ": " +
              Shorten(DescribeCited(history, i, anomaly.detail), 300) + " (" +
              OutcomeName(op.outcome) + ")\n";
    }
  }
  return text;
}

/// The first anomaly in a sentence, with the reason for the verdict.
std::string Message(const CheckResult& check) {
  if (check.anomalies.empty()) return check.reason;
  return WhatHappened(check.anomalies[0].explanation) + " (" + check.reason + ")";
}

/// Dashboards merge what has the same name, so each run has its own.
std::string SuiteName(const ReportInput& input) {
  if (!input.test) return input.name.empty() ? "cleave.a recorded history" : input.name;
  return "cleave." + input.test->target + "." + input.test->options.workload + ".seed-" +
         std::to_string(input.test->options.seed);
}

/// Whether the run ended because it had made all operations that --ops allows.
bool EndedByOps(const ReportInput& input) {
  if (!input.test || input.test->options.ops == 0) return false;
  return input.history.operations().size() >= static_cast<size_t>(input.test->options.ops);
}

/// The element that says this verdict; "" if the test case has passed.
std::string ElementOf(const CheckResult& check, bool ended_by_ops) {
  if (check.ending() == CheckEnding::kDoesNotApply) return "skipped";
  if (check.verdict == Verdict::kValid) return "";
  if (check.verdict == Verdict::kVacuous) return ended_by_ops ? "skipped" : "failure";
  return check.verdict == Verdict::kInvalid ? "failure" : "error";
}

/// The check's warning, its doubts, and what it has left out; "" if there is none of these.
std::string OutputOfCase(const CheckResult& check) {
  std::vector<std::string> lines;
  const std::string warning = WarningOfCheck(check.data);
  if (!warning.empty()) lines.push_back("warning: " + warning);
  for (const std::string& doubt : DoubtsOfCheck(check.data)) lines.push_back("note: " + doubt);
  for (const Unchecked& one : GapsOf(check)) lines.push_back("not checked: " + one.Words());
  if (lines.empty()) return "";
  return "      <system-out>" + EscapeXml(Join(lines, "\n")) + "</system-out>\n";
}

/// What the anomalies of this check look like, with a space before each sentence.
std::string KnownCausesText(const CheckResult& check, const RunSummary& summary) {
  std::string text;
  for (const KnownCause& one : summary.known) {
    if (std::ranges::count(check.anomalies, one.kind,
                           [](const Anomaly& own) { return KindOf(own); }) > 0)
      text += " " + one.Words() + " " + one.link;
  }
  return text;
}

std::string TestCase(const CheckResult& check, const std::string& suite, const std::string& element,
                     const RunSummary& summary, const History& history) {
  std::string xml = "    <testcase classname=\"" + EscapeXml(suite) + "\" name=\"" +
                    EscapeXml(check.checker) + "\" time=\"0\"";
  const std::string warning = OutputOfCase(check);
  if (element.empty())
    return xml + (warning.empty() ? "/>\n" : ">\n" + warning + "    </testcase>\n");
  return xml + ">\n      <" + element + " type=\"" + VerdictName(check.verdict) + "\" message=\"" +
         EscapeXml(Message(check) + KnownCausesText(check, summary)) + "\">" +
         EscapeXml(EvidenceText(check, history)) + "</" + element + ">\n" + warning +
         "    </testcase>\n";
}

/// A test case that ended without a verdict.
std::string ErrorCase(const std::string& suite, const std::string& why) {
  return "    <testcase classname=\"" + EscapeXml(suite) +
         "\" name=\"judgement\" time=\"0\">\n      <error type=\"unknown\" message=\"" +
         EscapeXml(why) + "\"/>\n    </testcase>\n";
}

}  // namespace

void JUnitDocument::Add(const ReportInput& input) {
  std::string cases;
  Counts counts;
  const std::string suite = SuiteName(input);
  const bool ended_by_ops = EndedByOps(input);
  const RunSummary summary = input.results.summary.value_or(RunSummary());
  for (const CheckResult& check : input.results.results) {
    const std::string element = ElementOf(check, ended_by_ops);
    ++counts.tests;
    counts.failures += element == "failure";
    counts.errors += element == "error";
    counts.skipped += element == "skipped";
    cases += TestCase(check, suite, element, summary, input.history);
  }
  if (counts.tests == 0) {  // an empty suite would look like a success
    counts.tests = counts.errors = 1;
    cases = ErrorCase(suite, "the run was not judged");
  }
  std::string properties = input.results.judged ? Property("verdict", input.results.Word()) : "";
  if (!input.results.promise.empty()) properties += Property("promise", input.results.promise);
  if (input.test) {
    const Json test = ToJson(*input.test);
    for (const auto& [name, value] : test["options"].items()) {
      // The run may have been judged again by another level, which is the property "promise".
      if (name != "consistency") properties += Property(name, value);
    }
    properties += Property("cleave", test["cleave"]) + Property("machine", test["machine"]);
  }
  const Clock clock(input.history);
  if (clock.has_times()) counts.seconds = static_cast<double>(clock.end()) / 1e9;
  const std::string started = input.test ? input.test->started : "";
  AddSuite(suite, counts, started.empty() ? "" : " timestamp=\"" + EscapeXml(started) + "\"",
           "    <properties>\n" + properties + "    </properties>\n" + cases);
}

void JUnitDocument::AddError(const std::string& name, const std::string& why) {
  AddSuite(name, {.tests = 1, .errors = 1}, "", ErrorCase(name, why));
}

std::string JUnitSeconds(double seconds) {
  char time[32];
  std::snprintf(time, sizeof time, "%.3f", std::max(0.0, seconds));
  return time;
}

std::string JUnitDocument::Attributes(const Counts& counts, bool of_suite) {
  return "tests=\"" + std::to_string(counts.tests) + "\" failures=\"" +
         std::to_string(counts.failures) + "\" errors=\"" + std::to_string(counts.errors) +
         (of_suite ? "\" skipped=\"" + std::to_string(counts.skipped) : "") + "\" time=\"" +
         JUnitSeconds(counts.seconds) + "\"";
}

void JUnitDocument::AddSuite(const std::string& name, const Counts& counts,
                             const std::string& attributes, const std::string& content) {
  counts_.tests += counts.tests;
  counts_.failures += counts.failures;
  counts_.errors += counts.errors;
  counts_.skipped += counts.skipped;
  counts_.seconds += counts.seconds;
  suites_ += "  <testsuite name=\"" + EscapeXml(name) + "\" " + Attributes(counts, true) +
             attributes + ">\n" + content + "  </testsuite>\n";
}

std::string JUnitDocument::Render() const {
  return "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuites " + Attributes(counts_, false) +
         ">\n" + suites_ + "</testsuites>\n";
}

std::string RenderJUnit(const ReportInput& input) {
  JUnitDocument document;
  document.Add(input);
  return document.Render();
}

}  // namespace cleave
