using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Cluster.Tests;

/// <summary>The real dpkg, with a root folder of its own, unpacks version 2 of a package over version 1. Version 2 has the maintainer
/// scripts of MiniKube's package.</summary>
public sealed class PackageProcessorTests : IDisposable
{
    private const string Kvm64 = "flags : fpu sse sse2 lm pni cx16 hypervisor lahf_lm";

    private const string Script = """
        cd "$HOME"
        here=$1/deploy/packages name=minikube-mk
        . "$here/deb.sh"
        mkdir -p root/var/lib/dpkg/updates
        touch root/var/lib/dpkg/status
        for version in 1 2; do
          install -dm 755 $version/DEBIAN $version/usr/lib/$name
          echo $version >$version/usr/lib/$name/version
          printf 'Package: %s\nVersion: %s\nArchitecture: %s\nMaintainer: test\nDescription: test\n' $name $version "$2" \
            >$version/DEBIAN/control
          touch $version/DEBIAN/md5sums
          [ $version = 1 ] || add_maintainer_scripts $version
          dpkg-deb -Znone --build $version >/dev/null
        done
        echo "$3" >cpuinfo
        mount --bind cpuinfo /proc/cpuinfo
        dpkg="dpkg --root=$PWD/root --log=/dev/null --force-script-chrootless --force-architecture --force-unsafe-io"
        $dpkg --install 1.deb >/dev/null
        $dpkg --unpack 2.deb >/dev/null || true
        cat root/usr/lib/$name/version
        """;

    private readonly string _folder = Directory.CreateTempSubdirectory("mk-deb-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task A_processor_without_x86_64_v2_keeps_the_installed_version()
    {
        var result = await UpgradeAsync("amd64", Kvm64);

        Assert.Equal("1\n", result.Require());
        Assert.Contains("x86-64-v2, and this one lacks: popcnt sse4_1 sse4_2 ssse3\n", result.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("amd64", Kvm64 + " ssse3 sse4_1 sse4_2 popcnt")]
    [InlineData("amd64", "Features : fp asimd")]
    [InlineData("arm64", Kvm64)]
    public async Task Other_processors_get_the_new_version(string architecture, string cpuinfo) =>
        Assert.Equal("2\n", (await UpgradeAsync(architecture, cpuinfo)).Require());

    private Task<ToolResult> UpgradeAsync(string architecture, string cpuinfo) => Tool.RunAsync("unshare",
        ["--mount", "bash", "-ec", Script, "test", Path.GetFullPath("../../../..", AppContext.BaseDirectory), architecture, cpuinfo],
        environment: [("HOME", _folder), ("PATH", "/usr/sbin:/usr/bin")], cancellationToken: CancellationToken.None);
}
