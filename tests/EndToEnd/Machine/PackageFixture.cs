using System.Runtime.InteropServices;

namespace MiniKube.EndToEnd.Tests.Machine;

/// <summary>The packages of MiniKube itself for this machine's architecture, built once for the tests that install them. <c>MK_PACKAGES</c>
/// names a folder with packages to test in their place.</summary>
public sealed class PackageFixture : IAsyncLifetime
{
    private static readonly string? Given = Environment.GetEnvironmentVariable("MK_PACKAGES");

    /// <summary>Holds the packages and nothing else.</summary>
    public string Folder { get; } = Given ?? Directory.CreateTempSubdirectory("mk-packages-").FullName;

    public string Deb => Directory.GetFiles(Folder, "*.deb").Single();

    public string Tarball => Directory.GetFiles(Folder, "*.tar.gz").Single();

    public async Task InitializeAsync()
    {
        if (Given is not null) return;
        var architecture = RuntimeInformation.OSArchitecture == Architecture.Arm64 ? "arm64" : "x64";
        (await Shell.RunAsync($"cd {Folder}; {LocalClusterFixture.Root}/mk package tarball deb tool --arch {architecture} --quick --output .",
            timeout: Shell.BuildTimeout)).MustSucceed();
    }

    public Task DisposeAsync() => Given is not null ? Task.CompletedTask : Shell.RunAsync($"rm -rf {Folder}");
}

[CollectionDefinition(Name)]
public sealed class WithPackages : ICollectionFixture<PackageFixture>
{
    public const string Name = "packages";
}
