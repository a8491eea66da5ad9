#!/bin/sh
# Runs Python with the library in the folder of --bin, or else with Debian's.
if [ -n "${CLEAVE_BIN:-}" ]; then
  [ -d "$CLEAVE_BIN/pysyncobj" ] || { echo "$CLEAVE_BIN has no folder pysyncobj" >&2; exit 1; }
  export PYTHONPATH="$CLEAVE_BIN"
fi
exec /usr/bin/python3 "$@"
