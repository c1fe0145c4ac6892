using MiniKube.EndToEnd.Tests.Machine;

namespace MiniKube.EndToEnd.Tests;

/// <summary>Installs the tarball and the .NET tool outside the source tree.</summary>
[Collection(WithPackages.Name)]
[Trait("Part", "long")]
public sealed class PackageTests(PackageFixture packages) : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("mk-package-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task The_tarball_and_the_tool_work_where_they_are_installed()
    {
        var version = (await RunAsync($"{LocalClusterFixture.Root}/mk version --client")).MustSucceed().Output;
        var build = TestedPrograms.AreNative ? @"Native Build: [0-9a-f]{12}\n" : "";
        Assert.Matches($@"^MiniKube Version: v[\d.]+ \(commit \w+\)\nClient Version: v1\.37\.0\n{build}$", version);
        await CheckTarballAsync(version);
        await CheckFormAsync();
        await CheckToolAsync(version.Split("Native Build")[0]); // The tool always has the ordinary form.
        Assert.InRange(new FileInfo(packages.Tarball).Length, 0, TestedPrograms.AreNative ? 50_000_000 : 80_000_000);
    }

    [Theory]
    [InlineData("rpm", "unknown argument \"rpm\"")]
    [InlineData("deb --arch=mips", "--arch must be x64 or arm64, not \"mips\"")]
    [InlineData("testing --runtime=win-x86", "--runtime must be linux-x64, linux-arm64, osx-arm64, win-x64 or portable, not \"win-x86\"")]
    [InlineData("deb --runtime win-x64", "--runtime only applies to the package testing")]
    [InlineData("executable", "--quick cannot build the native executable")]
    [InlineData("--output", "--output needs a folder")]
    public async Task A_wrong_selection_is_refused(string arguments, string error) =>
        (await RunAsync($"{LocalClusterFixture.Root}/mk package --quick {arguments}")).MustFail().MustSay(error);

    private async Task CheckTarballAsync(string version)
    {
        Assert.Equal("", (await RunAsync($"tar -xpf {packages.Tarball} && find minikube-mk ! -perm -o=r")).MustSucceed().Output);
        // The executables would fail if they used this installation of .NET, which is empty.
        var alone = $"env -i DOTNET_ROOT={_folder}";
        (await RunAsync($"{alone} minikube-mk/mk version --client")).MustSucceed().MustSay(version);
        foreach (var program in TestedPrograms.Names) (await RunAsync($"{alone} minikube-mk/lib/{program} --version")).MustSucceed();
        (await RunAsync($"{alone} minikube-mk/mk status --state none")).MustFail().MustSay("`minikube-mk/mk up`");
        (await RunAsync("cd minikube-mk; grep -l mk completions/mk.bash completions/_mk completions/mk.fish; cat examples/web.yaml"))
            .MustSucceed().MustSay("mk.bash").MustSay("_mk").MustSay("mk.fish");
        (await RunAsync("cd minikube-mk/alerts; cat prometheus.yaml rules.yaml")).MustSucceed().MustSay("ControlPlaneFrozen");
    }

    private async Task CheckFormAsync()
    {
        Assert.Equal(!TestedPrograms.AreNative, Directory.Exists($"{_folder}/minikube-mk/dotnet"));
        if (!TestedPrograms.AreNative) return;
        var files = new DirectoryInfo($"{_folder}/minikube-mk/lib").GetFileSystemInfos().OrderBy(file => file.Name, StringComparer.Ordinal);
        Assert.Equal(TestedPrograms.Names.Select(name => (name, name == "mk" ? null : "mk")), files.Select(f => (f.Name, f.LinkTarget)));
        (await RunAsync("cat minikube-mk/licenses/NOTICES.txt")).MustSay("The gRPC Authors");
    }

    private async Task CheckToolAsync(string version)
    {
        // A package cache of its own, so that no earlier build of this version is installed.
        (await RunAsync($"NUGET_PACKAGES=$PWD/cache dotnet tool install MiniKube.Tool --tool-path tools --source {packages.Folder}"))
            .MustSucceed();
        (await RunAsync("tools/mk version --client")).MustSucceed().MustSay(version);
        Assert.Equal("", (await RunAsync("find tools -type f -name mk ! -perm -o=x")).MustSucceed().Output);
        (await RunAsync("env -u SUDO_UID tools/mk status --state none")).MustFail().MustSay("`tools/mk up`");
        (await RunAsync("env -u SUDO_UID PATH=$PWD/tools:$PATH mk status --state none")).MustFail().MustSay("`mk up`");
    }

    private Task<ToolResult> RunAsync(string script) => Shell.RunAsync($"cd {_folder}; {script}", timeout: Shell.BuildTimeout);
}
