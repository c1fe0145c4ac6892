using System.IO.Compression;
using MiniKube.EndToEnd.Tests.Machine;

namespace MiniKube.EndToEnd.Tests;

/// <summary>Uses the package MiniKube.Testing in a project outside the source tree.</summary>
[Trait("Part", "long")]
public sealed class TestingPackageTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("outside-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task An_ordinary_user_runs_twenty_clusters_at_once_and_nothing_is_left()
    {
        await PackageFixture.ProvideTestingAsync($"{_folder}/feed");
        var package = Directory.GetFiles($"{_folder}/feed").Single();
        CheckContents(package);
        await InstallAsync();
        Assert.Empty(Directory.GetFiles($"{_folder}/project", "mk-*", SearchOption.AllDirectories));

        // Root has installed the package, so this user can neither execute its files nor change them.
        await RunAsync("chmod -R a+rX . && find cache -name mk-testing-host -exec chmod 644 {} + && install -d -o nobody home home/tmp");
        (await RunAsync("cd home && setpriv --reuid nobody --regid 65534 --clear-groups env -u MK_TESTING_HOST "
            + "HOME=$PWD TMPDIR=$PWD/tmp "
            + "DOTNET_GENERATE_ASPNET_CERTIFICATE=false dotnet test ../project/bin/Debug/net11.0/Outside.dll")).MustSay("Passed:     1");

        await Shell.UntilAsync("the host has ended and deleted its files", async () =>
        {
            var left = await RunAsync("find home -name 'mk-*'; pgrep -af \"$PWD/.*mk-testing-hos[t]\" || true");
            return (left.Output.Length == 0, left.Output);
        });

        // Four hosts and the portable one must fit into 250 MB.
        Assert.InRange(new FileInfo(package).Length, 0, 58_000_000);
    }

    private static void CheckContents(string package)
    {
        using var archive = ZipFile.OpenRead(package);
        Assert.DoesNotContain("<dependency ", Read("MiniKube.Testing.nuspec"), StringComparison.Ordinal);
        Assert.Contains("TestCluster.StartAsync", Read("lib/net11.0/MiniKube.Testing.xml"), StringComparison.Ordinal);
        Assert.Contains("The gRPC Authors", Read("licenses/NOTICES.txt"), StringComparison.Ordinal);
        var host = archive.Entries.Where(entry => entry.FullName.StartsWith("hosts/", StringComparison.Ordinal)).Select(e => e.Name);
        if (TestedPrograms.AreNative) Assert.Equal("mk-testing-host", Assert.Single(host));
        else Assert.Contains("System.Private.CoreLib.dll", host);

        string Read(string name)
        {
            using var reader = new StreamReader(Assert.Single(archive.Entries, entry => entry.FullName == name).Open());
            return reader.ReadToEnd();
        }
    }

    /// <summary>With a package cache of its own, so that no earlier build of this version is used. The other packages come from the
    /// cache that the build of the repository has filled.</summary>
    private async Task InstallAsync()
    {
        var root = LocalClusterFixture.Root;
        var others = Environment.GetEnvironmentVariable("NUGET_PACKAGES")
            ?? Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), ".nuget", "packages");
        await File.WriteAllTextAsync($"{_folder}/nuget.config", $"""
            <configuration>
              <packageSources><clear /><add key="feed" value="feed" /><add key="others" value="{others}" /></packageSources>
              <packageSourceMapping>
                <clear />
                <packageSource key="feed"><package pattern="MiniKube.*" /></packageSource>
                <packageSource key="others"><package pattern="*" /></packageSource>
              </packageSourceMapping>
            </configuration>
            """);
        await RunAsync($"cp -r {root}/tests/EndToEnd/Outside project && cp {root}/Directory.Packages.props {root}/global.json .");
        await RunAsync($"cp {root}/tests/Clusters/Testing/Library/WidgetWebhooks.cs project");
        await RunAsync("export NUGET_PACKAGES=$PWD/cache DOTNET_NUGET_SIGNATURE_VERIFICATION=false && cd project "
            + "&& dotnet add package MiniKube.Testing && dotnet build -nodeReuse:false");
    }

    private async Task<ToolResult> RunAsync(string script) =>
        (await Shell.RunAsync($"cd {_folder} || exit; {script}", timeout: Shell.BuildTimeout)).MustSucceed();
}
