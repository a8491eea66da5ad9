# shellcheck shell=sh
# Sourced. Puts PostgreSQL's programs into PATH: those of --bin, or else those of the newest
# installed version that has the extension.
for extension in /usr/lib/postgresql/*/lib/pgautofailover.so; do :; done
PATH=${CLEAVE_BIN:-${extension%/lib/*}/bin}:/usr/bin:/bin
