# shellcheck shell=bash
# Completes cleave's commands, options, targets, workloads and faults.
_cleave() {
  local program words
  program=$(readlink -f "$(command -v "${1/#\~/$HOME}")")
  words=$("${program%/*}/../libexec/cleave/complete" "$program" "${COMP_WORDS[@]:1:COMP_CWORD-1}" \
    2>/dev/null)
  # Options would hide the names of files.
  [[ $2 = -* ]] || words=$(grep -v '^-' <<<"$words")
  mapfile -t COMPREPLY < <(compgen -W "$words" -- "$2")
}
complete -o default -F _cleave cleave
