// See transcript.h.
#include "harness/commands/init/watch/transcript.h"

#include <re2/re2.h>

#include <algorithm>

#include "harness/base/environment.h"
#include "harness/base/folders.h"
#include "harness/base/format.h"
#include "harness/base/split.h"
#include "harness/base/words.h"
#include "harness/commands/init/watch/portable_words.h"
#include "harness/record/logins/secrets.h"
#include "targets/described/placeholders.h"

namespace cleave {
namespace {

namespace fs = std::filesystem;

bool HasPathIn(const std::set<fs::path>& paths, const fs::path& folder) {
  const auto next = paths.lower_bound(folder);
  return next != paths.end() && LiesIn(*next, folder.native());
}

class StartTranscript {
 public:
  StartTranscript(const SeenStart& seen, const std::vector<ChosenProgram>& nodes, std::string typed,
                  bool for_script)
      : seen_(seen),
        nodes_(nodes),
        for_script_(for_script),
        words_(seen, std::move(typed), &layout_) {}

  StoreLayout Write(const std::vector<std::string>& setup) {
    for (const ChosenProgram& node : nodes_) AddNode(node);
    AddInputs();
    for (const std::string& line : setup) AddTypedCall(line);
    for (const int program : seen_.unfinished) {
      if (InNode(program) || StartsNode(program)) continue;
      layout_.notes.push_back(
          Format("{} still ran, but did not listen. A run leaves it out, and anything that your "
                 "command would have started after it.",
                 Name(program)));
    }
    NoteFailedServers();
    return layout_;
  }

 private:
  bool InNode(int program) const {
    return std::ranges::any_of(nodes_,
                               [&](auto& node) { return seen_.Descends(program, node.program); });
  }
  bool StartsNode(int program) const {
    return std::ranges::any_of(nodes_,
                               [&](auto& node) { return seen_.Descends(node.program, program); });
  }
  std::string Name(int program) const {
    return Format("`{}`", fs::path(seen_.programs[program].words.front()).filename().string());
  }
  /// A script's words stay out of the file, so they need no placeholders.
  std::string Word(const std::string& text) { return for_script_ ? text : words_.Word(text); }

  /// A script goes on when a server in its background fails.
  void NoteFailedServers() {
    for (int i = 0; i < std::ssize(seen_.programs); ++i) {
      const SeenProgram& program = seen_.programs[i];
      const auto is_alike = [&](const SeenServer& server) {
        return seen_.programs[server.program].executable == program.executable;
      };
      if (program.status.value_or(0) == 0 || InNode(i) ||
          std::ranges::none_of(seen_.servers, is_alike))
        continue;
      const auto succeeds = [&](const SeenProgram& again) {
        return again.status == 0 && again.words == program.words;
      };
      if (std::ranges::any_of(seen_.programs, succeeds)) continue;  // The script polls.
      layout_.notes.push_back(
          Format("`{}` has failed, so it is no node.", Redact(Join(program.words, " "))));
    }
  }

  /// The folders of the user's PATH in which the server has found programs, and then a node's own.
  /// "" if it has needed only those.
  std::string PathOfNode(int server) const {
    const std::string usual = MinimalEnvironment({}).at("PATH");
    std::set<fs::path> used;
    for (int i = server + 1; i < std::ssize(seen_.programs); ++i) {
      const SeenProgram& part = seen_.programs[i];
      if (seen_.Descends(i, server) && !part.words.front().contains('/'))
        used.insert(part.file.parent_path());
    }
    std::string path;
    for (const std::string& folder : SplitAt(EnvironmentVariable("PATH"), ':')) {
      const bool is_usual = (Format(":{}:", usual)).contains(Format(":{}:", folder));
      if (used.erase(folder) > 0 && !is_usual) path += folder + ":";
    }
    return path.empty() ? "" : path + usual;
  }

