#!/usr/bin/env bash
# Reads what `mk doctor` finds, and follows its advice as a user would.

# Succeeds if a finding of the doctor begins with the pattern, and leaves its fix in the file `fix`. A symptom has no fix.
finds() { # machine, pattern
  lab run "$1" 'sudo mk doctor' </dev/null >diagnosis 2>&1
  cat diagnosis
  grep -A2 -E "^(✗|!|i) $2" diagnosis >finding && sed -n 's/^    fix: //p' finding | head -n 1 | grep . >fix
}

# A doctor that could not look has not seen the fault gone, so the check must have passed.
passes() { # machine, name of the check
  lab run "$1" 'sudo mk doctor --all' </dev/null >diagnosis 2>&1
  cat diagnosis
  grep -qF "✓ $2" diagnosis
}

diagnose() { # machine, pattern
  eventually "the doctor on $1 finds: $2" finds "$1" "$2"
  head -n 3 finding
}

# Prints the command of the fix that begins with these words. It ends at a semicolon, a comma or a backtick.
command_in_fix() { # words
  WORDS=$1 perl -ne 'print "$1\n" if /((?:sudo )?\Q$ENV{WORDS}\E.*?)(?:; |, |`|$)/' fix | grep .
}

# Types the command where the fix says, or else on the doctor's machine.
follow_fix() { # the doctor's machine, the first words of the command
  local command place
  command=$(command_in_fix "$2") || fail "the fix has no command that begins with \"$2\""
  place=$(sed -nE 's/.*\bon (m[1-8]): .*/\1/p' fix)
  type_on "${place:-$1}" "$command"
}

cure() { # machine, pattern of the finding, the first words of the command, name of the check
  diagnose "$1" "$2"
  follow_fix "$1" "$3"
  eventually "the doctor on $1 says: $4" passes "$1" "$4"
}
