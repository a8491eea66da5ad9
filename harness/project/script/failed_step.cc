// See failed_step.h.
#include "harness/project/script/failed_step.h"

#include <re2/re2.h>
#include <sys/wait.h>

#include <algorithm>

#include "harness/base/folders.h"
#include "harness/base/system_files.h"
#include "harness/project/build/code_files.h"

namespace cleave {
namespace {

namespace fs = std::filesystem;

class StepJudge {
 public:
  StepJudge(const SeenStart& seen, const fs::path& project,
            const std::vector<std::string>& may_fail)
      : seen_(seen), project_(project), may_fail_(may_fail) {
    for (const FileEdit& edit : seen.edits) made_.insert(edit.path);
    for (int i = 0; i < std::ssize(seen.programs); ++i) {
      if (seen.InServer(i)) of_servers_.merge(OldFilesOpenedBy(seen, i, project));
    }
    for (const SeenServer& server : seen.servers) {
      ports_.insert(server.ports.begin(), server.ports.end());
      if (RunsOldCode(server)) last_old_server_ = std::max(last_old_server_, server.program);
    }
  }

  FailedStep Find() const {
    FailedStep found = last_old_server_ < 0 ? FailedStep() : MissingCommand();
    for (int place = 0; place < last_old_server_ && !found.is_build; ++place) {
      const FailedStep step = Judge(place);
      if (step.is_build || found.program.empty()) found = step;
    }
    return found;
  }

 private:
  bool RunsOldCode(const SeenServer& server) const {
    const SeenProgram& program = seen_.programs[server.program];
    const auto is_old_code = [this](const fs::path& file) {
      return LiesIn(file, project_.native()) && !made_.contains(file) && IsCodeFile(file);
    };
    if (std::ranges::any_of(program.opened, is_old_code)) return true;
    // A build may install its program elsewhere, as `go install` does.
    const auto is_new_code = [&](const fs::path& file) {
      return made_.contains(file) && (file == program.executable || HasEndingOfCode(file));
    };
    return !IsFileOfSystem(program.executable) && std::ranges::none_of(program.opened, is_new_code);
  }

  bool MayFail(const std::string& word) const { return IsListed(word, may_fail_); }

  /// No program is executed then, so only the shell's message has the name. Bash translates it, but
  /// it forks before it looks for a program. Dash does neither.
  FailedStep MissingCommand() const {
    static const RE2 kOfBash(R"((?m)\w \d+: (\S+): [^:(\n]+$)");
    static const RE2 kOfDash(R"(: \d+: (?:exec: )?(\S+): not found)");
    for (const RE2* message : {&kOfDash, &kOfBash}) {
      if (message == &kOfBash && !seen_.lacked_command) break;
      re2::StringPiece rest = seen_.output;
      for (std::string name; RE2::FindAndConsume(&rest, *message, &name);) {
        if (!MayFail(name)) return {name, true};
      }
    }
    return {};
  }

  bool IsShell(const SeenProgram& program) const {
    std::error_code none;
    return program.executable == seen_.programs[0].executable ||
           equivalent(program.executable, "/bin/sh", none);
  }

  /// The outermost program of the step; -1 if a program above it has dealt with the failure, as a
  /// build tool does that tries the options of a compiler. A shell just goes on, and a program
  /// without a status has replaced itself with its child.
  int StepOf(int place) const {
    for (int at = place;; at = seen_.programs[at].parent) {
      const SeenProgram& program = seen_.programs[at];
      if (MayFail(program.words[0]) || MayFail(program.file)) return -1;
      if (program.status == 0 && !IsShell(program)) return -1;
      if (program.parent < 0 || seen_.StartsServer(program.parent)) return at;
    }
  }

  FailedStep Judge(int place) const {
    const int status = seen_.programs[place].status.value_or(0);
    if (status == 0 || seen_.InServer(place) || seen_.StartsServer(place)) return {};
    const int step = StepOf(place);
    if (step < 0) return {};
    std::set<fs::path> files, scripts;
    bool printed = false;
    for (int i = place; i < std::ssize(seen_.programs); ++i) {
      const SeenProgram& program = seen_.programs[i];
      if (!seen_.Descends(i, place)) continue;
      // It has looked for an old server, or waited for a new one.
      if (std::ranges::find_first_of(program.called, ports_) != program.called.end()) return {};
      printed = printed || program.printed;
      files.merge(OldFilesOpenedBy(seen_, i, project_));
      scripts.insert({program.file, program.executable});
    }
    const auto is_source = [&](const fs::path& file) {
      return !scripts.contains(file) && !of_servers_.contains(file);
    };
    const bool missing = WIFEXITED(status) && WEXITSTATUS(status) == kCommandNotFound;
    if (files.empty() && !missing) return {};
    const SeenProgram& named = seen_.programs[step];
    return {named.RunsAsScript() ? named.file.filename().string() : named.words[0],
            missing || (printed && std::ranges::any_of(files, is_source))};
  }

  const SeenStart& seen_;
  const fs::path& project_;
  const std::vector<std::string>& may_fail_;
  std::set<fs::path> made_, of_servers_;
  std::set<int> ports_;
  int last_old_server_ = -1;
};

}  // namespace

bool IsListed(const std::string& program, const std::vector<std::string>& names) {
  return std::ranges::any_of(names, [&program](const std::string& name) {
    return fs::path(name).filename() == fs::path(program).filename();
  });
}

FailedStep FindFailedStep(const SeenStart& seen, const fs::path& project,
                          const std::vector<std::string>& may_fail) {
  return StepJudge(seen, project, may_fail).Find();
}

std::string ProgramThatRejectedCode(const SeenStart& seen, const fs::path& project) {
  if (!seen.past_ports.empty() || seen.lacked_command) return "";
  std::string name;
  bool printed = false;
  for (int i = 0; i < std::ssize(seen.programs); ++i) {
    const SeenProgram& program = seen.programs[i];
    const int status = program.status.value_or(0);
    if (status == 0 || !WIFEXITED(status)) continue;
    if (WEXITSTATUS(status) == kCommandNotFound) return "";
    printed = printed || program.printed;
    std::set<fs::path> files = OldFilesOpenedBy(seen, i, project);
    std::error_code none;
    std::erase_if(files,
                  [&](const fs::path& file) { return equivalent(file, program.file, none); });
    if (files.empty()) continue;
    if (!program.called.empty()) return "";
    if (name.empty() || program.printed) name = fs::path(program.words[0]).filename();
  }
  return printed ? name : "";
}

std::set<fs::path> OldFilesOpenedBy(const SeenStart& seen, int program, const fs::path& project) {
  const SeenProgram& one = seen.programs[program];
  std::set<fs::path> files;
  for (const fs::path& file : one.opened) {
    if (!LiesIn(file, project.native()) || one.written.contains(file) || one.handed.contains(file))
      continue;
    if (std::error_code none; is_regular_file(file, none)) files.insert(SourceOfOpened(file));
  }
  return files;
}

}  // namespace cleave