  void AddNode(const ChosenProgram& chosen) {
    const SeenProgram& program = seen_.programs[chosen.program];
    NodeLayout node = {chosen.port};
    for (const auto& one : words_.VariablesOf(program)) node.variables.push_back(Word(one));
    if (const std::string path = PathOfNode(chosen.program); !path.empty())
      node.variables.push_back(Word("PATH=" + path));
    for (const auto& one : words_.CommandOf(program)) node.words.push_back(Word(one));
    if (program.folder != fs::current_path()) node.folder = Word(words_.Path(program.folder));
    node.detaches = program.status == 0 && seen_.InServer(chosen.program);
    // The watch may have seen no server. A program that has run no other one is still no wrapper.
    if (!std::ranges::contains(seen_.programs, chosen.program, &SeenProgram::parent))
      node.kind = KindOfServer(program, {chosen.port});
    for (const SeenServer& server : seen_.servers) {
      if (!seen_.Descends(server.program, chosen.program)) continue;
      node.kind = KindOfServer(seen_.programs[server.program], server.ports);
      node.own_ports = server.ports;
    }
    for (int i = chosen.program; i < std::ssize(seen_.programs); ++i) {
      if (seen_.Descends(i, chosen.program)) NotePaths(program, seen_.programs[i], &node);
    }
    layout_.nodes.push_back(node);
  }

  void NotePaths(const SeenProgram& program, const SeenProgram& part, NodeLayout* node) {
    for (const std::string& word : program.words) {
      const fs::path named = program.folder / word.substr(word.find('=') + 1);
      const fs::path path = (named / "").lexically_normal().parent_path();
      if (HasPathIn(part.opened, path) || HasPathIn(part.made_folders, path))
        node->paths.insert(Word(word));
    }
  }

  /// A command may do without such a file, and then start its servers in another way.
  void AddInputs() {
    std::set<fs::path> data, others;
    std::vector<const SeenProgram*> tools;
    for (int i = 0; i < std::ssize(seen_.programs); ++i) {
      const SeenProgram& program = seen_.programs[i];
      others.insert(program.written.begin(), program.written.end());
      if (InNode(i) || seen_.InServer(i)) {
        data.insert(program.written.begin(), program.written.end());
        others.insert(program.opened.begin(), program.opened.end());
      } else {
        tools.push_back(&program);
      }
    }
    const auto is_data = [&](const fs::path& file) {
      std::error_code none;
      return data.contains(file) && is_regular_file(file, none);
    };
    for (const SeenProgram* tool : tools) {
      if (std::ranges::any_of(tool->opened, is_data)) continue;  // A backup reads old data too.
      std::ranges::set_difference(tool->opened, others,
                                  std::inserter(layout_.inputs, layout_.inputs.end()));
    }
  }

  void AddTypedCall(std::string line) {
    static const RE2 kVariable(R"(\$\{?([A-Za-z]\w*))");
    re2::StringPiece rest(line);
    for (std::string name; RE2::FindAndConsume(&rest, kVariable, &name);) {
      if (std::getenv(name.c_str()) != nullptr && !RE2::FullMatch(name, "HOME|PATH|PWD"))
        layout_.secrets.insert(name);
    }
    // Without --fail, curl exits with 0 although the store has refused its login.
    static const std::string kCurlThatMindsLogin =
        R"(curl() { h=$(mktemp); command curl -D "$h" "$@" || return; )"
        R"(! grep ^HTTP/ "$h" | tail -1 | grep -E '^\S+ 40[13]' >&2 || exit 1; })";
    if (line.starts_with("curl ") && !std::ranges::contains(layout_.setup, kCurlThatMindsLogin))
      layout_.setup.push_back(kCurlThatMindsLogin);
    line = words_.Word(line);
    layout_.setup.insert(layout_.setup.end(), {Format("until {}", line), "do sleep 1; done"});
  }

  const SeenStart& seen_;
  const std::vector<ChosenProgram>& nodes_;
  const bool for_script_;
  StoreLayout layout_;
  PortableWords words_;
};

}  // namespace

StoreLayout TranscribeStart(const SeenStart& seen, const std::vector<ChosenProgram>& nodes,
                            const std::vector<std::string>& lines,
                            const std::vector<std::string>& setup, bool for_script) {
  const std::string typed = Format("{}\n{}", Join(lines, "\n"), Join(setup, "\n"));
  return StartTranscript(seen, nodes, typed, for_script).Write(setup);
}

}  // namespace cleave
