#!/usr/bin/env bash
# finish_install.sh PROGRAM PREFIX FILE…: the last step of `cmake --install`. Writes the man page from
# the program's help, and the licences of the libraries that are compiled in: a FILE of each.
set -euo pipefail
here=$(dirname "$0") program=$1 prefix=$2

help_of() {
  echo .nf
  "$program" "$@" --help | sed -E "s|^(Usage: )?/.*/cleave |\1cleave |" | awk '
    # Wraps the text of an option within its column.
    { while (length($0) > 100 && match(substr($0, 1, 100), / [^ ]*$/) > 40) {
        print substr($0, 1, RSTART - 1); $0 = sprintf("%30s%s", "", substr($0, RSTART + 1)) }
      print }' | sed 's/\\/\\e/g; s/-/\\-/g; s/^/\\\&/'
  echo .fi
}

# The sections of the commands below these words.
sections() {
  local command
  for command in $("$program" "$@" --help |
    sed -n '/source checkout/d; /^subcommands:/I,/^$/s/^  \([a-z][-a-z]*\) .*/\1/p'); do
    echo .SS cleave "$@" "$command"
    help_of "$@" "$command"
    sections "$@" "$command"
  done
}

mkdir -p "$prefix/share/man/man1"
gzip -9n >"$prefix/share/man/man1/cleave.1.gz" <<END
.TH CLEAVE 1 "" "$("$program" --version)"
.SH NAME
cleave \- test the consistency of replicated stores under faults
.SH DESCRIPTION
$(help_of)
.SH COMMANDS
$(sections)
.SH SEE ALSO
The manual begins at share/doc/cleave/README.md in the installation's prefix.
END
find "$prefix/share/cleave" "$prefix/share/doc/cleave" -type d -empty -delete
# An installation for one's own use needs no licence texts. package.sh insists on them.
"$here/licences.sh" "$prefix" "${@:3}" || [ -z "${CLEAVE_PACKAGING:-}" ]
