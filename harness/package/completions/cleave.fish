# Completes cleave's commands, options and values.
function __cleave_complete
    set -l words (commandline -opc)
    set -l word (commandline -ct)
    set -l program (realpath (command -v $words[1]))
    set -l helper (dirname $program)/../libexec/cleave/complete
    test -x $helper; and env CLEAVE_WORD="$word" $helper $program $words[2..]
end
complete -c cleave -a '(__cleave_complete)'
