#!/usr/bin/env bash
# Prints progress and results.

idle_seconds() { awk '/^cpu / { print int(($5 + $6) / 100) }' /proc/stat 2>/dev/null || echo 0; }
idle_at_begin=$(idle_seconds)

step() { echo "── $1 (at ${SECONDS}s, $(($(idle_seconds) - idle_at_begin)) CPU seconds unused)${2:+$'\n'$2}"; }

# Every half minute, says how far each running group is. Ends when the given process does.
show_progress() {
  local marker log line next=$((SECONDS + 30))
  while sleep 1 && kill -0 "$1" 2>/dev/null; do
    ((SECONDS >= next)) || continue
    line="" next=$((SECONDS + 30))
    [ ! -e "${results:?}/building" ] || line="; $(grep -sc ' -> ' artifacts/build.log) projects built"
    for marker in "$results"/*.running; do
      log=${marker%.running}.log
      [ -e "$log" ] || continue
      [[ $log != */lint.log ]] || { line+="; linting"; continue; }
      line+="; $(basename "$log" .log): $(awk '/^  Passed / { p++ } /^  Failed / { f++ } END { print p + 0 " passed" (f ? ", " f " FAILED" : "") }' "$log")"
    done
    [ -z "$line" ] || echo "   ${SECONDS}s ${line#;}"
  done
}

failures_in() { # result file: prints each failed test with its message and stack trace
  awk '/outcome="Failed"/ { if (match($0, /testName="[^"]*"/)) print "✗ " substr($0, RSTART + 10, RLENGTH - 11) }
    /<Message>/ { message = 1 } message { print "    " $0 } /<\/Message>/ { message = 0 }
    /<StackTrace>/ { lines = 3 } lines > 0 { print "    " $0; lines-- }' "$1" 2>/dev/null |
    sed -E 's/<[^>]*>//g; s/&quot;/"/g; s/&lt;/</g; s/&gt;/>/g; s/&#x[AD];/ /g; s/&amp;/\&/g' | cut -c1-600 | head -120
}

# Writes the duration of each test in seconds, the longest first.
list_durations() {
  cat "$results"/*.trx /dev/null | sed -nE 's/.*<UnitTestResult .* testName="MiniKube\.([^"]*)".* duration="([0-9]+):([0-9]+):([0-9.]+)".*/\2 \3 \4 \1/p' |
    sed 's/&quot;/"/g' | awk '{ seconds = $1 * 3600 + $2 * 60 + $3; sub(/^[^ ]+ [^ ]+ [^ ]+ /, ""); printf "%7.1f %.150s\n", seconds, $0 }' | sort -rn >"$results/durations"
}

count() { cat "${@:2}" /dev/null | grep -c "<UnitTestResult .*outcome=\"$1\""; } # outcome, result files

# Prints what is wrong with a run that has no failed test.
gaps_in() { # group, assemblies
  local assembly
  for assembly in "${@:2}"; do
    [[ $1 == *.* ]] || grep -qsiF "/${assembly##*/}\"" "$results/$1.trx" || echo "✗ $1: ${assembly##*/} ran no tests"
  done
  ! grep 'Skipping test case' "$results/$1.log" || echo "✗ $1: cases of a theory have the same name"
}

# The name of a test is looked up roughly, so it is enough if one of its groups has run a test.
report_unmatched_names() {
  local name
  [[ ! -e $results/build.failed && ! -e $results/install.failed ]] || return 0
  while read -r name; do
    grep -qs '<UnitTestResult ' "$results"/*."$name".trx /dev/null || echo "✗ no test has \"$name\" in its name" | tee "$results/$name.failed"
  done < <(awk '$2 ~ /\./ { sub(/^[^.]*\./, "", $2); print $2 }' "$results/plan" | sort -u)
}

coverage_collector() { dotnet msbuild "$(project_file "$1")" -getProperty:TraceDataCollectorDirectoryPath; } # project

report_coverage() {
  dotnet tool restore >/dev/null &&
    dotnet reportgenerator "-reports:$results/*/*.cobertura.xml" -targetdir:artifacts/coverage '-reporttypes:Html;TextSummary' \
      "-filefilters:+$PWD/src/*" -verbosity:Error &&
    step "coverage: artifacts/coverage/index.html" "$(grep -E '^(mk|MiniKube).*%' artifacts/coverage/Summary.txt | awk '{ printf "   %-36s %6s\n", $1, $2 }')"
}
