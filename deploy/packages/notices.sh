#!/usr/bin/env bash
# The licences of .NET and of the libraries that a package contains.

package_cache=${NUGET_PACKAGES:-~/.nuget/packages}

add_dotnet_notices() { # runtime pack, folder
  find "$1" -maxdepth 1 \( -iname 'LICENSE.TXT' -o -iname 'THIRD-PARTY-NOTICES.TXT' \) -exec install -Dm644 -t "$2" {} +
  package_cache=$1/../..
}

libraries_of() { sed -n 's/^ *"path": "\(.*\)",$/\1/p' "$1"; } # deps.json

nuspec_value() { sed -n "s,.*<$1\( [^>]*\)\?>\([^<]*\)</$1>.*,\2,p" "$2"; } # element, file

# Names each library in standard input with its copyright, and adds the texts of their licences.
add_notices() { # folder
  local path nuspec license holder
  mkdir -p "$1"
  echo "The programs contain .NET and the libraries below. The texts of the licences are in this folder." >"$1/NOTICES.txt"
  while read -r path; do
    nuspec=$package_cache/$path/${path%/*}.nuspec
    license=$(nuspec_value license "$nuspec")
    holder=$(nuspec_value copyright "$nuspec")
    cp "${root:?}/deploy/packages/licenses/$license.txt" "$1" ||
      { echo "error: the licence of $path is not in deploy/packages/licenses" >&2; return 1; }
    printf '\n%s %s, under %s\n%s\n' "$(nuspec_value id "$nuspec")" "${path#*/}" "$license" \
      "${holder:-By $(nuspec_value authors "$nuspec")}" >>"$1/NOTICES.txt"
    find "$package_cache/$path" -maxdepth 1 \( -iname 'LICENSE*' -o -iname '*NOTICE*' \) -exec install -Dm644 -t "$1/${path%/*}" {} +
  done
}
