#!/usr/bin/env bash
# Chooses what is linted. Sourced at the top of the repository.

solution_projects() { grep -o '[^"]*\.csproj' MiniKube.sln | sed 's,\\,/,g'; }

all_files() { find . \( -name .git -o -path ./artifacts -o -name node_modules -o -path ./.mk \) -prune -o -type f -printf '%P\n'; }

# The files that differ from main, including those that are not committed.
changed_files() {
  local git=(git -c safe.directory="$PWD" -c core.quotePath=false) base
  base=$({ "${git[@]}" merge-base HEAD origin/main || "${git[@]}" merge-base HEAD main || "${git[@]}" rev-parse HEAD; } 2>/dev/null) ||
    { echo "error: --changed needs git and a clone of the repository" >&2; return 1; }
  "${git[@]}" diff --name-only --diff-filter=d "$base" && "${git[@]}" ls-files --others --exclude-standard
}

# Prints the projects that have one of the files in standard input. A change of the rules concerns all projects.
projects_with() {
  local files project
  files=$(cat)
  for project in $(solution_projects) tests/Lint/Lint.csproj; do
    ! grep -qE "^(${project%/*}/.*\.cs(proj)?|\.editorconfig|Directory\.Build\.\w+|tests/Lint/Lint\.(props|targets))$" <<<"$files" || echo "$project"
  done
}

# Prints the files from standard input that are not exempt. A listed file that is gone from its place exempts those with its name.
not_exempt() {
  awk 'function name(path) { sub(/.*\//, "", path); return path }
    NR == FNR { listed[$0]; if ((getline line <$0) < 0) moved[name($0)]; close($0); next }
    !($0 in listed) && !(name($0) in moved)' tests/Lint/exempt.txt -
}

only_scripts() { xargs -rd '\n' awk '/^#!.*[\/ ](ba)?sh( |$)/ { print FILENAME } { nextfile }'; }
