# Completion of mk for fish. To load it: mk completion fish | source

function __mk_complete
    set -l words (commandline --current-process --tokenize --cut-at-cursor)
    set -l current (commandline --current-token --cut-at-cursor)
    set -l program $words[1]
    command --query $program; or set program mk
    set --erase words[1]
    for answer in (env MK_NO_BUILD=1 $program __complete $words "$current" 2>/dev/null)
        if test "$answer" = :files
            # Fish offers files to a command that it does not know.
            complete --do-complete "__mk_no_such_command $current"
        else
            printf '%s\n' $answer
        end
    end
end

complete --command mk --erase
complete --command mk --no-files --arguments '(__mk_complete)'
