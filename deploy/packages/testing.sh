#!/usr/bin/env bash
# shellcheck disable=SC2154 # The variables are those of `build`, which sources this file.
# The package MiniKube.Testing: the library, and a host for each runtime, which is native or has its own .NET.

library=$root/src/Testing/Library
host=mk-testing-host
host_build=$root/artifacts/bin/Host/release

# Large parts of .NET that ASP.NET Core and netstandard.dll refer to, for features that the host does not use.
unused_framework='^(Microsoft\.(AspNetCore\.(Mvc|Razor|Components|SignalR|Http\.Connections|DataProtection|Server\.(IIS|HttpSys))|JSInterop|CSharp)'
unused_framework+='|System\.(Data|Transactions|Xml|Private\.(Xml|DataContractSerialization)|Linq\.Parallel|Net\.(Mail|HttpListener|WebClient))'
unused_framework+='|System\.Security\.Cryptography\.(Pkcs|Xml))'

# The host takes no backups and has no images or container runtime, so it never loads the libraries for these.
# Nothing loads System.Interactive, which comes with FASTER.
unused_libraries='^(AWSSDK|Tomlyn|System\.Interactive)\b'
host_assemblies() { basename -a "$host_build"/*.dll | grep -vE "$unused_libraries"; }

# The host uses only a small part of these, such as the kubelet's protocols for logs and exec. Their machine code would add 3 MB to each host.
precompiled_assemblies() { host_assemblies | grep -vxE '(mk-kubelet|MiniKube\.Machinery\.Cluster|MiniKube\.Testing|Yarp\.ReverseProxy)\.dll'; }

# Needs an installed ASP.NET Core runtime, and runs wherever there is one.
stage_portable_host() { # folder
  local assembly
  mkdir -p "$1"
  for assembly in $(host_assemblies); do cp "$host_build/$assembly" "$1"; done
  cp "$host_build/$host.runtimeconfig.json" "$1"
}

stage_host() { # runtime, folder
  local framework pack assembly frameworks=() compiles=true
  [ "$1" != "linux-$(own_architecture)" ] || compiles=false
  stage_portable_host "$2"
  sed -i 's/"frameworks"/"includedFrameworks"/' "$2/$host.runtimeconfig.json"
  quietly dotnet msbuild "$here/Runtime.csproj" -restore -t:StageTestingHost -nologo -v:quiet -nodeReuse:false \
    -p:RuntimeIdentifier="$1" -p:PublishReadyToRun=$compiles -p:Stage="$2" -p:Packs="$work/packs"
  while read -r framework _ pack; do
    frameworks+=("$pack/runtimes/$1"/lib/*/*.dll)
    add_dotnet_notices "$pack" "$work/testing/licenses/$framework"
    [ "$framework" != Microsoft.NETCore.App ] || frameworks+=("$pack/runtimes/$1"/native/*)
  done <"$work/packs"
  add_framework "$2" "${frameworks[@]}"
  if $compiles; then
    precompile_host "$1" "$2"
  else
    for assembly in $(precompiled_assemblies); do cp "$root/artifacts/bundle/$assembly" "$2"; done
  fi
}

# An assembly has the names of those that it refers to as strings that end with a zero byte. Some namespaces match too, which does no harm.
references_of() { # assemblies: prints those of $work/names that they refer to
  cat "$@" | tr '\0' '|' | { LC_ALL=C grep -aoFf "$work/names" || true; } | tr -d '|' | sort -u
}

# Adds the native libraries of .NET, and the assemblies that the host refers to, directly or through others.
add_framework() { # folder, files of .NET
  local file name pending=("$1"/*.dll)
  local -A managed=()
  for file in "${@:2}"; do
    name=${file##*/}
    case $file in
      # For debuggers, tracers, other garbage collectors and HTTP/3.
      */createdump* | *mscordaccore* | *mscordbi* | *traceptprovider* | *clrgc* | *clretwrc* | *DiaSymReader* | */msquic.dll | *.a) ;;
      # The last two refer to all others, for the sake of old libraries.
      */native/"$name" | */mscorlib.dll | */System.dll) cp "$file" "$1" ;;
      *) managed[${name%.dll}]=$file ;;
    esac
  done
  printf '%s|\n' "${!managed[@]}" >"$work/names"
  ! name=$(references_of "$1"/{mk-,MiniKube.}*.dll | grep -E "$unused_framework") || fail "the host uses $name; remove it from unused_framework"
  while [ ${#pending[@]} -gt 0 ]; do
    references_of "${pending[@]}" >"$work/found"
    pending=()
    while read -r name; do [[ -e $1/$name.dll || $name =~ $unused_framework ]] || pending+=("${managed[$name]}"); done <"$work/found"
    [ ${#pending[@]} -eq 0 ] || cp "${pending[@]}" "$1"
  done
}

# Compiles the assemblies that the bundle has in machine code for this machine.
precompile_host() { # runtime, folder
  local system=${1%-*} excluded across assembly options
  excluded=$(sed -n 's/.*<PublishReadyToRunExclude Include="\([^"]*\)".*/\1/p' "$root/deploy/bundle/Bundle.csproj" | tr ';' '\n')
  across=$(sed -n 's,.*<AcrossModules>\(.*\)</.*,\1,p' "$root/deploy/bundle/Bundle.csproj")
  say "… package          compiling the host of test clusters for $1"
  mkdir "$work/$1"
  for assembly in $(precompiled_assemblies | grep -vxF "$excluded"); do
    options=()
    [[ " $across " != *" ${assembly%.dll} "* ]] || options=(--opt-cross-module '*' --non-local-generics-module "${assembly%.dll}")
    quietly "$(cat "$work/packs.compiler")/tools/crossgen2" "$2/$assembly" -O --targetos "${system/#win/windows}" --targetarch "${1#*-}" \
      -r "$2/*.dll" -r "$host_build/AWSSDK*.dll" -r "$host_build/Tomlyn.dll" \
      -o "$work/$1/$assembly" "${options[@]}"
  done
  mv -f "$work/$1"/*.dll "$2"
}

build_testing() {
  local runtime tree=$work/testing package=$work/MiniKube.Testing.$version.nupkg native=""
  for runtime in $(printf '%s\n' "${runtimes[@]}" | sort -u); do
    if [ "$runtime" = portable ]; then
      stage_portable_host "$tree/hosts/portable"
    elif is_native && [[ $runtime == linux-* ]]; then
      native=${runtime#linux-}
      install -D "$(native_folder "$native")/mk" "$tree/hosts/$runtime/$host"
    else
      stage_host "$runtime" "$tree/hosts/$runtime"
    fi
  done
  if [ -n "$native" ]; then
    add_native_notices "$native" "$tree/licenses"
  else
    libraries_of "$host_build/$host.deps.json" | grep -viE "$unused_libraries" | add_notices "$tree/licenses"
  fi
  cp -r "$root/docs" "$root/CHANGELOG.md" "$library/Package/README.md" "$tree"
  rm "$tree/docs/learn/killed-leader.gif" # only the repository's README shows it
  install -Dm644 -t "$tree/buildTransitive/net11.0" "$library/Package/MiniKube.Testing.targets"
  quietly dotnet pack "$library" --artifacts-path "$work/library" --output "$work" -nologo -v:quiet -nodeReuse:false \
    -p:Version="${version%.*}" -p:PackageVersion="$version" -p:PackageTree="$tree"
  [ "$(stat -c %s "$package")" -le 250000000 ] || fail "${package##*/} is larger than the 250 MB that NuGet feeds accept"
  deliver "$package"
}
