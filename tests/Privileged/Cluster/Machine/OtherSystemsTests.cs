using System.Runtime.InteropServices;
using MiniKube.Cluster.Tests.Processes;
using MiniKube.Machinery.Cluster.Images;
using MiniKube.Machinery.Cluster.Packages;
using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Hosting.Files;

namespace MiniKube.Cluster.Tests.Machine;

/// <summary>Libraries and programs as other distributions install them.</summary>
public sealed class OtherSystemsTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("mk-systems-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory]
    [InlineData("libssl.so")]
    [InlineData("libcrypto.so")]
    [InlineData("libstdc++.so")]
    [InlineData("libnss_dns.so")]
    public async Task An_image_has_a_library_under_its_soname_whatever_its_file_and_folder_are_called(string library)
    {
        var runtime = RuntimeEnvironment.GetRuntimeDirectory();
        var usual = await SystemLibraries.FindAsync(runtime, [], [], default);
        var (inImage, file) = Assert.Single(usual, l => l.File.Contains(library, StringComparison.Ordinal));
        var link = Path.Combine(_folder, Path.GetFileName(file));
        File.Copy(file, link + ".6.5");
        File.CreateSymbolicLink(link, link + ".6.5");

        var found = await SystemLibraries.FindAsync(runtime, [], [("LD_LIBRARY_PATH", _folder)], default);

        Assert.Contains((inImage, link), found);
        Assert.Equivalent(usual.Select(l => l.InImage), found.Select(l => l.InImage), strict: true);
    }

    [Fact]
    public async Task An_image_has_the_libraries_of_its_tools() => Assert.Contains(
        await SystemLibraries.FindAsync(RuntimeEnvironment.GetRuntimeDirectory(), [Programs.Find("findmnt")!], [], default),
        library => Path.GetFileName(library.InImage) == "libmount.so.1");

    [Fact]
    public async Task A_unit_runs_a_copy_of_HAProxy_that_follows_the_original()
    {
        using var systemd = new FakeSystemd();
        await systemd.Units.InstallAsync([systemd.Spec("proxy", "p")], default);
        var copy = $"{systemd.Paths.Root}/runtimes/haproxy";

        var original = await InstallAsync("haproxy", "echo $0 old");
        Assert.Equal($"{copy} old", await StartAsync());
        await InstallAsync("haproxy", "echo $0 new");
        Assert.Equal($"{copy} new", await StartAsync());
        await File.WriteAllTextAsync(copy, "");
        Assert.Equal($"{copy} new", await StartAsync());
        await InstallAsync("haproxy", "test -e ${0%/*}/log && echo $0 needs its folder");
        Assert.Equal($"{original} needs its folder", await StartAsync());

        async Task<string> StartAsync()
        {
            (await Tool.RunAsync("sh",
                [$"{systemd.Paths.Root}/systemd/supervise.sh", systemd.Host.Records, "run", "haproxy-a", $"{_folder}/log", "haproxy"],
                environment: [("PATH", $"{_folder}:/usr/bin:/bin")])).Require();
            return File.ReadLines($"{_folder}/log").Last();
        }
    }

    [Theory]
    [InlineData("""Client Version: version.Info{Major:"1", Minor:"20", GitVersion:"v1.20.2", GoVersion:"go1.15.9"}""", "1.20")]
    [InlineData("Client Version: v1.34.4+k3s1\nKustomize Version: v5.5.0", "1.34")]
    [InlineData("Client Version: v1.36.0", null)]
    [InlineData("Client Version: v1.38.1", null)]
    [InlineData("Client Version: v1.39.0", "1.39")]
    [InlineData("Client Version: v0.0.0-master", null)]
    [InlineData("unknown flag", null)]
    public async Task A_kubectl_outside_the_version_skew_gets_a_warning(string printed, string? version)
    {
        var kubectl = await InstallAsync("kubectl", $"echo '{printed}'");
        Assert.Equal(version is null ? [] : [(false, $"{kubectl} has version {version}, and the cluster 1.37")],
            (await KubectlSkew.FindAsync(kubectl, default)).Select(problem => (problem.IsFatal, problem.Title)));
    }

    private async Task<string> InstallAsync(string name, string script)
    {
        var file = Path.Combine(_folder, name);
        (await Tool.RunAsync("sh", ["-c", "cat >$0 && chmod +x $0", file], $"#!/bin/sh\n{script}\n")).Require();
        return file;
    }
}
