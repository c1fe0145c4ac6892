#!/usr/bin/env bash
# Turns the arguments of `./mk test` into a plan: one line "order group project[,project]... [filter]" for each run of `dotnet test`.
# Groups start in this order. Those of the order cluster-N run a whole cluster with real nodes, and take turns. The others start beside them.
# The filters of a project complement each other, so every test is in exactly one group of `./mk test` or `./mk test release`.

root_projects='Privileged|Integration|EndToEnd'
default_parts=(quick clusters privileged integration e2e)
long_parts=(seeds etcd packages machines)
# shellcheck disable=SC2034 # `run` and `release` use these.
loaded_parts=(clusters integration e2e) native_parts=(surfaces testing search formats packages)

unit_projects() { basename -a -s .Tests tests/Unit/*.Tests | paste -sd,; }

project_file() { compgen -G "tests/$1/$1.Tests.csproj" || compgen -G "tests/Unit/$1.Tests/*.csproj"; }

# Prints the project of each path in standard input.
projects_of_paths() { sed -E 's,^(.*/)?tests/(Unit/)?,,; s,/.*,,; s,\.Tests$,,' | sort -u; }

any_of() { printf 'FullyQualifiedName~%s\n' "$@" | paste -sd'|'; } # parts of names: prints a filter

none_of() { printf 'FullyQualifiedName!~%s\n' "$@" | paste -sd'&'; }

# One run of several projects saves three seconds of CPU time for each of them.
plan_part() { # name of a part, in lower case
  local part others
  case $1 in
    quick) echo "3 Quick $(unit_projects),Architecture,Twins,Simulation,Fuzzing" ;;
    unit) echo "3 Unit $(unit_projects)" ;;
    architecture) echo "3 Architecture Architecture" ;;
    twins) echo "3 Twins Twins" ;;
    clusters) echo "4 Clusters Clusters Part!=long" ;;
    own-controllers) echo "4 OwnControllers Clusters Part=long" ;;
    testing)
      echo "3 Testing Testing,Clusters Part!=long&FullyQualifiedName!~MiniKube.Store."
      [ "$EUID" != 0 ] || echo "4 Privileged-Testing Privileged FullyQualifiedName~MiniKube.Testing."
      ;;
    e2e | endtoend)
      # A machine has room for one cluster of `mk up`, so the first group has all tests that need one.
      others=(.SimulatedTests. .WrapperTests. .ExploreActionTests. .RehearsalTests. .ConsoleDrawingTests. .ConsoleListTests. .ConsolePastTests.)
      echo "cluster-1 EndToEnd EndToEnd Part!=long&$(none_of Compose OperatorSearchTests. "${others[@]}")"
      echo "5 EndToEnd-Others EndToEnd $(any_of "${others[@]}")"
      echo "cluster-2 Compose EndToEnd Part!=long&FullyQualifiedName~Compose"
      plan_part search
      ;;
    long) for part in "${long_parts[@]}"; do plan_part "$part"; done ;;
    search) echo "4 EndToEnd-Search EndToEnd FullyQualifiedName~OperatorSearchTests." ;;
    machines)
      echo "cluster-3 Machines-Four EndToEnd Part=long&FullyQualifiedName~.MachinesTests.Four_"
      plan_part one-machine
      ;;
    one-machine) echo "cluster-4 Machines-One EndToEnd Part=long&FullyQualifiedName~.MachinesTests.&FullyQualifiedName!~.MachinesTests.Four_" ;;
    guest) [ -n "${native:-}" ] && echo "cluster-5 Guest EndToEnd FullyQualifiedName~.GuestTests." ;;
    packages) echo "4 Packages EndToEnd $(group_filter Packages)" ;;
    etcd) echo "3 Etcd Integration Part=long" ;;
    seeds) printf '%s\n' "7 Seeds-Fuzzing Fuzzing Budget=Seeds" "background Seeds-Simulation Simulation Budget=Seeds" ;;
    surfaces)
      echo "3 Surfaces Architecture,Mk $(any_of SurfaceTests. .HandoverTests. .CompletionTests.)"
      [ -z "${native:-}" ] || echo "3 Integration-Forms Integration Form=Native"
      ;;
    formats)
      echo "3 Integration-Formats Integration ($(any_of .Formats. .Answers. .Tests.ApiServer. .Tests.Store.))&FullyQualifiedName!~RealEtcd&FullyQualifiedName!~EtcdctlCheck"
      ;;
    integration)
      echo "2 Integration Integration Part!=long&FullyQualifiedName!~Chaos"
      echo "5 Chaos Integration Part!=long&FullyQualifiedName~Chaos"
      ;;
    privileged) echo "6 Privileged Privileged" ;;
    fuzzing) echo "3 Fuzzing Fuzzing"; plan_part seeds | grep Fuzzing ;;
    simulation) echo "3 Simulation Simulation"; plan_part seeds | grep Simulation ;;
    lint) echo lint ;;
    *) return 1 ;;
  esac
}

