// A placeholder may stand in any quotes, even in those of a nested shell. No escaping is right for
// all of these, so a value must need none. The keys and values of the built-in workloads need none.
#include "targets/described/requests/bash_line.h"

#include <re2/re2.h>

#include "harness/run/client.h"

namespace cleave {
namespace {

/// `pipefail` alone gives the last failure. Then `client | grep value` would end alike for a dead
/// server and for an absent key. A subshell reports its failure through a pipe.
///
/// curl exits with 0 whatever the status, and a filter may drop the rest of an error.
constexpr char kBeforeBashLine[] = R"sh(set -E -o pipefail
exec {cleave_failures}<> <(:)
cleave_end() {
  local code=$1; shift
  ((code)) && for code in "$@" "$code"; do ((code)) && break; done
  echo "$code" >&"$cleave_failures"
  ((BASHPID == $$)) && trap - EXIT && read -ru "$cleave_failures" code
  exit "$code"
}
trap 'cleave_end $? "${PIPESTATUS[@]}"' ERR EXIT
curl() {
  local head
  { head=$(command curl -D /dev/fd/4 "$@" 4>&1 >&3 || exit); } 3>&1 || return
  head=$'\n'$head
  [[ ! ${head##*$'\n'HTTP/} =~ ^[0-9.]+\ ([35]|408|429) ]] || return 122
}
)sh";

}  // namespace

std::vector<std::string> WordsOfBashLine(const std::string& line, const RequestFiller& filler) {
  static const RE2 kInert(R"([\w.,:/=+@-]*)");
  for (const std::string& name : PlaceholdersIn(line)) {
    const bool users_folder = name == "dir" || name == "home";  // The line must quote it.
    if (users_folder || RE2::FullMatch(filler.Text("{" + name + "}"), kInert)) continue;
    throw StoreError("malformed-request",
                     "bash could take {" + SplitConversion(name).first +
                         R"(} for its own syntax: write "command" as a list of words)",
                     true);
  }
  return {"bash", "-c", kBeforeBashLine + filler.Text(line)};
}

}  // namespace cleave
