#!/bin/sh
# Builds the server from Debian's sources of the library. A GOPATH of the caller comes first.
set -eu
mkdir -p "$CLEAVE_PROGRAMS/bin"
GO111MODULE=off CGO_ENABLED=0 GOPATH="${GOPATH:+$GOPATH:}/usr/share/gocode" \
  go build -o "$CLEAVE_PROGRAMS/bin/hashicorp-raft-store" server.go