plan_project() { # Scheduler, scheduler.tests or tests/Unit/Scheduler.Tests
  local name
  name=$(projects_of_paths <<<"$1")
  name=${name,,}
  plan_part "${name%.tests}" && return
  name=$(unit_projects | tr , '\n' | grep -ixF -- "${name%.tests}") && echo "3 $name $name"
}

# The group of `plan_part` that the tests of a source file belong to. It decides what is prepared for them.
group_of_file() {
  case $1 in
    tests/EndToEnd/Compose*) echo Compose ;;
    tests/EndToEnd/MachinesTests*) echo Machines ;;
    tests/EndToEnd/GuestTests*) echo Guest ;;
    tests/EndToEnd/*) if grep -qF '[Trait("Part", "long")]' "$1"; then echo Packages; else echo EndToEnd; fi ;;
    *) projects_of_paths <<<"$1" ;;
  esac
}

# A name can match tests of several groups of a project. Each group must then take only its own.
group_filter() {
  case $1 in
    EndToEnd) echo 'Part!=long&FullyQualifiedName!~Compose' ;;
    Compose) echo 'FullyQualifiedName~Compose' ;;
    Machines) echo 'FullyQualifiedName~.MachinesTests.' ;;
    Guest) echo 'FullyQualifiedName~.GuestTests.' ;;
    Packages) echo "Part=long&$(none_of .MachinesTests. .GuestTests.)" ;;
  esac
}

# Finds tests in the source, so that only their projects are built.
plan_tests() { # a part of the name of a class or method, or a full name as a failure prints it
  local name=${1%%(*} file project filter
  [[ $name =~ ^[[:alnum:]_.]*[[:alnum:]_]$ ]] || return 1
  while read -r file; do
    project=$(projects_of_paths <<<"$file")
    [[ $file == "$(dirname "$(project_file "$project")")"/* ]] || continue
    filter=$(group_filter "$(group_of_file "$file")")
    echo "1 $(group_of_file "$file").$name $project ${filter:+$filter&}FullyQualifiedName~$name"
    ! grep -qE '^ *\[Trait\("Budget"' "$file" || echo "7 Seeds-$project.$name $project Budget=Seeds&FullyQualifiedName~$name"
  done < <(grep -rliP --include='*.cs' "^\s*public (.*class (?=\w*Tests\b)|(async )?(Task|void) (?=\w*_))\w*${name##*.}" tests) | sort -u | grep .
}

plan() { # arguments of ./mk test
  local word
  for word; do
    case $word in
      release | power-cuts | cloud | upgrade | sick-disks | remedies | breakages | coverage | native | load)
        echo "error: $word must come first; see ./mk test --help" >&2; return 1 ;;
      guest) plan_part guest || { echo "error: only the native executable is quick enough for the guest; run: sudo ./mk test native guest" >&2; return 1; } ;;
      *.cs) word=$(basename "$word"); plan_tests "${word%%.*}" ;;
      *) plan_project "$word" || plan_tests "$word" ;;
    esac || { echo "error: \"$word\" is not a part, a project or the name of a test; see ./mk test --help" >&2; return 1; }
  done
}

planned_projects() { awk 'NF > 1 { gsub(",", "\n", $3); print $3 }' "${results:?}/plan" | sort -u; }

planned_groups() { awk 'NF > 1 { sub(/[.-].*/, "", $2); print $2 }' "$results/plan" | sort -u; }

has_project() { grep -qxE "$1" <<<"$(planned_projects)"; }

has_group() { grep -qE "^\S+ ($1)[. ]" "$results/plan"; }

has_lint() { grep -qx lint "$results/plan"; }

needs_root() { has_project "$root_projects"; }

parts_left_out() { # parts: prints those that the plan does not have completely
  local part left=()
  for part; do ! grep -qvxFf "$results/plan" <<<"$(plan_part "$part")" || left+=("$part"); done
  echo "${left[*]}"
}

# Says which tests the plan does not have, and the commands that run them.
left_out() {
  local parts
  [ -z "${native:-}" ] || { echo "Left out: the tests of the ordinary form; run: sudo .ci/run"; return; }
  [ -z "${loaded:-}" ] || return 0
  parts=$(parts_left_out "${default_parts[@]}")
  [ -z "$parts" ] || echo "Left out, wholly or in part: ${parts// /, }; run: sudo ./mk test"
  parts=$(parts_left_out "${long_parts[@]}")
  [ -z "$parts" ] || echo "Left out: ${parts// /, }; run: sudo ./mk test long"
  echo "Left out: heavy load, the native executable, the upgrade and power cuts; run: sudo ./mk test release"
  has_lint && [ -z "${changed:-}" ] || echo "Left out: the linters${changed:+ on unchanged files}; run: ./mk test lint"
}
