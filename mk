#!/usr/bin/env bash
# Builds what has changed, then runs a command. `./mk --help` lists the commands. Those that need the source tree (test, bench, simulate, fuzz, compare)
# are handled here. MK_NO_BUILD=1 skips the build.
set -euo pipefail
here=$(cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")" && pwd)
bundle=$here/artifacts/bundle
stamp=$bundle/.built-$OSTYPE-$HOSTTYPE

say() { printf '%s\n' "$*" >&2; }

require_dotnet() {
  command -v dotnet >/dev/null && return
  say "error: the .NET 10 SDK is required, but 'dotnet' was not found on the PATH"
  exit 1
}

is_stale() {
  [ -f "$stamp" ] || return 0
  [ -n "$(find "$here/src" "$here/protos" "$here/deploy/bundle" "$here/deploy/manifests" "$here"/Directory.*.props "$here/global.json" \
      -newer "$stamp" \( -name '*.cs' -o -name '*.csproj' -o -name '*.proto' -o -name '*.props' -o -name '*.yaml' -o -name '*.awk' -o -name 'global.json' -o -path '*/Page/*' \) -print -quit)" ]
}

build() {
  if [ -n "${MK_NO_BUILD:-}" ] || ! is_stale; then return; fi
  require_dotnet
  say "… build            compiling the executables (about two minutes the first time)"
  local begin=$SECONDS log=$here/artifacts/bundle-build.log
  mkdir -p "$here/artifacts"
  # Analyzers are left to `./mk test`. The tools of the SDK would spend much of their short lives optimizing themselves.
  if ! RunAnalyzers=${RunAnalyzers:-false} DOTNET_TieredPGO=0 DOTNET_TC_CallCountThreshold=400 DOTNET_EnableWriteXorExecute=0 \
      dotnet publish "$here/deploy/bundle/Bundle.csproj" -c Release -v minimal -nologo >"$log" 2>&1; then
    grep -E 'error|Error' "$log" | sort -u | head -20 >&2
    say "error: the build failed; see $log"
    exit 1
  fi
  touch "$stamp"
  say "✓ build            done ($((SECONDS - begin))s)"
}

run_tool() { # project folder, program, arguments
  local project=$1 program=$2
  shift 2
  require_dotnet
  dotnet build "$here/tests/$project" -c Release -v quiet -nologo -clp:ErrorsOnly >&2
  exec "$here/artifacts/bin/$program" "$@"
}

case "${1:-}" in
  test) exec "$here/tests/run" "${@:2}" ;;
  bench)
    case "${2:-}" in apiserver | cluster | store) build ;; esac
    run_tool Benchmarks Benchmarks/release/mk-bench "${@:2}"
    ;;
  simulate) run_tool Simulation Simulation.Tests/release/MiniKube.Simulation.Tests "${@:2}" ;;
  fuzz) run_tool Fuzzing Fuzzing.Tests/release/MiniKube.Fuzzing.Tests "${@:2}" ;;
  compare) run_tool Integration Integration.Tests/release/MiniKube.Integration.Tests "${@:2}" ;;
esac
build
exec "$bundle/mk" "$@"
