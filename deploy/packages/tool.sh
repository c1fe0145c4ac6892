#!/usr/bin/env bash
# shellcheck disable=SC2154 # The variables are those of `build`, which sources this file.
# The .NET tool. Its assemblies are precompiled, so there is a package for each architecture, and one that tells `dotnet tool` their names.

tool=MiniKube.Tool

pack() { # package ID, package type, runtime, folder
  cat >"$4.nuspec" <<END
<package xmlns="http://schemas.microsoft.com/packaging/2013/05/nuspec.xsd">
  <metadata>
    <id>$1</id>
    <version>$version</version>
    <authors>MiniKube developers</authors>
    <description>A $summary.</description>
    <packageTypes><packageType name="$2" /></packageTypes>
  </metadata>
  <files><file src="${4##*/}/**" target="tools/net11.0/$3" /></files>
</package>
END
  quietly dotnet pack "$4.nuspec" --output "$work"
  deliver "$work/$1.$version.nupkg"
}

build_tool() { # architecture, folder
  local tree=$work/tool-$1
  cp -al "$2" "$tree"
  install "$here/tool-launcher" "$tree/mk"
  cp "$root/deploy/bundle/find-dotnet" "$tree"
  cat >"$tree/DotnetToolSettings.xml" <<END
<DotNetCliTool Version="2">
  <Commands><Command Name="mk" EntryPoint="mk" Runner="executable" /></Commands>
</DotNetCliTool>
END
  pack "$tool.linux-$1" DotnetToolRidPackage "linux-$1" "$tree"
}

build_tool_index() {
  mkdir "$work/tool"
  cat >"$work/tool/DotnetToolSettings.xml" <<END
<DotNetCliTool Version="2">
  <Commands><Command Name="mk" /></Commands>
  <RuntimeIdentifierPackages>
    <RuntimeIdentifierPackage RuntimeIdentifier="linux-x64" Id="$tool.linux-x64" />
    <RuntimeIdentifierPackage RuntimeIdentifier="linux-arm64" Id="$tool.linux-arm64" />
  </RuntimeIdentifierPackages>
</DotNetCliTool>
END
  pack "$tool" DotnetTool any "$work/tool"
}
