#!/usr/bin/env bash
# Installs, downloads and builds what the plan needs.

install_packages() { # those who need them, as the last column of packages.txt names them
  local wanted=() file package users user
  while read -r file package _ users; do
    [[ $file == /* ]] || continue
    # A program may be anywhere on the PATH. A CNI plugin must be in its folder.
    if [ -e "$file" ] || { [[ $file != /usr/lib/* ]] && command -v "${file##*/}" >/dev/null; }; then continue; fi
    for user; do [[ ,$users, != *,$user,* || " ${wanted[*]} " == *" $package "* ]] || wanted+=("$package"); done
  done <src/Machinery/Cluster/Packages/packages.txt
  [ ${#wanted[@]} -gt 0 ] || return 0
  if [ "$EUID" != 0 ] || ! command -v apt-get >/dev/null; then
    echo "error: these tests need programs that are missing; on Debian, install them with: sudo apt-get install ${wanted[*]}"
    return 1
  fi
  step "installing ${wanted[*]}"
  mkdir -p artifacts
  { apt-get update -qq && DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends "${wanted[@]}"; } \
    >artifacts/packages.log 2>&1 </dev/null || { tail -20 artifacts/packages.log; return 1; }
}

# Runs while the build has the processors. If the download for an image fails, its test tries again. That of Pepr has no network.
fetch_programs() {
  local users
  mapfile -t users < <(planned_projects; ! has_lint || echo Lint; ! has_group Compose || echo Compose)
  install_packages "${users[@]}" || return 1
  ! has_project EndToEnd || tests/EndToEnd/Stock/kubectl "${programs:?}" || return 1
  ! has_group EndToEnd || tests/EndToEnd/Stock/containerd "$programs/cdi" || return 1
  ! has_group EndToEnd || { nice tests/EndToEnd/Pepr/build || nice tests/EndToEnd/Pepr/build; } >artifacts/pepr.log 2>&1 &
  ! has_group 'Packages|Machines' || nice tests/EndToEnd/Machines/rootfs >artifacts/stock.log 2>&1 &
  ! has_group Compose || nice deploy/images/base rootfs >artifacts/image.log 2>&1 &
}

compile() { # project or solution, options
  # The compiler runs for minutes. By default it starts with a small heap, and spends a sixth of its time collecting it.
  DOTNET_GCDynamicAdaptationMode=0 DOTNET_gcConcurrent=0 DOTNET_GCgen0size=4000000 \
    dotnet build "$@" -c Release -v minimal -nologo -p:RestoreLockedMode=true >artifacts/build.log 2>&1 && return
  grep -E 'error' artifacts/build.log | sed 's/ \[[^[]*$//' | sort -u | head -40
  ! grep -q NU1004 artifacts/build.log || echo "A lock file is out of date. Run \`dotnet restore\`, and commit the changes."
  echo "error: the build failed; see artifacts/build.log"
  return 1
}

needs_bundle() { [ -n "${native:-}" ] || has_project 'Integration|EndToEnd'; }

# The analyzers are a part of linting, so that builds every project. The bundle has the executables in machine code. As a part of the solution it is
# made while the tests are compiled.
projects_to_build() {
  local project
  ! needs_bundle || echo deploy/bundle/Bundle.csproj
  if has_lint; then grep -o '[^"]*\.csproj' MiniKube.sln | sed 's,\\,/,g'; return; fi
  for project in $(planned_projects); do project_file "$project"; done
}

build() {
  # The native build skips the analyzers. Running them here would rebuild every assembly, and therefore the executable.
  [ -z "${native:-}" ] || has_lint || local -x RunAnalyzers=false
  { echo '<Solution>'; projects_to_build | sed 's,.*,<Project Path="../&" />,'; echo '</Solution>'; } >artifacts/planned.slnx
  compile tests/Lint &&
    compile artifacts/planned.slnx "-p:CustomAfterMicrosoftCommonTargets=$PWD/tests/Lint/FewerAnalyzers.targets" \
      -p:ShouldUnsetParentConfigurationAndPlatform=false &&
    { ! needs_bundle || share_bundle; }
}

# `mk up`, the containers and all tests use the bundle. This saves the tests a seventh of their CPU time.
share_bundle() {
  local library copy
  touch "artifacts/bundle/.built-$OSTYPE-$HOSTTYPE" # so that `mk` does not build it again
  ./mk --version >/dev/null || return 1
  for library in artifacts/bundle/*.dll; do
    for copy in artifacts/bin/*.Tests/release/"${library##*/}"; do [ ! -e "$copy" ] || cp "$library" "$copy"; done
  done
}

architecture=x64
[ "$HOSTTYPE" != aarch64 ] || architecture=arm64

# For `./mk test native`: compiles the executable, and makes the tests start it.
use_native() { # the process that installs packages, as the linker may need apt too
  [ -n "${native:-}" ] || return 0
  tail --pid="$1" -f /dev/null
  deploy/native/publish $architecture || return 1
  export MK_BUNDLE=$PWD/artifacts/native/linux-$architecture
  export MK_TESTING_HOST=$MK_BUNDLE/mk-testing-host
  if has_group 'Packages|Machines' && [ -z "${MK_PACKAGES:-}" ]; then
    step "packaging"
    DPKG_DEB_COMPRESSOR_LEVEL=0 ./mk package --arch $architecture --output "${packages:?}" >/dev/null && export MK_PACKAGES=$packages
  fi
}

# Builds our own packages into a folder, once for all groups that install them.
build_packages() ( # folder
  mk=$PWD/mk
  cd "$1" && exec 9<. && flock 9 || exit 1
  compgen -G '*.nupkg' >/dev/null || timeout 1200 "$mk" package tarball deb tool --arch $architecture --quick --output . 9<&-
)
