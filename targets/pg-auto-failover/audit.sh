#!/bin/sh
# audit.sh WHAT ROLE IP PORT: PostgreSQL's audit, for every node but the monitor.
if [ "$2" = monitor ]; then
  echo "the monitor has no copy of the data" >&2
  exit 69
fi
exec /usr/bin/python3 "$(dirname "$0")/../postgres/audit.py" "$1" "$3" "$4" daemon
