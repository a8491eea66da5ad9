# shellcheck shell=bash
# Completes cleave's commands, options and values.
_cleave() {
  local program words word line=${COMP_LINE:0:COMP_POINT}
  program=$(readlink -f "$(command -v "${1/#\~/$HOME}")")
  # COMP_WORDS would split partition:halves and quorum=2.
  word=${line##* }
  read -ra words <<<"${line%"$word"}"
  mapfile -t COMPREPLY < <(CLEAVE_WORD=$word "${program%/*}/../libexec/cleave/complete" \
    "$program" "${words[@]:1}" 2>/dev/null)
  # Bash replaces only the last part of such a word.
  COMPREPLY=("${COMPREPLY[@]#"${word%"$2"}"}")
}
complete -o default -F _cleave cleave
