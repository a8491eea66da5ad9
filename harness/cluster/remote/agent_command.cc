// See agent_command.h.
#include "harness/cluster/remote/agent_command.h"

#include <unistd.h>

#include <utility>

#include "harness/base/format.h"
#include "harness/base/read_file.h"

namespace cleave {
namespace {

/// ssh takes the first value of an option, so these beat the user's configuration. Keep-alives end
/// an ssh whose controller was killed while the link was silent. They do not work through a shared
/// master, and as a master Cleave's ssh would take the user's other sessions along when it ends.
constexpr const char* kSshOptions[] = {"-T",
                                       "-oBatchMode=yes",
                                       "-oStrictHostKeyChecking=yes",
                                       "-oControlMaster=no",
                                       "-oControlPath=none",
                                       "-oConnectTimeout=15",
                                       "-oServerAliveInterval=10",
                                       "-oClearAllForwardings=yes",
                                       "-oForwardAgent=no",
                                       "-oForwardX11=no",
                                       "-oRemoteCommand=none"};

/// The shell reads a whole group before it runs any of it. The controller sends nothing unasked, so
/// neither the shell nor `head` can swallow what is meant for the next reader.
constexpr const char* kUploadSteps = R"sh(
fail() { echo "$1" >&2; exit 1; }
[ $directory != $spare ] || directory=
for d in $directory $spare; do
  f=$(mktemp "$d/cleave-agent.XXXXXX") || continue
  [ $d != $spare ] && echo : >"$f" && chmod 700 "$f" && ! "$f" 2>/dev/null || break
  rm -f "$f"; f=
done
[ -n "$f" ] || fail "cannot write to $spare: name another \"directory\" in the cluster file"
trap 'rm -f "$f"' EXIT
trap 'exit 1' HUP INT TERM PIPE
printf '\n{"event":"shell","body":{"ssh":"%s"}}\n' "$SSH_CONNECTION"
head -c $bytes >"$f" && [ $(wc -c <"$f") = $bytes ] && chmod 700 "$f" || fail "the upload failed"
"$f" --version >/dev/null 2>&1 </dev/null || fail "the agent does not run on this $(uname -sm). \
Name a \"directory\" without noexec, or an \"agent\" that was built for the machine"
as='sudo -n'
if [ $sudo = no ] || [ "$(id -u)" = 0 ]; then as=; fi
if [ $sudo = try ]; then $as "$f" --version >/dev/null 2>&1 </dev/null || as=; fi
$as "$f" serve-and-vanish
exit
)sh";

}  // namespace

ChildOptions UserCommand(std::vector<std::string> argv) {
  ChildOptions options = {};
  for (char** variable = environ; *variable != nullptr; ++variable) {
    const std::string text = *variable;
    options.environment[text.substr(0, text.find('='))] = text.substr(text.find('=') + 1);
  }
  const std::string name = std::exchange(argv.at(0), FindUserProgram(argv.at(0)));
  if (argv[0].empty()) throw std::runtime_error(Format("there is no program `{}` in PATH", name));
  options.argv = std::move(argv);
  options.directory = ".";
  return options;
}

std::vector<std::string> AgentCommand(const Machine& machine) {
  std::vector<std::string> words = machine.exec;
  if (std::filesystem::path(words.at(0)).filename() == "ssh") {
    words.insert(words.begin() + 1, std::begin(kSshOptions), std::end(kSshOptions));
  }
  if (machine.agent.empty()) {
    words.emplace_back("sh");
    return words;
  }
  if (machine.sudo == true) words.insert(words.end(), {"sudo", "-n"});
  words.insert(words.end(), {machine.agent, "serve"});
  return words;
}

std::string UploadScript(const Machine& machine, size_t bytes) {
  const char* sudo = !machine.sudo ? "try" : *machine.sudo ? "yes" : "no";
  // ReadClusterFile admits only plain characters in the directory.
  // Podman's /dev allows no programs.
  const std::string spare = machine.directory == "/dev" ? "/tmp" : machine.directory;
  return "{ directory='" + machine.directory + "' spare='" + spare +
         "' bytes=" + std::to_string(bytes) + " sudo=" + sudo + kUploadSteps + "}\n";
}

std::filesystem::path ShippedAgent() {
  std::error_code absent;
  const auto folder = std::filesystem::read_symlink("/proc/self/exe", absent).parent_path();
  const std::filesystem::path beside = folder / "cleave-agent";
  if (absent) return {};
  return exists(beside, absent) ? beside : folder.parent_path() / "libexec/cleave/cleave-agent";
}

std::string AgentProgram() {
  std::filesystem::path file = ShippedAgent();
  if (const char* named = std::getenv("CLEAVE_AGENT")) file = named;
  std::string bytes = ContentOfFile(file);
  if (bytes.empty()) throw std::runtime_error(Format("cannot read the agent {}", file.string()));
  return bytes;
}

}  // namespace cleave
