#!/usr/bin/env bash
# Turns the arguments of `./mk test` into a plan: one line "order group project[,project]... [filter]" for each run of `dotnet test`.
# Order 0 runs first and alone. Then come the groups that often wait, and last those that only compute, so that no processor is idle at the end.

root_projects='Privileged|Integration|EndToEnd'

# Testing takes longest, so it starts first.
unit_projects() { { echo Testing; basename -a -s .Tests tests/Unit/*.Tests | grep -vx Testing; } | paste -sd,; }

project_file() { compgen -G "tests/$1/$1.Tests.csproj" || compgen -G "tests/Unit/$1.Tests/*.csproj"; }

# Prints the project of each path in standard input.
projects_of_paths() { sed -E 's,^(.*/)?tests/(Unit/)?,,; s,/.*,,; s,\.Tests$,,' | sort -u; }

any_of() { printf 'FullyQualifiedName~%s\n' "$@" | paste -sd'|'; } # parts of names: prints a filter

# One run of several projects saves three seconds of CPU time for each of them.
plan_part() { # name of a part, in lower case
  case $1 in
    quick) echo "0 Quick $(unit_projects),Architecture,Simulation,Fuzzing" ;;
    unit) echo "0 Unit $(unit_projects)" ;;
    architecture) echo "0 Architecture Architecture" ;;
    e2e | endtoend)
      echo "1 EndToEnd EndToEnd FullyQualifiedName!~Compose&FullyQualifiedName!~StockMachine&FullyQualifiedName!~PackageTests.&FullyQualifiedName!~.MachinesTests."
      plan_part machines
      plan_part packages
      echo "4 Compose EndToEnd FullyQualifiedName~Compose"
      ;;
    search) echo "1 EndToEnd-Search EndToEnd FullyQualifiedName~.OperatorSearchTests." ;;
    machines) echo "2 Machines EndToEnd FullyQualifiedName~.MachinesTests." ;;
    packages) echo "3 Packages EndToEnd FullyQualifiedName~StockMachine|FullyQualifiedName~PackageTests." ;;
    surfaces)
      echo "0 Surfaces Architecture,Mk $(any_of SurfaceTests. .HandoverTests. .CompletionTests.)"
      [ -z "${native:-}" ] || echo "0 Integration-Forms Integration Form=Native"
      ;;
    formats)
      echo "3 Integration-Formats Integration ($(any_of .Formats. .Answers. .Tests.ApiServer. .Tests.Store.))&FullyQualifiedName!~RealEtcd&FullyQualifiedName!~EtcdctlCheck"
      ;;
    integration) printf '%s\n' "3 Integration Integration FullyQualifiedName!~Chaos" "5 Chaos Integration FullyQualifiedName~Chaos" ;;
    privileged) echo "6 Privileged Privileged" ;;
    fuzzing) echo "7 Fuzzing Fuzzing" ;;
    simulation) echo "background Simulation Simulation" ;;
    lint) echo lint ;;
    *) return 1 ;;
  esac
}

plan_project() { # Scheduler, scheduler.tests or tests/Unit/Scheduler.Tests
  local name
  name=$(projects_of_paths <<<"$1")
  name=${name,,}
  plan_part "${name%.tests}" && return
  name=$(unit_projects | tr , '\n' | grep -ixF -- "${name%.tests}") && echo "0 $name $name"
}

# The group of `plan_part` that the tests of a source file belong to. It decides what is prepared for them.
group_of_file() {
  case $1 in
    tests/EndToEnd/Compose*) echo Compose ;;
    tests/EndToEnd/MachinesTests*) echo Machines ;;
    tests/EndToEnd/StockMachine* | tests/EndToEnd/*PackageTests*) echo Packages ;;
    *) projects_of_paths <<<"$1" ;;
  esac
}

# Finds tests in the source, so that only their projects are built.
plan_tests() { # a part of the name of a class or method, or a full name as a failure prints it
  local name=${1%%(*} file project filter
  [[ $name =~ ^[[:alnum:]_.]*[[:alnum:]_]$ ]] || return 1
  while read -r file; do
    project=$(projects_of_paths <<<"$file")
    [[ $file == "$(dirname "$(project_file "$project")")"/* ]] || continue
    filter=$(plan_part e2e | awk -v group="$(group_of_file "$file")" '$2 == group { print "(" $4 ")&" }')
    echo "1 $(group_of_file "$file").$name $project ${filter}FullyQualifiedName~$name"
  done < <(grep -rliP --include='*.cs' "^\s*public (.*class (?=\w*Tests\b)|(async )?(Task|void) (?=\w*_))\w*${name##*.}" tests) | sort -u | grep .
}

plan() { # arguments of ./mk test
  local word
  for word; do
    case $word in
      power-cuts | coverage | native) echo "error: $word must come first; see ./mk test --help" >&2; return 1 ;;
      *.cs) word=$(basename "$word"); plan_tests "${word%%.*}" ;;
      *) plan_project "$word" || plan_tests "$word" ;;
    esac || { echo "error: \"$word\" is not a part, a project or the name of a test; see ./mk test --help" >&2; return 1; }
  done
}

planned_projects() { awk 'NF > 1 { gsub(",", "\n", $3); print $3 }' "${results:?}/plan" | sort -u; }

has_project() { grep -qxE "$1" <<<"$(planned_projects)"; }

has_group() { grep -qE "^\w+ ($1)[. ]" "$results/plan"; }

has_lint() { grep -qx lint "$results/plan"; }

needs_root() { has_project "$root_projects"; }
