#compdef cleave
# Completes cleave's commands, options and values.
local program=${words[1]:c:A}
local helper=${program:h}/../libexec/cleave/complete
local -a found=($(CLEAVE_WORD=$PREFIX $helper $program ${words[2,CURRENT-1]} 2>/dev/null))
compadd -a found || _files
