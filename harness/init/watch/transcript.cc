// Each start prepares the files anew, because a power loss may take what a script has not synced.
#include "harness/init/watch/transcript.h"

#include <re2/re2.h>

#include <algorithm>

#include "harness/base/environment.h"
#include "harness/base/folders.h"
#include "harness/base/read_file.h"
#include "harness/base/words.h"
#include "harness/init/watch/portable_words.h"
#include "targets/common/user/placeholders.h"

namespace cleave {
namespace {

namespace fs = std::filesystem;

bool HasPathIn(const std::set<fs::path>& paths, const fs::path& folder) {
  const auto next = paths.lower_bound(folder);
  return next != paths.end() && LiesIn(*next, folder.native());
}

class StartTranscript {
 public:
  StartTranscript(const SeenStart& seen, const std::vector<ChosenProgram>& nodes, std::string typed)
      : seen_(seen), nodes_(nodes), words_(seen, std::move(typed), &layout_) {}

  StoreLayout Write(const std::vector<std::string>& setup) {
    for (const ChosenProgram& node : nodes_) AddNode(node);
    AddFolders();
    AddInputs();
    if (setup.empty()) AddCalls();
    for (const std::string& line : setup) AddTypedCall(line);
    for (const int program : seen_.unfinished) {
      if (InNode(program) || StartsNode(program)) continue;
      layout_.notes.push_back(Name(program) +
                              " still ran, but did not listen. The file leaves it "
                              "out, and anything that your command would have started after it.");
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
    return "`" + fs::path(seen_.programs[program].words.front()).filename().string() + "`";
  }
  std::string ShellPath(const fs::path& path) { return words_.ShellWord(words_.Path(path)); }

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
      layout_.notes.push_back("`" + words_.Word(Join(program.words, " ")) +
                              "` has failed, so it is no node.");
    }
  }

  /// The folders of the user's PATH in which the server has found programs, and then a node's own.
  /// "" if it has needed only those.
  std::string PathOfNode(int server) const {
    const std::string usual = MinimalEnvironment({}).at("PATH");
    std::set<fs::path> used;
    for (int i = server + 1; i < std::ssize(seen_.programs); ++i) {
      const SeenProgram& part = seen_.programs[i];
      if (seen_.Descends(i, server) && part.words.front().find('/') == std::string::npos)
        used.insert(part.file.parent_path());
    }
    std::string path;
    std::istringstream folders(EnvironmentVariable("PATH"));
    for (std::string folder; std::getline(folders, folder, ':');) {
      const bool is_usual = (":" + usual + ":").find(":" + folder + ":") != std::string::npos;
      if (used.erase(folder) > 0 && !is_usual) path += folder + ":";
    }
    return path.empty() ? "" : path + usual;
  }

  void AddNode(const ChosenProgram& chosen) {
    const SeenProgram& program = seen_.programs[chosen.program];
    NodeLayout node = {chosen.port};
    for (const auto& one : words_.VariablesOf(program)) node.variables.push_back(words_.Word(one));
    if (const std::string path = PathOfNode(chosen.program); !path.empty())
      node.variables.push_back(words_.Word("PATH=" + path));
    for (const auto& one : words_.CommandOf(program)) node.words.push_back(words_.Word(one));
    if (program.folder != fs::current_path())
      node.folder = words_.Word(words_.Path(program.folder));
    node.detaches = program.status == 0 && seen_.InServer(chosen.program);
    // The watch may have seen no server. A program that has run no other one is still no wrapper.
    if (std::ranges::count(seen_.programs, chosen.program, &SeenProgram::parent) == 0)
      node.kind = KindOfServer(program, {chosen.port});
    for (const SeenServer& server : seen_.servers) {
      if (seen_.Descends(server.program, chosen.program))
        node.kind = KindOfServer(seen_.programs[server.program], server.ports);
    }
    used_.insert(program.folder);
    for (const auto& word : program.words) used_.insert((program.folder / word).lexically_normal());
    for (int i = chosen.program; i < std::ssize(seen_.programs); ++i) {
      if (!seen_.Descends(i, chosen.program)) continue;
      const SeenProgram& part = seen_.programs[i];
      used_.insert(part.opened.begin(), part.opened.end());
      NotePaths(program, part, &node);
      for (const auto& [path, file] : part.handed) {
        if (!InNode(file.writer)) AddFile(path, file, &node);
      }
    }
    layout_.nodes.push_back(node);
  }

  void NotePaths(const SeenProgram& program, const SeenProgram& part, NodeLayout* node) {
    for (const std::string& word : program.words) {
      const fs::path named = program.folder / word.substr(word.find('=') + 1);
      const fs::path path = (named / "").lexically_normal().parent_path();
      if (HasPathIn(part.opened, path) || HasPathIn(part.made_folders, path))
        node->paths.insert(words_.Word(word));
    }
  }

  void AddFile(const fs::path& path, const HandedFile& file, NodeLayout* node) {
    if (path.extension() == ".pyc" || LiesIn(path, "/dev") || LiesIn(path, "/proc")) return;
    const std::string from = SourceOf(path, file), to = ShellPath(path);
    if (from.empty()) {
      layout_.notes.push_back("your command writes " + words_.Path(path) +
                              ", and a run does not. The nodes use your own copy of it, so make "
                              "that before you test.");
      return;
    }
    node->preparation.insert("place " + from + " " + to);
  }

