#!/usr/bin/env bash
# finish_install.sh PROGRAM PREFIX FILE…: the last step of `cmake --install`. Writes the man page from
# the program's help, and the licences of the libraries that are compiled in: a FILE of each.
set -euo pipefail
here=$(dirname "$0") program=$1 prefix=$2

# Turns the reference into roff, which the reader's terminal then wraps.
commands() {
  "$program" --help-markdown | sed 's/\\/\\e/g; s/\[\([^]]*\)\]([^)]*)/\1/g; s/…/.../g' | awk '
    /^## / { shown = 1; heading = substr($0, 4); next }
    !shown || /^$/ { next }
    heading && /source checkout/ { shown = 0; next }
    heading { print ".SS " heading; heading = "" }
    /^### / { print ".PP\n.I " substr($0, 5); next }
    { option = sub(/^- `/, "") && sub(/`: /, "\\fR\n"); gsub(/`/, ""); gsub(/-/, "\\-")
      print (option ? ".TP\n\\fB" : ".PP\n\\&") $0 }'
}

mkdir -p "$prefix/share/man/man1"
gzip -9n >"$prefix/share/man/man1/cleave.1.gz" <<END
.TH CLEAVE 1 "" cleave
.SH NAME
cleave \- test the consistency of replicated stores under faults
.SH SYNOPSIS
.B cleave
.I COMMAND
.RI [ OPTION "...] [" ARGUMENT ...]
.br
.B cleave help
.I COMMAND
.SH DESCRIPTION
.nh
.ad l
$("$program" --help | sed '/^Usage/,$d')
.B cleave help
adds examples to the options of each command.
.SH COMMANDS
$(commands)
.SH EXIT STATUS
$("$program" --help | sed -n '/^Exit: /,$ { s/^Exit: //; /./p }')
.SH ENVIRONMENT
.TP
.B NO_COLOR
If it is set, the verdict has no colour.
.SH SEE ALSO
The manual begins at share/doc/cleave/README.md in the installation's prefix.
END
find "$prefix/share/cleave" "$prefix/share/doc/cleave" -type d -empty -delete
# The sources are not installed, so a link to one of them keeps only its text.
find "$prefix/share/doc/cleave" -name '*.md' -print0 | while IFS= read -rd '' page; do
  { grep -oP '\]\(\K[\w./-]+(?=[)#])' "$page" || true; } | sort -u | while read -r path; do
    [ -e "${page%/*}/$path" ] || sed -Ei "s,\[([^][]*)\]\(${path//./\\.}(#[^)]*)?\),\1,g" "$page"
  done
done
# An installation for one's own use needs no licence texts. package.sh insists on them.
"$here/licences.sh" "$prefix" "${@:3}" || [ -z "${CLEAVE_PACKAGING:-}" ]
