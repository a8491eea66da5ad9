// The option pipefail would change what a line does: `yes | head` would fail, and
// `! dump | grep -q lost` would pass as soon as grep has found a loss. So traps only look at each
// pipeline after its end, and ignore a writer that has died of SIGPIPE.
#include "harness/controller/own_command/shell_words.h"

namespace cleave {
namespace {

/// The DEBUG trap also runs before the EXIT trap, which no longer sees the last pipeline itself. A
/// subshell lacks the EXIT trap of its parent, and gets one unless $(…) takes its output.
constexpr char kWatchOfPipes[] = R"sh(cleave_note=$1 cleave_shell=$$ cleave_code=0; shift
cleave_at_end='exit $((cleave_code ? cleave_code : $?))'
cleave_step() {
  cleave_code=0
  if (($1 == 0 && ${@: -1} == 0)); then
    for cleave_code in "${@:2}"; do ((cleave_code % 141 == 0)) || break; done
  fi
  if ((BASHPID == $$ && cleave_code != 0)); then
    echo "$cleave_code" >| "$cleave_note"
  elif ((BASHPID != cleave_shell)); then
    cleave_shell=$BASHPID
    [[ -p /dev/fd/1 && ! /dev/fd/1 -ef /proc/$$/fd/1 ]] || trap "$cleave_at_end" EXIT
  fi
}
trap "$cleave_at_end" EXIT
trap 'cleave_step $? "${PIPESTATUS[@]}"' DEBUG
)sh";

}  // namespace

bool HasPipe(std::string_view line) {
  for (size_t at = 0; (at = line.find('|', at)) != std::string_view::npos; at += 2) {
    if (!line.substr(at).starts_with("||")) return true;
  }
  return false;
}

std::vector<std::string> ShellWords(const std::string& line, const std::filesystem::path& note) {
  if (!HasPipe(line)) return {"/bin/sh", "-c", line};
  // As in sh, braces are plain text, and echo knows backslashes.
  return {"/usr/bin/env",       "bash", "--posix", "+B", "-T", "-O", "xpg_echo", "-c",
          kWatchOfPipes + line, "sh",   note};
}

}  // namespace cleave