  /// The user's file of which this one is a copy, or else a new template. "" if there is neither.
  std::string SourceOf(const fs::path& path, const HandedFile& file) {
    if (!file.text) return "";
    for (const fs::path& read : seen_.programs[file.writer].opened) {
      std::error_code none;
      if (read == path || file.text->empty() || file_size(read, none) != file.text->size())
        continue;
      if (ContentOfFile(read) == *file.text) return ShellPath(read);
    }
    if (words_.HasSecret(*file.text)) return "";
    std::vector<std::string> lines;
    std::istringstream text(*file.text);
    for (std::string line; std::getline(text, line);) lines.push_back(words_.Word(line));
    std::string name = "file" + std::to_string(layout_.files.size() + 1);
    for (const auto& [other, its_lines] : layout_.files) {
      if (its_lines == lines) name = other;
    }
    layout_.files[name] = lines;
    layout_.notes.emplace_back(R"("files" has what your command has written for the servers. )"
                               "Run `init` again if that changes.");
    return "'{" + name + "}'";
  }

  /// A server may need a folder only later, so just the caches of tools are left out. Those are
  /// many, or their maker writes in them.
  void AddFolders() {
    constexpr size_t kMostOfScript = 40;
    std::set<fs::path> folders;
    for (int i = 0; i < std::ssize(seen_.programs); ++i) {
      const SeenProgram& maker = seen_.programs[i];
      if (InNode(i)) continue;
      for (const fs::path& folder : maker.made_folders) {
        const bool cache =
            maker.made_folders.size() > kMostOfScript || HasPathIn(maker.written, folder);
        if (LiesIn(fs::current_path(), folder.native())) continue;
        if (!cache || HasPathIn(used_, folder)) folders.insert(folder);
      }
    }
    std::string line;
    while (!folders.empty()) {
      const fs::path folder = folders.extract(folders.begin()).value();
      if (!HasPathIn(folders, folder)) line += " " + ShellPath(folder);
    }
    if (!line.empty()) layout_.preparation.push_back("mkdir -p" + line);
  }

  /// No trial shows that these files are needed, because the nodes start without the command.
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

  bool CallsServer(const SeenProgram& program) const {
    return std::ranges::any_of(seen_.servers, [&](const SeenServer& server) {
      return std::ranges::find_first_of(server.ports, program.called) != server.ports.end();
    });
  }

  std::string LineOf(const SeenProgram& program) {
    std::vector<std::string> words = words_.VariablesOf(program);
    if (program.folder != fs::current_path())
      words.insert(words.begin(), {"-C", words_.Path(program.folder)});
    if (!words.empty()) words.insert(words.begin(), "env");
    for (const std::string& word : words_.CommandOf(program)) words.push_back(word);
    for (std::string& word : words) word = words_.ShellWord(word);
    if (program.input.empty()) return Join(words, " ");
    return "printf %s " + words_.ShellWord(program.input) + " | " + Join(words, " ");
  }

  /// A call that comes too early may be refused and yet exit with 0, so the pauses are kept.
  void AddCalls() {
    std::vector<std::pair<std::string, WatchClock::time_point>> calls;
    for (int i = 0; i < std::ssize(seen_.programs); ++i) {
      const SeenProgram& program = seen_.programs[i];
      if (InNode(i) || !CallsServer(program)) continue;
      if (StartsNode(i)) {
        layout_.notes.push_back(
            Name(i) +
            " both starts the servers and calls them, so Cleave "
            "cannot repeat its calls. If they form the cluster, give them with --setup.");
      } else if (program.status == 0) {
        const std::string line = LineOf(program);
        if (!calls.empty() && calls.back().first == line) calls.pop_back();  // The script polls.
        calls.emplace_back(line, program.began);
      }
    }
    if (nodes_.empty()) return;
    const SeenProgram& first = seen_.programs[nodes_.front().program];
    WatchClock::time_point before = std::max(first.began, first.listened);
    for (const auto& [line, began] : calls) {
      const auto pause = std::chrono::round<std::chrono::seconds>(began - before).count();
      if (pause > 0) layout_.setup.push_back("sleep " + std::to_string(pause));
      layout_.setup.push_back("until " + line + "; do sleep 1; done");
      before = began;
    }
  }

  void AddTypedCall(std::string line) {
    static const RE2 kVariable(R"(\$\{?([A-Za-z]\w*))");
    re2::StringPiece rest(line);
    for (std::string name; RE2::FindAndConsume(&rest, kVariable, &name);) {
      if (std::getenv(name.c_str()) != nullptr && !RE2::FullMatch(name, "HOME|PATH|PWD"))
        layout_.secrets.insert(name);
    }
    line = words_.Word(line);
    layout_.setup.insert(layout_.setup.end(), {"until " + line, "do sleep 1; done"});
  }

  const SeenStart& seen_;
  const std::vector<ChosenProgram>& nodes_;
  StoreLayout layout_;
  PortableWords words_;
  std::set<fs::path> used_;  // by the nodes
};

}  // namespace

StoreLayout TranscribeStart(const SeenStart& seen, const std::vector<ChosenProgram>& nodes,
                            const std::vector<std::string>& lines,
                            const std::vector<std::string>& setup) {
  return StartTranscript(seen, nodes, Join(lines, "\n") + "\n" + Join(setup, "\n")).Write(setup);
}

}  // namespace cleave
