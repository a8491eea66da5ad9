#compdef cleave
# Completes cleave's commands, options, targets, workloads and faults.
local program=${words[1]:c:A}
local -a found=($(${program:h}/../libexec/cleave/complete $program ${words[2,CURRENT-1]} 2>/dev/null))
[[ $PREFIX = -* ]] || found=(${found:#-*})
compadd -a found || _files
