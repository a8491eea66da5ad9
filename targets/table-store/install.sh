#!/bin/sh
# Puts the SDK into $CLEAVE_PROGRAMS, because Cleave's own folder may belong to root.
set -eu
mkdir -p "${CLEAVE_PROGRAMS:?}"
exec 9<"$CLEAVE_PROGRAMS"
flock 9
cp package.json package-lock.json "$CLEAVE_PROGRAMS"
cd "$CLEAVE_PROGRAMS"
npm install --loglevel=error --ignore-scripts --no-audit --no-fund --fetch-retry-maxtimeout=10000
