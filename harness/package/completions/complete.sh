#!/bin/sh
# complete PROGRAM WORD…: prints what may follow these words, one a line. It asks the program, so it
# is never out of date. The completions of bash, zsh and fish call it.
program=$1
shift
list() { "$program" list "$1" | sed -n 's/^\([a-z][-a-z0-9]*\)\( .*\)\?$/\1/p'; }

case "$*" in
  test | install) list targets ;;
  list) printf '%s\n' targets workloads matrix faults checkers ;;
  *--workload) list workloads ;;
  *--nemesis) list faults ;;
  *--model) list checkers ;;
  *--bug) "$program" list targets | sed -n "/^$2 /,/^[a-z]/s/^ *--bug \([^:]*\):.*/\1/p" ;;
  *)
    # --help must not follow an option, which would take it for its value and run the command.
    words=$(printf '%s\n' "$@" | sed -n '/^[a-z][-a-z]*$/!q; p; 2q')
    # shellcheck disable=SC2086 # They are plain words.
    help=$("$program" $words --help 2>/dev/null)
    echo "$help" | sed -n '/^subcommands:/I,/^$/s/^  \([a-z][-a-z]*\) .*/\1/p'
    echo "$help" | sed -nE 's/^ {2,10}-/-/p' | sed -E 's/, +/,/g; s/ .*//' | grep -o -e '--[-a-z0-9]*'
    ;;
esac
