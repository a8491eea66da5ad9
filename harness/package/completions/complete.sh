#!/bin/sh
# complete PROGRAM WORD…: prints what may follow these words and begins with $CLEAVE_WORD, one a line.
# The completions of bash, zsh and fish call it.
program=$1
shift
exec "$program" complete -- "$@"
