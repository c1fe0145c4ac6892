#!/usr/bin/env bash
# shellcheck disable=SC2154 # The variables are those of `build`, which sources this file.
# The Debian package. It depends on no package with a service, so installing it starts nothing.

maintainer="${DEBFULLNAME:-MiniKube developers} <${DEBEMAIL:-root@localhost}>"

link() { # target, path
  mkdir -p "$(dirname "$2")"
  ln -s "$1" "$2"
}

deb_control() { # Debian architecture, size in KiB
  local libraries="libc6 (>= 2.27), libgcc-s1, libstdc++6"
  ! is_native || libraries="libc6 (>= $(oldest_glibc "${1/amd64/x64}"))"
  cat <<END
Package: $name
Version: $version
Architecture: $1
Maintainer: $maintainer
Installed-Size: $2
Depends: $libraries, libssl3 | libssl3t64, ca-certificates, tzdata
Section: admin
Priority: optional
Description: $summary
 MiniKube runs a replicated store, API servers, schedulers, controller managers
 and nodes on one machine or several, for use with the real kubectl.
 .
 The package needs no installed .NET and starts no service. "sudo mk up",
 "sudo mk init" and "sudo mk join" install the other programs that a cluster
 needs, and start it.
END
}

# Different files get a different folder to run from, even if the version is the same.
add_maintainer_scripts() { # tree
  local build script
  build=$(grep -E " usr/lib/$name/(lib|dotnet)/" "$1/DEBIAN/md5sums" | sha256sum | cut -c1-12)
  ln -sfn "builds/$build/lib/mk" "$1/usr/lib/$name/mk"
  for script in preinst postinst prerm postrm; do
    sed "s/@BUILD@/$build/" "$here/maintainer-script" | install /dev/stdin "$1/DEBIAN/$script"
  done
}

build_deb() { # architecture, folder
  local architecture=${1/x64/amd64} tree=$work/deb-$1 compression=(-Zxz)
  local file=$work/${name}_${version}_$architecture.deb share=$tree/usr/share notices=dotnet/shared
  ! is_native || notices=licenses
  mkdir -p "$tree"/{DEBIAN,usr/lib}
  cp -al "$2" "$tree/usr/lib/$name"
  link "../lib/$name/mk" "$tree/usr/bin/mk"
  link "../../../lib/$name/alerts" "$share/doc/$name/alerts"
  link "../../../lib/$name/examples" "$share/doc/$name/examples"
  link "../../../lib/$name/docs" "$share/doc/$name/docs"
  link "../../../lib/$name/CHANGELOG.md" "$share/doc/$name/CHANGELOG.md"
  install -D -m 644 "$2/completions/mk.bash" "$share/bash-completion/completions/mk"
  install -D -m 644 "$2/completions/_mk" "$share/zsh/vendor-completions/_mk"
  install -D -m 644 "$2/completions/mk.fish" "$share/fish/vendor_completions.d/mk.fish"
  printf '%s\n' "This package states no licence for MiniKube. The libraries that it contains have their own terms." \
    "Those of the .NET runtime are in the folders below /usr/lib/$name/$notices." >"$share/doc/$name/copyright"
  printf '%s (%s) unstable; urgency=medium\n\n  * Built from commit %s.\n\n -- %s  %s\n' "$name" "$version" \
    "$(cat "$root/artifacts/bundle/mk.commit" 2>/dev/null || echo unknown)" "$maintainer" "$(date -R)" | gzip -9n >"$share/doc/$name/changelog.gz"
  (cd "$tree" && find usr -type f -exec md5sum {} + | sort -k 2 >DEBIAN/md5sums)
  add_maintainer_scripts "$tree"
  deb_control "$architecture" "$(du -sk --apparent-size "$tree/usr" | cut -f1)" >"$tree/DEBIAN/control"
  chmod -R g-s "$tree"
  [ -z "$quick" ] || compression=(-Zzstd -z1)
  quietly dpkg-deb --root-owner-group "${compression[@]}" --build "$tree" "$file"
  deliver "$file"
}
