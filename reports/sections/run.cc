// The section "What was tested": target, workload, faults, size of the run, and the command that
// repeats it.
#include "harness/base/words.h"
#include "reports/facts.h"
#include "reports/html.h"
#include "reports/sections.h"

namespace cleave {
namespace {

std::string Term(const std::string& name, const std::string& html) {
  if (html.empty()) return "";
  return "<div><dt>" + Escape(name) + "</dt><dd>" + html + "</dd></div>";
}

std::string Machine(const TestRecord& test) {
  if (test.kernel.empty()) return "";
  return test.kernel + ", " + std::to_string(test.cores) + " cores, " +
         Grouped((test.memory + (1 << 29)) >> 30) + " GiB memory";
}

/// "n1, n2, n3", or "data: n2, n3; monitor: n1".
std::string Nodes(const TestRecord& test) {
  std::string text;
  for (const auto& [role, nodes] : test.roles) {
    text += (text.empty() ? "" : "; ") + role + ": " + Join(nodes);
  }
  return text.empty() ? Join(test.nodes) : text;
}

/// What test.json says, and the promise by which the run was judged.
std::string Terms(const TestRecord& test, const std::string& promise) {
  const TestOptions& options = test.options;
  const std::pair<const char*, std::string> terms[] = {
      {"Target", test.target + (test.target_version.empty() ? "" : " " + test.target_version)},
      {"Workload", options.workload + (test.functions.empty() ? "" : ": " + Join(test.functions))},
      {"Promise", promise},
      {"Seeded bug", options.bug},
      {"Faults", Join(options.nemesis)},
      {"Seed", std::to_string(options.seed)},
      {"Nodes", Nodes(test)},
      {"Concurrency", std::to_string(options.concurrency)},
      {"Started", test.started},
      {"Machine", Machine(test)},
      {"Cleave", test.cleave}};
  std::string html;
  for (const auto& [name, text] : terms) html += Term(name, Escape(text));
  return html;
}

std::string Command(const std::string& line) {
  if (line.empty()) return "";
  return "<div class=\"command\"><pre tabindex=\"0\"><code id=\"command\">" + Escape(line) +
         "</code></pre></div>"
         "<p class=\"quiet\">This command repeats the run. The seed decides all random choices of "
         "the harness.</p>";
}

/// Links to the files of the run directory.
std::string Files(const std::filesystem::path& directory) {
  if (directory.empty()) return "";  // the names would mean files of the current directory
  std::string links;
  for (const char* name : {"history.jsonl", "history.jsonl.gz", "results.json", "schedule.json",
                           "test.json", "junit.xml", "harness.log"}) {
    std::error_code error;
    if (!std::filesystem::exists(directory / name, error)) continue;
    links += std::string(links.empty() ? "" : " · ") + "<a href=\"" + name + "\">" + name + "</a>";
  }
  return links;
}

}  // namespace

std::string RenderRun(const ReportInput& input) {
  if (!input.test) return "";
  const TestRecord& test = *input.test;
  std::string html = "<dl class=\"terms\">" + Terms(test, input.results.promise) +
                     Term("Files", Files(input.run_directory)) + "</dl>" +
                     Command(CommandLine(test.options.command));
  if (!test.violation.empty() && !test.options.keep_going) {
    html += "<p>Stopped at the first violation found during the run: " + Escape(test.violation) +
            ". With --keep-going, runs do not stop.</p>";
  }
  return html + FoldedJson("All options", ToJson(test), SIZE_MAX);
}

}  // namespace cleave
