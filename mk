#!/usr/bin/env bash
# Builds what has changed, then runs a command. `./mk --help` lists the commands. Those that need the source tree (test, bench, simulate, fuzz, compare,
# package, docs) are handled here. MK_NO_BUILD=1 skips the build. MK_BUNDLE=FOLDER runs other executables, such as artifacts/native/linux-x64.
set -euo pipefail
here=$(cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")" && pwd)
bundle=$here/artifacts/bundle
stamp=$bundle/.built-$OSTYPE-$HOSTTYPE

say() { printf '%s\n' "$*" >&2; }

# shellcheck source=deploy/bundle/find-dotnet
. "$here/deploy/bundle/find-dotnet"
# shellcheck source=deploy/bundle/as-user
. "$here/deploy/bundle/as-user"

require_dotnet() {
  use_dotnet sdk && return
  say "error: the .NET 11 SDK is required, but it was not found in DOTNET_ROOT, on the PATH or in ~/.dotnet"
  exit 1
}

# True if the command may be meant for a simulated cluster. The executable decides, and says so if there is a real one too.
is_simulated() { # arguments of mk
  local word previous='' state=${MK_STATE:-${XDG_STATE_HOME:-${HOME:-}/.local/state}/mk}
  for word; do
    case $word in --simulated | --simulated=true) return 0 ;; --simulated=false) return 1 ;; --state=*) state=${word#*=} ;; esac
    [ "$previous" != --state ] || state=$word
    previous=$word
  done
  grep -qs '"layout": "simulated"' -- "$state/cluster.json"
}

require_root() { # arguments of mk
  [ "$EUID" != 0 ] || return 0
  case " $* " in *" --help "* | *" -h "*) return ;; esac
  ! is_simulated "$@" || return 0
  say "error: this command needs root; run it with sudo: sudo $(printf '%q ' "$0" "$@" | sed 's/ $//')"
  [ "$1" != up ] || say "For a cluster with simulated nodes, which needs no root, run: $(printf %q "$0") up --simulated"
  exit 1
}

run() { # command: the last one of this script, which may build as root
  is_users_tree || exec "$@"
  trap restore_owner EXIT
  HOME=~root MK_BUILD_AS_ROOT=1 "$@"
  exit
}

is_stale() {
  [ -f "$stamp" ] || return 0
  [ -n "$(find "$here/src" "$here/protos" "$here/deploy/bundle" "$here/deploy/manifests" "$here"/Directory.* "$here/global.json" "$here/VERSION" \
      -newer "$stamp" \( -name '*.cs' -o -name '*.csproj' -o -name '*.proto' -o -name '*.props' -o -name '*.targets' -o -name '*.yaml' -o -name '*.txt' -o -name '*.awk' -o -name '*sh' -o -name 'global.json' -o -name VERSION -o -path '*/Page/*' \) -print -quit)" ]
}

compile() {
  require_dotnet
  say "… build            compiling the executables (about two minutes the first time)"
  local begin=$SECONDS log=$here/artifacts/bundle-build.log
  as_user mkdir -p "$here/artifacts"
  as_user touch "$log"
  if ! as_user "$here/deploy/bundle/publish" >"$log" 2>&1; then
    grep -E 'error|Error' "$log" | sort -u | head -20 >&2 || true
    say "error: the build failed; see $log"
    exit 1
  fi
  as_user touch "$stamp"
  say "✓ build            done ($((SECONDS - begin))s)"
}

build() {
  [ -z "${MK_NO_BUILD:-}" ] || return 0
  ! is_stale || compile
  "$here/deploy/bundle/record-commit" "$bundle"
}

run_tool() { # project folder, program, arguments
  local project=$1 program=$2
  shift 2
  require_dotnet
  as_user dotnet build "$here/tests/$project" -c Release -v quiet -nologo -clp:ErrorsOnly >&2
  run "$here/artifacts/bin/$program" "$@"
}

case "$*" in "help test" | "help package" | "help bench" | "help simulate" | "help fuzz" | "help compare" | "help docs") set -- "$2" --help ;; esac
if grep -qxF -e "${1:-}" -e "${1:-} ${2:-}" "$here/deploy/bundle/root-commands.txt"; then require_root "$@"; fi
case "${1:-}" in
  test)
    require_dotnet
    run "$here/tests/run" "${@:2}"
    ;;
  package)
    require_dotnet
    as_user "$here/deploy/packages/build" "${@:2}"
    exit
    ;;
  docs)
    as_user "$here/deploy/site/build" "${@:2}"
    exit
    ;;
  bench)
    case "${2:-}" in apiserver | cluster | scale | scheduler | store | testing | waits) build ;; esac
    case "${2:-}" in cluster | waits) [ "$EUID" != 0 ] || "$here/tests/Runner/install" /var/cache/mk-lab/bin EndToEnd Machines >&2 ;; esac
    run_tool Benchmarks Benchmarks/release/mk-bench "${@:2}"
    ;;
  simulate) run_tool Simulation Simulation.Tests/release/MiniKube.Simulation.Tests "${@:2}" ;;
  fuzz) run_tool Fuzzing Fuzzing.Tests/release/MiniKube.Fuzzing.Tests "${@:2}" ;;
  compare)
    [ "${2:-}" != all ] || exec "$here/tests/Twins/record-all" "${@:3}"
    case "${2:-}" in scheduler | controllers | kubelet | dns | proxy) build ;; esac
    case "${2:-}" in scheduler | controllers | kubelet | dns | proxy | release) run_tool Twins Twins.Tests/release/MiniKube.Twins.Tests "${@:2}" ;; esac
    run_tool Integration Integration.Tests/release/MiniKube.Integration.Tests "${@:2}"
    ;;
esac
[ -n "${MK_BUNDLE:-}" ] || build
use_dotnet shared/Microsoft.AspNetCore.App || true
exec "${MK_BUNDLE:-$bundle}/mk" "$@"
