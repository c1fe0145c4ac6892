#!/usr/bin/env bash
# Installs, downloads and builds what the plan needs.

# Only the groups of `./mk test` are known to do without etcd.
may_need_etcd() { grep -E '^\S+ \S+ Integration\b' "${results:?}/plan" | grep -qvF 'Part!=long'; }

# Debian's Node.js is too old, so it is not installed for the user.
require_node() {
  command -v npm >/dev/null && [[ $(node --version) =~ ^v([0-9]+) ]] && ((BASH_REMATCH[1] >= 26)) && return
  echo "error: the end-to-end tests need Node.js 26 or newer, and npm. If sudo hides yours, run: sudo env \"PATH=\$PATH\" ./mk test"
  return 1
}

# Runs while the build has the processors. If the download for an image fails, its test tries again. That of Pepr has no network.
fetch_programs() {
  local users
  ! has_group EndToEnd || require_node || return 1
  mapfile -t users < <(planned_projects; ! has_lint || echo Lint; planned_groups; ! may_need_etcd || echo Etcd)
  tests/Runner/install "${programs:?}" "${users[@]}" || return 1
  ! has_group EndToEnd || tests/EndToEnd/Stock/containerd "$programs/cdi" || return 1
  ! has_group EndToEnd || { tests/EndToEnd/Pepr/build || tests/EndToEnd/Pepr/build; } >artifacts/pepr.log 2>&1 &
  ! has_group 'Packages|Machines(-\w+)?' || tests/EndToEnd/Machines/rootfs >artifacts/stock.log 2>&1 &
  ! has_group Guest || tests/EndToEnd/Guest/image >artifacts/guest.log 2>&1 &
  ! has_group Compose || deploy/images/base rootfs >artifacts/image.log 2>&1 &
}

# Under sudo, root would use its own NuGet packages, and so compile everything again.
as_builder() { MK_BUILD_AS_ROOT='' SUDO_UID=${sudo_user:?} as_user "$@"; } # command

# The compiler runs for minutes. By default it starts with a small heap, and spends a sixth of its time collecting it.
with_large_heap() { DOTNET_GCDynamicAdaptationMode=0 DOTNET_gcConcurrent=0 DOTNET_GCgen0size=4000000 "$@"; } # command

compile() { # project or solution, options
  with_large_heap as_builder dotnet build "$@" -v minimal -nologo -p:RestoreLockedMode=true >artifacts/build.log 2>&1 && return
  grep -E 'error' artifacts/build.log | sed 's/ \[[^[]*$//' | sort -u | head -40
  ! grep -q NU1004 artifacts/build.log || echo "A lock file is out of date. Run \`dotnet restore\`, and commit the changes."
  echo "error: the build failed; see artifacts/build.log"
  return 1
}

needs_bundle() { [ -n "${native:-}" ] || has_project 'Integration|EndToEnd' || has_group OwnControllers; }

# The bundle has the executables in machine code. As a part of the solution it is made while the tests are compiled.
projects_to_build() {
  local project
  ! needs_bundle || echo deploy/bundle/Bundle.csproj
  for project in $(planned_projects); do project_file "$project"; done
  has_lint || return 0
  echo tests/Lint/Lint.csproj
  if [ -n "${changed:-}" ]; then changed_files | projects_with; else solution_projects; fi
}

build() {
  { echo '<Solution>'; projects_to_build | sort -u | sed 's,.*,<Project Path="../&" />,'; echo '</Solution>'; } >artifacts/planned.slnx
  compile artifacts/planned.slnx -p:ShouldUnsetParentConfigurationAndPlatform=false && { ! needs_bundle || share_bundle; }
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
use_native() {
  [ -n "${native:-}" ] || return 0
  deploy/native/linker $architecture >/dev/null && as_builder deploy/native/publish $architecture || return 1
  export MK_BUNDLE=$PWD/artifacts/native/linux-$architecture
  export MK_TESTING_HOST=$MK_BUNDLE/mk-testing-host
  if has_group 'Packages|Guest|Machines(-\w+)?' && [ -z "${MK_PACKAGES:-}" ]; then
    step "packaging"
    chown "$sudo_user" "${packages:?}"
    DPKG_DEB_COMPRESSOR_LEVEL=0 as_builder ./mk package --arch $architecture --output "$packages" >/dev/null && export MK_PACKAGES=$packages
  fi
}

# Builds our own packages into a folder, once for all groups that install them.
build_packages() ( # folder
  mk=$PWD/mk
  cd "$1" && exec 9<. && flock 9 || exit 1
  compgen -G '*.nupkg' >/dev/null || timeout 1200 "$mk" package tarball deb tool --arch $architecture --quick --output . 9<&-
)
