#!/usr/bin/env bash
# shellcheck disable=SC2154 # The variables are those of `build`, which sources this file.
# What the packages take from the native executable, which deploy/native builds.

native_folder() { echo "$root/artifacts/native/linux-$1"; } # architecture

# Prints the architectures that the chosen packages need an executable for.
native_architectures() {
  is_native || return 0
  {
    if wanted executable || wanted tarball || wanted deb; then printf '%s\n' "${architectures[@]}"; fi
    if wanted testing; then printf '%s\n' "${runtimes[@]}" | sed -n 's/^linux-//p'; fi
  } | sort -ru
}

# It depends on the C library that the executable was linked with.
oldest_glibc() { # architecture
  "$("$root/deploy/native/linker" "$1")readelf" --version-info "$(native_folder "$1")/mk" | grep -oP 'GLIBC_\K[0-9.]+' | sort -V | tail -1
}

add_native_notices() { # architecture, folder
  cp -rT "$root/artifacts/obj/Executable/release_linux-$1/native/licenses" "$2"
}

stage_native() { # architecture, folder
  mkdir "$2"
  cp -r "$(native_folder "$1")" "$2/lib"
  ln -s lib/mk "$2/mk"
  add_native_notices "$1" "$2/licenses"
  add_texts "$2"
  set_modes "$2"
}

build_executable() { # architecture
  install "$(native_folder "$1")/mk" "$work/mk-linux-$1"
  deliver "$work/mk-linux-$1"
}
